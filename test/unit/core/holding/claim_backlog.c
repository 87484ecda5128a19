// SPDX-License-Identifier: MIT
/* A node reads its queued datagrams before it takes a VIP [SPEC R31]. */
#include "core_support.h"

static void read_news_of_holder(struct core *core, struct record *other)
{
    other->seq++;
    other->vips[0].state = VIP_HOLDING;
    hear(core, 1, other);
    tick(core, 1000);
    assert_false(core->arbiters[0].adding);
}

/* The node wakes from a stall. Its sockets hold the record in `other`, and after that the news
 * that the other node holds the VIP. */
static void wake_beside_holder(struct core *core, struct record *other)
{
    step(core, 3 * T_NS, (struct event){.type = EVENT_BEAT});
    other->seq++;
    hear(core, 1, other);
    read_news_of_holder(core, other);
}

/* The same news reaches a node that never pauses, but needs longer than a detection time for the
 * records before it. */
static void lag_beside_holder(struct core *core, struct record *other)
{
    for (uint64_t lag_ns = 0; lag_ns < 3 * T_NS; lag_ns += T_NS / 4) {
        step(core, T_NS / 4, (struct event){.type = EVENT_BEAT});
        other->seq++;
        hear(core, 1, other);
    }
    read_news_of_holder(core, other);
}

/* Hands the VIP over to node 1, and returns that node's record. */
static struct record hand_over(struct core *core)
{
    hold(core);
    struct record other = record_of(1, 1, VIP_CLAIMING);
    other.vips[0].priority = 250;
    hear(core, 1, &other);
    let_election_settle(core);
    kernel_says(core, ADDRESS_REMOVED, 0);
    return other;
}

static void test_a_stall_takes_nothing_back_from_a_successor(void **)
{
    struct core *core = new_core();
    struct record other = hand_over(core);
    wake_beside_holder(core, &other);
    assert_int_equal(core->arbiters[0].state, VIP_STANDBY);
    free(core);
}

static void test_a_stall_does_not_end_the_wait_for_another_claimant(void **)
{
    struct core *core = new_core();
    struct record other = record_of(1, 1, VIP_CLAIMING);
    other.vips[0].priority = 1;
    hear(core, 1, &other);
    wake_beside_holder(core, &other);
    free(core);
}

static void test_a_release_that_lay_in_the_socket_may_have_been_taken_back(void **)
{
    struct core *core = new_core();
    struct record other = record_of(1, 1, VIP_HOLDING);
    hear(core, 1, &other);
    other.vips[0].state = VIP_STANDBY;
    wake_beside_holder(core, &other);
    free(core);
}

static void test_a_claim_goes_on_as_soon_as_the_sockets_are_empty(void **)
{
    struct core *core = new_core();
    struct record other = record_of(1, 1, VIP_HOLDING);
    hear(core, 1, &other);
    step(core, 3 * T_NS, (struct event){.type = EVENT_BEAT});
    other = record_of(1, 2, VIP_STANDBY);
    hear(core, 1, &other);
    assert_true(mono_reached(core->now, core_deadline(core)));
    tick(core, 1000);
    assert_int_equal(count(ACTION_ADDRESS_ADD), 1);
    free(core);
}

static void test_further_datagrams_do_not_postpone_a_claim(void **)
{
    struct core *core = new_core();
    struct record other = record_of(1, 1, VIP_HOLDING);
    hear(core, 1, &other);
    step(core, T_NS, (struct event){.type = EVENT_BEAT});
    other = record_of(1, 2, VIP_STANDBY);
    hear(core, 1, &other);
    const struct mono released = core->now;
    step(core, NS_PER_MS, (struct event){.type = EVENT_BEAT});
    other.seq++;
    hear(core, 1, &other);
    assert_true(mono_reached(released, core_deadline(core)));
    free(core);
}

static void test_a_busy_node_takes_nothing_back_from_a_successor(void **)
{
    struct core *core = new_core();
    struct record other = hand_over(core);
    lag_beside_holder(core, &other);
    assert_int_equal(core->arbiters[0].state, VIP_STANDBY);
    free(core);
}

static void test_a_busy_node_keeps_waiting_for_another_claimant(void **)
{
    struct core *core = new_core();
    struct record other = record_of(1, 1, VIP_CLAIMING);
    other.vips[0].priority = 1;
    hear(core, 1, &other);
    core->arbiters[0].ever_held = true; /* or the probes of the address would delay the claim */
    lag_beside_holder(core, &other);
    free(core);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_stall_takes_nothing_back_from_a_successor),
        cmocka_unit_test(test_a_stall_does_not_end_the_wait_for_another_claimant),
        cmocka_unit_test(test_a_release_that_lay_in_the_socket_may_have_been_taken_back),
        cmocka_unit_test(test_a_claim_goes_on_as_soon_as_the_sockets_are_empty),
        cmocka_unit_test(test_further_datagrams_do_not_postpone_a_claim),
        cmocka_unit_test(test_a_busy_node_takes_nothing_back_from_a_successor),
        cmocka_unit_test(test_a_busy_node_keeps_waiting_for_another_claimant),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
