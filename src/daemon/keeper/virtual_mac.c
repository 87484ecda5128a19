// SPDX-License-Identifier: MIT
#include "virtual_mac.h"

#include "state.h"

#include "common/fnv.h"
#include "common/name.h"
#include "host/clock.h"
#include "host/packet.h"
#include "log/log.h"
#include "nftables/expression.h"
#include "nftables/transaction.h"

#include <errno.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <netinet/icmp6.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define HOLD_EVERY_NS NS_PER_S
#define HOLD_NS       (3 * NS_PER_S)

/* Until the switches have heard the next holder, they deliver here what a planned move must not
 * lose: packets of kept connections, and those that this host routes. */
#define LINGER_NS (300 * NS_PER_MS)

#define HOOK_EGRESS 1      /* NF_NETDEV_EGRESS of Linux 5.16 */
#define PRIORITY    (-510) /* before the rules of kept connections, which want pkttype host */
#define COLLECT_MS  60000  /* expired elements do no harm, so the kernel need not wake for them */

#define SET_HELD     "held"
#define CHAIN_SWITCH "hold"
#define CHAIN_ARP    "resolve4"
#define CHAIN_ND     "resolve6"

/* The kernel sends the option with the MAC address first. */
#define ARP_SENDER_MAC FIELD_NETWORK(8, ETH_ALEN)
#define ARP_SENDER     FIELD_NETWORK(14, 4)
#define ARP_TARGET     FIELD_NETWORK(24, 4)
#define RARP_TAG       FIELD_NETWORK(FRAME_RARP_TAG_AT, 4)
#define IP6_SOURCE     FIELD_NETWORK(8, 16)
#define IP6_TO_FIRST   FIELD_NETWORK(24, 1)
#define ND_TYPE        FIELD_TRANSPORT(0, 1)
#define ND_CHECKSUM_AT 2
#define ND_TARGET      FIELD_TRANSPORT(8, 16)
#define ND_OPTION      FIELD_TRANSPORT(24, 1)
#define ND_OPTION_MAC  FIELD_TRANSPORT(26, ETH_ALEN)

/* VIPs of one group may share the MAC address, so each has tags of its own. */
static uint32_t tag_of(const struct virtual_mac *state, bool holds)
{
    return holds ? state->id : ~state->id;
}

/* --- the table --- */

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

/* `key`: NFT_META_IIF or NFT_META_OIF. */
static void match_held(struct nftnl_rule *rule, uint32_t key)
{
    expression_load_meta(rule, key);
    (void)expression_look_up(rule, SET_HELD);
}

static void put_switch(struct transaction *work, const struct virtual_mac *state, bool holds)
{
    const uint32_t tag = htonl(tag_of(state, holds));
    struct nftnl_rule *rule = transaction_add_rule(work, CHAIN_SWITCH);

    expression_match(rule, RARP_TAG, NFT_CMP_EQ, &tag);
    expression_load_meta(rule, NFT_META_OIF);
    nftnl_expr_set_u64(expression_insert(rule, NFT_DYNSET_OP_UPDATE, SET_HELD),
                       NFTNL_EXPR_DYNSET_TIMEOUT, (holds ? HOLD_NS : LINGER_NS) / NS_PER_MS);
    if (!holds)
        expression_decide(rule, NF_DROP, NULL);
}

/* The reply to a probe, whose target is 0.0.0.0, keeps its Ethernet source: that tells the other
 * nodes who has replied. The keeper's own announcements name the MAC address already. */
static void put_arp(struct transaction *work, const uint8_t *mac)
{
    struct nftnl_rule *rule = transaction_add_rule(work, CHAIN_ARP);

    expression_match_ethertype(rule, ETH_P_ARP);
    match_in_set(rule, ARP_SENDER, TRANSACTION_SET_IPV4);
    expression_match(rule, ARP_SENDER_MAC, NFT_CMP_NEQ, mac);
    (void)expression_set(rule, ARP_SENDER_MAC, mac);
    expression_match(rule, ARP_TARGET, NFT_CMP_NEQ, &(uint32_t){0});
    (void)expression_set(rule, FIELD_MAC_SOURCE, mac);
}

/* Begins a rule for advertisements about the VIP, or for solicitations from it. */
static struct nftnl_rule *add_nd_rule(struct transaction *work, uint8_t type)
{
    struct nftnl_rule *rule = transaction_add_rule(work, CHAIN_ND);

    expression_match_ethertype(rule, ETH_P_IPV6);
    match_byte(rule, ND_TYPE, NFT_CMP_EQ, type);
    match_in_set(rule, type == ND_NEIGHBOR_ADVERT ? ND_TARGET : IP6_SOURCE, TRANSACTION_SET_IPV6);
    return rule;
}

static void set_option(struct nftnl_rule *rule, uint8_t option, const uint8_t *mac)
{
    struct nftnl_expr *store;

    match_byte(rule, ND_OPTION, NFT_CMP_EQ, option);
    store = expression_set(rule, ND_OPTION_MAC, mac);
    nftnl_expr_set_u32(store, NFTNL_EXPR_PAYLOAD_CSUM_TYPE, NFT_PAYLOAD_CSUM_INET);
    nftnl_expr_set_u32(store, NFTNL_EXPR_PAYLOAD_CSUM_OFFSET, ND_CHECKSUM_AT);
}

/* As with ARP, the reply to a probe keeps its Ethernet source. It goes to a multicast address. */
static void put_nd(struct transaction *work, const uint8_t *mac)
{
    struct nftnl_rule *rule;

    set_option(add_nd_rule(work, ND_NEIGHBOR_ADVERT), ND_OPT_TARGET_LINKADDR, mac);

    rule = add_nd_rule(work, ND_NEIGHBOR_ADVERT);
    match_byte(rule, IP6_TO_FIRST, NFT_CMP_NEQ, 0xff);
    (void)expression_set(rule, FIELD_MAC_SOURCE, mac);

    rule = add_nd_rule(work, ND_NEIGHBOR_SOLICIT);
    set_option(rule, ND_OPT_SOURCE_LINKADDR, mac);
    (void)expression_set(rule, FIELD_MAC_SOURCE, mac);
}

/* With the interface's own MAC address, a frame also passes a macvlan that keepalived has left. */
static void put_ingress(struct transaction *work, const struct interface *interface,
                        const uint8_t *mac)
{
    const struct transaction_hook hook = {NF_NETDEV_INGRESS, PRIORITY, interface->name};
    struct nftnl_rule *rule;
    struct nftnl_expr *type;
    char chain[32];

    (void)snprintf(chain, sizeof(chain), "ingress%u", interface->ifindex);
    transaction_add_chain(work, chain, &hook);
    rule = transaction_add_rule(work, chain);
    expression_match(rule, FIELD_MAC_DESTINATION, NFT_CMP_EQ, mac);
    match_held(rule, NFT_META_IIF);
    expression_load_value(rule, &(uint8_t){PACKET_HOST}, 1);
    type = expression_add(rule, "meta");
    nftnl_expr_set_u32(type, NFTNL_EXPR_META_KEY, NFT_META_PKTTYPE);
    nftnl_expr_set_u32(type, NFTNL_EXPR_META_SREG, NFT_REG_1);
    (void)expression_set(rule, FIELD_MAC_DESTINATION, interface->mac);
}

static void put_egress(struct transaction *work, const struct interface *interface)
{
    const struct transaction_hook hook = {HOOK_EGRESS, PRIORITY, interface->name};
    struct nftnl_rule *rule;
    char chain[32];

    (void)snprintf(chain, sizeof(chain), "egress%u", interface->ifindex);
    transaction_add_chain(work, chain, &hook);
    rule = transaction_add_rule(work, chain);
    expression_match_ethertype(rule, ETH_P_RARP);
    expression_decide(rule, NFT_GOTO, CHAIN_SWITCH);

    rule = transaction_add_rule(work, chain);
    expression_match_ethertype(rule, ETH_P_ARP);
    match_held(rule, NFT_META_OIF);
    expression_decide(rule, NFT_GOTO, CHAIN_ARP);

    rule = transaction_add_rule(work, chain);
    expression_match_ethertype(rule, ETH_P_IPV6);
    expression_match_protocol(rule, IPPROTO_ICMPV6);
    match_held(rule, NFT_META_OIF);
    expression_decide(rule, NFT_GOTO, CHAIN_ND);
}

static void put_shared(struct transaction *work, const struct conf *conf, unsigned vip,
                       const struct virtual_mac *state)
{
    struct nftnl_set *held = transaction_set(work, SET_HELD);

    transaction_add_table(work);
    nftnl_set_set_u32(held, NFTNL_SET_FLAGS, NFT_SET_EVAL | NFT_SET_TIMEOUT);
    nftnl_set_set_u32(held, NFTNL_SET_KEY_TYPE, TRANSACTION_TYPE_IFINDEX);
    nftnl_set_set_u32(held, NFTNL_SET_KEY_LEN, sizeof(uint32_t));
    nftnl_set_set_u32(held, NFTNL_SET_GC_INTERVAL, COLLECT_MS);
    transaction_add_set(work, held);
    transaction_add_addresses(work, conf, vip);
    transaction_add_chain(work, CHAIN_SWITCH, NULL);
    transaction_add_chain(work, CHAIN_ARP, NULL);
    transaction_add_chain(work, CHAIN_ND, NULL);
    put_switch(work, state, true);
    put_switch(work, state, false);
    put_arp(work, state->mac);
    put_nd(work, state->mac);
}

/* Returns a bit per entry of keeper->interfaces on which the VIP's MAC address is wanted. */
static uint32_t interfaces_of(struct keeper *keeper, unsigned vip)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];
    uint32_t interfaces = 0;

    if (vip >= keeper->conf.vip_count || !section->has_mac ||
        (section->candidates >> keeper->self & 1) == 0)
        return 0;
    for (unsigned i = 0; i < section->address_count; i++) {
        const struct interface *interface =
            interfaces_of_address(keeper, vip, section->address_first + i);

        if (interface->ifindex != 0 && interface->ethernet)
            interfaces |= UINT32_C(1) << (interface - keeper->interfaces);
    }
    return interfaces;
}

/* Covers all that create_table() reads. 0: no table is wanted. */
static uint32_t fingerprint_of(struct keeper *keeper, unsigned vip)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];
    uint32_t left = interfaces_of(keeper, vip);
    uint32_t hash;

    if (left == 0)
        return 0;
    hash = fnv_add(FNV_START, section->name, strlen(section->name));
    hash = fnv_add(hash, section->mac, sizeof(section->mac));
    hash = fnv_add(hash, &keeper->conf.addresses[section->address_first],
                   section->address_count * sizeof(struct conf_address));
    for (; left != 0; left &= left - 1) {
        const struct interface *interface = &keeper->interfaces[__builtin_ctz(left)];

        hash = fnv_add(hash, &interface->ifindex, sizeof(interface->ifindex));
        hash = fnv_add(hash, interface->name, strlen(interface->name));
        hash = fnv_add(hash, interface->mac, sizeof(interface->mac));
    }
    return hash | 1;
}

static int create_table(struct keeper *keeper, unsigned vip, char *buffer)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];
    struct virtual_mac *state = &keeper->virtual_macs.vips[vip];
    struct transaction work = transaction_begin(buffer, state->table);

    transaction_name_table(VIRTUAL_MAC_PREFIX, &keeper->conf.addresses[section->address_first],
                           state->table, sizeof(state->table));
    state->id = name_id(section->name);
    memcpy(state->mac, section->mac, sizeof(state->mac));
    put_shared(&work, &keeper->conf, vip, state);
    for (uint32_t left = interfaces_of(keeper, vip); left != 0; left &= left - 1) {
        const struct interface *interface = &keeper->interfaces[__builtin_ctz(left)];

        state->ifindexes[state->interface_count++] = interface->ifindex;
        put_ingress(&work, interface, state->mac);
        put_egress(&work, interface);
    }
    return transaction_commit(&work, &keeper->virtual_macs.netfilter);
}

/* --- on and off --- */

static void send_frames(const struct keeper *keeper, const struct virtual_mac *state, bool holds)
{
    struct frame frame;

    frame_rarp(state->mac, tag_of(state, holds), &frame);
    for (unsigned i = 0; i < state->interface_count; i++)
        (void)packet_send(keeper->packet_fd, state->ifindexes[i], &frame, 1);
}

/* A network card passes only the MAC addresses in its filter. The entry belongs to the socket. */
static void set_phase(const struct keeper *keeper, struct virtual_mac *state,
                      enum virtual_mac_phase phase)
{
    const bool accepts = phase != VIRTUAL_MAC_OFF;

    if (accepts != (state->phase != VIRTUAL_MAC_OFF))
        for (unsigned i = 0; i < state->interface_count; i++)
            (void)packet_accept_mac(keeper->packet_fd, state->ifindexes[i], state->mac, accepts);
    state->phase = phase;
}

/* A late frame would take the MAC address from the next holder. */
static void hold(struct keeper *keeper, unsigned vip)
{
    struct virtual_mac *state = &keeper->virtual_macs.vips[vip];

    if (state->table[0] == '\0')
        return;
    set_phase(keeper, state, VIRTUAL_MAC_HELD);
    state->due_ns = clock_now_ns() + HOLD_EVERY_NS;
    if (vip_may_claim(&keeper->vips[vip], clock_now_ns()))
        send_frames(keeper, state, true);
}

/* --- following the configuration and the interfaces --- */

static void delete_table(struct keeper *keeper, struct virtual_mac *state, char *buffer)
{
    struct transaction work = transaction_begin(buffer, state->table);

    set_phase(keeper, state, VIRTUAL_MAC_OFF);
    transaction_delete_table(&work, NFPROTO_NETDEV);
    if (state->table[0] != '\0')
        (void)transaction_commit(&work, &keeper->virtual_macs.netfilter);
    *state = (struct virtual_mac){0};
}

static void rebuild(struct keeper *keeper, unsigned vip, char *buffer)
{
    struct virtual_mac *state = &keeper->virtual_macs.vips[vip];
    int result = keeper->virtual_macs.error;
    char text[CONF_MAC_TEXT];

    state->fingerprint = fingerprint_of(keeper, vip);
    if (state->fingerprint != 0 && result == 0)
        result = create_table(keeper, vip, buffer);
    if (state->fingerprint != 0 && result < 0) {
        *state = (struct virtual_mac){.fingerprint = state->fingerprint, .error = result};
        log_error("vip %s: cannot use mac %s: %s; using the interface's own MAC address instead "
                  "(`mac` needs Linux 5.16 or later with nftables)",
                  keeper->conf.vips[vip].name, conf_mac_text(keeper->conf.vips[vip].mac, text),
                  strerror(-result));
    }
    if (keeper->vips[vip].phase == VIP_HELD) {
        hold(keeper, vip);
        sweep_start(&keeper->vips[vip].announce);
    }
}

/* Replaces the tables that are out of date. All go first, because a reload may give one's name to
 * another VIP. Without memory it is tried again in the next turn. */
static void update_tables(struct keeper *keeper)
{
    uint32_t stale = 0;
    char *buffer;

    for (unsigned vip = 0; vip < CONF_VIPS_MAX; vip++)
        if (fingerprint_of(keeper, vip) != keeper->virtual_macs.vips[vip].fingerprint)
            stale |= UINT32_C(1) << vip;
    buffer = stale == 0 ? NULL : malloc(NETLINK_SEND_BYTES);
    if (buffer == NULL)
        return;
    for (uint32_t left = stale; left != 0; left &= left - 1)
        delete_table(keeper, &keeper->virtual_macs.vips[__builtin_ctz(left)], buffer);
    for (uint32_t left = stale; left != 0; left &= left - 1)
        rebuild(keeper, (unsigned)__builtin_ctz(left), buffer);
    free(buffer);
}

void virtual_mac_open(struct keeper *keeper)
{
    keeper->virtual_macs.error = netlink_open(&keeper->virtual_macs.netfilter, NETLINK_NETFILTER);
}

void virtual_mac_add(struct keeper *keeper, unsigned vip)
{
    if (!keeper->conf.vips[vip].has_mac)
        return;
    if (!interfaces_of_vip(keeper, vip)->ethernet)
        log_warning("vip %s: mac has no effect, because %s is not an Ethernet interface",
                    keeper->conf.vips[vip].name, interfaces_of_vip(keeper, vip)->name);
    update_tables(keeper);
    hold(keeper, vip);
}

void virtual_mac_remove(struct keeper *keeper, unsigned vip)
{
    struct virtual_mac *state = &keeper->virtual_macs.vips[vip];

    if (state->phase != VIRTUAL_MAC_HELD)
        return;
    send_frames(keeper, state, false);
    set_phase(keeper, state, VIRTUAL_MAC_LINGERS);
    state->due_ns = clock_now_ns() + LINGER_NS;
}

uint64_t virtual_mac_next_ns(const struct keeper *keeper)
{
    uint64_t next_ns = CLOCK_NEVER_NS;

    for (unsigned vip = 0; vip < CONF_VIPS_MAX; vip++) {
        const struct virtual_mac *state = &keeper->virtual_macs.vips[vip];

        if (state->phase != VIRTUAL_MAC_OFF && state->due_ns < next_ns)
            next_ns = state->due_ns;
    }
    return next_ns;
}

static void tell_errors(struct keeper *keeper)
{
    struct virtual_macs *macs = &keeper->virtual_macs;

    for (uint16_t vip = 0; vip < keeper->conf.vip_count; vip++) {
        const int error = macs->vips[vip].error;

        if (error != macs->told[vip])
            engine_link_send(
                keeper, &(struct ipc_message){.type = IPC_VIRTUAL_MAC, .vip = vip, .error = error});
        macs->told[vip] = error;
    }
}

void virtual_mac_after_reload(struct keeper *keeper)
{
    memset(keeper->virtual_macs.told, 0, sizeof(keeper->virtual_macs.told));
    virtual_mac_due(keeper);
}

void virtual_mac_due(struct keeper *keeper)
{
    update_tables(keeper);
    tell_errors(keeper);
    for (unsigned vip = 0; vip < CONF_VIPS_MAX; vip++) {
        struct virtual_mac *state = &keeper->virtual_macs.vips[vip];

        if (state->phase == VIRTUAL_MAC_OFF || clock_now_ns() < state->due_ns)
            continue;
        if (state->phase == VIRTUAL_MAC_HELD)
            hold(keeper, vip);
        else
            set_phase(keeper, state, VIRTUAL_MAC_OFF);
    }
}

const uint8_t *virtual_mac_in_use(const struct keeper *keeper, unsigned vip)
{
    const struct virtual_mac *state = &keeper->virtual_macs.vips[vip];

    return state->phase == VIRTUAL_MAC_HELD ? state->mac : NULL;
}
