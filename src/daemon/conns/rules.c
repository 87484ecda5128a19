// SPDX-License-Identifier: MIT
#include "rules.h"

#include "probe.h"

#include "nftables/expression.h"

#include <arpa/inet.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <linux/rtnetlink.h>
#include <netinet/icmp6.h>
#include <netinet/ip_icmp.h>

#define TCP_FLAGS_AT 13
#define TCP_SYN      0x02
#define TCP_ACK      0x10

const struct rules_family rules_families[RULES_FAMILIES] = {
    {AF_INET, ETH_P_IP, 12, 16, IPPROTO_ICMP, ICMP_DEST_UNREACH, TRANSACTION_TYPE_IPV4,
     TRANSACTION_SET_IPV4, "mine4", "kept4", "tcp4", "open4"},
    {AF_INET6, ETH_P_IPV6, 8, 24, IPPROTO_ICMPV6, ICMP6_PACKET_TOO_BIG, TRANSACTION_TYPE_IPV6,
     TRANSACTION_SET_IPV6, "mine6", "kept6", "tcp6", "open6"},
};

/* --- statements --- */

/* The register becomes (register & mask) ^ flip. */
static void change_bits(struct nftnl_rule *rule, const void *mask, const void *flip, uint32_t bytes)
{
    struct nftnl_expr *one = expression_add(rule, "bitwise");

    nftnl_expr_set_u32(one, NFTNL_EXPR_BITWISE_SREG, NFT_REG_1);
    nftnl_expr_set_u32(one, NFTNL_EXPR_BITWISE_DREG, NFT_REG_1);
    nftnl_expr_set_u32(one, NFTNL_EXPR_BITWISE_LEN, bytes);
    nftnl_expr_set(one, NFTNL_EXPR_BITWISE_MASK, mask, bytes);
    nftnl_expr_set(one, NFTNL_EXPR_BITWISE_XOR, flip, bytes);
}

static void match_not_local(struct nftnl_rule *rule)
{
    const uint32_t local = RTN_LOCAL;
    struct nftnl_expr *one = expression_add(rule, "fib");

    nftnl_expr_set_u32(one, NFTNL_EXPR_FIB_DREG, NFT_REG_1);
    nftnl_expr_set_u32(one, NFTNL_EXPR_FIB_RESULT, NFT_FIB_RESULT_ADDRTYPE);
    nftnl_expr_set_u32(one, NFTNL_EXPR_FIB_FLAGS, NFTA_FIB_F_DADDR);
    expression_compare(rule, NFT_CMP_NEQ, &local, sizeof(local));
}

/* `at`: the offset of the address that has to be the VIP's. */
static void match_vip(struct nftnl_rule *rule, const struct rules_family *family, uint8_t at)
{
    const uint8_t host = PACKET_HOST;

    expression_match_ethertype(rule, family->ethertype);
    expression_load(rule, FIELD_NETWORK(at, (uint32_t)flow_bytes(family->af)), NFT_REG_1);
    (void)expression_look_up(rule, family->set_vip);
    expression_load_meta(rule, NFT_META_PKTTYPE);
    expression_compare(rule, NFT_CMP_EQ, &host, sizeof(host));
}

/* Matches SYN, and none of the other flags in `mask`. */
static void match_syn(struct nftnl_rule *rule, uint8_t mask)
{
    const uint8_t zero = 0;
    const uint8_t syn = TCP_SYN;

    expression_match_protocol(rule, IPPROTO_TCP);
    expression_load(rule, FIELD_TRANSPORT(TCP_FLAGS_AT, 1), NFT_REG_1);
    change_bits(rule, &mask, &zero, sizeof(mask));
    expression_compare(rule, NFT_CMP_EQ, &syn, sizeof(syn));
}

/* The matches are redundant, but nft needs them to list the rule by name. */
static void load_tuple(struct nftnl_rule *rule, const struct rules_family *family)
{
    const uint32_t bytes = (uint32_t)flow_bytes(family->af);
    const uint32_t words = bytes / 4;

    expression_match_ethertype(rule, family->ethertype);
    expression_match_protocol(rule, IPPROTO_TCP);
    expression_load(rule, FIELD_NETWORK(family->source, bytes), NFT_REG32_00);
    expression_load(rule, FIELD_NETWORK(family->destination, bytes), NFT_REG32_00 + words);
    expression_load(rule, FIELD_TRANSPORT(0, 2), NFT_REG32_00 + 2 * words);
    expression_load(rule, FIELD_TRANSPORT(2, 2), NFT_REG32_00 + 2 * words + 1);
}

/* Ends the rule unless the connection is listed. */
static void address_to_owner(struct nftnl_rule *rule, const struct rules_family *family)
{
    load_tuple(rule, family);
    nftnl_expr_set_u32(expression_look_up(rule, family->map_kept), NFTNL_EXPR_LOOKUP_DREG,
                       NFT_REG_1);
    (void)expression_store(rule, FIELD_MAC_DESTINATION);
}

static void send_out(struct nftnl_rule *rule, const struct rules *rules, bool is_copy)
{
    (void)expression_set(rule, FIELD_MAC_SOURCE, rules->own);
    expression_load_value(rule, &rules->ifindex, sizeof(rules->ifindex));
    if (is_copy)
        nftnl_expr_set_u32(expression_add(rule, "dup"), NFTNL_EXPR_DUP_SREG_DEV, NFT_REG_1);
    else
        nftnl_expr_set_u32(expression_add(rule, "fwd"), NFTNL_EXPR_FWD_SREG_DEV, NFT_REG_1);
}

/* --- chains --- */

static struct nftnl_rule *next(const struct rules *rules, const char *chain)
{
    return transaction_add_rule(rules->work, chain);
}

static void write_forward(const struct rules *rules)
{
    struct nftnl_rule *rule = next(rules, RULES_CHAIN_FORWARD);

    match_not_local(rule);
    expression_decide(rule, NF_DROP, NULL);
    for (unsigned i = 0; i < rules->owner_count; i++) {
        rule = next(rules, RULES_CHAIN_FORWARD);
        expression_match(rule, FIELD_MAC_DESTINATION, NFT_CMP_EQ, rules->owners[i]);
        expression_match(rule, FIELD_MAC_SOURCE, NFT_CMP_NEQ, rules->owners[i]);
        send_out(rule, rules, false);
    }
    /* The rest stays, and this host's stack resets it. */
    (void)expression_set(next(rules, RULES_CHAIN_FORWARD), FIELD_MAC_DESTINATION, rules->own);
}

/* Every owner gets a copy of "too big", which may be about any of their connections. */
static void write_icmp(const struct rules *rules)
{
    struct nftnl_rule *rule = next(rules, RULES_CHAIN_ICMP);

    match_not_local(rule);
    expression_decide(rule, NF_ACCEPT, NULL);
    for (unsigned i = 0; i < rules->owner_count; i++) {
        rule = next(rules, RULES_CHAIN_ICMP);
        expression_match(rule, FIELD_MAC_SOURCE, NFT_CMP_EQ, rules->owners[i]);
        expression_decide(rule, NF_ACCEPT, NULL);
    }
    for (unsigned i = 0; i < rules->owner_count; i++) {
        rule = next(rules, RULES_CHAIN_ICMP);
        (void)expression_set(rule, FIELD_MAC_DESTINATION, rules->owners[i]);
        send_out(rule, rules, true);
    }
    (void)expression_set(next(rules, RULES_CHAIN_ICMP), FIELD_MAC_DESTINATION, rules->own);
}

void rules_write_shared(const struct rules *rules)
{
    write_forward(rules);
    write_icmp(rules);
}

static void write_ingress(const struct rules *rules, const struct rules_family *family)
{
    const uint8_t reply = ICMP_ECHOREPLY;
    const uint16_t id = htons(PROBE_ECHO_ID);
    struct nftnl_rule *rule = next(rules, RULES_CHAIN_INGRESS);

    match_vip(rule, family, family->destination);
    expression_match_protocol(rule, IPPROTO_TCP);
    expression_decide(rule, NFT_GOTO, family->chain_tcp);

    rule = next(rules, RULES_CHAIN_INGRESS);
    match_vip(rule, family, family->destination);
    expression_match_protocol(rule, family->icmp);
    expression_match(rule, FIELD_TRANSPORT(0, 1), NFT_CMP_EQ, &family->icmp_too_big);
    expression_decide(rule, NFT_GOTO, RULES_CHAIN_ICMP);
    if (family->af != AF_INET)
        return;

    rule = next(rules, RULES_CHAIN_INGRESS);
    match_vip(rule, family, family->source);
    expression_match_protocol(rule, family->icmp);
    expression_match(rule, FIELD_TRANSPORT(0, 1), NFT_CMP_EQ, &reply);
    expression_match(rule, FIELD_TRANSPORT(4, 2), NFT_CMP_EQ, &id);
    expression_decide(rule, NF_DROP, NULL);
}

static void write_tcp(const struct rules *rules, const struct rules_family *family)
{
    struct nftnl_rule *rule = next(rules, family->chain_tcp);

    match_syn(rule, TCP_SYN);
    expression_decide(rule, NFT_GOTO, family->chain_open);
    if (rules->owner_count == 0)
        return;

    rule = next(rules, family->chain_tcp);
    load_tuple(rule, family);
    (void)expression_look_up(rule, family->set_mine);
    expression_decide(rule, NF_ACCEPT, NULL);

    rule = next(rules, family->chain_tcp);
    address_to_owner(rule, family);
    expression_decide(rule, NFT_GOTO, RULES_CHAIN_FORWARD);
    if (rules->window == NULL)
        return;

    rule = next(rules, family->chain_tcp);
    (void)expression_set(rule, FIELD_MAC_DESTINATION, rules->window);
    expression_decide(rule, NFT_GOTO, RULES_CHAIN_FORWARD);
}

static void write_open(const struct rules *rules, const struct rules_family *family)
{
    struct nftnl_rule *rule = next(rules, family->chain_open);

    match_syn(rule, TCP_SYN | TCP_ACK);
    match_not_local(rule);
    expression_decide(rule, NF_DROP, NULL);
    if (rules->owner_count == 0)
        return;

    rule = next(rules, family->chain_open);
    if (rules->window == NULL) {
        address_to_owner(rule, family);
        (void)expression_set(rule, FIELD_MAC_DESTINATION, rules->own);
    }
    load_tuple(rule, family);
    (void)expression_insert(rule, NFT_DYNSET_OP_ADD, family->set_mine);
}

void rules_write_family(const struct rules *rules, const struct rules_family *family)
{
    write_ingress(rules, family);
    write_tcp(rules, family);
    write_open(rules, family);
}
