// SPDX-License-Identifier: MIT
#include <fcntl.h>
#include <linux/sockios.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cmocka.h>

#include "ipc/archive.h"
#include "launch/launch.h"
#include "log/log.h"
#include "state/state.h"

#include "skip.h"

#define PATIENCE_MS (-1) /* until it has ended, however slow the disk is */

struct place {
    char root[64];
    char path[96];
    int directory;
};

/* A state process, and the engine's end of its socket. */
struct run {
    struct launch_process process;
    int fd;
};

static int set_up(void **state)
{
    struct place *place = calloc(1, sizeof *place);

    assert_non_null(place);
    (void)snprintf(place->root, sizeof place->root, "/tmp/vg-events-XXXXXX");
    assert_non_null(mkdtemp(place->root));
    (void)snprintf(place->path, sizeof place->path, "%s/" ARCHIVE_FILE, place->root);
    place->directory = open(place->root, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    assert_true(place->directory >= 0);
    log_open("test", LOG_LEVEL_ERROR);
    *state = place;
    return 0;
}

static int tear_down(void **state)
{
    struct place *place = *state;

    (void)close(place->directory);
    (void)unlink(place->path);
    (void)rmdir(place->path);
    (void)rmdir(place->root);
    free(place);
    return 0;
}

static struct run start(const struct place *place)
{
    struct run run;
    int ends[2];

    assert_int_equal(socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends), 0);
    const struct state_setup setup = {place->root, "t", place->directory, ends[1], -1, -1,
                                      true,        {}};
    const int result = launch_fork(&run.process);
    if (result == 0) {
        launch_close_others((const int[]){place->directory, ends[1]}, 2);
        _exit(state_main(&setup));
    }
    assert_int_equal(result, 1);
    (void)close(ends[1]);
    run.fd = ends[0];
    return run;
}

/* As the engine ends. */
static void stop_process(struct run *run)
{
    struct launch_end end;

    (void)close(run->fd);
    assert_true(launch_reap(&run->process, PATIENCE_MS, &end));
    assert_int_equal(end.code, 0);
}

/* {"n": "000"}, the smallest event with a number. */
static void tell(const struct run *run, unsigned number)
{
    struct ipc_event event = {.type = IPC_STATE_EVENT, .length = 7};

    (void)snprintf(event.bytes, sizeof event.bytes, "\x81\xa1n\xa3%03u", number);
    assert_int_equal(send(run->fd, &event, ipc_length(&event), 0), ipc_length(&event));
}

/* The number of the next event of an earlier run, -1: the process has ended. */
static int hear(const struct run *run)
{
    struct ipc_event event = {};

    return recv(run->fd, &event, sizeof event, 0) <= 0 ? -1
                                                       : (int)strtol(event.bytes + 4, nullptr, 10);
}

static void write_run(const struct place *place, unsigned first, unsigned last)
{
    struct run run = start(place);

    for (unsigned n = first; n <= last; n++)
        tell(&run, n);
    stop_process(&run);
}

static void assert_recalled(const struct place *place, const int *numbers, size_t count)
{
    struct run run = start(place);

    assert_int_equal(shutdown(run.fd, SHUT_WR), 0); /* there are no new ones */
    for (size_t i = 0; i < count; i++)
        assert_int_equal(hear(&run), numbers[i]);
    assert_int_equal(hear(&run), -1);
    stop_process(&run);
}

static void test_events_outlive_the_daemon_in_their_order(void **state)
{
    const struct place *place = *state;
    static const int all[] = {1, 2, 3, 4, 5};

    write_run(place, 1, 3);
    write_run(place, 4, 5);
    assert_recalled(place, all, 5);
}

static void test_a_burst_is_kept_as_a_whole(void **state)
{
    const struct place *place = *state;
    static int all[150];

    for (int i = 0; i < 150; i++)
        all[i] = i + 1;
    write_run(place, 1, 150);
    assert_recalled(place, all, 150);
}

/* The kernel tells the reader of its end before it has the engine's last events. */
static void test_an_engine_that_dies_unread_loses_nothing(void **state)
{
    const struct place *place = *state;
    static const int all[] = {1, 2, 3, 4, 5, 6};
    int unread = 1;
    struct run run;

    write_run(place, 1, 3);
    run = start(place);
    assert_int_equal(recv(run.fd, &(char){}, 1, MSG_PEEK), 1);
    tell(&run, 4);
    while (unread > 0)
        assert_int_equal(ioctl(run.fd, SIOCOUTQ, &unread), 0);
    tell(&run, 5); /* while it writes, or rests */
    tell(&run, 6);
    stop_process(&run);
    assert_recalled(place, all, 6);
}

/* A daemon is there again before what its former run told is on the disk. */
static void test_the_next_run_waits_until_the_last_one_is_written(void **state)
{
    const struct place *place = *state;
    static const int all[] = {1, 2, 3};
    int unread = 1;

    write_run(place, 1, 1);
    struct run former = start(place);
    assert_int_equal(hear(&former), 1); /* it has the file */
    struct run next = start(place);
    tell(&next, 3);
    for (int ms = 0; ms < 300 && unread > 0; ms++) {
        assert_int_equal(usleep(1000), 0);
        assert_int_equal(ioctl(next.fd, SIOCOUTQ, &unread), 0);
    }
    assert_int_not_equal(unread, 0);
    tell(&former, 2);
    stop_process(&former);
    stop_process(&next);
    assert_recalled(place, all, 3);
}

/* A slot is written again from the start; what a power cut leaves of it is half of it. */
static void test_half_a_slot_and_garbage_cost_no_other_event(void **state)
{
    const struct place *place = *state;
    static const int rest[] = {1, 3, 5, 6};
    static const char junk[] = "garbage";
    static char nothing[ARCHIVE_SLOT_BYTES / 2];
    int file;

    write_run(place, 1, 5);
    file = open(place->path, O_WRONLY | O_CLOEXEC);
    assert_true(file >= 0);
    assert_int_equal(pwrite(file, junk, sizeof junk, 2 * ARCHIVE_SLOT_BYTES + 34), sizeof junk);
    assert_int_equal(pwrite(file, nothing, sizeof nothing, 4 * ARCHIVE_SLOT_BYTES), sizeof nothing);
    assert_int_equal(pwrite(file, junk, sizeof junk, 1000 * ARCHIVE_SLOT_BYTES), sizeof junk);
    (void)close(file);
    write_run(place, 6, 6);
    assert_recalled(place, rest, 4);
}

static void test_a_file_of_something_else_is_written_over(void **state)
{
    const struct place *place = *state;
    static const int one[] = {7};
    const int file = open(place->path, O_WRONLY | O_CREAT | O_CLOEXEC, 0644);

    for (unsigned i = 0; i < 1000; i++)
        assert_int_equal(write(file, "not an event\n", 13), 13);
    (void)close(file);
    write_run(place, 7, 7);
    assert_recalled(place, one, 1);
}

/* What is no event would spoil each later `vipgossip events`. */
static void test_what_is_no_event_is_not_kept(void **state)
{
    const struct place *place = *state;
    static const int one[] = {8};
    struct run run = start(place);

    assert_int_equal(
        ipc_send(run.fd, &(struct ipc_event){IPC_STATE_EVENT, 5, "\xdd\xff\xff\xff\xff"}), 0);
    tell(&run, 8);
    stop_process(&run);
    assert_recalled(place, one, 1);
}

static void test_without_a_file_events_are_dropped(void **state)
{
    const struct place *place = *state;
    struct run run;

    assert_int_equal(mkdir(place->path, 0755), 0);
    run = start(place);
    tell(&run, 1);
    assert_int_equal(shutdown(run.fd, SHUT_WR), 0);
    assert_int_equal(hear(&run), -1);
    stop_process(&run);
}

/* The limit makes the disk full for this file. */
static void test_a_full_disk_loses_what_was_told_last_and_no_more(void **state)
{
    const struct place *place = *state;
    static const int two[] = {1, 2};
    const struct rlimit limit = {.rlim_cur = 3 * ARCHIVE_SLOT_BYTES, .rlim_max = RLIM_INFINITY};
    struct rlimit former;

    (void)signal(SIGXFSZ, SIG_IGN);
    assert_int_equal(getrlimit(RLIMIT_FSIZE, &former), 0);
    if (setrlimit(RLIMIT_FSIZE, &limit) < 0)
        SKIP_BECAUSE("the size of files has a hard limit");
    write_run(place, 1, 4);
    assert_int_equal(setrlimit(RLIMIT_FSIZE, &former), 0);
    assert_recalled(place, two, 2);
}

static void test_only_flat_maps_are_events(void **)
{
    static const struct {
        const char *bytes;
        size_t length;
        bool is_event;
    } cases[] = {
        {"\x80", 1, true},
        {"\x81\xa1k\xc0", 4, true},
        {"\x81\xa1k\xc3", 4, true},
        {"\x81\xa1k\x07", 4, true},
        {"\x81\xa1k\xcd\x01\x02", 6, true},
        {"\x81\xa1k\xd9\x01v", 6, true},
        {"\x81\xa1k\xda\x00\x01v", 7, true},
        {"", 0, false},
        {"\x81\xa1k", 3, false},         /* no value */
        {"\x81\xa1k\xa5v", 5, false},    /* a string that is cut short */
        {"\x81\xa1k\xcd\x01", 5, false}, /* a number likewise */
        {"\x81\xa1k\xc0\xc0", 5, false}, /* more than a map */
        {"\x81\x01\xc0", 3, false},      /* a key that is no string */
        {"\x81\xa1k\x80", 4, false},     /* a map in it */
        {"\x81\xa1k\xdd\xff\xff\xff\xff", 8, false},
        {"\xa1k", 2, false},
    };

    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++)
        assert_int_equal(archive_is_event(cases[i].bytes, cases[i].length), cases[i].is_event);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_only_flat_maps_are_events),
        cmocka_unit_test_setup_teardown(test_events_outlive_the_daemon_in_their_order, set_up,
                                        tear_down),
        cmocka_unit_test_setup_teardown(test_a_burst_is_kept_as_a_whole, set_up, tear_down),
        cmocka_unit_test_setup_teardown(test_an_engine_that_dies_unread_loses_nothing, set_up,
                                        tear_down),
        cmocka_unit_test_setup_teardown(test_the_next_run_waits_until_the_last_one_is_written,
                                        set_up, tear_down),
        cmocka_unit_test_setup_teardown(test_half_a_slot_and_garbage_cost_no_other_event, set_up,
                                        tear_down),
        cmocka_unit_test_setup_teardown(test_a_file_of_something_else_is_written_over, set_up,
                                        tear_down),
        cmocka_unit_test_setup_teardown(test_what_is_no_event_is_not_kept, set_up, tear_down),
        cmocka_unit_test_setup_teardown(test_without_a_file_events_are_dropped, set_up, tear_down),
        cmocka_unit_test_setup_teardown(test_a_full_disk_loses_what_was_told_last_and_no_more,
                                        set_up, tear_down),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
