// SPDX-License-Identifier: MIT
/* Compares, formats and converts addresses and routes. */
#pragma once

#include "conf/model.h"

/* Writes "192.168.4.3/32" or "fe80::1/128" into `text`, and returns `text`. */
#define CONF_ADDRESS_TEXT 52
const char *conf_address_text(const struct conf_address *address, bool with_prefix, char *text);

/* Writes "02:00:5e:10:00:01" into `text`, and returns `text`. */
#define CONF_MAC_TEXT 18
const char *conf_mac_text(const uint8_t mac[static CONF_MAC_BYTES], char *text);

/* Writes "10.20.0.0/16 via 192.168.4.9 dev eth1" into `text`, and returns `text`. */
#define CONF_ROUTE_TEXT (2 * CONF_ADDRESS_TEXT + 32)
const char *conf_route_text(const struct conf_route *route, char *text);

/* The same texts for use as arguments. They live until the end of the enclosing block. */
#define CONF_ADDRESS_STRING(address) conf_address_text(address, false, (char[CONF_ADDRESS_TEXT]){})
#define CONF_NETWORK_STRING(address) conf_address_text(address, true, (char[CONF_ADDRESS_TEXT]){})
#define CONF_MAC_STRING(mac)         conf_mac_text(mac, (char[CONF_MAC_TEXT]){})
#define CONF_ROUTE_STRING(route)     conf_route_text(route, (char[CONF_ROUTE_TEXT]){})

/* Returns true if the routes collide in the kernel, which identifies them by network and metric. */
bool conf_route_is_same(const struct conf_route *a, const struct conf_route *b);

/* Returns the length of an address of this family. */
static inline unsigned conf_family_bytes(uint8_t family)
{
    return family == AF_INET ? 4 : 16;
}

static inline uint8_t conf_address_bits(const struct conf_address *address)
{
    return address->family == AF_INET ? 32 : 128;
}

/* Returns true if the addresses have the same family and the same first `prefix` bits. */
bool conf_same_network(const struct conf_address *a, const struct conf_address *b, unsigned prefix);

/* Returns the first or the last address of the network with this prefix length. */
struct conf_address conf_network_bound(struct conf_address address, unsigned prefix, bool is_last);

/* Returns true for the network or broadcast address of an IPv4 subnet. A /31 or /32 has neither. */
bool conf_address_is_non_host(const struct conf_address *address, unsigned prefix);

bool conf_node_has_address(const struct conf_node *node, const struct conf_address *address);
bool conf_has_node_address(const struct conf *conf, const struct conf_address *address);

/* Compares two addresses, ignoring their prefix lengths. */
bool conf_address_equal(const struct conf_address *a, const struct conf_address *b);

/* Parses an IPv4 or IPv6 address without a prefix length. Returns false if it is invalid. */
bool conf_address_parse(const char *text, struct conf_address *ret);

/* Advances to the next address of the family. The highest is followed by the lowest. */
void conf_address_increment(struct conf_address *address);

bool conf_has_vip_address(const struct conf *conf, const struct conf_address *address);

/* Returns nullptr for a unicast address, and otherwise a phrase such as "a multicast address". */
const char *conf_address_special_kind(const struct conf_address *address);

bool conf_address_is_loopback(const struct conf_address *address);

/* Returns true for fe80::/10, where the same address may be a different host on each link. */
bool conf_address_is_link_local_v6(const struct conf_address *address);

/* Returns the VIP that has the address, or nullptr. If several do, prefers the one on `interface`.
 */
const struct conf_vip *conf_find_vip(const struct conf *conf, const struct conf_address *address,
                                     const char *interface);

/* Returns true if VIPs on several interfaces have this address. */
bool conf_address_is_ambiguous(const struct conf *conf, const struct conf_address *address);

/* Returns the VIP's interface if another VIP has the same link-local first address, or else "". */
const char *conf_vip_zone(const struct conf *conf, const struct conf_vip *vip);

bool conf_vip_has_family(const struct conf *conf, const struct conf_vip *vip, uint8_t family);

/*
 * Returns true if datagrams are sent from the local address `from` to the peer's address `to` (both
 * indexes). If both nodes have the same number of addresses in the family, they are paired in
 * order, one pair per network. Otherwise all combinations are used, so that a missing address does
 * not break the other paths. For a discovered peer, the two addresses with the longest common
 * prefix are always paired.
 */
bool conf_is_path(const struct conf_node *own, unsigned from, const struct conf_node *peer,
                  unsigned to);
