// SPDX-License-Identifier: MIT
/* Finds out what vipgossipd waits for while its host boots. systemd begins to start a unit once no
 * unit in its After= has a job left. */
#include "facts/model.h"

#include "text/buffer.h"

#include <string.h>

#define CHAIN_MAX 16 /* a longer chain of waiting units is not followed */
#define WAITS_FOR "vipgossipd has not started yet: it waits for "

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
    struct wait ret = {};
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

static bool is_answered_elsewhere(const struct doctor *doctor, const struct conf_vip *vip)
{
    for (unsigned i = 0; i < doctor->scan.answer_count; i++)
        if (doctor_find_vip(doctor, &doctor->conf.addresses[doctor->scan.answers[i].address]) ==
            vip)
            return true;
    return false;
}

/* The boot order keeps a preferred node from taking a VIP before its service has started. Ending
 * the wait can therefore cause an outage, and gains nothing while other hosts have the VIPs. */
static const char *advise_way_out(const struct doctor *doctor)
{
    EACH_CONF_VIP (vip, doctor)
        if (!is_answered_elsewhere(doctor, vip))
            return ". If no other host serves the VIP, and your service is ready on this host, end "
                   "the wait with 'systemctl stop " UNIT_BOOT_ORDER "'";
    return "";
}

bool doctor_say_boot_wait(const struct doctor *doctor, struct doctor_line *line)
{
    if (!doctor_has_systemd(doctor))
        return false;
    const struct wait wait = find_wait(doctor, UNIT_DAEMON);

    if (wait.first.text[0] == '\0')
        return false;
    if (strcmp(wait.first.text, UNIT_BOOT_ORDER) == 0) {
        const struct wait order = find_wait(doctor, UNIT_BOOT_ORDER);

        /* A boot order that waits for no unit is running its sleep. */
        doctor_say(line, DOCTOR_WARN, WAITS_FOR "%s, as keepalived did (see " UNIT_BOOT_ORDER ")",
                   order.all[0] != '\0' ? order.all : "the end of a startup delay");
    } else {
        doctor_say(line, DOCTOR_WARN, WAITS_FOR "%s", wait.all);
    }
    /* Stopping the boot order does not help while vipgossipd waits for another unit too. */
    doctor_remedy(line,
                  "To see what delays the boot, run 'systemctl status %s'; vipgossipd starts by "
                  "itself when the wait is over%s",
                  advice_quote_unit(find_cause(doctor, wait.first).text).text,
                  strcmp(wait.all, UNIT_BOOT_ORDER) == 0 ? advise_way_out(doctor) : "");
    return true;
}
