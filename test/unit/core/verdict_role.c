// SPDX-License-Identifier: MIT
/* Which nodes the verdict on a vacant VIP says lack the role. The replica judges. */
#include "cluster_private.h"
#include "core_steer.h"

enum {
    PRIMARY,
    REPLICA,
};

enum {
    ROLE,
    REPLICATION,
};

/* The primary's host has just booted, so it leaves the VIP vacant for a minute. */
static void configure(void *arg, uint8_t self, struct core_config *ret)
{
    ret->check_count = 2;
    ret->first_result_ns = NS_PER_M;
    ret->roles = BIT(ROLE);
    ret->checks[ROLE] = (struct core_check){.rise = 1, .fall = 1, .is_general = true, .id = 7};
    ret->checks[REPLICATION] =
        (struct core_check){.rise = 1, .fall = 1, .is_general = true, .id = 8};
    ret->startup_delay_ns = NS_PER_M;
    ret->booted.ns = self == PRIMARY ? *(const uint64_t *)arg : 0;
}

static void report(struct cluster *cluster, uint8_t node, uint8_t check, bool passed)
{
    const struct event event = {.type = EVENT_CHECK, .check = {.check = check, .passed = passed}};
    cluster_observe(cluster);
    cluster_deliver(cluster, node, event, nullptr);
    cluster_run(cluster, NS_PER_S);
}

/* The check of the replication fails last on both nodes, so their records name only that. */
static struct finding judge(bool has_primary)
{
    struct cluster_config config = ranked(1);
    config.node_count = 2;
    config.vip_count = 1;
    config.is_checked = false;
    config.configure = configure;
    uint64_t booted_ns = 0;
    config.arg = &booted_ns;
    struct cluster *cluster = cluster_new(&config);
    booted_ns = cluster_local(cluster, PRIMARY);
    for (uint8_t node = PRIMARY; node <= REPLICA; node++) {
        cluster_start(cluster, node);
        report(cluster, node, ROLE, node == PRIMARY && has_primary);
        report(cluster, node, REPLICATION, false);
    }
    cluster_run(cluster, 20 * NS_PER_S);
    const struct finding ret = cluster_verdict(cluster, REPLICA, 0);
    cluster_free(cluster);
    assert_int_equal(ret.value, VERDICT_DOWN);
    return ret;
}

static void test_a_missing_role_comes_before_a_failed_check(void **)
{
    const struct finding finding = judge(false);
    assert_int_equal(finding.cause, CAUSE_NO_ROLE);
    assert_int_equal(finding.nodes[CAUSE_NO_ROLE], BIT(PRIMARY) | BIT(REPLICA));
}

static void test_an_unhealthy_primary_that_waits_after_a_boot_has_the_role(void **)
{
    assert_int_equal(judge(true).nodes[CAUSE_NO_ROLE], BIT(REPLICA));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_missing_role_comes_before_a_failed_check),
        cmocka_unit_test(test_an_unhealthy_primary_that_waits_after_a_boot_has_the_role),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
