// SPDX-License-Identifier: MIT
/* What the stored events of earlier runs tell the core. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "history/earlier_runs.h"
#include "history/events.h"

#define NOW_MS INT64_C(1800000000000)

static const struct conf conf = {
    .node_count = 2,
    .nodes = {{.name = "a"}, {.name = "b"}},
    .vip_count = 3,
    .vips = {{.name = "web", .address_count = 1},
             {.name = "db", .address_count = 1},
             {.name = "dns", .address_count = 1}},
};

static void store(struct earlier_runs *runs, struct events_fields fields, int64_t age_s)
{
    struct pack pack;

    pack_init(&pack);
    events_pack_fields(&fields, NOW_MS - 1000 * age_s, &pack);
    for (size_t length = 0; length < pack.length; length++) {
        struct earlier_runs cut = *runs;

        earlier_runs_read(&cut, pack.bytes, length); /* the sanitizers judge this */
    }
    earlier_runs_read(runs, pack.bytes, pack.length);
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

static void read_all(struct earlier_runs *runs, struct event ret[static 3])
{
    for (uint8_t vip = 0; vip < 3; vip++) {
        assert_true(earlier_runs_next(runs, &ret[vip]));
        assert_int_equal(ret[vip].recall.vip, vip);
    }
    assert_false(earlier_runs_next(runs, &(struct event){}));
}

static void test_vips_are_ordered_by_when_this_node_last_held_them(void **)
{
    struct earlier_runs runs = {.conf = &conf, .self = 1};
    struct event events[3];

    store(&runs, move("web", nullptr, "b"), 900);
    store(&runs, move("db", nullptr, "b"), 900);
    store(&runs, move("db", "b", "a"), 800);
    read_all(&runs, events);
    assert_true(events[0].recall.held > events[1].recall.held && events[1].recall.held > 0);
    assert_int_equal(events[2].recall.held, 0);
    store(&runs, daemon_has("started"), 700);
    store(&runs, move("dns", "a", "b"), 600);
    store(&runs, move("dns", "b", "a"), 500);
    read_all(&runs, events);
    assert_true(events[2].recall.held > events[0].recall.held);
}

static void test_a_vip_that_another_node_got_was_not_held_to_the_end(void **)
{
    struct earlier_runs runs = {.conf = &conf, .self = 1};
    struct event events[3];

    store(&runs, move("web", nullptr, "b"), 900);
    store(&runs, move("web", nullptr, "a"), 800); /* removed and added again */
    store(&runs, move("db", "a", "b"), 700);
    store(&runs, move("db", "b", "a"), 600);
    read_all(&runs, events);
    assert_true(events[1].recall.held > events[0].recall.held);
}

static struct events_fields second_primary(const char *vip, const char *from, const char *to)
{
    return (struct events_fields){.kind = "second_primary", .vip = vip, .from = from, .to = to};
}

static void test_this_node_is_a_second_primary_until_an_event_ends_that(void **)
{
    struct earlier_runs runs = {.conf = &conf, .self = 1};
    struct event events[3];

    store(&runs, second_primary("web", nullptr, "b"), 900);
    store(&runs, second_primary("db", nullptr, "b"), 900);
    store(&runs, second_primary("dns", nullptr, "a"), 900);
    store(&runs, daemon_has("started"), 800);
    read_all(&runs, events);
    assert_true(events[0].recall.was_second && events[1].recall.was_second);
    assert_false(events[2].recall.was_second);
    store(&runs, second_primary("web", "b", nullptr), 700);
    store(&runs, move("db", "a", "b"), 600);
    read_all(&runs, events);
    assert_false(events[0].recall.was_second || events[1].recall.was_second);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_vips_are_ordered_by_when_this_node_last_held_them),
        cmocka_unit_test(test_a_vip_that_another_node_got_was_not_held_to_the_end),
        cmocka_unit_test(test_this_node_is_a_second_primary_until_an_event_ends_that),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
