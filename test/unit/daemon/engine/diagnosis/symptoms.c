// SPDX-License-Identifier: MIT
#include "diagnosis/symptoms.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

static struct mono at(uint64_t seconds)
{
    return (struct mono){seconds * NS_PER_S};
}

static void test_a_spell_lasts_for_some_of_its_usual_pauses(void **)
{
    struct episode episode = {.count = 0};

    assert_int_equal(episode_count(&episode, at(1)), 0);
    for (uint64_t s = 100; s <= 200; s += 20) {
        episode_add(&episode, at(s));
    }
    assert_int_equal(episode_count(&episode, at(200)), 6);
    assert_int_equal(episode_count(&episode, at(320)), 6);
    assert_int_equal(episode_count(&episode, at(321)), 0);
    episode_add(&episode, at(400));
    assert_int_equal(episode_count(&episode, at(400)), 1);
}

static void test_a_quick_spell_is_over_after_ten_seconds(void **)
{
    struct episode episode = {.count = 0};

    for (uint64_t ms = 0; ms < 2000; ms += 100) {
        episode_add(&episode, (struct mono){at(100).ns + ms * NS_PER_MS});
    }
    assert_int_equal(episode_count(&episode, at(111)), 20);
    assert_int_equal(episode_count(&episode, at(112)), 0);
}

static void test_moves_and_lapses_are_counted_and_forgotten_with_a_reload(void **)
{
    static const struct change moved = {.type = CHANGE_HOLDER, .vip = 2, .from = 0, .to = 1};
    static const struct change vacant = {.type = CHANGE_HOLDER, .vip = 2, .to = NODE_NONE};
    static const struct change silent = {
        .type = CHANGE_MEMBER, .node = 3, .from = MEMBER_ALIVE, .to = MEMBER_SUSPECT};
    static const struct change back = {
        .type = CHANGE_MEMBER, .node = 3, .from = MEMBER_SUSPECT, .to = MEMBER_ALIVE};
    static struct symptoms symptoms;

    symptoms_change(&symptoms, &moved, at(10));
    symptoms_change(&symptoms, &vacant, at(10));
    symptoms_change(&symptoms, &silent, at(10));
    symptoms_change(&symptoms, &back, at(10));
    assert_int_equal(episode_count(&symptoms.moves[2], at(11)), 1);
    assert_int_equal(episode_count(&symptoms.nodes[3].silences, at(11)), 1);
    symptoms_forget(&symptoms, &(struct conf_change){.nodes = 1U << 3, .vips = 1U << 2});
    assert_int_equal(episode_count(&symptoms.moves[2], at(11)), 0);
    assert_int_equal(episode_count(&symptoms.nodes[3].silences, at(11)), 0);
}

static void hear(struct symptoms *symptoms, enum member_state state, enum reason reason)
{
    const struct change change = {
        .type = CHANGE_MEMBER, .node = 3, .to = (uint8_t)state, .reason = reason};

    symptoms_change(symptoms, &change, at(10));
}

static void test_a_holder_that_ran_all_the_time_is_told_from_one_that_was_gone(void **)
{
    static const struct change lost = {
        .type = CHANGE_HOLDER, .vip = 2, .from = 3, .to = 1, .reason = REASON_HOLDER_DEAD};
    static const struct change stalled = {
        .type = CHANGE_VIP, .vip = 2, .from = VIP_HOLDING, .reason = REASON_STALLED};
    static struct symptoms symptoms;
    const struct dropout *dropout = &symptoms.dropouts[2];

    symptoms_change(&symptoms, &lost, at(10)); /* it has handed it over */
    hear(&symptoms, MEMBER_ALIVE, REASON_HEARD);
    assert_int_equal(dropout->episode.count, 0);
    hear(&symptoms, MEMBER_DEAD, REASON_NO_ANSWER);
    symptoms_change(&symptoms, &lost, at(10));
    hear(&symptoms, MEMBER_ALIVE, REASON_RESTARTED);
    assert_int_equal(dropout->episode.count, 0);
    hear(&symptoms, MEMBER_DEAD, REASON_NO_ANSWER);
    symptoms_change(&symptoms, &lost, at(10));
    assert_int_equal(dropout->episode.count, 0);
    hear(&symptoms, MEMBER_ALIVE, REASON_HEARD);
    assert_int_equal(dropout->episode.count, 1);
    assert_int_equal(dropout->node, 3);
    symptoms_change(&symptoms, &stalled, at(11));
    assert_int_equal(dropout->episode.count, 1);
    assert_int_equal(dropout->node, NODE_NONE);
}

static void test_a_holder_that_returns_with_its_vip_is_not_blamed_by_an_isolated_node(void **)
{
    static const struct change lost = {.type = CHANGE_HOLDER, .vip = 2, .from = 3, .to = 1};
    static const struct change back = {.type = CHANGE_HOLDER, .vip = 2, .from = 1, .to = 3};
    static struct symptoms symptoms;

    for (unsigned has_lost = 0; has_lost <= 1; has_lost++) {
        hear(&symptoms, MEMBER_DEAD, REASON_NO_ANSWER);
        symptoms_doubt(&symptoms, 2, 3);
        symptoms_change(&symptoms, &lost, at(10));
        symptoms_resolve_doubt(&symptoms, 2, 3, has_lost == 0);
        hear(&symptoms, MEMBER_ALIVE, REASON_HEARD);
        symptoms_change(&symptoms, &back, at(10));
        assert_int_equal(symptoms.dropouts[2].episode.count, has_lost);
        assert_int_equal(symptoms_moves(&symptoms, 2, at(11)).count, 2 * has_lost);
    }
}

static void move(struct symptoms *symptoms, uint8_t to, uint64_t seconds)
{
    const struct change change = {.type = CHANGE_HOLDER, .from = to == 1 ? 2 : 1, .to = to};

    symptoms_change(symptoms, &change, at(seconds));
}

static void test_there_and_back_every_three_minutes_adds_up(void **)
{
    static struct symptoms symptoms;

    for (uint64_t s = 100; s <= 1000; s += 180) {
        move(&symptoms, 2, s);
        move(&symptoms, 1, s + 1);
    }
    assert_int_equal(symptoms_moves(&symptoms, 0, at(1901)).count, 12);
    assert_int_equal(symptoms_moves(&symptoms, 0, at(1901)).begun.ns, at(100).ns);
    assert_int_equal(symptoms_moves(&symptoms, 0, at(1902)).count, 0);
    move(&symptoms, 2, 1902);
    assert_int_equal(symptoms_moves(&symptoms, 0, at(1902)).count, 1);
}

static void test_bursts_add_up_from_the_third_one(void **)
{
    static struct symptoms symptoms;

    for (uint64_t s = 100; s <= 130; s += 15) {
        assert_int_equal(symptoms_moves(&symptoms, 0, at(s)).count, 0);
        for (unsigned i = 0; i < 2; i++) {
            move(&symptoms, 2, s);
            move(&symptoms, 1, s);
        }
    }
    assert_int_equal(symptoms_moves(&symptoms, 0, at(145)).count, 12);
}

static void test_returns_add_up_after_crashes_and_not_after_drains(void **)
{
    static struct symptoms drained;
    static struct symptoms crashed;

    for (uint64_t s = 100; s <= 1000; s += 180) {
        move(&drained, 1, s);
        move(&crashed, 2, s);
        move(&crashed, 1, s);
    }
    assert_int_equal(symptoms_moves(&drained, 0, at(1000)).count, 1);
    assert_int_equal(symptoms_moves(&crashed, 0, at(1000)).count, 12);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_holder_that_returns_with_its_vip_is_not_blamed_by_an_isolated_node),
        cmocka_unit_test(test_a_spell_lasts_for_some_of_its_usual_pauses),
        cmocka_unit_test(test_a_quick_spell_is_over_after_ten_seconds),
        cmocka_unit_test(test_moves_and_lapses_are_counted_and_forgotten_with_a_reload),
        cmocka_unit_test(test_a_holder_that_ran_all_the_time_is_told_from_one_that_was_gone),
        cmocka_unit_test(test_there_and_back_every_three_minutes_adds_up),
        cmocka_unit_test(test_bursts_add_up_from_the_third_one),
        cmocka_unit_test(test_returns_add_up_after_crashes_and_not_after_drains),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
