// SPDX-License-Identifier: MIT
#include "events/stored.h"
#include "ipc/archive.h"
#include "shared/json_field.h"

#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

static int number_at(const json_t *events, size_t index)
{
    return atoi(json_field_text_or(json_array_get(events, index), "n", "-1"));
}

/* More than the file holds, so that it has begun anew. */
static void test_what_a_daemon_has_kept_is_read_in_its_order(void **)
{
    char directory[] = "/tmp/vg-kept-XXXXXX";
    char path[64];
    struct archive_slot slot;
    json_t *events;
    int file;

    assert_non_null(mkdtemp(directory));
    events = stored_events(directory);
    assert_int_equal(json_array_size(events), 0);
    json_decref(events);
    (void)snprintf(path, sizeof path, "%s/" ARCHIVE_FILE, directory);
    file = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    assert_true(file >= 0);
    for (unsigned n = 1; n <= ARCHIVE_SLOTS + 100; n++) {
        char event[12];

        (void)snprintf(event, sizeof event, "\x81\xa1n\xa4%04u", n);
        archive_fill(&slot, n, event, 8);
        assert_int_equal(pwrite(file, &slot, sizeof slot, (off_t)(n % ARCHIVE_SLOTS) * 1024), 1024);
    }
    (void)close(file);
    events = stored_events(directory);
    assert_int_equal(json_array_size(events), ARCHIVE_SLOTS);
    assert_int_equal(number_at(events, 0), 101);
    assert_int_equal(number_at(events, ARCHIVE_SLOTS - 1), ARCHIVE_SLOTS + 100);
    json_decref(events);
    (void)unlink(path);
    (void)rmdir(directory);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_what_a_daemon_has_kept_is_read_in_its_order),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
