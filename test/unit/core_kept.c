// SPDX-License-Identifier: MIT
/*
 * Connections that outlive a planned move: who serves them, who passes them on, and until when
 * [SPEC R70..R73].
 */
#include "core_support.h"

#include <errno.h>

#define KEEP_NS (600 * NS_PER_S)

static struct core *keeping_core(void)
{
    struct core_config config = default_config();
    config.vips[0].keep_connections_ns = KEEP_NS;
    struct core *core = serve_core(&config);
    core->kept[0] = (struct kept){.next = MONO_NEVER}; /* an earlier run has left nothing */
    return core;
}

/* What the last step ordered; there has to be something. */
static struct action ordered(void)
{
    struct action ret = {.type = ACTION_STOPPED};
    for (uint32_t i = 0; i < actions.count; i++) {
        ret = actions.items[i].type == ACTION_KEEP ? actions.items[i] : ret;
    }
    assert_int_equal(ret.type, ACTION_KEEP);
    return ret;
}

/* Where it stands among the actions of the last step. */
static uint32_t place(enum action_type type)
{
    uint32_t ret = 0;
    while (ret < actions.count && actions.items[ret].type != type) {
        ret++;
    }
    assert_true(ret < actions.count);
    return ret;
}

static void answer(struct core *core, uint16_t connections)
{
    step(core, 0, (struct event){.type = EVENT_KEPT, .kept = {.count = connections}});
}

static void refuse(struct core *core)
{
    step(core, 0, (struct event){.type = EVENT_KEPT, .kept = {.error = EACCES}});
}

static void reload_keeping(struct core *core, uint64_t keep_ns)
{
    const struct core_reload reload = {0};
    struct core_config config = core->config;
    config.vips[0].keep_connections_ns = keep_ns;
    core_reconfigure(core, &config, &reload);
    tick(core, 0);
}

static struct vip_view seen(const struct core *core)
{
    struct vip_view ret;
    core_view_vip(core, 0, core->now, &ret);
    return ret;
}

/* Node 1, preferred, claims what this node holds. */
static void hear_claim(struct core *core)
{
    struct record claimant = record_of(1, 1, VIP_CLAIMING);
    claimant.vips[0].priority = 250;
    hear(core, 1, &claimant);
    assert_int_equal(count(ACTION_ADDRESS_REMOVE), 1);
}

static void hand_over(struct core *core)
{
    hold(core);
    hear_claim(core);
}

/* It has released the VIP to node 1, and serves so many connections. */
static struct core *former_holder(uint16_t connections)
{
    struct core *core = keeping_core();
    hand_over(core);
    kernel_says(core, ADDRESS_REMOVED, 0);
    answer(core, connections);
    return core;
}

static void test_a_former_holder_serves_before_the_address_goes(void **unused)
{
    (void)unused;
    struct core *core = keeping_core();
    hand_over(core);
    assert_true(place(ACTION_KEEP) < place(ACTION_ADDRESS_REMOVE));
    assert_true(ordered().keep.serves);
    assert_int_equal(core->record.vips[0].kept,
                     KEPT_UNKNOWN); /* the successor reads it in this very record */
    answer(core, 30);
    run(core, 3 * NS_PER_S);
    assert_int_equal(core->record.vips[0].kept, 30);
    free(core);
}

/* The successor may have connections of an earlier time: none of their packets finds nobody. */
static void test_it_passes_on_to_its_successor_what_it_does_not_know(void **unused)
{
    (void)unused;
    struct core *core = keeping_core();
    hand_over(core);
    assert_int_equal(ordered().keep.others, BIT(1));
    assert_true(ordered().keep.serves);
    kernel_says(core, ADDRESS_REMOVED, 0);
    answer(core, 30);
    for (unsigned state = VIP_CLAIMING; state <= VIP_HOLDING; state++) {
        struct record successor = record_of(1, state + 2, (enum vip_state)state);
        hear(core, 1, &successor);
        assert_int_equal(core->kept[0].others, BIT(1));
        assert_true(core->kept[0].serves);
    }
    free(core);
}

static void test_it_ends_with_the_last_connection(void **unused)
{
    (void)unused;
    struct core *core =
        former_holder(0); /* at once: a datagram of a client may still be on its way */
    assert_int_equal(core->kept[0].count, KEPT_UNKNOWN);
    step(core, 3 * NS_PER_S, (struct event){.type = EVENT_KEPT});
    assert_int_equal(core->kept[0].count, 0);
    assert_false(ordered().keep.serves);
    assert_int_equal(ordered().keep.others, 0);
    run(core, 10 * NS_PER_S);
    assert_int_equal(core->record.vips[0].kept, 0);
    free(core);
}

static void test_it_ends_when_the_time_is_over(void **unused)
{
    (void)unused;
    struct core *core = former_holder(30);
    struct mono until = core->kept[0].until;
    run(core, KEEP_NS + NS_PER_S);
    assert_true(mono_reached(core->now, until));
    assert_int_equal(core->kept[0].count, 0);
    assert_false(core->kept[0].serves);
    free(core);
}

static void test_the_new_holder_passes_on_from_its_first_packet(void **unused)
{
    (void)unused;
    struct core *core = keeping_core();
    struct record former = record_of(1, 1, VIP_HOLDING);
    former.vips[0].priority = 1;
    hear(core, 1, &former);
    former.seq++;
    former.vips[0].state = VIP_STANDBY;
    former.vips[0].kept = 5;
    hear(core, 1, &former);
    assert_true(place(ACTION_KEEP) < place(ACTION_ADDRESS_ADD));
    assert_int_equal(ordered().keep.others, BIT(1));
    assert_false(ordered().keep.serves);
    kernel_says(core, ADDRESS_ADDED, 0);
    former.seq++;
    former.vips[0].kept = 0;
    hear(core, 1, &former);
    assert_int_equal(ordered().keep.others, 0);
    free(core);
}

/* Holding VIP 0, with a former holder, node 1, that serves five connections. */
static struct core *holder_after_node_1(struct record *former)
{
    struct core *core = keeping_core();
    *former = record_of(1, 1, VIP_STANDBY);
    former->vips[0].priority = 1;
    former->vips[0].kept = 5;
    hear(core, 1, former);
    kernel_says(core, ADDRESS_ADDED, 0);
    assert_int_equal(core->arbiters[0].state, VIP_HOLDING);
    assert_int_equal(core->kept[0].others, BIT(1));
    return core;
}

static void test_a_node_that_shut_down_cleanly_serves_on_until_the_time_is_over(void **unused)
{
    (void)unused;
    struct record former;
    struct core *core = holder_after_node_1(&former);
    former.seq++;
    former.flags |= RECORD_LEAVING;
    hear(core, 1, &former);
    assert_int_equal(core->members[1].state, MEMBER_LEFT);
    run(core, KEEP_NS - 5 * NS_PER_S);
    assert_int_equal(core->kept[0].others, BIT(1));
    run(core, 10 * NS_PER_S);
    assert_int_equal(core->kept[0].others, 0);
    free(core);
}

static void test_nothing_is_passed_on_to_a_node_that_died(void **unused)
{
    (void)unused;
    struct record former;
    struct core *core = holder_after_node_1(&former);
    run(core, 10 * NS_PER_S);
    assert_int_equal(core->members[1].state, MEMBER_DEAD);
    assert_int_equal(core->kept[0].others, 0);
    free(core);
}

static void test_a_host_that_the_keeper_does_not_reach_causes_no_order_and_stays_named(
    void **unused)
{
    (void)unused;
    struct record former;
    struct core *core = holder_after_node_1(&former);
    step(core, 0, (struct event){.type = EVENT_KEPT, .kept = {.unreachable = BIT(1)}});
    assert_int_equal(count(ACTION_KEEP), 0);
    assert_int_equal(seen(core).kept_by[1], 0);
    former.seq++;
    former.vips[0].kept = 0;
    hear(core, 1, &former);
    assert_int_equal(ordered().keep.others, 0);
    answer(core, 0);
    assert_int_equal(count(ACTION_KEEP), 0);
    assert_int_equal(seen(core).kept_not_by, BIT(1));
    reload_keeping(core, KEEP_NS);
    assert_int_equal(seen(core).kept_not_by, 0);
    free(core);
}

static void test_a_holder_whose_interface_went_keeps_nothing(void **unused)
{
    (void)unused;
    struct core *core = keeping_core();
    hold(core);
    step(core, 0, (struct event){.type = EVENT_LINK, .link = {.up = false}});
    assert_int_equal(core->arbiters[0].reason, REASON_LINK);
    assert_int_equal(count(ACTION_KEEP), 0);
    assert_int_equal(core->record.vips[0].kept, 0);
    free(core);
}

static void test_what_an_earlier_run_left_is_served_on(void **unused)
{
    (void)unused;
    struct core_config config = default_config();
    config.vips[0].keep_connections_ns = KEEP_NS;
    struct core *core = serve_core(&config);
    struct record holder = record_of(1, 1, VIP_HOLDING);
    holder.vips[0].priority = 250;
    hear(core, 1, &holder);
    assert_true(ordered().keep.adopts);
    assert_int_equal(core->record.vips[0].kept,
                     KEPT_UNKNOWN); /* not known yet: the holder passes on */
    step(core, 0,
         (struct event){.type = EVENT_KEPT,
                        .kept = {.count = 7, .until = mono_add(core->now, 100 * NS_PER_S)}});
    run(core, 3 * NS_PER_S);
    assert_int_equal(core->record.vips[0].kept, 7);
    run(core, 100 * NS_PER_S);
    assert_int_equal(core->kept[0].count, 0);
    free(core);
}

/* It has handed the VIP over before, and nobody renews its orders any more. */
static void test_a_former_holder_that_shuts_down_orders_all_of_the_time(void **unused)
{
    (void)unused;
    struct core *core = former_holder(30);
    step(core, 1000, (struct event){.type = EVENT_STOP});
    assert_true(ordered().keep.serves);
    assert_int_equal(ordered().keep.until.ns, core->kept[0].until.ns);
    free(core);
}

static void test_a_reload_may_end_it_or_make_it_shorter(void **unused)
{
    static const uint64_t spans_ns[] = {0, 20 * NS_PER_S};
    (void)unused;
    for (unsigned i = 0; i < 2; i++) {
        struct core *core = former_holder(30);
        reload_keeping(core, spans_ns[i]);
        assert_int_equal(ordered().keep.serves, spans_ns[i] > 0);
        run(core, spans_ns[i] + NS_PER_S);
        assert_int_equal(core->record.vips[0].kept, 0);
        assert_false(core->kept[0].serves);
        free(core);
    }
}

static void check_says(struct core *core, bool passed)
{
    step(core, 0, (struct event){.type = EVENT_CHECK, .check = {.passed = passed}});
}

static struct core *checking_core(int weight)
{
    struct core *core = keeping_core();
    core->config.check_count = 1;
    core->config.checks[0] =
        (struct core_check){.rise = 1, .fall = 1, .weight = (int16_t)weight, .is_general = true};
    core->health[0].state = CHECK_OK;
    return core;
}

static void test_a_move_caused_by_a_failed_check_keeps_nothing(void **unused)
{
    (void)unused;
    for (int weight = 0; weight >= -10; weight -= 10) {
        struct core *core = checking_core(weight);
        hold(core);
        check_says(core, false);
        hear_claim(core);
        assert_int_equal(core->record.vips[0].kept, 0);
        free(core);
    }
}

static void test_a_check_that_fails_after_the_move_ends_it(void **unused)
{
    (void)unused;
    for (int weight = 0; weight >= -10; weight -= 10) {
        struct core *core = checking_core(weight);
        hand_over(core);
        kernel_says(core, ADDRESS_REMOVED, 0);
        answer(core, 30);
        check_says(core, false);
        assert_false(ordered().keep.serves);
        assert_int_equal(core->record.vips[0].kept, 0);
        free(core);
    }
}

static void test_switched_off_nothing_is_ordered(void **unused)
{
    (void)unused;
    struct core *core = new_core();
    hand_over(core);
    assert_int_equal(count(ACTION_KEEP), 0);
    assert_int_equal(core->record.vips[0].kept, 0);
    free(core);
}

static void test_a_holder_passes_on_as_soon_as_nothing_is_in_the_way(void **unused)
{
    (void)unused;
    struct record former;
    struct core *core = holder_after_node_1(&former);
    step(core, 0, (struct event){.type = EVENT_KEPT, .kept = {.unreachable = BIT(1)}});
    refuse(core);
    assert_int_equal(count(ACTION_KEEP), 0);
    assert_int_equal(seen(core).kept_error, EACCES);
    assert_int_equal(seen(core).kept_not_by, BIT(1));
    answer(core, 0);
    assert_int_equal(seen(core).kept_error, 0);
    assert_int_equal(seen(core).kept_not_by, 0);
    assert_int_equal(seen(core).kept_by[1], 5);
    free(core);
}

static void test_a_refusal_outlasts_the_order_that_cleans_up(void **unused)
{
    (void)unused;
    struct core *core = keeping_core();
    hand_over(core);
    kernel_says(core, ADDRESS_REMOVED, 0);
    refuse(core);
    assert_false(ordered().keep.serves);
    answer(core, 0);
    assert_int_equal(seen(core).kept_error, EACCES);
    reload_keeping(core, 0);
    assert_int_equal(seen(core).kept_error, 0);
    free(core);
}

static void test_not_counted_yet_is_not_the_same_as_none(void **unused)
{
    (void)unused;
    struct core *core = keeping_core();
    assert_false(seen(core).kept_counting);
    hand_over(core);
    kernel_says(core, ADDRESS_REMOVED, 0);
    assert_true(seen(core).kept_counting);
    answer(core, 0);
    assert_false(seen(core).kept_counting);
    assert_int_equal(seen(core).kept, 0);
    free(core);
}

/* What the last step told of kept connections; REASON_NONE: nothing. */
static struct change told(void)
{
    for (uint32_t i = 0; i < actions.count; i++) {
        if (actions.items[i].type == ACTION_CHANGE && actions.items[i].change.type == CHANGE_KEPT) {
            return actions.items[i].change;
        }
    }
    return (struct change){.reason = REASON_NONE};
}

static void test_a_former_holder_tells_when_it_begins_and_why_it_ends(void **unused)
{
    static const struct {
        uint64_t after_ns;
        struct event event;
        enum reason reason;
    } ends[] = {
        {0, {.type = EVENT_KEPT}, REASON_KEPT_ENDED},
        {0, {.type = EVENT_KEPT, .kept = {.error = EACCES}}, REASON_KEPT_REFUSED},
        {NS_PER_MS, {.type = EVENT_TIMER}, REASON_KEPT_EXPIRED},
    };
    (void)unused;
    for (size_t i = 0; i < sizeof ends / sizeof ends[0]; i++) {
        struct core *core = former_holder(0);
        assert_int_equal(told().reason, REASON_NONE);
        answer(core, 30);
        assert_int_equal(told().to, KEPT_SERVING);
        answer(core, 20);
        assert_int_equal(told().reason, REASON_NONE);
        reload_keeping(core, NS_PER_MS);
        step(core, ends[i].after_ns, ends[i].event);
        assert_int_equal(told().to, KEPT_NONE);
        assert_int_equal(told().reason, ends[i].reason);
        assert_int_equal(told().error, ends[i].event.kept.error);
        free(core);
    }
}

static void test_a_holder_tells_of_counted_connections_and_why_it_ends(void **unused)
{
    static const struct {
        uint16_t kept;
        enum reason reason;
    } story[] = {
        {KEPT_UNKNOWN, REASON_NONE},
        {0, REASON_KEPT_NOWHERE},
        {KEPT_UNKNOWN, REASON_NONE},
        {2, REASON_KEPT_ELSEWHERE},
    };
    (void)unused;
    struct record former;
    struct core *core = holder_after_node_1(&former);
    for (size_t i = 0; i < sizeof story / sizeof story[0]; i++) {
        former.seq++;
        former.vips[0].kept = story[i].kept;
        hear(core, 1, &former);
        if (told().reason == REASON_NONE) {
            answer(core, 0); /* a mere number is looked at with the next renewal */
        }
        assert_int_equal(told().reason, story[i].reason);
    }
    refuse(core);
    assert_int_equal(told().reason, REASON_KEPT_REFUSED);
    answer(core, 0);
    assert_int_equal(told().to, KEPT_PASSING);
    step(core, 0, (struct event){.type = EVENT_STOP});
    assert_int_equal(told().reason, REASON_KEPT_RELEASED);
    free(core);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_former_holder_serves_before_the_address_goes),
        cmocka_unit_test(test_it_passes_on_to_its_successor_what_it_does_not_know),
        cmocka_unit_test(test_it_ends_with_the_last_connection),
        cmocka_unit_test(test_it_ends_when_the_time_is_over),
        cmocka_unit_test(test_the_new_holder_passes_on_from_its_first_packet),
        cmocka_unit_test(test_a_node_that_shut_down_cleanly_serves_on_until_the_time_is_over),
        cmocka_unit_test(test_nothing_is_passed_on_to_a_node_that_died),
        cmocka_unit_test(
            test_a_host_that_the_keeper_does_not_reach_causes_no_order_and_stays_named),
        cmocka_unit_test(test_a_holder_whose_interface_went_keeps_nothing),
        cmocka_unit_test(test_what_an_earlier_run_left_is_served_on),
        cmocka_unit_test(test_a_former_holder_that_shuts_down_orders_all_of_the_time),
        cmocka_unit_test(test_a_reload_may_end_it_or_make_it_shorter),
        cmocka_unit_test(test_a_move_caused_by_a_failed_check_keeps_nothing),
        cmocka_unit_test(test_a_check_that_fails_after_the_move_ends_it),
        cmocka_unit_test(test_switched_off_nothing_is_ordered),
        cmocka_unit_test(test_a_holder_passes_on_as_soon_as_nothing_is_in_the_way),
        cmocka_unit_test(test_a_refusal_outlasts_the_order_that_cleans_up),
        cmocka_unit_test(test_not_counted_yet_is_not_the_same_as_none),
        cmocka_unit_test(test_a_former_holder_tells_when_it_begins_and_why_it_ends),
        cmocka_unit_test(test_a_holder_tells_of_counted_connections_and_why_it_ends),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
