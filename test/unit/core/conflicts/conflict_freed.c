// SPDX-License-Identifier: MIT
/* Somebody outside the cluster has the VIP, and gives it up [SPEC R66]. */
#include "core_support.h"

static const struct event freed = {.type = EVENT_FREED, .frame = {.vip = 0}};
static const struct event frame = {.type = EVENT_FRAME, .frame = {.vip = 0, .mac = {2, [5] = 9}}};

/* One that keepalived keeps from claiming. */
static struct core *refrain(void)
{
    struct core_config config = default_config();
    struct core *core = serve_core(&config);
    core->arbiters[0].ever_held = false;
    tick(core, 1000);
    step(core, 1000, frame);
    assert_int_equal(core->arbiters[0].state, VIP_FAULT);
    assert_int_equal(core->arbiters[0].reason, REASON_ADDRESS_USED);
    return core;
}

static bool is_named(const struct core *core)
{
    struct vip_view view;
    core_view_vip(core, 0, core->now, &view);
    return view.in_conflict;
}

/* How long it takes until the address is asked for. */
static uint64_t claim_ns(struct core *core)
{
    struct mono began = core->now;
    while (!core->arbiters[0].adding) {
        assert_true(mono_elapsed(core->now, began) < 10 * NS_PER_S);
        tick(core, mono_elapsed(core_deadline(core), core->now));
    }
    return mono_elapsed(core->now, began);
}

static void test_it_claims_at_once_what_keepalived_gives_up(void **)
{
    struct core *core = refrain();
    run(core, 300 * NS_PER_MS);
    step(core, 0, freed);
    assert_true(claim_ns(core) <= 40 * NS_PER_MS);
    free(core);
}

static void test_without_a_goodbye_it_asks_every_second(void **)
{
    struct core *core = refrain();
    assert_true(claim_ns(core) > NS_PER_S);
    free(core);
}

/* The host was a node that this one had not found yet, and announces itself when it meets it. */
static void test_frames_of_a_known_holder_prolong_no_fault(void **)
{
    struct core *core = refrain();
    core->arbiters[0].ever_held = true;
    step(core, 0, frame);
    run(core, 1100 * NS_PER_MS);
    assert_int_not_equal(core->arbiters[0].state, VIP_FAULT);
    free(core);
}

/* A backup that starts first probes the address before it has heard the master's node. */
static void test_the_fault_stops_blaming_unheard_peers_when_one_is_heard(void **)
{
    struct core *core = new_core();
    core->peer_heard = false;
    tick(core, 1000);
    step(core, 1000, frame);
    assert_int_equal(core->arbiters[0].reason, REASON_ADDRESS_ANSWERED);
    struct record record = record_of(1, 1, VIP_FAULT);
    record.vips[0].ready = VIP_READY_NO;
    hear(core, 1, &record);
    assert_int_equal(core->arbiters[0].state, VIP_FAULT);
    assert_int_equal(core->arbiters[0].reason, REASON_ADDRESS_USED);
    free(core);
}

struct slow_removal {
    unsigned probes;
    uint64_t outage_ns;
};

/* The host replies to each probe until `removal_ns` after its release. It repeats the release with
 * each reply if `repeats`. */
static struct slow_removal remove_slowly(uint64_t removal_ns, bool repeats)
{
    struct core *core = refrain();
    const struct mono removed = mono_add(core->now, removal_ns);
    struct slow_removal ret = {};
    step(core, 0, freed);
    while (!core->arbiters[0].adding) {
        assert_true(mono_elapsed(core->now, removed) < NS_PER_S);
        tick(core, mono_elapsed(core_deadline(core), core->now));
        ret.probes += count(ACTION_PROBE);
        if (count(ACTION_PROBE) > 0 && mono_before(core->now, removed)) {
            step(core, 0, repeats ? freed : frame);
            step(core, 0, frame);
            assert_int_equal(core->arbiters[0].state, VIP_CLAIMING);
        }
    }
    assert_true(mono_reached(core->now, removed));
    ret.outage_ns = mono_elapsed(core->now, removed);
    free(core);
    return ret;
}

static void test_a_prompt_removal_after_the_release_is_followed_at_once(void **)
{
    for (uint64_t ms = 0; ms < 20; ms++) {
        assert_in_range(remove_slowly(ms * NS_PER_MS, false).outage_ns, 0, 41 * NS_PER_MS);
    }
}

static void test_a_slow_removal_after_the_release_draws_few_probes(void **)
{
    for (uint64_t ms = 20; ms < 650; ms += 10) {
        const struct slow_removal removal = remove_slowly(ms * NS_PER_MS, ms % 20 == 0);
        assert_in_range(removal.probes, 3, 8);
        assert_in_range(removal.outage_ns, 0, (span_min(3 * ms, 500) + 31) * NS_PER_MS);
    }
}

/* Faster probes would exceed a switch's limit on ARP packets. */
static void test_replies_do_not_hurry_the_probes_of_a_node_that_has_heard_no_peer(void **)
{
    struct core *core = refrain();
    core->peer_heard = false;
    step(core, 0, freed);
    run(core, NS_PER_MS);
    assert_int_equal(core->arbiters[0].state, VIP_CLAIMING);
    step(core, 0, frame);
    run(core, 49 * NS_PER_MS);
    assert_int_equal(core->arbiters[0].probe_rounds, 0);
    run(core, 2 * NS_PER_MS);
    assert_int_equal(core->arbiters[0].probe_rounds, 1);
    free(core);
}

/* A goodbye that is followed by nothing, or that nobody meant. */
static void test_a_host_that_stays_is_left_alone(void **)
{
    struct core *core = refrain();
    step(core, 0, freed);
    for (unsigned i = 0; i < 300; i++) {
        run(core, 5 * NS_PER_MS);
        step(core, 0, frame);
        assert_false(core->arbiters[0].adding);
    }
    assert_int_equal(core->arbiters[0].state, VIP_FAULT);
    free(core);
}

static void test_a_holder_does_not_care(void **)
{
    struct core *core = new_core();
    hold(core);
    step(core, 0, freed);
    run(core, NS_PER_S);
    assert_int_equal(core->arbiters[0].state, VIP_HOLDING);
    free(core);
}

/* They tell for a while what they saw before the goodbye, which not everybody hears. */
static void test_others_that_have_seen_it_make_nobody_name_it_again(void **)
{
    struct core *core = refrain();
    struct record other = record_of(1, 1, VIP_STANDBY);
    other.link = (struct record_link){
        .vip = core->config.vips[0].id, .own_mac = 101, .foreign_mac = UINT64_C(0x020000000009)};
    hear(core, 1, &other);
    assert_true(is_named(core));
    step(core, 0, freed);
    assert_false(is_named(core));
    for (unsigned i = 0; i < 19; i++) {
        other.seq++;
        hear(core, 1, &other);
        assert_false(is_named(core));
        run(core, NS_PER_S);
    }
    run(core, 2 * NS_PER_S);
    other.seq++;
    hear(core, 1, &other); /* it has come back, and only the other one sees it */
    assert_true(is_named(core));
    free(core);
}

/* Of a program on the holder's host: its kernel goes on answering, and nobody else may serve. */
static void test_what_a_program_takes_from_the_holder_is_not_claimed_elsewhere(void **)
{
    struct core_config config = default_config();
    struct core *core = serve_core(&config);
    struct record other = record_of(1, 1, VIP_HOLDING);
    hear(core, 1, &other);
    assert_true(core->arbiters[0].ever_held);
    other.seq++;
    other.vips[0].state = VIP_FAULT;
    other.link =
        (struct record_link){.vip = core->config.vips[0].id, .own_mac = 7, .foreign_mac = 7};
    hear(core, 1, &other);
    assert_false(core->arbiters[0].adding);
    assert_int_equal(count(ACTION_PROBE), 1);
    step(core, NS_PER_MS, frame);
    run(core, 100 * NS_PER_MS);
    assert_int_equal(core->arbiters[0].state, VIP_FAULT);
    free(core);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_it_claims_at_once_what_keepalived_gives_up),
        cmocka_unit_test(test_without_a_goodbye_it_asks_every_second),
        cmocka_unit_test(test_frames_of_a_known_holder_prolong_no_fault),
        cmocka_unit_test(test_the_fault_stops_blaming_unheard_peers_when_one_is_heard),
        cmocka_unit_test(test_a_prompt_removal_after_the_release_is_followed_at_once),
        cmocka_unit_test(test_a_slow_removal_after_the_release_draws_few_probes),
        cmocka_unit_test(test_replies_do_not_hurry_the_probes_of_a_node_that_has_heard_no_peer),
        cmocka_unit_test(test_a_host_that_stays_is_left_alone),
        cmocka_unit_test(test_a_holder_does_not_care),
        cmocka_unit_test(test_others_that_have_seen_it_make_nobody_name_it_again),
        cmocka_unit_test(test_what_a_program_takes_from_the_holder_is_not_claimed_elsewhere),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
