// SPDX-License-Identifier: MIT
/*
 * Converts the addresses in KEEPALIVED_VIRTUAL_IPS and similar variables, such as "203.0.113.5/29
 * dev eth1", to VIPs. A VIP has one interface, so addresses on several become a group of VIPs.
 * Each node has its own variables and interface names, and all must derive the same VIPs.
 */
#include "conf_variable.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

/* How many words it takes with it: after an address may stand what ip-address(8) knows, such as
 * "label eth0:vip". 0: it is none of them. */
static unsigned option_words(const char *text)
{
    static const char *const valued[] = {"label", "brd", "broadcast", "scope", "peer"};
    static const char *const plain[] = {"home", "nodad", "noprefixroute", "no_track"};
    for (size_t i = 0; i < sizeof(valued) / sizeof(valued[0]); i++) {
        if (strcmp(text, valued[i]) == 0)
            return 2;
    }
    for (size_t i = 0; i < sizeof(plain) / sizeof(plain[0]); i++) {
        if (strcmp(text, plain[i]) == 0)
            return 1;
    }
    return 0;
}

/* Does a variable for all addresses name that interface, or overrule it? */
static bool is_common_device(const char *device)
{
    static const char variable[] = "KEEPALIVED_INTERFACE";
    char *common = conf_environment_value(variable);
    const bool is_common = common != NULL && strcmp(common, device) == 0;
    free(common);
    return is_common || getenv("VIPGOSSIP_INTERFACE") != NULL;
}

static int read_device(struct conf_virtuals *list, const struct conf_place *place,
                       const char **text)
{
    char device[CONF_ITEM_MAX + 1];
    if (list->count == 0 || !conf_keepalived_next(text, device))
        return conf_fail(
            place,
            "dev must be between an address and its interface, such as 192.168.4.3/24 dev eth0");
    return is_common_device(device)
               ? 0
               : conf_value_interface(place, device, list->all[list->count - 1].device);
}

static int read_address(struct conf_virtuals *list, const struct conf_place *place, char *item)
{
    struct conf_error unused;
    const struct conf_place trial = {NULL, 0, place->key, &unused};
    if (list->count == CONF_ADDRESSES_MAX)
        return conf_fail(place, "too many addresses at %.64s; the limit is %d", item,
                         CONF_ADDRESSES_MAX);
    struct conf_address *address = &list->all[list->count++].address;
    if (conf_value_vip_address(&trial, item, address) == 0)
        return 0;
    item[strcspn(item, "/")] = '\0'; /* keepalived takes the first address of a network, too */
    return conf_value_vip_address(place, item, address);
}

int conf_virtual_read(struct conf_virtuals *list, const struct conf_place *place, const char *text)
{
    char item[CONF_ITEM_MAX + 1];
    int result = 0;
    while (result == 0 && conf_keepalived_next(&text, item)) {
        if (strcmp(item, "dev") == 0)
            result = read_device(list, place, &text);
        else if (option_words(item) == 0)
            result = read_address(list, place, item);
        else if (option_words(item) == 2)
            (void)conf_keepalived_next(&text, item);
    }
    return result;
}

static bool contains(const struct conf_address *network, const struct conf_address *address)
{
    for (unsigned bit = 0; bit < network->prefix; bit++) {
        if (((network->bytes[bit / 8] ^ address->bytes[bit / 8]) & 0x80U >> bit % 8) != 0)
            return false;
    }
    return network->family == address->family;
}

/* The prefix gives the holder a route to an IPv4 network that the nodes are not in. Elsewhere it
 * says nothing, and the line of one node may have it while that of another has not. */
static bool needs_prefix(const struct conf *conf, const struct conf_address *address)
{
    for (int i = 0; i < conf->node_count; i++) {
        if (contains(address, &conf->nodes[i].addresses[0]))
            return false;
    }
    return address->family == AF_INET;
}

/* The interface of the lowest address without a VIP, or NULL: the order of the variables is not the
 * same on every node. */
static const char *next_device(const struct conf_virtuals *list)
{
    const struct conf_virtual *lowest = NULL;
    for (unsigned i = 0; i < list->count; i++) {
        const struct conf_virtual *one = &list->all[i];
        if (!one->has_vip && (lowest == NULL || memcmp(one->address.bytes, lowest->address.bytes,
                                                       sizeof(one->address.bytes)) < 0))
            lowest = one;
    }
    return lowest != NULL ? lowest->device : NULL;
}

static int take_device(struct conf_virtuals *list, struct conf_target *target,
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

/* An address without an interface is on that of the instance, which another node may name. Whether
 * that is the one of another address decides which VIPs there are. */
static bool is_ambiguous(const struct conf_virtuals *list)
{
    unsigned named = 0;
    for (unsigned i = 0; i < list->count; i++)
        named += list->all[i].device[0] != '\0';
    return named > 0 && named < list->count && getenv("KEEPALIVED_INTERFACE") == NULL;
}

int conf_virtual_take(struct conf_virtuals *list, struct conf_target *target,
                      const struct conf_place *place)
{
    if (is_ambiguous(list))
        return conf_fail(place,
                         "only some addresses have a dev; set KEEPALIVED_INTERFACE for the others");
    for (const char *device; (device = next_device(list)) != NULL;) {
        if (take_device(list, target, place, device) < 0)
            return -1;
    }
    if (target->draft->conf.vip_count == 1)
        return 0;
    return conf_set_all_vips(target, place, conf_keyword(CONF_SECTION_VIP, "group"), "vip");
}
