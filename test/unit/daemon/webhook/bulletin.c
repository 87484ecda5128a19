// SPDX-License-Identifier: MIT
/* The words of a message about many VIPs. */
#include "webhook/bulletin.h"
#include "text/utf8.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

static struct ipc_situation now = {.self = "n1"};
static struct item items[VIPS_MAX];
static struct bulletin bulletin;

static int set_up(void **)
{
    bulletin_free(&bulletin);
    for (unsigned i = 0; i < VIPS_MAX; i++) {
        now.subjects[i] = (struct ipc_subject){.holder = "n1", .service = "shop"};
        (void)snprintf(now.subjects[i].name, sizeof now.subjects[i].name, "v%u", i);
        items[i] =
            (struct item){.kind = ITEM_MOVED, .subject = &now.subjects[i], .reason = "100%h"};
    }
    return 0;
}

static void test_an_outage_comes_first_and_equal_moves_share_a_sentence(void **)
{
    items[1].kind = ITEM_DOWN;
    bulletin_write(&now, items, 3, &bulletin);
    assert_string_equal(bulletin.text,
                        "VIP v1 (service shop) is down: 100%h; VIPs v0 (service shop), "
                        "v2 (service shop) are now held by n1: 100%h");
    assert_string_equal(bulletin.first.event, "down");
    assert_string_equal(bulletin.first.vip, "v1");
    assert_int_equal(bulletin.other_count, 2);
    assert_string_equal(bulletin.others[1].event, "holding");
    assert_string_equal(bulletin.others[1].vip, "v2");
}

static void test_many_names_leave_room_for_the_cause(void **)
{
    bulletin_write(&now, items, VIPS_MAX, &bulletin);
    assert_non_null(strstr(bulletin.text, " and 29 more are now held by n1: 100%h"));
}

static void test_a_text_that_is_too_long_stays_valid(void **)
{
    for (unsigned i = 0; i < VIPS_MAX; i++) {
        (void)snprintf(now.subjects[i].reason, IPC_REASON_MAX, "%u €€€€€€€€€€€€€€€€€€€€€€€€€€", i);
        items[i].reason = now.subjects[i].reason;
    }
    bulletin_write(&now, items, VIPS_MAX, &bulletin);
    assert_int_equal(utf8_printable_length(bulletin.text), strlen(bulletin.text));
    assert_string_equal(bulletin.text + strlen(bulletin.text) - 3, "...");
}

static void test_a_move_is_never_withdrawn_but_renamed_if_it_is_outdated(void **)
{
    now.is_alone = 1;
    now.count = 2;
    bulletin_write(&now, items, 2, &bulletin);
    assert_false(bulletin.is_one_sided);
    now.subjects[1].holder[1] = '2';
    bulletin.is_overdue = true;
    bulletin_update(&bulletin, &now);
    assert_string_equal(bulletin.first.event, "holding");
    assert_string_equal(bulletin.others[0].event, "held");
}

static void test_a_first_holder_that_has_given_the_vip_up_does_not_post_holding(void **)
{
    now.count = 3;
    now.subjects[0].moves.is_first = now.subjects[1].moves.is_first = 1;
    now.subjects[1].holder[1] = now.subjects[2].holder[1] = '2';
    bulletin_write(&now, items, 3, &bulletin);
    bulletin_update(&bulletin, &now);
    assert_string_equal(bulletin.first.event, "holding");
    assert_string_equal(bulletin.others[0].event, "held");
    assert_string_equal(bulletin.others[1].event, "holding"); /* a brief move */

    now.subjects[0].holder[1] = '2'; /* while the receiver is still booting */
    bulletin_update(&bulletin, &now);
    assert_string_equal(bulletin.first.event, "held");
}

static void test_a_crash_is_reported_once_and_apart_from_the_reasons(void **)
{
    items[0].kind = ITEM_DOWN;
    items[0].follows_crash = items[1].follows_crash = true;
    now.subjects[1].holder[1] = '2';
    bulletin_write(&now, items, 2, &bulletin);
    assert_string_equal(bulletin.text,
                        "VIP v0 (service shop) is down: 100%h; VIP v1 (service shop) is now held "
                        "by n2; n1 was briefly the holder, because 100%h; node n1 has restarted "
                        "after an unclean shutdown, such as a crash or power cut");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup(test_an_outage_comes_first_and_equal_moves_share_a_sentence, set_up),
        cmocka_unit_test_setup(test_many_names_leave_room_for_the_cause, set_up),
        cmocka_unit_test_setup(test_a_text_that_is_too_long_stays_valid, set_up),
        cmocka_unit_test_setup(test_a_move_is_never_withdrawn_but_renamed_if_it_is_outdated,
                               set_up),
        cmocka_unit_test_setup(test_a_first_holder_that_has_given_the_vip_up_does_not_post_holding,
                               set_up),
        cmocka_unit_test_setup(test_a_crash_is_reported_once_and_apart_from_the_reasons, set_up),
    };

    return cmocka_run_group_tests_name("webhook_bulletin", tests, nullptr, nullptr);
}
