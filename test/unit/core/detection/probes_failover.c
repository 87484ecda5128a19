// SPDX-License-Identifier: MIT
/* Whole clusters in which a standby's keeper stalls while the holder is silent [SPEC R163]. */
#include "core_steer.h"

enum {
    A,
    B,
    C,
};

enum {
    AVAILABLE = 1,
    QUORUM = 2,
};

#define MS(n) ((uint64_t)(n) * NS_PER_MS)

/* Runs that long, and asserts that no two kernels have the address. */
static void run_with_one_holder(struct cluster *cluster, uint64_t span_ns)
{
    for (uint64_t run_ns = 0; run_ns < span_ns; run_ns += MS(5)) {
        cluster_run(cluster, MS(5));
        assert_in_range(__builtin_popcountll(cluster_holders(cluster, 0)), 0, 1);
    }
}

static void test_a_stall_at_any_moment_does_not_hide_a_frozen_holders_kernel(void **)
{
    for (uint64_t run = 0; run < 60; run++) {
        struct cluster_config config = ranked(QUORUM * (run + 1));
        config.witnesses = BIT(C);
        config.paths = run % 3 == 0 ? PATHS_BOTH : PATHS_SHARED;
        struct cluster *cluster = start(&config);
        cluster_freeze(cluster, A, NS_PER_M);
        run_with_one_holder(cluster, MS(10) * run);
        cluster_freeze_keeper(cluster, B, run % 2 == 0 ? MS(150) : MS(700));
        run_with_one_holder(cluster, MS(4000));
        assert_int_equal(cluster_holders(cluster, 0), BIT(B));
        cluster_free(cluster);
    }
}

static void test_a_stall_does_not_hide_a_holder_that_replies_on_the_link(void **)
{
    for (uint64_t run = 0; run < 40; run++) {
        struct cluster_config config = ranked(AVAILABLE + 2 * run);
        config.node_count = 2;
        struct cluster *cluster = start(&config);
        cluster_cut_beats(cluster, A, B);
        cluster_cut_beats(cluster, B, A);
        run_with_one_holder(cluster, MS(10) * run);
        cluster_freeze_keeper(cluster, B, run % 2 == 0 ? MS(600) : MS(1500));
        run_with_one_holder(cluster, MS(4000));
        assert_int_equal(cluster_takeovers(cluster), 1);
        cluster_free(cluster);
    }
}

static void test_the_next_standby_replaces_one_whose_keeper_stays_frozen(void **)
{
    for (uint64_t seed = AVAILABLE; seed <= QUORUM; seed++) {
        struct cluster_config config = ranked(seed);
        config.node_count = 5;
        config.priority[C] = 120;
        struct cluster *cluster = start(&config);
        cluster_freeze_keeper(cluster, B, NS_PER_M);
        cluster_crash(cluster, A);
        cluster_run(cluster, 4 * T_NS);
        assert_int_equal(cluster_holders(cluster, 0), BIT(C));
        cluster_free(cluster);
    }
}

static void test_the_only_standby_takes_over_as_soon_as_its_keeper_resumes(void **)
{
    for (uint64_t seed = AVAILABLE; seed <= QUORUM; seed++) {
        struct cluster_config config = ranked(seed);
        config.witnesses = BIT(C);
        struct cluster *cluster = start(&config);
        cluster_freeze_keeper(cluster, B, NS_PER_S);
        cluster_crash(cluster, A);
        cluster_run(cluster, NS_PER_S + T_NS / 2);
        assert_int_equal(cluster_holders(cluster, 0), BIT(B));
        cluster_free(cluster);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_stall_at_any_moment_does_not_hide_a_frozen_holders_kernel),
        cmocka_unit_test(test_a_stall_does_not_hide_a_holder_that_replies_on_the_link),
        cmocka_unit_test(test_the_next_standby_replaces_one_whose_keeper_stays_frozen),
        cmocka_unit_test(test_the_only_standby_takes_over_as_soon_as_its_keeper_resumes),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
