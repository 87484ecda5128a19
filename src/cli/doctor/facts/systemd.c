// SPDX-License-Identifier: MIT
#include "facts/systemd.h"

#include "facts/files.h"
#include "host/installed.h"
#include "import/daemons.h"
#include "text/buffer.h"

#include <stdio.h>
#include <string.h>

#define CHAIN_MAX 16 /* a longer chain of waiting units is not followed */

void doctor_ask_for_unit_files(struct doctor *doctor)
{
    const struct unit unit = doctor_show_unit(doctor, UNIT_DAEMON);

    (void)snprintf(doctor->unit_file, sizeof(doctor->unit_file), "%s",
                   unit_get(&unit, "FragmentPath"));
    (void)snprintf(doctor->drop_ins, sizeof(doctor->drop_ins), "%s",
                   unit_get(&unit, "DropInPaths"));
    unit_free(unit);
}

bool doctor_read_unit(const struct doctor *doctor, char *text, size_t size)
{
    const char *path =
        doctor->unit_file[0] != '\0' ? doctor->unit_file : installed_find_unit(doctor->root);

    text[0] = '\0';
    return path != nullptr && doctor_read(doctor, text, size, "%s", path);
}

bool doctor_has_systemd(const struct doctor *doctor)
{
    return installed_has_systemd(doctor->root);
}

/* Older hosts keep /bin apart from /usr/bin. */
static struct doctor_path find_systemctl(const struct doctor *doctor)
{
    return doctor_locate(doctor, doctor_exists(doctor, "/usr/bin/systemctl") ? "/usr/bin/systemctl"
                                                                             : "/bin/systemctl");
}

struct unit doctor_show_unit(const struct doctor *doctor, const char *name)
{
    return doctor_has_systemd(doctor) ? unit_show_with(find_systemctl(doctor).text, name)
                                      : (struct unit){};
}

bool doctor_has_unit(const struct doctor *doctor, const char *name)
{
    const struct unit unit = doctor_show_unit(doctor, name);
    const bool ret = unit_has(&unit, "LoadState", "loaded") || unit_is_up(&unit);

    unit_free(unit);
    return ret;
}

enum doctor_install doctor_install_of(const struct unit *unit)
{
    if (unit->properties == nullptr)
        return INSTALL_UNKNOWN;
    if (unit_has(unit, "LoadState", "not-found"))
        return INSTALL_MISSING;
    if (unit_has(unit, "LoadState", "masked"))
        return INSTALL_MASKED;
    return unit_has(unit, "UnitFileState", "enabled") ? INSTALL_ENABLED : INSTALL_DISABLED;
}

enum doctor_install doctor_find_install(const struct doctor *doctor, const char *name)
{
    const struct unit unit = doctor_show_unit(doctor, name);
    const enum doctor_install ret = doctor_install_of(&unit);

    unit_free(unit);
    return ret;
}

const char *doctor_keepalived_unit(const struct doctor *doctor)
{
    return doctor_has_systemd(doctor) ? daemons_choose_unit(find_systemctl(doctor).text)
                                      : UNIT_KEEPALIVED;
}

static bool has_job(const struct doctor *doctor, const char *name)
{
    const struct unit unit = doctor_show_unit(doctor, name);
    const bool ret = unit_has_job(&unit);

    unit_free(unit);
    return ret;
}

/* systemd begins to start a unit once no unit in its After= has a job left. */
struct doctor_wait doctor_find_wait(const struct doctor *doctor, const char *name)
{
    const struct unit unit = doctor_show_unit(doctor, name);
    const bool is_queued = unit_has_job(&unit) && !unit_is_up(&unit);
    struct doctor_wait ret = {};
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

struct unit_word doctor_find_wait_cause(const struct doctor *doctor, struct unit_word name)
{
    for (unsigned depth = 0; depth < CHAIN_MAX; depth++) {
        const struct doctor_wait wait = doctor_find_wait(doctor, name.text);

        if (wait.first.text[0] == '\0')
            break;
        name = wait.first;
    }
    return name;
}
