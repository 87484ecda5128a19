// SPDX-License-Identifier: MIT
/*
 * Which files a command executes. The root service refuses a command if another user can replace
 * one of them, so a file that is overlooked is a way to become root.
 *
 * In the examples "~" is a scratch directory. The visited files are listed by their last name. A
 * file that is only read has "<" before it, and one that may be missing has "?".
 */
#include "script/executed.h"

#include "common/array.h"
#include "text/buffer.h"

#include <fcntl.h>
#include <ftw.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

constexpr size_t EXAMPLE_WORDS_MAX = 9;
constexpr size_t TEXT_MAX = 1024;

#define WORDS(...)           expand_all((const char *const[EXAMPLE_WORDS_MAX]){__VA_ARGS__})
#define ASSERT_POSSIBLE(all) assert_examples(executed_visit_possible, all, ARRAY_SIZE(all))
#define TEN(text)            text text text text text text text text text text

struct example {
    const char *files;
    const char *words[EXAMPLE_WORDS_MAX];
};

typedef bool search_function(const char *const *arguments, executed_visitor *visit, void *arg);

static char home[] = "/tmp/vipgossip-executed-XXXXXX";

static const char *expand(const char *text, char ret[static TEXT_MAX])
{
    ret[0] = '\0';
    for (; *text != '\0'; text++)
        (void)buffer_append(ret, TEXT_MAX, "%s", *text == '~' ? home : (char[]){*text, '\0'});
    return ret;
}

/* The result is valid until the next call. */
static const char *const *expand_all(const char *const words[static EXAMPLE_WORDS_MAX])
{
    static char texts[EXAMPLE_WORDS_MAX][TEXT_MAX];
    static const char *ret[EXAMPLE_WORDS_MAX + 1];

    for (size_t i = 0; i < EXAMPLE_WORDS_MAX; i++)
        ret[i] = words[i] != nullptr ? expand(words[i], texts[i]) : nullptr;
    return ret;
}

static void write_file(const char *name, mode_t mode, const char *text)
{
    char bytes[TEXT_MAX];
    const int fd = open(name, O_WRONLY | O_CREAT | O_EXCL, mode);

    assert_true(dprintf(fd, "%s", expand(text, bytes)) >= 0);
    assert_int_equal(close(fd), 0);
}

/* Nothing is executed, so empty files stand in for the programs. */
static int make_home(void **)
{
    static const char *const programs[] = {
        "a",     "b",      "c",     "my job", "sh",         "bash", "env",  "timeout", "nice",
        "nohup", "setsid", "flock", "sudo",   "python3.11", "perl", "ruby", "php8.2",  "node"};

    if (mkdtemp(home) == nullptr || chdir(home) < 0 || mkdir("folder", 0700) < 0)
        return -1;
    for (size_t i = 0; i < ARRAY_SIZE(programs); i++)
        write_file(programs[i], 0700, "");
    write_file("data", 0600, "");
    write_file("script", 0700, "#! ~/sh -e\n~/a\n");
    write_file("by_env", 0700, "#!~/env -S ~/perl -w\n");
    write_file("nested", 0700, "#!~/script");
    write_file("orphan", 0700, "#!~/missing\n");
    write_file("relative", 0700, "#!sh\n");
    write_file("nameless", 0700, "#!\n~/a\n");
    write_file("circle", 0700, "#!~/circle\n");
    write_file("wordy", 0700, "#!~/env -S" TEN(" A= B= C= D=") " ~/a\n");
    return 0;
}

static int remove_entry(const char *path, const struct stat *, int, struct FTW *)
{
    return remove(path);
}

static int remove_home(void **)
{
    return nftw(home, remove_entry, 4, FTW_DEPTH | FTW_PHYS);
}

static bool list_file(void *arg, const struct executed_file *file)
{
    char *list = arg;

    (void)buffer_append(list, TEXT_MAX, "%s%s%s%s", list[0] != '\0' ? " " : "",
                        file->is_only_read ? "<" : "", file->may_be_missing ? "?" : "",
                        basename(file->path));
    return true;
}

static void assert_examples(search_function *search, const struct example *examples, size_t count)
{
    unsigned wrong = 0;

    for (size_t i = 0; i < count; i++) {
        char list[TEXT_MAX] = "";

        assert_true(search(expand_all(examples[i].words), list_file, list));
        if (strcmp(list, examples[i].files) != 0) {
            print_error("example %zu visits \"%s\", not \"%s\"\n", i, list, examples[i].files);
            wrong++;
        }
    }
    assert_int_equal(wrong, 0);
}

static void test_a_program_and_its_interpreters_count(void **)
{
    static const struct example examples[] = {
        {"a", {"~/a", "~/b"}},
        {"missing", {"~/missing"}},
        {"script sh", {"~/script", "~/b"}},
        {"by_env env perl", {"~/by_env"}},
        {"nested script sh", {"~/nested"}},
        {"orphan missing", {"~/orphan"}},
        {"nameless", {"~/nameless"}},
        {"wordy env a", {"~/wordy"}},
    };

    ASSERT_POSSIBLE(examples);
}

static void test_the_command_of_a_wrapper_counts(void **)
{
    static const struct example examples[] = {
        {"env", {"~/env"}},
        {"env a", {"~/env", "-i", "A=b", "~/a", "~/b"}},
        {"env true", {"~/env", "true", "~/b"}},
        {"env a", {"~/env", "-S", "~/a ~/b"}},
        {"env a", {"~/env", "-S", "A=b ~/a"}},
        {"env a", {"~/env", "a.b=c ~/b", "~/a"}},
        {"nice a", {"~/nice", "-n", "+5", "~/a"}},
        {"flock a", {"~/flock", "~/data", "-c", "A=b ~/a"}},
        {"env my job", {"~/env", "~/my job"}},
        {"timeout a", {"~/timeout", "-k", "1", "--signal=KILL", "2.5s", "~/a"}},
        {"timeout a", {"~/timeout", ".5", "~/a"}},
        {"timeout a", {"~/timeout", "inf", "~/a"}},
        {"nice a", {"~/nice", "-n", "-5", "~/a"}},
        {"flock a", {"~/flock", "-w", "5", "~/data", "~/a"}},
        {"flock a", {"~/flock", "-s", "~/missing", "~/a"}},
        {"flock a b", {"~/flock", "~/data", "-c", "~/a && ~/b"}},
        {"nohup setsid script sh", {"~/nohup", "~/setsid", "-w", "~/script"}},
    };

    ASSERT_POSSIBLE(examples);
}

static void test_the_value_of_an_option_hides_no_command(void **)
{
    static const struct example examples[] = {
        {"timeout a", {"~/timeout", "-s", "KILL", "5", "~/a"}},
        {"timeout a", {"~/timeout", "-s", "kill", "5", "~/a"}},
        {"timeout a", {"~/timeout", "--signal", "kill", "5", "~/a"}},
        {"env a", {"~/env", "-u", "true", "~/a"}},
        {"env a", {"~/env", "-iC", "~/folder", "~/a"}},
        {"env a", {"~/env", "--chdir", "~/folder", "~/a"}},
        {"bash <a", {"~/bash", "-o", "pipefail", "~/a"}},
        {"bash <data <a", {"~/bash", "--rcfile", "~/data", "~/a"}},
        {"perl <a", {"~/perl", "-I", "~/folder", "~/a"}},
        {"php8.2 <data <a", {"~/php8.2", "-c", "~/data", "~/a", "~/b"}},
        {"ruby <data <a", {"~/ruby", "-r", "~/data", "~/a"}},
        {"node <data <a", {"~/node", "--require", "~/data", "~/a"}},
    };

    ASSERT_POSSIBLE(examples);
}

static void test_the_script_of_an_interpreter_counts(void **)
{
    static const struct example examples[] = {
        {"sh <script", {"~/sh", "-e", "~/script", "~/b"}},
        {"bash <data", {"~/bash", "--norc", "+x", "~/data"}},
        {"python3.11 <data", {"~/python3.11", "-W", "ignore", "-u", "~/data", "~/b"}},
        {"env perl <data", {"~/env", "~/perl", "-Mstrict", "~/data"}},
        {"python3.11", {"~/python3.11", "-uc", "pass", "~/data"}},
        {"python3.11", {"~/python3.11", "-mjson.tool", "~/data"}},
        {"perl", {"~/perl", "-lne", "print", "~/data"}},
        {"ruby", {"~/ruby", "-e", "exit", "~/data"}},
        {"php8.2", {"~/php8.2", "-r", "exit;", "~/data"}},
        {"node", {"~/node", "--eval", "0", "~/data"}},
    };

    ASSERT_POSSIBLE(examples);
}

static void test_each_plain_command_of_inline_shell_code_counts(void **)
{
    static const struct example examples[] = {
        {"sh", {"~/sh", "-c"}},
        {"sh a", {"~/sh", "-ec", "--", "exec ~/a ~/b", "~/c"}},
        {"sh a b c a b", {"~/sh", "-c", "~/a; ~/b && ~/c | ~/a &\n~/b"}},
        {"sh a b", {"~/sh", "-c", "(A=1 ~/a) || { ! ~/b; }"}},
        {"sh a b c a b", {"~/sh", "-c", "if ~/a; then ~/b; elif ~/c; then ~/a; else ~/b; fi"}},
        {"sh a b", {"~/sh", "-c", "while ~/a; do ~/b; done"}},
        {"sh a b", {"~/sh", "-c", "until ~/a; do ~/b; done"}},
        {"sh a", {"~/sh", "-c", "for i in 1 ~/b; do ~/a $i; done"}},
        {"sh my job my job my job", {"~/sh", "-c", "'~/my job'; \"~/my job\"; ~/my\\ job"}},
        {"sh a", {"~/sh", "-c", "~/a '; ~/b' $(cat; ~/b) >~/c 2>&1"}},
        {"bash a b", {"~/bash", "-c", "~/a >&/dev/null; ~/b >| ~/c"}},
        {"sh a b", {"~/sh", "-c", "~/a \\>& ~/b"}},
        {"sh a", {"~/sh", "-c", "~/a 'unfinished; ~/b \\"}},
        {"sh timeout bash a", {"~/sh", "-c", "~/timeout 1 ~/bash -c '~/a now'"}},
        {"sh env a", {"~/sh", "-c", "! \"$@\"", "sh", "~/env", "~/a"}},
        {"sh a", {"~/sh", "-c", "~/a \"$@\"", "sh", "~/b"}},
        {"sh env a", {"~/sh", "-c", "~/env" TEN(" A= B= C= D=") " ~/a"}},
    };

    ASSERT_POSSIBLE(examples);
}

/* Its owner could turn it into a program between the check and the start. */
static void test_a_path_counts_even_if_it_is_no_program_yet(void **)
{
    static const struct example examples[] = {
        {"env missing", {"~/env", "~/missing"}},
        {"env folder", {"~/env", "-i", "~/folder"}},
        {"sh <missing", {"~/sh", "~/missing"}},
        {"python3.11 <folder", {"~/python3.11", "-u", "~/folder"}},
        {"sh ?missing a", {"~/sh", "-c", "~/missing || ~/a"}},
        {"sh a ?folder", {"~/sh", "-c", "~/a; ~/folder"}},
        {"sh a", {"~/sh", "-c", "n=`~/b ~/folder | ~/a `"}},
        {"sh a", {"~/sh", "-c", "case $1 in x|~/missing) ~/a;; ~/folder) ;; esac"}},
    };

    ASSERT_POSSIBLE(examples);
}

/* vipgossip(8) lists these limits. */
static void test_relative_paths_variables_and_other_wrappers_are_not_followed(void **)
{
    static const struct example examples[] = {
        {"relative", {"~/relative"}},
        {"sh", {"~/sh", "script", "~/a"}},
        {"env", {"~/env", "./a", "~/b"}},
        {"env", {"~/env", "-i", "./a", "~/folder"}},
        {"python3.11", {"~/python3.11", "-u", "script", "~/folder"}},
        {"sudo", {"~/sudo", "~/a"}},
        {"sh", {"~/sh", "-c", "$A ~/a; ~/$B; ~/[c]; `~/a`"}},
        {"sh b", {"~/sh", "-c", "$A; ~/b"}},
    };

    ASSERT_POSSIBLE(examples);
}

static bool accept_others(void *arg, const struct executed_file *file)
{
    return strcmp(basename(file->path), arg) != 0;
}

static void test_one_refused_file_refuses_the_command(void **)
{
    const char *const *command =
        WORDS("~/env", "~/bash", "-c", "~/script; ~/php8.2 -c ~/data ~/a; ~/missing; ~/b");
    char names[][8] = {"env", "bash", "script", "sh", "php8.2", "data", "a", "missing", "b"};
    char unused[] = "c";

    for (size_t i = 0; i < ARRAY_SIZE(names); i++)
        if (executed_visit_possible(command, accept_others, names[i]))
            fail_msg("accepted despite %s", names[i]);
    assert_true(executed_visit_possible(command, accept_others, unused));
}

static void test_a_command_that_is_nested_too_deeply_is_refused(void **)
{
    char none[] = "";

    assert_false(executed_visit_possible(WORDS("~/circle"), accept_others, none));
    assert_true(executed_visit_possible(WORDS("~/sh", "-c", TEN("~/env ")), accept_others, none));
    assert_false(
        executed_visit_possible(WORDS("~/sh", "-c", TEN("~/env ~/nice ")), accept_others, none));
}

static bool describe_file(void *arg, const struct executed_file *file)
{
    (void)buffer_append(arg, TEXT_MAX, "%s%s of %s; ", file->is_runner ? "runner " : "",
                        basename(file->path),
                        file->script != nullptr ? basename(file->script) : "none");
    return true;
}

static void test_an_interpreter_is_reported_with_its_script(void **)
{
    char text[TEXT_MAX] = "";

    assert_true(executed_visit_possible(WORDS("~/env", "~/script"), describe_file, text));
    assert_string_equal(text, "runner env of none; script of none; runner sh of script; ");
}

static void test_a_file_is_certainly_needed_only_if_nothing_is_in_doubt(void **)
{
    static const struct example examples[] = {
        {"timeout script sh", {"~/timeout", "5", "~/script"}},
        {"flock missing", {"~/flock", "~/data", "~/missing"}},
        {"env no-such-program", {"~/env", "no-such-program"}},
        {"sh <missing", {"~/sh", "-eu", "~/missing"}},
        {"sh missing", {"~/sh", "-c", "~/missing && ~/a"}},
        {"sh a", {"~/sh", "-c", "~/a || exit 1"}},
        {"sh a", {"~/sh", "-c", "exec \"$0\" \"$@\"", "~/a", "~/b"}},
        {"node <missing.js", {"~/node", "~/missing.js"}},
        {"node", {"~/node", "~/missing"}},
        {"sh", {"~/sh", "-c", "~/a || ~/b"}},
        {"sh", {"~/sh", "-c", "~/a; ~/b"}},
        {"env", {"~/env", "PATH=~", "no-such-program"}},
        {"env", {"~/env", "-C", "~/missing", "./a"}},
        {"env", {"~/env", "7z", "no-such-program"}},
        {"timeout", {"~/timeout", "-s", "kill", "5", "~/a"}},
        {"bash env", {"~/bash", "-lc", "~/env no-such-program"}},
        {"perl", {"~/perl", "-I", "~/missing", "~/a"}},
    };

    assert_examples(executed_visit_certain, examples, ARRAY_SIZE(examples));
}

static void test_a_command_can_start_if_its_files_are_usable(void **)
{
    assert_true(executed_can_start(WORDS("~/env", "~/script")));
    assert_true(executed_can_start(WORDS("~/sh", "~/data")));
    assert_true(executed_can_start(WORDS("~/sh", "-c", "~/missing || ~/a")));
    assert_false(executed_can_start(WORDS("~/data")));
    assert_false(executed_can_start(WORDS("~/folder")));
    assert_false(executed_can_start(WORDS("~/orphan")));
    assert_false(executed_can_start(WORDS("~/sh", "~/missing")));
    assert_false(executed_can_start(WORDS("~/env", "no-such-program")));
}

static void test_the_name_for_messages_is_the_script_and_never_code(void **)
{
    static const struct example examples[] = {
        {"/job", {"/job", "/data"}},
        {"/bin/sh", {"/bin/sh"}},
        {"job", {"/bin/env", "A=b", "timeout", "-s", "KILL", "5", "job"}},
        {"/job", {"/bin/timeout", "inf", "/job"}},
        {"/job", {"/bin/flock", "-n", "/lock", "python3", "-u", "/job"}},
        {"/job", {"/bin/sh", "-c", "/job --password=sesame"}},
        {"/job", {"/bin/sh", "-c", "exec \"$0\" \"$@\"", "/job", "MASTER"}},
        {"/job", {"/bin/sh", "-c", "! \"$@\"", "sh", "/job"}},
        {"/bin/sh", {"/bin/sh", "-c", "PASSWORD=sesame job"}},
        {"/bin/perl", {"/bin/perl", "-e", "login('sesame')"}},
    };

    for (size_t i = 0; i < ARRAY_SIZE(examples); i++) {
        const struct executed_script script = executed_guess_script(examples[i].words);

        assert_string_equal(script.name, examples[i].files);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_program_and_its_interpreters_count),
        cmocka_unit_test(test_the_command_of_a_wrapper_counts),
        cmocka_unit_test(test_the_value_of_an_option_hides_no_command),
        cmocka_unit_test(test_the_script_of_an_interpreter_counts),
        cmocka_unit_test(test_each_plain_command_of_inline_shell_code_counts),
        cmocka_unit_test(test_a_path_counts_even_if_it_is_no_program_yet),
        cmocka_unit_test(test_relative_paths_variables_and_other_wrappers_are_not_followed),
        cmocka_unit_test(test_one_refused_file_refuses_the_command),
        cmocka_unit_test(test_a_command_that_is_nested_too_deeply_is_refused),
        cmocka_unit_test(test_an_interpreter_is_reported_with_its_script),
        cmocka_unit_test(test_a_file_is_certainly_needed_only_if_nothing_is_in_doubt),
        cmocka_unit_test(test_a_command_can_start_if_its_files_are_usable),
        cmocka_unit_test(test_the_name_for_messages_is_the_script_and_never_code),
    };

    return cmocka_run_group_tests(tests, make_home, remove_home);
}
