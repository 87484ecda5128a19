// SPDX-License-Identifier: MIT
/* dnsmasq_options: finds out where dnsmasq serves, from its command line and its files. */
#pragma once

#include "conf/conf.h"

#include <net/if.h>

/* Further values of an option are ignored. */
#define DNSMASQ_VALUES_MAX 64

struct dnsmasq_range {
    struct conf_address start;     /* IPv6: with the range's prefix length */
    char end[CONF_ADDRESS_TEXT];   /* IPv4: an address, "static" or "proxy" */
    bool has_netmask;              /* IPv4 */
    char constructor[IF_NAMESIZE]; /* IPv6: a pattern for the interfaces that supply the prefix */
};

struct dnsmasq_options {
    bool has_local_service;
    bool has_other_access_rule; /* except-interface or auth-server */
    bool is_dns_off;
    unsigned range_count;
    unsigned listen_count;
    unsigned interface_count;
    struct dnsmasq_range ranges[DNSMASQ_VALUES_MAX];
    struct conf_address listen_addresses[DNSMASQ_VALUES_MAX];
    char interfaces[DNSMASQ_VALUES_MAX][IF_NAMESIZE]; /* patterns */
};

/* Reads the options of a running dnsmasq or pihole-FTL. Unreadable files are skipped. */
void dnsmasq_options_read_process(const char *root, long pid, const char *name,
                                  struct dnsmasq_options *ret);

/* Reads the options with which the distribution's service would start. */
void dnsmasq_options_read_installed(const char *root, struct dnsmasq_options *ret);

/* Returns true if a listen-address option names the address. */
bool dnsmasq_options_have_address(const struct dnsmasq_options *options,
                                  const struct conf_address *address);

/* Returns true if an interface option matches the name. */
bool dnsmasq_options_have_interface(const struct dnsmasq_options *options, const char *name);

/* Returns true if dnsmasq answers only DNS clients in the networks of the host's addresses. */
bool dnsmasq_options_are_local_only(const struct dnsmasq_options *options);
