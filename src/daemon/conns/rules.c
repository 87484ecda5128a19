// SPDX-License-Identifier: MIT
#include "rules.h"

#include "probe.h"

#include <arpa/inet.h>
#include <libnftnl/expr.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/rtnetlink.h>
#include <netinet/icmp6.h>
#include <netinet/ip_icmp.h>

#define TCP_FLAGS_AT 13
#define TCP_SYN      0x02
#define TCP_ACK      0x10

const struct rules_family rules_families[RULES_FAMILIES] = {
    {AF_INET, ETH_P_IP, 12, 16, IPPROTO_ICMP, ICMP_DEST_UNREACH, 7, "vip4", "mine4", "kept4",
     "tcp4", "open4"},
    {AF_INET6, ETH_P_IPV6, 8, 24, IPPROTO_ICMPV6, ICMP6_PACKET_TOO_BIG, 8, "vip6", "mine6", "kept6",
     "tcp6", "open6"},
};

/* --- expressions: each works on the register that the one before it has filled --- */

static struct nftnl_expr *add(struct nftnl_rule *rule, const char *name)
{
    struct nftnl_expr *expression = nftnl_expr_alloc(name);

    nftnl_rule_add_expr(rule, expression);
    return expression;
}

/* Bytes of a header. */
struct field {
    uint32_t base; /* NFT_PAYLOAD_... */
    uint32_t at;
    uint32_t bytes;
};

static void load(struct nftnl_rule *rule, struct field field, uint32_t to)
{
    struct nftnl_expr *one = add(rule, "payload");

    nftnl_expr_set_u32(one, NFTNL_EXPR_PAYLOAD_BASE, field.base);
    nftnl_expr_set_u32(one, NFTNL_EXPR_PAYLOAD_OFFSET, field.at);
    nftnl_expr_set_u32(one, NFTNL_EXPR_PAYLOAD_LEN, field.bytes);
    nftnl_expr_set_u32(one, NFTNL_EXPR_PAYLOAD_DREG, to);
}

static void load_meta(struct nftnl_rule *rule, uint32_t key)
{
    struct nftnl_expr *one = add(rule, "meta");

    nftnl_expr_set_u32(one, NFTNL_EXPR_META_KEY, key);
    nftnl_expr_set_u32(one, NFTNL_EXPR_META_DREG, NFT_REG_1);
}

static void compare(struct nftnl_rule *rule, uint32_t operation, const void *value, uint32_t bytes)
{
    struct nftnl_expr *one = add(rule, "cmp");

    nftnl_expr_set_u32(one, NFTNL_EXPR_CMP_SREG, NFT_REG_1);
    nftnl_expr_set_u32(one, NFTNL_EXPR_CMP_OP, operation);
    nftnl_expr_set(one, NFTNL_EXPR_CMP_DATA, value, bytes);
}

/* The register becomes (register & mask) ^ flip. */
static void change_bits(struct nftnl_rule *rule, const void *mask, const void *flip, uint32_t bytes)
{
    struct nftnl_expr *one = add(rule, "bitwise");

    nftnl_expr_set_u32(one, NFTNL_EXPR_BITWISE_SREG, NFT_REG_1);
    nftnl_expr_set_u32(one, NFTNL_EXPR_BITWISE_DREG, NFT_REG_1);
    nftnl_expr_set_u32(one, NFTNL_EXPR_BITWISE_LEN, bytes);
    nftnl_expr_set(one, NFTNL_EXPR_BITWISE_MASK, mask, bytes);
    nftnl_expr_set(one, NFTNL_EXPR_BITWISE_XOR, flip, bytes);
}

static void fill(struct nftnl_rule *rule, uint32_t to, const void *value, uint32_t bytes)
{
    struct nftnl_expr *one = add(rule, "immediate");

    nftnl_expr_set_u32(one, NFTNL_EXPR_IMM_DREG, to);
    nftnl_expr_set(one, NFTNL_EXPR_IMM_DATA, value, bytes);
}

static void decide(struct nftnl_rule *rule, int verdict, const char *chain)
{
    struct nftnl_expr *one = add(rule, "immediate");

    nftnl_expr_set_u32(one, NFTNL_EXPR_IMM_DREG, NFT_REG_VERDICT);
    nftnl_expr_set_u32(one, NFTNL_EXPR_IMM_VERDICT, (uint32_t)verdict);
    if (chain != NULL)
        nftnl_expr_set_str(one, NFTNL_EXPR_IMM_CHAIN, chain);
}

static struct field of_network(uint32_t at, uint32_t bytes)
{
    return (struct field){NFT_PAYLOAD_NETWORK_HEADER, at, bytes};
}

static struct field of_transport(uint32_t at, uint32_t bytes)
{
    return (struct field){NFT_PAYLOAD_TRANSPORT_HEADER, at, bytes};
}

static const struct field mac_destination = {NFT_PAYLOAD_LL_HEADER, 0, ETH_ALEN};
static const struct field mac_source = {NFT_PAYLOAD_LL_HEADER, ETH_ALEN, ETH_ALEN};

static void store(struct nftnl_rule *rule, struct field field)
{
    struct nftnl_expr *one = add(rule, "payload");

    nftnl_expr_set_u32(one, NFTNL_EXPR_PAYLOAD_SREG, NFT_REG_1);
    nftnl_expr_set_u32(one, NFTNL_EXPR_PAYLOAD_BASE, field.base);
    nftnl_expr_set_u32(one, NFTNL_EXPR_PAYLOAD_OFFSET, field.at);
    nftnl_expr_set_u32(one, NFTNL_EXPR_PAYLOAD_LEN, field.bytes);
}

static struct nftnl_expr *look_up(struct nftnl_rule *rule, const char *set)
{
    struct nftnl_expr *one = add(rule, "lookup");

    nftnl_expr_set_u32(one, NFTNL_EXPR_LOOKUP_SREG, NFT_REG_1);
    nftnl_expr_set_str(one, NFTNL_EXPR_LOOKUP_SET, set);
    return one;
}

/* --- statements --- */

static void set_mac(struct nftnl_rule *rule, struct field field, const uint8_t *mac)
{
    fill(rule, NFT_REG_1, mac, ETH_ALEN);
    store(rule, field);
}

static void match_mac(struct nftnl_rule *rule, struct field field, uint32_t operation,
                      const uint8_t *mac)
{
    load(rule, field, NFT_REG_1);
    compare(rule, operation, mac, ETH_ALEN);
}

static void match_not_local(struct nftnl_rule *rule)
{
    const uint32_t local = RTN_LOCAL;
    struct nftnl_expr *one = add(rule, "fib");

    nftnl_expr_set_u32(one, NFTNL_EXPR_FIB_DREG, NFT_REG_1);
    nftnl_expr_set_u32(one, NFTNL_EXPR_FIB_RESULT, NFT_FIB_RESULT_ADDRTYPE);
    nftnl_expr_set_u32(one, NFTNL_EXPR_FIB_FLAGS, NFTA_FIB_F_DADDR);
    compare(rule, NFT_CMP_NEQ, &local, sizeof(local));
}

static void match_family(struct nftnl_rule *rule, const struct rules_family *family)
{
    const uint16_t ethertype = htons(family->ethertype);

    load_meta(rule, NFT_META_PROTOCOL);
    compare(rule, NFT_CMP_EQ, &ethertype, sizeof(ethertype));
}

static void match_protocol(struct nftnl_rule *rule, uint8_t protocol)
{
    load_meta(rule, NFT_META_L4PROTO);
    compare(rule, NFT_CMP_EQ, &protocol, sizeof(protocol));
}

/* `at`: the offset of the address that has to be the VIP's. */
static void match_vip(struct nftnl_rule *rule, const struct rules_family *family, uint8_t at)
{
    const uint8_t host = PACKET_HOST;

    match_family(rule, family);
    load(rule, of_network(at, (uint32_t)flow_bytes(family->af)), NFT_REG_1);
    (void)look_up(rule, family->set_vip);
    load_meta(rule, NFT_META_PKTTYPE);
    compare(rule, NFT_CMP_EQ, &host, sizeof(host));
}

/* Matches SYN, and none of the other flags in `mask`. */
static void match_syn(struct nftnl_rule *rule, uint8_t mask)
{
    const uint8_t zero = 0;
    const uint8_t syn = TCP_SYN;

    match_protocol(rule, IPPROTO_TCP);
    load(rule, of_transport(TCP_FLAGS_AT, 1), NFT_REG_1);
    change_bits(rule, &mask, &zero, sizeof(mask));
    compare(rule, NFT_CMP_EQ, &syn, sizeof(syn));
}

/* The matches are redundant, but nft needs them to list the rule by name. */
static void load_tuple(struct nftnl_rule *rule, const struct rules_family *family)
{
    const uint32_t bytes = (uint32_t)flow_bytes(family->af);
    const uint32_t words = bytes / 4;

    match_family(rule, family);
    match_protocol(rule, IPPROTO_TCP);
    load(rule, of_network(family->source, bytes), NFT_REG32_00);
    load(rule, of_network(family->destination, bytes), NFT_REG32_00 + words);
    load(rule, of_transport(0, 2), NFT_REG32_00 + 2 * words);
    load(rule, of_transport(2, 2), NFT_REG32_00 + 2 * words + 1);
}

/* Ends the rule unless the connection is listed. */
static void address_to_owner(struct nftnl_rule *rule, const struct rules_family *family)
{
    load_tuple(rule, family);
    nftnl_expr_set_u32(look_up(rule, family->map_kept), NFTNL_EXPR_LOOKUP_DREG, NFT_REG_1);
    store(rule, mac_destination);
}

static void send_out(struct nftnl_rule *rule, const struct rules *rules, bool is_copy)
{
    set_mac(rule, mac_source, rules->own);
    fill(rule, NFT_REG_1, &rules->ifindex, sizeof(rules->ifindex));
    if (is_copy)
        nftnl_expr_set_u32(add(rule, "dup"), NFTNL_EXPR_DUP_SREG_DEV, NFT_REG_1);
    else
        nftnl_expr_set_u32(add(rule, "fwd"), NFTNL_EXPR_FWD_SREG_DEV, NFT_REG_1);
}

/* --- chains --- */

static struct nftnl_rule *next(const struct rules *rules, const char *chain)
{
    return rules->append(rules->arg, chain);
}

static void write_forward(const struct rules *rules)
{
    struct nftnl_rule *rule = next(rules, RULES_CHAIN_FORWARD);

    match_not_local(rule);
    decide(rule, NF_DROP, NULL);
    for (unsigned i = 0; i < rules->owner_count; i++) {
        rule = next(rules, RULES_CHAIN_FORWARD);
        match_mac(rule, mac_destination, NFT_CMP_EQ, rules->owners[i]);
        match_mac(rule, mac_source, NFT_CMP_NEQ, rules->owners[i]);
        send_out(rule, rules, false);
    }
    /* The rest stays, and this host's stack resets it. */
    set_mac(next(rules, RULES_CHAIN_FORWARD), mac_destination, rules->own);
}

/* Every owner gets a copy of "too big", which may be about any of their connections. */
static void write_icmp(const struct rules *rules)
{
    struct nftnl_rule *rule = next(rules, RULES_CHAIN_ICMP);

    match_not_local(rule);
    decide(rule, NF_ACCEPT, NULL);
    for (unsigned i = 0; i < rules->owner_count; i++) {
        rule = next(rules, RULES_CHAIN_ICMP);
        match_mac(rule, mac_source, NFT_CMP_EQ, rules->owners[i]);
        decide(rule, NF_ACCEPT, NULL);
    }
    for (unsigned i = 0; i < rules->owner_count; i++) {
        rule = next(rules, RULES_CHAIN_ICMP);
        set_mac(rule, mac_destination, rules->owners[i]);
        send_out(rule, rules, true);
    }
    set_mac(next(rules, RULES_CHAIN_ICMP), mac_destination, rules->own);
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
    match_protocol(rule, IPPROTO_TCP);
    decide(rule, NFT_GOTO, family->chain_tcp);

    rule = next(rules, RULES_CHAIN_INGRESS);
    match_vip(rule, family, family->destination);
    match_protocol(rule, family->icmp);
    load(rule, of_transport(0, 1), NFT_REG_1);
    compare(rule, NFT_CMP_EQ, &family->icmp_too_big, 1);
    decide(rule, NFT_GOTO, RULES_CHAIN_ICMP);
    if (family->af != AF_INET)
        return;

    rule = next(rules, RULES_CHAIN_INGRESS);
    match_vip(rule, family, family->source);
    match_protocol(rule, family->icmp);
    load(rule, of_transport(0, 1), NFT_REG_1);
    compare(rule, NFT_CMP_EQ, &reply, sizeof(reply));
    load(rule, of_transport(4, 2), NFT_REG_1);
    compare(rule, NFT_CMP_EQ, &id, sizeof(id));
    decide(rule, NF_DROP, NULL);
}

static void write_tcp(const struct rules *rules, const struct rules_family *family)
{
    struct nftnl_rule *rule = next(rules, family->chain_tcp);

    match_syn(rule, TCP_SYN);
    decide(rule, NFT_GOTO, family->chain_open);
    if (rules->owner_count == 0)
        return;

    rule = next(rules, family->chain_tcp);
    load_tuple(rule, family);
    (void)look_up(rule, family->set_mine);
    decide(rule, NF_ACCEPT, NULL);

    rule = next(rules, family->chain_tcp);
    address_to_owner(rule, family);
    decide(rule, NFT_GOTO, RULES_CHAIN_FORWARD);
    if (rules->window == NULL)
        return;

    rule = next(rules, family->chain_tcp);
    set_mac(rule, mac_destination, rules->window);
    decide(rule, NFT_GOTO, RULES_CHAIN_FORWARD);
}

static void write_open(const struct rules *rules, const struct rules_family *family)
{
    struct nftnl_rule *rule = next(rules, family->chain_open);
    struct nftnl_expr *insert;

    match_syn(rule, TCP_SYN | TCP_ACK);
    match_not_local(rule);
    decide(rule, NF_DROP, NULL);
    if (rules->owner_count == 0)
        return;

    rule = next(rules, family->chain_open);
    if (rules->window == NULL) {
        address_to_owner(rule, family);
        set_mac(rule, mac_destination, rules->own);
    }
    load_tuple(rule, family);
    insert = add(rule, "dynset");
    nftnl_expr_set_u32(insert, NFTNL_EXPR_DYNSET_SREG_KEY, NFT_REG_1);
    nftnl_expr_set_u32(insert, NFTNL_EXPR_DYNSET_OP, NFT_DYNSET_OP_ADD);
    nftnl_expr_set_str(insert, NFTNL_EXPR_DYNSET_SET_NAME, family->set_mine);
}

void rules_write_family(const struct rules *rules, const struct rules_family *family)
{
    write_ingress(rules, family);
    write_tcp(rules, family);
    write_open(rules, family);
}
