// SPDX-License-Identifier: MIT
#include "fixture.h"

#include "facts/files.h"
#include "facts/systemd.h"
#include "gather.h"

#include <arpa/inet.h>
#include <ftw.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>

#include <cmocka.h>

struct conf_address ipv4(const char *text)
{
    struct conf_address ret = {.family = AF_INET, .prefix = 32};

    assert_int_equal(inet_pton(AF_INET, text, ret.bytes), 1);
    return ret;
}

int patient_set_up(void **state)
{
    struct patient *patient = calloc(1, sizeof(*patient));
    struct doctor *doctor = &patient->doctor;
    struct conf *conf = &doctor->conf;

    assert_non_null(patient);
    assert_int_equal(unsetenv("container"), 0); /* the tests may run in one */
    (void)strcpy(patient->root, "/tmp/vipgossip-doctor-XXXXXX");
    assert_non_null(mkdtemp(patient->root));
    patient->links[0] = (struct kernel_link){.ifindex = 1, .name = "lo", .up = true};
    patient->links[1] = (struct kernel_link){
        .ifindex = 2, .name = "eth0", .up = true, .carrier = true, .ethernet = true, .mtu = 1500};
    patient->addresses[0] = (struct kernel_address){.address = ipv4("10.0.0.1"), .ifindex = 2};
    patient->routes[0] = (struct local_route){.network = ipv4("10.0.0.0"), .ifindex = 2};
    patient->routes[0].network.prefix = 24;
    doctor->host = (struct host){.link_count = 2,
                                 .address_count = 1,
                                 .route_count = 1,
                                 .links = patient->links,
                                 .addresses = patient->addresses,
                                 .routes = patient->routes};
    doctor->root = patient->root;
    doctor->status = snapshot_parse(nullptr);
    doctor->source = doctor->file = "vipgossip.conf";
    doctor->socket = "control.sock";
    doctor->has_conf = doctor->has_host = true;
    (void)strcpy(conf->cluster, "test");
    conf->port = 7112;
    conf->node_count = 2;
    (void)strcpy(conf->nodes[0].name, "one");
    (void)strcpy(conf->nodes[1].name, "two");
    conf->nodes[0].address_count = conf->nodes[1].address_count = 1;
    conf->nodes[0].addresses[0] = ipv4("10.0.0.1");
    conf->nodes[1].addresses[0] = ipv4("10.0.0.2");
    conf->vip_count = 1;
    (void)strcpy(conf->vips[0].name, "web");
    conf->vips[0].address_count = conf->address_count = 1;
    conf->vips[0].candidates = 3;
    conf->addresses[0] = ipv4("10.0.0.100");
    *state = patient;
    return 0;
}

static int remove_one(const char *path, const struct stat *, int, struct FTW *)
{
    return remove(path);
}

int patient_tear_down(void **state)
{
    struct patient *patient = *state;

    assert_int_equal(nftw(patient->root, remove_one, 8, FTW_DEPTH | FTW_PHYS), 0);
    problems_deinit(&patient->doctor.problems);
    snapshot_free(patient->doctor.status);
    free(patient);
    return 0;
}

void lay(const struct patient *patient, const char *path, const char *text)
{
    char whole[256];
    FILE *file;

    (void)snprintf(whole, sizeof(whole), "%s%s", patient->root, path);
    for (char *slash = strchr(whole + strlen(patient->root) + 1, '/'); slash != nullptr;
         slash = strchr(slash + 1, '/')) {
        *slash = '\0';
        (void)mkdir(whole, 0755);
        *slash = '/';
    }
    file = fopen(whole, "we");
    assert_non_null(file);
    assert_true(fputs(text, file) >= 0);
    assert_int_equal(fclose(file), 0);
}

void lay_unit(const struct patient *patient, const char *name, const char *properties)
{
    char text[256];

    (void)snprintf(text, sizeof(text), "/run/systemd/system/%s", name);
    lay(patient, text, properties);
    (void)snprintf(text, sizeof(text),
                   "#!/bin/sh\ncat \"%s/run/systemd/system/$3\" 2>/dev/null ||\n"
                   "printf 'LoadState=not-found\\nActiveState=inactive\\n'\n",
                   patient->root);
    lay(patient, "/usr/bin/systemctl", text);
    (void)snprintf(text, sizeof(text), "%s/usr/bin/systemctl", patient->root);
    assert_int_equal(chmod(text, 0755), 0);
}

void answer(struct patient *patient, const char *json)
{
    json_t *facts = json_loads(json, 0, nullptr);

    assert_non_null(facts);
    snapshot_free(patient->doctor.status);
    patient->doctor.status = snapshot_parse(facts);
    problems_deinit(&patient->doctor.problems);
    problems_judge(patient->doctor.status, &patient->doctor.problems);
    json_decref(facts);
}

/* Repeats the check as in a container that is configured by variables: it has neither systemd nor a
 * file. So every finding that a test provokes is checked for advice that cannot be followed there.
 */
static void expect_advice_for_a_container(const struct patient *patient, doctor_check *check)
{
    static const char *const absent[] = {"systemctl",        "journalctl", "systemd unit",
                                         "vipgossip reload", " section",   " in vipgossip.conf"};
    static struct doctor doctor;
    struct doctor_line line = {};

    if (doctor_exists(&patient->doctor, "/run/systemd/system"))
        return;
    doctor = patient->doctor;
    doctor.status = snapshot_parse(patient->doctor.status->json);
    doctor.status->container = doctor.status->environment = true;
    check(&doctor, &line);
    snapshot_free(doctor.status);
    for (size_t i = 0; i < sizeof(absent) / sizeof(absent[0]); i++)
        if (strstr(line.remedy, absent[i]) != nullptr)
            fail_msg("a container is told: %s", line.remedy);
}

/* Repeats the check as on a host without systemd, unless the test has set one up. */
static void expect_advice_without_systemd(const struct patient *patient, doctor_check *check)
{
    static struct doctor doctor;
    struct doctor_line line = {};

    if (doctor_has_systemd(&patient->doctor))
        return;
    doctor = patient->doctor;
    doctor.status = snapshot_parse(patient->doctor.status->json);
    doctor_guess_deployment(&doctor);
    problems_judge(doctor.status, &doctor.problems);
    check(&doctor, &line);
    problems_deinit(&doctor.problems);
    snapshot_free(doctor.status);
    if (strstr(line.remedy, "systemctl") != nullptr || strstr(line.remedy, "journalctl") != nullptr)
        fail_msg("a host without systemd is told: %s", line.remedy);
}

void expect(const struct patient *patient, doctor_check *check, enum doctor_result result,
            const char *detail, const char *remedy)
{
    struct doctor_line line = {};

    check(&patient->doctor, &line);
    if (line.result != result || strstr(line.detail, detail) == nullptr ||
        strstr(line.remedy, remedy) == nullptr || (remedy[0] == '\0' && line.remedy[0] != '\0'))
        fail_msg("%d '%s' '%s', and not %d '%s' '%s'", (int)line.result, line.detail, line.remedy,
                 (int)result, detail, remedy);
    expect_advice_for_a_container(patient, check);
    expect_advice_without_systemd(patient, check);
}
