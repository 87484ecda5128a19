// SPDX-License-Identifier: MIT
#include "conf/address.h"

#include "common/bytes.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

const char *conf_address_text(const struct conf_address *address, bool with_prefix, char *text)
{
    char host[INET6_ADDRSTRLEN] = "?";
    (void)inet_ntop(address->family, address->bytes, host, sizeof(host));
    if (with_prefix)
        (void)snprintf(text, CONF_ADDRESS_TEXT, "%s/%u", host, address->prefix);
    else
        (void)snprintf(text, CONF_ADDRESS_TEXT, "%s", host);
    return text;
}

const char *conf_mac_text(const uint8_t mac[static CONF_MAC_BYTES], char *text)
{
    (void)snprintf(text, CONF_MAC_TEXT, "%02x:%02x:%02x:%02x:%02x:%02x", mac[0], mac[1], mac[2],
                   mac[3], mac[4], mac[5]);
    return text;
}

const char *conf_route_text(const struct conf_route *route, char *text)
{
    (void)snprintf(text, CONF_ROUTE_TEXT, "%s%s%s%s%s", CONF_NETWORK_STRING(&route->network),
                   route->gateway.family != 0 ? " via " : "",
                   route->gateway.family != 0 ? CONF_ADDRESS_STRING(&route->gateway) : "",
                   route->interface[0] != '\0' ? " dev " : "", route->interface);
    return text;
}

bool conf_route_is_same(const struct conf_route *a, const struct conf_route *b)
{
    return a->network.prefix == b->network.prefix && conf_address_equal(&a->network, &b->network) &&
           a->metric == b->metric;
}

bool conf_address_equal(const struct conf_address *a, const struct conf_address *b)
{
    return a->family == b->family && memcmp(a->bytes, b->bytes, sizeof(a->bytes)) == 0;
}

/* Returns the length of the prefix that two addresses of one family have in common. */
static unsigned common_bits(const struct conf_address *a, const struct conf_address *b)
{
    for (unsigned i = 0; i < conf_family_bytes(a->family); i++)
        if (a->bytes[i] != b->bytes[i])
            return 8 * i + (unsigned)__builtin_clz((unsigned)(a->bytes[i] ^ b->bytes[i])) - 24;
    return conf_address_bits(a);
}

bool conf_same_network(const struct conf_address *a, const struct conf_address *b, unsigned prefix)
{
    return a->family == b->family && common_bits(a, b) >= prefix;
}

struct conf_address conf_network_bound(struct conf_address address, unsigned prefix, bool is_last)
{
    for (unsigned bit = prefix; bit < conf_address_bits(&address); bit++) {
        const unsigned mask = 0x80U >> bit % 8;

        address.bytes[bit / 8] = (uint8_t)((address.bytes[bit / 8] & ~mask) | (is_last ? mask : 0));
    }
    return address;
}

bool conf_address_is_non_host(const struct conf_address *address, unsigned prefix)
{
    if (address->family != AF_INET || prefix > 30)
        return false;
    const uint32_t mask = UINT32_MAX >> prefix;
    const uint32_t host = bytes_get32(address->bytes) & mask;

    return host == 0 || host == mask;
}

bool conf_node_has_address(const struct conf_node *node, const struct conf_address *address)
{
    for (unsigned i = 0; i < node->address_count; i++)
        if (conf_address_equal(&node->addresses[i], address))
            return true;
    return false;
}

bool conf_has_node_address(const struct conf *conf, const struct conf_address *address)
{
    for (unsigned i = 0; i < conf->node_count; i++)
        if (conf_node_has_address(&conf->nodes[i], address))
            return true;
    return false;
}

bool conf_address_parse(const char *text, struct conf_address *ret)
{
    *ret = (struct conf_address){.family = AF_INET, .prefix = 32};
    if (inet_pton(AF_INET, text, ret->bytes) == 1)
        return true;
    *ret = (struct conf_address){.family = AF_INET6, .prefix = 128};
    return inet_pton(AF_INET6, text, ret->bytes) == 1;
}

void conf_address_increment(struct conf_address *address)
{
    unsigned i = conf_family_bytes(address->family);

    while (i > 0 && ++address->bytes[i - 1] == 0)
        i--;
}

static unsigned count_listed(const struct conf *conf, const struct conf_address *address)
{
    unsigned count = 0;

    for (unsigned i = 0; i < conf->address_count; i++)
        count += conf_address_equal(&conf->addresses[i], address) ? 1 : 0;
    return count;
}

bool conf_has_vip_address(const struct conf *conf, const struct conf_address *address)
{
    return count_listed(conf, address) > 0;
}

const char *conf_address_special_kind(const struct conf_address *address)
{
    static const uint8_t zero[16] = {};
    static const uint8_t mapped[12] = {[10] = 0xff, [11] = 0xff};
    const uint8_t *bytes = address->bytes;

    if (address->family == AF_INET ? bytes[0] >= 224 && bytes[0] <= 239 : bytes[0] == 0xff)
        return "a multicast address";
    if (address->family == AF_INET && bytes[0] == 0)
        return "an unspecified address";
    if (address->family == AF_INET)
        return bytes_get32(bytes) == UINT32_MAX ? "the broadcast address" : nullptr;
    if (memcmp(bytes, zero, sizeof(zero)) == 0)
        return "the unspecified address";
    return memcmp(bytes, mapped, sizeof(mapped)) == 0 ? "an IPv4-mapped IPv6 address" : nullptr;
}

bool conf_address_is_loopback(const struct conf_address *address)
{
    if (address->family == AF_INET)
        return address->bytes[0] == IN_LOOPBACKNET;
    return memcmp(address->bytes, &in6addr_loopback, sizeof(in6addr_loopback)) == 0;
}

bool conf_address_is_link_local_v6(const struct conf_address *address)
{
    return address->family == AF_INET6 && address->bytes[0] == 0xfe &&
           (address->bytes[1] & 0xc0) == 0x80;
}

const struct conf_vip *conf_find_vip(const struct conf *conf, const struct conf_address *address,
                                     const char *interface)
{
    const struct conf_vip *ret = nullptr;

    for (const struct conf_vip *vip = conf->vips; vip < conf->vips + conf->vip_count; vip++)
        for (unsigned i = 0; i < vip->address_count; i++)
            if (conf_address_equal(&conf->addresses[vip->address_first + i], address) &&
                (ret == nullptr || strcmp(vip->interface, interface) == 0))
                ret = vip;
    return ret;
}

bool conf_address_is_ambiguous(const struct conf *conf, const struct conf_address *address)
{
    return conf_address_is_link_local_v6(address) && count_listed(conf, address) > 1;
}

const char *conf_vip_zone(const struct conf *conf, const struct conf_vip *vip)
{
    const struct conf_address *first = &conf->addresses[vip->address_first];

    return conf_address_is_ambiguous(conf, first) ? vip->interface : "";
}

bool conf_vip_has_family(const struct conf *conf, const struct conf_vip *vip, uint8_t family)
{
    for (unsigned i = 0; i < vip->address_count; i++)
        if (conf->addresses[vip->address_first + i].family == family)
            return true;
    return false;
}

/* Counts how many of the node's first `count` addresses belong to `family`. */
static unsigned count_family(const struct conf_node *node, uint8_t family, unsigned count)
{
    unsigned found = 0;

    for (unsigned i = 0; i < count; i++)
        found += node->addresses[i].family == family ? 1 : 0;
    return found;
}

/* Returns true if address `index` shares a longer prefix with `target` than any other address of
 * the node does. */
static bool is_nearest(const struct conf_node *node, unsigned index,
                       const struct conf_address *target)
{
    const unsigned bits = common_bits(&node->addresses[index], target);

    for (unsigned i = 0; i < node->address_count; i++)
        if (i != index && node->addresses[i].family == target->family &&
            common_bits(&node->addresses[i], target) >= bits)
            return false;
    return true;
}

bool conf_is_path(const struct conf_node *own, unsigned from, const struct conf_node *peer,
                  unsigned to)
{
    const uint8_t family = own->addresses[from].family;

    if (peer->addresses[to].family != family)
        return false;
    if (count_family(own, family, own->address_count) !=
        count_family(peer, family, peer->address_count))
        return true;
    if (count_family(own, family, from) == count_family(peer, family, to))
        return true;
    /* A discovered node may list its addresses in another order. So also pair the addresses with
     * the longest common prefix, which gives every shared subnet a path. */
    return peer->joined && is_nearest(own, from, &peer->addresses[to]) &&
           is_nearest(peer, to, &own->addresses[from]);
}
