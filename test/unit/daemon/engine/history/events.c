// SPDX-License-Identifier: MIT
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include <errno.h>

#include "base/text.h"
#include "history/events.h"
#include "ipc/archive.h"

static const struct conf conf = {
    .node_count = 3,
    .vip_count = 1,
    .nodes = {{.name = "swarm-1"}, {.name = "swarm-2"}, {.name = "swarm-3"}},
    .vips = {{.name = "ingress"}},
    .check_count = 1,
    .checks = {{.name = "docker"}},
};

static const struct change held = {.type = CHANGE_VIP,
                                   .node = 1,
                                   .from = VIP_STANDBY,
                                   .to = VIP_HOLDING,
                                   .reason = REASON_HANDED_OVER};
static const struct change holder = {.type = CHANGE_HOLDER,
                                     .node = 0,
                                     .from = 0,
                                     .to = 1,
                                     .reason = REASON_HOLDER_DEAD,
                                     .holder_mac = {2, 0, 0x5e, 0x10, 0, 0xfc}};
static const struct change first_holder = {
    .type = CHANGE_HOLDER, .from = NODE_NONE, .to = 2, .reason = REASON_VACANT};
static const struct change member = {.type = CHANGE_MEMBER,
                                     .node = 2,
                                     .from = MEMBER_ALIVE,
                                     .to = MEMBER_SUSPECT,
                                     .reason = REASON_SILENT};
static const struct change refused = {.type = CHANGE_VIP,
                                      .node = NODE_NONE,
                                      .from = VIP_CLAIMING,
                                      .to = VIP_FAULT,
                                      .reason = REASON_KERNEL_REFUSED,
                                      .error = EPERM};
static const struct change answered = {.type = CHANGE_VIP,
                                       .node = NODE_NONE,
                                       .from = VIP_CLAIMING,
                                       .to = VIP_STANDBY,
                                       .reason = REASON_ADDRESS_ANSWERED,
                                       .mac = {2, 0, 0x5e, 0x10, 0, 0xff}};

static const struct change foreign = {.type = CHANGE_CONFLICT,
                                      .node = NODE_NONE,
                                      .from = NODE_NONE,
                                      .to = NODE_NONE,
                                      .reason = REASON_FOREIGN_HOST,
                                      .mac = {2, 0, 0x5e, 0x10, 0, 0xfe}};

static const struct change unheard = {.type = CHANGE_CONFLICT,
                                      .node = 1,
                                      .from = NODE_NONE,
                                      .to = NODE_NONE,
                                      .reason = REASON_UNHEARD_NODE,
                                      .mac = {2, 0, 0x5e, 0x10, 0, 0xfd}};

static const struct change check = {.type = CHANGE_CHECK,
                                    .vip = VIP_NONE,
                                    .node = NODE_NONE,
                                    .from = CHECK_OK,
                                    .to = CHECK_FAILED,
                                    .reason = REASON_CHECK_FAILED};

static void test_the_log_line_says_who_and_why(void **)
{
    static const struct {
        const struct change *change;
        const char *line;
    } cases[] = {
        {&held, "vip ingress: standby -> holding: the holder handed the VIP over (swarm-2)"},
        {&holder, "vip ingress: holder swarm-1 -> swarm-2: the holder stopped responding"},
        {&first_holder, "vip ingress: holder nobody -> swarm-3: the VIP had no holder"},
        {&member, "node swarm-3: alive -> suspect: missed its heartbeat"},
        {&refused, "vip ingress: claiming -> fault: the kernel refused the address: "
                   "Operation not permitted"},
        {&check, "check docker: ok -> failed: the check failed"},
        {&answered, "vip ingress: claiming -> standby: no peer is heard, and a host answers for "
                    "the VIP: 02:00:5e:10:00:ff"},
        {&foreign, "vip ingress: a host outside the cluster uses the address: 02:00:5e:10:00:fe"},
        {&unheard, "vip ingress: an unreachable node uses the address: "
                   "02:00:5e:10:00:fd (swarm-2)"},
    };
    char text[TEXT_MAX];

    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        const struct explanation explanation = {reason_text(cases[i].change->reason), ""};

        assert_string_equal(text_change(&conf, cases[i].change, explanation, text), cases[i].line);
    }
}

static void test_the_detail_follows_the_reason_and_not_the_next_holder(void **)
{
    const struct change change = {.type = CHANGE_VIP,
                                  .node = 1,
                                  .from = VIP_HOLDING,
                                  .to = VIP_RELEASING,
                                  .reason = REASON_LINK};
    const struct explanation explanation = {reason_text(REASON_LINK), "eth0 has no carrier"};
    char text[TEXT_MAX];

    assert_string_equal(text_change(&conf, &change, explanation, text),
                        "vip ingress: holding -> releasing: the interface went down: eth0 has no "
                        "carrier (next holder: swarm-2)");
}

static void test_a_change_without_reason_ends_after_the_states(void **)
{
    struct change change = member;
    char text[TEXT_MAX];

    change.reason = REASON_NONE;
    assert_string_equal(text_change(&conf, &change, (struct explanation){"", ""}, text),
                        "node swarm-3: alive -> suspect");
}

/* The value of `key` in a map, as text; "null" for nil, "missing" if it is not there. */
static const char *value_of(const msgpack_object *map, const char *key, char text[TEXT_MAX])
{
    for (uint32_t i = 0; i < map->via.map.size; i++) {
        const msgpack_object_kv *pair = &map->via.map.ptr[i];

        if (pair->key.via.str.size != strlen(key) ||
            memcmp(pair->key.via.str.ptr, key, strlen(key)) != 0) {
            continue;
        }
        if (pair->val.type == MSGPACK_OBJECT_NIL) {
            return "null";
        }
        assert_int_equal(pair->val.type, MSGPACK_OBJECT_STR);
        memcpy(text, pair->val.via.str.ptr, pair->val.via.str.size);
        text[pair->val.via.str.size] = '\0';
        return text;
    }
    return "missing";
}

static void check_event(const struct change *change, const char *const expected[11])
{
    static const char *const keys[11] = {"time",   "kind",  "vip", "node",  "from",  "to",
                                         "reason", "error", "mac", "check", "detail"};
    struct events_entry entry = {.wall_ms = 1795101845007, .change = *change};

    if (change->type == CHANGE_CHECK) {
        (void)snprintf(entry.detail, sizeof entry.detail, "connection refused");
    }
    msgpack_unpacked unpacked;
    struct pack pack;
    size_t offset = 0;
    char text[TEXT_MAX];

    pack_init(&pack);
    msgpack_unpacked_init(&unpacked);
    events_pack_entry(&entry, &conf, &pack);
    assert_false(pack.failed);
    assert_int_equal(msgpack_unpack_next(&unpacked, pack.bytes, pack.length, &offset),
                     MSGPACK_UNPACK_SUCCESS);
    assert_int_equal(offset, pack.length);
    assert_int_equal(unpacked.data.type, MSGPACK_OBJECT_MAP);
    assert_int_equal(unpacked.data.via.map.size, 13);
    assert_string_equal(value_of(&unpacked.data, "reason_code", text), reason_code(change->reason));
    assert_string_equal(value_of(&unpacked.data, "holder_mac", text),
                        change->holder_mac[0] != 0 ? "02:00:5e:10:00:fc" : "null");
    for (int i = 0; i < 11; i++) {
        assert_string_equal(value_of(&unpacked.data, keys[i], text), expected[i]);
    }
    msgpack_unpacked_destroy(&unpacked);
    pack_free(&pack);
}

static void test_an_event_has_every_key_that_is_documented(void **)
{
    static const char time[] = "2026-11-19T15:24:05.007Z";
    static const struct {
        const struct change *change;
        const char *expected[11];
    } cases[] = {
        {&held,
         {time, "state", "ingress", "swarm-2", "standby", "holding",
          "the holder handed the VIP over", "null", "null", "null", "null"}},
        {&holder,
         {time, "holder", "ingress", "null", "swarm-1", "swarm-2", "the holder stopped responding",
          "null", "null", "null", "null"}},
        {&first_holder,
         {time, "holder", "ingress", "null", "null", "swarm-3", "the VIP had no holder", "null",
          "null", "null", "null"}},
        {&member,
         {time, "node", "null", "swarm-3", "alive", "suspect", "missed its heartbeat", "null",
          "null", "null", "null"}},
        {&refused,
         {time, "state", "ingress", "null", "claiming", "fault", "the kernel refused the address",
          "Operation not permitted", "null", "null", "null"}},
        {&answered,
         {time, "state", "ingress", "null", "claiming", "standby",
          "no peer was heard, and a host answered for the VIP", "null", "02:00:5e:10:00:ff", "null",
          "null"}},
        {&check,
         {time, "check", "null", "null", "ok", "failed", "the check failed", "null", "null",
          "docker", "connection refused"}},
    };

    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        check_event(cases[i].change, cases[i].expected);
    }
}

static void add(struct events *events, int64_t wall_ms)
{
    const struct events_entry entry = {.wall_ms = wall_ms, .change = member};
    struct pack pack;

    pack_init(&pack);
    events_pack_entry(&entry, &conf, &pack);
    events_add(events, &pack);
    pack_free(&pack);
}

/* As the state process sends them. */
static void runs(struct events *events, int64_t wall_ms)
{
    const struct events_entry entry = {.wall_ms = wall_ms, .change = member};
    struct pack pack;

    pack_init(&pack);
    events_pack_entry(&entry, &conf, &pack);
    events_restore(events, pack.bytes, pack.length);
    pack_free(&pack);
}

/* The milliseconds of each event's time, which are all in the first second. Their number. */
static unsigned list(const struct events *events, unsigned ret[static 16])
{
    msgpack_unpacked unpacked;
    struct pack pack;
    size_t offset = 0;
    unsigned count = 0;
    char text[TEXT_MAX];

    pack_init(&pack);
    events_pack(events, &pack);
    assert_false(pack.failed);
    msgpack_unpacked_init(&unpacked);
    while (msgpack_unpack_next(&unpacked, pack.bytes, pack.length, &offset) ==
           MSGPACK_UNPACK_SUCCESS) {
        const char *time = value_of(&unpacked.data, "time", text);

        if (count < 16) {
            ret[count] = (unsigned)strtoul(time + strlen("1970-01-01T00:00:00."), nullptr, 10);
        }
        count++;
    }
    assert_int_equal(offset, pack.length);
    msgpack_unpacked_destroy(&unpacked);
    pack_free(&pack);
    return count;
}

static void test_the_oldest_events_are_forgotten_first(void **)
{
    static struct events events;
    unsigned times[16];
    unsigned count;

    for (int64_t n = 0; n < 10000; n++) {
        add(&events, n % 1000);
        assert_true(events.length <= EVENTS_BYTES_MAX);
    }
    count = list(&events, times);
    assert_true(count > 1000 && count < 10000);
    assert_int_equal(times[0], (10000 - count) % 1000);
    assert_int_equal(times[1], (10000 - count + 1) % 1000);
}

/* `vipgossip serve` relies on that to recognize the events that are replayed. */
static void test_even_the_smallest_events_stay_within_the_promised_number(void **)
{
    static struct events events;
    unsigned times[16];
    struct pack pack;

    pack_init(&pack);
    events_pack_fields(&(struct events_fields){.kind = ""}, 0, &pack);
    while (events.length + pack.length + 2 <= EVENTS_BYTES_MAX) {
        events_add(&events, &pack);
    }
    pack_free(&pack);
    assert_in_range(list(&events, times), 1, CONTROL_EVENTS_MAX);
}

static void test_events_of_earlier_runs_stand_before_those_of_this_one(void **)
{
    static struct events events;
    unsigned times[16];

    add(&events, 500);
    runs(&events, 1);
    runs(&events, 2);
    add(&events, 501);
    runs(&events, 3);
    assert_int_equal(list(&events, times), 5);
    assert_int_equal(times[0], 1);
    assert_int_equal(times[1], 2);
    assert_int_equal(times[2], 3);
    assert_int_equal(times[3], 500);
    assert_int_equal(times[4], 501);
}

static void test_the_state_process_is_told_each_event_of_this_run_once(void **)
{
    static struct events events;
    size_t length;

    assert_null(events_unsent(&events, &length));
    runs(&events, 1);
    assert_null(events_unsent(&events, &length));
    add(&events, 500);
    runs(&events, 2);
    assert_non_null(events_unsent(&events, &length));
    assert_true(archive_is_event(events_unsent(&events, &length), length));
    events_mark_sent(&events);
    assert_null(events_unsent(&events, &length));
}

/* The longest names that a configuration may have, and what a check said. */
static void test_the_longest_event_can_be_kept(void **)
{
    static struct conf longest;
    struct events_entry entry = {.wall_ms = 1795101845007, .change = held};
    struct pack pack;

    memset(longest.nodes[1].name, 'n', sizeof longest.nodes[1].name - 1);
    memset(longest.nodes[2].name, 'n', sizeof longest.nodes[2].name - 1);
    memset(longest.vips[0].name, 'v', sizeof longest.vips[0].name - 1);
    memset(entry.detail, 'd', sizeof entry.detail - 1);
    entry.change = (struct change){
        .type = CHANGE_HOLDER, .from = 1, .to = 2, .reason = REASON_KERNEL_REFUSED, .error = EPERM};
    entry.change.holder_mac[0] = 2;
    for (int reason = 0; reason < REASON_COUNT; reason++) {
        entry.change.reason = (enum reason)reason;
        pack_init(&pack);
        events_pack_entry(&entry, &longest, &pack);
        assert_true(pack.length <= ARCHIVE_EVENT_MAX);
        assert_true(archive_is_event(pack.bytes, pack.length));
        pack_free(&pack);
    }
}

static void test_no_event_is_no_answer(void **)
{
    static struct events events;
    struct pack pack;

    pack_init(&pack);
    events_pack(&events, &pack);
    assert_int_equal(pack.length, 0);
    pack_free(&pack);
}

static void test_the_daemon_has_events_of_its_own(void **)
{
    msgpack_unpacked unpacked;
    struct pack pack;
    size_t offset = 0;
    char text[TEXT_MAX];

    pack_init(&pack);
    events_pack_fields(
        &(struct events_fields){
            .kind = "daemon", .node = "swarm-1", .to = "started", .reason = "it runs"},
        7, &pack);
    msgpack_unpacked_init(&unpacked);
    assert_int_equal(msgpack_unpack_next(&unpacked, pack.bytes, pack.length, &offset),
                     MSGPACK_UNPACK_SUCCESS);
    assert_string_equal(value_of(&unpacked.data, "kind", text), "daemon");
    assert_string_equal(value_of(&unpacked.data, "node", text), "swarm-1");
    assert_string_equal(value_of(&unpacked.data, "to", text), "started");
    assert_string_equal(value_of(&unpacked.data, "vip", text), "null");
    msgpack_unpacked_destroy(&unpacked);
    pack_free(&pack);
}

static void test_maps_and_arrays_count_themselves_in_the_shortest_form(void **)
{
    static const size_t counts[] = {0, 15, 16, 65535, 65536};

    for (size_t i = 0; i < sizeof counts / sizeof counts[0]; i++) {
        msgpack_sbuffer expected;
        msgpack_packer packer;
        struct pack pack;

        msgpack_sbuffer_init(&expected);
        msgpack_packer_init(&packer, &expected, msgpack_sbuffer_write);
        (void)msgpack_pack_map(&packer, 1);
        (void)msgpack_pack_str_with_body(&packer, "a", 1);
        (void)msgpack_pack_array(&packer, counts[i]);
        pack_init(&pack);
        pack_map(&pack);
        pack_key_array(&pack, "a");
        for (size_t n = 0; n < counts[i]; n++) {
            (void)msgpack_pack_nil(&packer);
            pack_text(&pack, nullptr);
        }
        pack_end(&pack);
        pack_end(&pack);
        assert_false(pack.failed);
        assert_int_equal(pack.length, expected.size);
        assert_memory_equal(pack.bytes, expected.data, expected.size);
        pack_end(&pack);
        assert_true(pack.failed);
        pack_free(&pack);
        msgpack_sbuffer_destroy(&expected);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_maps_and_arrays_count_themselves_in_the_shortest_form),
        cmocka_unit_test(test_the_log_line_says_who_and_why),
        cmocka_unit_test(test_the_detail_follows_the_reason_and_not_the_next_holder),
        cmocka_unit_test(test_a_change_without_reason_ends_after_the_states),
        cmocka_unit_test(test_an_event_has_every_key_that_is_documented),
        cmocka_unit_test(test_the_oldest_events_are_forgotten_first),
        cmocka_unit_test(test_even_the_smallest_events_stay_within_the_promised_number),
        cmocka_unit_test(test_events_of_earlier_runs_stand_before_those_of_this_one),
        cmocka_unit_test(test_the_state_process_is_told_each_event_of_this_run_once),
        cmocka_unit_test(test_the_longest_event_can_be_kept),
        cmocka_unit_test(test_no_event_is_no_answer),
        cmocka_unit_test(test_the_daemon_has_events_of_its_own),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
