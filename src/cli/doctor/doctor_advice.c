// SPDX-License-Identifier: MIT
/*
 * Remedies that depend on how the daemon is deployed. These add to status/advice.h what only the
 * doctor needs, since it also works while no daemon runs.
 */
#include "doctor.h"

#include <stdio.h>
#include <stdlib.h>

json_t *doctor_guess_deployment(const struct doctor *doctor)
{
    const bool is_environment = doctor->file == NULL;
    const bool is_container = !doctor_exists(doctor, "/run/systemd/system") &&
                              (is_environment || getenv("container") != NULL ||
                               doctor_find_process(doctor, "vipgossipd") == 1);

    return json_pack("{s:b, s:b}", "environment", is_environment, "container", is_container);
}

const json_t *doctor_deployment(const struct doctor *doctor)
{
    return doctor->facts != NULL ? doctor->facts : doctor->guessed_deployment;
}

bool doctor_is_container(const struct doctor *doctor)
{
    return advice_is_container(doctor_deployment(doctor));
}

bool doctor_is_environment(const struct doctor *doctor)
{
    return advice_is_environment(doctor_deployment(doctor));
}

struct advice_text doctor_advise_start(const struct doctor *doctor)
{
    char unit[DOCTOR_FILE_MAX];

    if (doctor_is_container(doctor) || doctor_read_unit(doctor, unit, sizeof(unit)))
        return advice_start(doctor_deployment(doctor), "this host");
    return (struct advice_text){"run 'vipgossipd'"};
}

struct advice_text doctor_advise_restart(const struct doctor *doctor)
{
    return advice_restart(doctor_deployment(doctor), "this host");
}

struct advice_text doctor_advise_apply(const struct doctor *doctor)
{
    return advice_apply(doctor_deployment(doctor), "this host");
}

struct advice_text doctor_advise_disable(const struct doctor *doctor, const char *program)
{
    struct advice_text ret;

    if (doctor_is_container(doctor))
        (void)snprintf(ret.text, sizeof(ret.text), "stop and disable %s", program);
    else
        (void)snprintf(ret.text, sizeof(ret.text), "run 'systemctl disable --now %s'", program);
    return ret;
}

struct advice_text doctor_advise_setting(const struct doctor *doctor, struct doctor_setting setting)
{
    struct advice_text ret;

    if (doctor_is_environment(doctor))
        (void)snprintf(ret.text, sizeof(ret.text), "%s=%s", setting.variable, setting.value);
    else
        (void)snprintf(ret.text, sizeof(ret.text), "%s = \"%s\" in the vip section", setting.key,
                       setting.value);
    return ret;
}
