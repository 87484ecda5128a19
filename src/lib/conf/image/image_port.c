// SPDX-License-Identifier: MIT
#include "conf/image_port.h"

#include "parse/value.h"

#include "conf/endpoint.h"
#include "conf/image.h"
#include "conf/keywords.h"

#include <ifaddrs.h>
#include <stdio.h>
#include <string.h>

#define DOCKER_BRIDGE_DIGITS                                            \
    12 /* Docker names a bridge "br-" and the start of its network's id \
        */

/* Parses an address, and sets its prefix from a "/LENGTH" or else from `mask`. Without either, the
 * network is assumed to have the usual size. */
static bool parse_network(char *item, const char *mask, struct conf_address *ret)
{
    char *length = item;

    if (!conf_address_parse(strsep(&length, "/"), ret))
        return false;
    const struct conf_range range = {1, conf_address_bits(ret)};
    uint64_t prefix = ret->family == AF_INET ? 24 : 64;
    (void)conf_value_number(nullptr, length != nullptr ? length : mask, range, &prefix);
    ret->prefix = (uint8_t)prefix;
    return true;
}

enum nearness {
    ELSEWHERE,
    SAME_NETWORK,
    SAME_ADDRESS,
};

/* Compares `address` with those in the variables that have the role. */
static enum nearness find_listed(const struct image_variable *all, enum image_role role,
                                 const struct conf_address *address)
{
    const char *mask = image_text(all, IMAGE_MASK, "");
    enum nearness ret = ELSEWHERE;
    char item[IMAGE_ITEM_MAX + 1];
    struct conf_address listed;

    EACH_VARIABLE (one, all, role) {
        for (const char *text = one->text; image_next_item(&text, item);) {
            if (!parse_network(item, mask, &listed))
                continue;
            if (conf_address_equal(&listed, address))
                return SAME_ADDRESS;
            if (conf_same_network(&listed, address, listed.prefix))
                ret = SAME_NETWORK;
        }
    }
    return ret;
}

/* Returns true for an interface behind which there are only this host's containers. */
static bool is_container_bridge(const char *name)
{
    if (strncmp(name, "br-", 3) == 0)
        return strspn(name + 3, "0123456789abcdef") == DOCKER_BRIDGE_DIGITS;
    return strncmp(name, "docker", 6) == 0 || strncmp(name, "podman", 6) == 0 ||
           strncmp(name, "cni", 3) == 0;
}

static bool read_network(const struct ifaddrs *one, struct conf_address *ret)
{
    struct conf_address mask;

    if (one->ifa_addr == nullptr || one->ifa_netmask == nullptr ||
        !endpoint_read(one->ifa_addr, ret) || !endpoint_read(one->ifa_netmask, &mask))
        return false;
    ret->prefix = 0;
    for (size_t i = 0; i < sizeof(mask.bytes); i++)
        ret->prefix = (uint8_t)(ret->prefix + __builtin_popcount(mask.bytes[i]));
    return true;
}

/* Compares `address` with this host's. bind() would accept any address under ip_nonlocal_bind,
 * which keepalived's users often set. */
static enum image_host find_on_host(const struct conf_address *address)
{
    enum image_host ret = IMAGE_HOST_UNKNOWN;
    struct ifaddrs *all = nullptr;
    struct conf_address own;

    if (getifaddrs(&all) < 0)
        return ret;
    for (const struct ifaddrs *one = all; one != nullptr && ret != IMAGE_HOST_OWN;
         one = one->ifa_next)
        if (read_network(one, &own) && conf_same_network(&own, address, own.prefix))
            ret = conf_address_equal(&own, address) || is_container_bridge(one->ifa_name)
                      ? IMAGE_HOST_OWN
                      : IMAGE_HOST_OTHER;
    freeifaddrs(all);
    return ret;
}

/* A connection to the unspecified address also stays on this host. */
static bool is_loopback(const struct conf_address *address)
{
    static const uint8_t zero[15] = {};

    if (address->family == AF_INET)
        return address->bytes[0] == 127 || address->bytes[0] == 0;
    return memcmp(address->bytes, zero, sizeof(zero)) == 0 && address->bytes[15] <= 1;
}

static enum image_host classify(const struct image_variable *all, const char *host, bool is_local)
{
    struct conf_address address;

    if (!conf_address_parse(host, &address))
        return strcasecmp(host, "localhost") == 0 ? IMAGE_HOST_ANY : IMAGE_HOST_UNKNOWN;
    if (is_loopback(&address))
        return IMAGE_HOST_ANY;
    const enum nearness to_vip = find_listed(all, IMAGE_ADDRESSES, &address);
    if (to_vip == SAME_ADDRESS)
        return IMAGE_HOST_ANY; /* a server may bind only the VIP; conf/circular.h warns of the check
                                */
    if (find_listed(all, IMAGE_SOURCE, &address) == SAME_ADDRESS)
        return IMAGE_HOST_OWN;
    const enum image_host seen = is_local ? find_on_host(&address) : IMAGE_HOST_UNKNOWN;
    if (seen != IMAGE_HOST_UNKNOWN)
        return seen;
    return to_vip == SAME_NETWORK || find_listed(all, IMAGE_PEERS, &address) == SAME_ADDRESS
               ? IMAGE_HOST_OTHER
               : IMAGE_HOST_UNKNOWN;
}

static void write_endpoint(const char *host, const char *port, char ret[static IMAGE_ENDPOINT_TEXT])
{
    const bool is_v6 = strchr(host, ':') != nullptr;

    (void)snprintf(ret, IMAGE_ENDPOINT_TEXT, "%s%s%s:%s", is_v6 ? "[" : "", host, is_v6 ? "]" : "",
                   port);
}

static void write_note(const char *given, struct image_port *ret)
{
    char *note = ret->note;
    const size_t size = sizeof(ret->note);

    if (ret->kind == IMAGE_HOST_OWN)
        (void)snprintf(note, size, "%.64s is on this host, so %s is checked", given, ret->target);
    else if (ret->kind == IMAGE_HOST_UNKNOWN)
        (void)snprintf(note, size, "%s is checked; if that is another node, remove the variable",
                       ret->target);
    else if (ret->kind == IMAGE_HOST_OTHER)
        (void)snprintf(note, size, "%.64s is not known to be this host, so %s is checked instead",
                       given, ret->target);
}

bool image_port_find(const struct image_variable *all, bool is_local, struct image_port *ret)
{
    const char *given = image_text(all, IMAGE_CHECK_IP, "any");

    if (strcasecmp(given, "any") == 0)
        given = "127.0.0.1";
    *ret = (struct image_port){.host = given, .port = image_text(all, IMAGE_CHECK_PORT, nullptr)};
    if (ret->port == nullptr)
        return false;
    ret->kind = classify(all, given, is_local);
    if (ret->kind == IMAGE_HOST_OTHER)
        ret->host = strchr(given, ':') != nullptr ? "::1" : "127.0.0.1";
    write_endpoint(given, ret->port, ret->given);
    write_endpoint(ret->host, ret->port, ret->target);
    write_note(given, ret);
    return true;
}
