// SPDX-License-Identifier: MIT
/*
 * Converts the addresses in KEEPALIVED_VIRTUAL_IPS and similar variables, such as "203.0.113.5/29
 * dev eth1", to VIPs. A VIP has one interface, so addresses on several become a group of VIPs.
 * Each node has its own variables and interface names, and all must derive the same VIPs.
 */
#include "environment/virtual.h"

#include "environment/variable.h"
#include "model/fail.h"
#include "parse/section.h"
#include "parse/setting.h"
#include "parse/value.h"

#include "conf/image.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

/* Returns true if `device` is the one in KEEPALIVED_INTERFACE, or if VIPGOSSIP_INTERFACE is set. */
static bool is_common_device(const struct conf_virtuals *list, const char *device)
{
    return strcmp(list->interface, device) == 0 || getenv("VIPGOSSIP_INTERFACE") != nullptr;
}

static int read_device(struct conf_virtuals *list, const struct conf_place *place,
                       const char **text)
{
    char device[IMAGE_ITEM_MAX + 1];
    if (list->count == 0 || !image_next_item(text, device))
        return conf_fail(
            place,
            "dev must be between an address and its interface, such as 192.168.4.3/24 dev eth0");
    return is_common_device(list, device)
               ? 0
               : conf_value_interface(place, device, list->all[list->count - 1].device);
}

static int read_address(struct conf_virtuals *list, const struct conf_place *place, char *item)
{
    if (list->count == CONF_ADDRESSES_MAX)
        return conf_fail(place, "too many addresses at %.64s; the limit is %d", item,
                         CONF_ADDRESSES_MAX);
    struct conf_address *address = &list->all[list->count++].address;
    if (conf_value_vip_address(nullptr, item, address) == 0)
        return 0;
    item[strcspn(item, "/")] = '\0'; /* keepalived also accepts the network address */
    return conf_value_vip_address(place, item, address);
}

static bool is_listed(const char *text, const char *const *words)
{
    while (*words != nullptr && strcmp(text, *words) != 0)
        words++;
    return *words != nullptr;
}

int conf_virtual_read(struct conf_virtuals *list, const struct conf_place *place, const char *text)
{
    /* Options of ip-address(8) that may follow an address, and are skipped. */
    static const char *const with_value[] = {"label", "brd", "broadcast", "scope", "peer", nullptr};
    static const char *const flags[] = {"home", "nodad", "noprefixroute", "no_track", nullptr};
    char item[IMAGE_ITEM_MAX + 1];
    int result = 0;
    while (result == 0 && image_next_item(&text, item))
        if (strcmp(item, "dev") == 0)
            result = read_device(list, place, &text);
        else if (is_listed(item, with_value))
            (void)image_next_item(&text, item);
        else if (!is_listed(item, flags))
            result = read_address(list, place, item);
    return result;
}

/* The prefix length matters only for an IPv4 subnet that contains no node, as it gives the holder a
 * route there. Otherwise it is dropped, because it may differ between the nodes' variables. */
static bool needs_prefix(const struct conf *conf, const struct conf_address *address)
{
    for (int i = 0; i < conf->node_count; i++) {
        const struct conf_address *node = &conf->nodes[i].addresses[0];
        if (conf_same_network(node, address, address->prefix))
            return false;
    }
    return address->family == AF_INET;
}

/* Returns the interface of the lowest address that has no VIP yet, or nullptr. The order of the
 * variables may differ between nodes, so it must not matter. */
static const char *next_device(const struct conf_virtuals *list)
{
    const struct conf_virtual *lowest = nullptr;
    for (unsigned i = 0; i < list->count; i++) {
        const struct conf_virtual *one = &list->all[i];
        if (!one->has_vip && (lowest == nullptr || memcmp(one->address.bytes, lowest->address.bytes,
                                                          sizeof(one->address.bytes)) < 0))
            lowest = one;
    }
    return lowest != nullptr ? lowest->device : nullptr;
}

static int add_device_vip(struct conf_virtuals *list, struct conf_target *target,
                          const struct conf_place *place, const char *device)
{
    const struct conf *conf = &target->draft->conf;
    char name[CONF_NAME_MAX + 1] = "vip";
    char text[CONF_ADDRESS_TEXT];
    if (conf->vip_count > 0)
        (void)snprintf(name, sizeof(name), "vip-%d", conf->vip_count + 1);
    if (conf_section_begin(target, place, CONF_SECTION_VIP, name) < 0)
        return -1;
    for (unsigned i = 0; i < list->count; i++) {
        struct conf_virtual *one = &list->all[i];
        if (strcmp(one->device, device) != 0)
            continue;
        one->has_vip = true;
        (void)conf_address_text(&one->address, needs_prefix(conf, &one->address), text);
        if (conf_set(target, place, conf_keyword(CONF_SECTION_VIP, "address"), text) < 0)
            return -1;
    }
    return device[0] == '\0'
               ? 0
               : conf_set(target, place, conf_keyword(CONF_SECTION_VIP, "interface"), device);
}

/* An address without "dev" uses KEEPALIVED_INTERFACE. If that is not set, it is unclear whether the
 * address shares an interface with one that has "dev", and nodes could derive different VIPs. */
static bool is_ambiguous(const struct conf_virtuals *list)
{
    unsigned named = 0;
    for (unsigned i = 0; i < list->count; i++)
        named += list->all[i].device[0] != '\0';
    return named > 0 && named < list->count && getenv("KEEPALIVED_INTERFACE") == nullptr;
}

int conf_virtual_apply(struct conf_virtuals *list, struct conf_target *target,
                       const struct conf_place *place)
{
    if (is_ambiguous(list))
        return conf_fail(place,
                         "only some addresses have a dev; set KEEPALIVED_INTERFACE for the others");
    for (const char *device; (device = next_device(list)) != nullptr;)
        if (add_device_vip(list, target, place, device) < 0)
            return -1;
    if (target->draft->conf.vip_count == 1)
        return 0;
    return conf_set_all_vips(target, place, conf_keyword(CONF_SECTION_VIP, "group"), "vip");
}
