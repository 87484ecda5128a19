// SPDX-License-Identifier: MIT
/* When a cluster without any other problem is still not OK. */
#include "status/problems.h"
#include "tool_support.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#define SELF_NODE "{'name':'a','self':true,'state':'alive'}"
#define ALIVE     "{'name':'b','state':'alive','path':'direct','hears_me':true}"
#define OPEN_WITH(top, vip, nodes)                                                        \
    "{'node':'a','open':true,'interval_ms':200,'min_nodes':2," top "'vips':[{'name':'v'," \
    "'holder':'a','holders':['a'],'tier':0" vip "}],'nodes':[" SELF_NODE nodes "]}"

#define NO_ROLE     ",'verdict':'unprotected','verdict_cause':'no_role'"
#define STARTING    ",'verdict':'unknown','verdict_cause':'starting'"
#define FOLLOWS(ok) "'checks':[{'name':'c','kind':'container','role':true,'ok':" ok "}],"

static void test_ok_needs_a_served_vip_and_enough_nodes(void **)
{
    static const struct {
        const char *facts;
        enum status status;
        const char *code; /* the only one */
    } rows[] = {
        {OPEN_WITH("'uptime_ms':9999,", ",'no_standby_ms':9999", ""), STATUS_OK, nullptr},
        {OPEN_WITH("'uptime_ms':10000,", ",'no_standby_ms':10000", ""), STATUS_WARNING,
         "too_few_nodes"},
        {OPEN_WITH("'uptime_ms':5000,'counters':{'deaths':1},", "", ""), STATUS_WARNING,
         "too_few_nodes"},
        {OPEN_WITH("'uptime_ms':99999,", "", ",{'name':'b','state':'left','last_heard_ms':9999}"),
         STATUS_OK, nullptr},
        {OPEN_WITH("'uptime_ms':99999,", "", ",{'name':'b','state':'left','last_heard_ms':10000}"),
         STATUS_WARNING, "too_few_nodes"},
        {OPEN_WITH("", ",'no_standby_ms':10000", "," ALIVE), STATUS_WARNING, "no_standby"},
        {OPEN_WITH(FOLLOWS("null"), STARTING, "," ALIVE), STATUS_WARNING, "node_starting"},
        {OPEN_WITH(FOLLOWS("true"), STARTING, "," ALIVE), STATUS_OK, nullptr},
        {OPEN_WITH("", NO_ROLE, "," ALIVE), STATUS_WARNING, "no_standby"},
        {OPEN_WITH("", NO_ROLE ",'verdict_intended':true", "," ALIVE), STATUS_OK, nullptr},
        {OPEN_WITH("'swarm_missing':[{'name':'c','since_ms':9999}],", "", "," ALIVE), STATUS_OK,
         nullptr},
        {OPEN_WITH("'swarm_missing':[{'name':'c','since_ms':10000}],", "", "," ALIVE),
         STATUS_WARNING, "swarm_node_missing"},
        {OPEN_WITH("'waits_for':'x','uptime_ms':2000,", "", ""), STATUS_WARNING,
         "waiting_for_address"},
        {OPEN_WITH("'waits_for':'x','uptime_ms':2001,", "", ""), STATUS_CRITICAL,
         "waiting_for_address"},
        {OPEN_WITH("'waits_for':'x','uptime_ms':9999,", "", "," ALIVE), STATUS_WARNING,
         "waiting_for_address"},
        {OPEN_WITH("'waits_for':'x','uptime_ms':10000,", "", "," ALIVE), STATUS_CRITICAL,
         "waiting_for_address"},
    };
    struct problems problems;

    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        json_t *facts = parse_facts(rows[i].facts);

        problems_find(facts, nullptr, &problems);
        problems_write(&problems, facts);
        const json_t *codes = json_object_get(facts, "problem_codes");
        assert_int_equal(problems.status, rows[i].status);
        assert_int_equal(json_array_size(codes), rows[i].code != nullptr);
        if (rows[i].code != nullptr)
            assert_string_equal(json_string_value(json_array_get(codes, 0)), rows[i].code);
        problems_deinit(&problems);
        json_decref(facts);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_ok_needs_a_served_vip_and_enough_nodes),
    };
    return cmocka_run_group_tests_name("tool_redundancy", tests, nullptr, nullptr);
}
