// SPDX-License-Identifier: MIT
/* What `vipgossip rotate` does to a key file. test_rotate.py has the daemons. */
#include "keyfile.h"
#include "shared/invocation.h"
#include "tool_support.h"

#include <errno.h>
#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <cmocka.h>

#define OLD    "nWGxne/9WmC6hEr0kuwsxERJxWl7MmkZcDusAxyuf2A="
#define NEW    "TM0Imyj/ltqdtsNG7BFOD1uKMZ81q6Yk2oz27U+4pvs="
#define THIRD  "xaqN9D+fg3vtt0QvMdy3sWbThTUHbwlLhc46LgtEWPc="
#define MARKED NEW KEYTEXT_MARK "\n"
#define BOM    "\xef\xbb\xbf"

static bool place_new(const char *text, enum keytext_place place, struct keytext *ret)
{
    struct keytext before;
    uint8_t key[KEY_BYTES];

    (void)snprintf(before.text, sizeof(before.text), "%s", text);
    assert_true(keytext_parse(&before));
    assert_int_equal(conf_key_parse(NEW, strlen(NEW), key), 0);
    return keytext_insert(&before, key, place, ret);
}

static void assert_placed(const char *text, enum keytext_place place, const char *expected)
{
    struct keytext after;

    assert_true(place_new(text, place, &after));
    assert_string_equal(after.text, expected);
    assert_int_equal(after.marked, place == KEYTEXT_ALONE ? KEYTEXT_NONE : place == KEYTEXT_SECOND);
}

static void test_each_phase_keeps_the_rest_of_the_text_and_can_be_repeated(void **)
{
    static const char *const stories[][4] = {
        {OLD "\n", OLD "\n" MARKED, MARKED OLD "\n", NEW "\n"},
        {OLD, OLD "\n" MARKED, MARKED OLD "\n", NEW "\n"},
        {BOM "# a\r\n\"" OLD "\" # b\r\n", BOM "# a\r\n\"" OLD "\" # b\r\n" MARKED,
         BOM MARKED "# a\r\n\"" OLD "\" # b\r\n", BOM "# a\r\n\"" NEW "\" # b\r\n"},
        {OLD "\n# " THIRD, OLD "\n# " THIRD "\n" MARKED, MARKED OLD "\n# " THIRD "\n",
         NEW "\n# " THIRD "\n"},
    };

    for (size_t i = 0; i < sizeof(stories) / sizeof(stories[0]); i++) {
        const char *const *texts = stories[i];

        assert_placed(texts[0], KEYTEXT_SECOND, texts[1]);
        assert_placed(texts[1], KEYTEXT_SECOND, texts[1]);
        assert_placed(texts[1], KEYTEXT_FIRST, texts[2]);
        assert_placed(texts[2], KEYTEXT_FIRST, texts[2]);
        assert_placed(texts[2], KEYTEXT_ALONE, texts[3]);
    }
}

static void test_a_file_that_was_edited_by_hand_gets_its_mark(void **)
{
    assert_placed(OLD "\n'" NEW "'\n", KEYTEXT_SECOND, OLD "\n" MARKED);
    assert_placed(NEW "," OLD "\n", KEYTEXT_FIRST, MARKED "," OLD "\n");
    assert_placed(OLD "\n" NEW " # mine\n", KEYTEXT_SECOND, OLD "\n # mine\n" MARKED);
    assert_placed(OLD "\n" THIRD KEYTEXT_MARK "\n", KEYTEXT_SECOND, OLD "\n" MARKED);
    assert_placed(OLD KEYTEXT_MARK "\n", KEYTEXT_SECOND, OLD "\n" MARKED);
}

static void test_a_text_that_the_daemon_would_refuse_is_not_made(void **)
{
    char text[KEYTEXT_MAX - 10] = OLD "\n";
    struct keytext after;

    memset(text + strlen(text), '#', sizeof(text) - strlen(text) - 1);
    assert_false(place_new(text, KEYTEXT_SECOND, &after));
}

static void assert_contents(const char *path, const char *expected)
{
    const int fd = open(path, O_RDONLY | O_CLOEXEC);
    char text[KEYTEXT_MAX];

    assert_int_equal(keyfile_read(fd, text, sizeof(text)), 0);
    assert_string_equal(text, expected);
    assert_int_equal(close(fd), 0);
}

static void test_the_target_of_a_link_is_replaced_with_its_owner_mode_and_attributes(void **)
{
    const struct directory directory = directory_make();
    const struct path link = path_in(&directory, "link");
    const struct path target = path_in(&directory, "target");
    const gid_t group = geteuid() == 0 ? 4321 : getegid();
    const int fd = open(target.text, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
    const bool has_attribute = fsetxattr(fd, "user.test", "x", 1, 0) == 0;
    struct keyfile file;
    struct keyfile again;
    struct stat status;

    assert_int_equal(fchown(fd, geteuid(), group), 0);
    assert_int_equal(fchmod(fd, 0440), 0);
    assert_int_equal(close(fd), 0);
    assert_int_equal(symlink("target", link.text), 0);
    assert_int_equal(keyfile_open(link.text, &file), 0);
    assert_int_equal(keyfile_replace(&file, NEW), 0);
    assert_int_equal(keyfile_open(target.text, &again), -EWOULDBLOCK);
    keyfile_close(&file);

    assert_contents(target.text, NEW);
    assert_true(lstat(link.text, &status) == 0 && S_ISLNK(status.st_mode));
    assert_int_equal(stat(target.text, &status), 0);
    assert_int_equal(status.st_mode & 07777, 0440);
    assert_int_equal(status.st_gid, group);
    assert_int_equal(getxattr(target.text, "user.test", nullptr, 0), has_attribute ? 1 : -1);
    directory_remove(&directory);
}

static void assert_refused(const char *const arguments[], const char *input, int code)
{
    struct run run = run_tool(arguments, input);

    assert_int_equal(run.code, code);
    assert_non_null(strstr(run.err, "standard input"));
    assert_null(strstr(run.err, NEW));
    run_free(&run);
}

static void test_wrong_arguments_and_input_are_refused_without_printing_a_key(void **)
{
    static const char *const inputs[] = {"", "# none\n", NEW "x\n", NEW "\n" OLD "\n"};

    assert_refused((const char *const[]){"rotate", nullptr}, "", CLI_USAGE);
    assert_refused((const char *const[]){"rotate", NEW, nullptr}, "", CLI_USAGE);
    assert_refused((const char *const[]){"rotate", "add", NEW, nullptr}, "", CLI_USAGE);
    for (size_t i = 0; i < sizeof(inputs) / sizeof(inputs[0]); i++)
        assert_refused((const char *const[]){"rotate", "add", nullptr}, inputs[i], CLI_REFUSED);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_each_phase_keeps_the_rest_of_the_text_and_can_be_repeated),
        cmocka_unit_test(test_a_file_that_was_edited_by_hand_gets_its_mark),
        cmocka_unit_test(test_a_text_that_the_daemon_would_refuse_is_not_made),
        cmocka_unit_test(test_the_target_of_a_link_is_replaced_with_its_owner_mode_and_attributes),
        cmocka_unit_test(test_wrong_arguments_and_input_are_refused_without_printing_a_key),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
