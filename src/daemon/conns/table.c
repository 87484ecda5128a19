// SPDX-License-Identifier: MIT
#include "table.h"

#include "nftables/expression.h"

#include <string.h>

#define INGRESS_PRIORITY (-500)

/* Elements in one message, and in one batch; the largest has 68 bytes. */
#define ELEMENTS_MAX 900U

/* Between two copies of a segment; enough for a retransmission timeout that starts at 500 ms. */
#define WATCHED_MS  17000
#define WATCHED_MAX (256U * 1024U)

/* The type as which nft shows a sequence number; it has none for plain numbers in such a key. */
#define TYPE_MARK 19U

bool table_name_is_ours(const char *name)
{
    const size_t prefix = strlen(TABLE_PREFIX);

    return strncmp(name, TABLE_PREFIX, prefix) == 0 && strlen(name) < TABLE_NAME_MAX &&
           strpbrk(name + prefix, "._") != NULL &&
           name[prefix + strspn(name + prefix, "0123456789abcdef._")] == '\0';
}

/* Creates a set or map of connections. */
static void put_set(struct transaction *work, const struct rules_family *family,
                    enum rules_set which)
{
    const bool expires = which == RULES_SAMPLED || which == RULES_SEEN;
    struct nftnl_set *set = transaction_set(work, family->sets[which]);
    uint32_t length = 2 * (uint32_t)flow_bytes(family->af) + 8;
    uint32_t type = family->set_type << 18 | family->set_type << 12 |
                    TRANSACTION_TYPE_SERVICE << 6 | TRANSACTION_TYPE_SERVICE;

    if (which == RULES_SEEN) {
        length += 4;
        type = type << 6 | TYPE_MARK;
    }
    nftnl_set_set_u32(set, NFTNL_SET_KEY_TYPE, type);
    nftnl_set_set_u32(set, NFTNL_SET_KEY_LEN, length);
    if (which == RULES_KEPT) {
        nftnl_set_set_u32(set, NFTNL_SET_FLAGS, NFT_SET_MAP);
        nftnl_set_set_u32(set, NFTNL_SET_DATA_TYPE, TRANSACTION_TYPE_MAC);
        nftnl_set_set_u32(set, NFTNL_SET_DATA_LEN, KERNEL_MAC_BYTES);
    } else {
        nftnl_set_set_u32(set, NFTNL_SET_FLAGS, NFT_SET_EVAL | (expires ? NFT_SET_TIMEOUT : 0));
        nftnl_set_set_u32(set, NFTNL_SET_DESC_SIZE, expires ? WATCHED_MAX : 2 * FLOWS_MAX);
    }
    if (expires)
        nftnl_set_set_u64(set, NFTNL_SET_TIMEOUT, WATCHED_MS);
    transaction_add_set(work, set);
}

static void create(struct transaction *work, struct vip_ref vip, const char *interface)
{
    const struct transaction_hook hook = {NF_NETDEV_INGRESS, INGRESS_PRIORITY, interface};

    transaction_add_table(work);
    transaction_add_addresses(work, vip.conf, vip.index);
    transaction_add_chain(work, RULES_CHAIN_INGRESS, &hook);
    transaction_add_chain(work, RULES_CHAIN_FORWARD, NULL);
    transaction_add_chain(work, RULES_CHAIN_ICMP, NULL);
    for (unsigned i = 0; i < RULES_FAMILIES; i++) {
        const struct rules_family *family = &rules_families[i];

        transaction_add_chain(work, family->chain_tcp, NULL);
        transaction_add_chain(work, family->chain_open, NULL);
        transaction_add_chain(work, family->chain_watch, NULL);
        for (unsigned set = 0; set < RULES_SETS; set++)
            put_set(work, family, (enum rules_set)set);
    }
}

int table_create(struct channels *kernel, struct vip_ref vip, const char *interface,
                 struct table *ret)
{
    struct transaction work = transaction_begin(kernel->batch.bytes, ret->name);
    int result;

    (void)snprintf(ret->name, sizeof(ret->name), TABLE_PREFIX "%s",
                   transaction_suffix_of(vip.conf, vip.index).text);
    create(&work, vip, interface);
    result = transaction_commit(&work, &kernel->netfilter);
    if (result < 0)
        ret->name[0] = '\0';
    return result;
}

static void put_rules(struct transaction *work, const struct rules *wanted)
{
    struct rules rules = *wanted;

    rules.work = work;
    rules_write_shared(&rules);
    for (unsigned i = 0; i < RULES_FAMILIES; i++)
        rules_write_family(&rules, &rules_families[i]);
}

int table_write(struct channels *kernel, const struct table *table, const struct rules *rules)
{
    struct transaction work = transaction_begin(kernel->batch.bytes, table->name);

    transaction_delete_rules(&work);
    put_rules(&work, rules);
    return transaction_commit(&work, &kernel->netfilter);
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
    element = transaction_element(set, key, 2 * bytes + 8);
    if (hosts != NULL)
        nftnl_set_elem_set(element, NFTNL_SET_ELEM_DATA, hosts[flow->owner].mac, KERNEL_MAC_BYTES);
}

int table_insert(struct channels *kernel, const struct table *table, const struct flows *flows,
                 struct table_set to)
{
    int result = 0;

    for (size_t first = 0; first < flows->count && result == 0; first += ELEMENTS_MAX) {
        struct transaction work = transaction_begin(kernel->batch.bytes, table->name);

        for (unsigned f = 0; f < RULES_FAMILIES; f++) {
            const struct rules_family *family = &rules_families[f];
            struct nftnl_set *set = NULL;

            for (size_t i = first; i < flows->count && i < first + ELEMENTS_MAX; i++) {
                if (flows->items[i].family != family->af)
                    continue;
                if (set == NULL)
                    set = transaction_set(&work, family->sets[to.set]);
                add_flow(set, &flows->items[i], to.hosts);
            }
            if (set != NULL)
                transaction_add_elements(&work, set);
        }
        result = transaction_commit(&work, &kernel->netfilter);
    }
    return result;
}

int table_empty(struct channels *kernel, const struct table *table, enum rules_set set)
{
    struct transaction work = transaction_begin(kernel->batch.bytes, table->name);

    for (unsigned i = 0; i < RULES_FAMILIES; i++)
        transaction_empty_set(&work, transaction_set(&work, rules_families[i].sets[set]));
    return transaction_commit(&work, &kernel->netfilter);
}

int table_remove_named(struct channels *kernel, uint8_t family, const char *name)
{
    struct transaction work = transaction_begin(kernel->batch.bytes, name);

    transaction_delete_table(&work, family);
    return transaction_commit(&work, &kernel->netfilter);
}

int table_try(struct channels *kernel, struct vip_ref vip)
{
    static const uint8_t mac[KERNEL_MAC_BYTES];
    const struct rules rules = {.ifindex = KERNEL_LOOPBACK,
                                .own = mac,
                                .is_parked = true,
                                .owner_count = 1,
                                .owners = {mac}};
    struct transaction work = transaction_begin(kernel->batch.bytes, TABLE_PREFIX "trial");

    create(&work, vip, "lo");
    put_rules(&work, &rules);
    return transaction_try(&work, &kernel->netfilter);
}
