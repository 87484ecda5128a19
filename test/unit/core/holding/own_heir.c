// SPDX-License-Identifier: MIT
/* keepalived stops on the host of node 1, and this node has the higher priority [SPEC R167]. */
#include "core_support.h"

static const struct event freed = {.type = EVENT_FREED, .frame = {.vip = 0}};
static const struct event reply = {.type = EVENT_FRAME, .frame = {.vip = 0, .mac = {[5] = 101}}};

static struct core_config without_preemption(void)
{
    struct core_config config = default_config();
    config.vips[0].preempt_delay_ns = DELAY_NEVER_NS;
    return config;
}

/* Returns the record of node 1 while keepalived has the VIP on its host. */
static struct record occupant(void)
{
    struct record record = record_of(1, 1, VIP_FAULT);
    record.vips[0].ready = VIP_READY_NO;
    record.link = (struct record_link){.vip = VIP_ID, .own_mac = 101, .foreign_mac = 101};
    return record;
}

static struct core *beside_keepalived(const struct core_config *config, const struct record *record)
{
    struct core *core = serve_core(config);
    core->arbiters[0].ever_held = false;
    hear(core, 1, record);
    tick(core, 1000);
    step(core, 1000, reply);
    assert_int_equal(core->arbiters[0].state, VIP_FAULT);
    run(core, 300 * NS_PER_MS);
    return core;
}

/* Returns the time until this node adds the address. */
static uint64_t claim_ms(struct core *core)
{
    const struct mono began = core->now;
    while (!core->arbiters[0].adding) {
        assert_true(mono_elapsed(core->now, began) < 10 * NS_PER_S);
        tick(core, mono_elapsed(core_deadline(core), core->now));
    }
    return mono_elapsed(core->now, began) / NS_PER_MS;
}

/* Returns the time from keepalived's release until this node adds the address, if node 1 is
 * silent. */
static uint64_t wait_ms(struct core_config config, struct record record)
{
    struct core *core = beside_keepalived(&config, &record);
    step(core, 0, freed);
    const uint64_t ret = claim_ms(core);
    free(core);
    return ret;
}

static void report(struct core *core, struct record *record, enum vip_state state)
{
    record->seq++;
    record->link.foreign_mac = MAC_NONE;
    record->vips[0].ready = state == VIP_FAULT ? VIP_READY_NO : VIP_READY_VACANT;
    record->vips[0].state = (uint8_t)state;
    hear(core, 1, record);
}

static void test_the_heir_keeps_the_vip(void **)
{
    const struct core_config config = without_preemption();
    struct record record = occupant();
    struct core *core = beside_keepalived(&config, &record);
    step(core, 0, freed);
    run(core, 200 * NS_PER_MS);
    report(core, &record, VIP_STANDBY);
    assert_int_equal(core->arbiters[0].elected, 1);
    report(core, &record, VIP_CLAIMING);
    report(core, &record, VIP_HOLDING);
    assert_int_not_equal(core_record(core)->vips[0].ready, VIP_READY_NO);
    run(core, 2 * NS_PER_S);
    assert_int_equal(core->arbiters[0].state, VIP_STANDBY);
    assert_false(core->arbiters[0].adding);
    free(core);
}

/* keepalived may remove the address long after its advertisement, or send none. */
static void test_the_wait_starts_again_when_the_heir_reports_the_address_gone(void **)
{
    const struct core_config config = without_preemption();
    struct record record = occupant();
    struct core *core = beside_keepalived(&config, &record);
    step(core, 0, freed);
    run(core, 760 * NS_PER_MS);
    assert_int_equal(core->arbiters[0].state, VIP_CLAIMING);
    report(core, &record, VIP_FAULT);
    assert_int_equal(core->arbiters[0].state, VIP_STANDBY);
    assert_in_range(claim_ms(core), 700, 999);
    free(core);
}

static void test_an_heir_that_does_not_claim_costs_less_than_a_second(void **)
{
    assert_in_range(wait_ms(without_preemption(), occupant()), 700, 999);
}

static void test_no_node_waits_for_a_drained_or_unhealthy_heir(void **)
{
    struct record record = occupant();
    record.flags |= RECORD_DRAINED;
    assert_in_range(wait_ms(without_preemption(), record), 0, 50);
    record = occupant();
    record.vips[0].unhealthy = 1;
    record.failed_check = 5;
    assert_in_range(wait_ms(without_preemption(), record), 0, 50);
}

/* The fault of another VIP in the group makes the heir unhealthy until it has retried. */
static void test_an_heir_without_a_failed_check_counts_as_healthy(void **)
{
    struct record record = occupant();
    record.vips[0].unhealthy = 1;
    assert_in_range(wait_ms(without_preemption(), record), 700, 999);
}

static void test_only_a_node_that_would_preempt_the_heir_does_not_wait(void **)
{
    struct core_config config = default_config();
    struct record record = occupant();
    assert_in_range(wait_ms(config, record), 0, 50);
    config.vips[0].preempt = false;
    assert_in_range(wait_ms(config, record), 700, 999);
    config = default_config();
    config.vips[0].holder_wins_tie = true;
    record.vips[0].priority = config.vips[0].priority;
    assert_in_range(wait_ms(config, record), 700, 999);
}

/* Returns a core that has taken the VIP over from keepalived on the host of node 1. */
static struct core *successor(struct record *record)
{
    const struct core_config config = default_config();
    struct core *core = beside_keepalived(&config, record);
    step(core, 0, freed);
    report(core, record, VIP_STANDBY);
    (void)claim_ms(core);
    return core;
}

static void report_copy(struct core *core, struct record *record)
{
    record->seq++;
    record->link.foreign_mac = record->link.own_mac;
    hear(core, 1, record);
}

static void announce(struct core *core)
{
    struct event announcement = reply;
    announcement.frame.is_unasked = true;
    step(core, 0, announcement);
}

static void report_occupied(struct core *core, struct record *record)
{
    announce(core);
    report_copy(core, record);
}

/* Did the last step announce the VIP, or does one of those in the next milliseconds? */
static bool announces_within(struct core *core, unsigned ms)
{
    for (; ms > 0 && count(ACTION_ANNOUNCE) == 0; ms--)
        tick(core, NS_PER_MS);
    return count(ACTION_ANNOUNCE) > 0;
}

static void test_a_holder_yields_when_keepalived_takes_the_vip_back(void **)
{
    for (int has_added = 0; has_added < 2; has_added++) {
        struct record record = occupant();
        struct core *core = successor(&record);
        if (has_added)
            kernel_says(core, ADDRESS_ADDED, 0);
        report_occupied(core, &record);
        assert_true(core->arbiters[0].removing);
        assert_int_equal(core->arbiters[0].state, VIP_FAULT);
        assert_int_equal(core->arbiters[0].reason, REASON_ADDRESS_USED);
        free(core);
    }
}

/* A static address that returns draws no clients, so they would be left without a server. */
static void test_a_holder_yields_only_once_the_other_host_has_announced_the_vip(void **)
{
    struct record record = occupant();
    struct core *core = successor(&record);
    kernel_says(core, ADDRESS_ADDED, 0);
    report_copy(core, &record);
    step(core, 0, reply);
    assert_int_equal(core->arbiters[0].state, VIP_HOLDING);
    announce(core);
    assert_int_equal(core->arbiters[0].state, VIP_FAULT);
    free(core);
}

static void test_a_holder_does_not_announce_between_the_two_signs_of_a_yield(void **)
{
    for (int order = 0; order < 2; order++) {
        struct record record = occupant();
        struct core *core = successor(&record);
        kernel_says(core, ADDRESS_ADDED, 0);
        order == 0 ? announce(core) : report_copy(core, &record);
        assert_false(announces_within(core, 400));
        order == 0 ? report_copy(core, &record) : announce(core);
        assert_int_equal(core->arbiters[0].state, VIP_FAULT);
        assert_false(announces_within(core, 400));
        free(core);
    }
}

/* An IPv6 announcement looks like a reply. */
static void test_a_reply_postpones_the_announcements_too(void **)
{
    struct record record = occupant();
    struct core *core = successor(&record);
    kernel_says(core, ADDRESS_ADDED, 0);
    step(core, 0, reply);
    assert_false(announces_within(core, 400));
    free(core);
}

static void test_a_frame_postpones_the_first_announcement_of_a_vip_that_is_being_added(void **)
{
    struct record record = occupant();
    struct core *core = successor(&record);
    announce(core);
    kernel_says(core, ADDRESS_ADDED, 0);
    assert_int_equal(core->arbiters[0].state, VIP_HOLDING);
    assert_false(announces_within(core, 400));
    assert_true(announces_within(core, 200));
    free(core);
}

static void test_a_host_that_keeps_announcing_does_not_silence_the_holder(void **)
{
    struct record record = occupant();
    struct core *core = successor(&record);
    unsigned rounds = 0;
    kernel_says(core, ADDRESS_ADDED, 0);
    do {
        assert_in_range(++rounds, 1, 6);
        announce(core);
    } while (!announces_within(core, 100));
    free(core);
}

/* An IPv6 copy that has failed duplicate address detection stays reported, but answers no probe. */
static void test_a_new_report_counts_once_if_announcements_cannot_be_recognised(void **)
{
    struct record record = occupant();
    struct core *core = successor(&record);
    core->config.vips[0].hides_announcer = true;
    kernel_says(core, ADDRESS_ADDED, 0);
    report_copy(core, &record);
    assert_int_equal(core->arbiters[0].state, VIP_FAULT);
    kernel_says(core, ADDRESS_REMOVED, 0);
    for (int ms = 0; ms < 3000 && !core->arbiters[0].adding; ms += 10) {
        tick(core, 10 * NS_PER_MS);
        report_copy(core, &record);
    }
    assert_true(core->arbiters[0].adding);
    kernel_says(core, ADDRESS_ADDED, 0);
    report_copy(core, &record);
    assert_int_equal(core->arbiters[0].state, VIP_HOLDING);
    free(core);
}

static void test_a_node_that_has_yielded_probes_after_the_other_node_is_gone(void **)
{
    struct record record = occupant();
    struct core *core = successor(&record);
    kernel_says(core, ADDRESS_ADDED, 0);
    report_occupied(core, &record);
    kernel_says(core, ADDRESS_REMOVED, 0);
    tick(core, NS_PER_MS);
    record.seq++;
    record.flags |= RECORD_LEAVING;
    hear(core, 1, &record);
    assert_int_equal(core_view_occupied(core, 0), 0);
    for (int ms = 0; ms < 5000; ms += 10) {
        tick(core, 10 * NS_PER_MS);
        step(core, 0, reply);
        assert_false(core->arbiters[0].adding);
    }
    free(core);
}

/* The claim precedes the death, because keepalived's host stops answering probes at once. */
static void test_a_holder_yields_to_a_returning_host_only_if_that_has_the_vip(void **)
{
    const struct core_config config = default_config();
    struct record record = occupant();
    struct core *core = beside_keepalived(&config, &record);
    (void)claim_ms(core);
    kernel_says(core, ADDRESS_ADDED, 0);
    run(core, NS_PER_M);
    assert_int_equal(core->members[1].state, MEMBER_DEAD);
    record.seq++;
    record.link.vip = ID_NONE;
    say_own(core, 1, &record)->reply = core->now.ns;
    deliver(core);
    assert_int_equal(core->members[1].state, MEMBER_ALIVE);
    assert_int_equal(core->arbiters[0].state, VIP_HOLDING);
    record.link.vip = VIP_ID;
    report_occupied(core, &record);
    assert_int_equal(core->arbiters[0].state, VIP_FAULT);
    free(core);
}

static void test_a_holder_keeps_the_vip_after_a_migration_has_ended(void **)
{
    struct record record = occupant();
    struct core *core = successor(&record);
    kernel_says(core, ADDRESS_ADDED, 0);
    step(core, 0, (struct event){.type = EVENT_MIGRATED});
    report_occupied(core, &record);
    assert_int_equal(core->arbiters[0].state, VIP_HOLDING);
    free(core);
}

/* Nor does a stray copy that comes and goes beside the holder prolong that time. */
static void test_a_holder_keeps_the_vip_ten_minutes_after_keepalived_has_gone(void **)
{
    struct record record = occupant();
    struct core *core = successor(&record);
    kernel_says(core, ADDRESS_ADDED, 0);
    for (int seconds = 0; seconds < 600; seconds++) {
        run(core, NS_PER_S);
        report(core, &record, VIP_STANDBY);
    }
    for (int copies = 0; copies < 2; copies++) {
        report_occupied(core, &record);
        assert_int_equal(core_view_occupied(core, 0), BIT(1));
        assert_int_equal(core->arbiters[0].state, VIP_HOLDING);
        report(core, &record, VIP_STANDBY);
    }
    free(core);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_the_heir_keeps_the_vip),
        cmocka_unit_test(test_the_wait_starts_again_when_the_heir_reports_the_address_gone),
        cmocka_unit_test(test_an_heir_that_does_not_claim_costs_less_than_a_second),
        cmocka_unit_test(test_no_node_waits_for_a_drained_or_unhealthy_heir),
        cmocka_unit_test(test_an_heir_without_a_failed_check_counts_as_healthy),
        cmocka_unit_test(test_only_a_node_that_would_preempt_the_heir_does_not_wait),
        cmocka_unit_test(test_a_holder_yields_when_keepalived_takes_the_vip_back),
        cmocka_unit_test(test_a_holder_yields_only_once_the_other_host_has_announced_the_vip),
        cmocka_unit_test(test_a_holder_does_not_announce_between_the_two_signs_of_a_yield),
        cmocka_unit_test(test_a_reply_postpones_the_announcements_too),
        cmocka_unit_test(
            test_a_frame_postpones_the_first_announcement_of_a_vip_that_is_being_added),
        cmocka_unit_test(test_a_host_that_keeps_announcing_does_not_silence_the_holder),
        cmocka_unit_test(test_a_new_report_counts_once_if_announcements_cannot_be_recognised),
        cmocka_unit_test(test_a_node_that_has_yielded_probes_after_the_other_node_is_gone),
        cmocka_unit_test(test_a_holder_yields_to_a_returning_host_only_if_that_has_the_vip),
        cmocka_unit_test(test_a_holder_keeps_the_vip_after_a_migration_has_ended),
        cmocka_unit_test(test_a_holder_keeps_the_vip_ten_minutes_after_keepalived_has_gone),
    };
    return cmocka_run_group_tests_name("core_heir", tests, nullptr, nullptr);
}
