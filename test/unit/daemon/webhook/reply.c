// SPDX-License-Identifier: MIT
/* A receiver's reply, as an operator sees it. */
#include "webhook/reply.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

static const char *describe(const char *body)
{
    static char text[IPC_REPLY_MAX];
    struct reply reply = {.outcome = "HTTP 404"};

    (void)snprintf(reply.body, sizeof reply.body, "%s", body);
    reply_describe(&reply, "https://me:pw@chat.example/hooks/k3x9?token=Abcdef123",
                   "http://squid:w7q2@gate:3128", text);
    return text;
}

static void test_a_reply_is_one_printable_line(void **)
{
    assert_string_equal(describe(" \r\n"), "HTTP 404");
    assert_string_equal(describe("no such\r\n  name\x1b[2J\xff\n"), "HTTP 404: no such name?[2J?");
}

static void test_a_reply_does_not_repeat_the_url(void **)
{
    assert_string_equal(
        describe("Cannot POST /hooks/k3x9?token=Abcdef123 as me:pw"),
        "HTTP 404: Cannot POST /hooks/(hidden)?token=(hidden) as (hidden):(hidden)");
    assert_string_equal(describe("w7q2 is wrong"), "HTTP 404: (hidden) is wrong");
    assert_string_equal(describe("next=%2Fk3x9%3DAbcdef1"), "HTTP 404: next=%(hidden)%(hidden)");
}

static void test_ntfy_is_recognised_by_its_receipt(void **)
{
    assert_true(reply_is_from_ntfy(&(struct reply){
        .body = "{\"id\":\"a\",\"time\":1,\"event\":\"message\",\"topic\":\"t\"}"}));
    assert_false(reply_is_from_ntfy(&(struct reply){.body = "{\"event\":\"holding\"}"}));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_ntfy_is_recognised_by_its_receipt),
        cmocka_unit_test(test_a_reply_is_one_printable_line),
        cmocka_unit_test(test_a_reply_does_not_repeat_the_url),
    };

    return cmocka_run_group_tests_name("webhook_reply", tests, nullptr, nullptr);
}
