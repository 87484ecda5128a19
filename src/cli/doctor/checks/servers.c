// SPDX-License-Identifier: MIT
#include "checks/servers.h"

#include "facts/cluster.h"
#include "servers/review.h"

#include <string.h>

static void report(void *arg, const char *problem, const char *remedy)
{
    struct doctor_line *line = arg;

    /* Each process of a server that has forked gives the same finding. */
    if (strcasestr(line->remedy, remedy) != nullptr)
        return;
    doctor_say(line, DOCTOR_WARN, "%s", problem);
    doctor_remedy(line, "%s", remedy);
}

void doctor_servers(const struct doctor *doctor, struct doctor_line *line)
{
    struct review review = {.root = doctor->root,
                            .conf = &doctor->conf,
                            .host = &doctor->host,
                            .is_environment = doctor->status->environment,
                            .report = report,
                            .arg = line};

    for (unsigned i = 0; i < doctor->conf.vip_count; i++)
        if (doctor_is_candidate(doctor, &doctor->conf.vips[i]))
            review.vips |= UINT32_C(1) << i;
    dnsmasq_review(&review);
    ntpd_review(&review);
    doctor_say(line, DOCTOR_OK, "no dnsmasq or ntpd was found that needs another setting");
}
