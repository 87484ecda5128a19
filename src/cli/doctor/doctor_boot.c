// SPDX-License-Identifier: MIT
/* Finds out what vipgossipd waits for while its host boots. systemd begins to start a unit once no
 * unit in its After= has a job left. */
#include "doctor.h"

#include "text/buffer.h"

#include <stdio.h>
#include <string.h>

#define CHAIN_MAX 16 /* a longer chain of waiting units is not followed */

struct wait {
    struct unit_word first; /* "" if the unit waits for no other */
    char all[512];
};

static bool has_job(const struct doctor *doctor, const char *name)
{
    const struct unit unit = doctor_show_unit(doctor, name);
    const bool ret = unit_has_job(&unit);

    unit_free(unit);
    return ret;
}

/* Lists the units that keep this one from starting. */
static struct wait find_wait(const struct doctor *doctor, const char *name)
{
    const struct unit unit = doctor_show_unit(doctor, name);
    const bool is_queued = unit_has_job(&unit) && !unit_is_up(&unit);
    struct wait ret = {0};
    struct unit_word before;

    EACH_UNIT_WORD (before, is_queued ? unit_get(&unit, "After") : "") {
        if (!has_job(doctor, before.text))
            continue;
        if (ret.first.text[0] == '\0' || strcmp(before.text, UNIT_BOOT_ORDER) == 0)
            ret.first = before;
        (void)buffer_append_or_mark(ret.all, sizeof(ret.all), "%s%s",
                                    buffer_separator(ret.all, ", "), before.text);
    }
    unit_free(unit);
    return ret;
}

/* Follows the waiting units to one that is starting. */
static struct unit_word find_cause(const struct doctor *doctor, struct unit_word name)
{
    for (unsigned depth = 0; depth < CHAIN_MAX; depth++) {
        const struct wait wait = find_wait(doctor, name.text);

        if (wait.first.text[0] == '\0')
            break;
        name = wait.first;
    }
    return name;
}

bool doctor_say_boot_wait(const struct doctor *doctor, struct doctor_line *line)
{
    if (!doctor_has_systemd(doctor))
        return false;
    struct wait wait = find_wait(doctor, UNIT_DAEMON);
    const bool is_migrated = strcmp(wait.first.text, UNIT_BOOT_ORDER) == 0;

    if (is_migrated)
        wait = find_wait(doctor, UNIT_BOOT_ORDER);
    if (wait.first.text[0] == '\0')
        return false;
    const struct unit_word cause = find_cause(doctor, wait.first);

    doctor_say(line, DOCTOR_WARN, "vipgossipd has not started yet: it waits for %s%s", wait.all,
               is_migrated ? ", as keepalived did (see " UNIT_BOOT_ORDER ")" : "");
    doctor_remedy(line,
                  "To see what delays the boot, run 'systemctl status %s'; vipgossipd starts by "
                  "itself when the wait is over",
                  advice_quote_unit(cause.text).text);
    return true;
}
