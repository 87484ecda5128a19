// SPDX-License-Identifier: MIT
#include "boot.h"

#include "run_dir.h"

#include "common/number.h"
#include "log/log.h"
#include "text/textfile.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

/* The note is this header, the result of boot_begin(), and the boot id. */
#define HEADER   "vipgossip-boot 1 "
#define NOTE_MAX (sizeof(HEADER) + 32 + BOOT_ID_BYTES)

/* Returns false if the note is damaged. Otherwise `ret_boot_id` points into `text`. */
static bool parse_note(char *text, uint64_t *ret_booted_ns, const char **ret_boot_id)
{
    char *end = strchr(text, '\n');

    if (strncmp(text, HEADER, strlen(HEADER)) != 0 || end == nullptr)
        return false;
    *end = '\0';
    const char *rest = text + strlen(HEADER);
    const size_t digits = number_scan(rest, 10, ret_booted_ns);

    if (digits == 0 || rest[digits] != ' ')
        return false;
    *ret_boot_id = rest + digits + 1;
    return true;
}

/* Outside a container, only a reboot empties the runtime directory. */
static bool has_surely_booted(const struct boot_signs *signs)
{
    return signs->has_new_run_dir && !signs->is_in_container;
}

static uint64_t find_boot(const char *path, const struct boot_signs *signs)
{
    char text[NOTE_MAX];
    const ssize_t length = textfile_read(path, O_NOFOLLOW, text, sizeof(text));
    const char *boot_id = nullptr;
    uint64_t booted_ns = 0;

    if (length == -ENOENT || length == -ENOTDIR)
        return 0;
    if (!parse_note(text, &booted_ns, &boot_id))
        return signs->has_new_run_dir ? signs->now_ns : 0;
    /* In a system container, the unit's sandbox shows the boot id of the container's host. */
    if (has_surely_booted(signs))
        return signs->now_ns;
    if (strcmp(boot_id, signs->boot_id) == 0 && booted_ns <= signs->now_ns)
        return booted_ns;
    return signs->now_ns;
}

uint64_t boot_begin(const char *state_dir, const struct boot_signs *signs)
{
    char path[CONF_PATH_MAX + 16];
    char text[NOTE_MAX];

    (void)snprintf(path, sizeof(path), "%s/" CONF_BOOT_NOTE, state_dir);
    const uint64_t booted_ns = find_boot(path, signs);

    (void)snprintf(text, sizeof(text), HEADER "%" PRIu64 " %s\n", booted_ns, signs->boot_id);
    const int error = note_write(path, text);

    if (error == 0)
        return booted_ns;
    log_notice("cannot write %s: %s; this node may not wait after a reboot", path,
               strerror(-error));
    /* An old note that remains must not turn every restart into a boot. */
    return booted_ns != signs->now_ns || has_surely_booted(signs) ? booted_ns : 0;
}
