// SPDX-License-Identifier: MIT
/* One node whose keeper stalls concludes nothing from missing replies [SPEC R163]. */
#include "core_support.h"

#include "detection/probes.h"

static const struct event own_link = {.type = EVENT_MAC, .frame.mac = {2}};
static const struct event foreign_frame = {.type = EVENT_FRAME, .frame.mac = {2, [5] = 9}};

/* Returns how many actions of that type the timers of the span request. */
static unsigned count_for(struct core *core, uint64_t span_ns, enum action_type type)
{
    const struct mono end = mono_add(core->now, span_ns);
    unsigned ret = 0;
    while (mono_before(core->now, end)) {
        tick(core, mono_elapsed(mono_min(end, core_deadline(core)), core->now));
        ret += count(type);
    }
    return ret;
}

static struct core *new_core_that_must_probe(void)
{
    struct core *core = new_core();
    core->arbiters[0].ever_held = false;
    return core;
}

static void test_a_prompt_keeper_does_not_delay_a_claim(void **)
{
    struct core *core = new_core_that_must_probe();
    assert_int_equal(count_for(core, 149 * NS_PER_MS, ACTION_PROBE), 3);
    assert_int_equal(count_for(core, NS_PER_MS, ACTION_ADDRESS_ADD), 1);
    free(core);
}

static void test_a_claim_waits_for_the_replies_to_a_probe_that_left_late(void **)
{
    struct core *core = new_core_that_must_probe();
    stall_keeper();
    assert_int_equal(count_for(core, 170 * NS_PER_MS, ACTION_PROBE), 1);
    resume_keeper(core);
    assert_int_equal(count_for(core, 37 * NS_PER_MS, ACTION_PROBE), 0);
    assert_int_equal(count_for(core, 100 * NS_PER_MS, ACTION_PROBE), 2);
    assert_int_equal(count_for(core, NS_PER_MS, ACTION_ADDRESS_ADD), 1);
    free(core);
}

static void test_a_claim_waits_until_the_keeper_has_read_the_replies(void **)
{
    struct core *core = new_core_that_must_probe();
    assert_int_equal(count_for(core, 110 * NS_PER_MS, ACTION_PROBE), 3);
    stall_keeper();
    assert_int_equal(count_for(core, T_NS, ACTION_ADDRESS_ADD), 0);
    step(core, 0, foreign_frame);
    resume_keeper(core);
    assert_int_equal(core->arbiters[0].reason, REASON_ADDRESS_USED);
    free(core);
}

static void test_a_stall_after_a_foreign_release_lets_no_claim_through(void **)
{
    struct core *core = new_core_that_must_probe();
    tick(core, 0);
    step(core, 0, foreign_frame);
    stall_keeper();
    step(core, 0, (struct event){.type = EVENT_FREED});
    assert_int_equal(count_for(core, T_NS, ACTION_ADDRESS_ADD), 0);
    resume_keeper(core);
    assert_int_equal(count_for(core, 27 * NS_PER_MS, ACTION_ADDRESS_ADD), 0);
    assert_int_equal(count_for(core, NS_PER_MS, ACTION_ADDRESS_ADD), 1);
    free(core);
}

static void test_a_fault_lasts_while_the_keeper_stalls_and_wakes_no_timer(void **)
{
    struct core *core = new_core_that_must_probe();
    tick(core, 0);
    step(core, 0, foreign_frame);
    stall_keeper();
    assert_int_equal(count_for(core, 3 * NS_PER_S, ACTION_PROBE), 1);
    assert_int_equal(core->arbiters[0].state, VIP_FAULT);
    assert_int_equal(core_deadline(core).ns, core->beat.next.ns);
    resume_keeper(core);
    assert_int_equal(count_for(core, 150 * NS_PER_MS, ACTION_PROBE), 3);
    assert_int_equal(core->counters.stalls, 0);
    free(core);
}

static void test_a_node_is_not_ready_while_its_keeper_stalls(void **)
{
    struct core *core = new_core_that_must_probe();
    stall_keeper();
    run(core, 2 * T_NS - 1);
    assert_int_equal(core_record(core)->vips[0].ready, VIP_READY_YES);
    run(core, NS_PER_MS);
    assert_int_equal(core_record(core)->vips[0].ready, VIP_READY_NO);
    assert_int_equal(core->arbiters[0].readiness.reason, REASON_KEEPER_STALLED);
    resume_keeper(core);
    assert_int_equal(core->arbiters[0].state, VIP_CLAIMING);
    free(core);
}

/* A record that said otherwise would make a peer claim the VIP, just before this node does. */
static void test_a_holder_stays_ready_when_its_keeper_resumes_with_a_removal(void **)
{
    struct core *core = new_core();
    step(core, 0, own_link);
    kernel_says(core, ADDRESS_ADDED, 0);
    step(core, 0, foreign_frame);
    stall_keeper();
    run(core, 20 * NS_PER_S);
    assert_true(core->probes.is_keeper_stalled);
    kernel_says(core, ADDRESS_LOST_DEADLINE, 0);
    kernel_says(core, ADDRESS_REMOVED, 0);
    run(core, T_NS);
    assert_int_equal(core_record(core)->vips[0].ready, VIP_READY_YES);
    free(core);
}

static void test_a_foreign_host_does_not_seem_gone_while_the_keeper_stalls(void **)
{
    struct core *core = new_core();
    step(core, 0, own_link);
    kernel_says(core, ADDRESS_ADDED, 0);
    step(core, 0, foreign_frame);
    stall_keeper();
    assert_int_equal(count_for(core, 20 * NS_PER_S, ACTION_VERIFY), 1);
    assert_int_not_equal(core->conflicts[0].mac, MAC_NONE);
    assert_int_equal(core_record(core)->vips[0].ready, VIP_READY_YES);
    resume_keeper(core);
    run(core, 10 * NS_PER_S);
    assert_int_equal(core->conflicts[0].mac, MAC_NONE);
    free(core);
}

static void test_new_addresses_are_not_announced_before_the_keeper_has_probed_them(void **)
{
    struct core *core = new_core();
    step(core, 0, own_link);
    kernel_says(core, ADDRESS_ADDED, 0);
    struct core_config config = core->config;
    config.vips[0].addresses++;
    stall_keeper();
    core_reconfigure(core, &config, &(struct core_reload){});
    assert_int_equal(count_for(core, 5 * NS_PER_S, ACTION_ANNOUNCE), 0);
    resume_keeper(core);
    step(core, 0,
         (struct event){.type = EVENT_FRAME, .frame = {.is_router = true, .mac = {2, [5] = 9}}});
    assert_int_equal(count(ACTION_ADDRESS_REMOVE), 1);
    free(core);
}

/* Runs beside a holder for that long, whose kernel replies if `replies`. Returns the syncs. */
static unsigned stand_by(struct core *core, uint64_t span_ns, bool replies)
{
    const struct mono end = mono_add(core->now, span_ns);
    unsigned ret = 0;
    while (mono_before(core->now, end)) {
        struct record holder = record_of(1, core->members[1].record.seq + 1, VIP_HOLDING);
        holder.link = (struct record_link){.vip = VIP_ID, .own_mac = UINT64_C(0x020000000001)};
        holder.vips[0].priority = 250;
        hear(core, 1, &holder);
        ret += count(ACTION_SYNC) + count_for(core, NS_PER_MS, ACTION_SYNC);
        if (replies && core->verifies[0].waits) {
            step(core, 0, (struct event){.type = EVENT_FRAME, .frame.mac = {2, [5] = 1}});
        }
    }
    return ret;
}

static struct core *new_standby(void)
{
    struct core *core = new_core();
    (void)stand_by(core, 1, true);
    step(core, 0, own_link);
    return core;
}

static void test_answered_verifications_need_no_sync(void **)
{
    struct core *core = new_standby();
    assert_int_equal(stand_by(core, 20 * NS_PER_S, true), 0);
    assert_int_equal(core->verifies[0].result, VERIFIED_YES);
    free(core);
}

static void test_a_holder_is_not_missed_while_the_keeper_stalls(void **)
{
    struct core *core = new_standby();
    stall_keeper();
    assert_int_equal(stand_by(core, 8 * NS_PER_S, false), 1);
    assert_int_equal(core->verifies[0].result, VERIFIED_UNKNOWN);
    resume_keeper(core);
    (void)stand_by(core, 3 * NS_PER_S, false);
    assert_int_equal(core->verifies[0].result, VERIFIED_NO);
    free(core);
}

static void test_a_sync_does_not_cover_a_later_probe(void **)
{
    struct core *core = new_standby();
    const struct event synced = {.type = EVENT_SYNCED};
    stall_keeper();
    probes_await(core, 0, PURPOSE_PRESENCE, 4 * NS_PER_MS);
    tick(core, 0);
    probes_await(core, 0, PURPOSE_CONFLICT, 4 * NS_PER_MS);
    step(core, 0, synced);
    assert_int_equal(count(ACTION_SYNC), 1);
    step(core, 3 * NS_PER_MS, synced);
    step(core, 0, synced);
    assert_false(probes_is_pending(core, 0, PURPOSE_PRESENCE));
    assert_true(probes_is_pending(core, 0, PURPOSE_CONFLICT));
    free(core);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_prompt_keeper_does_not_delay_a_claim),
        cmocka_unit_test(test_a_claim_waits_for_the_replies_to_a_probe_that_left_late),
        cmocka_unit_test(test_a_claim_waits_until_the_keeper_has_read_the_replies),
        cmocka_unit_test(test_a_stall_after_a_foreign_release_lets_no_claim_through),
        cmocka_unit_test(test_a_fault_lasts_while_the_keeper_stalls_and_wakes_no_timer),
        cmocka_unit_test(test_a_node_is_not_ready_while_its_keeper_stalls),
        cmocka_unit_test(test_a_holder_stays_ready_when_its_keeper_resumes_with_a_removal),
        cmocka_unit_test(test_a_foreign_host_does_not_seem_gone_while_the_keeper_stalls),
        cmocka_unit_test(test_new_addresses_are_not_announced_before_the_keeper_has_probed_them),
        cmocka_unit_test(test_answered_verifications_need_no_sync),
        cmocka_unit_test(test_a_holder_is_not_missed_while_the_keeper_stalls),
        cmocka_unit_test(test_a_sync_does_not_cover_a_later_probe),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
