// SPDX-License-Identifier: MIT
/* Notify sections: how they are written, and which states they are told. */
#include "conf_support.h"

#include "hooks/notify_scripts.h"

#include <string.h>

#define HOLDS    ((struct vrrp_facts){.holds = true, .has_stop = true})
#define STANDBY  ((struct vrrp_facts){.has_stop = true})
#define FAULTY   ((struct vrrp_facts){.is_faulty = true})
#define FOREIGN  ((struct vrrp_facts){.is_faulty = true, .is_foreign = true, .has_stop = true})
#define STARTING ((struct vrrp_facts){.is_undecided = true})

/* Returns the initials of the states that are reported at that time. */
static const char *told(struct vrrp_state *state, struct vrrp_facts facts, uint64_t ms)
{
    static char initials[4];
    enum conf_notify_when next;

    memset(initials, 0, sizeof(initials));
    while ((next = vrrp_state_next(state, &facts, (struct mono){ms * NS_PER_MS})) !=
           CONF_NOTIFY_NONE) {
        assert_true(strlen(initials) + 1 < sizeof(initials));
        initials[strlen(initials)] = conf_notify_state_name(next)[0];
    }
    return initials;
}

static void test_each_state_is_told_once_and_a_fault_ends_in_backup(void **)
{
    struct vrrp_state state = {};

    assert_string_equal(told(&state, STARTING, 1), "");
    assert_string_equal(told(&state, STANDBY, 2), "B");
    assert_string_equal(told(&state, STANDBY, 3), "");
    assert_string_equal(told(&state, HOLDS, 4), "M");
    assert_string_equal(told(&state, FAULTY, 5), "F");
    assert_string_equal(told(&state, HOLDS, 6), "BM");
}

static void test_nothing_is_told_until_the_stop_script_of_keepalived_has_ended(void **)
{
    struct vrrp_state state = {};

    assert_string_equal(told(&state, FOREIGN, 1), "");
    assert_string_equal(told(&state, STANDBY, 1000), "");
    assert_string_equal(told(&state, HOLDS, 2499), "");
    assert_string_equal(told(&state, HOLDS, 2500), "M");
    /* What this node has started as master must still be stopped. */
    assert_string_equal(told(&state, FOREIGN, 3000), "F");
}

static void test_without_a_stop_script_nothing_waits(void **)
{
    struct vrrp_state state = {};

    assert_string_equal(told(&state, (struct vrrp_facts){.is_foreign = true}, 1), "");
    assert_string_equal(told(&state, (struct vrrp_facts){.holds = true}, 2), "M");
}

#define HERE ((struct vrrp_facts){.is_faulty = true, .is_foreign = true, .is_here = true})

static void test_the_former_master_gets_only_master_once_keepalived_has_stopped(void **)
{
    const struct vrrp_facts stopping = {.holds = true, .is_migrating = true};
    struct vrrp_state state = {};

    assert_string_equal(told(&state, HERE, 1), "");
    assert_string_equal(told(&state, FAULTY, 1000), ""); /* its own failed claim */
    struct vrrp_state quick = state;
    assert_string_equal(told(&quick, (struct vrrp_facts){.holds = true}, 2499), "");
    assert_string_equal(told(&quick, (struct vrrp_facts){.holds = true}, 2500), "M");

    assert_string_equal(told(&state, stopping, 9000), "");
    struct vrrp_state endless = state;
    assert_string_equal(told(&state, (struct vrrp_facts){.holds = true}, 9001), "M");
    assert_string_equal(told(&endless, stopping, 30999), "");
    assert_string_equal(told(&endless, stopping, 31000), "M");
    assert_int_equal(endless.stopped_by.ns, 0);
}

static void test_a_check_that_fails_during_the_switch_gives_fault(void **)
{
    struct vrrp_state state = {};

    assert_string_equal(told(&state, HERE, 1), "");
    assert_string_equal(told(&state, FAULTY, 1000), "");
    assert_string_equal(told(&state, FAULTY, 2500), "F");
    assert_string_equal(
        told(&state, (struct vrrp_facts){.holds = true, .is_migrating = true}, 2501), "BM");
}

static void test_only_the_host_of_keepalived_waits_for_the_migration(void **)
{
    struct vrrp_state state = {};

    assert_string_equal(told(&state, (struct vrrp_facts){.is_foreign = true}, 1), "");
    assert_string_equal(told(&state, (struct vrrp_facts){.is_migrating = true}, 2), "B");
}

/* A deadline that stayed would wake the engine without end. */
static void test_a_reload_that_excludes_the_node_ends_the_wait(void **)
{
    struct vrrp_state state = {};

    assert_string_equal(told(&state, HERE, 1), "");
    assert_string_equal(told(&state, STANDBY, 2), "");
    assert_string_equal(told(&state, (struct vrrp_facts){.is_excluded = true}, 3), "");
    assert_int_equal(state.quiet_until.ns + state.stopped_by.ns, 0);
}

static void test_a_holder_that_is_met_before_it_is_heard_repeats_no_call(void **)
{
    struct vrrp_facts unheard = FOREIGN;
    struct vrrp_state state = {};

    unheard.is_elsewhere = true;
    assert_string_equal(told(&state, STANDBY, 1), "B");
    assert_string_equal(told(&state, unheard, 2), "");
    assert_string_equal(told(&state, STANDBY, 30), "");
    assert_string_equal(told(&state, STANDBY, 60000), "");
}

static void test_a_node_that_may_not_hold_the_vip_is_told_nothing(void **)
{
    const struct vrrp_facts excluded = {.is_excluded = true};
    struct vrrp_state state = {};

    assert_string_equal(told(&state, excluded, 1), "");
    assert_string_equal(
        told(&state, (struct vrrp_facts){.is_excluded = true, .is_faulty = true}, 2), "");
    assert_int_equal(state.reported, CONF_NOTIFY_NONE); /* so no STOP follows */
    assert_string_equal(told(&state, STANDBY, 3), "B");
    assert_string_equal(told(&state, HOLDS, 4), "M");
    assert_string_equal(told(&state, (struct vrrp_facts){.is_excluded = true, .holds = true}, 5),
                        "");
    assert_string_equal(told(&state, excluded, 6), "B");
    assert_string_equal(told(&state, excluded, 7), "");
}

static void test_each_vip_has_its_own_sections(void **)
{
    static struct conf conf;

    read_good(GOOD "vip w { address = 192.168.4.4  notify master { exec = /a  user = root }\n"
                   "        notify master { exec = {/b, c} }  preempt_delay = never }\n"
                   "vip x { address = 192.168.4.5  notify any { exec = /d } }\n",
              &conf);
    assert_int_equal(conf.vips[0].notify_count, 0);
    assert_int_equal(conf.vips[1].notify_count, 2);
    assert_int_equal(conf.vips[1].preempt_delay_ns, DELAY_NEVER_NS);
    assert_string_equal(conf_word(&conf, &conf.notifies[0].user, 0), "root");
    assert_string_equal(conf_word(&conf, &conf.notifies[1].exec, 1), "c");
    assert_int_equal(conf.notifies[conf.vips[2].notify_first].when, CONF_NOTIFY_ANY);
}

static void test_mistakes_are_named(void **)
{
    static const char *const cases[][2] = {
        {GOOD "vip w { address = 192.168.4.4  notify up { exec = /a } }", "is not a state"},
        {GOOD "vip w { address = 192.168.4.4  notify stop { user = root } }", "exec"},
        {GOOD "vip w { address = 192.168.4.4  notify stop { exec = a } }", "absolute path"},
        {GOOD "check c { process = a  user = root }", "only to exec checks"},
    };
    struct conf_error error;

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        read_bad(cases[i][0], &error);
        assert_non_null(strstr(error.text, cases[i][1]));
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_each_state_is_told_once_and_a_fault_ends_in_backup),
        cmocka_unit_test(test_nothing_is_told_until_the_stop_script_of_keepalived_has_ended),
        cmocka_unit_test(test_without_a_stop_script_nothing_waits),
        cmocka_unit_test(test_the_former_master_gets_only_master_once_keepalived_has_stopped),
        cmocka_unit_test(test_a_check_that_fails_during_the_switch_gives_fault),
        cmocka_unit_test(test_only_the_host_of_keepalived_waits_for_the_migration),
        cmocka_unit_test(test_a_reload_that_excludes_the_node_ends_the_wait),
        cmocka_unit_test(test_a_holder_that_is_met_before_it_is_heard_repeats_no_call),
        cmocka_unit_test(test_a_node_that_may_not_hold_the_vip_is_told_nothing),
        cmocka_unit_test(test_each_vip_has_its_own_sections),
        cmocka_unit_test(test_mistakes_are_named),
    };

    return cmocka_run_group_tests(tests, directory_enter, directory_leave);
}
