// SPDX-License-Identifier: MIT
#include "result_notes.h"

#include "conf/circular.h"
#include "servers/review.h"

static void note_circular_checks(struct notes *notes, const struct conf *conf)
{
    struct conf_circular circular;

    for (unsigned i = 0; i < conf->check_count; i++)
        if (conf_circular_find(conf, &conf->checks[i], &circular))
            note_add(notes, REVIEW_OF(nullptr), "%s; %s.", circular.problem, circular.remedy);
}

static void note_finding(void *arg, const char *problem, const char *remedy)
{
    note_add(arg, REVIEW_OF(nullptr), "%s. %s.", problem, remedy);
}

static bool is_on_a_vips_link(const struct host *host, const struct conf *conf)
{
    for (unsigned i = 0; i < conf->address_count; i++)
        if (local_find_route(&conf->addresses[i], host->routes, host->route_count) != nullptr)
            return true;
    return false;
}

void result_notes_add(struct notes *notes, const struct conf *conf, bool is_local)
{
    struct host host;

    note_circular_checks(notes, conf);
    if (host_read(&host) < 0)
        return;
    const struct review review = {.root = "",
                                  .conf = conf,
                                  .host = &host,
                                  .vips = conf_vips(conf),
                                  .report = note_finding,
                                  .arg = notes};

    dnsmasq_review(&review);
    /* Unlike a DHCP range, an ntpd does not show that a copied file is meant for this host. */
    if (is_local || is_on_a_vips_link(&host, conf))
        ntpd_review(&review);
    host_deinit(&host);
}
