// SPDX-License-Identifier: MIT
#include "preserve/legacy_parking.h"

#include "preserve/forward_rules.h"

#include <libnftnl/set.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>
#include <stdio.h>
#include <string.h>

#define TABLES_MAX (3 * VIPS_MAX)

struct leftovers {
    const struct conf *conf;
    unsigned table_count;
    struct {
        uint8_t family;
        char name[TABLE_NAME_MAX];
    } tables[TABLES_MAX];
    unsigned count;
    struct conf_address addresses[CONF_ADDRESSES_MAX]; /* parked on lo */
    bool is_vip[CONF_ADDRESSES_MAX];                   /* listed in a table or the configuration */
};

/* Returns true if the name is TABLE_PREFIX followed by an address. */
static bool table_name_is_ours(const char *name)
{
    const size_t prefix = strlen(TABLE_PREFIX);

    return strncmp(name, TABLE_PREFIX, prefix) == 0 && strlen(name) < TABLE_NAME_MAX &&
           strpbrk(name + prefix, "._") != NULL &&
           name[prefix + strspn(name + prefix, "0123456789abcdef._")] == '\0';
}

static void note_table(void *arg, struct nlmsghdr *answer)
{
    struct leftovers *found = arg;
    const struct nfgenmsg *header = nlmsg_data(answer);
    const struct netlink_attributes all = netlink_parse(answer, sizeof(*header));
    const char *name =
        all.by_type[NFTA_TABLE_NAME] == NULL ? "" : nla_get_string(all.by_type[NFTA_TABLE_NAME]);
    const uint8_t family = header->nfgen_family;

    if ((family == NFPROTO_IPV4 || family == NFPROTO_IPV6 || family == NFPROTO_ARP) &&
        table_name_is_ours(name) && found->table_count < TABLES_MAX) {
        found->tables[found->table_count].family = family;
        (void)snprintf(found->tables[found->table_count++].name, TABLE_NAME_MAX, "%s", name);
    }
}

static void note_address(void *arg, struct nlmsghdr *answer)
{
    struct leftovers *found = arg;
    struct kernel_address address;

    if (!kernel_address_parse(answer, &address) || address.is_parked ||
        !kernel_address_is_parked(&address) || found->count == CONF_ADDRESSES_MAX)
        return;
    found->is_vip[found->count] =
        found->conf != NULL && conf_has_vip_address(found->conf, &address.address);
    found->addresses[found->count++] = address.address;
}

static int note_element(struct nftnl_set_elem *element, void *arg)
{
    struct leftovers *found = arg;
    uint32_t length = 0;
    const void *key = nftnl_set_elem_get(element, NFTNL_SET_ELEM_KEY, &length);

    for (unsigned i = 0; key != NULL && i < found->count; i++)
        found->is_vip[i] |= length == conf_family_bytes(found->addresses[i].family) &&
                            memcmp(key, found->addresses[i].bytes, length) == 0;
    return 0;
}

static void note_elements(void *arg, struct nlmsghdr *answer)
{
    struct nftnl_set *set = nftnl_set_alloc();

    if (set == NULL)
        return;
    if (nftnl_set_elems_nlmsg_parse(answer, set) == 0)
        (void)nftnl_set_elem_foreach(set, note_element, arg);
    nftnl_set_free(set);
}

static void remove_address(struct netlink *route, const struct conf_address *address)
{
    const struct rtnetlink_item item = {.verb = RTNETLINK_REMOVE,
                                        .address = address,
                                        .prefix = address->prefix,
                                        .ifindex = KERNEL_LOOPBACK};

    (void)netlink_command(route, rtnetlink_address_request(&item));
}

/* Removes the addresses first, because without the tables the host would answer ARP for them. */
void legacy_parking_remove(struct channels *kernel, const struct conf *conf)
{
    struct leftovers found = {.conf = conf};

    (void)rtnetlink_dump_addresses(&kernel->route, AF_UNSPEC,
                                   NETLINK_VISITOR(note_address, &found));
    (void)netlink_query(&kernel->netfilter,
                        transaction_query(NFPROTO_UNSPEC, NFT_MSG_GETTABLE, NLM_F_DUMP),
                        NETLINK_VISITOR(note_table, &found));
    for (unsigned i = 0; i < found.table_count; i++) {
        struct nl_msg *request =
            transaction_query(found.tables[i].family, NFT_MSG_GETSETELEM, NLM_F_DUMP);

        netlink_put_string(request, NFTA_SET_ELEM_LIST_TABLE, found.tables[i].name);
        netlink_put_string(request, NFTA_SET_ELEM_LIST_SET, "vip");
        (void)netlink_query(&kernel->netfilter, request, NETLINK_VISITOR(note_elements, &found));
    }
    for (unsigned i = 0; i < found.count; i++)
        if (found.is_vip[i])
            remove_address(&kernel->route, &found.addresses[i]);
    for (unsigned i = 0; i < found.table_count; i++)
        (void)channels_remove_table(kernel, found.tables[i].family, found.tables[i].name);
}
