// SPDX-License-Identifier: MIT
#include "preserve/forward_rules.h"

#include "preserve/probe.h"

#include "nftables/expression.h"

#include <arpa/inet.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <netinet/icmp6.h>
#include <netinet/ip_icmp.h>
#include <netinet/tcp.h>
#include <string.h>

#define TCP_SEQ_AT      4
#define TCP_HEADERS_MAX 100 /* size of an IPv6 TCP packet without data */

/* How often a client may send the same segment before its connection is reset. Replies bypass this
 * host, so packet loss on the client's own path looks the same as a silent former holder. Linux
 * sends a segment for the seventh time after 6 to 13 s, so six are enough to survive 3 s of such
 * loss. */
#define SENDS_MAX     6
#define SAMPLES_PER_S 8
#define SAMPLES_BURST 10

#define RULES_CHAIN_INGRESS "ingress"
#define RULES_CHAIN_FORWARD "forward"
#define RULES_CHAIN_ICMP    "icmp"

/* What differs between IPv4 and IPv6. */
struct rules_family {
    uint8_t af;
    uint16_t ethertype;
    uint8_t source; /* offsets in the IP header */
    uint8_t destination;
    uint8_t icmp;         /* protocol number */
    uint8_t icmp_too_big; /* ICMP type */
    uint32_t set_type;    /* nft's data type for an address */
    const char *set_vip;
    const char *sets[RULES_SETS];
    const char *chain_tcp;
    const char *chain_open;
    const char *chain_watch;
};

#define RULES_FAMILIES 2

static const struct rules_family rules_families[RULES_FAMILIES] = {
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

static void match_not_local(struct nftnl_rule *rule)
{
    expression_match_local(rule, NFT_CMP_NEQ, NFTA_FIB_F_DADDR);
}

static void match_short(struct nftnl_rule *rule, uint32_t bytes_max)
{
    const uint32_t limit = htonl(bytes_max);

    expression_load_meta(rule, NFT_META_LEN);
    expression_to_network_order(rule, sizeof(limit));
    expression_compare(rule, NFT_CMP_LTE, &limit, sizeof(limit));
}

/* Loads the connection's addresses and ports. The protocol matches are redundant, but nft needs
 * them to display the field names. */
static void load_tuple(struct nftnl_rule *rule, const struct rules_family *family)
{
    const uint32_t bytes = conf_family_bytes(family->af);
    const uint32_t words = bytes / 4;

    expression_match_ethertype(rule, family->ethertype);
    expression_match_protocol(rule, IPPROTO_TCP);
    expression_load(rule, FIELD_NETWORK(family->source, bytes), NFT_REG32_00);
    expression_load(rule, FIELD_NETWORK(family->destination, bytes), NFT_REG32_00 + words);
    expression_load(rule, FIELD_TRANSPORT(0, 2), NFT_REG32_00 + 2 * words);
    expression_load(rule, FIELD_TRANSPORT(2, 2), NFT_REG32_00 + 2 * words + 1);
}

/* Sets the destination MAC address to that of the former holder that serves the connection. If
 * there is none, the rule does not match. */
static void set_owner_mac(struct nftnl_rule *rule, const struct rules_family *family)
{
    load_tuple(rule, family);
    nftnl_expr_set_u32(expression_look_up(rule, family->sets[RULES_FORWARDED]),
                       NFTNL_EXPR_LOOKUP_DREG, NFT_REG_1);
    (void)expression_store(rule, FIELD_MAC_DESTINATION);
}

static void send_out(struct nftnl_rule *rule, const struct rules *rules, bool is_copy)
{
    (void)expression_set(rule, FIELD_MAC_SOURCE, rules->own_mac);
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
    match_not_local(rule);
    expression_load_value(rule, &rules->ifindex, sizeof(rules->ifindex));
    expression_load(rule, FIELD_NETWORK(family->destination, conf_family_bytes(family->af)),
                    NFT_REG_2);
    struct nftnl_expr *one = expression_add(rule, "fwd");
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

/* Applies a separate rate limit to each value of the loaded key. The rule does not match if the set
 * is full. */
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

static struct nftnl_rule *add_rule(const struct rules *rules, const char *chain)
{
    return transaction_add_rule(rules->work, chain);
}

/* Begins an ingress rule for packets sent to this host's MAC address that have a VIP address at
 * offset `at`. */
static struct nftnl_rule *add_vip_rule(const struct rules *rules, const struct rules_family *family,
                                       uint8_t at)
{
    struct nftnl_rule *rule = add_rule(rules, RULES_CHAIN_INGRESS);
    const uint8_t host = PACKET_HOST;

    expression_match_ethertype(rule, family->ethertype);
    expression_load(rule, FIELD_NETWORK(at, conf_family_bytes(family->af)), NFT_REG_1);
    (void)expression_look_up(rule, family->set_vip);
    expression_load_meta(rule, NFT_META_PKTTYPE);
    expression_compare(rule, NFT_CMP_EQ, &host, sizeof(host));
    return rule;
}

static void write_forward(const struct rules *rules)
{
    struct nftnl_rule *rule = add_rule(rules, RULES_CHAIN_FORWARD);

    match_not_local(rule);
    expression_verdict(rule, NF_DROP, nullptr);
    for (unsigned i = 0; i < rules->owner_count; i++) {
        rule = add_rule(rules, RULES_CHAIN_FORWARD);
        expression_match(rule, FIELD_MAC_DESTINATION, NFT_CMP_EQ, rules->owners[i]);
        expression_match(rule, FIELD_MAC_SOURCE, NFT_CMP_NEQ, rules->owners[i]);
        send_out(rule, rules, false);
    }
    /* Anything else is delivered to this host's stack, which resets it. */
    (void)expression_set(add_rule(rules, RULES_CHAIN_FORWARD), FIELD_MAC_DESTINATION,
                         rules->own_mac);
}

/* Copies ICMP "packet too big" to every former holder, since it may concern any of their
 * connections. */
static void write_icmp(const struct rules *rules)
{
    struct nftnl_rule *rule = add_rule(rules, RULES_CHAIN_ICMP);

    match_not_local(rule);
    expression_verdict(rule, NF_ACCEPT, nullptr);
    for (unsigned i = 0; i < rules->owner_count; i++) {
        rule = add_rule(rules, RULES_CHAIN_ICMP);
        expression_match(rule, FIELD_MAC_SOURCE, NFT_CMP_EQ, rules->owners[i]);
        expression_verdict(rule, NF_ACCEPT, nullptr);
    }
    for (unsigned i = 0; i < rules->owner_count; i++) {
        rule = add_rule(rules, RULES_CHAIN_ICMP);
        (void)expression_set(rule, FIELD_MAC_DESTINATION, rules->owners[i]);
        send_out(rule, rules, true);
    }
    (void)expression_set(add_rule(rules, RULES_CHAIN_ICMP), FIELD_MAC_DESTINATION, rules->own_mac);
}

static void write_ingress(const struct rules *rules, const struct rules_family *family)
{
    const uint8_t reply = ICMP_ECHOREPLY;
    const uint16_t id = htons(PROBE_PING_ID);
    struct nftnl_rule *rule;

    /* The probe socket has seen the probe. The stack would reply to it or pass it to the engine. */
    rule = add_vip_rule(rules, family, family->destination);
    expression_match(rule, FIELD_NETWORK(family->source, conf_family_bytes(family->af)), NFT_CMP_EQ,
                     probe_foreign_source(family->af));
    expression_match_protocol(rule, IPPROTO_UDP);
    expression_verdict(rule, NF_DROP, nullptr);
    if (rules->relays) {
        rule = add_vip_rule(rules, family, family->destination);
        relay(rule, rules, family);
    }
    rule = add_vip_rule(rules, family, family->destination);
    expression_match_protocol(rule, IPPROTO_TCP);
    expression_verdict(rule, NFT_GOTO, family->chain_tcp);

    rule = add_vip_rule(rules, family, family->destination);
    expression_match_protocol(rule, family->icmp);
    expression_match(rule, FIELD_TRANSPORT(0, 1), NFT_CMP_EQ, &family->icmp_too_big);
    expression_verdict(rule, NFT_GOTO, RULES_CHAIN_ICMP);
    if (family->af != AF_INET)
        return;

    rule = add_vip_rule(rules, family, family->source);
    expression_match_protocol(rule, family->icmp);
    expression_match(rule, FIELD_TRANSPORT(0, 1), NFT_CMP_EQ, &reply);
    expression_match(rule, FIELD_TRANSPORT(4, 2), NFT_CMP_EQ, &id);
    expression_verdict(rule, NF_DROP, nullptr);
}

static void write_tcp(const struct rules *rules, const struct rules_family *family)
{
    struct nftnl_rule *rule = add_rule(rules, family->chain_tcp);

    expression_match_tcp_flags(rule, TH_SYN, TH_SYN);
    expression_verdict(rule, NFT_GOTO, family->chain_open);
    if (rules->is_parked) {
        rule = add_rule(rules, family->chain_tcp);
        load_tuple(rule, family);
        (void)expression_look_up(rule, family->sets[RULES_RELAYED]);
        relay(rule, rules, family);
    }
    if (rules->owner_count == 0)
        return;

    rule = add_rule(rules, family->chain_tcp);
    load_tuple(rule, family);
    (void)expression_look_up(rule, family->sets[RULES_LOCAL]);
    expression_verdict(rule, NF_ACCEPT, nullptr);

    rule = add_rule(rules, family->chain_tcp);
    set_owner_mac(rule, family);
    expression_verdict(rule, NFT_GOTO, family->chain_watch);
    if (rules->default_mac == nullptr)
        return;

    rule = add_rule(rules, family->chain_tcp);
    (void)expression_set(rule, FIELD_MAC_DESTINATION, rules->default_mac);
    expression_verdict(rule, NFT_GOTO, RULES_CHAIN_FORWARD);
}

static void write_open(const struct rules *rules, const struct rules_family *family)
{
    struct nftnl_rule *rule;

    /* A neighbour with a stale ARP or ND entry for the VIP still sends new connections here. */
    if (rules->is_parked) {
        rule = add_rule(rules, family->chain_open);
        expression_match_tcp_flags(rule, TH_SYN | TH_ACK, TH_SYN);
        match_not_local(rule);
        load_tuple(rule, family);
        (void)expression_insert(rule, NFT_DYNSET_OP_ADD, family->sets[RULES_RELAYED]);
        relay(rule, rules, family);
    }
    rule = add_rule(rules, family->chain_open);
    expression_match_tcp_flags(rule, TH_SYN | TH_ACK, TH_SYN);
    match_not_local(rule);
    expression_verdict(rule, NF_DROP, nullptr);
    if (rules->owner_count == 0)
        return;

    rule = add_rule(rules, family->chain_open);
    if (rules->default_mac == nullptr) {
        set_owner_mac(rule, family);
        (void)expression_set(rule, FIELD_MAC_DESTINATION, rules->own_mac);
    }
    load_tuple(rule, family);
    (void)expression_insert(rule, NFT_DYNSET_OP_ADD, family->sets[RULES_LOCAL]);
}

/* Detects clients that keep retransmitting. ACKs, keep-alives and window probes repeat a sequence
 * number even when all is well, so segments without data (by flags and length) are skipped. */
static void write_retransmit_watch(const struct rules *rules, const struct rules_family *family)
{
    const uint32_t words = conf_family_bytes(family->af) / 4;
    struct nftnl_rule *rule = add_rule(rules, family->chain_watch);

    expression_match_tcp_flags(rule, TH_PUSH | TH_FIN, 0);
    match_short(rule, TCP_HEADERS_MAX);
    expression_verdict(rule, NFT_GOTO, RULES_CHAIN_FORWARD);

    rule = add_rule(rules, family->chain_watch);
    load_tuple(rule, family);
    match_limit(rule, family->sets[RULES_SAMPLED],
                (struct limit){.packets = SAMPLES_PER_S, .seconds = 1, .burst = SAMPLES_BURST});
    load_tuple(rule, family);
    expression_load(rule, FIELD_TRANSPORT(TCP_SEQ_AT, 4), NFT_REG32_00 + 2 * words + 2);
    match_limit(rule, family->sets[RULES_SEEN],
                (struct limit){
                    .packets = 1, .seconds = 3600, .burst = SENDS_MAX, .flags = NFT_LIMIT_F_INV});
    load_tuple(rule, family);
    (void)expression_insert(rule, NFT_DYNSET_OP_ADD, family->sets[RULES_LOCAL]);
    (void)expression_set(rule, FIELD_MAC_DESTINATION, rules->own_mac);
    expression_verdict(rule, NF_ACCEPT, nullptr);

    expression_verdict(add_rule(rules, family->chain_watch), NFT_GOTO, RULES_CHAIN_FORWARD);
}

/* --- the table --- */

#define INGRESS_PRIORITY (-500)

/* Elements per message and per batch. The largest element takes 68 bytes. */
#define ELEMENTS_MAX 900U

/* The longest expected gap between retransmissions of a segment; enough for an initial RTO of 500
 * ms. */
#define SEGMENT_LIFE_MS 17000
#define SEGMENTS_MAX    (256U * 1024U)

/* Creates a set or map of connections. */
static void put_set(struct transaction *work, const struct rules_family *family,
                    enum rules_set which)
{
    const bool expires = which == RULES_SAMPLED || which == RULES_SEEN;
    struct nftnl_set *set = transaction_new_set(work, family->sets[which]);
    uint32_t length = 2 * conf_family_bytes(family->af) + 8;
    uint32_t type = family->set_type << 18 | family->set_type << 12 |
                    TRANSACTION_TYPE_SERVICE << 6 | TRANSACTION_TYPE_SERVICE;

    if (which == RULES_SEEN) {
        length += 4;
        type = type << 6 | TRANSACTION_TYPE_MARK; /* nft has no plain integer type for set keys */
    }
    nftnl_set_set_u32(set, NFTNL_SET_KEY_TYPE, type);
    nftnl_set_set_u32(set, NFTNL_SET_KEY_LEN, length);
    if (which == RULES_FORWARDED) {
        nftnl_set_set_u32(set, NFTNL_SET_FLAGS, NFT_SET_MAP);
        nftnl_set_set_u32(set, NFTNL_SET_DATA_TYPE, TRANSACTION_TYPE_MAC);
        nftnl_set_set_u32(set, NFTNL_SET_DATA_LEN, KERNEL_MAC_BYTES);
    } else {
        nftnl_set_set_u32(set, NFTNL_SET_FLAGS, NFT_SET_EVAL | (expires ? NFT_SET_TIMEOUT : 0));
        nftnl_set_set_u32(set, NFTNL_SET_DESC_SIZE, expires ? SEGMENTS_MAX : 2 * FLOWS_MAX);
    }
    if (expires)
        nftnl_set_set_u64(set, NFTNL_SET_TIMEOUT, SEGMENT_LIFE_MS);
    transaction_add_set(work, set);
}

static void create_table(struct transaction *work, struct vip_ref vip, const char *interface)
{
    const struct transaction_hook hook = {NF_NETDEV_INGRESS, INGRESS_PRIORITY, interface};

    transaction_add_table(work);
    transaction_add_addresses(work, vip.conf, vip.index);
    transaction_add_chain(work, RULES_CHAIN_INGRESS, &hook);
    transaction_add_chain(work, RULES_CHAIN_FORWARD, nullptr);
    transaction_add_chain(work, RULES_CHAIN_ICMP, nullptr);
    for (unsigned i = 0; i < RULES_FAMILIES; i++) {
        const struct rules_family *family = &rules_families[i];

        transaction_add_chain(work, family->chain_tcp, nullptr);
        transaction_add_chain(work, family->chain_open, nullptr);
        transaction_add_chain(work, family->chain_watch, nullptr);
        for (unsigned set = 0; set < RULES_SETS; set++)
            put_set(work, family, (enum rules_set)set);
    }
}

int forward_rules_create(struct channels *kernel, struct vip_ref vip, const char *interface,
                         struct table *ret)
{
    struct transaction work = transaction_begin(kernel->batch.bytes, ret->name);

    (void)snprintf(ret->name, sizeof(ret->name), TABLE_PREFIX "%s",
                   transaction_suffix_of(vip.conf, vip.index).text);
    create_table(&work, vip, interface);
    const int result = transaction_commit(&work, &kernel->netfilter);
    if (result < 0)
        ret->name[0] = '\0';
    return result;
}

static void put_rules(struct transaction *work, const struct rules *wanted)
{
    struct rules rules = *wanted;

    rules.work = work;
    write_forward(&rules);
    write_icmp(&rules);
    for (unsigned i = 0; i < RULES_FAMILIES; i++) {
        write_ingress(&rules, &rules_families[i]);
        write_tcp(&rules, &rules_families[i]);
        write_open(&rules, &rules_families[i]);
        if (rules.owner_count > 0)
            write_retransmit_watch(&rules, &rules_families[i]);
    }
}

int forward_rules_write(struct channels *kernel, const struct table *table,
                        const struct rules *rules)
{
    struct transaction work = transaction_begin(kernel->batch.bytes, table->name);

    transaction_delete_rules(&work);
    put_rules(&work, rules);
    return transaction_commit(&work, &kernel->netfilter);
}

/* Each part of the key is padded to a multiple of 32 bits. */
static void add_flow(struct nftnl_set *set, const struct flow *flow, const struct link_host *hosts)
{
    const size_t bytes = conf_family_bytes(flow->family);
    uint8_t key[40] = {};

    memcpy(key, flow->client, bytes);
    memcpy(key + bytes, flow->vip, bytes);
    memcpy(key + 2 * bytes, &flow->client_port, sizeof(flow->client_port));
    memcpy(key + 2 * bytes + 4, &flow->vip_port, sizeof(flow->vip_port));
    struct nftnl_set_elem *element = transaction_element(set, key, 2 * bytes + 8);
    if (hosts != nullptr)
        nftnl_set_elem_set(element, NFTNL_SET_ELEM_DATA, hosts[flow->owner].mac, KERNEL_MAC_BYTES);
}

int forward_rules_insert(struct channels *kernel, const struct table *table,
                         const struct flows *flows, struct table_set to)
{
    int result = 0;

    for (size_t first = 0; first < flows->count && result == 0; first += ELEMENTS_MAX) {
        struct transaction work = transaction_begin(kernel->batch.bytes, table->name);

        for (unsigned f = 0; f < RULES_FAMILIES; f++) {
            const struct rules_family *family = &rules_families[f];
            struct nftnl_set *set = nullptr;

            for (size_t i = first; i < flows->count && i < first + ELEMENTS_MAX; i++) {
                if (flows->items[i].family != family->af)
                    continue;
                if (set == nullptr)
                    set = transaction_new_set(&work, family->sets[to.set]);
                add_flow(set, &flows->items[i], to.hosts);
            }
            if (set != nullptr)
                transaction_add_elements(&work, set);
        }
        result = transaction_commit(&work, &kernel->netfilter);
    }
    return result;
}

int forward_rules_empty(struct channels *kernel, const struct table *table, enum rules_set set)
{
    struct transaction work = transaction_begin(kernel->batch.bytes, table->name);

    for (unsigned i = 0; i < RULES_FAMILIES; i++)
        transaction_empty_set(&work, transaction_new_set(&work, rules_families[i].sets[set]));
    return transaction_commit(&work, &kernel->netfilter);
}

int forward_rules_try(struct channels *kernel, struct vip_ref vip)
{
    static const uint8_t mac[KERNEL_MAC_BYTES];
    const struct rules rules = {.ifindex = KERNEL_LOOPBACK,
                                .own_mac = mac,
                                .is_parked = true,
                                .owner_count = 1,
                                .owners = {mac}};
    struct transaction work = transaction_begin(kernel->batch.bytes, TABLE_PREFIX "trial");

    create_table(&work, vip, "lo");
    put_rules(&work, &rules);
    return transaction_try(&work, &kernel->netfilter);
}
