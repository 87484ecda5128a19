// SPDX-License-Identifier: MIT
/* Finds each dnsmasq of this host, and reviews its services. */
#include "dnsmasq.h"

#include "servers/running.h"

const struct kernel_address *dnsmasq_find_own(const struct review *review,
                                              const struct conf_address *address)
{
    for (size_t i = 0; i < review->host->address_count; i++) {
        const struct kernel_address *own = &review->host->addresses[i];

        if (conf_same_network(&own->address, address, own->address.prefix) &&
            !conf_has_vip_address(review->conf, &own->address))
            return own;
    }
    return NULL;
}

static void review_services(const struct server *server)
{
    dnsmasq_review_dhcp(server);
    dnsmasq_review_dns(server);
}

static void review_process(void *arg, long pid, const char *name)
{
    struct server *server = arg;

    server->name = name;
    dnsmasq_options_read_process(server->review->root, pid, name, &server->options);
    review_services(server);
}

void dnsmasq_review(const struct review *review)
{
    static const char *const names[] = {"dnsmasq", "pihole-FTL", NULL};
    struct server server = {.review = review};

    running_each_process(review->root, names, review_process, &server);
    if (server.name != NULL)
        return;
    /* A standby may start dnsmasq only when it gets the VIP. */
    server.name = "dnsmasq";
    dnsmasq_options_read_installed(review->root, &server.options);
    review_services(&server);
}
