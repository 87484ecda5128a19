// SPDX-License-Identifier: MIT
/* What `vipgossip status` says about `join`. */
#include "status/problems.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

struct node {
    const char *join; /* as JSON */
    int min_nodes;
    bool has_peer;
};

/* Expects that problem alone, or none for nullptr, on a node that has run for a minute. */
static void expect(struct node node, const char *code, const char *text)
{
    json_t *facts = json_pack("{s:s, s:b, s:i, s:i, s:o, s:[{s:s, s:s, s:b}]}", "node", "a", "open",
                              1, "uptime_ms", 60000, "min_nodes", node.min_nodes, "join",
                              json_loads(node.join, JSON_DECODE_ANY, nullptr), "nodes", "name", "a",
                              "state", "alive", "self", 1);
    struct problems problems;

    assert_non_null(facts);
    if (node.has_peer)
        (void)json_array_append_new(json_object_get(facts, "nodes"),
                                    json_pack("{s:s, s:s}", "name", "b", "state", "alive"));
    problems_find(facts, nullptr, &problems);
    assert_int_equal(problems.status, code != nullptr ? STATUS_WARNING : STATUS_OK);
    assert_int_equal(json_array_size(problems.warnings), code != nullptr ? 1 : 0);
    if (code != nullptr) {
        const json_t *problem = json_array_get(problems.warnings, 0);

        assert_string_equal(json_string_value(json_object_get(problem, "code")), code);
        assert_non_null(strstr(json_string_value(json_object_get(problem, "text")), text));
    }
    problems_deinit(&problems);
    json_decref(facts);
}

static void a_silent_list_is_a_warning_after_the_startup(void **)
{
    const char *const silent = "{\"silent\": [\"10.0.0.9\"], \"silent_ms\": 10000}";

    expect((struct node){"{\"silent\": [\"10.0.0.9\"], \"silent_ms\": 9999}", 2, true}, nullptr,
           "");
    expect((struct node){silent, 2, true}, "join_unanswered", "10.0.0.9");
    expect((struct node){silent, 1, false}, "join_unanswered", "10.0.0.9");
    expect((struct node){"{\"silent_ms\": 10000}", 2, false}, "join_unanswered", "resolve");
    expect((struct node){"{\"silent\": [\"10.0.0.9\"], \"silent_ms\": null}", 2, true}, nullptr,
           "");
    expect((struct node){"null", 2, true}, nullptr, "");
}

static void the_first_node_of_a_shared_list_may_be_alone_on_purpose(void **)
{
    const char *const shared =
        "{\"self\": [\"10.0.0.1\"], \"silent\": [\"10.0.0.9\"], \"silent_ms\": 10000}";

    expect((struct node){shared, 1, false}, nullptr, "");
    expect((struct node){shared, 2, false}, "join_unanswered", "10.0.0.9");
}

static void a_routed_vip_needs_join_unless_broadcasts_work(void **)
{
    const char *const needed = "{\"needed_for\": \"web\"}";

    expect((struct node){needed, 2, false}, "join_missing", "VIP web is routed");
    expect((struct node){needed, 2, true}, nullptr, "");
    expect((struct node){needed, 1, false}, nullptr, "");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_silent_list_is_a_warning_after_the_startup),
        cmocka_unit_test(the_first_node_of_a_shared_list_may_be_alone_on_purpose),
        cmocka_unit_test(a_routed_vip_needs_join_unless_broadcasts_work),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
