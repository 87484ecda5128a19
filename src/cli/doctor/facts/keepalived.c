// SPDX-License-Identifier: MIT
#include "facts/keepalived.h"

#include "facts/processes.h"
#include "facts/systemd.h"
#include "import/daemons.h"
#include "import/survey.h"

#include <libgen.h>

bool doctor_keepalived_only_balances(const struct doctor *doctor)
{
    struct daemon_options options;

    if (!doctor->has_conf)
        return false;
    daemons_read_options(doctor->root, doctor_find_process(doctor, "keepalived"), &options);
    const struct survey survey = survey_keepalived(&options, &doctor->conf);

    return survey.balances && !survey.may_hold_vip;
}

const struct conf_address *doctor_find_keepalived_file(const struct doctor *doctor,
                                                       char ret_path[static DOCTOR_PATH_MAX])
{
    struct daemon_options options;

    /* The search below would also find the VIP in a virtual_server section. That is no conflict,
     * because keepalived adds only the addresses of a vrrp_instance to the host. */
    if (doctor_keepalived_only_balances(doctor))
        return nullptr;
    daemons_read_options(doctor->root, 0, &options);
    const char *directory = dirname(options.file);

    for (unsigned i = 0; doctor->has_conf && i < doctor->conf.address_count; i++) {
        const struct conf_address *address = &doctor->conf.addresses[i];

        /* Whatever the default is, -f or an include may name a file in the usual directory. */
        if (doctor_mentions(doctor, directory, CONF_ADDRESS_STRING(address), ret_path) ||
            doctor_mentions(doctor, "/etc/keepalived", CONF_ADDRESS_STRING(address), ret_path))
            return address;
    }
    return nullptr;
}

bool doctor_has_keepalived_setup(const struct doctor *doctor)
{
    char path[DOCTOR_PATH_MAX];

    return doctor_has_systemd(doctor) && doctor_find_keepalived_file(doctor, path) != nullptr;
}
