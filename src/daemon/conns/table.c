// SPDX-License-Identifier: MIT
#include "table.h"

#include <arpa/inet.h>
#include <errno.h>
#include <libnftnl/chain.h>
#include <libnftnl/set.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>
#include <stdio.h>
#include <string.h>

#define INGRESS_PRIORITY (-500)
#define TABLE_F_OWNER    2U /* of Linux 5.12 */

/* Elements in one message, and in one batch; the largest has 68 bytes. */
#define ELEMENTS_MAX 900U

/* As nft names types; several in one key are six bits each. */
#define TYPE_MAC     9U
#define TYPE_SERVICE 13U

/* A transaction in the making. */
struct work {
    struct batch *batch;
    const char *name;
    uint32_t sets;           /* created so far */
    struct nftnl_rule *rule; /* being written */
};

bool table_name_is_ours(const char *name)
{
    const size_t prefix = strlen(TABLE_PREFIX);

    return strncmp(name, TABLE_PREFIX, prefix) == 0 && strlen(name) < TABLE_NAME_MAX &&
           strpbrk(name + prefix, "._") != NULL &&
           name[prefix + strspn(name + prefix, "0123456789abcdef._")] == '\0';
}

static struct work begin(struct channels *kernel, const char *name)
{
    batch_begin(&kernel->batch, &kernel->netfilter);
    return (struct work){.batch = &kernel->batch, .name = name};
}

static struct nlmsghdr *message(struct work *work, int type, int flags)
{
    const struct nfgenmsg header = {.nfgen_family = NFPROTO_NETDEV, .version = NFNETLINK_V0};

    return batch_add(work->batch, NFNL_SUBSYS_NFTABLES << 8 | type, flags, &header, sizeof(header));
}

/* `interface` NULL: packets come here from another chain only. */
static void put_chain(struct work *work, const char *name, const char *interface)
{
    struct nftnl_chain *chain = nftnl_chain_alloc();

    nftnl_chain_set_str(chain, NFTNL_CHAIN_TABLE, work->name);
    nftnl_chain_set_str(chain, NFTNL_CHAIN_NAME, name);
    if (interface != NULL) {
        nftnl_chain_set_str(chain, NFTNL_CHAIN_TYPE, "filter");
        nftnl_chain_set_u32(chain, NFTNL_CHAIN_HOOKNUM, NF_NETDEV_INGRESS);
        nftnl_chain_set_s32(chain, NFTNL_CHAIN_PRIO, INGRESS_PRIORITY);
        nftnl_chain_set_str(chain, NFTNL_CHAIN_DEV, interface);
    }
    nftnl_chain_nlmsg_build_payload(message(work, NFT_MSG_NEWCHAIN, NLM_F_CREATE), chain);
    nftnl_chain_free(chain);
}

static struct nftnl_set *new_set(const struct work *work, const char *name)
{
    struct nftnl_set *set = nftnl_set_alloc();

    nftnl_set_set_str(set, NFTNL_SET_TABLE, work->name);
    nftnl_set_set_str(set, NFTNL_SET_NAME, name);
    return set;
}

/* `flags` 0: a set of addresses; else of connections. */
static void put_set(struct work *work, const struct rules_family *family, const char *name,
                    uint32_t flags)
{
    const uint32_t bytes = (uint32_t)flow_bytes(family->af);
    const uint32_t tuple =
        family->set_type << 18 | family->set_type << 12 | TYPE_SERVICE << 6 | TYPE_SERVICE;
    struct nftnl_set *set = new_set(work, name);

    nftnl_set_set_u32(set, NFTNL_SET_ID, ++work->sets);
    nftnl_set_set_u32(set, NFTNL_SET_FLAGS, flags);
    nftnl_set_set_u32(set, NFTNL_SET_KEY_TYPE, flags == 0 ? family->set_type : tuple);
    nftnl_set_set_u32(set, NFTNL_SET_KEY_LEN, flags == 0 ? bytes : 2 * bytes + 8);
    if (flags == NFT_SET_EVAL)
        nftnl_set_set_u32(set, NFTNL_SET_DESC_SIZE, 2 * FLOWS_MAX);
    if (flags == NFT_SET_MAP) {
        nftnl_set_set_u32(set, NFTNL_SET_DATA_TYPE, TYPE_MAC);
        nftnl_set_set_u32(set, NFTNL_SET_DATA_LEN, KERNEL_MAC_BYTES);
    }
    nftnl_set_nlmsg_build_payload(message(work, NFT_MSG_NEWSET, NLM_F_CREATE), set);
    nftnl_set_free(set);
}

/* Frees the set. A deletion without elements empties it. */
static void put_elements(struct work *work, int type, struct nftnl_set *set)
{
    nftnl_set_elems_nlmsg_build_payload(
        message(work, type, type == NFT_MSG_NEWSETELEM ? NLM_F_CREATE : 0), set);
    nftnl_set_free(set);
}

static struct nftnl_set_elem *add_element(struct nftnl_set *set, const void *key, size_t bytes)
{
    struct nftnl_set_elem *element = nftnl_set_elem_alloc();

    nftnl_set_elem_set(element, NFTNL_SET_ELEM_KEY, key, (uint32_t)bytes);
    nftnl_set_elem_add(set, element);
    return element;
}

static void put_addresses(struct work *work, const struct rules_family *family, struct vip_ref vip)
{
    struct nftnl_set *set;

    if (!conf_vip_has_family(vip.conf, &vip.conf->vips[vip.index], family->af))
        return;
    set = new_set(work, family->set_vip);
    for (unsigned i = 0; i < vip_ref_count(vip); i++)
        if (vip_ref_address(vip, i)->family == family->af)
            (void)add_element(set, vip_ref_address(vip, i)->bytes, flow_bytes(family->af));
    put_elements(work, NFT_MSG_NEWSETELEM, set);
}

static void create(struct work *work, struct vip_ref vip, const char *interface)
{
    struct nlmsghdr *table = message(work, NFT_MSG_NEWTABLE, NLM_F_CREATE | NLM_F_EXCL);

    mnl_attr_put_strz(table, NFTA_TABLE_NAME, work->name);
    mnl_attr_put_u32(table, NFTA_TABLE_FLAGS, htonl(TABLE_F_OWNER));
    put_chain(work, RULES_CHAIN_INGRESS, interface);
    put_chain(work, RULES_CHAIN_FORWARD, NULL);
    put_chain(work, RULES_CHAIN_ICMP, NULL);
    for (unsigned i = 0; i < RULES_FAMILIES; i++) {
        const struct rules_family *family = &rules_families[i];

        put_chain(work, family->chain_tcp, NULL);
        put_chain(work, family->chain_open, NULL);
        put_set(work, family, family->set_vip, 0);
        put_set(work, family, family->set_mine, NFT_SET_EVAL);
        put_set(work, family, family->map_kept, NFT_SET_MAP);
        put_addresses(work, family, vip);
    }
}

int table_create(struct channels *kernel, struct vip_ref vip, const char *interface,
                 struct table *ret)
{
    char text[CONF_ADDRESS_TEXT];
    struct work work = begin(kernel, ret->name);
    int result;

    (void)conf_address_text(vip_ref_address(vip, 0), false, text);
    for (char *at = strchr(text, ':'); at != NULL; at = strchr(at, ':'))
        *at = '_'; /* nft would not take a colon on its command line */
    (void)snprintf(ret->name, sizeof(ret->name), TABLE_PREFIX "%s", text);
    create(&work, vip, interface);
    result = batch_run(work.batch, &kernel->netfilter);
    if (result < 0)
        ret->name[0] = '\0';
    return result;
}

static void finish_rule(struct work *work)
{
    if (work->rule == NULL)
        return;
    nftnl_rule_nlmsg_build_payload(message(work, NFT_MSG_NEWRULE, NLM_F_CREATE | NLM_F_APPEND),
                                   work->rule);
    nftnl_rule_free(work->rule);
    work->rule = NULL;
}

static struct nftnl_rule *append_rule(void *arg, const char *chain)
{
    struct work *work = arg;

    finish_rule(work);
    work->rule = nftnl_rule_alloc();
    nftnl_rule_set_str(work->rule, NFTNL_RULE_TABLE, work->name);
    nftnl_rule_set_str(work->rule, NFTNL_RULE_CHAIN, chain);
    return work->rule;
}

static void put_rules(struct work *work, const struct rules *wanted)
{
    struct rules rules = *wanted;

    rules.append = append_rule;
    rules.arg = work;
    rules_write_shared(&rules);
    for (unsigned i = 0; i < RULES_FAMILIES; i++)
        rules_write_family(&rules, &rules_families[i]);
    finish_rule(work);
}

int table_write(struct channels *kernel, const struct table *table, const struct rules *rules)
{
    struct work work = begin(kernel, table->name);

    mnl_attr_put_strz(message(&work, NFT_MSG_DELRULE, 0), NFTA_RULE_TABLE, table->name);
    put_rules(&work, rules);
    return batch_run(work.batch, &kernel->netfilter);
}

/* Each part of a key fills whole words. */
static void add_flow(struct nftnl_set *set, const struct flow *flow, const struct list_host *hosts)
{
    const size_t bytes = flow_bytes(flow->family);
    struct nftnl_set_elem *element;
    uint8_t key[40] = {0};

    memcpy(key, flow->client, bytes);
    memcpy(key + bytes, flow->vip, bytes);
    memcpy(key + 2 * bytes, &flow->client_port, sizeof(flow->client_port));
    memcpy(key + 2 * bytes + 4, &flow->vip_port, sizeof(flow->vip_port));
    element = add_element(set, key, 2 * bytes + 8);
    if (hosts != NULL)
        nftnl_set_elem_set(element, NFTNL_SET_ELEM_DATA, hosts[flow->owner].mac, KERNEL_MAC_BYTES);
}

int table_insert(struct channels *kernel, const struct table *table, const struct flows *flows,
                 const struct list_host *hosts)
{
    int result = 0;

    for (size_t first = 0; first < flows->count && result == 0; first += ELEMENTS_MAX) {
        struct work work = begin(kernel, table->name);

        for (unsigned f = 0; f < RULES_FAMILIES; f++) {
            const struct rules_family *family = &rules_families[f];
            struct nftnl_set *set = NULL;

            for (size_t i = first; i < flows->count && i < first + ELEMENTS_MAX; i++) {
                if (flows->items[i].family != family->af)
                    continue;
                if (set == NULL)
                    set = new_set(&work, hosts == NULL ? family->set_mine : family->map_kept);
                add_flow(set, &flows->items[i], hosts);
            }
            if (set != NULL)
                put_elements(&work, NFT_MSG_NEWSETELEM, set);
        }
        result = batch_run(work.batch, &kernel->netfilter);
    }
    return result;
}

int table_empty(struct channels *kernel, const struct table *table)
{
    struct work work = begin(kernel, table->name);

    for (unsigned i = 0; i < RULES_FAMILIES; i++) {
        put_elements(&work, NFT_MSG_DELSETELEM, new_set(&work, rules_families[i].set_mine));
        put_elements(&work, NFT_MSG_DELSETELEM, new_set(&work, rules_families[i].map_kept));
    }
    return batch_run(work.batch, &kernel->netfilter);
}

int table_remove_named(struct channels *kernel, uint8_t family, const char *name)
{
    const struct nfgenmsg header = {.nfgen_family = family, .version = NFNETLINK_V0};

    batch_begin(&kernel->batch, &kernel->netfilter);
    mnl_attr_put_strz(batch_add(&kernel->batch, NFNL_SUBSYS_NFTABLES << 8 | NFT_MSG_DELTABLE, 0,
                                &header, sizeof(header)),
                      NFTA_TABLE_NAME, name);
    return batch_run(&kernel->batch, &kernel->netfilter);
}

int table_try(struct channels *kernel, struct vip_ref vip)
{
    static const uint8_t mac[KERNEL_MAC_BYTES];
    const struct rules rules = {
        .ifindex = KERNEL_LOOPBACK, .own = mac, .owner_count = 1, .owners = {mac}};
    struct work work = begin(kernel, TABLE_PREFIX "trial");

    create(&work, vip, "lo");
    put_rules(&work, &rules);
    return batch_try(work.batch, &kernel->netfilter);
}
