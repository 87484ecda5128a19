// SPDX-License-Identifier: MIT
#include "shared/marks.h"

#include "shared/json_field.h"
#include "text/buffer.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

/* `parts` has the initial of each part's kind, and its text in brackets. */
static void assert_sentence(const char *sentence, const char *plain, const char *parts)
{
    json_t *string = marks_to_string(sentence);
    json_t *list = marks_to_parts(sentence);
    char text[256] = "";

    for (size_t i = 0; i < json_array_size(list); i++) {
        const json_t *part = json_array_get(list, i);

        assert_true(buffer_append(text, sizeof(text), "%c[%s]",
                                  json_field_text_or(part, "kind", "?")[0],
                                  json_field_text_or(part, "text", "?")));
    }
    assert_string_equal(json_string_value(string), plain);
    assert_string_equal(text, parts);
    json_decref(string);
    json_decref(list);
}

static void test_marks_become_quotes_or_parts(void **)
{
    assert_sentence("", "", "");
    assert_sentence(COMMAND("ls"), "'ls'", "c[ls]");
    assert_sentence("set " SETTING("a = 1") COMMAND("echo 'b'") ".", "set `a = 1`'echo 'b''.",
                    "t[set ]s[a = 1]c[echo 'b']t[.]");
}

static void test_quotes_are_text(void **)
{
    assert_sentence("run 'ls' or `ls`", "run 'ls' or `ls`", "t[run 'ls' or `ls`]");
    assert_sentence("\u00fe'ls\u00ff'", "\u00fe'ls\u00ff'", "t[\u00fe'ls\u00ff']");
}

/* Half a command may do something else than the whole. */
static void test_a_truncated_command_is_text(void **)
{
    assert_sentence("run " MARK_BEGIN "'rm /a", "run 'rm /a", "t[run 'rm /a]");
    assert_sentence(MARK_BEGIN "'rm /a, " COMMAND("ls"), "'rm /a, 'ls'", "t['rm /a, ]c[ls]");
    assert_sentence(MARK_BEGIN "'ls" MARK_END, "'ls?", "t['ls?]");
    assert_sentence("run " MARK_BEGIN, "run ?", "t[run ?]");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_marks_become_quotes_or_parts),
        cmocka_unit_test(test_quotes_are_text),
        cmocka_unit_test(test_a_truncated_command_is_text),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
