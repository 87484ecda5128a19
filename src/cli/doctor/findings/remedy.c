// SPDX-License-Identifier: MIT
#include "findings/remedy.h"

#include "facts/systemd.h"

#include <string.h>

struct advice_text doctor_quote(const struct doctor *doctor, struct advice_command command)
{
    return advice_quote(doctor->status, command, ADVICE_HERE);
}

void doctor_remedy_sudo(const struct doctor *doctor, struct doctor_line *line)
{
    struct advice_command command = RUN_DOCTOR;

    command.needs_sudo = true;
    doctor_remedy(line, "Run %s", doctor_quote(doctor, command).text);
}

struct advice_text doctor_advise_start(const struct doctor *doctor)
{
    if (doctor->status->container || !doctor->status->lacks_units)
        return advice_start(doctor->status, ADVICE_HERE);
    return advice_format("run %s", doctor_quote(doctor, RUN_DAEMON(nullptr)).text);
}

struct advice_text doctor_advise_restart(const struct doctor *doctor)
{
    return advice_restart(doctor->status, ADVICE_HERE);
}

bool doctor_can_migrate(const struct doctor *doctor, const char *program)
{
    return strcmp(program, "keepalived") == 0 && doctor_has_systemd(doctor);
}

void doctor_remedy_migrate(const struct doctor *doctor, struct doctor_line *line)
{
    const struct advice_text steps = advice_migrate(doctor->status);

    if (snapshot_is_migrating(doctor->status, nullptr))
        doctor_remedy(line, "Continue the migration: %s", steps.text);
    else
        doctor_remedy(line, "To replace keepalived, %s", steps.text);
}

/* The unit that contains the process is no substitute: ucarp's may be networking.service. */
struct advice_text doctor_advise_disable(const struct doctor *doctor, const char *program)
{
    const char *unit =
        strcmp(program, "keepalived") == 0 ? doctor_keepalived_unit(doctor) : program;

    if (doctor->status->container || !doctor_has_unit(doctor, unit))
        return advice_format("stop and disable %s", program);
    return advice_format("run 'systemctl disable --now %s'", unit);
}

struct advice_text doctor_advise_setting(const struct doctor *doctor, const char *key,
                                         const char *variable, const char *value)
{
    if (doctor->status->environment)
        return advice_format("%s=%s", variable, value);
    return advice_format("%s = \"%s\" in the %s section", key, value,
                         doctor->conf.pool_count > 0 ? "vip or pool" : "vip");
}

void doctor_say_no_systemd_reply(const struct doctor *doctor, const char *unit,
                                 struct doctor_line *line)
{
    doctor_say(line, DOCTOR_SKIP, "systemd did not reply to a query about %s", unit);
    if (doctor->lacks_root)
        doctor_remedy_sudo(doctor, line);
}
