// SPDX-License-Identifier: MIT
/* Lookups in a configuration, and the values that follow from it. */
#pragma once

#include "conf/model.h"

/* Returns the string at `index`, or "" if there is none. */
const char *conf_word(const struct conf *conf, const struct conf_words *words, unsigned index);

#define CONF_HOST_MAX 253
/* Copies up to CONF_ARGUMENTS_MAX words of a command to `ret`. Returns their number. */
unsigned conf_arguments(const struct conf *conf, const struct conf_words *words, const char **ret);

/* Splits "host:port" or "[IPv6]:port". Returns false, and writes nothing, for any other text. */
bool conf_split_host_port(const char *text, char ret_host[static CONF_HOST_MAX + 1],
                          uint16_t *ret_port);

/* The Docker socket of a check is either a path, or this prefix followed by HOST:PORT. */
#define CONF_DOCKER_TCP "tcp://"

/* Checks and pools connect to sockets. These functions number the checks first, then the pools. */
#define CONF_CLIENTS_MAX (CHECKS_MAX + CONF_POOLS_MAX)
#define CONF_CLIENT_TEXT (CONF_NAME_MAX + 8)
unsigned conf_client_count(const struct conf *conf);
/* Returns the Unix socket that a check or pool connects to, or "". */
const char *conf_client_socket(const struct conf *conf, unsigned client);
/* Writes "check NAME" or "pool NAME" into `text`, and returns `text`. */
const char *conf_client_text(const struct conf *conf, unsigned client,
                             char text[static CONF_CLIENT_TEXT]);

/* Gets the address that a gateway check probes. Returns false for other kinds of check. */
bool conf_check_gateway(const struct conf *conf, unsigned check, struct conf_address *ret);

/* Returns the key that selects this kind of check, such as "tcp". */
const char *conf_check_kind_name(enum conf_check_kind kind);

/* Returns "MASTER", "BACKUP", "FAULT" or "STOP". */
const char *conf_notify_state_name(enum conf_notify_when state);
/* Returns true if the notify section's program runs in that state. */
bool conf_notify_is_for(const struct conf_notify *notify, enum conf_notify_when state);

/* Returns true if there is a check, a pool, a hook, a notify section or a service. */
bool conf_needs_checker(const struct conf *conf);

/* These return one bit per slot in use. */
uint64_t conf_nodes(const struct conf *conf);
uint32_t conf_vips(const struct conf *conf);
uint32_t conf_checks(const struct conf *conf);
uint32_t conf_pool_vips(const struct conf *conf); /* the VIPs of all pools */
/* Returns the one of `vips` whose first address this is, or VIPS_MAX. */
unsigned conf_vip_among(const struct conf *conf, uint32_t vips, const struct conf_address *address);
/* Returns one bit per VIP that moves together with `vip`, itself included. */
uint32_t conf_vip_group(const struct conf *conf, unsigned vip);

/* Returns a VIP that loses its holder if the check makes every node unhealthy, or nullptr. */
const struct conf_vip *conf_find_vip_without_fail_open(const struct conf *conf,
                                                       const struct conf_check *check);

/* Returns the first VIP in mode quorum, or nullptr. */
const struct conf_vip *conf_find_quorum_vip(const struct conf *conf);
/* Returns one bit per VIP that the check applies to. */
uint32_t conf_check_vips(const struct conf *conf, const struct conf_check *check);
/* Returns true if the check tests the host rather than a service. */
bool conf_check_tests_host(const struct conf_check *check);
/* Returns true if neither a check, a container nor preempt_delay says when the VIP's service is
 * ready after a boot. */
bool conf_vip_needs_boot_delay(const struct conf *conf, unsigned vip);
/* Returns one bit per VIP with which units or checks start and stop. */
uint32_t conf_followed_vips(const struct conf *conf);

/* Returns true for a pool's address that has a prefix length and is in no range, so that a block
 * may have been meant. The warning takes the pool's name and the VIP's. */
bool conf_pool_is_lone_prefix(const struct conf *conf, unsigned vip);
#define CONF_LONE_PREFIX_TEXT \
    "pool \"%s\": %s is one address despite its prefix length; for more, write FIRST-LAST"

/* Returns the pool that the VIP belongs to, or nullptr. */
const struct conf_pool *conf_vip_pool(const struct conf *conf, const struct conf_vip *vip);
/* Returns the name of the section that defines the VIP: its own, or its pool's. */
const char *conf_vip_section_name(const struct conf *conf, const struct conf_vip *vip);

/* These return the slot of the node, VIP or check with that name, or -1. A pool's VIP is also
 * found by any other spelling of its address. */
int conf_node_index(const struct conf *conf, const char *name);
int conf_vip_index(const struct conf *conf, const char *name);
int conf_check_index(const struct conf *conf, const char *name);

/*
 * Returns how long before the keeper's deadline the address lifetime in the kernel must end, so
 * that the address is gone before another node takes it even if keeper and engine are frozen.
 * Applies in mode quorum with a lease of at least kernel_lease + 1 s. Otherwise returns 0, and the
 * lifetime is always the full kernel_lease.
 */
uint64_t conf_vip_lateness_ns(const struct conf_vip *vip);

/* The shortest lease with which the kernel removes an address in time even while other programs
 * change addresses. */
#define CONF_LEASE_SAFE_NS UINT64_C(2500000000)

/* Returns how long a release of the VIP may wait for its units to stop; 0 in mode available. */
uint64_t conf_vip_stop_wait_ns(const struct conf_vip *vip);

static inline const struct conf_address *conf_first_address(const struct conf *conf, unsigned vip)
{
    return &conf->addresses[conf->vips[vip].address_first];
}

/* Returns true if the hook is vipgossip-cloud, and its --vip options, if any, name this VIP. */
bool conf_is_in_cloud(const struct conf *conf, const struct conf_vip *vip);

/* Returns true if all counts and indexes are in bounds, and all strings are terminated. */
bool conf_is_consistent(const struct conf *conf);

/* Returns true if an earlier VIP belongs to the same pool. */
bool conf_vip_repeats_pool(const struct conf *conf, int vip);
