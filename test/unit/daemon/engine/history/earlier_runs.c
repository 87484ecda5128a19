// SPDX-License-Identifier: MIT
/* What the stored events of earlier runs tell the core. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "common/array.h"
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
    .check_count = 1,
    .checks = {{.name = "primary", .role = true, .vips = 1}},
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

static struct events_fields check_goes(const char *from, const char *to)
{
    return (struct events_fields){.kind = "check", .check = "primary", .from = from, .to = to};
}

static struct events_fields release(const char *vip)
{
    return (struct events_fields){.kind = "state", .vip = vip, .from = "holding"};
}

/* Returns the events of a node that has been a replica for long. */
static struct earlier_runs start_replica(uint64_t since_boot_s)
{
    struct earlier_runs runs = {.conf = &conf, .self = 1};

    earlier_runs_set_time(&runs, NOW_MS, since_boot_s * NS_PER_S);
    store(&runs, daemon_has("started"), 900);
    store(&runs, check_goes("unknown", "failed"), 899);
    return runs;
}

static bool was_replica(struct earlier_runs *runs)
{
    struct event events[3];

    read_all(runs, events);
    return events[0].recall.failed_checks == 1;
}

static void test_a_failure_counts_for_thirty_seconds_after_its_end(void **)
{
    for (int64_t age_s = 29; age_s <= 31; age_s += 2) {
        struct earlier_runs stopped = start_replica(1000);
        struct earlier_runs promoted = stopped;

        store(&stopped, daemon_has("stopped"), age_s);
        assert_int_equal(was_replica(&stopped), age_s < 30);
        store(&promoted, check_goes("failed", "ok"), age_s);
        store(&promoted, release("web"), 2);
        store(&promoted, daemon_has("stopped"), 1);
        assert_int_equal(was_replica(&promoted), age_s < 30);
    }
}

static void test_a_failure_before_a_boot_or_an_unclean_end_does_not_count(void **)
{
    struct earlier_runs booted = start_replica(0);
    struct earlier_runs killed = start_replica(1000);

    store(&booted, daemon_has("stopped"), 10);
    assert_false(was_replica(&booted));
    store(&booted, check_goes("failed", "ok"), -3600); /* the clock has been set back */
    assert_false(was_replica(&booted));
    store(&killed, daemon_has("started"), 10);
    store(&killed, daemon_has("stopped"), 5);
    assert_false(was_replica(&killed));
}

static void test_a_holder_that_has_just_lost_its_role_is_no_replica(void **)
{
    const struct {
        const char *vip;
        int64_t age_s;
        bool is_replica;
    } releases[] = {{"web", 20, false}, {"web", 40, true}, {"db", 20, true}};

    for (size_t i = 0; i < ARRAY_SIZE(releases); i++) {
        struct earlier_runs runs = start_replica(1000);

        store(&runs, check_goes("failed", "ok"), 800);
        store(&runs, check_goes("ok", "failed"), releases[i].age_s);
        store(&runs, release(releases[i].vip), releases[i].age_s);
        store(&runs, daemon_has("stopped"), 10);
        assert_int_equal(was_replica(&runs), releases[i].is_replica);
        store(&runs, check_goes("failed", "ok"), 5);
        assert_int_equal(was_replica(&runs), releases[i].is_replica);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_vips_are_ordered_by_when_this_node_last_held_them),
        cmocka_unit_test(test_a_vip_that_another_node_got_was_not_held_to_the_end),
        cmocka_unit_test(test_this_node_is_a_second_primary_until_an_event_ends_that),
        cmocka_unit_test(test_a_failure_counts_for_thirty_seconds_after_its_end),
        cmocka_unit_test(test_a_failure_before_a_boot_or_an_unclean_end_does_not_count),
        cmocka_unit_test(test_a_holder_that_has_just_lost_its_role_is_no_replica),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
