// SPDX-License-Identifier: MIT
#include "watcher.h"

#include "unit_file.h"

#include "shared/invocation.h"
#include "shared/unit.h"
#include "text/buffer.h"

#include <errno.h>
#include <limits.h>
#include <string.h>
#include <unistd.h>

static const struct unit_file file = {"vipgossip-migrate.service", UNIT_DAEMON};

static bool is_running(const struct migration *self)
{
    return RUN(self, "systemctl", "--quiet", "is-active", file.name);
}

bool watcher_exists(const struct migration *self)
{
    return unit_file_exists(&file) || is_running(self);
}

static bool write_unit(FILE *err)
{
    char program[PATH_MAX] = "";
    char text[3 * PATH_MAX] =
        "# Written by 'vipgossip migrate', which deletes this file when the migration ends.\n"
        "[Unit]\n"
        "Description=vipgossip migration watcher\n"
        "Documentation=man:vipgossip(8)\n"
        "After=" UNIT_DAEMON "\n"
        "CollectMode=inactive-or-failed\n"
        "\n"
        "[Service]\n"
        "ExecStart=\"";

    if (readlink("/proc/self/exe", program, sizeof(program) - 1) < 0)
        return CLI_FAIL(false, err, "cannot read /proc/self/exe: %s", strerror(errno));
    /* A single % would begin a specifier of systemd. */
    for (const char *at = program; *at != '\0'; at++)
        (void)buffer_append(text, sizeof(text), "%c%s", *at, *at == '%' ? "%" : "");
    (void)buffer_append(text, sizeof(text), "\" migrate watch\n");
    return unit_file_add(&file, text, err);
}

bool watcher_start(const struct migration *self)
{
    return is_running(self) || ((unit_file_exists(&file) || write_unit(self->err)) &&
                                RUN(self, "systemctl", "start", file.name));
}

void watcher_retire(const struct migration *self)
{
    (void)unit_file_remove(&file, self->err);
}

void watcher_stop(const struct migration *self)
{
    if (is_running(self))
        (void)RUN(self, "systemctl", "stop", file.name);
    watcher_retire(self);
}
