// SPDX-License-Identifier: MIT
/* What each chat service gets. */
#include "webhook/payload.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#define LINE(text) text " (from n1, cluster c, 1970-01-02 00:00:00 UTC)"
#define MARKUP     "<!all> @x [a](b) *&"
#define DEFUSED    "\u2039!all\u203a @\u200bx [a]\u200b(b) \u2217&"

static const struct conf conf = {.cluster = "c"};
static const struct bulletin outage = {.first = {.event = "down", .state = "standby"},
                                       .wall_ms = 86400007,
                                       .node = "n1",
                                       .text = MARKUP};

static int set_up(void **)
{
    return setenv("TZ", "UTC0", 1);
}

static void test_each_service_gets_text_that_stays_text(void **)
{
    static const struct {
        const char *url;
        const char *part;
    } cases[] = {
        {"https://ntfy.example/topic", LINE(MARKUP)},
        {"https://push.example/message?token=A", "\"message\":\"" LINE(MARKUP) "\""},
        {"https://hooks.slack.com/services/T/B/x", LINE("&lt;!all&gt; @x [a](b) *&amp;")},
        {"https://hooks.slack.com/services/T/B/x", "\"mrkdwn\":false"},
        {"https://push.example/message?token=A", "\"priority\":8}"},
        {"https://push.example/message?priority=0&token=A", "\"priority\":0}"},
        {"https://program.example/", "\"facts\":[{\"event\":\"down\","},
        {"https://discord.com/api/webhooks/1/x",
         "{\"content\":\"" LINE("\\\\<!all\\\\> @x \\\\[a\\\\](b) \\\\*&")},
        {"https://discord.com/api/webhooks/1/x", "\"allowed_mentions\":{\"parse\":[]}"},
        {"https://discord.com/api/webhooks/1/x/slack?wait=true", "\"text\":\"" LINE(DEFUSED)},
        {"https://chat.googleapis.com/v1/spaces/A", "{\"text\":\"" LINE(DEFUSED) "\"}"},
        {"https://api.telegram.org/bot1:x/sendMessage?chat_id=2",
         "{\"text\":\"" LINE("<!all> @\u200bx [a](b) *&")},
        {"https://ntfy:word@chat.example/to-ntfy", "\"text\":\"" LINE(DEFUSED)},
        {"https://ntfy.example/a?x=1&tpl=own", "\"time\":\"1970-01-02T00:00:00.007Z\""},
    };

    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        const struct payload payload = payload_make(cases[i].url, &conf, &outage);

        if (strstr(payload.body, cases[i].part) == nullptr)
            fail_msg("%s gets %s", cases[i].url, payload.body);
        free(payload.body);
    }
}

static void test_a_chat_is_told_from_a_program_by_its_url(void **)
{
    assert_false(payload_is_for_program("https://a.example/hooks/8kq3xw9c7fbyzr1nmt5hdg6aeo"));
    assert_false(
        payload_is_for_program("https://a.example/mm/hooks/8kq3xw9c7fbyzr1nmt5hdg6aeo?a=b"));
    assert_false(payload_is_for_program("https://discord.com/api/webhooks/1/x/slack"));
    assert_true(payload_is_for_program("https://a.example/hooks/update-the-record-of-a-vip"));
    assert_true(payload_is_for_program("https://a.example/hooks/"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup(test_each_service_gets_text_that_stays_text, set_up),
        cmocka_unit_test(test_a_chat_is_told_from_a_program_by_its_url),
    };

    return cmocka_run_group_tests_name("webhook_payload", tests, nullptr, nullptr);
}
