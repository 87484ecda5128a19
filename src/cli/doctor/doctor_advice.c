// SPDX-License-Identifier: MIT
/*
 * Remedies that depend on how the daemon is deployed. These add to status/advice.h what only the
 * doctor needs, since it also works while no daemon runs.
 */
#include "doctor.h"

#include <stdio.h>
#include <stdlib.h>

void doctor_guess_deployment(struct doctor *doctor)
{
    struct snapshot *ret = doctor->status;

    ret->socket = doctor->socket;
    ret->config_file = doctor->file;
    ret->environment = doctor->file == NULL;
    ret->container = !doctor_exists(doctor, "/run/systemd/system") &&
                     (ret->environment || getenv("container") != NULL ||
                      doctor_find_process(doctor, "vipgossipd") == 1);
}

struct advice_text doctor_advise_start(const struct doctor *doctor)
{
    char unit[DOCTOR_FILE_MAX];

    if (doctor->status->container || doctor_read_unit(doctor, unit, sizeof(unit)))
        return advice_start(doctor->status, "this host");
    return (struct advice_text){"run 'vipgossipd'"};
}

struct advice_text doctor_advise_restart(const struct doctor *doctor)
{
    return advice_restart(doctor->status, "this host");
}

struct advice_text doctor_advise_apply(const struct doctor *doctor)
{
    return advice_apply(doctor->status, "this host");
}

struct advice_text doctor_advise_disable(const struct doctor *doctor, const char *program)
{
    struct advice_text ret;

    if (doctor->status->container)
        (void)snprintf(ret.text, sizeof(ret.text), "stop and disable %s", program);
    else
        (void)snprintf(ret.text, sizeof(ret.text), "run 'systemctl disable --now %s'", program);
    return ret;
}

struct advice_text doctor_advise_setting(const struct doctor *doctor, struct doctor_setting setting)
{
    struct advice_text ret;

    if (doctor->status->environment)
        (void)snprintf(ret.text, sizeof(ret.text), "%s=%s", setting.variable, setting.value);
    else
        (void)snprintf(ret.text, sizeof(ret.text), "%s = \"%s\" in the vip section", setting.key,
                       setting.value);
    return ret;
}
