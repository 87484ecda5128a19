// SPDX-License-Identifier: MIT
#include "base/vip.h"
#include "common/clock.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#define S  NS_PER_S
#define MS NS_PER_MS

static struct vip held_vip(uint32_t kernel_lease_s)
{
    struct vip vip;

    vip_init_absent(&vip, kernel_lease_s, 0);
    vip_note_renewed(&vip, 100 * S, kernel_lease_s == 0 ? VIP_FOR_EVER : kernel_lease_s);
    vip_note_added(&vip, 100 * S, 100 * S + 400 * MS);
    return vip;
}

static void test_an_absent_vip_needs_nothing(void **)
{
    struct vip vip;

    vip_init_absent(&vip, 2, 0);
    assert_int_equal(vip_due(&vip, UINT64_MAX), VIP_DUE_NOTHING);
    assert_true(vip_next_ns(&vip, 0) == CLOCK_NEVER_NS);
    assert_false(vip_may_announce(&vip, 0));
}

static void test_addresses_go_at_the_deadline_and_not_a_moment_later(void **)
{
    const struct vip vip = held_vip(2);
    const uint64_t deadline = 100 * S + 400 * MS;

    assert_true(vip_next_ns(&vip, 0) == deadline);
    assert_int_equal(vip_due(&vip, deadline - 1), VIP_DUE_NOTHING);
    assert_true(vip_may_announce(&vip, deadline - 1));
    assert_int_equal(vip_due(&vip, deadline), VIP_DUE_REMOVE);
    assert_false(vip_may_announce(&vip, deadline));
}

static void test_a_new_deadline_counts_at_once_whether_later_or_earlier(void **)
{
    struct vip vip = held_vip(2);

    vip_set_deadline(&vip, 100 * S + 900 * MS);
    assert_int_equal(vip_due(&vip, 100 * S + 899 * MS), VIP_DUE_NOTHING);
    vip_set_deadline(&vip, 100 * S + 100 * MS);
    assert_int_equal(vip_due(&vip, 100 * S + 100 * MS), VIP_DUE_REMOVE);
}

static void test_a_deadline_for_a_vip_that_is_gone_comes_too_late(void **)
{
    struct vip vip = held_vip(2);

    vip_note_removed(&vip);
    vip_set_deadline(&vip, UINT64_MAX);
    assert_int_equal(vip.phase, VIP_ABSENT);
    assert_false(vip_may_announce(&vip, 0));
    assert_true(vip_next_ns(&vip, 0) == CLOCK_NEVER_NS);
}

static void test_the_kernels_lifetime_is_renewed_at_half_of_it(void **)
{
    struct vip vip = held_vip(2);

    vip_set_deadline(&vip, UINT64_MAX);
    assert_true(vip_next_ns(&vip, 0) == 101 * S);
    assert_int_equal(vip_due(&vip, 101 * S - 1), VIP_DUE_NOTHING);
    assert_int_equal(vip_due(&vip, 101 * S), VIP_DUE_RENEW);
    vip_note_renewed(&vip, 101 * S, 2);
    assert_int_equal(vip_due(&vip, 101 * S), VIP_DUE_NOTHING);
    assert_true(vip_next_ns(&vip, 0) == 102 * S);
}

static void test_removal_goes_before_renewal(void **)
{
    struct vip vip = held_vip(2);

    vip_set_deadline(&vip, 101 * S);
    assert_int_equal(vip_due(&vip, 101 * S), VIP_DUE_REMOVE);
}

static void test_a_keeper_that_overslept_the_kernels_lifetime_gives_up(void **)
{
    struct vip vip = held_vip(2);

    vip_set_deadline(&vip, UINT64_MAX);
    assert_int_equal(vip_due(&vip, 102 * S - 1), VIP_DUE_RENEW);
    assert_int_equal(vip_due(&vip, 102 * S), VIP_DUE_REMOVE);
    assert_false(vip_may_announce(&vip, 102 * S));
}

static void test_without_a_kernel_lease_only_the_deadline_counts(void **)
{
    struct vip vip = held_vip(0);

    vip_set_deadline(&vip, 5000 * S);
    assert_int_equal(vip_due(&vip, 5000 * S - 1), VIP_DUE_NOTHING);
    assert_true(vip_next_ns(&vip, 0) == 5000 * S);
    assert_int_equal(vip_due(&vip, 5000 * S), VIP_DUE_REMOVE);
}

/* --- the lifetime ends before the deadline --- */

/* Held since 100 s, with that much of a lease left then. */
static struct vip bounded_vip(uint32_t kernel_lease_s, uint64_t left_ns)
{
    struct vip vip;

    vip_init_absent(&vip, kernel_lease_s, S);
    vip_note_renewed(&vip, 100 * S, vip_lifetime_s(&vip, 100 * S + left_ns, 100 * S));
    vip_note_added(&vip, 100 * S, 100 * S + left_ns);
    return vip;
}

static void test_a_lifetime_and_the_kernels_lateness_end_before_the_deadline(void **)
{
    struct vip vip;

    vip_init_absent(&vip, 2, S);
    assert_int_equal(vip_lifetime_s(&vip, 100 * S, 0), 2);
    assert_int_equal(vip_lifetime_s(&vip, 3 * S, 0), 2);
    assert_int_equal(vip_lifetime_s(&vip, 3 * S, 1), 1);
    assert_int_equal(vip_lifetime_s(&vip, 3 * S, S), 1);
    assert_int_equal(vip_lifetime_s(&vip, 3 * S, S + 1), 0);
    assert_int_equal(vip_lifetime_s(&vip, 3 * S, 4 * S), 0);
    /* Until when that is true. */
    assert_true(vip_send_before_ns(&vip, 3 * S, 2) == 1);
    assert_true(vip_send_before_ns(&vip, 3 * S, 1) == S + 1);
    vip_init_absent(&vip, 2, 0);
    assert_int_equal(vip_lifetime_s(&vip, 1, 0), 2);
    vip_init_absent(&vip, 0, 0);
    assert_int_equal(vip_lifetime_s(&vip, 1, 0), VIP_FOR_EVER);
}

/* Whatever the moments at which a deadline moves and somebody looks, no lifetime that the kernel is
 * told may end, late as it can be, after the deadline of that moment. */
static void test_no_renewal_outlives_the_deadline_and_a_holder_that_is_heard_stays(void **)
{
    const uint64_t lease_ns = 2163 * MS; /* what is left of 2500 ms, if nothing took any time */
    uint64_t now = 100 * S;
    struct vip vip = bounded_vip(1, lease_ns);

    for (unsigned turn = 0; turn < 20000; turn++) {
        const uint64_t next = vip_next_ns(&vip, now);
        const uint64_t beat = vip.deadline_ns - lease_ns + 625 * MS;

        assert_true(next > now || vip_due(&vip, now) != VIP_DUE_NOTHING);
        now = next < beat ? next : beat;
        if (now == beat)
            vip_set_deadline(&vip, beat + lease_ns - turn % 3 * 50 * MS);
        assert_int_not_equal(vip_due(&vip, now), VIP_DUE_REMOVE);
        if (vip_due(&vip, now) != VIP_DUE_RENEW)
            continue;
        vip_note_renewed(&vip, now, vip_lifetime_s(&vip, vip.deadline_ns, now));
        assert_true(vip.lifetime_ns >= S);
        assert_true(now + vip.lifetime_ns + S <= vip.deadline_ns);
    }
}

static void test_who_is_cut_off_renews_as_long_as_a_second_is_left(void **)
{
    struct vip vip = bounded_vip(2, 3500 * MS);

    assert_true(vip.lifetime_ns == 2 * S);
    /* In the half of it another whole second is longer than what is left. */
    assert_true(vip_next_ns(&vip, 100 * S) == 101 * S + 1);
    assert_int_equal(vip_due(&vip, 101 * S), VIP_DUE_NOTHING);
    assert_int_equal(vip_due(&vip, 101 * S + 1), VIP_DUE_RENEW);
    vip_note_renewed(&vip, 101 * S + 1, vip_lifetime_s(&vip, vip.deadline_ns, 101 * S + 1));
    assert_true(vip.lifetime_ns == S);
    /* In the half of that not a second is left any more. */
    assert_true(vip_next_ns(&vip, 101 * S + 2) == 102 * S + 1);
    assert_int_equal(vip_due(&vip, 102 * S), VIP_DUE_NOTHING);
    assert_int_equal(vip_due(&vip, 102 * S + 1), VIP_DUE_REMOVE);
}

static void test_a_renewal_that_not_every_address_had_counts_for_nothing(void **)
{
    struct vip vip = bounded_vip(2, 4 * S);

    vip_note_renewed(&vip, 101 * S, 2);
    vip_note_shortened(&vip, 1);
    assert_true(vip.lifetime_ns == S);
    vip_undo_renewal(&vip);
    assert_true(vip.renewed_ns == 100 * S && vip.lifetime_ns == 2 * S);
    assert_int_equal(vip_due(&vip, 100 * S + 1), VIP_DUE_RENEW); /* some have less than that */
    assert_int_equal(vip_due(&vip, 101 * S), VIP_DUE_RENEW);
    assert_int_equal(vip_due(&vip, 102 * S), VIP_DUE_REMOVE);
}

static void test_another_kernel_lease_is_told_at_once(void **)
{
    struct vip vip = held_vip(2);

    vip_set_deadline(&vip, UINT64_MAX);
    vip_set_kernel_lease(&vip, 2, 0);
    assert_int_equal(vip_due(&vip, 100 * S), VIP_DUE_NOTHING);
    vip_set_kernel_lease(&vip, 60, 0);
    assert_int_equal(vip_due(&vip, 100 * S), VIP_DUE_RENEW);
    vip_note_renewed(&vip, 100 * S, 60);
    vip_set_kernel_lease(&vip, 2, S);
    vip_set_deadline(&vip, 101 * S); /* not a second is left: as soon as one is */
    assert_int_equal(vip_due(&vip, 100 * S), VIP_DUE_NOTHING);
    vip_set_deadline(&vip, 103 * S);
    assert_int_equal(vip_due(&vip, 100 * S), VIP_DUE_RENEW);
}

static void test_a_refused_removal_is_tried_again_and_claims_nothing(void **)
{
    struct vip vip = held_vip(2);

    vip_note_remove_failed(&vip, 100 * S);
    assert_false(vip_may_announce(&vip, 100 * S));
    assert_int_equal(vip_due(&vip, 100 * S + VIP_RETRY_NS - 1), VIP_DUE_NOTHING);
    assert_true(vip_next_ns(&vip, 0) == 100 * S + VIP_RETRY_NS);
    assert_int_equal(vip_due(&vip, 100 * S + VIP_RETRY_NS), VIP_DUE_REMOVE);
}

static void test_a_vip_that_goes_takes_its_claims_with_it(void **)
{
    struct vip vip = held_vip(2);

    sweep_start(&vip.announce);
    sweep_start(&vip.renew);
    sweep_start(&vip.probe);
    vip_note_removed(&vip);
    assert_false(sweep_is_ready(&vip.announce, UINT64_MAX));
    assert_false(sweep_is_ready(&vip.renew, UINT64_MAX));
    assert_true(sweep_is_ready(&vip.probe, UINT64_MAX)); /* questions are for the absent */
}

/* One address that a host outside the cluster uses, or all of them. */
static void test_a_round_of_one_address_ends_with_it(void **)
{
    struct sweep sweep = {.active = false};

    sweep_start_one(&sweep, 2);
    assert_int_equal(sweep.next, 2);
    assert_int_equal(sweep_end(&sweep, 5), 3);
    sweep_start_to_gateway(&sweep);
    assert_true(sweep.active && sweep.to_gateway);
    assert_int_equal(sweep.next, 2);
    assert_int_equal(sweep_end(&sweep, 5), 3);
    sweep_start_one(&sweep, 2);
    assert_false(sweep.to_gateway);
    sweep_start_one(&sweep, 3); /* two are all */
    assert_int_equal(sweep.next, 0);
    assert_int_equal(sweep_end(&sweep, 5), 5);
    sweep.next = 4;
    sweep_start_one(&sweep, 0); /* all go on */
    assert_int_equal(sweep.next, 4);
    sweep_start(&sweep);
    assert_int_equal(sweep.next, 0);
    sweep_stop(&sweep);
    sweep_start_one(&sweep, 8); /* there is none: nothing to do */
    assert_true(sweep.next >= sweep_end(&sweep, 5));
}

static void test_a_sweep_waits_for_the_queue_and_starts_over_when_asked(void **)
{
    struct sweep sweep = {.active = false};

    assert_true(sweep_next_ns(&sweep) == CLOCK_NEVER_NS);
    sweep_start(&sweep);
    assert_true(sweep_next_ns(&sweep) == 0);
    sweep.next = 7;
    sweep.not_before_ns = 50;
    assert_false(sweep_is_ready(&sweep, 49));
    assert_true(sweep_is_ready(&sweep, 50));
    assert_true(sweep_next_ns(&sweep) == 50);
    sweep_start(&sweep);
    assert_int_equal(sweep.next, 0);
    assert_true(sweep_is_ready(&sweep, 0));
}

static struct vip sole_vip(void)
{
    struct vip vip = held_vip(2);

    vip_set_sole(&vip, true);
    assert_int_equal(vip_due(&vip, 100 * S), VIP_DUE_RENEW);
    vip_note_renewed(&vip, 100 * S, vip_lifetime_s(&vip, vip.deadline_ns, 100 * S));
    return vip;
}

static void test_a_sole_holder_keeps_its_addresses_for_30_s_after_the_deadline(void **)
{
    struct vip vip = sole_vip();
    const uint64_t deadline = vip.deadline_ns;

    assert_true(vip_next_ns(&vip, 100 * S) == 101 * S);
    assert_true(vip_may_announce(&vip, 130 * S - 1));
    assert_int_equal(vip_due(&vip, 130 * S), VIP_DUE_REMOVE); /* the kernel's lifetime is over */
    assert_int_equal(vip_lifetime_s(&vip, deadline, deadline + 20 * S), 10);
    assert_int_equal(vip_lifetime_s(&vip, deadline, deadline + 29 * S), 2);
    vip_note_renewed(&vip, deadline + 29 * S, 2);
    assert_true(vip_may_announce(&vip, deadline + 30 * S - 1));
    assert_int_equal(vip_due(&vip, deadline + 30 * S), VIP_DUE_REMOVE);
    vip_set_deadline(&vip, CLOCK_NEVER_NS - 1);
    assert_true(vip_may_announce(&vip, deadline + 30 * S));
}

static void test_another_host_cancels_the_extension_until_the_next_deadline(void **)
{
    struct vip vip = sole_vip();
    const uint64_t deadline = vip.deadline_ns;

    assert_true(vip_probe_ns(&vip, 200 * MS) == deadline);
    vip.probed_ns = deadline;
    assert_true(vip_probe_ns(&vip, 200 * MS) == deadline + 200 * MS);
    vip_note_conflict(&vip);
    assert_true(vip_may_announce(&vip, deadline - 1));
    assert_int_equal(vip_due(&vip, deadline), VIP_DUE_REMOVE);
    vip_set_deadline(&vip, deadline + 200 * MS);
    assert_true(vip_may_announce(&vip, deadline + 10 * S));
}

static void test_the_extension_ends_at_once_and_with_the_addresses(void **)
{
    struct vip vip = sole_vip();

    vip_set_sole(&vip, false);
    assert_int_equal(vip_due(&vip, 100 * S), VIP_DUE_RENEW);
    assert_int_equal(vip_lifetime_s(&vip, vip.deadline_ns, 100 * S), 2);
    assert_int_equal(vip_due(&vip, vip.deadline_ns), VIP_DUE_REMOVE);
    vip = sole_vip();
    vip_note_removed(&vip);
    assert_int_equal(vip_lifetime_s(&vip, 101 * S, 100 * S), 2);
    vip_set_sole(&vip, true);
    assert_true(vip_probe_ns(&vip, 200 * MS) == CLOCK_NEVER_NS);
}

static void test_a_renewal_may_join_another_from_halfway_on(void **)
{
    const uint64_t start_ns = 100 * NS_PER_S;
    struct vip vip;

    vip_init_absent(&vip, 2, 0);
    assert_false(vip_may_renew_early(&vip, start_ns));
    vip_note_renewed(&vip, start_ns, 2);
    vip_note_added(&vip, start_ns, start_ns + 800 * NS_PER_MS);
    assert_false(vip_may_renew_early(&vip, start_ns + 499 * NS_PER_MS));
    assert_true(vip_may_renew_early(&vip, start_ns + 500 * NS_PER_MS));
    assert_false(vip_may_renew_early(&vip, vip.deadline_ns));

    vip_init_absent(&vip, 2, NS_PER_S); /* the lifetime follows the lease */
    vip_note_renewed(&vip, start_ns, 2);
    vip_note_added(&vip, start_ns, start_ns + 9 * NS_PER_S);
    assert_false(vip_may_renew_early(&vip, start_ns + 900 * NS_PER_MS));
}

static void test_the_expiry_for_the_engine_never_precedes_the_keepers_own_timer(void **)
{
    const uint64_t now_ns = 100 * NS_PER_S;
    struct vip vip;

    vip_init_absent(&vip, 2, 0);
    assert_int_equal(vip_expiry_ns(&vip, now_ns), CLOCK_NEVER_NS);
    vip_note_renewed(&vip, now_ns, 2);
    vip_note_added(&vip, now_ns, now_ns + 340 * NS_PER_MS);
    assert_int_equal(vip_expiry_ns(&vip, now_ns), now_ns + 1950 * NS_PER_MS);

    /* Too little of a long lease is left for a renewal, so the keeper removes the address. */
    vip_init_absent(&vip, 2, NS_PER_S);
    vip_note_renewed(&vip, now_ns, 1);
    vip_note_added(&vip, now_ns, now_ns + 2 * NS_PER_S);
    assert_int_equal(vip_expiry_ns(&vip, now_ns), now_ns + 1050 * NS_PER_MS);

    vip_init_absent(&vip, 0, 0);
    vip_note_renewed(&vip, now_ns, VIP_FOR_EVER);
    vip_note_added(&vip, now_ns, now_ns + NS_PER_S);
    assert_int_equal(vip_expiry_ns(&vip, now_ns), CLOCK_NEVER_NS);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_renewal_may_join_another_from_halfway_on),
        cmocka_unit_test(test_an_absent_vip_needs_nothing),
        cmocka_unit_test(test_addresses_go_at_the_deadline_and_not_a_moment_later),
        cmocka_unit_test(test_a_new_deadline_counts_at_once_whether_later_or_earlier),
        cmocka_unit_test(test_a_deadline_for_a_vip_that_is_gone_comes_too_late),
        cmocka_unit_test(test_the_kernels_lifetime_is_renewed_at_half_of_it),
        cmocka_unit_test(test_removal_goes_before_renewal),
        cmocka_unit_test(test_a_keeper_that_overslept_the_kernels_lifetime_gives_up),
        cmocka_unit_test(test_without_a_kernel_lease_only_the_deadline_counts),
        cmocka_unit_test(test_a_lifetime_and_the_kernels_lateness_end_before_the_deadline),
        cmocka_unit_test(test_no_renewal_outlives_the_deadline_and_a_holder_that_is_heard_stays),
        cmocka_unit_test(test_who_is_cut_off_renews_as_long_as_a_second_is_left),
        cmocka_unit_test(test_a_renewal_that_not_every_address_had_counts_for_nothing),
        cmocka_unit_test(test_another_kernel_lease_is_told_at_once),
        cmocka_unit_test(test_a_refused_removal_is_tried_again_and_claims_nothing),
        cmocka_unit_test(test_a_vip_that_goes_takes_its_claims_with_it),
        cmocka_unit_test(test_a_round_of_one_address_ends_with_it),
        cmocka_unit_test(test_a_sweep_waits_for_the_queue_and_starts_over_when_asked),
        cmocka_unit_test(test_a_sole_holder_keeps_its_addresses_for_30_s_after_the_deadline),
        cmocka_unit_test(test_another_host_cancels_the_extension_until_the_next_deadline),
        cmocka_unit_test(test_the_extension_ends_at_once_and_with_the_addresses),
        cmocka_unit_test(test_the_expiry_for_the_engine_never_precedes_the_keepers_own_timer),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
