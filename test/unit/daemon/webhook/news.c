// SPDX-License-Identifier: MIT
/* What a cluster of three nodes tells people, all nodes taken together. */
#include "webhook/news.h"
#include "common/span.h"
#include "diagnosis/flapping.h"
#include "ipc/checker.h"
#include "webhook/ledger.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

enum {
    N1,
    N2,
    N3,
    NODES,
    NOBODY = NODES
};

static const char *const names[] = {"n1", "n2", "n3", ""};

struct node {
    bool is_up;
    bool cannot_deliver;
    bool lacks_webhook;
    bool check_fails;
    uint8_t gains;
    struct flapping web;
    struct flapping check;
    struct flapping crashes; /* as its peers count them */
    struct news news;
};

static struct world {
    uint64_t now_ns;
    struct ipc_subject web;
    bool is_last;
    bool cannot_tell;
    struct node nodes[NODES];
    char chat[1 << 16];
    struct bulletin last_about_web;
} world;

static struct ipc_subject *add(struct ipc_situation *now, enum subject_kind kind, const char *name,
                               bool is_fine)
{
    struct ipc_subject *subject = &now->subjects[now->count++];

    *subject = (struct ipc_subject){.kind = (uint8_t)kind,
                                    .condition = is_fine ? CONDITION_FINE : CONDITION_IMPAIRED};
    ipc_text_set(subject->name, sizeof subject->name, name);
    return subject;
}

static struct ipc_incidents observe(struct flapping *flapping, bool is_failing)
{
    const struct mono now = {world.now_ns};

    flapping_observe(flapping, is_failing, now);
    return (struct ipc_incidents){flapping->first.ns, flapping->last.ns, flapping->count,
                                  flapping_lasts(flapping, now)};
}

static const struct ipc_situation *situation_of(unsigned self)
{
    static struct ipc_situation now;

    now.now_ns = world.now_ns;
    now.absence_ns = 10 * NS_PER_S;
    now.is_last = world.is_last;
    now.is_alone = 1;
    ipc_text_set(now.self, sizeof now.self, names[self]);
    now.count = 1;
    now.subjects[0] = world.web;
    now.subjects[0].moves.gains = world.nodes[self].gains;
    (void)add(&now, SUBJECT_CONTACT, names[self], !world.cannot_tell);
    add(&now, SUBJECT_CHECK, "app", !world.nodes[self].check_fails)->is_muted =
        world.nodes[self].check_fails && world.web.condition != CONDITION_FINE;
    now.subjects[0].incidents =
        observe(&world.nodes[self].web, world.web.condition == CONDITION_DOWN);
    now.subjects[2].incidents = observe(&world.nodes[self].check, world.nodes[self].check_fails);
    for (unsigned peer = 0; peer < NODES; peer++) {
        if (peer != self) {
            struct ipc_subject *node =
                add(&now, SUBJECT_NODE, names[peer], world.nodes[peer].is_up);

            node->lacks_webhook = world.nodes[peer].lacks_webhook;
            node->incidents = observe(&world.nodes[peer].crashes, false);
            now.is_alone = now.is_alone != 0 && !world.nodes[peer].is_up;
        }
    }
    return &now;
}

static void step_node(unsigned self)
{
    struct node *node = &world.nodes[self];
    const size_t used = strlen(world.chat);
    struct bulletin bulletin;

    if (!news_step(&node->news, situation_of(self), &bulletin))
        return;
    bulletin_free(&bulletin);
    if (node->cannot_deliver)
        return;
    (void)snprintf(world.chat + used, sizeof world.chat - used, "%s: %s\n", bulletin.node,
                   bulletin.text);
    if (strstr(bulletin.text, "VIP web") != nullptr)
        world.last_about_web = bulletin;
    news_confirm(&node->news);
}

static void pass_ms(unsigned ms)
{
    for (unsigned passed = 0; passed < ms; passed += 100) {
        world.now_ns += 100 * NS_PER_MS;
        for (unsigned self = 0; self < NODES; self++)
            if (world.nodes[self].is_up && !world.nodes[self].lacks_webhook)
                step_node(self);
    }
}

/* Lets time pass, and compares the messages since the last call. */
#define EXPECT(seconds, messages)                  \
    do {                                           \
        pass_ms((seconds) * 1000);                 \
        assert_string_equal(world.chat, messages); \
        world.chat[0] = '\0';                      \
    } while (0)

static void set_web(unsigned holder, enum condition condition)
{
    if (holder != NOBODY && strcmp(world.web.holder, names[holder]) != 0)
        world.nodes[holder].gains++;
    ipc_text_set(world.web.holder, sizeof world.web.holder, names[holder]);
    world.web.condition = (uint8_t)condition;
}

static void fail_over(unsigned from, unsigned to)
{
    for (unsigned node = 0; node < NODES; node++)
        flapping_add(&world.nodes[node].web, (struct failures){.holders = 1U << from},
                     (struct mono){world.now_ns});
    set_web(to, CONDITION_FINE);
}

static void restart(unsigned node)
{
    static char ledger[LEDGER_MAX];

    ledger_format(&world.nodes[node].news, ledger);
    memset(&world.nodes[node], 0, sizeof world.nodes[node]);
    ledger_parse(ledger, &world.nodes[node].news);
    world.nodes[node].is_up = true;
}

static int set_up(void **)
{
    memset(&world, 0, sizeof world);
    world.web = (struct ipc_subject){.name = "web", .holder = "n1"};
    for (unsigned node = 0; node < NODES; node++)
        restart(node);
    EXPECT(20, "");
    return 0;
}

static void test_an_outage_is_told_once_and_so_is_its_end(void **)
{
    for (unsigned node = 0; node < NODES; node++)
        world.nodes[node].check_fails = true;
    set_web(N1, CONDITION_DOWN);
    EXPECT(60, "n1: VIP web is down\n");
    set_web(N2, CONDITION_IMPAIRED);
    EXPECT(3, "n1: VIP web is served again, by n2\n");
    for (unsigned node = 0; node < NODES; node++)
        world.nodes[node].check_fails = false;
    set_web(N2, CONDITION_FINE);
    EXPECT(600, "");
}

static void test_a_standby_tells_of_an_unreachable_holder(void **)
{
    world.web.is_unreachable = 1;
    set_web(N1, CONDITION_DOWN);
    EXPECT(60, "n2: VIP web is down\n");
}

static void test_a_second_node_repeats_a_long_outage_once(void **)
{
    world.nodes[N1].cannot_deliver = true;
    set_web(NOBODY, CONDITION_DOWN);
    EXPECT(900, "n2: VIP web is still down\n");
    set_web(N1, CONDITION_FINE);
    EXPECT(60, "n2: VIP web is served again, by n1\n");
}

static void test_an_outage_ends_although_its_reporter_has_died(void **)
{
    set_web(NOBODY, CONDITION_DOWN);
    EXPECT(9, "n1: VIP web is down\n");
    world.nodes[N1].is_up = false;
    set_web(N3, CONDITION_FINE);
    EXPECT(5, "n3: VIP web is served again, by n3\n");
}

static void test_an_outage_that_outlasts_a_restart_is_told_again_and_ended(void **)
{
    set_web(NOBODY, CONDITION_DOWN);
    EXPECT(9, "n1: VIP web is down\n");
    for (unsigned node = 0; node < NODES; node++)
        restart(node);
    EXPECT(9, "");
    EXPECT(60, "n1: VIP web is still down\n");
    set_web(N2, CONDITION_FINE);
    EXPECT(60, "n1: VIP web is served again, by n2\n");
}

static void test_the_last_node_tells_of_its_shutdown_at_once(void **)
{
    world.nodes[N1].is_up = world.nodes[N2].is_up = false;
    world.is_last = true;
    set_web(NOBODY, CONDITION_DOWN);
    pass_ms(100);
    EXPECT(0, "n3: VIP web is down\n");
}

static void test_a_lost_standby_and_the_lost_protection_share_a_message(void **)
{
    world.nodes[N2].is_up = world.nodes[N3].is_up = false;
    pass_ms(2000);
    set_web(N1, CONDITION_IMPAIRED);
    EXPECT(60, "n1: VIP web is unprotected, but served by n1; nodes n2, n3 are lost\n");
    restart(N2);
    restart(N3);
    pass_ms(3000);
    set_web(N1, CONDITION_FINE);
    EXPECT(60, "n1: VIP web is protected again, and served by n1; nodes n2, n3 are back\n");
}

static void test_restarts_are_no_news_even_if_checks_are_slow_to_pass(void **)
{
    for (unsigned round = 0; round < 5; round++) {
        world.nodes[N2].is_up = false;
        set_web(N1, CONDITION_IMPAIRED);
        pass_ms(5000);
        restart(N2);
        pass_ms(12000);
        set_web(N1, CONDITION_FINE);
        EXPECT(3, "");
    }
}

static void test_drains_are_moves_and_never_flapping(void **)
{
    for (unsigned round = 0; round < 5; round++) {
        world.web.is_intended = 1;
        set_web(N2, CONDITION_IMPAIRED);
        EXPECT(40, "n2: VIP web is now held by n2\n");
        world.web.is_intended = 0;
        set_web(N1, CONDITION_FINE);
        EXPECT(2, "n1: VIP web is now held by n1\n");
    }
}

static void test_every_message_about_a_round_trip_names_the_last_holder(void **)
{
    fail_over(N1, N2);
    pass_ms(300);
    set_web(N1, CONDITION_FINE);
    EXPECT(60, "n1: VIP web is now held by n1\n"
               "n2: VIP web is now held by n1; n2 was briefly the holder\n");
}

static void flap(unsigned times)
{
    for (unsigned round = 0; round < times; round++) {
        fail_over(N1, N2);
        pass_ms(3000);
        set_web(N1, CONDITION_FINE);
        pass_ms(3000);
    }
}

static void test_flapping_is_summarized(void **)
{
    flap(2);
    world.chat[0] = '\0';
    flap(20);
    EXPECT(600, "n2: VIP web is flapping, so further changes will be summarized\n"
                "n1: VIP web has stopped flapping, after 22 failures; VIP web is served by n1\n");
    fail_over(N1, N2);
    EXPECT(2, "n2: VIP web is now held by n2\n");
}

static void test_flapping_does_not_hide_an_outage(void **)
{
    flap(4);
    world.chat[0] = '\0';
    set_web(NOBODY, CONDITION_DOWN);
    EXPECT(11, "n1: VIP web is down\n");
}

static void test_holders_that_fail_in_turn_are_not_flapping(void **)
{
    fail_over(N1, N2);
    EXPECT(3, "n2: VIP web is now held by n2\n");
    fail_over(N2, N3);
    EXPECT(3, "n3: VIP web is now held by n3\n");
    set_web(N3, CONDITION_DOWN);
    EXPECT(3, "n3: VIP web is down\n");
}

static void test_a_check_that_changes_no_verdict_is_told_by_its_node(void **)
{
    world.nodes[N3].check_fails = true;
    EXPECT(60, "n3: check app fails on n3\n");
    restart(N3);
    EXPECT(60, "n3: check app works again on n3\n");
}

static void test_a_late_message_is_followed_by_the_present_state(void **)
{
    world.nodes[N2].cannot_deliver = true;
    flap(1);
    EXPECT(9, "n1: VIP web is now held by n1\n");
    world.nodes[N2].cannot_deliver = false;
    news_confirm(&world.nodes[N2].news);
    EXPECT(60, "n2: VIP web is served by n1\n");
}

static void test_what_was_undelivered_at_a_restart_is_told_afterwards(void **)
{
    world.nodes[N1].cannot_deliver = true;
    set_web(NOBODY, CONDITION_DOWN);
    pass_ms(5000);
    restart(N1);
    EXPECT(60, "n1: VIP web is down\n");
}

static void cut_off_n3(unsigned ms)
{
    world.nodes[N3].cannot_deliver = true;
    world.nodes[N1].is_up = world.nodes[N2].is_up = false;
    set_web(N3, CONDITION_IMPAIRED);
    pass_ms(ms);
    world.nodes[N3].cannot_deliver = false;
    world.nodes[N1].is_up = world.nodes[N2].is_up = true;
    world.web = (struct ipc_subject){.name = "web", .holder = "n1"};
}

static void test_a_second_node_repeats_the_loss_of_a_standby_once(void **)
{
    world.nodes[N1].cannot_deliver = true;
    set_web(N1, CONDITION_IMPAIRED);
    EXPECT(900, "n2: VIP web is still unprotected, but served by n1\n");
}

static void test_the_causes_of_a_repeated_try_are_not_posted(void **)
{
    world.web.cause = 1;
    set_web(N1, CONDITION_DOWN);
    EXPECT(9, "n1: VIP web is down\n");
    world.web.cause = 2;
    world.web.is_cause_routine = 1;
    EXPECT(60, "");
    world.web.cause = 3;
    world.web.is_cause_routine = 0;
    EXPECT(30, "n1: VIP web is still down\n");
}

static void test_an_outage_is_told_again_when_its_cause_changes_for_good(void **)
{
    world.web.cause = 1;
    set_web(N1, CONDITION_DOWN);
    EXPECT(9, "n1: VIP web is down\n");
    world.web.cause = 2;
    EXPECT(2, "");
    world.web.cause = 3;
    EXPECT(60, "n1: VIP web is still down\n");
    set_web(N1, CONDITION_FINE);
    EXPECT(600, "n1: VIP web is served again, by n1\n");
}

static void test_a_voter_that_returns_and_abstains_is_no_new_alarm(void **)
{
    world.nodes[N2].is_up = world.nodes[N3].is_up = false;
    world.web.cause = 1;
    set_web(NOBODY, CONDITION_DOWN);
    EXPECT(60, "n1: VIP web is down\nn1: nodes n2, n3 are lost\n");
    restart(N3);
    world.web.cause = 2;
    pass_ms(CONF_LEASE_MAX_NS / NS_PER_MS);
    set_web(N1, CONDITION_FINE);
    EXPECT(60, "n1: node n3 is back\nn1: VIP web is served again, by n1\n");
}

static void test_each_node_that_told_of_an_outage_ends_it(void **)
{
    world.web.cause = 1;
    set_web(N1, CONDITION_DOWN);
    EXPECT(9, "n1: VIP web is down\n");
    world.web.cause = 2;
    set_web(N2, CONDITION_DOWN);
    EXPECT(600, "n2: VIP web is still down\n");
    set_web(N2, CONDITION_FINE);
    EXPECT(600, "n1: VIP web is served again, by n2\n"
                "n2: VIP web is served again, by n2\n");
}

/* The daemon is back before anyone has missed it. */
static void crash(unsigned node)
{
    (void)observe(&world.nodes[node].crashes, true);
    pass_ms(2000);
}

static void test_unrelated_failovers_do_not_hide_a_flapping_node(void **)
{
    crash(N3);
    flap(2);
    world.chat[0] = '\0';
    for (unsigned round = 0; round < 3; round++)
        crash(N3);
    EXPECT(1, "n1: node n3 is flapping, so further changes will be summarized\n");
}

static void test_a_holder_that_keeps_crashing_is_told_only_as_its_vip(void **)
{
    for (unsigned round = 0; round < 9; round++) {
        crash(N1);
        flap(1);
    }
    pass_ms(600000);
    assert_non_null(strstr(world.chat, "VIP web is flapping"));
    assert_null(strstr(world.chat, "node n1"));
}

static void test_a_port_that_flaps_is_summarized(void **)
{
    for (unsigned round = 0; round < 9; round++) {
        if (round == 3)
            world.chat[0] = '\0';
        flapping_add(&world.nodes[N3].web, (struct failures){.holders = 1},
                     (struct mono){world.now_ns});
        cut_off_n3(6000);
        news_confirm(&world.nodes[N3].news);
        pass_ms(6000);
    }
    EXPECT(60, "n3: VIP web has stopped flapping, after 9 failures; VIP web is served by n1\n");
}

static void test_a_check_that_flaps_on_a_standby_is_summarized(void **)
{
    flap(2);
    world.chat[0] = '\0';
    for (unsigned change = 0; change < 20; change++) {
        world.nodes[N3].check_fails = change % 2 == 0;
        pass_ms(2000);
    }
    EXPECT(600,
           "n3: check app is flapping, so further changes will be summarized\n"
           "n3: check app has stopped flapping, after 10 failures; check app works again on n3\n");
}

static void test_a_node_that_was_cut_off_blames_nobody(void **)
{
    cut_off_n3(30000);
    news_withdraw(&world.nodes[N3].news, world.now_ns);
    EXPECT(60, "n3: VIP web is served by n1; node n3 hears the other nodes again\n");
}

static void test_an_unknown_verdict_neither_begins_nor_ends_an_outage(void **)
{
    set_web(NOBODY, CONDITION_UNKNOWN);
    EXPECT(60, "");
    set_web(NOBODY, CONDITION_DOWN);
    EXPECT(5, "n1: VIP web is down\n");
    set_web(NOBODY, CONDITION_UNKNOWN);
    EXPECT(60, "");
}

static void test_the_removal_of_a_vip_ends_its_outage(void **)
{
    set_web(NOBODY, CONDITION_DOWN);
    EXPECT(5, "n1: VIP web is down\n");
    world.web = (struct ipc_subject){.name = "other", .holder = "n1"};
    EXPECT(60, "n1: VIP web is no longer in use\n");
}

static void test_nothing_is_left_to_a_node_without_a_webhook(void **)
{
    world.nodes[N1].lacks_webhook = world.nodes[N2].lacks_webhook = true;
    set_web(N1, CONDITION_DOWN);
    EXPECT(2, "n3: VIP web is down\n");
    EXPECT(600, "");
    set_web(N1, CONDITION_FINE);
    EXPECT(2, "n3: VIP web is served again, by n1\n");
    world.nodes[N2].is_up = false;
    set_web(N1, CONDITION_IMPAIRED);
    EXPECT(60, "n3: VIP web is unprotected, but served by n1; node n2 is lost\n");
}

static void test_a_holder_that_hears_nobody_ends_its_outage(void **)
{
    world.nodes[N2].is_up = world.nodes[N3].is_up = false;
    set_web(N1, CONDITION_DOWN);
    EXPECT(60, "n1: VIP web is down\nn1: nodes n2, n3 are lost\n");
    world.cannot_tell = true;
    set_web(N1, CONDITION_UNKNOWN);
    EXPECT(5, "n1: VIP web is probably served again, by n1\n");
    world.cannot_tell = false;
    set_web(N1, CONDITION_DOWN);
    EXPECT(5, "n1: VIP web is down\n");
}

static void test_the_drain_of_a_failed_standby_is_not_called_a_recovery(void **)
{
    set_web(N1, CONDITION_IMPAIRED);
    EXPECT(60, "n1: VIP web is unprotected, but served by n1\n");
    world.web.is_intended = 1;
    ipc_text_set(world.web.reason, sizeof world.web.reason, "n2 is drained");
    EXPECT(60, "n1: VIP web is served by n1, as intended: n2 is drained\n");
}

static unsigned draw(uint32_t *random, unsigned count)
{
    *random = *random * 1664525U + 1013904223U;
    return (*random >> 16U) % count;
}

static void change_at_random(uint32_t *random)
{
    const unsigned node = draw(random, NODES);
    const unsigned next = (node + 1) % NODES;

    if (!world.nodes[node].is_up) {
        restart(node);
    } else if (draw(random, 4) > 0 || !world.nodes[next].is_up) {
        set_web(node, (enum condition)draw(random, CONDITION_DOWN + 1));
    } else {
        world.nodes[node].is_up = false;
        if (strcmp(world.web.holder, names[node]) == 0)
            fail_over(node, next);
    }
    pass_ms(100 + draw(random, draw(random, 2) == 0 ? 2000 : 20000));
}

static void try_history(uint32_t seed)
{
    const struct bulletin *last = &world.last_about_web;
    uint32_t random = seed;

    (void)set_up(nullptr);
    world.last_about_web = (struct bulletin){.first.holder = "n1"};
    for (unsigned count = 1 + draw(&random, 12); count > 0; count--)
        change_at_random(&random);
    pass_ms(200000);
    const bool is_down = world.web.condition == CONDITION_DOWN;

    if ((strstr(last->text, " down") != nullptr) != is_down ||
        (!is_down && strcmp(last->first.holder, world.web.holder) != 0) ||
        (strstr(last->text, "unprotected") != nullptr && world.web.condition == CONDITION_FINE))
        fail_msg("seed %u: condition %d on %s after\n%s", seed, world.web.condition,
                 world.web.holder, world.chat);
}

static void test_the_last_message_is_true_after_any_history(void **)
{
    try_history(1036); /* a move right after the end of an outage */
    try_history(1765); /* only one node counts enough incidents for flapping */
    for (uint32_t seed = 1; seed <= 100; seed++)
        try_history(seed);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup(test_an_outage_is_told_once_and_so_is_its_end, set_up),
        cmocka_unit_test_setup(test_a_standby_tells_of_an_unreachable_holder, set_up),
        cmocka_unit_test_setup(test_a_second_node_repeats_a_long_outage_once, set_up),
        cmocka_unit_test_setup(test_an_outage_ends_although_its_reporter_has_died, set_up),
        cmocka_unit_test_setup(test_an_outage_that_outlasts_a_restart_is_told_again_and_ended,
                               set_up),
        cmocka_unit_test_setup(test_the_last_node_tells_of_its_shutdown_at_once, set_up),
        cmocka_unit_test_setup(test_a_lost_standby_and_the_lost_protection_share_a_message, set_up),
        cmocka_unit_test_setup(test_restarts_are_no_news_even_if_checks_are_slow_to_pass, set_up),
        cmocka_unit_test_setup(test_drains_are_moves_and_never_flapping, set_up),
        cmocka_unit_test_setup(test_every_message_about_a_round_trip_names_the_last_holder, set_up),
        cmocka_unit_test_setup(test_flapping_is_summarized, set_up),
        cmocka_unit_test_setup(test_flapping_does_not_hide_an_outage, set_up),
        cmocka_unit_test_setup(test_holders_that_fail_in_turn_are_not_flapping, set_up),
        cmocka_unit_test_setup(test_a_check_that_changes_no_verdict_is_told_by_its_node, set_up),
        cmocka_unit_test_setup(test_a_late_message_is_followed_by_the_present_state, set_up),
        cmocka_unit_test_setup(test_what_was_undelivered_at_a_restart_is_told_afterwards, set_up),
        cmocka_unit_test_setup(test_a_voter_that_returns_and_abstains_is_no_new_alarm, set_up),
        cmocka_unit_test_setup(test_each_node_that_told_of_an_outage_ends_it, set_up),
        cmocka_unit_test_setup(test_unrelated_failovers_do_not_hide_a_flapping_node, set_up),
        cmocka_unit_test_setup(test_a_holder_that_keeps_crashing_is_told_only_as_its_vip, set_up),
        cmocka_unit_test_setup(test_a_port_that_flaps_is_summarized, set_up),
        cmocka_unit_test_setup(test_a_second_node_repeats_the_loss_of_a_standby_once, set_up),
        cmocka_unit_test_setup(test_the_causes_of_a_repeated_try_are_not_posted, set_up),
        cmocka_unit_test_setup(test_an_outage_is_told_again_when_its_cause_changes_for_good,
                               set_up),
        cmocka_unit_test_setup(test_a_check_that_flaps_on_a_standby_is_summarized, set_up),
        cmocka_unit_test_setup(test_a_node_that_was_cut_off_blames_nobody, set_up),
        cmocka_unit_test_setup(test_an_unknown_verdict_neither_begins_nor_ends_an_outage, set_up),
        cmocka_unit_test_setup(test_the_removal_of_a_vip_ends_its_outage, set_up),
        cmocka_unit_test_setup(test_nothing_is_left_to_a_node_without_a_webhook, set_up),
        cmocka_unit_test_setup(test_a_holder_that_hears_nobody_ends_its_outage, set_up),
        cmocka_unit_test_setup(test_the_drain_of_a_failed_standby_is_not_called_a_recovery, set_up),
        cmocka_unit_test_setup(test_the_last_message_is_true_after_any_history, set_up),
    };

    return cmocka_run_group_tests_name("webhook_news", tests, nullptr, nullptr);
}
