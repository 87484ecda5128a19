// SPDX-License-Identifier: MIT
/* What the stored events of earlier runs tell the core. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "common/name.h"
#include "engine/events.h"
#include "engine/recall.h"

#define NOW_MS INT64_C(1800000000000)

static const struct conf conf = {
    .node_count = 2,
    .nodes = {{.name = "a"}, {.name = "b"}},
    .vip_count = 3,
    .vips = {{.name = "web", .address_count = 1},
             {.name = "db", .address_count = 1},
             {.name = "dns", .address_count = 1}},
};

static void store(struct recall *recall, struct events_fields fields, int64_t age_s)
{
    struct pack pack;

    pack_init(&pack);
    events_pack_fields(&fields, NOW_MS - 1000 * age_s, &pack);
    for (size_t length = 0; length < pack.length; length++) {
        struct recall cut = *recall;

        recall_read(&cut, pack.bytes, length, NOW_MS); /* the sanitizers judge this */
    }
    recall_read(recall, pack.bytes, pack.length, NOW_MS);
    pack_free(&pack);
}

static struct events_fields move(const char *vip, const char *from, const char *to)
{
    return (struct events_fields){.kind = "holder", .vip = vip, .from = from, .to = to};
}

static struct events_fields daemon_has(const char *what)
{
    return (struct events_fields){.kind = "daemon", .node = "b", .to = what};
}

static void read_all(struct recall *recall, struct event ret[static 3])
{
    for (uint8_t vip = 0; vip < 3; vip++) {
        assert_true(recall_next(recall, &ret[vip]));
        assert_int_equal(ret[vip].recall.vip, vip);
    }
    assert_false(recall_next(recall, &(struct event){0}));
}

static void test_the_holder_counts_only_if_the_last_run_knew_it_a_moment_ago(void **state)
{
    (void)state;
    static const int64_t ages_s[] = {0, 50, 70, -70};
    struct event events[3];

    for (size_t i = 0; i < sizeof ages_s / sizeof ages_s[0]; i++) {
        struct recall recall = {.conf = &conf, .self = 1};

        store(&recall, move("db", NULL, "a"), 9000);
        store(&recall, daemon_has("started"), 8000);
        store(&recall, move("web", NULL, "a"), 7000);
        store(&recall, move("dns", NULL, "a"), 7000);
        store(&recall, move("dns", "a", NULL), 6000);
        store(&recall, move("gone", NULL, "a"), 6000);
        store(&recall, daemon_has("stopped"), ages_s[i]);
        read_all(&recall, events);
        assert_int_equal(events[0].recall.holder, i < 2 ? name_id("a") : ID_NONE);
        assert_int_equal(events[1].recall.holder, ID_NONE);
        assert_int_equal(events[2].recall.holder, ID_NONE);
    }
}

static void test_the_mac_is_that_of_the_last_holder_or_none(void **state)
{
    (void)state;
    static const uint8_t mac[6] = {0x02, 0x00, 0x5e, 0x0a, 0xff, 0x01};
    static const uint8_t none[6];
    static const char *const later[] = {NULL, "02:00:5e", "nonsense"};
    struct events_fields fields = move("web", NULL, "a");
    struct event events[3];

    for (size_t i = 0; i < sizeof later / sizeof later[0]; i++) {
        struct recall recall = {.conf = &conf, .self = 1};

        fields.holder_mac = "02:00:5e:0a:ff:01";
        store(&recall, fields, 9);
        read_all(&recall, events);
        assert_memory_equal(events[0].recall.mac, mac, sizeof mac);
        assert_memory_equal(events[1].recall.mac, none, sizeof none);
        fields.holder_mac = later[i];
        store(&recall, fields, 8);
        read_all(&recall, events);
        assert_memory_equal(events[0].recall.mac, none, sizeof none);
    }
}

static void test_vips_are_ordered_by_when_this_node_last_held_them(void **state)
{
    (void)state;
    struct recall recall = {.conf = &conf, .self = 1};
    struct event events[3];

    store(&recall, move("web", NULL, "b"), 900);
    store(&recall, move("db", NULL, "b"), 900);
    store(&recall, move("db", "b", "a"), 800);
    read_all(&recall, events);
    assert_true(events[0].recall.held > events[1].recall.held && events[1].recall.held > 0);
    assert_int_equal(events[2].recall.held, 0);
    store(&recall, daemon_has("started"), 700);
    store(&recall, move("dns", "a", "b"), 600);
    store(&recall, move("dns", "b", "a"), 500);
    read_all(&recall, events);
    assert_true(events[2].recall.held > events[0].recall.held);
}

static void test_a_vip_that_another_node_got_was_not_held_to_the_end(void **state)
{
    (void)state;
    struct recall recall = {.conf = &conf, .self = 1};
    struct event events[3];

    store(&recall, move("web", NULL, "b"), 900);
    store(&recall, move("web", NULL, "a"), 800); /* removed and added again */
    store(&recall, move("db", "a", "b"), 700);
    store(&recall, move("db", "b", "a"), 600);
    read_all(&recall, events);
    assert_true(events[1].recall.held > events[0].recall.held);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_the_holder_counts_only_if_the_last_run_knew_it_a_moment_ago),
        cmocka_unit_test(test_the_mac_is_that_of_the_last_holder_or_none),
        cmocka_unit_test(test_vips_are_ordered_by_when_this_node_last_held_them),
        cmocka_unit_test(test_a_vip_that_another_node_got_was_not_held_to_the_end),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
