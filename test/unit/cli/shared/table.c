// SPDX-License-Identifier: MIT
#include "shared/table.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

static const char *const headings[] = {"VIP", "HOLDER", "WHY"};

/* The table as text, to be freed. */
static char *printed(const struct table *table, bool coloured)
{
    char *text = nullptr;
    size_t size = 0;
    FILE *out = open_memstream(&text, &size);

    assert_non_null(out);
    table_print(table, coloured, out);
    assert_int_equal(fclose(out), 0);
    return text;
}

static void add_row(struct table *table, const char *a, const char *b, const char *c)
{
    table_add(table, COLOUR_NONE, "%s", a);
    table_add(table, COLOUR_RED, "%s", b);
    table_add(table, COLOUR_NONE, "%s", c);
}

static void test_columns_are_as_wide_as_their_widest_cell(void **)
{
    struct table table;

    table_init(&table, headings, 3);
    add_row(&table, "ingress", "swarm-1", "started");
    add_row(&table, "w", "nobody", "its holder died");
    char *text = printed(&table, false);
    assert_string_equal(text, "VIP      HOLDER   WHY\n"
                              "ingress  swarm-1  started\n"
                              "w        nobody   its holder died\n");
    free(text);
    table_deinit(&table);
}

static void test_a_narrow_table_keeps_the_most_useful_columns_that_fit(void **)
{
    static const char *const optional[] = {"WHY", "HOLDER", nullptr};
    static const struct {
        size_t room;
        const char *text;
    } cases[] = {
        {20, "VIP  HOLDER  WHY\nweb  n1      started\n"},
        {19, "VIP  WHY\nweb  started\n"},
        {11, "VIP  HOLDER\nweb  n1\n"},
        {1, "VIP\nweb\n"},
    };
    struct table table;

    table_init(&table, headings, 3);
    add_row(&table, "web", "n1", "started");
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        table_fit(&table, cases[i].room, optional);
        char *text = printed(&table, false);
        assert_string_equal(text, cases[i].text);
        free(text);
    }
    table_deinit(&table);
}

static void test_colour_does_not_move_columns(void **)
{
    struct table table;

    table_init(&table, headings, 3);
    add_row(&table, "a", "nobody", "b");
    char *text = printed(&table, true);
    assert_string_equal(text, "\033[1mVIP\033[0m  \033[1mHOLDER\033[0m  \033[1mWHY\033[0m\n"
                              "a    \033[31mnobody\033[0m  b\n");
    free(text);
    table_deinit(&table);
}

static void test_a_character_of_two_bytes_is_one_wide(void **)
{
    struct table table;

    table_init(&table, headings, 3);
    add_row(&table, "k\xc3\xb6ln", "x", "y");
    add_row(&table, "bonn", "x", "y");
    char *text = printed(&table, false);
    assert_non_null(strstr(text, "k\xc3\xb6ln  x       y\n"));
    assert_non_null(strstr(text, "bonn  x       y\n"));
    free(text);
    table_deinit(&table);
}

static void test_a_table_grows_and_a_row_that_is_not_whole_is_left_out(void **)
{
    struct table table;
    size_t lines = 0;

    table_init(&table, headings, 3);
    for (unsigned i = 0; i < 100; i++)
        add_row(&table, "a", "b", "c");
    table_add(&table, COLOUR_NONE, "lonely");
    char *text = printed(&table, false);
    for (const char *p = text; *p != '\0'; p++)
        lines += *p == '\n';
    assert_int_equal(lines, 101);
    assert_null(strstr(text, "lonely"));
    free(text);
    table_deinit(&table);
}

static void test_a_stream_that_is_no_terminal_gets_no_colour(void **)
{
    FILE *out = fopen("/dev/null", "we");

    assert_non_null(out);
    assert_false(colour_is_wanted(out));
    assert_int_equal(fclose(out), 0);
}

static void assert_wrapped(const char *text, const char *expected)
{
    char printed[256] = "";
    FILE *out = fmemopen(printed, sizeof(printed), "w");

    assert_non_null(out);
    wrap_print(out, "%s", text);
    assert_int_equal(fclose(out), 0);
    assert_string_equal(printed, expected);
}

static void test_prose_is_wrapped_for_a_terminal_but_a_command_stays_whole(void **)
{
    static const char text[] = "  Fix: check the node's cable, then run 'ip link set eth0 up' on "
                               "it, and wait for a while";

    assert_int_equal(setenv("COLUMNS", "44", 1), 0);
    assert_wrapped(text, "  Fix: check the node's cable, then run\n       'ip link set eth0 up' on "
                         "it, and\n       wait for a while\n");
    assert_int_equal(unsetenv("COLUMNS"), 0);
    assert_wrapped(text, "  Fix: check the node's cable, then run 'ip link set eth0 up' on it, and "
                         "wait for a while\n");
}

static void test_a_command_with_escaped_characters_stays_whole(void **)
{
    assert_int_equal(setenv("COLUMNS", "44", 1), 0);
    assert_wrapped("Run 'chown root /srv/it\\'s && chmod go-w /srv/it\\'s' there",
                   "Run 'chown root /srv/it\\'s && chmod go-w /srv/it\\'s'\n     there\n");
    assert_wrapped("Run 'chmod go-w /srv/a\\\\' there, and then wait for a while",
                   "Run 'chmod go-w /srv/a\\\\' there, and then\n     wait for a while\n");
    assert_wrapped("Run 'a \\\nb 'c \\", "Run 'a \\?b 'c \\\n");
    assert_int_equal(unsetenv("COLUMNS"), 0);
}

static void test_code_in_braces_stays_whole(void **)
{
    assert_int_equal(setenv("COLUMNS", "44", 1), 0);
    assert_wrapped("add(function() { if (is_ours) return polkit.Result.YES; });",
                   "add(function()\n     { if (is_ours) return polkit.Result.YES; });\n");
    assert_int_equal(unsetenv("COLUMNS"), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_columns_are_as_wide_as_their_widest_cell),
        cmocka_unit_test(test_a_narrow_table_keeps_the_most_useful_columns_that_fit),
        cmocka_unit_test(test_colour_does_not_move_columns),
        cmocka_unit_test(test_a_character_of_two_bytes_is_one_wide),
        cmocka_unit_test(test_a_table_grows_and_a_row_that_is_not_whole_is_left_out),
        cmocka_unit_test(test_a_stream_that_is_no_terminal_gets_no_colour),
        cmocka_unit_test(test_prose_is_wrapped_for_a_terminal_but_a_command_stays_whole),
        cmocka_unit_test(test_a_command_with_escaped_characters_stays_whole),
        cmocka_unit_test(test_code_in_braces_stays_whole),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
