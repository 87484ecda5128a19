// SPDX-License-Identifier: MIT
/* The port mapping without a kernel: its messages, the checker's end of the channel, and the
 * fates on conntrack entries. */
#include "pools/mapping.h"
#include "pools/ports_link.h"

#include <netinet/in.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <unistd.h>

#include <cmocka.h>

#define ADDRESS(last) ((struct conf_address){AF_INET, 32, {10, 0, 0, last}})

static struct ipc_mapping web(void)
{
    return (struct ipc_mapping){.type = IPC_PORTS_MAPPING,
                                .kind = IPC_MAPPING_PORTS,
                                .port_count = 1,
                                .replica_count = 1,
                                .service = 1,
                                .address = ADDRESS(1),
                                .ports = {{443, 8443, IPPROTO_TCP}},
                                .replicas = {{.id = 1, .address = ADDRESS(2)}}};
}

static void test_every_field_of_a_mapping_has_a_range(void **)
{
    struct ipc_mapping all[15];

    for (unsigned i = 0; i < 15; i++)
        all[i] = web();
    all[1].kind = (enum ipc_mapping_kind)(IPC_MAPPING_PORTS + 1);
    all[2].kind = IPC_MAPPING_PLAIN;
    all[3].kind = IPC_MAPPING_NONE;
    all[4].port_count = IPC_PORTS_MAX + 1;
    all[5].replica_count = IPC_REPLICAS_MAX + 1;
    all[6].address.family = AF_UNIX;
    all[7].ports[0].port = 0;
    all[8].ports[0].target = 0;
    all[9].ports[0].protocol = IPPROTO_ICMP;
    all[10].replicas[0].address.family = 0;
    all[11].replicas[0].is_stopping = 2;
    all[12].sender_count = IPC_SENDERS_MAX + 1;
    all[13].sender_count = all[14].sender_count = 1;
    all[13].senders[0].address.family = AF_INET6;
    all[14].senders[0] =
        (struct ipc_sender){1, ADDRESS(2), (enum ipc_sender_state)(IPC_SENDER_REPLACED + 1)};
    for (unsigned i = 0; i < 15; i++)
        assert_int_equal(ipc_is_valid(IPC_CHECKER_TO_CONNS, &all[i], sizeof(*all)), i == 0);
    assert_false(ipc_is_valid(IPC_CHECKER_TO_CONNS, all, sizeof(*all) - 1));
    assert_false(ipc_is_valid(IPC_ENGINE_TO_CONNS, all, sizeof(*all)));
}

/* --- the checker's end --- */

struct lab {
    uv_loop_t loop;
    struct ports_link link;
    int fds[2];
    unsigned changes;
};

static void on_changed(void *arg)
{
    ((struct lab *)arg)->changes++;
}

static int set_up(void **state)
{
    struct lab *lab = calloc(1, sizeof(*lab));

    *state = lab;
    if (lab == nullptr || socketpair(AF_UNIX, SOCK_SEQPACKET, 0, lab->fds) < 0 ||
        uv_loop_init(&lab->loop) < 0)
        return -1;
    lab->link.changed = on_changed;
    lab->link.arg = lab;
    return ports_link_open(&lab->link, &lab->loop, lab->fds[0]);
}

static int tear_down(void **state)
{
    struct lab *lab = *state;

    ports_link_close(&lab->link);
    (void)uv_run(&lab->loop, UV_RUN_DEFAULT);
    const int result = uv_loop_close(&lab->loop);

    (void)close(lab->fds[0]);
    (void)close(lab->fds[1]);
    free(lab);
    return result;
}

/* Returns the serial number of the next mapping that conns would read, or 0. */
static uint64_t next_serial(const struct lab *lab)
{
    struct ipc_mapping sent;

    return ipc_receive(lab->fds[1], IPC_CHECKER_TO_CONNS, &sent, sizeof(sent)) > 0 ? sent.serial
                                                                                   : 0;
}

static void reply(struct lab *lab, struct ipc_mapping_result result)
{
    result.type = IPC_PORTS_RESULT;
    assert_int_equal(ipc_send(lab->fds[1], &result), 0);
    channel_read(&lab->link.channel);
}

static enum ports_state state_of(const struct lab *lab)
{
    return lab->link.entries[0].state;
}

static void test_only_the_result_of_the_last_mapping_counts(void **state)
{
    struct lab *lab = *state;
    struct ipc_mapping mapping = web();

    ports_link_set(&lab->link, 0, &mapping);
    const uint64_t first = next_serial(lab);

    mapping.ports[0].port = 80;
    ports_link_set(&lab->link, 0, &mapping);
    reply(lab, (struct ipc_mapping_result){.serial = first});
    assert_int_equal(state_of(lab), PORTS_PENDING);
    reply(lab, (struct ipc_mapping_result){.serial = next_serial(lab)});
    assert_int_equal(state_of(lab), PORTS_MAPPED);
    assert_int_equal(lab->changes, 1);
    ports_link_set(&lab->link, 0, &mapping);
    assert_int_equal(next_serial(lab), 0);
}

static void test_other_replicas_stay_mapped_but_another_service_does_not(void **state)
{
    struct lab *lab = *state;
    struct ipc_mapping mapping = web();

    ports_link_set(&lab->link, 0, &mapping);
    reply(lab, (struct ipc_mapping_result){.serial = next_serial(lab)});
    mapping.replicas[0].id++;
    ports_link_set(&lab->link, 0, &mapping);
    assert_int_not_equal(next_serial(lab), 0);
    assert_int_equal(state_of(lab), PORTS_MAPPED);
    mapping.service++;
    ports_link_set(&lab->link, 0, &mapping);
    assert_int_equal(state_of(lab), PORTS_PENDING);
}

static void test_a_refused_or_deferred_mapping_is_sent_again(void **state)
{
    struct lab *lab = *state;
    const struct ipc_mapping mapping = web();

    ports_link_set(&lab->link, 0, &mapping);
    const uint64_t serial = next_serial(lab);

    reply(lab, (struct ipc_mapping_result){.serial = serial, .refusal = "no"});
    assert_int_equal(state_of(lab), PORTS_REFUSED);
    assert_string_equal(lab->link.entries[0].result.refusal, "no");
    while (next_serial(lab) != serial)
        (void)uv_run(&lab->loop, UV_RUN_NOWAIT);
    reply(lab, (struct ipc_mapping_result){.serial = serial, .is_deferred = 1});
    assert_int_equal(state_of(lab), PORTS_PENDING);
    while (next_serial(lab) != serial)
        (void)uv_run(&lab->loop, UV_RUN_NOWAIT);
    reply(lab, (struct ipc_mapping_result){.serial = serial});
    assert_int_equal(state_of(lab), PORTS_MAPPED);
}

static void test_a_mapping_that_is_too_large_waits_for_room(void **state)
{
    struct lab *lab = *state;
    struct ipc_mapping mapping = web();

    ports_link_set(&lab->link, 1, &mapping);
    reply(lab, (struct ipc_mapping_result){.serial = next_serial(lab)});
    ports_link_set(&lab->link, 0, &mapping);
    const uint64_t serial = next_serial(lab);

    reply(lab, (struct ipc_mapping_result){.serial = serial, .is_too_large = 1, .refusal = "no"});
    while (uv_is_active((uv_handle_t *)&lab->link.retry))
        (void)uv_run(&lab->loop, UV_RUN_NOWAIT);
    assert_int_equal(next_serial(lab), 0);
    mapping.replica_count--;
    ports_link_set(&lab->link, 1, &mapping);
    while (next_serial(lab) != serial)
        (void)uv_run(&lab->loop, UV_RUN_NOWAIT);
}

static void test_without_conns_only_a_plain_address_works(void **state)
{
    struct lab *lab = *state;
    const struct ipc_mapping mapping = web();

    ports_link_set(&lab->link, 0, &mapping);
    assert_int_equal(shutdown(lab->fds[1], SHUT_RDWR), 0);
    channel_read(&lab->link.channel);
    assert_int_equal(state_of(lab), PORTS_REFUSED);
    assert_int_equal(lab->changes, 1);
    ports_link_set(&lab->link, 0,
                   &(struct ipc_mapping){.kind = IPC_MAPPING_PLAIN, .address = ADDRESS(1)});
    assert_int_equal(state_of(lab), PORTS_MAPPED);
}

/* --- conntrack --- */

static void test_conntrack_entries_are_kept_only_if_they_follow_the_mapping(void **)
{
    static const struct {
        uint8_t protocol;
        uint16_t port;
        uint8_t target; /* 1: not translated */
        uint16_t target_port;
        enum mapping_fate here, elsewhere;
    } cases[] = {
        {IPPROTO_TCP, 443, 2, 8443, MAPPING_VALID, MAPPING_VALID},
        {IPPROTO_TCP, 443, 3, 8443, MAPPING_VALID, MAPPING_VALID}, /* a stopping replica */
        {IPPROTO_TCP, 443, 4, 8443, MAPPING_OUTDATED, MAPPING_OUTDATED},
        {IPPROTO_TCP, 443, 2, 443, MAPPING_OUTDATED, MAPPING_OUTDATED},
        {IPPROTO_TCP, 443, 9, 32768, MAPPING_VALID_IF_HOST, MAPPING_VALID_IF_HOST},
        {IPPROTO_TCP, 53, 2, 53, MAPPING_OUTDATED, MAPPING_OUTDATED},
        {IPPROTO_TCP, 443, 1, 443, MAPPING_OUTDATED, MAPPING_VALID},
        {IPPROTO_UDP, 53, 2, 53, MAPPING_VALID, MAPPING_OUTDATED},
        {IPPROTO_UDP, 53, 3, 53, MAPPING_VALID_IF_HOST, MAPPING_OUTDATED},
        {IPPROTO_UDP, 53, 9, 32770, MAPPING_OUTDATED, MAPPING_OUTDATED},
        {IPPROTO_UDP, 53, 1, 53, MAPPING_OUTDATED, MAPPING_VALID},
    };
    const struct mapping mapping = {
        .address = ADDRESS(1),
        .port_count = 2,
        .replica_count = 2,
        .ports = {{443, 8443, IPPROTO_TCP}, {53, 53, IPPROTO_UDP}},
        .replicas = {{.address = ADDRESS(2), .host_ports = {32768, 53}},
                     {.address = ADDRESS(3), .host_ports = {32769, 32770}, .is_stopping = true}}};

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct conntrack_entry entry = {.address = ADDRESS(1),
                                        .target = ADDRESS(cases[i].target),
                                        .port = cases[i].port,
                                        .target_port = cases[i].target_port,
                                        .protocol = cases[i].protocol,
                                        .is_translated = cases[i].target != 1};

        assert_int_equal(mapping_judge(&mapping, &entry, true), cases[i].here);
        assert_int_equal(mapping_judge(&mapping, &entry, false), cases[i].elsewhere);
        entry.is_established = entry.protocol == IPPROTO_TCP && entry.is_translated;
        if (entry.is_established)
            assert_int_equal(mapping_judge(&mapping, &entry, true), MAPPING_VALID);
    }
}

#define WITH_LINK(test) cmocka_unit_test_setup_teardown(test, set_up, tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_every_field_of_a_mapping_has_a_range),
        WITH_LINK(test_only_the_result_of_the_last_mapping_counts),
        WITH_LINK(test_other_replicas_stay_mapped_but_another_service_does_not),
        WITH_LINK(test_a_refused_or_deferred_mapping_is_sent_again),
        WITH_LINK(test_without_conns_only_a_plain_address_works),
        WITH_LINK(test_a_mapping_that_is_too_large_waits_for_room),
        cmocka_unit_test(test_conntrack_entries_are_kept_only_if_they_follow_the_mapping),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
