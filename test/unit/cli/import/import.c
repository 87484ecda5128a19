// SPDX-License-Identifier: MIT
/*
 * The language of keepalived, up to what its words mean: test/tool/import.py has what becomes of
 * whole files.
 */
#include "base/value.h"
#include "keepalived/expand.h"
#include "plan/program.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

/* A configuration as the host `id` reads it: each statement is its words, a block follows in {}. */
struct shown {
    struct arena arena;
    struct notes notes;
    struct expand expand;
    char *text;
};

static void print(FILE *out, const struct statement *one)
{
    for (; one != nullptr; one = one->next) {
        for (unsigned i = 0; i < one->word_count; i++)
            (void)fprintf(out, "%s%s", i > 0 ? " " : "", one->words[i]);
        if (one->child != nullptr) {
            (void)fprintf(out, "{");
            print(out, one->child);
            (void)fprintf(out, "}");
        }
        (void)fprintf(out, one->next != nullptr ? ";" : "");
    }
}

static void show(struct shown *ret, const char *id, const char *text)
{
    size_t size = 0;

    *ret = (struct shown){};
    ret->notes.arena = &ret->arena;
    expand_init(&ret->expand, &ret->notes, id);
    expand_read(&ret->expand, "no such file", text);
    FILE *out = open_memstream(&ret->text, &size);
    assert_non_null(out);
    print(out, ret->expand.tree.root.child);
    (void)fclose(out);
}

static void shown_free(struct shown *shown)
{
    free(shown->text);
    arena_clear(&shown->arena);
}

static void assert_shown(const char *id, const char *text, const char *wanted)
{
    struct shown shown;

    show(&shown, id, text);
    assert_string_equal(shown.text, wanted);
    shown_free(&shown);
}

static void test_comments_blanks_and_braces_stand_anywhere(void **)
{
    assert_shown("", "! a\n a  b # c\n\n\tc{d\n}\n", "a b;c{d}");
    assert_shown("", "a\n{\n b }\nc { d { e } f }", "a{b};c{d{e};f}");
    assert_shown("", "a \\# b", "a \\# b");
}

static void test_quotes_keep_a_word_together_also_over_lines(void **)
{
    assert_shown("", "a \"b  c # d\" e", "a b  c # d e");
    assert_shown("", "a x\"b c\"'d { e'", "a xb cd { e");
    assert_shown("", "a \"b\n   c\"\nd", "a b\rc;d");
    /* A quote without a partner ends with its line. */
    assert_shown("", "a \"b\nc \"d\"\ne", "a b;c d;e");
    assert_shown("", "a don't\nb can't", "a don't;b can't");
}

static void test_a_section_ends_what_was_not_closed(void **)
{
    struct shown shown;

    show(&shown, "", "vrrp_script a {\nb\n\nvrrp_instance c {\nd\n}\n}\n");
    assert_string_equal(shown.text, "vrrp_script a{b};vrrp_instance c{d}");
    assert_int_equal(shown.expand.tree.missing_brace.line, 4);
    assert_int_equal(shown.expand.tree.extra_brace.line, 7);
    shown_free(&shown);
}

static void test_lines_of_other_hosts_are_passed_over(void **)
{
    static const char text[] = "@one a 1\n@two a 2\n@^one b\nc";
    struct shown shown;

    assert_shown("one", text, "a 1;c");
    assert_shown("two", text, "a 2;b;c");
    assert_shown("", text, "b;c");
    show(&shown, "", text);
    assert_int_equal(shown.expand.id_count, 2);
    assert_string_equal(shown.expand.ids[1], "two");
    shown_free(&shown);
}

static void test_definitions_are_replaced_where_they_are_used(void **)
{
    assert_shown("", "$A=1.${B}\n$B=2\nx ${A}.3\n$B=4\nx $A", "x 1.2.3;x 1.4");
    assert_shown("", "$A=\nx${A}y $B ${C:-d}", "xy $B ${C:-d}");
    assert_shown("host", "x ${_INSTANCE} ${_ENV HOME} ${_HASH}", "x host ${HOME} #");
    assert_shown("", "$BLOCK= \\\na ${N} { \\\n  b $N \\\n}\n$N=1\n$BLOCK\n$N=2\n$BLOCK",
                 "a 1{b 1};a 2{b 2}");
}

static void test_a_definition_of_itself_comes_to_an_end(void **)
{
    struct shown shown;

    show(&shown, "", "$A=${A}${A}x\nb ${A}\nc");
    assert_non_null(strstr(shown.notes.refusal, "1000 substitutions"));
    shown_free(&shown);
    show(&shown, "", "$A= \\\n$A \\\nb\n$A\n");
    assert_non_null(strstr(shown.notes.refusal, "24 levels"));
    shown_free(&shown);
}

static void test_sequences_repeat_the_rest_of_their_line(void **)
{
    assert_shown("", "~SEQ(I, 3) a $I", "a 1;a 2;a 3");
    assert_shown("", "~SEQ(I, 8, 4, 16) a${I}", "a8;a12;a16");
    assert_shown("", "~SEQ(I, 2, 0) a${I}", "a2;a1;a0");
    assert_shown("", "~SEQx(I, 0x90, 0x10, 0xb0) fe80::${I}", "fe80::90;fe80::a0;fe80::b0");
    assert_shown("", "$N=2\n~SEQ(I, 1, ${N}) ~SEQ(J, 5, 6) ${I}.${J}", "1.5;1.6;2.5;2.6");
    assert_shown("", "~LST(I, a, b) x $I", "x a;x b");
    assert_shown("", "~LST({I, J}, {1, 2},{3,4} , {5}) ${I}-${J}", "1-2;3-4;5-");
}

static void test_what_is_no_sequence_is_noted_and_passed_over(void **)
{
    static const char *const wrong[] = {
        "~SEQ(I) a", "~SEQ(I, 1, 0, 3) a", "~SEQ I, 1 a",           "~SEQ(I, a) a",
        "~LST(I) a", "~LST({I, 1) a",      "~SEQ(I, 99999999999) a"};
    struct shown shown;

    for (size_t i = 0; i < sizeof(wrong) / sizeof(wrong[0]); i++) {
        show(&shown, "", wrong[i]);
        assert_string_equal(shown.text, "");
        assert_true(note_exists(&shown.notes, NOTE_REVIEW));
        shown_free(&shown);
    }
}

static void test_a_sequence_without_end_is_refused(void **)
{
    struct shown shown;

    show(&shown, "", "~SEQ(I, 1000000000) a");
    assert_non_null(strstr(shown.notes.refusal, "20000 lines"));
    shown_free(&shown);
}

static void test_words_are_split_as_keepalived_splits_them(void **)
{
    static const char *const refused[] = {"a 'b", "a \\", "a \\n", "a '\t'", "a \\x0"};
    struct arena arena = {};
    struct words words;

    assert_true(words_split(&arena, " a 'b \"c'd \\x41\\101\\  x&$(y);*", &words));
    assert_int_equal(words.count, 4);
    assert_string_equal(words.all[1], "b \"cd");
    assert_string_equal(words.all[2], "AA ");
    assert_string_equal(words.all[3], "x&$(y);*");
    for (size_t i = 0; i < sizeof(refused) / sizeof(refused[0]); i++)
        assert_false(words_split(&arena, refused[i], &words));
    arena_clear(&arena);
}

static void test_a_script_becomes_a_native_check_only_if_that_means_the_same(void **)
{
    static const char *const cases[][2] = {
        {"/usr/bin/killall -q -0 haproxy", "process haproxy"},
        {"pkill -0 -x haproxy", "process haproxy"},
        {"pidof dockerd", "process dockerd"},
        {"pgrep -x nginx", "process nginx"},
        {"</dev/tcp/127.0.0.1/80", "tcp 127.0.0.1:80"},
        {"/bin/nc -z -w 1 db 5432", "tcp db:5432"},
        {"curl -fsS -o /dev/null http://a/?b&c", "http http://a/?b&c"},
        {"curl --fail -m 2 localhost:8080", "http http://localhost:8080"},
        {"curl -s http://a/", "http http://a/ any"},
        {"killall haproxy", ""},
        {"pkill -x haproxy", ""},
        {"pgrep php-fpm", ""},
        {"pidof a || pidof b", ""},
        {"nc -z db 99999", ""},
        {"nc -zu db 53", ""},
        {"curl -fL http://a/", ""},
        {"curl -f http://a/ http://b/", ""},
        {"curl ftp://a/", ""},
    };
    struct arena arena = {};
    struct builtin_check native;
    struct words words;

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        assert_true(words_split(&arena, cases[i][0], &words));
        assert_string_equal(builtin_find(&arena, &words, &native)
                                ? arena_format(&arena, "%s %s%s", native.key, native.value,
                                               native.accepts_any_status ? " any" : "")
                                : "",
                            cases[i][1]);
    }
    arena_clear(&arena);
}

static void test_values_are_numbers_seconds_and_addresses(void **)
{
    struct arena arena = {};
    struct value_address address;

    assert_int_equal(value_number(&arena, "-20", 1), -20);
    assert_int_equal(value_number(&arena, "${P:-90}", 1), 90);
    assert_int_equal(value_number(&arena, "x", 1), 1);
    assert_int_equal(value_ms(&arena, "0.25", 1), 250);
    assert_int_equal(value_ms(&arena, ".5", 1), 500);
    assert_int_equal(value_ms(&arena, "3", 1), 3000);
    assert_true(value_address(&arena, "FD00::0:1/64", &address));
    assert_string_equal(address.text, "fd00::1");
    assert_int_equal(address.prefix, 64);
    assert_true(value_address(&arena, "10.0.0.1/MASK", &address));
    assert_int_equal(address.prefix, 0);
    assert_false(value_address(&arena, "224.0.0.18", &address));
    assert_false(value_address(&arena, "VIP", &address));
    arena_clear(&arena);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_comments_blanks_and_braces_stand_anywhere),
        cmocka_unit_test(test_quotes_keep_a_word_together_also_over_lines),
        cmocka_unit_test(test_a_section_ends_what_was_not_closed),
        cmocka_unit_test(test_lines_of_other_hosts_are_passed_over),
        cmocka_unit_test(test_definitions_are_replaced_where_they_are_used),
        cmocka_unit_test(test_a_definition_of_itself_comes_to_an_end),
        cmocka_unit_test(test_sequences_repeat_the_rest_of_their_line),
        cmocka_unit_test(test_what_is_no_sequence_is_noted_and_passed_over),
        cmocka_unit_test(test_a_sequence_without_end_is_refused),
        cmocka_unit_test(test_words_are_split_as_keepalived_splits_them),
        cmocka_unit_test(test_a_script_becomes_a_native_check_only_if_that_means_the_same),
        cmocka_unit_test(test_values_are_numbers_seconds_and_addresses),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
