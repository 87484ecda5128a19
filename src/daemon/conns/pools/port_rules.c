// SPDX-License-Identifier: MIT
#include "pools/port_rules.h"

#include "pools/statement.h"

#include "common/fd.h"
#include "common/name.h"
#include "nftables/transaction.h"

#include <errno.h>
#include <libnftnl/expr.h>
#include <linux/if_ether.h>
#include <linux/netfilter/nfnetlink.h>
#include <netinet/tcp.h>
#include <string.h>

#define NAT_PRIORITY        (-110) /* before Docker's DNAT */
#define MASQUERADE_PRIORITY 90
#define CHECK_PRIORITY      (-10)
#define GUARD_PRIORITY      (-9)
#define ENTERED_PRIORITY    (-8)
#define PASSED_PRIORITY     (INT32_MAX - 1)
#define BRIDGE_POSTROUTING  4 /* NF_BR_POST_ROUTING; its header conflicts with netinet/in.h */

/* --- the filter that the mapping and the guard share --- */

static struct range closed_range(const struct port_rules *rules, uint8_t family)
{
    struct range ret = {};

    EACH_BIT (vip, rules->closed) {
        const struct conf_address *address = &rules->mappings[vip].address;

        if (address->family != family)
            continue;
        if (ret.first.family == 0 || memcmp(address->bytes, ret.first.bytes, 16) < 0)
            ret.first = *address;
        if (memcmp(address->bytes, ret.last.bytes, 16) > 0)
            ret.last = *address;
    }
    return ret;
}

static void write_refuse(struct transaction *work)
{
    statement_reset(transaction_add_rule(work, "refuse"));
    struct nftnl_expr *one = expression_add(transaction_add_rule(work, "refuse"), "reject");
    nftnl_expr_set_u32(one, NFTNL_EXPR_REJECT_TYPE, NFT_REJECT_ICMPX_UNREACH);
    nftnl_expr_set_u8(one, NFTNL_EXPR_REJECT_CODE, NFT_REJECT_ICMPX_PORT_UNREACH);
}

/* Leads what may have been sent to a closed address to the chain "closed". Other traffic sees at
 * most four rules, however many addresses there are. */
static void write_filter(struct transaction *work, const struct port_rules *rules, int32_t priority)
{
    static const char *const hooks[] = {[NF_INET_LOCAL_IN] = "input",
                                        [NF_INET_FORWARD] = "forward",
                                        [NF_INET_LOCAL_OUT] = "output"};
    const struct range ranges[] = {closed_range(rules, AF_INET), closed_range(rules, AF_INET6)};
    const uint8_t icmp[] = {IPPROTO_ICMP, IPPROTO_ICMPV6};

    transaction_add_chain(work, "closed", nullptr);
    transaction_add_chain(work, "refuse", nullptr);
    write_refuse(work);
    for (uint32_t hook = NF_INET_LOCAL_IN; hook <= NF_INET_LOCAL_OUT; hook++)
        transaction_add_chain(work, hooks[hook], HOOK(hook, priority));
    struct nftnl_rule *rule = transaction_add_rule(work, "closed");
    statement_match_direction(rule, IP_CT_DIR_REPLY);
    expression_verdict(rule, NF_ACCEPT, nullptr);
    for (unsigned i = 0; i < 2; i++) {
        if (ranges[i].first.family == 0)
            continue;
        for (uint32_t hook = NF_INET_LOCAL_IN; hook <= NF_INET_LOCAL_OUT; hook++) {
            rule = transaction_add_rule(work, hooks[hook]);
            statement_match_translated(rule);
            statement_match_range(rule, SIDE_ORIGINAL, &ranges[i]);
            expression_verdict(rule, NFT_GOTO, "closed");
        }
        rule = transaction_add_rule(work, "input");
        statement_match_range(rule, SIDE_DESTINATION, &ranges[i]);
        expression_verdict(rule, NFT_GOTO, "closed");

        rule = transaction_add_rule(work, "closed");
        expression_match_protocol(rule, icmp[i]);
        expression_verdict(rule, NF_ACCEPT, nullptr);
    }
}

/* Appends a rule to "closed" that sends the packets for one address to `chain`. */
static void write_dispatch(struct transaction *work, enum side side, const struct mapping *mapping,
                           const char *chain)
{
    struct nftnl_rule *rule = transaction_add_rule(work, "closed");

    statement_match_address(rule, side, &mapping->address);
    expression_verdict(rule, NFT_GOTO, chain);
}

/* --- the mapping --- */

static bool has_same_family(const struct mapping *mapping, const struct replica *replica)
{
    return replica->address.family == mapping->address.family;
}

static void write_round_robin(struct transaction *work, const struct mapping *mapping,
                              unsigned index, bool is_via)
{
    const struct ipc_port *port = &mapping->ports[index];
    uint32_t left = 0;

    for (unsigned i = 0; i < mapping->replica_count; i++)
        left += !mapping->replicas[i].is_stopping;
    for (const struct replica *replica = mapping->replicas; left > 0; replica++) {
        const uint16_t host_port = replica->host_ports[index];
        struct nftnl_rule *rule;

        if (replica->is_stopping)
            continue;
        rule = transaction_add_rule(work, is_via ? "proxied" : "direct");
        statement_match_address(rule, SIDE_DESTINATION, &mapping->address);
        statement_match_port(rule, port->protocol, port->port);
        if (left > 1)
            statement_match_every_nth(rule, left);
        left--;
        if (is_via && host_port != 0)
            statement_translate(rule, nullptr, host_port);
        else if (has_same_family(mapping, replica))
            statement_translate(rule, &replica->address, port->target);
        else
            statement_translate(rule, &mapping->host, host_port);
    }
}

/* Masquerades the clients in `network` whose packets go to `target`. */
static void write_masquerade(struct transaction *work, const struct conf_address *network,
                             const struct conf_address *target)
{
    struct nftnl_rule *rule = transaction_add_rule(work, "nat_post");
    const struct range range = {conf_network_bound(*network, network->prefix, false),
                                conf_network_bound(*network, network->prefix, true)};

    statement_match_tag(rule, NFT_CMP_EQ, TAG_APPROVED);
    statement_match_range(rule, SIDE_SOURCE, &range);
    statement_compare_address(rule, SIDE_DESTINATION, NFT_CMP_EQ, target);
    (void)expression_add(rule, "masq");
}

static void approve(struct nftnl_rule *rule)
{
    statement_set_tag(rule, TAG_APPROVED);
    expression_verdict(rule, NF_ACCEPT, nullptr);
}

static void write_check(struct transaction *work, const struct mapping *mapping, const char *chain)
{
    transaction_add_chain(work, chain, nullptr);
    for (unsigned i = 0; i < mapping->replica_count; i++) {
        const struct replica *replica = &mapping->replicas[i];

        for (unsigned index = 0; index < mapping->port_count; index++) {
            const struct ipc_port *port = &mapping->ports[index];
            struct nftnl_rule *rule;

            if (has_same_family(mapping, replica)) {
                rule = transaction_add_rule(work, chain);
                statement_match_address(rule, SIDE_DESTINATION, &replica->address);
                statement_match_port(rule, port->protocol, port->target);
                statement_match_original_port(rule, port->port);
                approve(rule);
            }
            if (replica->host_ports[index] != 0) {
                rule = transaction_add_rule(work, chain);
                statement_match_port(rule, port->protocol, replica->host_ports[index]);
                statement_match_original_port(rule, port->port);
                expression_match_local(rule, NFT_CMP_EQ, NFTA_FIB_F_DADDR);
                approve(rule);
            }
        }
    }
    expression_verdict(transaction_add_rule(work, chain), NFT_GOTO, "refuse");
}

static void write_nat(struct transaction *work, const struct mapping *mapping)
{
    static const char bridge[16] = "bridge";
    static const char *const hooks[] = {"nat_in", "nat_out"};
    struct nftnl_rule *rule = transaction_add_rule(work, "nat_in");

    /* The address's own interface may be a bridge too. */
    statement_match_address(rule, SIDE_DESTINATION, &mapping->address);
    statement_match_interface(rule, NFT_META_IIFKIND, NFT_CMP_EQ, bridge);
    expression_match_local(rule, NFT_CMP_EQ, NFTA_FIB_F_DADDR);
    expression_match_local(rule, NFT_CMP_NEQ, NFTA_FIB_F_DADDR | NFTA_FIB_F_IIF);
    expression_verdict(rule, NFT_GOTO, "proxied");
    for (unsigned i = 0; i < 2; i++) {
        rule = transaction_add_rule(work, hooks[i]);
        statement_match_address(rule, SIDE_DESTINATION, &mapping->address);
        expression_match_local(rule, NFT_CMP_EQ, NFTA_FIB_F_DADDR);
        expression_verdict(rule, NFT_GOTO, "direct");
    }
    for (unsigned i = 0; i < mapping->port_count; i++) {
        write_round_robin(work, mapping, i, false);
        write_round_robin(work, mapping, i, true);
    }
    for (const struct replica *one = mapping->replicas;
         one < mapping->replicas + mapping->replica_count; one++)
        if (has_same_family(mapping, one))
            write_masquerade(work, &one->address, &one->address);
    /* A client on this host has the pool address as its source, and docker-proxy would send a UDP
     * reply from there. */
    if (mapping->host.family != 0) {
        struct conf_address client = mapping->address;

        client.prefix = conf_address_bits(&client);
        write_masquerade(work, &client, &mapping->host);
    }
}

static const struct {
    const char *chain;
    struct transaction_hook hook;
} counters[PORT_COUNTERS] = {
    [PORT_FORWARD_ENTERED] = {"forward_entered", {NF_INET_FORWARD, ENTERED_PRIORITY, nullptr}},
    [PORT_FORWARD_PASSED] = {"forward_passed", {NF_INET_FORWARD, PASSED_PRIORITY, nullptr}},
    [PORT_INPUT_ENTERED] = {"input_entered", {NF_INET_LOCAL_IN, ENTERED_PRIORITY, nullptr}},
    [PORT_INPUT_PASSED] = {"input_passed", {NF_INET_LOCAL_IN, PASSED_PRIORITY, nullptr}},
};

static void write_counters(struct transaction *work, const struct port_rules *rules)
{
    for (unsigned i = 0; i < PORT_COUNTERS; i++) {
        transaction_add_chain(work, counters[i].chain, &counters[i].hook);
        struct nftnl_rule *rule = transaction_add_rule(work, counters[i].chain);

        statement_match_tag(rule, NFT_CMP_NEQ, TAG_APPROVED);
        expression_verdict(rule, NF_ACCEPT, nullptr);
        EACH_BIT (vip, rules->closed) {
            rule = transaction_add_rule(work, counters[i].chain);
            statement_match_address(rule, SIDE_ORIGINAL, &rules->mappings[vip].address);
            (void)expression_add(rule, "counter");
        }
    }
}

static void write_mapping(struct transaction *work, const struct port_rules *rules)
{
    char chains[VIPS_MAX][16];

    transaction_add_nat_chain(work, "nat_in", HOOK(NF_INET_PRE_ROUTING, NAT_PRIORITY));
    transaction_add_nat_chain(work, "nat_out", HOOK(NF_INET_LOCAL_OUT, NAT_PRIORITY));
    transaction_add_nat_chain(work, "nat_post", HOOK(NF_INET_POST_ROUTING, MASQUERADE_PRIORITY));
    transaction_add_chain(work, "direct", nullptr);
    transaction_add_chain(work, "proxied", nullptr);
    write_filter(work, rules, CHECK_PRIORITY);
    write_counters(work, rules);
    EACH_BIT (vip, rules->closed) {
        (void)snprintf(chains[vip], sizeof(chains[vip]), "check-%u", vip);
        write_nat(work, &rules->mappings[vip]);
        write_check(work, &rules->mappings[vip], chains[vip]);
        write_dispatch(work, SIDE_ORIGINAL, &rules->mappings[vip], chains[vip]);
    }
    /* Packets that conntrack does not follow. */
    EACH_BIT (vip, rules->closed)
        write_dispatch(work, SIDE_DESTINATION, &rules->mappings[vip], "refuse");
}

/* --- the binding and the guard --- */

static void write_binding(struct transaction *work, const struct port_rules *rules)
{
    transaction_add_chain(work, "postrouting", HOOK(BRIDGE_POSTROUTING, 0));
    struct nftnl_rule *rule = transaction_add_rule(work, "postrouting");
    statement_match_tag(rule, NFT_CMP_NEQ, TAG_APPROVED);
    expression_verdict(rule, NF_ACCEPT, nullptr);
    EACH_BIT (vip, rules->closed) {
        for (unsigned i = 0; i < rules->mappings[vip].replica_count; i++) {
            const struct replica *replica = &rules->mappings[vip].replicas[i];

            rule = transaction_add_rule(work, "postrouting");
            expression_match_ethertype(rule,
                                       replica->address.family == AF_INET ? ETH_P_IP : ETH_P_IPV6);
            statement_compare_address(rule, SIDE_DESTINATION, NFT_CMP_EQ, &replica->address);
            statement_match_interface(rule, NFT_META_OIFNAME, NFT_CMP_NEQ, replica->veth);
            expression_verdict(rule, NF_DROP, nullptr);
        }
    }
}

/* A UDP client keeps its conntrack entry alive for ever, so these rules do not expire. They match
 * only what the mapping has translated. */
static void write_udp_guard(struct transaction *work, const struct mapping *mapping)
{
    for (unsigned i = 0; i < mapping->replica_count && mapping_has_udp(mapping); i++) {
        struct nftnl_rule *rule;

        if (!has_same_family(mapping, &mapping->replicas[i]))
            continue;
        rule = transaction_add_rule(work, "closed");
        statement_match_address(rule, SIDE_ORIGINAL, &mapping->address);
        statement_compare_address(rule, SIDE_DESTINATION, NFT_CMP_EQ,
                                  &mapping->replicas[i].address);
        expression_match_protocol(rule, IPPROTO_UDP);
        expression_verdict(rule, NFT_GOTO, "refuse");
    }
}

static void write_guard(struct transaction *work, const struct port_rules *rules, uint32_t life_s)
{
    write_filter(work, rules, GUARD_PRIORITY);
    struct nftnl_rule *rule = transaction_add_rule(work, "closed");
    statement_match_tag(rule, NFT_CMP_EQ, TAG_APPROVED);
    expression_verdict(rule, NF_ACCEPT, nullptr);
    /* Preserved connections outlive the daemon. Another container could only reset them. The empty
     * chain keeps NAT working where Docker has no such chain. */
    transaction_add_nat_chain(work, "nat_in", HOOK(NF_INET_PRE_ROUTING, NAT_PRIORITY));
    rule = transaction_add_rule(work, "closed");
    statement_match_translated(rule);
    expression_match_tcp_flags(rule, TH_SYN, 0);
    expression_verdict(rule, NF_ACCEPT, nullptr);
    EACH_BIT (vip, rules->closed)
        write_udp_guard(work, &rules->mappings[vip]);
    if (life_s != 0) {
        rule = transaction_add_rule(work, "closed");
        statement_match_after(rule, life_s);
        expression_verdict(rule, NF_ACCEPT, nullptr);
    }
    EACH_BIT (vip, rules->closed) {
        write_dispatch(work, SIDE_ORIGINAL, &rules->mappings[vip], "refuse");
        write_dispatch(work, SIDE_DESTINATION, &rules->mappings[vip], "refuse");
    }
}

/* --- the tables --- */

void port_rules_init(struct port_rules *rules, struct netlink *netfilter, const char *cluster)
{
    rules->netfilter = netfilter;
    /* `nft -f` fails as a whole if it names a table that a process owns. The trailing space is lost
     * in a saved ruleset, so that it restores another table, which disappears when nft exits. */
    (void)snprintf(rules->name, sizeof(rules->name), "vipgossip-ports-%08x ", name_id(cluster));
    (void)snprintf(rules->guard_name, sizeof(rules->guard_name), GUARD_PREFIX "%08x",
                   name_id(cluster));
    /* If this fails, a very large mapping is refused. */
    (void)fd_set_option(nl_socket_get_fd(netfilter->requests), SOL_SOCKET, SO_SNDBUFFORCE,
                        TRANSACTION_LARGE_BYTES);
}

/* The rules are replaced and the chains stay, because a packet could slip between two hooks. */
[[nodiscard]] static int replace_owned_table(const struct port_rules *rules, uint8_t family,
                                             bool *exists)
{
    struct transaction work;

    if (rules->closed == 0 && !*exists)
        return 0;
    if (!transaction_begin_large(&work, rules->name, family))
        return -ENOMEM;
    if (!*exists)
        transaction_add_table(&work);
    transaction_delete_rules(&work);
    if (rules->closed == 0)
        transaction_delete_table(&work, family);
    else if (family == NFPROTO_INET)
        write_mapping(&work, rules);
    else
        write_binding(&work, rules);
    const int result = transaction_commit_large(&work, rules->netfilter);
    if (result == 0)
        *exists = rules->closed != 0;
    return result;
}

int port_rules_write_mapping(struct port_rules *rules)
{
    rules->generation++;
    return replace_owned_table(rules, NFPROTO_INET, &rules->has_mapping);
}

int port_rules_write_binding(struct port_rules *rules)
{
    return replace_owned_table(rules, NFPROTO_BRIDGE, &rules->has_binding);
}

int port_rules_write_guard(const struct port_rules *rules, uint32_t life_s)
{
    struct transaction work;

    if (!transaction_begin_large(&work, rules->guard_name, NFPROTO_INET))
        return -ENOMEM;
    transaction_ensure_table(&work);
    transaction_delete_rules(&work);
    if (rules->closed == 0)
        transaction_delete_table(&work, NFPROTO_INET);
    else
        write_guard(&work, rules, life_s);
    return transaction_commit_large(&work, rules->netfilter);
}

struct reading {
    uint32_t left; /* the VIPs whose rules are still to come */
    uint64_t *packets;
};

static int note_counter(struct nftnl_expr *one, void *arg)
{
    struct reading *reading = arg;

    if (reading->left != 0 && strcmp(nftnl_expr_get_str(one, NFTNL_EXPR_NAME), "counter") == 0) {
        reading->packets[__builtin_ctz(reading->left)] =
            nftnl_expr_get_u64(one, NFTNL_EXPR_CTR_PACKETS);
        reading->left &= reading->left - 1;
    }
    return 0;
}

static void note_rule(void *arg, struct nlmsghdr *answer)
{
    struct nftnl_rule *rule = nftnl_rule_alloc();

    if (rule == nullptr)
        return;
    if (nftnl_rule_nlmsg_parse(answer, rule) == 0)
        (void)nftnl_expr_foreach(rule, note_counter, arg);
    nftnl_rule_free(rule);
}

bool port_rules_read_counter(const struct port_rules *rules, enum port_counter counter,
                             uint64_t ret[static VIPS_MAX])
{
    struct nl_msg *request = transaction_query(NFPROTO_INET, NFT_MSG_GETRULE, NLM_F_DUMP);
    struct reading reading = {rules->closed, ret};

    netlink_put_string(request, NFTA_RULE_TABLE, rules->name);
    netlink_put_string(request, NFTA_RULE_CHAIN, counters[counter].chain);
    return netlink_query(rules->netfilter, request, NETLINK_VISITOR(note_rule, &reading)) == 0 &&
           reading.left == 0;
}

struct search {
    char *name;
    bool has_found;
};

static void note_table(void *arg, struct nlmsghdr *answer)
{
    struct search *search = arg;
    const struct nlattr *name = nlmsg_find_attr(answer, sizeof(struct nfgenmsg), NFTA_TABLE_NAME);

    if (name == nullptr || nla_len(name) > PORT_RULES_NAME_MAX)
        return;
    if (search->name[0] == '\0' && strncmp(nla_data(name), GUARD_PREFIX, strlen(GUARD_PREFIX)) == 0)
        (void)nla_strlcpy(search->name, name, PORT_RULES_NAME_MAX);
    search->has_found |= nla_strcmp(name, search->name) == 0;
}

bool port_rules_find_guard(struct netlink *netfilter, char name[static PORT_RULES_NAME_MAX])
{
    struct search search = {name, false};

    (void)netlink_query(netfilter, transaction_query(NFPROTO_INET, NFT_MSG_GETTABLE, NLM_F_DUMP),
                        NETLINK_VISITOR(note_table, &search));
    return search.has_found;
}
