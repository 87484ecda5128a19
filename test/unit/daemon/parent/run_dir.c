// SPDX-License-Identifier: MIT
/* What the keeper does with processes and sockets that need no privilege. */
#include "run_dir.h"
#include "launch/reader.h"

#include <errno.h>
#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#include <cmocka.h>

struct fixture {
    char directory[32];
    char path[64];
};

static int setup(void **state)
{
    struct fixture *fixture = calloc(1, sizeof(*fixture));

    if (fixture == nullptr)
        return -1;
    (void)snprintf(fixture->directory, sizeof(fixture->directory), "/tmp/keeper-XXXXXX");
    if (mkdtemp(fixture->directory) == nullptr)
        return -1;
    (void)snprintf(fixture->path, sizeof(fixture->path), "%s/run/file", fixture->directory);
    *state = fixture;
    return 0;
}

static int teardown(void **state)
{
    struct fixture *fixture = *state;
    char run[64];

    (void)snprintf(run, sizeof(run), "%s/run", fixture->directory);
    (void)unlink(fixture->path);
    (void)rmdir(run);
    (void)rmdir(fixture->directory);
    free(fixture);
    return 0;
}

static void make_file(const struct fixture *fixture, const char *text)
{
    char run[64];
    FILE *file;

    (void)snprintf(run, sizeof(run), "%s/run", fixture->directory);
    (void)mkdir(run, 0755);
    file = fopen(fixture->path, "we");
    assert_non_null(file);
    assert_true(fputs(text, file) >= 0);
    assert_int_equal(fclose(file), 0);
}

static void test_the_control_socket_is_open_to_owner_and_group_only(void **state)
{
    const struct fixture *fixture = *state;
    const int fd = control_socket_open(fixture->path);
    struct stat status;

    assert_true(fd >= 0);
    assert_int_equal(stat(fixture->path, &status), 0);
    assert_true(S_ISSOCK(status.st_mode));
    assert_int_equal(status.st_mode & 07777, 0660);
    assert_int_equal(fcntl(fd, F_GETFD) & FD_CLOEXEC, FD_CLOEXEC);
    control_socket_close(fd, fixture->path);
    assert_int_equal(stat(fixture->path, &status), -1);
}

static void test_a_second_daemon_is_refused_and_harms_nothing(void **state)
{
    const struct fixture *fixture = *state;
    const int first = control_socket_open(fixture->path);
    int client;

    assert_true(first >= 0);
    assert_int_equal(control_socket_open(fixture->path), -1);
    client = accept(first, nullptr, nullptr); /* it knocked, and was heard */
    assert_true(client >= 0);
    (void)close(client);
    assert_int_equal(access(fixture->path, F_OK), 0);
    control_socket_close(first, fixture->path);
}

static void test_a_stale_socket_is_replaced(void **state)
{
    const struct fixture *fixture = *state;
    const int first = control_socket_open(fixture->path);
    int second;

    assert_true(first >= 0);
    (void)close(first); /* as when the daemon was killed */
    second = control_socket_open(fixture->path);
    assert_true(second >= 0);
    control_socket_close(second, fixture->path);
}

static void test_a_file_that_is_no_socket_stays_where_it_is(void **state)
{
    const struct fixture *fixture = *state;

    make_file(fixture, "precious");
    assert_int_equal(control_socket_open(fixture->path), -1);
    assert_int_equal(access(fixture->path, F_OK), 0);
}

static void test_a_configuration_comes_back_from_the_child(void **state)
{
    const struct fixture *fixture = *state;
    struct conf *conf = calloc(1, sizeof(*conf));
    struct conf_error error = {.text = ""};

    assert_non_null(conf);
    make_file(fixture, "cluster = \"swarm\"\nkey_file = \"/key\"\n"
                       "node \"a\" { address = {\"10.0.0.1\"} }\n"
                       "node \"b\" { address = {\"10.0.0.2\"} }\n"
                       "vip \"v\" { address = {\"10.0.0.3\"} }\n");
    if (reader_read(fixture->path, "b", conf, &error) != 0)
        fail_msg("%s", error.text);
    assert_string_equal(conf->cluster, "swarm");
    assert_string_equal(conf->self_name, "b");
    assert_int_equal(conf->node_count, 2);
    free(conf);
}

static void test_what_is_wrong_with_a_file_comes_back_with_its_line(void **state)
{
    const struct fixture *fixture = *state;
    struct conf *conf = calloc(1, sizeof(*conf));
    struct conf_error error = {.text = ""};
    char expected[80];

    assert_non_null(conf);
    make_file(fixture, "cluster = \"swarm\"\ncolour = \"blue\"\n");
    assert_int_equal(reader_read(fixture->path, nullptr, conf, &error), -1);
    (void)snprintf(expected, sizeof(expected), "%s:2: ", fixture->path);
    assert_memory_equal(error.text, expected, strlen(expected));
    assert_int_equal(reader_read(fixture->directory, nullptr, conf, &error), -1);
    assert_non_null(strstr(error.text, fixture->directory));
    assert_string_equal(conf->cluster, "");
    free(conf);
}

int main(void)
{
#define WITH_DIRECTORY(test) cmocka_unit_test_setup_teardown(test, setup, teardown)
    const struct CMUnitTest tests[] = {
        WITH_DIRECTORY(test_the_control_socket_is_open_to_owner_and_group_only),
        WITH_DIRECTORY(test_a_second_daemon_is_refused_and_harms_nothing),
        WITH_DIRECTORY(test_a_stale_socket_is_replaced),
        WITH_DIRECTORY(test_a_file_that_is_no_socket_stays_where_it_is),
        WITH_DIRECTORY(test_a_configuration_comes_back_from_the_child),
        WITH_DIRECTORY(test_what_is_wrong_with_a_file_comes_back_with_its_line),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
