// SPDX-License-Identifier: MIT
/* What status makes of the daemon's verdict, and of checks. This node is "a". */
#include "shared/json_field.h"
#include "status/problems.h"
#include "tool_support.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#define VERDICT(value, cause) \
    "'verdict':'" value "','verdict_cause':'" cause "','verdict_reason':'REASON'"
#define HELD      "'holder':'a','holders':['a'],"
#define SERVED    HELD "'verdict':'served'"
#define UNHEALTHY HELD "'tier':1," VERDICT("down", "unhealthy")
#define ALIVE     "'state':'alive'"
#define FAILING   ALIVE ",'healthy':false,'failed_check':'web'"
#define DRAINED   ALIVE ",'healthy':true,'drained':true"
#define DEAD      "'state':'dead','last_heard_ms':9000"
#define IDLE      "'holder_only':true,'running':false,"
#define FAILED    "'ok':false,'detail':'refused'"

/* The keys of each object, as JSON with ' for ". */
struct row {
    const char *vip;
    const char *a;
    const char *b;
    const char *check;
    bool is_isolated;
    const char *codes; /* each followed by a space; "!" marks CRITICAL, and "~" a folded one */
    const char *first; /* part of "TEXT: REMEDY\n" */
};

static void list_codes(const json_t *list, const char *mark, FILE *out)
{
    for (size_t i = 0; i < json_array_size(list); i++) {
        const json_t *problem = json_array_get(list, i);

        (void)fprintf(out, "%s%s%s ", json_field_text(problem, "code"), mark,
                      json_is_true(json_object_get(problem, "folded")) ? "~" : "");
    }
}

static void assert_row(struct row row)
{
    char text[2048];
    char codes[256] = "";
    FILE *out = fmemopen(codes, sizeof(codes), "w");
    struct problems problems;

    (void)snprintf(
        text, sizeof(text),
        "{'node':'a','isolated':%s,'interval_ms':200,"
        "'vips':[{'name':'v','since_ms':99999,'candidates':['a','b'],%s}],"
        "'nodes':[{'name':'a','self':true,%s},{'name':'b',%s}],'checks':[{'name':'web',%s}]}",
        row.is_isolated ? "true" : "false", row.vip, snapshot_text_or(row.a, ALIVE),
        snapshot_text_or(row.b, ALIVE), snapshot_text_or(row.check, "'ok':true"));
    json_t *facts = parse_facts(text);

    problems_find(facts, nullptr, &problems);
    list_codes(problems.critical, "!", out);
    list_codes(problems.warnings, "", out);
    assert_int_equal(fclose(out), 0);
    assert_string_equal(codes, row.codes);

    const json_t *first = json_array_get(
        problems.status == STATUS_CRITICAL ? problems.critical : problems.warnings, 0);

    (void)snprintf(text, sizeof(text), "%s: %s\n", json_field_text_or(first, "text", ""),
                   json_field_text_or(first, "remedy", ""));
    if (row.first != nullptr && strstr(text, row.first) == nullptr)
        fail_msg("%s", text);
    problems_deinit(&problems);
    json_decref(facts);
}

#define ROW(...) assert_row((struct row){__VA_ARGS__})

static void test_an_outage_is_named_once_and_keeps_its_codes(void **)
{
    ROW(.vip = UNHEALTHY ",'verdict_check':'web'", .a = FAILING, .b = FAILING, .check = FAILED,
        .codes = "holder_unhealthy! check_failed!~ node_unhealthy~ ",
        .first = "v is down: REASON: repair the checked service (result on a: refused)");
    ROW(.vip = VERDICT("down", "not_ready"), .codes = "no_candidate! ",
        .first = "v is down: REASON");
    ROW(.vip = HELD "'conflict':{'mac':'MAC'}," VERDICT("down", "address_conflict"),
        .codes = "address_conflict! ", .first = "(MAC, ");
}

static void test_different_causes_are_not_folded(void **)
{
    ROW(.vip = UNHEALTHY, .a = FAILING, .b = ALIVE ",'healthy':false", .check = FAILED,
        .codes = "holder_unhealthy! check_failed! node_unhealthy ");
    ROW(.vip = "'pool':'p','service':'s'," VERDICT("down", "unhealthy"), .a = FAILING,
        .check = FAILED, .codes = "no_healthy_container! check_failed ");
}

static void test_status_is_never_better_than_the_verdict(void **)
{
    ROW(.vip = HELD VERDICT("down", "new"), .codes = "vip_down! ", .first = "v is down: REASON");
    ROW(.vip = HELD VERDICT("unknown", "new"), .codes = "vip_unknown ");
}

static void test_a_move_or_a_start_is_no_outage(void **)
{
    ROW(.vip = "'verdict':'served'", .codes = "");
    ROW(.vip = VERDICT("unknown", "starting"), .codes = "");
    ROW(.vip = SERVED ",'tier':1", .a = FAILING, .check = FAILED, .codes = "check_failed ");
}

static void test_undrain_is_advised_only_if_it_ends_the_outage(void **)
{
    ROW(.vip = UNHEALTHY, .b = DRAINED, .codes = "holder_unhealthy! ",
        .first = "REASON: run 'vipgossip undrain' on b");
    ROW(.vip = VERDICT("down", "drained"), .b = ALIVE ",'drained_vips':['v']",
        .codes = "no_candidate! ", .first = "'vipgossip undrain --vip v' on b");
    ROW(.vip = UNHEALTHY ",'candidates':['a']", .b = DRAINED, .codes = "holder_unhealthy! ",
        .first = "REASON: repair");
    ROW(.vip = UNHEALTHY, .b = ALIVE ",'healthy':false,'drained':true",
        .codes = "holder_unhealthy! node_unhealthy ", .first = "REASON: repair");
}

static void test_a_holder_that_receives_nothing_is_to_be_stopped(void **)
{
    static const char deaf[] = ALIVE ",'path':'direct','hears_me':false,'unheard':['a']";
    static const char stop[] = "run 'systemctl stop vipgossipd' on b from its console";

    ROW(.vip = "'holder':'b','verdict':'served'", .b = deaf, .codes = "path_one_way ",
        .first = "to find the cause\n");
    ROW(.vip = "'holder':'b','mode':'quorum','unverified_by':['a']," VERDICT("down", "unreachable"),
        .b = deaf, .codes = "vip_unreachable! path_one_way ", .first = "port security");
    ROW(.vip = "'holder':'b','unverified_by':['a']," VERDICT("down", "unreachable"), .b = deaf,
        .codes = "vip_unreachable! path_one_way ", .first = stop);
    ROW(.vip = "'holder':'b','unverified_by':['a']," VERDICT("down", "unreachable"),
        .codes = "vip_unreachable! ", .first = "port security");
    ROW(.vip = HELD "'conflict':{'mac':'MAC','node':'b'}," VERDICT("down", "split_brain"),
        .b = DEAD, .codes = "split_brain! node_dead ", .first = stop);
    ROW(.vip = HELD VERDICT("unknown", "isolated"), .b = DEAD, .codes = "node_dead ",
        .is_isolated = true, .first = "run 'systemctl stop vipgossipd' on a");
}

static void test_a_node_that_hears_nobody_blames_nobody(void **)
{
    ROW(.vip = VERDICT("unknown", "isolated"), .b = DEAD, .codes = "vip_unknown! node_dead ");
    ROW(.vip = HELD VERDICT("unknown", "isolated"), .b = DEAD, .codes = "node_dead ",
        .is_isolated = true, .first = "cannot tell");
    ROW(.vip = SERVED ",'fell_silent':{'node':'b','count':3},'flapping':true", .b = DEAD,
        .codes = "node_dead vip_flapping ");
    ROW(.vip = SERVED ",'fell_silent':{'node':'b','count':3},'flapping':true",
        .b = "'state':'left'", .codes = "vip_flapping ", .first = "'vipgossip events'");
}

static void test_a_link_that_no_peer_can_test_is_no_outage(void **)
{
    ROW(.vip = HELD "'cut_off':['a']," VERDICT("unknown", "link_untested"), .b = DEAD,
        .is_isolated = true, .codes = "node_dead vip_unknown ");
}

static void test_failed_probes_alone_blame_neither_side(void **)
{
    ROW(.vip = SERVED ",'unverified_by':['b']", .codes = "standby_cut_off ",
        .first = "either side");
}

static void test_two_voters_are_told_to_add_a_witness(void **)
{
    ROW(.vip = HELD "'no_standby_ms':10000," VERDICT("unprotected", "no_quorum"),
        .codes = "no_standby ", .first = "add a witness");
}

static void test_a_check_counts_only_where_it_shows_a_fault(void **)
{
    ROW(.vip = SERVED, .check = FAILED ",'decides':false", .codes = "");
    ROW(.vip = SERVED, .check = FAILED ",'weight':5", .codes = "");
    ROW(.vip = SERVED, .check = FAILED ",'weight':-5", .codes = "check_failed ");
    ROW(.vip = SERVED, .check = FAILED ",'streak':1", .codes = "check_failed ",
        .first = "check web is recovering");
    ROW(.vip = SERVED ",'other_checks_on':['b']", .codes = "");
}

#define AT(priority) ALIVE ",'effective_priority':{'v':" #priority "}"
#define WEIGHTED(...) \
    ROW(.a = AT(100), .check = FAILED ",'weight':-2", .codes = "check_failed ", __VA_ARGS__)
#define DRAIN    ". To move the VIP now, run 'vipgossip drain' on a"
#define NO_DRAIN ". If the check fails on purpose"

static void test_a_weight_that_moves_nothing_is_explained(void **)
{
    const char *vip = SERVED ",'next':'b'";

    WEIGHTED(.vip = vip, .b = AT(92), .first = "priority to 100, and b has 92" DRAIN);
    WEIGHTED(.vip = vip, .b = AT(101), .first = "and preempt_delay)" DRAIN);
    WEIGHTED(.vip = SERVED, .first = "because no other node can take it" NO_DRAIN);
    ROW(.a = AT(100), .check = FAILED ",'weight':-2", .codes = "check_failed node_unhealthy ",
        .vip = vip, .b = AT(90) ",'failed_check':'web'", .first = "web fails on b" NO_DRAIN);
    WEIGHTED(.vip = vip, .b = DRAINED, .first = "b is drained" NO_DRAIN);
    WEIGHTED(.vip = SERVED ",'next':'b','other_checks_on':['b']", .b = AT(92),
             .first = "b has 92" NO_DRAIN);
    WEIGHTED(.vip = "'holder':'b','holders':['b'],'verdict':'served'",
             .first = "repair the checked service, so that");
}

static void test_a_service_that_is_repaired_on_a_standby_stays_stopped(void **)
{
    ROW(.vip = SERVED, .b = FAILING, .check = "'holder_only':true,'ok':true",
        .codes = "node_unhealthy ", .first = "leave it stopped; then run 'vipgossip undrain' on b");
    ROW(.vip = UNHEALTHY ",'verdict_check':'web'", .check = "'holder_only':true," FAILED,
        .codes = "holder_unhealthy! check_failed!~ ", .first = "another node, leave it stopped");
}

static void test_a_repeated_try_is_an_outage_that_needs_no_action(void **)
{
    ROW(.vip = "'holder':'a','holders':['a'],'verdict':'down','verdict_cause':'unconfirmed'",
        .codes = "holder_unconfirmed! ", .first = "wait: clients may be served already");
}

static void test_no_retry_is_promised_with_a_weight_or_a_drain(void **)
{
    const char *vip = "'holder':'b','holders':['b'],'verdict':'served'";

    ROW(.vip = vip, .check = IDLE FAILED, .codes = "check_failed ",
        .first = "a standby also tries again by itself");
    ROW(.vip = vip, .check = IDLE FAILED ",'weight':-5", .codes = "check_failed ",
        .first = "the repair\n");
    ROW(.vip = vip, .a = DRAINED, .check = IDLE FAILED, .codes = "check_failed ",
        .first = "the repair\n");
}

static void test_a_failed_start_leads_to_the_log_of_the_units(void **)
{
    ROW(.vip = SERVED ",'service':{'state':'failed','detail':'Job for b\\\\x2dc.mount failed'}",
        .codes = "service_failed ", .first = "'journalctl -u \"b\\x2dc.mount\"' on a");
    ROW(.vip = SERVED ",'service':{'state':'failed','detail':'Failed to stop a.service: no'}",
        .codes = "service_failed ", .first = "'journalctl -u a.service' on a");
    ROW(.vip = SERVED ",'service':{'state':'failed','detail':'Job for a.ser'}",
        .codes = "service_failed ", .first = "'journalctl -u UNIT' on a");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_an_outage_is_named_once_and_keeps_its_codes),
        cmocka_unit_test(test_different_causes_are_not_folded),
        cmocka_unit_test(test_status_is_never_better_than_the_verdict),
        cmocka_unit_test(test_a_move_or_a_start_is_no_outage),
        cmocka_unit_test(test_undrain_is_advised_only_if_it_ends_the_outage),
        cmocka_unit_test(test_a_holder_that_receives_nothing_is_to_be_stopped),
        cmocka_unit_test(test_a_node_that_hears_nobody_blames_nobody),
        cmocka_unit_test(test_a_link_that_no_peer_can_test_is_no_outage),
        cmocka_unit_test(test_failed_probes_alone_blame_neither_side),
        cmocka_unit_test(test_two_voters_are_told_to_add_a_witness),
        cmocka_unit_test(test_a_check_counts_only_where_it_shows_a_fault),
        cmocka_unit_test(test_a_weight_that_moves_nothing_is_explained),
        cmocka_unit_test(test_a_service_that_is_repaired_on_a_standby_stays_stopped),
        cmocka_unit_test(test_a_repeated_try_is_an_outage_that_needs_no_action),
        cmocka_unit_test(test_no_retry_is_promised_with_a_weight_or_a_drain),
        cmocka_unit_test(test_a_failed_start_leads_to_the_log_of_the_units),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
