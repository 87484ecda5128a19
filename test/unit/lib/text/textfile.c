// SPDX-License-Identifier: MIT
#include "text/textfile.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#define IN_DIRECTORY(test) cmocka_unit_test_setup_teardown(test, enter_directory, leave_directory)

static int enter_directory(void **)
{
    char path[] = "/tmp/vipgossip-textfile-XXXXXX";

    return mkdtemp(path) != nullptr ? chdir(path) : -1;
}

static int leave_directory(void **)
{
    char path[256];

    (void)unlink("file");
    (void)unlink("link");
    return getcwd(path, sizeof(path)) != nullptr && chdir("/") == 0 ? rmdir(path) : -1;
}

static void write_file(const char *bytes, size_t length)
{
    const int fd = open("file", O_WRONLY | O_CREAT | O_TRUNC, 0600);

    assert_int_equal(write(fd, bytes, length), length);
    assert_int_equal(close(fd), 0);
}

static void test_the_content_is_returned_unchanged_with_its_length(void **)
{
    char text[16] = "old content";

    write_file("a\0b\n", 4);
    assert_int_equal(textfile_read("file", 0, text, sizeof(text)), 4);
    assert_memory_equal(text, "a\0b\n", 5);
    write_file("", 0);
    assert_int_equal(textfile_read("file", 0, text, sizeof(text)), 0);
    assert_string_equal(text, "");
}

static void test_a_long_file_fills_the_array(void **)
{
    char text[4];

    write_file("abcdef", 6);
    assert_int_equal(textfile_read("file", 0, text, sizeof(text)), 3);
    assert_string_equal(text, "abc");
}

static void test_an_error_leaves_an_empty_string(void **)
{
    char missing[8] = "old";
    char directory[8] = "old";

    assert_int_equal(textfile_read("file", 0, missing, sizeof(missing)), -ENOENT);
    assert_string_equal(missing, "");
    assert_int_equal(textfile_read(".", 0, directory, sizeof(directory)), -EISDIR);
    assert_string_equal(directory, "");
}

static void test_a_link_is_followed_unless_the_caller_forbids_it(void **)
{
    char text[8];

    write_file("abc", 3);
    assert_int_equal(symlink("file", "link"), 0);
    assert_int_equal(textfile_read("link", 0, text, sizeof(text)), 3);
    assert_int_equal(textfile_read("link", O_NOFOLLOW, text, sizeof(text)), -ELOOP);
}

static void test_a_pipe_never_blocks(void **)
{
    char text[8];

    assert_int_equal(mkfifo("file", 0600), 0);
    assert_int_equal(textfile_read("file", 0, text, sizeof(text)), 0);
    const int writer = open("file", O_RDWR);

    assert_int_equal(textfile_read("file", 0, text, sizeof(text)), -EAGAIN);
    assert_int_equal(write(writer, "abc", 3), 3);
    assert_int_equal(textfile_read("file", 0, text, sizeof(text)), 3);
    assert_int_equal(close(writer), 0);
}

static void test_short_reads_are_joined(void **)
{
    char text[8];
    int ends[2];

    assert_int_equal(socketpair(AF_UNIX, SOCK_SEQPACKET, 0, ends), 0);
    assert_int_equal(write(ends[1], "ab", 2), 2);
    assert_int_equal(write(ends[1], "cd", 2), 2);
    assert_int_equal(close(ends[1]), 0);
    assert_int_equal(textfile_read_fd(ends[0], text, sizeof(text)), 4);
    assert_string_equal(text, "abcd");
    assert_int_equal(close(ends[0]), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_DIRECTORY(test_the_content_is_returned_unchanged_with_its_length),
        IN_DIRECTORY(test_a_long_file_fills_the_array),
        IN_DIRECTORY(test_an_error_leaves_an_empty_string),
        IN_DIRECTORY(test_a_link_is_followed_unless_the_caller_forbids_it),
        IN_DIRECTORY(test_a_pipe_never_blocks),
        IN_DIRECTORY(test_short_reads_are_joined),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
