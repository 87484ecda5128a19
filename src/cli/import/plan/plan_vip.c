// SPDX-License-Identifier: MIT
/*
 * Converts instances into VIPs: one VIP for each interface and MAC address that an instance uses.
 * Instances on two hosts that share an address are the same VIP, whatever their names.
 */
#include "plan/steps.h"

#include "keepalived/keyword.h"

#include "conf/routed.h"

#include <string.h>

#define REFRESH_MAX_S   3600
#define INTERVAL_MIN_MS 10
#define INTERVAL_MAX_MS 10000

/* An instance of one node, with the device and MAC address of the address being converted. */
struct source {
    const struct instance *instance;
    unsigned node;
    const char *interface; /* the interface that VRRP runs on */
    int family;            /* address family of VRRP, taken from the first address */
    const char *device;
    const char *mac; /* "": the device's own MAC address */
};

/* Rates how likely it is that the VIP is on the link of `source`; 0 means that it is not. Hosts may
 * name an interface differently, but VRRP needs the same router ID on both. */
static unsigned rate_link(const struct plan_vip *vip, const struct source *source)
{
    const unsigned first = (unsigned)__builtin_ctzll(vip->candidates);

    if (vip->instances[source->node] != nullptr)
        return strcmp(vip->devices[source->node], source->device) == 0 ? 3 : 0;
    if (vip->instances[first]->router_id != source->instance->router_id)
        return 0;
    return strcmp(vip->devices[first], source->device) == 0 ? 2 : 1;
}

/* Returns the VIP that has the address, or -1. Link-local addresses are distinct on each link. */
static int vip_of_address(const struct plan *plan, const struct source *source,
                          const struct value_address *address)
{
    unsigned best = 0;
    int ret = -1;

    for (unsigned i = 0; i < plan->vip_count; i++) {
        if (!plan_vip_has(&plan->vips[i], address->text))
            continue;
        const unsigned rating =
            conf_address_is_link_local_v6(&address->ip) ? rate_link(&plan->vips[i], source) : 1;
        if (rating > best) {
            best = rating;
            ret = (int)i;
        }
    }
    return ret;
}

static bool is_name_free(const struct plan *plan, const char *name)
{
    for (unsigned i = 0; i < plan->vip_count; i++)
        if (strcmp(plan->vips[i].name, name) == 0)
            return false;
    return name[0] != '\0';
}

/* Names a VIP after its instance, adding the interface or a number if the name is in use. */
static const char *name_of(struct plan *plan, const struct source *source)
{
    const char *name = plan_name(plan->arena, source->instance->unit.name);
    const char *ret = name[0] != '\0' ? name : "vip";

    if (!is_name_free(plan, ret))
        ret = plan_name(plan->arena, arena_format(plan->arena, "%.40s-%s", ret, source->device));
    for (unsigned i = 2; !is_name_free(plan, ret) && !plan->arena->is_full; i++)
        ret = plan_name(plan->arena, arena_format(plan->arena, "%.50s-%u", name, i));
    return ret;
}

static int vip_add(struct plan *plan, const struct source *source)
{
    struct plan_vip *vip = &plan->vips[plan->vip_count];
    vip->name = name_of(plan, source);
    vip->addresses = arena_alloc(plan->arena, CONF_ADDRESSES_MAX * sizeof(*vip->addresses));
    return vip->addresses != nullptr ? (int)plan->vip_count++ : -1;
}

/* At the limit on VIPs, merges the instance into a VIP with the same priority. Returns that VIP, or
 * -1. Each address of a merged VIP goes on the interface that has its subnet. */
static int merge_into_vip(struct plan *plan, const struct source *source)
{
    const int priority = value_number(plan->arena, source->instance->priority_text, 100);

    for (unsigned i = 0; i < plan->vip_count; i++) {
        struct plan_vip *vip = &plan->vips[i];
        const struct instance *other = vip->instances[source->node];
        if (other == nullptr || value_number(plan->arena, other->priority_text, 100) != priority)
            continue;
        vip->is_merged = true;
        note_add(plan->notes,
                 &(struct note){
                     .severity = NOTE_REVIEW, .place = source->instance->place, .subject = vip},
                 "A cluster has at most %d VIPs. The remaining instances move together with %s.",
                 VIPS_MAX, other->unit.name);
        return (int)i;
    }
    return -1;
}

/* Returns the VIP for a new address: an existing VIP of the instance, a new one, or -1. */
static int vip_for(struct plan *plan, const struct source *source)
{
    const char *name = source->instance->unit.name;
    const char *id = source->instance->router_id_text;

    for (unsigned i = 0; i < plan->vip_count; i++) {
        const struct plan_vip *vip = &plan->vips[i];
        if (vip->instances[source->node] == source->instance &&
            strcmp(vip->devices[source->node], source->device) == 0 &&
            strcmp(vip->macs[source->node], source->mac) == 0)
            return (int)i;
    }
    /* Another host may have the same instance with different addresses. */
    for (unsigned i = 0; i < plan->vip_count; i++) {
        EACH_BIT (node, plan->vips[i].candidates) {
            const struct instance *other = plan->vips[i].instances[node];
            const char *other_id = other->router_id_text;
            if (plan->vips[i].instances[source->node] == nullptr && other_id != nullptr &&
                id != nullptr && strcmp(other->unit.name, name) == 0 && strcmp(other_id, id) == 0)
                return (int)i;
        }
    }
    return plan->vip_count < VIPS_MAX ? vip_add(plan, source) : merge_into_vip(plan, source);
}

static bool is_converted(const struct plan *plan, const struct source *source)
{
    for (unsigned i = 0; i < plan->vip_count; i++)
        if (plan->vips[i].instances[source->node] == source->instance)
            return true;
    return false;
}

static void attach_instance(struct plan *plan, int vip, const struct source *source)
{
    struct plan_vip *one = &plan->vips[vip];

    if (one->instances[source->node] != nullptr)
        return;
    if (!is_converted(plan, source))
        keyword_note(plan->notes, source->instance->unit.section, one);
    one->instances[source->node] = source->instance;
    one->devices[source->node] = source->device;
    one->macs[source->node] = source->mac;
    one->candidates |= UINT64_C(1) << source->node;
}

/* Warns of an address that another node's file lacks; keepalived would drop that node's packets. */
static void note_difference(struct plan *plan, const struct source *source,
                            const struct plan_vip *vip, const struct note *what,
                            const struct value_address *value)
{
    const uint64_t others = vip->candidates & ~(UINT64_C(1) << source->node);

    if (others != 0)
        note_add(plan->notes, what,
                 "virtual_ipaddress %s is missing from the file of %s. In the result every "
                 "node has it.",
                 value->text, plan->nodes[__builtin_ctzll(others)].name);
}

static void note_mac_differs(struct plan *plan, const struct plan_vip *vip)
{
    note_add(plan->notes, REVIEW_OF(vip),
             "%s: use_vmac differs between the nodes. The result follows the first file.",
             vip->name);
}

static void count_device(struct plan *plan, const struct source *source)
{
    struct plan_node *node = &plan->nodes[source->node];

    if (value_is_among(node->devices, node->device_count, source->device))
        return;
    if (node->device_count < VIPS_MAX)
        node->devices[node->device_count++] = source->device;
    else
        plan->has_too_many_devices = true;
}

static void address_add(struct plan *plan, const struct source *source, const struct member *member)
{
    const struct value_address *value = &member->value;
    const struct note what = {.severity = NOTE_REVIEW, .place = member->statement->place};
    int vip = vip_of_address(plan, source, value);

    if (vip >= 0 && plan->vips[vip].instances[source->node] != nullptr) {
        const struct plan_vip *found = &plan->vips[vip];

        if (found->instances[source->node] != source->instance && !found->is_merged)
            note_add(plan->notes, &what,
                     "%s is in two instances. The result has it in the first one only.",
                     value->text);
        else if (strcmp(found->devices[source->node], source->device) != 0 && !found->is_merged)
            note_add(plan->notes, &what,
                     "%s is on two interfaces. The result has it on the first one only.",
                     value->text);
        else if (strcmp(found->macs[source->node], source->mac) != 0 && !found->is_merged)
            note_mac_differs(plan, found);
        return;
    }
    const bool is_new = vip < 0;
    if (is_new && plan->address_count < CONF_ADDRESSES_MAX)
        vip = vip_for(plan, source);
    if (vip < 0) {
        note_refuse(plan->notes, &what.place,
                    "%s exceeds the limit of %d VIPs with %d addresses; put the rest into a second "
                    "cluster, with another port",
                    value->text, VIPS_MAX, CONF_ADDRESSES_MAX);
        return;
    }
    attach_instance(plan, vip, source);
    count_device(plan, source);
    if (!is_new)
        return;
    struct plan_vip *one = &plan->vips[vip];
    note_difference(plan, source, one, &what, value);
    const bool has_variable = strstr(member->text, "${") != nullptr;
    one->addresses[one->address_count++] =
        (struct plan_address){has_variable ? member->text : value->text, *value};
    plan->address_count++;
}

static bool is_node_address(const struct plan *plan, const struct value_address *address)
{
    return value_is_among(plan->join, plan->join_count, address->text) ||
           plan_find_node(plan, address->text) >= 0;
}

/* Returns the virtual MAC address that keepalived uses for the address [RFC 5798 7.3], or "". */
static const char *mac_of(struct plan *plan, const struct source *source,
                          const struct member *member)
{
    const int family = member->value.ip.family;
    const struct statement *vmac = source->instance->vmac;
    const unsigned id = (unsigned)source->instance->router_id & 0xffU;
    const bool is_primary = strcmp(source->device, source->interface) == 0;
    const bool has_own = member->has_vmac || (source->instance->has_vmac_addr &&
                                              (!is_primary || family != source->family));

    if (conf_is_routed(source->device) || !(has_own || (is_primary && vmac != nullptr)))
        return "";
    for (unsigned i = 1; vmac != nullptr && i < vmac->word_count; i++) {
        const char *own = vmac->words[i];

        if (strlen(own) == strlen("00:00:5e:00:01:01") && own[2] == ':')
            return own;
        if (strlen(own) == strlen("00:00:5e:00:01:") && own[2] == ':')
            return arena_format(plan->arena, "%s%02x", own, id);
    }
    return arena_format(plan->arena, "00:00:5e:00:%s:%02x",
                        (has_own ? family : source->family) == AF_INET ? "01" : "02", id);
}

static void place_address(struct plan *plan, struct source *source, const struct member *member)
{
    if (source->family == 0)
        source->family = member->value.ip.family;
    source->device = member->device != nullptr ? plan_device(plan, source->node, member->device)
                                               : source->interface;
    source->mac = mac_of(plan, source, member);
    address_add(plan, source, member);
}

static void convert_address(struct plan *plan, struct source *source, const struct member *member)
{
    const struct note what = {.severity = NOTE_REVIEW, .place = member->statement->place};

    if (!member->is_address)
        note_add(plan->notes, &what, "virtual_ipaddress %.80s: not converted, because it is %s.",
                 member->text,
                 value_is_template(member->text) ? "a template that has not been filled in"
                                                 : "not a unicast address");
    else if (is_node_address(plan, &member->value))
        note_add(plan->notes, &what,
                 "virtual_ipaddress %.80s: not converted, because it is a host's own address.",
                 member->text);
    else
        place_address(plan, source, member);
    if (member->label != nullptr)
        note_add(plan->notes, INFO_AT(what.place),
                 "label %.32s: the address gets no label, so ifconfig does not list it. A server "
                 "that listens on the label, such as dnsmasq with interface=%.32s, must listen on "
                 "the address instead.",
                 member->label, member->label);
}

static void convert_addresses(struct plan *plan, struct source *source)
{
    const struct instance *instance = source->instance;

    for (const struct member *one = instance->addresses; one != nullptr; one = one->next)
        convert_address(plan, source, one);
    for (const struct member *one = instance->excluded_addresses; one != nullptr; one = one->next)
        convert_address(plan, source, one);
    if (instance->addresses == nullptr && instance->excluded_addresses == nullptr)
        note_add(plan->notes, REVIEW_AT(source->instance->place),
                 "vrrp_instance %.64s: not converted, because it has no virtual_ipaddress.",
                 source->instance->unit.name);
}

/* Returns true if, on some node, the VIP is not on VRRP's interface. */
static bool is_off_vrrp_link(const struct plan *plan, const struct plan_vip *vip)
{
    EACH_BIT (i, vip->candidates)
        if (strcmp(vip->devices[i], plan_interface(plan, i, vip->instances[i])) != 0)
            return true;
    return false;
}

/* Returns true if the address needs its prefix length. The prefix can be dropped only if the files
 * of all nodes are given, because hosts that are converted separately must get the same result. */
static bool needs_prefix(struct plan *plan, const struct value_address *address)
{
    return value_has_network(address) && !conf_address_is_non_host(&address->ip, address->prefix) &&
           (plan_is_per_host(plan) || !plan_has_node_in(plan, address, address->prefix));
}

/* Returns true if the files suggest that the nodes have an address in the VIP's network. */
static bool has_route_to(struct plan *plan, const struct plan_vip *vip)
{
    struct value_address network = vip->addresses[0].value;
    const bool knows_family = plan_has_node_in(plan, &network, 0);

    if (!value_has_network(&network))
        network.prefix =
            conf_address_bits(&network.ip) / 2U; /* no prefix given: assume a large subnet */
    return !is_off_vrrp_link(plan, vip) &&
           (plan_has_node_in(plan, &network, network.prefix) || !knows_family);
}

/* Sets the VIP's interface if all nodes use the same name. Otherwise the routing table decides. */
static void find_interface(struct plan *plan, struct plan_vip *vip)
{
    const char *found = nullptr;
    bool has_link_local = false;

    if (vip->is_merged)
        return;
    for (unsigned i = 0; i < vip->address_count; i++)
        has_link_local |= conf_address_is_link_local_v6(&vip->addresses[i].value.ip);
    EACH_BIT (i, vip->candidates) {
        if (!value_is_interface(plan->arena, vip->devices[i]))
            continue;
        if (found != nullptr && strcmp(found, vip->devices[i]) != 0) {
            const bool is_found = !has_link_local && has_route_to(plan, vip);
            note_add(plan->notes,
                     &(struct note){.severity = is_found ? NOTE_INFO : NOTE_REVIEW, .subject = vip},
                     "%s: the interface differs between the nodes (%s, %s). %s", vip->name, found,
                     vip->devices[i],
                     is_found ? "Each node finds its own by the route to the address."
                              : "A node without a route to the address cannot hold the VIP. Run "
                                "'vipgossip import' on each host.");
            if (!has_link_local)
                return;
        }
        found = found == nullptr ? vip->devices[i] : found;
    }
    vip->interface = found;
    if (found == nullptr && has_link_local) {
        vip->interface = "eth0";
        note_add(plan->notes, REVIEW_OF(vip),
                 "%s: a link-local address needs an interface. The result guesses eth0.",
                 vip->name);
    }
}

static void convert_settings(struct plan *plan, struct plan_vip *vip, unsigned node)
{
    const struct instance *instance = vip->instances[node];
    const char *refresh = instance->refresh;
    const char *mac = vip->macs[node];

    if (refresh == nullptr)
        refresh = plan_globals(plan, node).refresh;
    if (refresh != nullptr)
        vip->refresh_s = value_clamp(value_number(plan->arena, refresh, 0), 0, REFRESH_MAX_S);
    if (vip->mac != nullptr && strcmp(vip->mac, mac) != 0)
        note_mac_differs(plan, vip);
    else
        vip->mac = mac;
}

static void finish_vip(struct plan *plan, struct plan_vip *vip)
{
    if (!plan_is_per_host(plan) && (vip->candidates & (vip->candidates - 1)) == 0)
        note_add(plan->notes, REVIEW_OF(vip),
                 "%s is in the file of one node only, so it cannot fail over.", vip->name);
    find_interface(plan, vip);
    EACH_BIT (i, vip->candidates)
        convert_settings(plan, vip, i);
    if (vip->mac != nullptr && vip->mac[0] == '\0')
        vip->mac = nullptr;
    for (unsigned i = 0; i < vip->address_count; i++) {
        struct plan_address *address = &vip->addresses[i];
        if (strstr(address->text, "${") == nullptr && needs_prefix(plan, &address->value))
            address->text =
                arena_format(plan->arena, "%s/%u", address->value.text, address->value.prefix);
    }
}

/* Picks the shortest advert_int and master-down time for the whole cluster, so that no instance
 * fails over later than before. */
static void find_timing(struct plan *plan, const struct source *source)
{
    const struct timers timers = plan_timers(plan, source->node, source->instance);
    const int64_t advert_ms = value_clamp(source->instance->advert_ms, INTERVAL_MIN_MS, INT64_MAX);
    const int64_t interval_ms = value_clamp(advert_ms, 0, INTERVAL_MAX_MS);

    if (plan->interval_ms == 0 || interval_ms < plan->interval_ms)
        plan->interval_ms = interval_ms;
    if (plan->down_ms == 0 || timers.down_adverts * advert_ms < plan->down_ms)
        plan->down_ms = timers.down_adverts * advert_ms;
    if (timers.down_adverts * timers.advert_ms > plan->longest_down_ms)
        plan->longest_down_ms = timers.down_adverts * timers.advert_ms;
}

static const char *lowest_address(const struct plan_vip *vip)
{
    const char *ret = vip->addresses[0].value.text;

    for (unsigned i = 1; i < vip->address_count; i++)
        if (strcmp(vip->addresses[i].value.text, ret) < 0)
            ret = vip->addresses[i].value.text;
    return ret;
}

/*
 * Names a VIP after its lowest address. VIPs on different links may share a link-local address; all
 * but one then get a suffix, regardless of their order in the file. A host with only one of these
 * VIPs uses no suffix, so its name may differ; import cannot detect that.
 */
static const char *name_of_vip(struct plan *plan, const struct plan_vip *vip)
{
    const char *address = lowest_address(vip);
    const int id = vip->instances[0]->router_id;
    bool is_first = true, has_same_id = false;

    for (const struct plan_vip *other = plan->vips; other < plan->vips + plan->vip_count; other++) {
        if (other == vip || strcmp(lowest_address(other), address) != 0)
            continue;
        const int other_id = other->instances[0]->router_id;
        has_same_id |= other_id == id;
        is_first &=
            id < other_id || (id == other_id && strcmp(vip->devices[0], other->devices[0]) < 0);
    }
    if (is_first)
        return address;
    const char *ret =
        has_same_id
            ? plan_name(plan->arena, arena_format(plan->arena, "%s-%s", address, vip->devices[0]))
            : arena_format(plan->arena, "%s-%d", address, id);
    note_add(
        plan->notes, REVIEW_OF(vip),
        "%s is a VIP on several interfaces, and the one on %.32s is named %s. Hosts match VIPs "
        "by name, and a host with other instances or interfaces gets other names. Compare the "
        "results, and give the VIP of each network the same name on every host.",
        address, vip->devices[0], ret);
    return ret;
}

void plan_vips(struct plan *plan)
{
    for (unsigned i = 0; i < plan->host_count; i++) {
        const struct host *host = &plan->hosts[i];
        struct source source = {.node = (unsigned)host->node};

        for (source.instance = host->instances; host->node >= 0 && source.instance != nullptr;
             source.instance = source.instance->next) {
            source.interface = plan_interface(plan, source.node, source.instance);
            source.family = 0;
            convert_addresses(plan, &source);
            find_timing(plan, &source);
        }
    }
    /* Hosts that are converted separately must arrive at the same names. */
    for (unsigned i = 0; plan_is_per_host(plan) && i < plan->vip_count; i++)
        plan->vips[i].name = name_of_vip(plan, &plan->vips[i]);
    for (unsigned i = 0; i < plan->vip_count; i++)
        finish_vip(plan, &plan->vips[i]);
}
