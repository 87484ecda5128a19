// SPDX-License-Identifier: MIT
#include "pools/egress_rules.h"

#include "pools/statement.h"

#include "common/name.h"
#include "nftables/transaction.h"

#include <errno.h>
#include <linux/if_ether.h>

#define BRIDGE_PREROUTING 0 /* NF_BR_PRE_ROUTING; its header conflicts with netinet/in.h */

#define TAG_PRIORITY   (-200) /* before br_netfilter calls the hooks of family inet */
#define ZONE_PRIORITY  (-299) /* after the table raw, whose zones and helpers take precedence */
#define LABEL_PRIORITY (-199) /* right after conntrack */
#define RESET_PRIORITY (-10)  /* before the host's firewall */
#define NAT_PRIORITY   91     /* before Docker's masquerade */
#define DROP_PRIORITY  101    /* after NAT */

#define CONNTRACK_ZONE 7112

static void write_tag(struct transaction *work, const struct mapping_sender *sender)
{
    struct nftnl_rule *rule = transaction_add_rule(work, "prerouting");

    statement_match_interface(rule, NFT_META_IIFNAME, NFT_CMP_EQ, sender->veth);
    expression_match_ethertype(rule, sender->address.family == AF_INET ? ETH_P_IP : ETH_P_IPV6);
    statement_compare_address(rule, SIDE_SOURCE, NFT_CMP_EQ, &sender->address);
    statement_set_tag(rule, TAG_SENDER);
}

/* TCP stays in the default zone, or connections that are older than the rule would break. */
static void write_zone_filter(struct transaction *work)
{
    struct nftnl_rule *rule = transaction_add_rule(work, "zones");

    statement_match_tag(rule, NFT_CMP_NEQ, TAG_SENDER);
    expression_verdict(rule, NF_ACCEPT, nullptr);
    rule = transaction_add_rule(work, "zones");
    expression_match_protocol(rule, IPPROTO_TCP);
    expression_verdict(rule, NF_ACCEPT, nullptr);
}

static void write_zone(struct transaction *work, const struct egress_source *source,
                       const struct mapping_sender *sender)
{
    struct nftnl_rule *rule = transaction_add_rule(work, "zones");

    statement_match_address(rule, SIDE_SOURCE, &sender->address);
    statement_match_route(rule, source->interface);
    statement_set_original_zone(rule, CONNTRACK_ZONE);
}

static void write_label(struct transaction *work)
{
    struct nftnl_rule *rule = transaction_add_rule(work, "prerouting");

    statement_match_tag(rule, NFT_CMP_EQ, TAG_SENDER);
    statement_set_tag(rule, TAG_NONE);
    statement_match_direction(rule, IP_CT_DIR_ORIGINAL);
    statement_add_label(rule, LABEL_SENDER);
}

/* nftables can look up only an address that is in the packet. So the connection's first packet has
 * the pool address as its source during the lookup. If that fails, a second rule restores it. */
static void write_nat(struct transaction *work, const struct egress_source *source,
                      const struct mapping_sender *sender, bool can_rewrite)
{
    struct nftnl_rule *rule = transaction_add_rule(work, "nat_post");

    statement_match_address(rule, SIDE_SOURCE, &sender->address);
    statement_match_interface(rule, NFT_META_OIFNAME, NFT_CMP_EQ, source->interface);
    statement_match_label(rule, LABEL_SENDER);
    if (can_rewrite) {
        statement_overwrite_source(rule, &source->address);
        expression_match_local(rule, NFT_CMP_EQ, NFTA_FIB_F_SADDR);
        statement_overwrite_source(rule, &sender->address);
    }
    statement_add_label(rule, LABEL_TRANSLATED);
    statement_translate_source(rule, &source->address, sender->state != IPC_SENDER_REPLACED);
    if (can_rewrite) {
        rule = transaction_add_rule(work, "nat_post");
        statement_match_address(rule, SIDE_SOURCE, &source->address);
        statement_compare_address(rule, SIDE_ORIGINAL_SOURCE, NFT_CMP_EQ, &sender->address);
        statement_overwrite_source(rule, &sender->address);
    }
}

static void write_reset(struct transaction *work, enum egress_label label, uint32_t delay_s)
{
    struct nftnl_rule *rule = transaction_add_rule(work, "forward");

    statement_match_label(rule, label);
    statement_match_label(rule, LABEL_TRANSLATED);
    statement_match_direction(rule, IP_CT_DIR_ORIGINAL);
    if (delay_s != 0)
        statement_match_after(rule, delay_s);
    statement_reset(rule);
}

static void write_drop(struct transaction *work)
{
    struct nftnl_rule *rule = transaction_add_rule(work, "postrouting");

    statement_match_label(rule, LABEL_TRANSLATED);
    statement_match_direction(rule, IP_CT_DIR_ORIGINAL);
    expression_match_local(rule, NFT_CMP_NEQ, NFTA_FIB_F_SADDR);
    expression_verdict(rule, NF_DROP, nullptr);
}

static void add_tables(struct transaction *work)
{
    work->family = NFPROTO_BRIDGE;
    transaction_add_table(work);
    transaction_add_chain(work, "prerouting", HOOK(BRIDGE_PREROUTING, TAG_PRIORITY));
    work->family = NFPROTO_INET;
    transaction_add_table(work);
    transaction_add_chain(work, "zones", HOOK(NF_INET_PRE_ROUTING, ZONE_PRIORITY));
    transaction_add_chain(work, "prerouting", HOOK(NF_INET_PRE_ROUTING, LABEL_PRIORITY));
    transaction_add_nat_chain(work, "nat_post", HOOK(NF_INET_POST_ROUTING, NAT_PRIORITY));
}

[[nodiscard]] static int replace_tables(const struct egress_rules *rules)
{
    const struct egress_source *end = rules->sources + VIPS_MAX;
    struct transaction work;

    if (!transaction_begin_large(&work, rules->name, NFPROTO_INET))
        return -ENOMEM;
    if (!rules->has_tables)
        add_tables(&work);

    work.family = NFPROTO_BRIDGE;
    transaction_delete_rules(&work);
    for (const struct egress_source *source = rules->sources; source < end; source++)
        for (unsigned i = 0; i < source->sender_count; i++)
            write_tag(&work, &source->senders[i]);

    work.family = NFPROTO_INET;
    transaction_delete_rules(&work);
    write_zone_filter(&work);
    write_label(&work);
    for (const struct egress_source *source = rules->sources; source < end; source++) {
        for (unsigned i = 0; i < source->sender_count; i++) {
            write_zone(&work, source, &source->senders[i]);
            write_nat(&work, source, &source->senders[i], rules->can_rewrite);
        }
    }
    return transaction_commit_large(&work, rules->netfilter);
}

void egress_rules_init(struct egress_rules *rules, struct netlink *netfilter, const char *cluster)
{
    rules->netfilter = netfilter;
    rules->can_rewrite = true;
    /* port_rules_init() explains the trailing space. */
    (void)snprintf(rules->name, sizeof(rules->name), "vipgossip-egress-%08x ", name_id(cluster));
    (void)snprintf(rules->guard_name, sizeof(rules->guard_name), GUARD_PREFIX "out-%08x",
                   name_id(cluster));
}

int egress_rules_write(struct egress_rules *rules)
{
    int result = rules->has_guard ? 0 : egress_rules_write_guard(rules, 0);

    if (result < 0)
        return result;
    result = replace_tables(rules);
    if (result == -EPERM && rules->can_rewrite) {
        rules->can_rewrite = false;
        result = replace_tables(rules);
        rules->can_rewrite = result < 0; /* then that was not the cause */
    }
    rules->has_tables |= result == 0;
    return result;
}

void egress_rules_remove(struct egress_rules *rules)
{
    struct transaction work;

    if (!rules->has_tables || !transaction_begin_large(&work, rules->name, NFPROTO_INET))
        return;
    transaction_delete_table(&work, NFPROTO_BRIDGE);
    transaction_delete_table(&work, NFPROTO_INET);
    rules->has_tables = transaction_commit_large(&work, rules->netfilter) < 0;
}

int egress_rules_write_guard(struct egress_rules *rules, uint32_t orphan_s)
{
    struct transaction work;

    if (!transaction_begin_large(&work, rules->guard_name, NFPROTO_INET))
        return -ENOMEM;
    transaction_ensure_table(&work);
    transaction_delete_rules(&work);
    transaction_add_chain(&work, "forward", HOOK(NF_INET_FORWARD, RESET_PRIORITY));
    /* This empty chain keeps NAT working where Docker has no such chain. */
    transaction_add_nat_chain(&work, "nat_post", HOOK(NF_INET_POST_ROUTING, NAT_PRIORITY));
    transaction_add_chain(&work, "postrouting", HOOK(NF_INET_POST_ROUTING, DROP_PRIORITY));
    write_reset(&work, LABEL_ENDED, 0);
    if (orphan_s != 0)
        write_reset(&work, LABEL_ORPHANED, orphan_s);
    write_drop(&work);
    const int result = transaction_commit_large(&work, rules->netfilter);

    rules->has_guard |= result == 0;
    return result;
}

void egress_rules_remove_guard(struct egress_rules *rules)
{
    struct transaction work;

    if (!rules->has_guard || !transaction_begin_large(&work, rules->guard_name, NFPROTO_INET))
        return;
    transaction_ensure_table(&work);
    transaction_delete_table(&work, NFPROTO_INET);
    rules->has_guard = transaction_commit_large(&work, rules->netfilter) < 0;
}
