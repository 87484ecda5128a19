// SPDX-License-Identifier: MIT
/* The routes of virtual_routes: vipgossip.conf has them in the words of `ip route`, too. */
#include "plan.h"

#include <arpa/inet.h>
#include <string.h>

struct route {
    const char *network;
    const char *gateway;
    const char *source;
    const char *device;
    const char *metric;
    const char *unused; /* what says nothing here */
    bool is_onlink;
};

/* Words that are followed by a value, and where it goes; NULL: it says nothing here. */
static const char **value_for(struct route *route, const char *word)
{
    const struct {
        const char *word;
        const char **value;
    } words[] = {
        {"to", &route->network},      {"via", &route->gateway},
        {"gw", &route->gateway},      {"src", &route->source},
        {"dev", &route->device},      {"metric", &route->metric},
        {"priority", &route->metric}, {"preference", &route->metric},
        {"scope", &route->unused},    {"proto", &route->unused},
        {"protocol", &route->unused}, {"track_group", &route->unused},
    };

    for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++) {
        if (strcmp(words[i].word, word) == 0)
            return words[i].value;
    }
    return NULL;
}

/* "10.8.0.0/16" of any address in it, "default" of everything; "" if it is no network. */
static const char *network_of(struct plan *plan, const char *text)
{
    const char *slash = strchr(text, '/');
    char host[INET6_ADDRSTRLEN] = "";
    uint8_t bytes[16] = {0};
    const size_t length = slash != NULL ? (size_t)(slash - text) : strlen(text);
    const int family = strchr(text, ':') != NULL ? AF_INET6 : AF_INET;
    const int whole = family == AF_INET ? 32 : 128;
    const int prefix = slash != NULL ? value_number(plan->pool, slash + 1, -1) : whole;

    if (strcmp(text, "default") == 0)
        return text;
    if (length >= sizeof(host))
        return "";
    memcpy(host, text, length);
    if (inet_pton(family, host, bytes) != 1 || prefix < 0 || prefix > whole)
        return "";
    if (prefix == 0)
        return "default";
    for (int bit = prefix; bit < whole; bit++)
        bytes[bit / 8] &= (uint8_t) ~(0x80U >> bit % 8);
    (void)inet_ntop(family, bytes, host, sizeof(host));
    return pool_format(plan->pool, "%s/%d", host, prefix);
}

/* False: there is something in it that vipgossip.conf does not know. */
static bool read_route(struct plan *plan, unsigned node, const struct statement *line,
                       struct route *ret)
{
    *ret = (struct route){0};
    for (unsigned i = 0; i < line->word_count; i++) {
        const char *word = line->words[i];
        const char **value = value_for(ret, word);
        if (strcmp(word, "onlink") == 0)
            ret->is_onlink = true;
        else if (value != NULL)
            *value = tree_word(line, ++i);
        else if (ret->network == NULL && network_of(plan, word)[0] != '\0')
            ret->network = word;
        else if (strcmp(word, "no_track") != 0)
            return false;
    }
    if (ret->device != NULL)
        ret->device = plan_device(plan, node, ret->device);
    ret->network = ret->network != NULL ? network_of(plan, ret->network) : "";
    return ret->network[0] != '\0' && (!ret->is_onlink || ret->gateway != NULL);
}

static bool vip_has(const struct plan_vip *vip, const char *address)
{
    for (unsigned i = 0; i < vip->address_count; i++) {
        if (strcmp(vip->addresses[i].value.text, address) == 0)
            return true;
    }
    return false;
}

/* Of the VIPs of an instance: the one with the source of the route, else that on its interface. */
static struct plan_vip *vip_for(struct plan *plan, unsigned node, const struct statement *instance,
                                const struct route *route)
{
    struct plan_vip *ret = NULL;

    for (unsigned i = 0; i < plan->vip_count; i++) {
        struct plan_vip *vip = &plan->vips[i];
        if (vip->instances[node] != instance)
            continue;
        if (route->source != NULL && vip_has(vip, route->source))
            return vip;
        if (ret == NULL ||
            (route->device != NULL && strcmp(vip->devices[node], route->device) == 0))
            ret = vip;
    }
    return ret;
}

static const char *word_of(struct plan *plan, const char *name, const char *value)
{
    return value != NULL ? pool_format(plan->pool, " %s %s", name, value) : "";
}

/* Where the nodes call their interfaces otherwise, each finds the one that leads to the gateway. */
static const char *text_of(struct plan *plan, const struct plan_vip *vip, const struct route *route)
{
    const bool has_device = vip->interface != NULL && route->device != NULL &&
                            value_is_interface(plan->pool, route->device);

    return pool_format(plan->pool, "%s%s%s%s%s%s", route->network,
                       word_of(plan, "via", route->gateway),
                       word_of(plan, "dev", has_device ? route->device : NULL),
                       word_of(plan, "src", route->source), word_of(plan, "metric", route->metric),
                       route->is_onlink ? " onlink" : "");
}

static bool is_known(const struct plan_vip *vip, const char *text)
{
    for (unsigned i = 0; i < vip->route_count; i++) {
        if (strcmp(vip->routes[i], text) == 0)
            return true;
    }
    return false;
}

static bool has_node_in(struct plan *plan, const struct value_address *network)
{
    struct value_address own;

    for (unsigned i = 0; i < plan->node_count; i++) {
        for (unsigned j = 0; j < plan->nodes[i].address_count; j++) {
            if (value_address(plan->pool, plan->nodes[i].addresses[j], &own) &&
                value_is_in_network(&own, network, network->prefix))
                return true;
        }
    }
    return false;
}

/* The daemon refuses two families in one route. */
static bool is_allowed(struct plan *plan, const struct route *route)
{
    struct value_address gateway, source;
    const bool is_v6 = strchr(route->network, ':') != NULL;
    const bool is_default = strcmp(route->network, "default") == 0;

    if (route->gateway != NULL && (!value_address(plan->pool, route->gateway, &gateway) ||
                                   (!is_default && (gateway.family == AF_INET6) != is_v6)))
        return false;
    if (route->source != NULL && (!value_address(plan->pool, route->source, &source) ||
                                  (!is_default && (source.family == AF_INET6) != is_v6) ||
                                  (route->gateway != NULL && source.family != gateway.family)))
        return false;
    return route->metric == NULL || strspn(route->metric, "0123456789") == strlen(route->metric);
}

/* In a network where the node has no address, the VIP is the only one to send from. */
static bool is_only_way_in(struct plan *plan, const struct plan_vip *vip, const struct route *route)
{
    const struct plan_address *address = &vip->addresses[0];
    struct value_address gateway;

    return strchr(address->text, '/') != NULL && !has_node_in(plan, &address->value) &&
           (route->gateway == NULL ||
            (value_address(plan->pool, route->gateway, &gateway) &&
             value_is_in_network(&gateway, &address->value, address->value.prefix)));
}

static void route_add(struct plan *plan, struct plan_vip *vip, const struct statement *line,
                      struct route *route)
{
    if (route->source != NULL && !vip_has(vip, route->source)) {
        note_add(plan->notes,
                 &(struct note){.weight = NOTE_REVIEW, .place = line->place, .subject = vip},
                 "virtual_routes %.120s: src is dropped, because it is not an address of the VIP.",
                 line->text);
        route->source = NULL;
    }
    const char *text = text_of(plan, vip, route);
    if (is_known(vip, text))
        return;
    vip->routes[vip->route_count++] = text;
    plan->route_count++;
    vip->source |= route->source == NULL && is_only_way_in(plan, vip, route);
}

static const struct statement *first_route(const struct statement *instance)
{
    const struct statement *block = value_find(instance, "virtual_routes");

    return block != NULL ? block->child : NULL;
}

static void take_routes(struct plan *plan, unsigned node, const struct statement *instance)
{
    struct route route;

    for (const struct statement *line = first_route(instance); line != NULL; line = line->next) {
        const bool is_read = read_route(plan, node, line, &route);
        struct plan_vip *vip = vip_for(plan, node, instance, &route);
        if (!is_read || vip == NULL || !is_allowed(plan, &route) ||
            plan->route_count == CONF_ROUTES_MAX) {
            note_add(plan->notes,
                     &(struct note){.weight = NOTE_REVIEW, .place = line->place, .subject = vip},
                     "virtual_routes %.120s: not converted. Configure the route permanently on "
                     "every node, with its table and rules.",
                     line->text);
            continue;
        }
        route_add(plan, vip, line, &route);
    }
}

/* The routes that the file of a node gives a VIP, each as the result would have it. */
struct wishes {
    unsigned node;
    unsigned count;
    const char *texts[CONF_ROUTES_MAX];
};

static void find_wishes(struct plan *plan, const struct plan_vip *vip, unsigned node,
                        struct wishes *ret)
{
    struct route route;

    *ret = (struct wishes){.node = node};
    for (const struct statement *line = first_route(vip->instances[node]);
         line != NULL && ret->count < CONF_ROUTES_MAX; line = line->next) {
        const bool is_read = read_route(plan, node, line, &route);
        if (vip_for(plan, node, vip->instances[node], &route) == vip)
            ret->texts[ret->count++] = is_read ? text_of(plan, vip, &route) : line->text;
    }
}

static void note_missing(struct plan *plan, const struct plan_vip *vip, const struct wishes *own,
                         const struct wishes *other)
{
    for (unsigned i = 0; i < own->count; i++) {
        bool is_there = false;
        for (unsigned j = 0; j < other->count; j++)
            is_there |= strcmp(own->texts[i], other->texts[j]) == 0;
        if (!is_there)
            note_add(plan->notes, &(struct note){.weight = NOTE_REVIEW, .subject = vip},
                     "virtual_routes %.120s: %s has this route and %s does not. To keep the "
                     "difference, run 'vipgossip import' on each host.",
                     own->texts[i], plan->nodes[own->node].name, plan->nodes[other->node].name);
    }
}

static void note_differences(struct plan *plan, const struct plan_vip *vip, unsigned first)
{
    struct wishes taken, passed;

    find_wishes(plan, vip, first, &taken);
    for (unsigned node = first + 1; node < plan->node_count; node++) {
        if (vip->instances[node] == NULL)
            continue;
        find_wishes(plan, vip, node, &passed);
        note_missing(plan, vip, &taken, &passed);
        note_missing(plan, vip, &passed, &taken);
    }
}

/*
 * An IPv4 prefix brings its route by itself; one of IPv6 needs `route`. Its default metric is
 * higher than that of a connected route, so it is harmless where the host has the network.
 */
static void add_ipv6_networks(struct plan *plan, struct plan_vip *vip)
{
    for (unsigned i = 0; i < vip->address_count && plan->route_count < CONF_ROUTES_MAX; i++) {
        const struct plan_address *address = &vip->addresses[i];
        const struct route route = {.network = network_of(plan, address->text),
                                    .device = vip->interface};

        if (address->value.family != AF_INET6 || strchr(address->text, '/') == NULL ||
            route.network[0] == '\0' || value_is_link_local(&address->value) ||
            has_node_in(plan, &address->value) || is_known(vip, text_of(plan, vip, &route)))
            continue;
        vip->routes[vip->route_count++] = text_of(plan, vip, &route);
        plan->route_count++;
    }
}

void plan_routes(struct plan *plan)
{
    for (struct plan_vip *vip = plan->vips; vip < plan->vips + plan->vip_count; vip++) {
        const unsigned first = (unsigned)__builtin_ctzll(vip->candidates);

        take_routes(plan, first, vip->instances[first]);
        note_differences(plan, vip, first);
        add_ipv6_networks(plan, vip);
    }
}
