// SPDX-License-Identifier: MIT
/*
 * port_rules: the three nftables tables that map the ports of pool addresses. A is a closed address
 * (one with ports), R a replica, and "local" means that this host has A. Functions return 0 or
 * -errno.
 *
 * The mapping, in family inet. It belongs to this process, so `nft flush ruleset` skips it.
 *
 *   nat_in      to A, local, from a container:  goto proxied
 *   nat_in/out  to A, local:  goto direct
 *   direct      each port: dnat to the next R in turn
 *   proxied     each port: redirect to the next R's docker-proxy, as Docker's firewall keeps
 *               containers apart; without docker-proxy, like direct
 *   nat_post    to R from its own network: masquerade, so that the replies pass this host
 *   input, forward, output
 *               was sent to A, and is neither a reply nor ICMP:  goto check-N
 *   check-N     a mapped port that led to R or its docker-proxy:  tag, accept;  else reject
 *   *_entered, *_passed
 *               tagged, for A:  count, before and after the host's firewall
 *
 * check-N judges the outcome of NAT for every packet. So it also stops what Docker has translated,
 * and conntrack entries that are older than the mapping.
 *
 * The binding, in family bridge, drops a tagged packet to R that leaves by another port than R's
 * veth. Docker reuses R's address at once, and this holds even if the daemon is frozen.
 *
 * The guard, in family inet, outlives the process, as the address may. It rejects what check-N
 * would see but has not tagged, except established TCP connections, so it has no effect while the
 * mapping exists. It expires soon after the address would, which also disarms a copy in a saved
 * ruleset.
 */
#pragma once

#include "pools/mapping.h"

#define PORT_RULES_NAME_MAX 32
#define GUARD_PREFIX        "vipgossip-guard-"

/* Each pair of a port and a replica takes four rules, which must fit a large transaction. */
#define PORT_RULES_PAIRS_MAX 2300
#define PORT_RULES_FULL      "this host has reached its limit of 2300 pairs of a port and a replica"

struct port_rules {
    struct netlink *netfilter;
    char name[PORT_RULES_NAME_MAX]; /* of the mapping and the binding */
    char guard_name[PORT_RULES_NAME_MAX];
    unsigned generation; /* changes when the counters start from 0 again */
    bool has_mapping;
    bool has_binding;
    uint32_t closed; /* a bit for each VIP whose entry in `mappings` is in effect */
    struct mapping mappings[VIPS_MAX];
};

/* Prepares a zeroed struct. The names of the tables are derived from `cluster`. */
void port_rules_init(struct port_rules *rules, struct netlink *netfilter, const char *cluster);

/* Each of these replaces its table atomically, or removes it if no address is closed. */
[[nodiscard]] int port_rules_write_mapping(struct port_rules *rules);
[[nodiscard]] int port_rules_write_binding(struct port_rules *rules);
/* The guard expires after `life_s`, or never if that is 0. */
[[nodiscard]] int port_rules_write_guard(const struct port_rules *rules, uint32_t life_s);

enum port_counter {
    PORT_FORWARD_ENTERED,
    PORT_FORWARD_PASSED,
    PORT_INPUT_ENTERED,
    PORT_INPUT_PASSED,
    PORT_COUNTERS,
};

/* Reads the number of packets for each closed VIP. Returns false on failure. */
bool port_rules_read_counter(const struct port_rules *rules, enum port_counter counter,
                             uint64_t ret[static VIPS_MAX]);

/* Looks for a guard with this name, or for any guard if `name` is empty; then stores its name. */
bool port_rules_find_guard(struct netlink *netfilter, char name[static PORT_RULES_NAME_MAX]);
