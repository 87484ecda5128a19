// SPDX-License-Identifier: MIT
#include "legacy.h"

#include "place.h"
#include "table.h"

#include <libnftnl/set.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/rtnetlink.h>
#include <stdio.h>
#include <string.h>

#define TABLES_MAX (3 * CONF_VIPS_MAX)

struct leftovers {
    const struct conf *conf;
    unsigned table_count;
    struct {
        uint8_t family;
        char name[TABLE_NAME_MAX];
    } tables[TABLES_MAX];
    unsigned count;
    struct conf_address addresses[CONF_ADDRESSES_MAX]; /* on lo */
    bool is_named[CONF_ADDRESSES_MAX];                 /* by one of the tables */
};

static int note_table(const struct nlmsghdr *answer, void *arg)
{
    struct leftovers *found = arg;
    const struct nfgenmsg *header = mnl_nlmsg_get_payload(answer);
    const struct channel_nest all = channel_attributes(answer, sizeof(*header));
    const char *name =
        all.items[NFTA_TABLE_NAME] == NULL ? "" : mnl_attr_get_str(all.items[NFTA_TABLE_NAME]);
    const uint8_t family = header->nfgen_family;

    if ((family == NFPROTO_IPV4 || family == NFPROTO_IPV6 || family == NFPROTO_ARP) &&
        table_name_is_ours(name) && found->table_count < TABLES_MAX) {
        found->tables[found->table_count].family = family;
        (void)snprintf(found->tables[found->table_count++].name, TABLE_NAME_MAX, "%s", name);
    }
    return MNL_CB_OK;
}

static void note_address(void *arg, const struct kernel_address *address)
{
    struct leftovers *found = arg;

    if (address->is_parked || !kernel_address_is_served(address) ||
        found->count == CONF_ADDRESSES_MAX)
        return;
    for (unsigned i = 0; found->conf != NULL && i < found->conf->address_count; i++)
        found->is_named[found->count] |=
            conf_address_equal(&found->conf->addresses[i], &address->address);
    found->addresses[found->count++] = address->address;
}

static int note_element(struct nftnl_set_elem *element, void *arg)
{
    struct leftovers *found = arg;
    uint32_t length = 0;
    const void *key = nftnl_set_elem_get(element, NFTNL_SET_ELEM_KEY, &length);

    for (unsigned i = 0; key != NULL && i < found->count; i++)
        found->is_named[i] |= length == flow_bytes(found->addresses[i].family) &&
                              memcmp(key, found->addresses[i].bytes, length) == 0;
    return 0;
}

static int note_elements(const struct nlmsghdr *answer, void *arg)
{
    struct nftnl_set *set = nftnl_set_alloc();

    if (set == NULL)
        return MNL_CB_OK;
    if (nftnl_set_elems_nlmsg_parse(answer, set) == 0)
        (void)nftnl_set_elem_foreach(set, note_element, arg);
    nftnl_set_free(set);
    return MNL_CB_OK;
}

static struct nlmsghdr *nft_request(char buffer[static 256], int type, uint8_t family)
{
    const struct nfgenmsg header = {.nfgen_family = family, .version = NFNETLINK_V0};

    return channel_request(buffer, NFNL_SUBSYS_NFTABLES << 8 | type, NLM_F_DUMP, &header,
                           sizeof(header));
}

static void remove_address(struct channel *route, const struct conf_address *address)
{
    const struct ifaddrmsg header = {.ifa_family = address->family,
                                     .ifa_prefixlen = address->prefix,
                                     .ifa_index = KERNEL_LOOPBACK};
    _Alignas(struct nlmsghdr) char buffer[256];
    struct nlmsghdr *request = channel_request(buffer, RTM_DELADDR, 0, &header, sizeof(header));

    mnl_attr_put(request, IFA_LOCAL, flow_bytes(address->family), address->bytes);
    (void)channel_order(route, request);
}

/* The addresses go first: without its tables the host would answer ARP for them. */
void legacy_remove(struct channels *kernel, const struct conf *conf)
{
    struct leftovers found = {.conf = conf};
    _Alignas(struct nlmsghdr) char buffer[256];

    (void)place_visit_addresses(&kernel->route, note_address, &found);
    (void)channel_ask(&kernel->netfilter, nft_request(buffer, NFT_MSG_GETTABLE, NFPROTO_UNSPEC),
                      note_table, &found);
    for (unsigned i = 0; i < found.table_count; i++) {
        struct nlmsghdr *request = nft_request(buffer, NFT_MSG_GETSETELEM, found.tables[i].family);

        mnl_attr_put_strz(request, NFTA_SET_ELEM_LIST_TABLE, found.tables[i].name);
        mnl_attr_put_strz(request, NFTA_SET_ELEM_LIST_SET, "vip");
        (void)channel_ask(&kernel->netfilter, request, note_elements, &found);
    }
    for (unsigned i = 0; i < found.count; i++)
        if (found.is_named[i])
            remove_address(&kernel->route, &found.addresses[i]);
    for (unsigned i = 0; i < found.table_count; i++)
        (void)table_remove_named(kernel, found.tables[i].family, found.tables[i].name);
}
