// SPDX-License-Identifier: MIT
/* Which groups a configuration needs, and what the doctor says of the others. */
#include "checks/groups.h"
#include "checks/programs.h"
#include "fixture.h"

#include "launch/privilege.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cmocka.h>

#define IN_DOCKER "vipgossip:x:990:\nadm:x:4:alice\ndocker:x:64712:alice,vipgossip\n"

/* Gives the configuration one check, whose target and socket are `path`. */
static void set_check(struct conf *conf, enum conf_check_kind kind, const char *path)
{
    (void)snprintf(conf->words, sizeof(conf->words), "%s", path);
    conf->checks[0] = (struct conf_check){
        .kind = (uint8_t)kind, .target = {0, 1}, .socket = {0, kind != CONF_CHECK_EXEC}};
    conf->check_count = 1;
}

static void test_only_dockers_own_socket_implies_its_group(void **state)
{
    static const struct {
        const char *path;
        enum conf_check_kind kind;
        bool implies;
    } cases[] = {
        {"/var/run/docker.sock", CONF_CHECK_DOCKER, true},
        {"/run/docker.sock", CONF_CHECK_CONTAINER, true},
        {"/run/docker-proxy/docker.sock", CONF_CHECK_CONTAINER, false},
        {"/home/me/.docker/run/docker.sock", CONF_CHECK_DOCKER, false},
        {"/var/run/docker.sock", CONF_CHECK_HTTP, true},
        {"/run/app/app.sock", CONF_CHECK_HTTP, false},
        {"/run/app/docker.sock", CONF_CHECK_HTTP, false},
        {"/run/podman/podman.sock", CONF_CHECK_CONTAINER, false},
        {"/run/user/1000/docker.sock", CONF_CHECK_CONTAINER, false},
        {"tcp://docker.sock:2375", CONF_CHECK_DOCKER, false},
    };
    struct conf *conf = &((struct patient *)*state)->doctor.conf;

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        set_check(conf, cases[i].kind, cases[i].path);
        if (privilege_is_for_docker(conf, 0) != cases[i].implies)
            fail_msg("case %zu", i);
    }
}

static void test_a_missing_socket_and_a_plain_file_grant_no_group(void **state)
{
    struct patient *patient = *state;
    gid_t groups[CONF_CLIENTS_MAX];
    char path[128];

    (void)snprintf(path, sizeof(path), "%s/app.sock", patient->root);
    set_check(&patient->doctor.conf, CONF_CHECK_HTTP, path);
    assert_int_equal(privilege_socket_groups(&patient->doctor.conf, 4711, groups), 1);
    assert_int_equal(groups[0], 4711);
    lay(patient, "/app.sock", "");
    assert_int_equal(chmod(path, 0660), 0);
    (void)privilege_socket_groups(&patient->doctor.conf, 4711, groups);
    assert_int_equal(groups[0], 4711);
    assert_int_equal(unlink(path), 0);
    assert_int_equal(mknod(path, S_IFSOCK, 0), 0);
    assert_int_equal(chmod(path, 0660), 0);
    (void)privilege_socket_groups(&patient->doctor.conf, 4711, groups);
    assert_int_equal(groups[0], getegid());
}

static void test_the_group_docker_is_reported_unless_a_check_needs_it(void **state)
{
    struct patient *patient = *state;
    struct conf *conf = &patient->doctor.conf;

    expect(patient, doctor_groups, DOCTOR_OK, "in no other group", "");
    lay(patient, "/etc/group", IN_DOCKER);
    expect(patient, doctor_groups, DOCTOR_WARN, "equivalent to root",
           "Run 'gpasswd -d vipgossip docker'");
    set_check(conf, CONF_CHECK_HTTP, "/nonexistent/app.sock");
    expect(patient, doctor_groups, DOCTOR_WARN, "group docker", "gpasswd");
    set_check(conf, CONF_CHECK_DOCKER, "tcp://127.0.0.1:2375");
    expect(patient, doctor_groups, DOCTOR_WARN, "group docker", "gpasswd");
    set_check(conf, CONF_CHECK_EXEC, "/usr/local/bin/check");
    expect(patient, doctor_groups, DOCTOR_WARN, "group docker", "Unless one of your scripts");
    set_check(conf, CONF_CHECK_EXEC, "/usr/bin/docker");
    expect(patient, doctor_groups, DOCTOR_OK, "needs group docker", "");
    set_check(conf, CONF_CHECK_DOCKER, "/nonexistent/docker.sock");
    expect(patient, doctor_groups, DOCTOR_WARN, "group docker", "gpasswd");
}

static void test_another_group_is_reported_only_if_nothing_can_need_it(void **state)
{
    struct patient *patient = *state;

    lay(patient, "/etc/group", "app:x:64713:vipgossip\n");
    expect(patient, doctor_groups, DOCTOR_WARN, "group app", "gpasswd -d vipgossip app");
    set_check(&patient->doctor.conf, CONF_CHECK_HTTP, "/nonexistent/app.sock");
    expect(patient, doctor_groups, DOCTOR_OK, "may need group app", "");
    set_check(&patient->doctor.conf, CONF_CHECK_EXEC, "/usr/local/bin/check");
    expect(patient, doctor_groups, DOCTOR_OK, "may need group app", "");
}

static void test_a_token_file_that_others_can_read_is_reported(void **state)
{
    struct patient *patient = *state;
    struct conf *conf = &patient->doctor.conf;
    char path[128];

    lay(patient, "/token", "x");
    (void)snprintf(path, sizeof(path), "%s/token", patient->root);
    (void)snprintf(conf->words, sizeof(conf->words), "/bin/true%c--token-file%c%s", 0, 0, path);
    conf->hook = (struct conf_words){0, 3};
    assert_int_equal(chmod(path, 0644), 0);
    expect(patient, doctor_programs, DOCTOR_WARN, "0644 of the token file", "chmod 640");
    assert_int_equal(chmod(path, 0640), 0);
    expect(patient, doctor_programs, DOCTOR_OK, "a hook", "");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        CHECKED(test_only_dockers_own_socket_implies_its_group),
        CHECKED(test_a_missing_socket_and_a_plain_file_grant_no_group),
        CHECKED(test_the_group_docker_is_reported_unless_a_check_needs_it),
        CHECKED(test_another_group_is_reported_only_if_nothing_can_need_it),
        CHECKED(test_a_token_file_that_others_can_read_is_reported),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
