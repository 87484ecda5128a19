// SPDX-License-Identifier: MIT
/* What the reviews of dnsmasq's DHCP and DNS services share. */
#pragma once

#include "dnsmasq_options.h"

#include "servers/review.h"

struct server {
    const struct review *review;
    const char *name; /* NULL until a process is found */
    struct dnsmasq_options options;
};

/* Reports each dhcp-range for which dnsmasq would need the VIP's netmask or prefix. */
void dnsmasq_review_dhcp(const struct server *server);

/* Reports the settings with which dnsmasq would ignore queries to a VIP. */
void dnsmasq_review_dns(const struct server *server);

/* Returns an address of this host, other than a VIP, whose network contains `address`; or NULL. */
const struct kernel_address *dnsmasq_find_own(const struct review *review,
                                              const struct conf_address *address);
