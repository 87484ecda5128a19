// SPDX-License-Identifier: MIT
/*
 * The VIPs: an instance is one, or one per interface on which it has addresses. What has an address
 * in common in the files of two hosts is the same VIP, whatever each of them calls it.
 */
#include "plan.h"

#include "keyword.h"
#include "member.h"

#include <string.h>

/* RFC 5737: no host has them. */
#define UNKNOWN_ADDRESS "192.0.2.%u"
#define UNKNOWN_FIRST   101U
#define NAME_BYTES      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_"

#define INTERVAL_DEFAULT_MS 1000 /* of keepalived */
#define INTERVAL_MIN_MS     10
#define INTERVAL_MAX_MS     10000

/* An instance in the file of one node. */
struct source {
    const struct statement *instance;
    int node;
    const char *interface;
};

static int vip_of_address(const struct plan *plan, const struct value_address *address)
{
    for (unsigned i = 0; i < plan->vip_count; i++) {
        for (unsigned j = 0; j < plan->vips[i].address_count; j++) {
            if (strcmp(plan->vips[i].addresses[j].value.text, address->text) == 0)
                return (int)i;
        }
    }
    return -1;
}

static bool is_free(const struct plan *plan, const char *name)
{
    for (unsigned i = 0; i < plan->vip_count; i++) {
        if (strcmp(plan->vips[i].name, name) == 0)
            return false;
    }
    return name[0] != '\0';
}

/* The name of the instance; with the interface if the instance has another VIP already. */
static const char *name_of(struct plan *plan, const struct source *source, const char *device)
{
    const char *name = plan_name(plan->pool, tree_word(source->instance, 1));
    const char *ret = name[0] != '\0' ? name : "vip";

    if (!is_free(plan, ret))
        ret = plan_name(plan->pool, pool_format(plan->pool, "%.40s-%s", ret, device));
    for (unsigned i = 2; !is_free(plan, ret) && !plan->pool->is_full; i++)
        ret = plan_name(plan->pool, pool_format(plan->pool, "%.50s-%u", name, i));
    return ret;
}

static int vip_add(struct plan *plan, const struct source *source, const char *device)
{
    if (plan->vip_count == CONF_VIPS_MAX)
        return -1;
    struct plan_vip *vip = &plan->vips[plan->vip_count];
    vip->name = name_of(plan, source, device);
    vip->addresses = pool_take(plan->pool, CONF_ADDRESSES_MAX * sizeof(*vip->addresses));
    return vip->addresses != NULL ? (int)plan->vip_count++ : -1;
}

/*
 * With more instances than there can be VIPs, those with the same priority are one: its addresses
 * may be on several interfaces, each on that of its own network. -1: there is none with that
 * priority.
 */
static int vip_alike(struct plan *plan, const struct source *source)
{
    const int priority = value_number(plan->pool, value_text(source->instance, "priority"), 100);

    for (unsigned i = 0; i < plan->vip_count; i++) {
        struct plan_vip *vip = &plan->vips[i];
        const struct statement *other = vip->instances[source->node];
        if (other == NULL ||
            value_number(plan->pool, value_text(other, "priority"), 100) != priority)
            continue;
        vip->is_mixed = true;
        note_add(
            plan->notes,
            &(struct note){.weight = NOTE_LOOK, .place = source->instance->place, .subject = vip},
            "there are more instances than the %d VIPs that a cluster has; from here on they "
            "move together with %s",
            CONF_VIPS_MAX, vip->name);
        return (int)i;
    }
    return -1;
}

/* The VIP that an address which no VIP has yet belongs to: one of the instance, or a new one. */
static int vip_for(struct plan *plan, const struct source *source, const char *device)
{
    const char *name = tree_word(source->instance, 1);
    const char *id = value_text(source->instance, "virtual_router_id");

    for (unsigned i = 0; i < plan->vip_count; i++) {
        const struct plan_vip *vip = &plan->vips[i];
        if (vip->instances[source->node] == source->instance &&
            strcmp(vip->devices[source->node], device) == 0)
            return (int)i;
    }
    /* Another host has the instance with other addresses. */
    for (unsigned i = 0; i < plan->vip_count; i++) {
        for (unsigned n = 0; n < plan->node_count; n++) {
            const struct statement *other = plan->vips[i].instances[n];
            const char *other_id = other != NULL ? value_text(other, "virtual_router_id") : NULL;
            if (plan->vips[i].instances[source->node] == NULL && other_id != NULL && id != NULL &&
                strcmp(tree_word(other, 1), name) == 0 && strcmp(other_id, id) == 0)
                return (int)i;
        }
    }
    return plan->vip_count < CONF_VIPS_MAX ? vip_add(plan, source, device)
                                           : vip_alike(plan, source);
}

static bool is_taken(const struct plan *plan, const struct source *source)
{
    for (unsigned i = 0; i < plan->vip_count; i++) {
        if (plan->vips[i].instances[source->node] == source->instance)
            return true;
    }
    return false;
}

static void take_instance(struct plan *plan, int vip, const struct source *source,
                          const char *device)
{
    struct plan_vip *one = &plan->vips[vip];

    if (one->instances[source->node] != NULL)
        return;
    if (!is_taken(plan, source))
        keyword_note(plan->notes, source->instance, one);
    one->instances[source->node] = source->instance;
    one->devices[source->node] = device;
}

/* As the file has it if a variable is in it: vipgossip.conf knows them, too. */
static const char *text_of(struct plan *plan, const char *text, const struct value_address *value)
{
    return strstr(text, "${") != NULL ? text
                                      : pool_text(plan->pool, value->text, strlen(value->text));
}

/* keepalived would refuse the datagrams of a node with other addresses; here all have the same. */
static void note_difference(struct plan *plan, const struct source *source,
                            const struct plan_vip *vip, const struct note *what,
                            const struct value_address *value)
{
    for (unsigned i = 0; i < plan->node_count; i++) {
        if ((int)i != source->node && vip->instances[i] != NULL) {
            note_add(plan->notes, what,
                     "virtual_ipaddress %s: is not in the file of %s; here the VIP has it on every "
                     "node",
                     value->text, plan->nodes[i].name);
            return;
        }
    }
}

static void address_add(struct plan *plan, const struct source *source, const struct member *member,
                        const struct value_address *value)
{
    const char *device = member->device != NULL ? plan_device(plan, source->node, member->device)
                                                : source->interface;
    const struct note what = {.weight = NOTE_LOOK, .place = member->statement->place};
    int vip = vip_of_address(plan, value);

    if (vip >= 0 && plan->vips[vip].instances[source->node] != NULL) {
        if (plan->vips[vip].instances[source->node] != source->instance &&
            !plan->vips[vip].is_mixed)
            note_add(plan->notes, &what, "%s: is in two instances; a VIP has it once", value->text);
        return;
    }
    const bool is_new = vip < 0;
    vip = is_new ? vip_for(plan, source, device) : vip;
    if (vip < 0 || plan->address_count == CONF_ADDRESSES_MAX) {
        note_add(
            plan->notes, &what,
            "%s: a cluster has at most %d VIPs with %d addresses; make a second cluster of the "
            "rest, with another port",
            value->text, CONF_VIPS_MAX, CONF_ADDRESSES_MAX);
        return;
    }
    take_instance(plan, vip, source, device);
    if (!is_new)
        return;
    struct plan_vip *one = &plan->vips[vip];
    note_difference(plan, source, one, &what, value);
    one->addresses[one->address_count++] =
        (struct plan_address){text_of(plan, member->text, value), *value};
    plan->address_count++;
}

static int node_of(const struct plan *plan, const struct value_address *address)
{
    for (unsigned i = 0; i < plan->node_count; i++) {
        for (unsigned j = 0; j < plan->nodes[i].address_count; j++) {
            if (strcmp(plan->nodes[i].addresses[j], address->text) == 0)
                return (int)i;
        }
    }
    return -1;
}

/* An address that nobody has, the same one for the same word in each file. */
static const char *placeholder_of(struct plan *plan, const char *word)
{
    unsigned number = 0;

    while (number < plan->unknown_count && strcmp(plan->unknown[number], word) != 0)
        number++;
    if (number == plan->unknown_count && number + 1 < UNKNOWN_MAX)
        plan->unknown[plan->unknown_count++] = word;
    return pool_format(plan->pool, UNKNOWN_ADDRESS, UNKNOWN_FIRST + number);
}

/* ${NAME} may stay, with a default that is not taken for an address. */
static const char *with_default(struct plan *plan, const char *word, const char *placeholder)
{
    const size_t name = strncmp(word, "${", 2) == 0 ? strspn(word + 2, NAME_BYTES) : 0;

    return name > 0 && name <= CONF_VARIABLE_MAX && word[2 + name] == '}'
               ? pool_format(plan->pool, "${%.*s:-%s}", (int)name, word + 2, placeholder)
               : placeholder;
}

/* An address that cannot be taken over, or is missing: there is one to be completed in its place.
 */
static void take_unknown(struct plan *plan, const struct source *source,
                         const struct member *member, const char *why)
{
    const char *placeholder = placeholder_of(plan, member->text);
    struct member completed = *member;
    struct value_address value;

    completed.text = with_default(plan, member->text, placeholder);
    if (!value_address(plan->pool, completed.text, &value))
        return;
    address_add(plan, source, &completed, &value);
    const int vip = vip_of_address(plan, &value);
    note_add(plan->notes,
             &(struct note){.weight = NOTE_LOOK,
                            .place = member->statement->place,
                            .subject = vip >= 0 ? &plan->vips[vip] : NULL},
             "virtual_ipaddress %.80s: %s; write one in the place of %s", member->text, why,
             placeholder);
}

static bool has_address(struct plan *plan, const struct statement *instance)
{
    struct member_cursor cursor = {0};
    struct value_address value;
    struct member member;

    while (member_next(&cursor, instance, "virtual_ipaddress", &member)) {
        if (value_address(plan->pool, member.text, &value))
            return true;
    }
    return false;
}

static void take_address(struct plan *plan, const struct source *source,
                         const struct member *member)
{
    struct value_address value;

    if (!value_address(plan->pool, member->text, &value)) {
        if (value_is_template(member->text) || !has_address(plan, source->instance))
            take_unknown(plan, source, member, "is no address");
        else
            note_add(plan->notes,
                     &(struct note){.weight = NOTE_LOOK, .place = member->statement->place},
                     "virtual_ipaddress %.80s: is no address that a VIP can have", member->text);
        return;
    }
    const int node = node_of(plan, &value);
    if (node >= 0)
        take_unknown(plan, source, member,
                     pool_format(plan->pool,
                                 "is the own address of node %s, and a VIP is one that no host has "
                                 "for itself",
                                 plan->nodes[node].name));
    else
        address_add(plan, source, member, &value);
    if (member->label != NULL)
        note_add(plan->notes,
                 &(struct note){.weight = NOTE_LEFT_OUT, .place = member->statement->place},
                 "label %.32s: the address has no label; 'vipgossip status' and 'ip address' show "
                 "it",
                 member->label);
}

static void take_addresses(struct plan *plan, const struct source *source)
{
    static const char *const keywords[] = {"virtual_ipaddress", "virtual_ipaddress_excluded"};
    unsigned count = 0;

    for (size_t i = 0; i < sizeof(keywords) / sizeof(keywords[0]); i++) {
        struct member_cursor cursor = {0};
        struct member member;
        while (member_next(&cursor, source->instance, keywords[i], &member)) {
            take_address(plan, source, &member);
            count++;
        }
    }
    if (count == 0)
        take_unknown(plan, source, &(struct member){.statement = source->instance, .text = ""},
                     "is missing, as where a cloud moves the address");
}

/* Is a node in the network of that address? `ret_is_known`: the files say an address of a node. */
static bool has_node(struct plan *plan, const struct value_address *address, bool *ret_is_known)
{
    struct value_address own;

    for (unsigned i = 0; i < plan->node_count; i++) {
        for (unsigned j = 0; j < plan->nodes[i].address_count; j++) {
            if (plan->nodes[i].is_unknown ||
                !value_address(plan->pool, plan->nodes[i].addresses[j], &own) ||
                own.family != address->family)
                continue;
            *ret_is_known = true;
            if (value_is_in_network(&own, address, address->prefix))
                return true;
        }
    }
    return false;
}

/* Is it on another interface than the one that VRRP uses? */
static bool is_elsewhere(const struct plan *plan, const struct plan_vip *vip)
{
    for (unsigned i = 0; i < plan->node_count; i++) {
        if (vip->instances[i] != NULL && vip->devices[i] != NULL &&
            strcmp(vip->devices[i], plan_interface(plan, (int)i, vip->instances[i])) != 0)
            return true;
    }
    return false;
}

/*
 * Does the VIP bring a network that the nodes are not in? Then its prefix stays. Where the files do
 * not say the nodes' addresses, they are taken to be in the network of the interface that VRRP
 * uses, unless the VIP is what a router has.
 */
static bool brings_network(struct plan *plan, const struct plan_vip *vip,
                           const struct value_address *address)
{
    const unsigned whole = address->family == AF_INET ? 32 : 128;
    bool is_known = false;

    if (address->prefix == 0 || address->prefix == whole || value_is_edge(address) ||
        has_node(plan, address, &is_known))
        return false;
    return is_known || is_elsewhere(plan, vip) || value_is_router(address);
}

/* Do the files suggest that the nodes have an address in its network? */
static bool is_routed(struct plan *plan, const struct plan_vip *vip)
{
    struct value_address network = vip->addresses[0].value;
    const unsigned whole = network.family == AF_INET ? 32 : 128;
    bool is_known = false;

    if (network.prefix == 0 || network.prefix == whole)
        network.prefix = whole / 2; /* hardly any link is larger */
    return !is_elsewhere(plan, vip) && (has_node(plan, &network, &is_known) || !is_known);
}

/* The interface if it has one name on all nodes whose files there are; else the route tells. */
static void find_interface(struct plan *plan, struct plan_vip *vip)
{
    const char *found = NULL;
    bool has_link_local = false;

    if (vip->is_mixed)
        return;
    for (unsigned i = 0; i < vip->address_count; i++)
        has_link_local |= value_is_link_local(&vip->addresses[i].value);
    for (unsigned i = 0; i < plan->node_count; i++) {
        if (vip->instances[i] == NULL || !value_is_interface(plan->pool, vip->devices[i]))
            continue;
        if (found != NULL && strcmp(found, vip->devices[i]) != 0) {
            const bool is_found = !has_link_local && is_routed(plan, vip);
            note_add(
                plan->notes,
                &(struct note){.weight = is_found ? NOTE_LEFT_OUT : NOTE_LOOK, .subject = vip},
                "interface: has another name on each node (%s, %s); %s", found, vip->devices[i],
                is_found ? "each finds its own by the route to the address"
                         : "where no network of the host leads to it, the node cannot hold the "
                           "VIP: write its own interface into the file of each node");
            if (!has_link_local)
                return;
        }
        found = found == NULL ? vip->devices[i] : found;
    }
    vip->interface = found != NULL ? found : has_link_local ? "eth0" : NULL;
}

static void take_preemption(struct plan *plan, struct plan_vip *vip,
                            const struct statement *instance)
{
    const int64_t delay_ms = value_ms(plan->pool, value_text(instance, "preempt_delay"), 0);
    const int64_t refresh_ms = value_ms(plan->pool, value_text(instance, "garp_master_refresh"), 0);
    const struct statement *nopreempt = value_find(instance, "nopreempt");
    const char *state = value_text(instance, "state");

    vip->preempt &= nopreempt == NULL;
    if (delay_ms > vip->preempt_delay_ms)
        vip->preempt_delay_ms = delay_ms < 3600000 ? delay_ms : 3600000;
    if (refresh_ms / 1000 > vip->refresh_s)
        vip->refresh_s = refresh_ms / 1000 < 3600 ? refresh_ms / 1000 : 3600;
    if (nopreempt != NULL && state != NULL && strcmp(state, "MASTER") == 0)
        note_add(plan->notes,
                 &(struct note){.weight = NOTE_LOOK, .place = nopreempt->place, .subject = vip},
                 "nopreempt: keepalived ignores it beside state MASTER; here it counts: leave out "
                 "preempt = false if the preferred node is to take the VIP back");
}

static void finish(struct plan *plan, struct plan_vip *vip)
{
    find_interface(plan, vip);
    vip->preempt = true;
    for (unsigned i = 0; i < plan->node_count; i++) {
        if (vip->instances[i] != NULL)
            take_preemption(plan, vip, vip->instances[i]);
    }
    for (unsigned i = 0; i < vip->address_count; i++) {
        struct plan_address *address = &vip->addresses[i];
        if (strstr(address->text, "${") == NULL && brings_network(plan, vip, &address->value))
            address->text =
                pool_format(plan->pool, "%s/%u", address->value.text, address->value.prefix);
    }
}

/*
 * The shortest advert_int. The one second that keepalived has without one, and that nearly every
 * file repeats, is no wish: vipgossip's own default notices a death sooner.
 */
static void find_interval(struct plan *plan, const struct statement *instance)
{
    const char *text = value_text(instance, "advert_int");
    const int64_t ms = value_ms(plan->pool, text, INTERVAL_DEFAULT_MS);
    const int64_t allowed = ms < INTERVAL_MIN_MS   ? INTERVAL_MIN_MS
                            : ms > INTERVAL_MAX_MS ? INTERVAL_MAX_MS
                                                   : ms;

    if (ms != INTERVAL_DEFAULT_MS && (plan->interval_ms == 0 || allowed < plan->interval_ms))
        plan->interval_ms = allowed;
}

void plan_vips(struct plan *plan)
{
    for (unsigned i = 0; i < plan->host_count; i++) {
        struct source source = {.node = plan->hosts[i].node};
        while (source.node >= 0 && (source.instance = plan_next_section(
                                        &plan->hosts[i], "vrrp_instance", source.instance))) {
            source.interface = plan_interface(plan, source.node, source.instance);
            take_addresses(plan, &source);
            find_interval(plan, source.instance);
        }
    }
    for (unsigned i = 0; i < plan->vip_count; i++)
        finish(plan, &plan->vips[i]);
}
