// SPDX-License-Identifier: MIT
/* The cause that one node finds, given its peers' records and its engine's facts [SPEC S9]. */
#include "core/verdict.h"
#include "core_support.h"

static const struct verdict_facts no_facts;
static const struct verdict_facts needs_no_standby = {.needs_no_standby = true};

static struct core *first_of(uint8_t nodes)
{
    struct core_config config = default_config();
    config.node_count = nodes;
    return serve_core(&config);
}

static struct finding expect(const struct core *core, struct verdict_facts facts,
                             const char *verdict, const char *cause)
{
    const struct finding ret = verdict_find(core, 0, &facts, core->now);
    assert_string_equal(verdict_cause_code(ret.cause), cause);
    assert_string_equal(verdict_name(ret.value), verdict);
    return ret;
}

static void see_foreign_host(struct core *core)
{
    step(core, NS_PER_MS, (struct event){.type = EVENT_FRAME, .frame.mac = {2, [5] = 9}});
}

static void test_a_local_failure_is_an_outage_only_on_the_holder(void **)
{
    struct core *core = first_of(2);
    hold(core);
    hear_standby(core);
    expect(core, no_facts, "served", "served");
    expect(core, (struct verdict_facts){.link_failed = true}, "down", "interface");
    expect(core, (struct verdict_facts){.service_failed = true}, "down", "service_failed");
    free(core);

    core = first_of(2);
    const struct record holder = record_of(1, 1, VIP_HOLDING);
    hear(core, 1, &holder);
    expect(core, (struct verdict_facts){.link_failed = true, .service_failed = true}, "served",
           "served");
    free(core);
}

static void test_a_standby_knows_the_failures_that_the_holder_reports(void **)
{
    struct core *core = first_of(2);
    struct record holder = record_of(1, 1, VIP_HOLDING);
    holder.vips[0].unhealthy = 1;
    hear(core, 1, &holder);
    assert_true(expect(core, no_facts, "down", "unhealthy").may_pass);
    expect(core, (struct verdict_facts){.is_starting = true}, "served", "served");

    holder.seq++;
    holder.vips[0].assigned = ASSIGNED_NO;
    hear(core, 1, &holder);
    expect(core, no_facts, "down", "move_failed");
    free(core);
}

static void test_a_failed_standby_is_missed_even_if_none_is_needed(void **)
{
    static const struct {
        const char *cause;
        struct record_vip entry;
        uint8_t flags;
        bool is_intended;
    } standbys[] = {
        {"fault", {.vip = VIP_ID, .state = VIP_FAULT}, RECORD_HEALTHY, false},
        {"cut_off", {.vip = VIP_ID, .contact.flags = CONTACT_CUT_OFF}, RECORD_HEALTHY, false},
        {"unhealthy", {.vip = VIP_ID, .unhealthy = 1}, RECORD_HEALTHY, false},
        {"not_ready", {.vip = VIP_ID + 1}, RECORD_HEALTHY, true},
        {"node_stopped", {.vip = VIP_ID}, RECORD_HEALTHY | RECORD_LEAVING, true},
    };
    for (size_t i = 0; i < sizeof standbys / sizeof standbys[0]; i++) {
        struct core *core = first_of(2);
        struct record record = record_of(1, 1, VIP_STANDBY);
        record.vips[0] = standbys[i].entry;
        record.flags = standbys[i].flags;
        hold(core);
        hear(core, 1, &record);
        const char *cause = standbys[i].cause;
        assert_false(expect(core, no_facts, "unprotected", cause).is_intended);
        assert_int_equal(expect(core, needs_no_standby, "unprotected", cause).is_intended,
                         standbys[i].is_intended);
        free(core);
    }
}

static void test_a_crashed_standby_is_lost_rather_than_stopped(void **)
{
    struct core *core = first_of(2);
    struct record will = record_of(1, RECORD_SEQ_WILL, VIP_STANDBY);
    will.flags |= RECORD_LEAVING;
    will.vip_count = 0;
    hold(core);
    hear_standby(core);
    hear(core, 1, &will);
    assert_false(expect(core, needs_no_standby, "unprotected", "node_lost").is_intended);
    free(core);
}

static void test_a_foreign_host_may_be_the_standby_that_a_node_has_never_met(void **)
{
    struct core_config config = default_config();
    config.node_count = 1;
    struct core *core = start_core(&config);
    run(core, 3 * T_NS / 4);
    see_foreign_host(core);
    run(core, 5 * T_NS);
    see_foreign_host(core);
    expect(core, no_facts, "unknown", "holder_unheard");
    expect(core, needs_no_standby, "down", "address_conflict");
    free(core);
}

static void test_a_vip_that_keepalived_may_serve_is_not_down(void **)
{
    struct core_config config = default_config();
    config.node_count = 1;
    struct core *core = start_core(&config);
    run(core, 3 * T_NS / 4);
    see_foreign_host(core);
    run(core, 5 * T_NS);
    see_foreign_host(core);
    expect(core, (struct verdict_facts){.needs_no_standby = true, .is_migrating = true}, "unknown",
           "migrating");
    step(core, NS_PER_MS, (struct event){.type = EVENT_FRAME, .frame.here = FRAME_HERE});
    run(core, T_NS);
    expect(core, needs_no_standby, "unknown", "added_locally");
    expect(core, (struct verdict_facts){.link_failed = true}, "down", "address_conflict");
    free(core);
}

static void test_a_pool_address_without_a_container_is_down_only_if_wanted(void **)
{
    struct core_config config = default_config();
    config.node_count = 1;
    config.vips[0].is_pooled = true;
    struct core *core = serve_core(&config);
    run(core, NS_PER_S);
    expect(core, no_facts, "unused", "not_requested");
    expect(core, (struct verdict_facts){.is_wanted = true}, "down", "no_container");
    expect(core, (struct verdict_facts){.is_wanted = true, .is_starting = true}, "unknown",
           "container_starting");
    free(core);
}

static void test_a_container_that_starts_does_not_end_an_outage(void **)
{
    struct verdict_state state = {.value = VERDICT_DOWN, .due = MONO_NEVER};
    const struct finding starting = {.value = VERDICT_UNKNOWN, .cause = CAUSE_CONTAINER_STARTING};
    assert_false(verdict_settle(&state, &starting, T_NS, (struct mono){NS_PER_S}));
    assert_false(verdict_settle(&state, &starting, T_NS, (struct mono){NS_PER_M}));
    assert_int_equal(state.value, VERDICT_DOWN);
}

static void test_an_address_is_unused_at_once_only_at_startup(void **)
{
    const struct mono now = {NS_PER_S};
    const struct finding is_free = {.value = VERDICT_UNUSED, .cause = CAUSE_NOT_REQUESTED};
    struct verdict_state state = verdict_initial(now);
    assert_true(verdict_settle(&state, &is_free, T_NS, now));
    assert_true(verdict_settle(&state, &(struct finding){.value = VERDICT_SERVED}, T_NS, now));
    assert_false(verdict_settle(&state, &is_free, T_NS, now));
    assert_true(verdict_settle(&state, &is_free, T_NS, mono_add(now, 2 * T_NS)));
}

static void test_a_standby_is_missed_soon_after_its_absence_ceases_to_be_intended(void **)
{
    const struct mono now = {NS_PER_S};
    const struct finding lost = {.value = VERDICT_UNPROTECTED, .cause = CAUSE_NODE_LOST};
    struct verdict_state state = {
        .value = VERDICT_UNPROTECTED, .is_intended = true, .due = MONO_NEVER};
    assert_false(verdict_settle(&state, &lost, T_NS, now));
    assert_false(verdict_misses_standby(&state));
    assert_true(verdict_settle(&state, &lost, T_NS, mono_add(now, 2 * T_NS)));
    assert_true(verdict_misses_standby(&state));
}

static void follow_role(struct core *core)
{
    core->config.check_count = 1;
    core->config.checks[0].vips = BIT(0);
    core->config.roles = BIT(0);
}

static void test_a_standby_without_the_role_is_missed_only_if_it_should_have_it(void **)
{
    static const struct {
        const char *cause;
        uint8_t flags;
    } standbys[] = {{"no_role", RECORD_HEALTHY}, {"drained", RECORD_HEALTHY | RECORD_DRAINED}};
    const struct verdict_facts updating = {.allows_update = true};

    for (size_t i = 0; i < sizeof standbys / sizeof standbys[0]; i++) {
        struct core *core = first_of(2);
        struct record record = record_of(1, 1, VIP_STANDBY);
        record.vips[0].ready = VIP_READY_NO;
        record.flags = standbys[i].flags;
        hold(core);
        follow_role(core);
        hear(core, 1, &record);
        assert_true(expect(core, no_facts, "unprotected", standbys[i].cause).is_intended);
        step(core, NS_PER_MS,
             (struct event){.type = EVENT_CHECK, .check = {.passed = true, .is_global = true}});
        assert_false(expect(core, no_facts, "unprotected", standbys[i].cause).is_intended);
        assert_true(expect(core, updating, "unprotected", standbys[i].cause).is_intended);
        assert_true(expect(core, needs_no_standby, "unprotected", standbys[i].cause).is_intended);
        free(core);
    }
}

static void test_a_node_without_a_task_learns_from_the_holder_that_it_needs_one(void **)
{
    struct core *core = first_of(2);
    struct record holder = record_of(1, 1, VIP_HOLDING);
    hear(core, 1, &holder);
    follow_role(core);
    step(core, NS_PER_MS, (struct event){.type = EVENT_CHECK, .check.is_final = true});
    for (uint8_t i = 0; i < 3; i++) {
        const bool is_global = i == 1;
        holder.seq++;
        holder.vips[0].is_global = is_global;
        hear(core, 1, &holder);
        assert_int_equal(expect(core, no_facts, "unprotected", "no_role").is_intended, !is_global);
        assert_int_equal(verdict_expects_own_task(core, 0, true), is_global);
        assert_false(verdict_expects_own_task(core, 0, false));
    }
    free(core);
}

/* Makes the finding the verdict, and returns the time at which it has become that. */
static struct mono settle(struct verdict_state *state, struct finding finding, struct mono now)
{
    while (!verdict_settle(state, &finding, T_NS, now)) {
        now = state->due;
    }
    return now;
}

static void test_only_a_standby_that_was_just_ready_may_be_updating(void **)
{
    const struct finding served = {.value = VERDICT_SERVED};
    const struct finding stopped = {.value = VERDICT_UNPROTECTED, .cause = CAUSE_NODE_STOPPED};
    const struct finding no_role = {
        .value = VERDICT_UNPROTECTED, .cause = CAUSE_NO_ROLE, .is_intended = true};
    struct mono now = {NS_PER_S};
    struct verdict_state state = verdict_initial(now);

    now = settle(&state, no_role, now);
    assert_false(verdict_allows_update(&state, now));

    now = settle(&state, no_role, settle(&state, served, now));
    const struct mono end = mono_add(now, 2 * NS_PER_M);
    now = settle(&state, no_role, mono_add(now, NS_PER_M));
    assert_true(verdict_allows_update(&state, now));
    assert_int_equal(verdict_deadline(&state, now).ns, end.ns);
    assert_false(verdict_allows_update(&state, end));
    assert_int_equal(verdict_deadline(&state, end).ns, MONO_NEVER.ns);

    now = settle(&state, no_role, settle(&state, served, end));
    now = settle(&state, no_role, settle(&state, stopped, now));
    assert_false(verdict_allows_update(&state, now));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_local_failure_is_an_outage_only_on_the_holder),
        cmocka_unit_test(test_a_standby_knows_the_failures_that_the_holder_reports),
        cmocka_unit_test(test_a_failed_standby_is_missed_even_if_none_is_needed),
        cmocka_unit_test(test_a_crashed_standby_is_lost_rather_than_stopped),
        cmocka_unit_test(test_a_foreign_host_may_be_the_standby_that_a_node_has_never_met),
        cmocka_unit_test(test_a_vip_that_keepalived_may_serve_is_not_down),
        cmocka_unit_test(test_a_pool_address_without_a_container_is_down_only_if_wanted),
        cmocka_unit_test(test_a_container_that_starts_does_not_end_an_outage),
        cmocka_unit_test(test_an_address_is_unused_at_once_only_at_startup),
        cmocka_unit_test(test_a_standby_is_missed_soon_after_its_absence_ceases_to_be_intended),
        cmocka_unit_test(test_a_standby_without_the_role_is_missed_only_if_it_should_have_it),
        cmocka_unit_test(test_a_node_without_a_task_learns_from_the_holder_that_it_needs_one),
        cmocka_unit_test(test_only_a_standby_that_was_just_ready_may_be_updating),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
