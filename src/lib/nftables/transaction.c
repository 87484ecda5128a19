// SPDX-License-Identifier: MIT
#include "nftables/transaction.h"

#include <errno.h>
#include <libnftnl/chain.h>
#include <libnftnl/common.h>
#include <libnftnl/table.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>
#include <stdlib.h>
#include <string.h>

#define TABLE_F_OWNER   2U /* since Linux 5.12 */
#define TABLE_F_PERSIST 4U /* since Linux 6.9 */

/* Space to reserve per message: libnftnl checks no bounds, but attribute lengths are 16 bits. */
constexpr size_t MESSAGE_BYTES_MAX = 64 * 1024;

static void finish_message(struct transaction *work)
{
    if (work->rule != nullptr) {
        nftnl_rule_nlmsg_build_payload(work->message, work->rule);
        nftnl_rule_free(work->rule);
    }
    if (work->message != nullptr)
        work->batch.length += NLMSG_ALIGN(work->message->nlmsg_len);
    work->rule = nullptr;
    work->message = nullptr;
}

/* Returns space for the next message. A full batch is reset and marked as failed. */
static char *make_room(struct transaction *work)
{
    finish_message(work);
    if (work->batch.length + MESSAGE_BYTES_MAX > work->batch.size) {
        work->batch.length = 0;
        work->batch.error = -EMSGSIZE;
    }
    return work->batch.bytes + work->batch.length;
}

static struct nlmsghdr *add_message(struct transaction *work, uint16_t type, uint16_t flags)
{
    work->message = nftnl_nlmsg_build_hdr(make_room(work), type, work->family, flags, 0);
    return work->message;
}

struct transaction_suffix transaction_suffix_of(const struct conf *conf, unsigned vip)
{
    const struct conf_vip *section = &conf->vips[vip];
    const char *zone = conf_vip_zone(conf, section);
    struct transaction_suffix ret;

    (void)snprintf(ret.text, sizeof(ret.text), "%s%s%.15s",
                   CONF_ADDRESS_STRING(&conf->addresses[section->address_first]),
                   zone[0] != '\0' ? "-" : "", zone);
    for (char *at = strchr(ret.text, ':'); at != nullptr; at = strchr(at, ':'))
        *at = '_';
    return ret;
}

struct transaction transaction_begin(char *buffer, const char *table)
{
    struct transaction work = {
        .table = table, .family = NFPROTO_NETDEV, .batch.size = NETLINK_SEND_BYTES};

    work.batch.bytes = buffer;
    work.message = nftnl_batch_begin(buffer, 0);
    return work;
}

bool transaction_begin_large(struct transaction *ret, const char *table, uint8_t family)
{
    char *buffer = malloc(TRANSACTION_LARGE_BYTES);

    if (buffer == nullptr)
        return false;
    *ret = transaction_begin(buffer, table);
    ret->batch.size = TRANSACTION_LARGE_BYTES;
    ret->family = family;
    return true;
}

static void put_table(struct transaction *work, uint32_t flags)
{
    struct nftnl_table *table = nftnl_table_alloc();

    nftnl_table_set_str(table, NFTNL_TABLE_NAME, work->table);
    if (flags != 0)
        nftnl_table_set_u32(table, NFTNL_TABLE_FLAGS, flags);
    nftnl_table_nlmsg_build_payload(work->message, table);
    nftnl_table_free(table);
}

void transaction_add_table(struct transaction *work)
{
    (void)add_message(work, NFT_MSG_NEWTABLE, NLM_F_CREATE | NLM_F_EXCL);
    put_table(work, TABLE_F_OWNER);
}

void transaction_add_persistent_table(struct transaction *work, bool is_owned)
{
    (void)add_message(work, NFT_MSG_NEWTABLE, NLM_F_CREATE | NLM_F_EXCL);
    put_table(work, is_owned ? TABLE_F_OWNER | TABLE_F_PERSIST : 0);
}

void transaction_ensure_table(struct transaction *work)
{
    (void)add_message(work, NFT_MSG_NEWTABLE, NLM_F_CREATE);
    put_table(work, 0);
}

void transaction_delete_table(struct transaction *work, uint8_t family)
{
    work->message = nftnl_nlmsg_build_hdr(make_room(work), NFT_MSG_DELTABLE, family, 0, 0);
    put_table(work, 0);
}

static struct nftnl_rule *put_rule(struct transaction *work, uint16_t type, uint16_t flags)
{
    (void)add_message(work, type, flags);
    work->rule = nftnl_rule_alloc();
    nftnl_rule_set_str(work->rule, NFTNL_RULE_TABLE, work->table);
    return work->rule;
}

void transaction_delete_rules(struct transaction *work)
{
    (void)put_rule(work, NFT_MSG_DELRULE, 0);
}

struct nftnl_rule *transaction_add_rule(struct transaction *work, const char *chain)
{
    struct nftnl_rule *rule = put_rule(work, NFT_MSG_NEWRULE, NLM_F_CREATE | NLM_F_APPEND);

    nftnl_rule_set_str(rule, NFTNL_RULE_CHAIN, chain);
    return rule;
}

static void put_chain(struct transaction *work, const char *name,
                      const struct transaction_hook *hook, const char *type)
{
    struct nftnl_chain *chain = nftnl_chain_alloc();

    nftnl_chain_set_str(chain, NFTNL_CHAIN_TABLE, work->table);
    nftnl_chain_set_str(chain, NFTNL_CHAIN_NAME, name);
    if (hook != nullptr) {
        nftnl_chain_set_str(chain, NFTNL_CHAIN_TYPE, type);
        nftnl_chain_set_u32(chain, NFTNL_CHAIN_HOOKNUM, hook->number);
        nftnl_chain_set_s32(chain, NFTNL_CHAIN_PRIO, hook->priority);
        if (hook->interface != nullptr)
            nftnl_chain_set_str(chain, NFTNL_CHAIN_DEV, hook->interface);
    }
    nftnl_chain_nlmsg_build_payload(add_message(work, NFT_MSG_NEWCHAIN, NLM_F_CREATE), chain);
    nftnl_chain_free(chain);
}

void transaction_add_chain(struct transaction *work, const char *name,
                           const struct transaction_hook *hook)
{
    put_chain(work, name, hook, "filter");
}

void transaction_add_nat_chain(struct transaction *work, const char *name,
                               const struct transaction_hook *hook)
{
    put_chain(work, name, hook, "nat");
}

struct nftnl_set *transaction_new_set(const struct transaction *work, const char *name)
{
    struct nftnl_set *set = nftnl_set_alloc();

    nftnl_set_set_str(set, NFTNL_SET_TABLE, work->table);
    nftnl_set_set_str(set, NFTNL_SET_NAME, name);
    return set;
}

void transaction_add_set(struct transaction *work, struct nftnl_set *set)
{
    nftnl_set_set_u32(set, NFTNL_SET_ID, ++work->sets);
    nftnl_set_nlmsg_build_payload(add_message(work, NFT_MSG_NEWSET, NLM_F_CREATE), set);
    nftnl_set_free(set);
}

void transaction_add_elements(struct transaction *work, struct nftnl_set *set)
{
    nftnl_set_elems_nlmsg_build_payload(add_message(work, NFT_MSG_NEWSETELEM, NLM_F_CREATE), set);
    nftnl_set_free(set);
}

void transaction_empty_set(struct transaction *work, struct nftnl_set *set)
{
    nftnl_set_elems_nlmsg_build_payload(add_message(work, NFT_MSG_DELSETELEM, 0), set);
    nftnl_set_free(set);
}

struct nftnl_set_elem *transaction_element(struct nftnl_set *set, const void *key, size_t length)
{
    struct nftnl_set_elem *element = nftnl_set_elem_alloc();

    nftnl_set_elem_set(element, NFTNL_SET_ELEM_KEY, key, (uint32_t)length);
    nftnl_set_elem_add(set, element);
    return element;
}

static void add_family(struct transaction *work, const struct conf *conf, unsigned vip,
                       uint8_t family)
{
    const struct conf_vip *section = &conf->vips[vip];
    const bool ipv4 = family == AF_INET;
    const char *name = ipv4 ? TRANSACTION_SET_IPV4 : TRANSACTION_SET_IPV6;
    const uint32_t length = ipv4 ? 4 : 16;
    struct nftnl_set *set = transaction_new_set(work, name);

    nftnl_set_set_u32(set, NFTNL_SET_KEY_TYPE,
                      ipv4 ? TRANSACTION_TYPE_IPV4 : TRANSACTION_TYPE_IPV6);
    nftnl_set_set_u32(set, NFTNL_SET_KEY_LEN, length);
    transaction_add_set(work, set);
    if (!conf_vip_has_family(conf, section, family))
        return;
    set = transaction_new_set(work, name);
    for (unsigned i = 0; i < section->address_count; i++) {
        const struct conf_address *address = &conf->addresses[section->address_first + i];

        if (address->family == family)
            (void)transaction_element(set, address->bytes, length);
    }
    transaction_add_elements(work, set);
}

void transaction_add_addresses(struct transaction *work, const struct conf *conf, unsigned vip)
{
    add_family(work, conf, vip, AF_INET);
    add_family(work, conf, vip, AF_INET6);
}

int transaction_commit_large(struct transaction *work, struct netlink *netfilter)
{
    const int result = transaction_commit(work, netfilter);

    free(work->batch.bytes);
    return result;
}

/* The kernel rolls back a batch without an end marker. */
int transaction_try(struct transaction *work, struct netlink *netfilter)
{
    finish_message(work);
    return netlink_batch_run(netfilter, &work->batch, nullptr);
}

int transaction_commit(struct transaction *work, struct netlink *netfilter)
{
    work->message = nftnl_batch_end(make_room(work), 0);
    return transaction_try(work, netfilter);
}

int transaction_drop_table(struct netlink *netfilter, char *buffer, uint8_t family,
                           const char *table)
{
    struct transaction work = transaction_begin(buffer, table);

    transaction_delete_table(&work, family);
    return transaction_commit(&work, netfilter);
}

struct nl_msg *transaction_query(uint8_t family, int type, int flags)
{
    const struct nfgenmsg header = {.nfgen_family = family, .version = NFNETLINK_V0};

    return netlink_request(NFNL_SUBSYS_NFTABLES << 8 | type, flags, &header, sizeof(header));
}

int transaction_find_table(struct netlink *netfilter, const char *table)
{
    struct nl_msg *request = transaction_query(NFPROTO_NETDEV, NFT_MSG_GETTABLE, 0);

    netlink_put_string(request, NFTA_TABLE_NAME, table);
    return netlink_command(netfilter, request);
}

int transaction_find_address(struct netlink *netfilter, const char *table,
                             const struct conf_address *address)
{
    const bool ipv4 = address->family == AF_INET;
    struct nl_msg *request = transaction_query(NFPROTO_NETDEV, NFT_MSG_GETSETELEM, 0);
    struct nftnl_set *set = transaction_new_set(&(struct transaction){.table = table},
                                                ipv4 ? TRANSACTION_SET_IPV4 : TRANSACTION_SET_IPV6);

    (void)transaction_element(set, address->bytes, ipv4 ? 4 : 16);
    if (request != nullptr) /* a new request has room for one element */
        nftnl_set_elems_nlmsg_build_payload(nlmsg_hdr(request), set);
    nftnl_set_free(set);
    return netlink_command(netfilter, request);
}
