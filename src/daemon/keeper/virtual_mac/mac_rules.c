// SPDX-License-Identifier: MIT
#include "virtual_mac/mac_rules.h"

#include "common/array.h"
#include "common/clock.h"
#include "common/name.h"
#include "common/sole.h"
#include "conf/pause.h"
#include "host/frame.h"
#include "host/rtnetlink.h"
#include "nftables/expression.h"

#include <errno.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <linux/netfilter/nfnetlink.h>
#include <netinet/icmp6.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/utsname.h>

#define HOLD_LONG_MS (SOLE_NS / NS_PER_MS + MAC_RULES_HOLD_MS)
#define YEAR_MS      (UINT64_C(365) * 24 * 3600 * 1000) /* stands in for "no timeout" */

#define HOOK_EGRESS        1      /* NF_NETDEV_EGRESS, since Linux 5.16 */
#define HOOK_BRIDGE_INPUT  0      /* NF_BR_PRE_ROUTING; its header conflicts with libc's */
#define HOOK_BRIDGE_OUTPUT 3      /* NF_BR_LOCAL_OUT */
#define PRIORITY           (-510) /* before br_netfilter and connection forwarding */
#define PRIORITY_GUARD     (PRIORITY + 1)
#define GC_INTERVAL_MS     60000 /* expired elements are harmless, so collect them rarely */

#define SET_HELD      "held"
#define SET_RELEASED  "released"
#define SET_MOVED     "moved"
#define CHAIN_SWITCH  "hold"
#define CHAIN_ARP     "resolve4"
#define CHAIN_ND      "resolve6"
#define CHAIN_MUTE    "mute"
#define CHAIN_RECEIVE "take"

#define ETHER_TYPE ((struct field){NFT_PAYLOAD_LL_HEADER, 12, 2})
#define VLAN_TAG   ((struct field){NFT_PAYLOAD_LL_HEADER, 12, 4})
#define VLAN_ID    0x0fffU

/* Header fields. ND_OPTION relies on the kernel sending the link-layer address option first. */
#define ARP_SENDER_MAC      FIELD_NETWORK(8, ETH_ALEN)
#define ARP_SENDER          FIELD_NETWORK(14, 4)
#define ARP_TARGET          FIELD_NETWORK(24, 4)
#define RARP_TAG            FIELD_NETWORK(FRAME_RARP_TAG_AT, 4)
#define RARP_OWN_MAC        FIELD_NETWORK(FRAME_RARP_OWN_MAC_AT, ETH_ALEN)
#define IP6_SOURCE          FIELD_NETWORK(8, 16)
#define IP6_DEST_FIRST_BYTE FIELD_NETWORK(24, 1)
#define ND_TYPE             FIELD_TRANSPORT(0, 1)
#define ND_CHECKSUM_AT      2
#define ND_TARGET           FIELD_TRANSPORT(8, 16)
#define ND_OPTION           FIELD_TRANSPORT(24, 1)
#define ND_OPTION_MAC       FIELD_TRANSPORT(26, ETH_ALEN)

uint32_t mac_rules_tag(uint32_t id, enum mac_command command)
{
    static const uint32_t flips[] = {
        [MAC_HOLD] = 0, [MAC_HOLD_LONG] = UINT16_MAX, [MAC_RELEASE] = UINT32_MAX};

    return id ^ flips[command];
}

/* --- shared by all tables --- */

uint64_t mac_rules_hold_ms(const struct conf *conf, unsigned vip)
{
    return span_max(MAC_RULES_HOLD_MS,
                    conf_pause_lifetime_s(conf, &conf->vips[vip]) * UINT64_C(1000));
}

static const struct conf_vip *vip_conf_of(const struct mac_plan *plan)
{
    return &plan->conf->vips[plan->vip];
}

static void match_byte(struct nftnl_rule *rule, struct field field, uint32_t operation,
                       uint8_t value)
{
    expression_match(rule, field, operation, &value);
}

static void match_in_set(struct nftnl_rule *rule, struct field field, const char *set)
{
    expression_load(rule, field, NFT_REG_1);
    (void)expression_look_up(rule, set);
}

/* Matches if the interface (`key` is NFT_META_IIF or NFT_META_OIF) is in the "held" set. */
static void match_held(struct nftnl_rule *rule, uint32_t key)
{
    expression_load_meta(rule, key);
    (void)expression_look_up(rule, SET_HELD);
}

/* Allocates a set whose elements are added by rules and expire. */
static struct nftnl_set *expiring_set(const struct transaction *work, const char *name,
                                      uint32_t key_type, uint32_t key_bytes)
{
    struct nftnl_set *set = transaction_new_set(work, name);

    nftnl_set_set_u32(set, NFTNL_SET_FLAGS, NFT_SET_EVAL | NFT_SET_TIMEOUT);
    nftnl_set_set_u32(set, NFTNL_SET_KEY_TYPE, key_type);
    nftnl_set_set_u32(set, NFTNL_SET_KEY_LEN, key_bytes);
    nftnl_set_set_u32(set, NFTNL_SET_GC_INTERVAL, GC_INTERVAL_MS);
    return set;
}

/* Makes the rule add the loaded key to the set for `time_ms`, or delete it if that is 0. */
static struct nftnl_expr *remember_key(struct nftnl_rule *rule, const char *set, uint64_t time_ms)
{
    struct nftnl_expr *change =
        expression_insert(rule, time_ms == 0 ? NFT_DYNSET_OP_DELETE : NFT_DYNSET_OP_UPDATE, set);

    if (time_ms != 0)
        nftnl_expr_set_u64(change, NFTNL_EXPR_DYNSET_TIMEOUT, time_ms);
    return change;
}

/* Begins a rule that matches the keeper's RARP frames with the command `command`. */
static struct nftnl_rule *add_command_rule(struct transaction *work, const struct mac_plan *plan,
                                           enum mac_command command)
{
    const uint32_t tag = htonl(mac_rules_tag(name_id(vip_conf_of(plan)->name), command));
    struct nftnl_rule *rule = transaction_add_rule(work, CHAIN_SWITCH);

    expression_match(rule, RARP_TAG, NFT_CMP_EQ, &tag);
    return rule;
}

static void set_type_host(struct nftnl_rule *rule)
{
    expression_load_value(rule, &(uint8_t){PACKET_HOST}, 1);
    struct nftnl_expr *type = expression_add(rule, "meta");
    nftnl_expr_set_u32(type, NFTNL_EXPR_META_KEY, NFT_META_PKTTYPE);
    nftnl_expr_set_u32(type, NFTNL_EXPR_META_SREG, NFT_REG_1);
}

/* Begins a rule for ARP packets from the VIP whose sender MAC address is not `mac`. */
static struct nftnl_rule *add_arp_rule(struct transaction *work, const uint8_t *mac)
{
    struct nftnl_rule *rule = transaction_add_rule(work, CHAIN_ARP);

    expression_match_ethertype(rule, ETH_P_ARP);
    match_in_set(rule, ARP_SENDER, TRANSACTION_SET_IPV4);
    expression_match(rule, ARP_SENDER_MAC, NFT_CMP_NEQ, mac);
    return rule;
}

/* Begins a rule for neighbour advertisements about the VIP, or neighbour solicitations from it. */
static struct nftnl_rule *add_nd_rule(struct transaction *work, uint8_t type)
{
    struct nftnl_rule *rule = transaction_add_rule(work, CHAIN_ND);

    expression_match_ethertype(rule, ETH_P_IPV6);
    match_byte(rule, ND_TYPE, NFT_CMP_EQ, type);
    match_in_set(rule, type == ND_NEIGHBOR_ADVERT ? ND_TARGET : IP6_SOURCE, TRANSACTION_SET_IPV6);
    return rule;
}

static void put_egress(struct transaction *work, const struct interface *interface,
                       int32_t priority)
{
    const struct transaction_hook hook = {HOOK_EGRESS, priority, interface->name};
    char chain[32];

    (void)snprintf(chain, sizeof(chain), "egress%u", interface->ifindex);
    transaction_add_chain(work, chain, &hook);
    struct nftnl_rule *rule = transaction_add_rule(work, chain);
    expression_match_ethertype(rule, ETH_P_RARP);
    expression_verdict(rule, NFT_GOTO, CHAIN_SWITCH);

    rule = transaction_add_rule(work, chain);
    expression_match_ethertype(rule, ETH_P_ARP);
    match_held(rule, NFT_META_OIF);
    expression_verdict(rule, NFT_GOTO, CHAIN_ARP);

    rule = transaction_add_rule(work, chain);
    expression_match_ethertype(rule, ETH_P_IPV6);
    expression_match_protocol(rule, IPPROTO_ICMPV6);
    match_held(rule, NFT_META_OIF);
    expression_verdict(rule, NFT_GOTO, CHAIN_ND);
}

/* Adds the sets and egress chains. The caller fills CHAIN_ARP and CHAIN_ND, which see the ARP and
 * ICMPv6 packets sent while the VIP is held. */
static void put_outgoing(struct transaction *work, const struct mac_plan *plan, uint64_t hold_ms,
                         int32_t priority)
{
    const uint64_t times_ms[] = {[MAC_HOLD] = hold_ms,
                                 [MAC_HOLD_LONG] = hold_ms > HOLD_LONG_MS ? hold_ms : HOLD_LONG_MS,
                                 [MAC_RELEASE] = MAC_RULES_LINGER_MS};

    transaction_add_set(work,
                        expiring_set(work, SET_HELD, TRANSACTION_TYPE_IFINDEX, sizeof(uint32_t)));
    transaction_add_addresses(work, plan->conf, plan->vip);
    transaction_add_chain(work, CHAIN_SWITCH, nullptr);
    transaction_add_chain(work, CHAIN_ARP, nullptr);
    transaction_add_chain(work, CHAIN_ND, nullptr);
    for (unsigned command = MAC_HOLD; command <= MAC_RELEASE; command++) {
        struct nftnl_rule *rule = add_command_rule(work, plan, (enum mac_command)command);

        expression_load_meta(rule, NFT_META_OIF);
        (void)remember_key(rule, SET_HELD, times_ms[command]);
    }
    EACH_BIT (i, plan->used)
        put_egress(work, &plan->interfaces[i], priority);
}

/* --- the link table --- */

/* Rewrites outgoing ARP to use `mac`. A reply to a probe (target 0.0.0.0) retains its Ethernet
 * source, which identifies this node to its peers. The keeper's announcements need no rewriting. */
static void put_arp(struct transaction *work, const uint8_t *mac)
{
    struct nftnl_rule *rule = add_arp_rule(work, mac);

    (void)expression_set(rule, ARP_SENDER_MAC, mac);
    expression_match(rule, ARP_TARGET, NFT_CMP_NEQ, &(uint32_t){});
    (void)expression_set(rule, FIELD_MAC_SOURCE, mac);
}

static void set_option(struct nftnl_rule *rule, uint8_t option, const uint8_t *mac)
{
    match_byte(rule, ND_OPTION, NFT_CMP_EQ, option);
    struct nftnl_expr *store = expression_set(rule, ND_OPTION_MAC, mac);
    nftnl_expr_set_u32(store, NFTNL_EXPR_PAYLOAD_CSUM_TYPE, NFT_PAYLOAD_CSUM_INET);
    nftnl_expr_set_u32(store, NFTNL_EXPR_PAYLOAD_CSUM_OFFSET, ND_CHECKSUM_AT);
}

/* Rewrites outgoing neighbour discovery to use `mac`. As with ARP, a reply to a probe, which is
 * multicast, retains its Ethernet source. */
static void put_nd(struct transaction *work, const uint8_t *mac)
{
    set_option(add_nd_rule(work, ND_NEIGHBOR_ADVERT), ND_OPT_TARGET_LINKADDR, mac);
    struct nftnl_rule *rule = add_nd_rule(work, ND_NEIGHBOR_ADVERT);

    match_byte(rule, IP6_DEST_FIRST_BYTE, NFT_CMP_NEQ, 0xff);
    (void)expression_set(rule, FIELD_MAC_SOURCE, mac);

    rule = add_nd_rule(work, ND_NEIGHBOR_SOLICIT);
    set_option(rule, ND_OPT_SOURCE_LINKADDR, mac);
    (void)expression_set(rule, FIELD_MAC_SOURCE, mac);
}

/* Rewrites the destination to the interface's own MAC address, so that a macvlan left by keepalived
 * cannot capture the frame. */
static void put_ingress(struct transaction *work, const struct interface *interface,
                        const uint8_t *mac)
{
    const struct transaction_hook hook = {NF_NETDEV_INGRESS, PRIORITY, interface->name};
    char chain[32];

    (void)snprintf(chain, sizeof(chain), "ingress%u", interface->ifindex);
    transaction_add_chain(work, chain, &hook);
    struct nftnl_rule *rule = transaction_add_rule(work, chain);
    expression_match(rule, FIELD_MAC_DESTINATION, NFT_CMP_EQ, mac);
    match_held(rule, NFT_META_IIF);
    set_type_host(rule);
    (void)expression_set(rule, FIELD_MAC_DESTINATION, interface->mac);
}

void mac_rules_put_link(struct transaction *work, const struct mac_plan *plan)
{
    const uint8_t *mac = vip_conf_of(plan)->mac;

    put_outgoing(work, plan, mac_rules_hold_ms(plan->conf, plan->vip), PRIORITY);
    put_arp(work, mac);
    put_nd(work, mac);
    EACH_BIT (i, plan->used)
        put_ingress(work, &plan->interfaces[i], mac);
}

/* --- the guard table --- */

static void mute_nd(struct transaction *work, uint8_t type, uint8_t option, const uint8_t *mac)
{
    struct nftnl_rule *rule = add_nd_rule(work, type);

    match_byte(rule, ND_OPTION, NFT_CMP_EQ, option);
    expression_match(rule, ND_OPTION_MAC, NFT_CMP_NEQ, mac);
    expression_verdict(rule, NFT_GOTO, CHAIN_MUTE);
}

/* Drops frames that the kernel generates. A frame sent from a socket comes from a program that now
 * manages the VIP, such as keepalived; it passes and disables the guard
 * table. */
static void put_mute(struct transaction *work)
{
    transaction_add_chain(work, CHAIN_MUTE, nullptr);
    struct nftnl_rule *rule = transaction_add_rule(work, CHAIN_MUTE);
    expression_load_meta(rule, NFT_META_SKUID);
    expression_compare(rule, NFT_CMP_NEQ, &(uint32_t){UINT32_MAX}, sizeof(uint32_t));
    expression_load_meta(rule, NFT_META_OIF);
    (void)remember_key(rule, SET_HELD, 0);
    expression_verdict(rule, NF_ACCEPT, nullptr);
    expression_verdict(transaction_add_rule(work, CHAIN_MUTE), NF_DROP, nullptr);
}

/* The guard stays active MAC_RULES_HOLD_MS longer than the address lifetime: the addresses may be
 * renewed a second after the last "hold" frame, and the kernel expires them about a second late. */
void mac_rules_put_guard(struct transaction *work, const struct mac_plan *plan)
{
    const uint64_t lease_ms = vip_conf_of(plan)->kernel_lease_s * UINT64_C(1000);
    const uint8_t *mac = vip_conf_of(plan)->mac;

    put_outgoing(work, plan, lease_ms == 0 ? YEAR_MS : lease_ms + MAC_RULES_HOLD_MS,
                 PRIORITY_GUARD);
    put_mute(work);
    expression_verdict(add_arp_rule(work, mac), NFT_GOTO, CHAIN_MUTE);
    mute_nd(work, ND_NEIGHBOR_ADVERT, ND_OPT_TARGET_LINKADDR, mac);
    mute_nd(work, ND_NEIGHBOR_SOLICIT, ND_OPT_SOURCE_LINKADDR, mac);
}

/* --- the bridge table --- */

/* Selects the bridge port and VLAN tag that a rule matches. */
struct port_match {
    uint32_t port; /* NFT_META_IIF or NFT_META_OIF */
    uint16_t tag;  /* EtherType of the VLAN tag; 0: untagged */
};

static const uint16_t vlan_tags[] = {0, ETH_P_8021Q, ETH_P_8021AD};
#define VLAN_TAG_COUNT ARRAY_SIZE(vlan_tags)

/* Matches the outermost EtherType, which expression_match_ethertype() skips if it is a VLAN tag. */
static void match_type(struct nftnl_rule *rule, uint32_t operation, uint16_t type)
{
    const uint16_t value = htons(type);

    expression_match(rule, ETHER_TYPE, operation, &value);
}

/* Loads the key for a port map: the port and the VLAN ID, which is 0 for untagged frames. */
static void load_port(struct nftnl_rule *rule, struct port_match port_match)
{
    if (port_match.tag != 0)
        match_type(rule, NFT_CMP_EQ, port_match.tag);
    for (size_t i = 1; port_match.tag == 0 && i < VLAN_TAG_COUNT; i++)
        match_type(rule, NFT_CMP_NEQ, vlan_tags[i]);
    expression_load_meta(rule, port_match.port);
    expression_load(rule, VLAN_TAG, NFT_REG32_01);
    expression_mask(rule, NFT_REG32_01, port_match.tag == 0 ? 0 : htonl(VLAN_ID));
}

/* Adds a map from port and VLAN to the real MAC address of the VIP's interface. */
static void add_port_map(struct transaction *work, const char *name)
{
    struct nftnl_set *map = expiring_set(
        work, name, TRANSACTION_TYPE_IFINDEX << 6 | TRANSACTION_TYPE_MARK, 2 * sizeof(uint32_t));

    nftnl_set_set_u32(map, NFTNL_SET_FLAGS, nftnl_set_get_u32(map, NFTNL_SET_FLAGS) | NFT_SET_MAP);
    nftnl_set_set_u32(map, NFTNL_SET_DATA_TYPE, TRANSACTION_TYPE_MAC);
    nftnl_set_set_u32(map, NFTNL_SET_DATA_LEN, ETH_ALEN);
    transaction_add_set(work, map);
}

static void put_port_commands(struct transaction *work, const struct mac_plan *plan, uint16_t tag)
{
    const struct {
        enum mac_command command;
        const char *map;
        uint64_t time_ms;
    } effects[] = {{MAC_HOLD, SET_HELD, mac_rules_hold_ms(plan->conf, plan->vip)},
                   {MAC_HOLD_LONG, SET_HELD, HOLD_LONG_MS},
                   {MAC_RELEASE, SET_RELEASED, MAC_RULES_LINGER_MS},
                   {MAC_RELEASE, SET_HELD, 0}};

    for (size_t i = 0; i < ARRAY_SIZE(effects); i++) {
        struct nftnl_rule *rule = add_command_rule(work, plan, effects[i].command);

        load_port(rule, (struct port_match){NFT_META_OIF, tag});
        expression_load(rule, RARP_OWN_MAC, NFT_REG_2);
        nftnl_expr_set_u32(remember_key(rule, effects[i].map, effects[i].time_ms),
                           NFTNL_EXPR_DYNSET_SREG_DATA, NFT_REG_2);
    }
}

static void put_receive_chain(struct transaction *work, const char *map)
{
    for (size_t i = 0; i < VLAN_TAG_COUNT; i++) {
        struct nftnl_rule *rule = transaction_add_rule(work, CHAIN_RECEIVE);

        load_port(rule, (struct port_match){NFT_META_IIF, vlan_tags[i]});
        nftnl_expr_set_u32(expression_look_up(rule, map), NFTNL_EXPR_LOOKUP_DREG, NFT_REG_1);
        (void)expression_store(rule, FIELD_MAC_DESTINATION);
        set_type_host(rule);
        expression_verdict(rule, NF_ACCEPT, nullptr);
    }
}

/* A former holder stops accepting frames as soon as the bridge has seen the next holder, because
 * traffic from local guests must then be forwarded there. */
static void put_bridge_input(struct transaction *work, const uint8_t *mac)
{
    const struct transaction_hook hook = {HOOK_BRIDGE_INPUT, PRIORITY, nullptr};

    transaction_add_chain(work, CHAIN_RECEIVE, nullptr);
    put_receive_chain(work, SET_HELD);
    struct nftnl_rule *rule = transaction_add_rule(work, CHAIN_RECEIVE);
    match_in_set(rule, FIELD_MAC_DESTINATION, SET_MOVED);
    expression_verdict(rule, NF_ACCEPT, nullptr);
    put_receive_chain(work, SET_RELEASED);

    transaction_add_chain(work, "prerouting", &hook);
    rule = transaction_add_rule(work, "prerouting");
    expression_match(rule, FIELD_MAC_DESTINATION, NFT_CMP_EQ, mac);
    expression_verdict(rule, NFT_GOTO, CHAIN_RECEIVE);

    rule = transaction_add_rule(work, "prerouting");
    expression_match(rule, FIELD_MAC_SOURCE, NFT_CMP_EQ, mac);
    expression_load(rule, FIELD_MAC_SOURCE, NFT_REG_1);
    (void)remember_key(rule, SET_MOVED, MAC_RULES_LINGER_MS);
}

void mac_rules_put_bridge(struct transaction *work, const struct mac_plan *plan)
{
    const struct transaction_hook hook = {HOOK_BRIDGE_OUTPUT, PRIORITY, nullptr};

    add_port_map(work, SET_HELD);
    add_port_map(work, SET_RELEASED);
    transaction_add_set(work, expiring_set(work, SET_MOVED, TRANSACTION_TYPE_MAC, ETH_ALEN));
    put_bridge_input(work, vip_conf_of(plan)->mac);

    transaction_add_chain(work, CHAIN_SWITCH, nullptr);
    for (size_t i = 0; i < VLAN_TAG_COUNT; i++)
        put_port_commands(work, plan, vlan_tags[i]);
    transaction_add_chain(work, "output", &hook);
    struct nftnl_rule *rule = transaction_add_rule(work, "output");
    expression_match_ethertype(rule, ETH_P_RARP);
    expression_verdict(rule, NFT_GOTO, CHAIN_SWITCH);
}

/* --- removing the guard tables of killed keepers, for --cleanup --- */

struct leftovers {
    struct netlink netfilter;
    struct netlink route;
    bool has_mark;                    /* see kernel_address_is_ours() */
    char guard[MAC_RULES_NAME_BYTES]; /* empty: none was found */
    alignas(struct nlmsghdr) char buffer[NETLINK_SEND_BYTES];
};

/* Finds a guard table without a matching link table; a running keeper has both. */
static void note_table(void *arg, struct nlmsghdr *message)
{
    const size_t prefix = strlen(MAC_RULES_GUARD_PREFIX);
    struct leftovers *found = arg;
    struct nlattr *name = netlink_parse(message, sizeof(struct nfgenmsg)).by_type[NFTA_TABLE_NAME];
    char guard[MAC_RULES_NAME_BYTES];
    char link[MAC_RULES_NAME_BYTES];

    if (name == nullptr || nla_strlcpy(guard, name, sizeof(guard)) >= sizeof(guard) ||
        strncmp(guard, MAC_RULES_GUARD_PREFIX, prefix) != 0)
        return;
    (void)snprintf(link, sizeof(link), "%s%s", MAC_RULES_PREFIX, guard + prefix);
    if (transaction_find_table(&found->netfilter, link) == -ENOENT)
        memcpy(found->guard, guard, sizeof(guard));
}

static void remove_if_guarded(void *arg, struct nlmsghdr *message)
{
    struct leftovers *found = arg;
    struct kernel_address address;

    if (!kernel_address_parse(message, &address) ||
        !kernel_address_is_ours(&address, found->has_mark) ||
        transaction_find_address(&found->netfilter, found->guard, &address.address) < 0)
        return;
    (void)rtnetlink_change_addresses(&found->route,
                                     &(struct rtnetlink_item){.verb = RTNETLINK_REMOVE,
                                                              .address = &address.address,
                                                              .prefix = address.address.prefix,
                                                              .ifindex = address.ifindex},
                                     1, CLOCK_NEVER_NS);
}

/* Removes the addresses before the guard table; otherwise the host would answer ARP for them. */
[[nodiscard]] static int remove_guard(struct leftovers *found)
{
    const int result = rtnetlink_dump_addresses(&found->route, AF_UNSPEC,
                                                NETLINK_VISITOR(remove_if_guarded, found));

    if (result < 0)
        return result;
    return transaction_drop_table(&found->netfilter, found->buffer, NFPROTO_NETDEV, found->guard);
}

/* Finds an orphaned guard table. Errors are ignored, since the kernel may lack nftables. */
static bool find_guard(struct leftovers *found)
{
    found->guard[0] = '\0';
    (void)netlink_query(&found->netfilter,
                        transaction_query(NFPROTO_NETDEV, NFT_MSG_GETTABLE, NLM_F_DUMP),
                        NETLINK_VISITOR(note_table, found));
    return found->guard[0] != '\0';
}

int mac_rules_remove_guards(void)
{
    struct leftovers *found = calloc(1, sizeof(*found));
    struct utsname system;

    if (found == nullptr)
        return -ENOMEM;
    found->has_mark = uname(&system) < 0 || kernel_release_has_mark(system.release);
    int result = netlink_open(&found->route, NETLINK_ROUTE);
    if (netlink_open(&found->netfilter, NETLINK_NETFILTER) == 0)
        while (result == 0 && find_guard(found))
            result = remove_guard(found);
    netlink_close(&found->netfilter);
    netlink_close(&found->route);
    free(found);
    return result;
}
