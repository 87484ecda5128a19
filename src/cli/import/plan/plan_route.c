// SPDX-License-Identifier: MIT
/* Converts virtual_routes. Both keepalived and vipgossip.conf use the syntax of `ip route`. */
#include "plan/steps.h"

#include "common/array.h"
#include "conf/routed.h"

#include <string.h>

struct route {
    const char *network;
    const char *gateway;
    const char *source;
    const char *device;
    const char *metric;
    const char *unused; /* receives the values of ignored options */
    bool is_onlink;
    bool is_on_vmac; /* the device is created by keepalived and has only the VIP */
};

/* Returns the field for the value of option `word`, or nullptr if there is no such option. */
static const char **option_field(struct route *route, const char *word)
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

    for (size_t i = 0; i < ARRAY_SIZE(words); i++)
        if (strcmp(words[i].word, word) == 0)
            return words[i].value;
    return nullptr;
}

/* Returns the canonical network ("10.8.0.0/16" or "default"), or "" if `text` is invalid. */
static const char *network_of(struct plan *plan, const char *text)
{
    const size_t length = strcspn(text, "/");
    struct conf_address network;

    if (strcmp(text, "default") == 0)
        return text;
    if (!value_parse_ip(text, length, &network))
        return "";
    const int whole = conf_address_bits(&network);
    const int prefix =
        text[length] == '/' ? value_number(plan->arena, text + length + 1, -1) : whole;

    if (prefix < 0 || prefix > whole)
        return "";
    if (prefix == 0)
        return "default";
    network = conf_network_bound(network, (unsigned)prefix, false);
    return arena_format(plan->arena, "%s/%d", CONF_ADDRESS_STRING(&network), prefix);
}

/* Parses a route. Returns false if vipgossip.conf cannot express it. */
static bool read_route(struct plan *plan, unsigned node, const struct statement *line,
                       struct route *ret)
{
    *ret = (struct route){};
    for (unsigned i = 0; i < line->word_count; i++) {
        const char *word = line->words[i];
        const char **value = option_field(ret, word);
        if (strcmp(word, "onlink") == 0)
            ret->is_onlink = true;
        else if (value != nullptr)
            *value = tree_word(line, ++i);
        else if (ret->network == nullptr && network_of(plan, word)[0] != '\0')
            ret->network = word;
        else if (strcmp(word, "no_track") != 0)
            return false;
    }
    if (ret->device != nullptr) {
        const char *parent = plan_device(plan, node, ret->device);

        ret->is_on_vmac = strcmp(parent, ret->device) != 0;
        ret->device = parent;
    }
    ret->network = ret->network != nullptr ? network_of(plan, ret->network) : "";
    return ret->network[0] != '\0' && (!ret->is_onlink || ret->gateway != nullptr);
}

/* Chooses the instance's VIP for a route: the one with the route's source address, or else the one
 * on its interface, or else the first. */
static struct plan_vip *vip_for(struct plan *plan, unsigned node, const struct instance *instance,
                                const struct route *route)
{
    struct plan_vip *ret = nullptr;

    for (unsigned i = 0; i < plan->vip_count; i++) {
        struct plan_vip *vip = &plan->vips[i];
        if (vip->instances[node] != instance)
            continue;
        if (route->source != nullptr && plan_vip_has(vip, route->source))
            return vip;
        if (ret == nullptr ||
            (route->device != nullptr && strcmp(vip->devices[node], route->device) == 0))
            ret = vip;
    }
    return ret;
}

static const char *format_option(struct plan *plan, const char *name, const char *value)
{
    return value != nullptr ? arena_format(plan->arena, " %s %s", name, value) : "";
}

/* Formats a route. If the nodes name the interface differently, `dev` is omitted and each node
 * finds it by the gateway. */
static const char *format_route(struct plan *plan, const struct plan_vip *vip,
                                const struct route *route)
{
    const bool has_device = vip->interface != nullptr && route->device != nullptr &&
                            value_is_interface(plan->arena, route->device);

    return arena_format(
        plan->arena, "%s%s%s%s%s%s", route->network, format_option(plan, "via", route->gateway),
        format_option(plan, "dev", has_device ? route->device : nullptr),
        format_option(plan, "src", route->source), format_option(plan, "metric", route->metric),
        route->is_onlink ? " onlink" : "");
}

/* Returns true if the daemon accepts the route: one address family, and a numeric metric. */
static bool is_allowed(struct plan *plan, const struct route *route)
{
    struct value_address gateway, source;
    const bool is_v6 = strchr(route->network, ':') != nullptr;
    const bool is_default = strcmp(route->network, "default") == 0;

    if (route->gateway != nullptr && (!value_address(plan->arena, route->gateway, &gateway) ||
                                      (!is_default && (gateway.ip.family == AF_INET6) != is_v6)))
        return false;
    if (route->source != nullptr &&
        (!value_address(plan->arena, route->source, &source) ||
         (!is_default && (source.ip.family == AF_INET6) != is_v6) ||
         (route->gateway != nullptr && source.ip.family != gateway.ip.family)))
        return false;
    return route->metric == nullptr || strspn(route->metric, "0123456789") == strlen(route->metric);
}

/* Returns the VIP's first address whose network contains the gateway, or nullptr. */
static const struct value_address *find_in_network(const struct plan_vip *vip,
                                                   const struct value_address *gateway)
{
    for (unsigned i = 0; i < vip->address_count; i++) {
        const struct value_address *address = &vip->addresses[i].value;

        if (value_has_network(address) && !conf_address_is_link_local_v6(&address->ip) &&
            conf_same_network(&gateway->ip, &address->ip, address->prefix))
            return address;
    }
    return nullptr;
}

static const struct value_address *find_first(const struct plan_vip *vip, int family)
{
    for (unsigned i = 0; i < vip->address_count; i++)
        if (vip->addresses[i].value.ip.family == family &&
            !conf_address_is_link_local_v6(&vip->addresses[i].value.ip))
            return &vip->addresses[i].value;
    return nullptr;
}

static bool has_peer_in(struct plan *plan, const struct value_address *network)
{
    struct value_address peer;

    for (unsigned i = 0; i < plan->join_count; i++)
        if (value_address(plan->arena, plan->join[i], &peer) &&
            conf_same_network(&peer.ip, &network->ip, network->prefix))
            return true;
    return false;
}

/* Guesses from the files whether the VIP is the host's only possible source address. */
static bool guess_only_source(struct plan *plan, const struct plan_vip *vip,
                              const struct value_address *address, bool has_gateway)
{
    const unsigned node = (unsigned)__builtin_ctzll(vip->candidates);
    const bool has_vrrp =
        strcmp(vip->devices[node], plan_interface(plan, node, vip->instances[node])) == 0;

    if (value_has_network(address) &&
        (plan_has_node_in(plan, address, address->prefix) || has_peer_in(plan, address)))
        return false;
    /* VRRP needs a source address on its interface; unicast_src_ip, if set, is that address. */
    if (has_vrrp && (!has_gateway || vip->instances[node]->unicast_source != nullptr))
        return has_gateway;
    note_add(plan->notes, REVIEW_OF(vip),
             "virtual_routes: they have %s as their source only where the host has no address of "
             "its own in that network. The result assumes that it has %s. To be sure, run "
             "'vipgossip import' on each host.",
             address->text, has_vrrp ? "one" : "none");
    return !has_vrrp;
}

/*
 * Returns the VIP address that the route uses as its source under keepalived, or nullptr. The
 * kernel prefers the host's first address in the gateway's network, then its first address on the
 * interface.
 */
static const struct value_address *find_source(struct plan *plan, const struct plan_vip *vip,
                                               const struct route *route)
{
    const unsigned node = (unsigned)__builtin_ctzll(vip->candidates);
    const char *device = vip->devices[node];
    struct value_address gateway = {.ip.family = strchr(route->network, ':') != nullptr ? AF_INET6
                                                 : strchr(route->network, '.') != nullptr
                                                     ? AF_INET
                                                     : vip->addresses[0].value.ip.family};
    const bool has_gateway =
        route->gateway != nullptr && value_address(plan->arena, route->gateway, &gateway);
    const struct value_address *near = has_gateway ? find_in_network(vip, &gateway) : nullptr;
    const struct value_address *address =
        near != nullptr ? near : find_first(vip, gateway.ip.family);

    if (address == nullptr ||
        (route->device != nullptr ? strcmp(route->device, device) != 0 : near == nullptr))
        return nullptr;
    if (route->is_on_vmac)
        return address;
    if (!plan_sees_interface(plan, node, device))
        return guess_only_source(plan, vip, address, near != nullptr) ? address : nullptr;
    if (near != nullptr)
        return plan_is_on_link(plan, route->device, &gateway) ? nullptr : near;
    return plan_has_host_address(plan, device, address->ip.family) ? nullptr : address;
}

struct routes {
    unsigned count;
    struct route all[CONF_ROUTES_MAX];
};

/* Returns true if the VIP is the only IPv4 source address that this host has on its interface. */
static bool is_only_address(struct plan *plan, const struct plan_vip *vip)
{
    const unsigned node = (unsigned)__builtin_ctzll(vip->candidates);
    const char *device = vip->devices[node];

    return plan_is_per_host(plan) && !conf_is_routed(device) &&
           plan_sees_interface(plan, node, device) && find_first(vip, AF_INET) != nullptr &&
           !plan_has_host_address(plan, device, AF_INET);
}

/* Sets vip->source if every route should use the VIP's first address. Otherwise sets `src` on each
 * route that needs it. */
static void choose_sources(struct plan *plan, struct plan_vip *vip, struct routes *routes)
{
    const struct value_address *sources[CONF_ROUTES_MAX] = {nullptr};
    const bool is_only = is_only_address(plan, vip);
    bool is_wanted = is_only, fits_all = true;

    for (unsigned i = 0; i < routes->count; i++) {
        if (routes->all[i].source != nullptr)
            continue;
        sources[i] = find_source(plan, vip, &routes->all[i]);
        is_wanted |= sources[i] != nullptr;
        fits_all &= sources[i] != nullptr && sources[i] == find_first(vip, sources[i]->ip.family);
    }
    vip->source = is_wanted && fits_all;
    for (unsigned i = 0; i < routes->count && !vip->source; i++)
        if (routes->all[i].source == nullptr && sources[i] != nullptr)
            routes->all[i].source = sources[i]->text;
    if (is_only && !vip->source)
        note_add(plan->notes, REVIEW_OF(vip),
                 "%s: MASQUERADE cannot use this VIP, although its interface has no other address. "
                 "If you need that, use SNAT with the VIP's address.",
                 vip->name);
}

static void route_add(struct plan *plan, struct plan_vip *vip, const struct route *route)
{
    const char *text = format_route(plan, vip, route);

    if (value_is_among(vip->routes, vip->route_count, text))
        return;
    if (plan->route_count == CONF_ROUTES_MAX) {
        note_refuse(plan->notes, nullptr,
                    "there are more than %d routes, counting one for each IPv6 prefix",
                    CONF_ROUTES_MAX);
        return;
    }
    vip->routes[vip->route_count++] = text;
    plan->route_count++;
}

static void convert_routes(struct plan *plan, struct plan_vip *vip, unsigned node)
{
    const struct instance *instance = vip->instances[node];
    struct routes routes = {.count = 0};
    struct route route;

    for (const struct statement *line = instance->routes; line != nullptr; line = line->next) {
        const struct note what = {.severity = NOTE_REVIEW, .place = line->place, .subject = vip};
        const bool is_read = read_route(plan, node, line, &route);

        if (vip_for(plan, node, instance, &route) != vip)
            continue;
        if (is_read && plan->route_count + routes.count == CONF_ROUTES_MAX) {
            note_refuse(plan->notes, &line->place, "there are more than %d routes",
                        CONF_ROUTES_MAX);
            break;
        }
        if (!is_read || !is_allowed(plan, &route)) {
            note_add(plan->notes, &what,
                     "virtual_routes %.120s: not converted. Configure the route permanently on "
                     "every node, with its table and rules.",
                     line->text);
            continue;
        }
        if (route.source != nullptr && !plan_vip_has(vip, route.source)) {
            note_add(plan->notes, &what,
                     "virtual_routes %.120s: src is dropped, because it is not an address of the "
                     "VIP.",
                     line->text);
            route.source = nullptr;
        }
        routes.all[routes.count++] = route;
    }
    choose_sources(plan, vip, &routes);
    for (unsigned i = 0; i < routes.count; i++)
        route_add(plan, vip, &routes.all[i]);
}

/* The routes that one node's file gives a VIP, formatted as in the result. */
struct node_routes {
    unsigned node;
    unsigned count;
    const char *texts[CONF_ROUTES_MAX];
};

static void list_routes(struct plan *plan, const struct plan_vip *vip, unsigned node,
                        struct node_routes *ret)
{
    struct route route;

    *ret = (struct node_routes){.node = node};
    for (const struct statement *line = vip->instances[node]->routes;
         line != nullptr && ret->count < CONF_ROUTES_MAX; line = line->next) {
        const bool is_read = read_route(plan, node, line, &route);
        if (vip_for(plan, node, vip->instances[node], &route) == vip)
            ret->texts[ret->count++] = is_read ? format_route(plan, vip, &route) : line->text;
    }
}

static void note_missing(struct plan *plan, const struct plan_vip *vip,
                         const struct node_routes *own, const struct node_routes *other)
{
    for (unsigned i = 0; i < own->count; i++)
        if (!value_is_among(other->texts, other->count, own->texts[i]))
            note_add(plan->notes, REVIEW_OF(vip),
                     "virtual_routes %.120s: %s has this route and %s does not. To keep the "
                     "difference, run 'vipgossip import' on each host.",
                     own->texts[i], plan->nodes[own->node].name, plan->nodes[other->node].name);
}

static void note_differences(struct plan *plan, const struct plan_vip *vip, unsigned first)
{
    struct node_routes chosen, passed;

    list_routes(plan, vip, first, &chosen);
    EACH_BIT (node, vip->candidates & ~(UINT64_C(1) << first)) {
        list_routes(plan, vip, node, &passed);
        note_missing(plan, vip, &chosen, &passed);
        note_missing(plan, vip, &passed, &chosen);
    }
}

/* Adds a route for each IPv6 prefix; only an IPv4 prefix gets one implicitly. The default metric is
 * higher than a connected route's, so this is harmless if the host is already in that network. */
static void add_ipv6_networks(struct plan *plan, struct plan_vip *vip)
{
    for (unsigned i = 0; i < vip->address_count; i++) {
        const struct plan_address *address = &vip->addresses[i];
        const struct route route = {.network = network_of(plan, address->text),
                                    .device = vip->interface};

        if (address->value.ip.family != AF_INET6 || strchr(address->text, '/') == nullptr ||
            route.network[0] == '\0' || conf_address_is_link_local_v6(&address->value.ip) ||
            plan_has_node_in(plan, &address->value, address->value.prefix))
            continue;
        route_add(plan, vip, &route);
    }
}

void plan_routes(struct plan *plan)
{
    for (struct plan_vip *vip = plan->vips; vip < plan->vips + plan->vip_count; vip++) {
        const unsigned first = (unsigned)__builtin_ctzll(vip->candidates);

        convert_routes(plan, vip, first);
        note_differences(plan, vip, first);
        add_ipv6_networks(plan, vip);
    }
}
