// SPDX-License-Identifier: MIT
/*
 * Parses a route in the syntax of `ip route` and keepalived's virtual_routes, such as
 * "10.20.0.0/16 via 192.168.4.9 dev eth1 src 192.168.4.3 metric 50". Its parts are validated
 * against each other and against the VIP's addresses after the whole file has been read.
 */
#include "parse/route.h"

#include "model/fail.h"
#include "parse/value.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <string.h>

#define ROUTE_BYTES_MAX 255

enum part {
    PART_TO,
    PART_VIA,
    PART_DEV,
    PART_SRC,
    PART_METRIC,
    PART_COUNT
};

static const char *const part_names[PART_COUNT] = {"to", "via", "dev", "src", "metric"};

static int parse_address(const struct conf_place *place, const char *text, struct conf_address *ret)
{
    if (conf_address_parse(text, ret))
        return 0;
    return conf_fail(place, "\"%.64s\" is not a host address, such as 192.168.4.9", text);
}

static int set_network(const struct conf_place *place, const char *text, struct conf_route *route)
{
    char host[INET6_ADDRSTRLEN] = "";
    const size_t length = strcspn(text, "/");
    uint64_t prefix;

    if (strcmp(text, "default") == 0)
        return 0; /* conf_route_check() derives the family */
    (void)snprintf(host, sizeof(host), "%.*s", length < sizeof(host) ? (int)length : 0, text);
    if (parse_address(place, host, &route->network) < 0)
        return -1;
    if (text[length] == '\0')
        return 0;
    if (conf_value_number(place, text + length + 1,
                          (struct conf_range){0, conf_address_bits(&route->network)}, &prefix) < 0)
        return -1;
    route->network.prefix = (uint8_t)prefix;
    const struct conf_address network = conf_network_bound(route->network, (unsigned)prefix, false);
    if (conf_address_equal(&network, &route->network))
        return 0;
    return conf_fail(place, "%.64s has host bits set; the network is %s", text,
                     CONF_NETWORK_STRING(&network));
}

static int set_part(const struct conf_place *place, enum part part, const char *text,
                    struct conf_route *route)
{
    uint64_t metric;

    if (part == PART_TO)
        return set_network(place, text, route);
    if (part == PART_DEV)
        return conf_value_interface(place, text, route->interface);
    if (part != PART_METRIC)
        return parse_address(place, text, part == PART_VIA ? &route->gateway : &route->source);
    if (conf_value_number(place, text, (struct conf_range){0, 999999999}, &metric) < 0)
        return -1;
    route->metric = (uint32_t)metric;
    return 0;
}

static const char allowed[] =
    "expected NETWORK|default [via GATEWAY] [dev INTERFACE] [src ADDRESS] [metric NUMBER] [onlink]";

static int fail_word(const struct conf_place *place, const char *word)
{
    if (strcmp(word, "table") == 0)
        return conf_fail(place,
                         "table is not supported; a separate table need not follow the VIP, so "
                         "configure its routes and rules (from the VIP) permanently on every host");
    return conf_fail(place, "unknown route keyword \"%.64s\"; %s", word, allowed);
}

static int parse_word(const struct conf_place *place, char **rest, const char *word, unsigned *seen,
                      struct conf_route *route)
{
    const char *value = word;
    enum part part = PART_TO;

    if (strcmp(word, "onlink") == 0) {
        route->onlink = true;
        return 0;
    }
    while (part < PART_COUNT && strcmp(word, part_names[part]) != 0)
        part++;
    if (part < PART_COUNT)
        value = strtok_r(nullptr, " \t", rest);
    else if (*seen == 0)
        part = PART_TO; /* the destination may come first, without "to" */
    else
        return fail_word(place, word);
    if (value == nullptr)
        return conf_fail(place, "missing value after \"%s\"; %s", word, allowed);
    if ((*seen >> part & 1) != 0)
        return conf_fail(place, "\"%s\" appears twice in the route", part_names[part]);
    *seen |= 1U << part;
    return set_part(place, part, value, route);
}

int conf_value_route(const struct conf_place *place, const char *text, struct conf_route *ret)
{
    struct conf_route route = {.metric = 0};
    char copy[ROUTE_BYTES_MAX + 1];
    unsigned seen = 0;
    char *rest = nullptr;

    if (strlen(text) > ROUTE_BYTES_MAX)
        return conf_fail(place, "\"%.64s...\" is too long; %s", text, allowed);
    (void)snprintf(copy, sizeof(copy), "%s", text);
    for (const char *word = strtok_r(copy, " \t", &rest); word != nullptr;
         word = strtok_r(nullptr, " \t", &rest))
        if (parse_word(place, &rest, word, &seen, &route) < 0)
            return -1;
    if ((seen >> PART_TO & 1) == 0)
        return conf_fail(place, "\"%.64s\" has no destination network; %s", text, allowed);
    *ret = route;
    return 0;
}

/* Returns the family of a route. A bare "default" takes that of the VIP's first address. */
static uint8_t family_of(const struct conf_route *route, const struct conf_address *first)
{
    const uint8_t families[] = {route->network.family, route->gateway.family, route->source.family};

    for (unsigned i = 0; i < 3; i++)
        if (families[i] != 0)
            return families[i];
    return first->family;
}

static bool is_of_other_family(const struct conf_address *address, uint8_t family)
{
    return address->family != 0 && address->family != family;
}

/* Returns the VIP's address that equals `wanted`, or the VIP's first address of `family` if
 * `wanted` is nullptr. Returns nullptr if there is none. */
static const struct conf_address *own_address(const struct conf *conf, const struct conf_vip *vip,
                                              uint8_t family, const struct conf_address *wanted)
{
    for (unsigned i = 0; i < vip->address_count; i++) {
        const struct conf_address *own = &conf->addresses[vip->address_first + i];

        if (own->family == family && (wanted == nullptr || conf_address_equal(own, wanted)))
            return own;
    }
    return nullptr;
}

static int check_source(const struct conf_place *place, const struct conf *conf,
                        const struct conf_vip *vip, struct conf_route *route)
{
    const struct conf_address *own = own_address(
        conf, vip, route->network.family, route->source.family != 0 ? &route->source : nullptr);

    if (route->source.family != 0 && own == nullptr)
        return conf_fail(place,
                         "src %s is not an address of vip \"%s\"; use one that is, or remove src "
                         "to let the kernel choose",
                         CONF_ADDRESS_STRING(&route->source), vip->name);
    if (vip->source && own != nullptr)
        route->source = *own;
    return 0;
}

int conf_route_check(const struct conf_place *place, const struct conf *conf,
                     const struct conf_vip *vip, struct conf_route *route)
{
    const uint8_t family = family_of(route, &conf->addresses[vip->address_first]);

    if (is_of_other_family(&route->gateway, family) || is_of_other_family(&route->source, family))
        return conf_fail(place, "the route mixes IPv4 and IPv6; write one route for each");
    if (route->onlink && route->gateway.family == 0)
        return conf_fail(place, "onlink requires a gateway; add via GATEWAY");
    route->network.family = family;
    return check_source(place, conf, vip, route);
}
