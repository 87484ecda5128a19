// SPDX-License-Identifier: MIT
/* What a reload changes, and what it may not. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include "conf/slots.h"
#include "conf/summary.h"

struct pair {
    struct conf before;
    struct conf after;
    char interfaces[2][VIPS_MAX][16];
    struct conf_reload reload;
};

static void set(char *text, const char *value)
{
    (void)snprintf(text, 16, "%s", value);
}

static void fill(struct conf *conf)
{
    set(conf->cluster, "c");
    conf->port = 7112;
    conf->node_count = 3;
    conf->vip_count = 2;
    conf->address_count = 2;
    for (uint8_t i = 0; i < 3; i++) {
        (void)snprintf(conf->nodes[i].name, sizeof conf->nodes[i].name, "n%u", i);
        conf->nodes[i].address_count = 1;
        conf->nodes[i].addresses[0] = (struct conf_address){AF_INET, 32, {10, 0, 0, i}};
    }
    for (uint8_t i = 0; i < 2; i++) {
        (void)snprintf(conf->vips[i].name, sizeof conf->vips[i].name, "v%u", i);
        conf->vips[i].address_first = i;
        conf->vips[i].address_count = 1;
        conf->addresses[i] = (struct conf_address){AF_INET, 32, {10, 0, 1, i}};
    }
    conf->check_count = 1;
    set(conf->checks[0].name, "up");
    conf->checks[0].kind = CONF_CHECK_EXEC;
    conf->checks[0].target = (struct conf_words){0, 1};
    set(conf->words, "/bin/true");
    conf->words_length = 10;
}

static struct pair *new_pair(void)
{
    struct pair *pair = calloc(1, sizeof *pair);

    assert_non_null(pair);
    fill(&pair->before);
    fill(&pair->after);
    for (unsigned i = 0; i < 4; i++)
        set(pair->interfaces[i / 2][i % 2], "eth0");
    pair->reload =
        (struct conf_reload){.before = &pair->before,
                             .after = &pair->after,
                             .interfaces_before = (const char (*)[16])pair->interfaces[0],
                             .interfaces_after = (const char (*)[16])pair->interfaces[1]};
    return pair;
}

static void keep(struct pair *pair, struct conf_change *ret)
{
    conf_slots_preserve(&pair->reload, &pair->after, pair->interfaces[1]);
    conf_change_find(&pair->reload, ret);
}

static void test_what_stays_keeps_its_slot_wherever_it_stands(void **)
{
    struct pair *pair = new_pair();
    struct conf_change change;
    char text[200];

    set(pair->after.nodes[0].name, "n2");
    set(pair->after.nodes[1].name, "other");
    set(pair->after.nodes[2].name, "n0");
    set(pair->after.vips[0].name, "v1");
    set(pair->after.vips[1].name, "v0");
    pair->after.vips[0].priority[0] = 50; /* of n2 */
    pair->after.vips[0].candidates = 4;   /* n0 */
    pair->after.checks[0].vips = 1;       /* v1 */
    set(pair->interfaces[1][1], "eth1");
    keep(pair, &change);
    assert_string_equal(pair->after.nodes[0].name, "n0");
    assert_string_equal(pair->after.nodes[1].name, "other"); /* in the slot of n1 */
    assert_string_equal(pair->after.nodes[2].name, "n2");
    assert_string_equal(pair->after.vips[1].name, "v1");
    assert_int_equal(pair->after.vips[1].priority[2], 50);
    assert_int_equal(pair->after.vips[1].candidates, 1);
    assert_int_equal(pair->after.checks[0].vips, 2);
    assert_string_equal(pair->interfaces[1][0], "eth1");
    assert_int_equal(change.nodes, 2);
    assert_int_equal(change.vips, 1); /* the same name on another interface is another VIP */
    assert_int_equal(change.checks, 0);
    conf_change_text(&pair->reload, &change, text, sizeof text);
    assert_string_equal(
        text,
        "1 node added, 1 node removed, 1 VIP added, 1 VIP removed, address of 2 nodes changed, "
        "address of VIP v1 changed, vip of check up changed");
    free(pair);
}

static void assert_order(const struct conf *conf, const char *names)
{
    uint8_t slots[NODES_MAX];
    const unsigned count = conf_slots_of_nodes(conf, slots);
    char text[200] = "";

    for (unsigned i = 0; i < count; i++)
        (void)snprintf(text + strlen(text), sizeof text - strlen(text), "%s ",
                       conf->nodes[slots[i]].name);
    assert_string_equal(text, names);
}

/* The slot of one that went is empty until something new comes; people see the order of the file.
 */
static void test_a_slot_is_empty_until_something_new_takes_it(void **)
{
    struct pair *pair = new_pair();
    struct conf_change change;
    const uint32_t hash = conf_hash(&pair->before);

    assert_order(&pair->before, "n0 n1 n2 ");
    set(pair->after.nodes[0].name, "n2");
    set(pair->after.nodes[1].name, "n0");
    pair->after.node_count = 2;
    const uint32_t hash_of_file = conf_hash(&pair->after);
    keep(pair, &change);
    assert_int_equal(conf_hash(&pair->after), hash_of_file);
    assert_int_not_equal(hash_of_file, hash);
    assert_int_equal(change.nodes, 2);
    assert_int_equal(pair->after.node_count, 3);
    assert_int_equal(conf_nodes(&pair->after), 5);
    assert_true(conf_is_consistent(&pair->after));
    assert_order(&pair->after, "n2 n0 ");

    pair->before = pair->after;
    fill(&pair->after);
    set(pair->after.nodes[1].name, "new");
    keep(pair, &change);
    assert_int_equal(change.nodes, 2);
    assert_string_equal(pair->after.nodes[1].name, "new");
    assert_order(&pair->after, "n0 new n2 ");
    free(pair);
}

/* As many as there may be, and all are others: each slot is free in the moment in which its owner
 * goes. */
static void test_a_full_configuration_may_be_replaced_by_another_full_one(void **)
{
    struct pair *pair = new_pair();
    struct conf_change change;

    pair->before.node_count = pair->after.node_count = NODES_MAX;
    for (unsigned i = 0; i < NODES_MAX; i++) {
        (void)snprintf(pair->before.nodes[i].name, CONF_NAME_MAX, "n%u", i);
        (void)snprintf(pair->after.nodes[i].name, CONF_NAME_MAX, i == 60 ? "n%u" : "x%u", i);
    }
    keep(pair, &change);
    assert_int_equal(change.nodes, ~(UINT64_C(1) << 60));
    assert_int_equal(conf_nodes(&pair->after), UINT64_MAX);
    assert_string_equal(pair->after.nodes[60].name, "n60");
    free(pair);
}

static void test_a_check_that_looks_at_something_else_is_another_one(void **)
{
    struct pair *pair = new_pair();
    struct conf_change change;

    pair->after.checks[0].interval_ns = 5;
    conf_change_find(&pair->reload, &change);
    assert_int_equal(change.checks, 0);
    set(pair->after.words, "/bin/TRUE");
    conf_change_find(&pair->reload, &change);
    assert_int_equal(change.checks, 1);
    free(pair);
}

static void refused(struct pair *pair, const char *reason)
{
    struct conf_error error;

    assert_int_equal(conf_change_is_allowed(&pair->reload, &error), -1);
    if (strstr(error.text, reason) == nullptr)
        fail_msg("'%s' is not in '%s'", reason, error.text);
    free(pair);
}

#define CHANGE(name, ...)                        \
    static void change_##name(struct conf *conf) \
    {                                            \
        __VA_ARGS__;                             \
    }

CHANGE(nothing, (void)conf)
CHANGE(meaning, conf->checks[0].rise = conf->checks[0].fall = 3; conf->checks[0].vips = 1)
CHANGE(weight, conf->checks[0].weight = -20)
CHANGE(place, conf->words[20] = 'x'; conf->words_length = 30)
CHANGE(name, set(conf->checks[0].name, "down"))
CHANGE(interval, conf->checks[0].interval_ns++)
CHANGE(timeout, conf->checks[0].timeout_ns++)
CHANGE(words, conf->words[5] = 'X')
CHANGE(kind, conf->checks[0].kind = CONF_CHECK_PROCESS)
CHANGE(status, conf->checks[0].status_max++)

static void test_a_check_is_another_one_if_it_looks_at_something_else(void **)
{
    static const struct {
        const char *what;
        void (*change)(struct conf *conf);
        bool is_same;
    } cases[] = {
        {"nothing", change_nothing, true},
        {"what a result means", change_meaning, true},
        {"a weight", change_weight, true},
        {"bytes that nobody refers to", change_place, true},
        {"its interval", change_interval, true},
        {"its timeout", change_timeout, true},
        {"its name", change_name, false},
        {"its program", change_words, false},
        {"its kind", change_kind, false},
        {"the status that is wanted", change_status, false},
    };

    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct pair *pair = new_pair();

        cases[i].change(&pair->after);
        if (conf_change_is_same_check(&pair->reload, 0, 0) != cases[i].is_same)
            fail_msg("%s", cases[i].what);
        free(pair);
    }
}

static void test_what_a_running_daemon_keeps_is_refused_by_its_name(void **)
{
    struct pair *pair = new_pair();
    struct conf_error error;

    assert_int_equal(conf_change_is_allowed(&pair->reload, &error), 0);
    set(pair->after.cluster, "d");
    refused(pair, "\"cluster\"");
    pair = new_pair();
    pair->after.port++;
    refused(pair, "\"port\"");
    pair = new_pair();
    set(pair->after.state_dir, "/else");
    refused(pair, "\"state_dir\"");
    pair = new_pair();
    set(pair->after.nodes[0].name, "x");
    refused(pair, "this node is no longer in the configuration");
    pair = new_pair();
    pair->after.nodes[0].addresses[0].bytes[3] = 9;
    refused(pair, "the addresses of this node");
    pair = new_pair();
    pair->after.nodes[0].has_public_key = true;
    refused(pair, "\"public_key\"");
    pair = new_pair();
    pair->after.nodes[0].witness = true;
    refused(pair, "\"witness\"");
    pair = new_pair();
    pair->after.vips[1].mode = CONF_QUORUM;
    refused(pair, "\"mode\" of vip \"v1\"");
}

static struct pair *new_quorum(void)
{
    struct pair *pair = new_pair();

    pair->before.vips[0].mode = pair->after.vips[0].mode = CONF_QUORUM;
    pair->before.vips[0].lease_ns = pair->after.vips[0].lease_ns = 5;
    return pair;
}

static void test_one_voter_at_a_time_and_no_longer_promises(void **)
{
    struct pair *pair = new_pair();
    struct conf_error error;

    set(pair->after.nodes[1].name, "x");
    assert_int_equal(conf_change_is_allowed(&pair->reload, &error), 0);
    free(pair);
    pair = new_quorum();
    pair->after.vips[0].lease_ns = 4;
    assert_int_equal(conf_change_is_allowed(&pair->reload, &error), 0);
    set(pair->after.nodes[1].name, "x"); /* one goes, another comes */
    refused(pair, "vip \"v0\" is in mode quorum, which allows only one voter to be added or "
                  "removed at a time (1 added, 1 removed); apply one");
    pair = new_quorum();
    set(pair->after.nodes[pair->after.node_count++].name, "x");
    assert_int_equal(conf_change_is_allowed(&pair->reload, &error), 0);
    set(pair->after.nodes[pair->after.node_count++].name, "y");
    refused(pair, "(2 added, 0 removed)");
    pair = new_quorum();
    set(pair->before.nodes[pair->before.node_count++].name, "x");
    assert_int_equal(conf_change_is_allowed(&pair->reload, &error), 0);
    set(pair->before.nodes[pair->before.node_count++].name, "y");
    refused(pair, "(0 added, 2 removed)");
    pair = new_quorum(); /* and its VIP goes with them: it is held still, by those who vote */
    pair->after.vip_count = 0;
    pair->after.node_count = 1;
    refused(pair, "(0 added, 2 removed)");
    pair = new_quorum();
    pair->before.node_count = 2;
    pair->after.node_count = 1;
    refused(pair, "one of two voters is not a majority");
    pair = new_quorum();
    pair->after.vips[0].lease_ns = 6;
    refused(pair, "given a longer lease");
    pair = new_quorum();
    set(pair->after.vips[0].name, "new");
    refused(pair, "in mode quorum was added");
}

/* A node with the former file may hold it under the other name. */
static void test_an_address_goes_from_no_vip_to_another_in_mode_quorum(void **)
{
    struct pair *pair = new_quorum();

    pair->after.vips[0].address_first = 1;
    pair->after.vips[1].address_first = 0;
    refused(pair, "10.0.1.0 moves from vip \"v0\" to vip \"v1\"");
    pair = new_quorum(); /* what v0 leaves behind is v1's, which asks nobody for a vote */
    pair->after.vips[0].address_count = 0;
    pair->after.vips[1].address_first = 0;
    refused(pair, "10.0.1.0 moves from vip \"v0\" to vip \"v1\"");
    pair = new_pair();
    pair->after.vips[0].address_first = 1;
    pair->after.vips[1].address_first = 0;
    struct conf_error error;
    assert_int_equal(conf_change_is_allowed(&pair->reload, &error), 0);
    free(pair);
}

static void test_an_index_beyond_its_bounds_is_not_sound(void **)
{
    struct pair *pair = new_pair();

    assert_true(conf_is_consistent(&pair->after));
    pair->after.vips[1].address_first = 2;
    assert_false(conf_is_consistent(&pair->after));
    fill(&pair->after);
    pair->after.checks[0].target.count = 2;
    assert_false(conf_is_consistent(&pair->after));
    fill(&pair->after);
    pair->after.checks[0].target.count = 1;
    pair->after.node_count = NODES_MAX + 1;
    assert_false(conf_is_consistent(&pair->after));
    fill(&pair->after);
    memset(pair->after.nodes[1].name, 'x', sizeof pair->after.nodes[1].name);
    assert_false(conf_is_consistent(&pair->after));
    free(pair);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_what_stays_keeps_its_slot_wherever_it_stands),
        cmocka_unit_test(test_a_slot_is_empty_until_something_new_takes_it),
        cmocka_unit_test(test_a_full_configuration_may_be_replaced_by_another_full_one),
        cmocka_unit_test(test_a_check_that_looks_at_something_else_is_another_one),
        cmocka_unit_test(test_a_check_is_another_one_if_it_looks_at_something_else),
        cmocka_unit_test(test_what_a_running_daemon_keeps_is_refused_by_its_name),
        cmocka_unit_test(test_one_voter_at_a_time_and_no_longer_promises),
        cmocka_unit_test(test_an_address_goes_from_no_vip_to_another_in_mode_quorum),
        cmocka_unit_test(test_an_index_beyond_its_bounds_is_not_sound),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
