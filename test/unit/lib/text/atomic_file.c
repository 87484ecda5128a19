// SPDX-License-Identifier: MIT
#include "text/atomic_file.h"

#include "text/textfile.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#define IN_DIRECTORY(test) cmocka_unit_test_setup_teardown(test, enter_directory, leave_directory)

static const struct atomic_file plain = {.directory = AT_FDCWD, .name = "file", .mode = 0666};

static int enter_directory(void **)
{
    char path[] = "/tmp/vipgossip-atomic-XXXXXX";

    (void)umask(022);
    return mkdtemp(path) != nullptr ? chdir(path) : -1;
}

/* Fails if a test has left a draft behind. */
static int leave_directory(void **)
{
    char path[256];

    (void)unlink("file");
    (void)unlink("other");
    return getcwd(path, sizeof(path)) != nullptr && chdir("/") == 0 ? rmdir(path) : -1;
}

static void write_file(const char *name, const char *text)
{
    const struct atomic_file file = {.directory = AT_FDCWD, .name = name, .mode = 0644};

    assert_int_equal(atomic_file_write(&file, text, strlen(text)), 0);
}

static void assert_content(const char *name, const char *expected)
{
    char text[16];

    assert_int_equal(textfile_read(name, O_NOFOLLOW, text, sizeof(text)), strlen(expected));
    assert_string_equal(text, expected);
}

static mode_t mode_of(const char *name)
{
    struct stat status;

    assert_int_equal(lstat(name, &status), 0);
    return status.st_mode & ALLPERMS;
}

static void test_a_reader_of_the_old_file_is_not_disturbed(void **)
{
    char text[16];

    write_file("file", "old text");
    const int reader = open("file", O_RDONLY);

    assert_int_equal(atomic_file_write(&plain, "new", 3), 0);
    assert_content("file", "new");
    assert_int_equal(mode_of("file"), 0644);
    assert_int_equal(textfile_read_fd(reader, text, sizeof(text)), 8);
    assert_int_equal(close(reader), 0);
}

static void test_names_are_relative_to_the_directory(void **)
{
    const struct atomic_file file = {
        .directory = open(".", O_RDONLY), .name = "file", .mode = 0600, .is_synced = true};

    assert_int_equal(chdir("/proc"), 0);
    const int error = atomic_file_write(&file, "", 0);

    assert_int_equal(fchdir(file.directory), 0);
    assert_int_equal(error, 0);
    assert_content("file", "");
    assert_int_equal(close(file.directory), 0);
}

static void test_no_link_is_followed(void **)
{
    write_file("other", "precious");
    assert_int_equal(symlink("other", "file"), 0);
    assert_int_equal(symlink("other", "file.new"), 0);
    assert_int_equal(atomic_file_write(&plain, "new", 3), 0);
    assert_content("file", "new");
    assert_content("other", "precious");
}

static int restrict_draft(int fd, const void *arg)
{
    assert_content(arg, "");
    assert_content("file", "old");
    return fchmod(fd, 0440);
}

static void test_the_draft_is_prepared_while_it_is_empty_and_hidden(void **)
{
    struct atomic_file file = plain;

    file.arg = file.draft = ".draft";
    file.prepare = restrict_draft;
    write_file("file", "old");
    write_file("file.new", "precious");
    assert_int_equal(atomic_file_write(&file, "new", 3), 0);
    assert_content("file", "new");
    assert_int_equal(mode_of("file"), 0440);
    assert_content("file.new", "precious");
    assert_int_equal(unlink("file.new"), 0);
}

static int refuse_draft(int, const void *)
{
    return -EPERM;
}

static void test_a_failed_preparation_leaves_the_old_file(void **)
{
    struct atomic_file file = plain;

    file.prepare = refuse_draft;
    write_file("file", "old");
    assert_int_equal(atomic_file_write(&file, "new", 3), -EPERM);
    assert_content("file", "old");
}

static void test_a_short_write_leaves_the_old_file(void **)
{
    struct rlimit before;

    write_file("file", "old");
    assert_int_equal(getrlimit(RLIMIT_FSIZE, &before), 0);
    assert_int_equal(setrlimit(RLIMIT_FSIZE, &(struct rlimit){1, before.rlim_max}), 0);
    const int error = atomic_file_write(&plain, "new", 3);

    assert_int_equal(setrlimit(RLIMIT_FSIZE, &before), 0);
    assert_int_equal(error, -ENOSPC);
    assert_content("file", "old");
}

static void test_a_name_that_cannot_be_used_is_reported(void **)
{
    char name[PATH_MAX] = "";
    const struct atomic_file too_long = {.directory = AT_FDCWD, .name = name};
    const struct atomic_file nowhere = {.directory = AT_FDCWD, .name = "missing/file"};

    memset(name, '/', sizeof(name) - 1);
    assert_int_equal(atomic_file_write(&too_long, "new", 3), -ENAMETOOLONG);
    assert_int_equal(atomic_file_write(&nowhere, "new", 3), -ENOENT);
    assert_int_equal(mkdir("file", 0700), 0);
    assert_int_equal(atomic_file_write(&plain, "new", 3), -EISDIR);
    assert_int_equal(rmdir("file"), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_DIRECTORY(test_a_reader_of_the_old_file_is_not_disturbed),
        IN_DIRECTORY(test_names_are_relative_to_the_directory),
        IN_DIRECTORY(test_no_link_is_followed),
        IN_DIRECTORY(test_the_draft_is_prepared_while_it_is_empty_and_hidden),
        IN_DIRECTORY(test_a_failed_preparation_leaves_the_old_file),
        IN_DIRECTORY(test_a_short_write_leaves_the_old_file),
        IN_DIRECTORY(test_a_name_that_cannot_be_used_is_reported),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
