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

#define TCP_FLAGS_AT    13
#define TCP_SEQ_AT      4
#define TCP_FIN         0x01
#define TCP_SYN         0x02
#define TCP_PSH         0x08
#define TCP_ACK         0x10
#define TCP_HEADERS_MAX 100 /* bytes of an IPv6 packet without data */

/* Replies bypass this host, so loss on the client's own path looks the same. Linux sends a segment
 * for the seventh time after 6 to 13 s, and survives 3 s of such loss with the sixth. */
#define SENDS_MAX     6
#define SAMPLES_PER_S 8
#define SAMPLES_BURST 10

const struct rules_family rules_families[RULES_FAMILIES] = {
    {AF_INET,
     ETH_P_IP,
     12,
     16,
     IPPROTO_ICMP,
     ICMP_DEST_UNREACH,
     TRANSACTION_TYPE_IPV4,
     TRANSACTION_SET_IPV4,
     {"mine4", "kept4", "relayed4", "sampled4", "seen4"},
     "tcp4",
     "open4",
     "watch4"},
    {AF_INET6,
     ETH_P_IPV6,
     8,
     24,
     IPPROTO_ICMPV6,
     ICMP6_PACKET_TOO_BIG,
     TRANSACTION_TYPE_IPV6,
     TRANSACTION_SET_IPV6,
     {"mine6", "kept6", "relayed6", "sampled6", "seen6"},
     "tcp6",
     "open6",
     "watch6"},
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

/* Matches if exactly `set` of the flags in `mask` are set. */
static void match_flags(struct nftnl_rule *rule, uint8_t mask, uint8_t set)
{
    const uint8_t zero = 0;

    expression_match_protocol(rule, IPPROTO_TCP);
    expression_load(rule, FIELD_TRANSPORT(TCP_FLAGS_AT, 1), NFT_REG_1);
    change_bits(rule, &mask, &zero, sizeof(mask));
    expression_compare(rule, NFT_CMP_EQ, &set, sizeof(set));
}

static void match_short(struct nftnl_rule *rule, uint32_t bytes_max)
{
    const uint32_t limit = htonl(bytes_max);
    struct nftnl_expr *one;

    /* A comparison reads bytes in network order. */
    expression_load_meta(rule, NFT_META_LEN);
    one = expression_add(rule, "byteorder");
    nftnl_expr_set_u32(one, NFTNL_EXPR_BYTEORDER_SREG, NFT_REG_1);
    nftnl_expr_set_u32(one, NFTNL_EXPR_BYTEORDER_DREG, NFT_REG_1);
    nftnl_expr_set_u32(one, NFTNL_EXPR_BYTEORDER_OP, NFT_BYTEORDER_HTON);
    nftnl_expr_set_u32(one, NFTNL_EXPR_BYTEORDER_LEN, sizeof(limit));
    nftnl_expr_set_u32(one, NFTNL_EXPR_BYTEORDER_SIZE, sizeof(limit));
    expression_compare(rule, NFT_CMP_LTE, &limit, sizeof(limit));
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
    nftnl_expr_set_u32(expression_look_up(rule, family->sets[RULES_KEPT]), NFTNL_EXPR_LOOKUP_DREG,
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

/* Sends the packet to the holder, unless that is this host. */
static void relay(struct nftnl_rule *rule, const struct rules *rules,
                  const struct rules_family *family)
{
    struct nftnl_expr *one;

    match_not_local(rule);
    expression_load_value(rule, &rules->ifindex, sizeof(rules->ifindex));
    expression_load(rule, FIELD_NETWORK(family->destination, (uint32_t)flow_bytes(family->af)),
                    NFT_REG_2);
    one = expression_add(rule, "fwd");
    nftnl_expr_set_u32(one, NFTNL_EXPR_FWD_SREG_DEV, NFT_REG_1);
    nftnl_expr_set_u32(one, NFTNL_EXPR_FWD_SREG_ADDR, NFT_REG_2);
    nftnl_expr_set_u32(one, NFTNL_EXPR_FWD_NFPROTO,
                       family->af == AF_INET ? NFPROTO_IPV4 : NFPROTO_IPV6);
}

struct limit {
    uint64_t packets;
    uint64_t seconds;
    uint32_t burst;
    uint32_t flags; /* NFT_LIMIT_F_INV: matches once the limit is exceeded */
};

/* Applies a limit of its own to each value of the loaded key. Ends the rule if the set is full. */
static void match_limit(struct nftnl_rule *rule, const char *set, struct limit limit)
{
    struct nftnl_expr *one = nftnl_expr_alloc("limit");

    nftnl_expr_set_u64(one, NFTNL_EXPR_LIMIT_RATE, limit.packets);
    nftnl_expr_set_u64(one, NFTNL_EXPR_LIMIT_UNIT, limit.seconds);
    nftnl_expr_set_u32(one, NFTNL_EXPR_LIMIT_BURST, limit.burst);
    nftnl_expr_set_u32(one, NFTNL_EXPR_LIMIT_TYPE, NFT_LIMIT_PKTS);
    nftnl_expr_set_u32(one, NFTNL_EXPR_LIMIT_FLAGS, limit.flags);
    nftnl_expr_set(expression_insert(rule, NFT_DYNSET_OP_UPDATE, set), NFTNL_EXPR_DYNSET_EXPR, one,
                   0);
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
    struct nftnl_rule *rule;

    if (rules->relays) {
        rule = next(rules, RULES_CHAIN_INGRESS);
        match_vip(rule, family, family->destination);
        relay(rule, rules, family);
    }
    rule = next(rules, RULES_CHAIN_INGRESS);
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

    match_flags(rule, TCP_SYN, TCP_SYN);
    expression_decide(rule, NFT_GOTO, family->chain_open);
    if (rules->is_parked) {
        rule = next(rules, family->chain_tcp);
        load_tuple(rule, family);
        (void)expression_look_up(rule, family->sets[RULES_RELAYED]);
        relay(rule, rules, family);
    }
    if (rules->owner_count == 0)
        return;

    rule = next(rules, family->chain_tcp);
    load_tuple(rule, family);
    (void)expression_look_up(rule, family->sets[RULES_MINE]);
    expression_decide(rule, NF_ACCEPT, NULL);

    rule = next(rules, family->chain_tcp);
    address_to_owner(rule, family);
    expression_decide(rule, NFT_GOTO, family->chain_watch);
    if (rules->window == NULL)
        return;

    rule = next(rules, family->chain_tcp);
    (void)expression_set(rule, FIELD_MAC_DESTINATION, rules->window);
    expression_decide(rule, NFT_GOTO, RULES_CHAIN_FORWARD);
}

static void write_open(const struct rules *rules, const struct rules_family *family)
{
    struct nftnl_rule *rule;

    /* A neighbour that has missed the announcement sends its new connections here. */
    if (rules->is_parked) {
        rule = next(rules, family->chain_open);
        match_flags(rule, TCP_SYN | TCP_ACK, TCP_SYN);
        match_not_local(rule);
        load_tuple(rule, family);
        (void)expression_insert(rule, NFT_DYNSET_OP_ADD, family->sets[RULES_RELAYED]);
        relay(rule, rules, family);
    }
    rule = next(rules, family->chain_open);
    match_flags(rule, TCP_SYN | TCP_ACK, TCP_SYN);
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
    (void)expression_insert(rule, NFT_DYNSET_OP_ADD, family->sets[RULES_MINE]);
}

/* Acknowledgements, keep-alives and window probes repeat a sequence number even while all is well.
 * They carry no data, which shows in their flags and their length. */
static void write_watch(const struct rules *rules, const struct rules_family *family)
{
    const uint32_t words = (uint32_t)flow_bytes(family->af) / 4;
    struct nftnl_rule *rule = next(rules, family->chain_watch);

    match_flags(rule, TCP_PSH | TCP_FIN, 0);
    match_short(rule, TCP_HEADERS_MAX);
    expression_decide(rule, NFT_GOTO, RULES_CHAIN_FORWARD);

    rule = next(rules, family->chain_watch);
    load_tuple(rule, family);
    match_limit(rule, family->sets[RULES_SAMPLED],
                (struct limit){.packets = SAMPLES_PER_S, .seconds = 1, .burst = SAMPLES_BURST});
    load_tuple(rule, family);
    expression_load(rule, FIELD_TRANSPORT(TCP_SEQ_AT, 4), NFT_REG32_00 + 2 * words + 2);
    match_limit(rule, family->sets[RULES_SEEN],
                (struct limit){
                    .packets = 1, .seconds = 3600, .burst = SENDS_MAX, .flags = NFT_LIMIT_F_INV});
    load_tuple(rule, family);
    (void)expression_insert(rule, NFT_DYNSET_OP_ADD, family->sets[RULES_MINE]);
    (void)expression_set(rule, FIELD_MAC_DESTINATION, rules->own);
    expression_decide(rule, NF_ACCEPT, NULL);

    expression_decide(next(rules, family->chain_watch), NFT_GOTO, RULES_CHAIN_FORWARD);
}

void rules_write_family(const struct rules *rules, const struct rules_family *family)
{
    write_ingress(rules, family);
    write_tcp(rules, family);
    write_open(rules, family);
    if (rules->owner_count > 0)
        write_watch(rules, family);
}
