// SPDX-License-Identifier: MIT
/*
 * virtual_mac: the MAC address that moves with a VIP (the `mac` setting). The addresses stay on
 * their interface, and nftables tables rewrite the frames (mac_rules.h) [SPEC R89].
 *
 * Every candidate has the tables at all times, and RARP frames ("hold" and "release") switch them
 * on and off. A failover therefore never waits for the nftables lock, which another program may
 * hold for seconds, and the MAC address expires if the keeper stalls. The "hold" frame also updates
 * the MAC tables of network switches.
 */
#include "virtual_mac/virtual_mac.h"

#include "base/interfaces.h"
#include "base/vip.h"
#include "links/engine_link.h"
#include "state.h"
#include "virtual_mac/mac_rules.h"

#include "common/clock.h"
#include "common/fnv.h"
#include "common/name.h"
#include "host/packet.h"
#include "log/log.h"

#include <errno.h>
#include <linux/if_ether.h>
#include <linux/netfilter.h>
#include <stdlib.h>
#include <string.h>

#define NEW_PORT_DELAY_NS (10 * NS_PER_MS) /* link changes come in bursts */
#define CHECK_EVERY_NS    (100 * NS_PER_MS)
#define VLAN_DEPTH_MAX    8

/* Never equals a real fingerprint, which is odd or 0. */
#define FINGERPRINT_STALE 2U

/* --- the tables --- */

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

/* Hashes all inputs of create_tables(). Returns 0 if no tables are wanted. */
static uint32_t hash_settings(struct keeper *keeper, unsigned vip)
{
    const struct conf_vip *section = &keeper->conf.vips[vip];
    uint32_t left = interfaces_of(keeper, vip);

    if (left == 0)
        return 0;
    const uint64_t hold_ms = mac_rules_hold_ms(&keeper->conf, vip);
    uint32_t hash = fnv_add(FNV_START, section->name, strlen(section->name));
    hash = fnv_add(hash, section->mac, sizeof(section->mac));
    hash = fnv_add(hash, &section->kernel_lease_s, sizeof(section->kernel_lease_s));
    hash = fnv_add(hash, &hold_ms, sizeof(hold_ms));
    hash = fnv_add(hash, &keeper->conf.addresses[section->address_first],
                   section->address_count * sizeof(struct conf_address));
    EACH_BIT (i, left) {
        const struct interface *interface = &keeper->interfaces[i];

        hash = fnv_add(hash, &interface->ifindex, sizeof(interface->ifindex));
        hash = fnv_add(hash, interface->name, strlen(interface->name));
        hash = fnv_add(hash, interface->mac, sizeof(interface->mac));
    }
    return hash | 1;
}

static struct mac_plan plan_of(struct keeper *keeper, unsigned vip)
{
    return (struct mac_plan){&keeper->conf, vip, keeper->interfaces, interfaces_of(keeper, vip)};
}

static void name_table(const struct keeper *keeper, unsigned vip, const char *prefix,
                       char ret[static MAC_RULES_NAME_BYTES])
{
    (void)snprintf(ret, MAC_RULES_NAME_BYTES, "%s%s", prefix,
                   transaction_suffix_of(&keeper->conf, vip).text);
}

/* Properties of the devices below the VIP's interfaces. */
struct lower_links {
    bool bridge;
    bool only_own_mac; /* see struct kernel_link */
};

static struct lower_links inspect_lower_links(struct keeper *keeper, const struct mac_plan *plan)
{
    struct lower_links below = {};

    EACH_BIT (i, plan->used) {
        struct kernel_link link = {.vlan_of = plan->interfaces[i].ifindex};

        for (unsigned depth = 0; link.vlan_of != 0 && depth < VLAN_DEPTH_MAX; depth++)
            (void)rtnetlink_get_link(&keeper->netlink, link.vlan_of, &link);
        below.bridge |= strcmp(link.kind, "bridge") == 0;
        below.only_own_mac |=
            link.only_own_mac && memcmp(link.mac, plan->conf->vips[plan->vip].mac, ETH_ALEN) != 0;
    }
    return below;
}

[[nodiscard]] static int create_table(struct keeper *keeper, const struct mac_plan *plan,
                                      uint8_t family, char *buffer)
{
    struct transaction work = transaction_begin(buffer, keeper->virtual_macs.vips[plan->vip].table);

    work.family = family;
    transaction_add_table(&work);
    if (family == NFPROTO_BRIDGE)
        mac_rules_put_bridge(&work, plan);
    else
        mac_rules_put_link(&work, plan);
    return transaction_commit(&work, &keeper->virtual_macs.netfilter);
}

/* Creates the guard table, replacing any left by an earlier run. */
[[nodiscard]] static int try_guard(struct keeper *keeper, const struct mac_plan *plan, char *buffer)
{
    struct netlink *netfilter = &keeper->virtual_macs.netfilter;
    const struct virtual_mac *state = &keeper->virtual_macs.vips[plan->vip];
    struct transaction work = transaction_begin(buffer, state->guard);

    if (transaction_find_table(netfilter, state->guard) == 0)
        transaction_delete_table(&work, NFPROTO_NETDEV);
    transaction_add_persistent_table(&work, !state->guard_is_exposed);
    mac_rules_put_guard(&work, plan);
    return transaction_commit(&work, netfilter);
}

static void note_fault(struct keeper *keeper, unsigned vip, enum ipc_mac_fault kind, int error)
{
    static const char *const texts[IPC_MAC_FAULT_COUNT][2] = {
        [IPC_MAC_REFUSED] = {"cannot use", "using the interface's own MAC address instead (`mac` "
                                           "needs Linux 5.16 or later with nftables, and recent "
                                           "kernels refuse it in an unprivileged container)"},
        [IPC_MAC_INTERFACE] = {"cannot use", "using the interface's own MAC address instead (a "
                                             "macvlan or ipvlan can use no other)"},
        [IPC_MAC_FLOODED] = {"cannot add the bridge rules for",
                             "the bridge may copy the VIP's traffic to guests, or drop it"},
        [IPC_MAC_UNGUARDED] = {"cannot add the guard for",
                               "a router may learn the interface's own MAC address if the daemon "
                               "is killed"},
    };
    const struct conf_vip *section = &keeper->conf.vips[vip];

    keeper->virtual_macs.vips[vip].fault = (struct virtual_mac_fault){kind, error};
    log_error("vip %s: %s mac %s: %s; %s", section->name, texts[kind][0],
              CONF_MAC_STRING(section->mac), strerror(-error), texts[kind][1]);
}

static void create_guard(struct keeper *keeper, const struct mac_plan *plan, char *buffer)
{
    struct virtual_mac *state = &keeper->virtual_macs.vips[plan->vip];

    name_table(keeper, plan->vip, MAC_RULES_GUARD_PREFIX, state->guard);
    int result = try_guard(keeper, plan, buffer);
    if (result == -EOPNOTSUPP && !state->guard_is_exposed) {
        state->guard_is_exposed = true;
        result = try_guard(keeper, plan, buffer);
    }
    if (result < 0) {
        state->guard[0] = '\0';
        note_fault(keeper, plan->vip, IPC_MAC_UNGUARDED, result);
    }
}

static void note_plan(struct virtual_mac *state, const struct mac_plan *plan)
{
    state->id = name_id(plan->conf->vips[plan->vip].name);
    memcpy(state->mac, plan->conf->vips[plan->vip].mac, sizeof(state->mac));
    EACH_BIT (i, plan->used) {
        const struct interface *interface = &plan->interfaces[i];

        state->interfaces[state->interface_count].ifindex = interface->ifindex;
        memcpy(state->interfaces[state->interface_count++].mac, interface->mac, ETH_ALEN);
    }
}

static void create_tables(struct keeper *keeper, unsigned vip, char *buffer)
{
    struct virtual_mac *state = &keeper->virtual_macs.vips[vip];
    const struct mac_plan plan = plan_of(keeper, vip);
    const struct lower_links below = inspect_lower_links(keeper, &plan);
    int result = below.only_own_mac ? -EOPNOTSUPP : keeper->virtual_macs.error;

    name_table(keeper, vip, MAC_RULES_PREFIX, state->table);
    if (result == 0)
        result = create_table(keeper, &plan, NFPROTO_NETDEV, buffer);
    if (result < 0) {
        state->table[0] = '\0';
        note_fault(keeper, vip, below.only_own_mac ? IPC_MAC_INTERFACE : IPC_MAC_REFUSED, result);
        return;
    }
    note_plan(state, &plan);
    create_guard(keeper, &plan, buffer);
    if (!below.bridge)
        return;
    result = create_table(keeper, &plan, NFPROTO_BRIDGE, buffer);
    state->has_bridge_table = result == 0;
    if (result < 0)
        note_fault(keeper, vip, IPC_MAC_FLOODED, result);
}

/* Checks that the table exists first, because a failing transaction is slow. */
static void delete_guard(struct keeper *keeper, const struct virtual_mac *state, char *buffer)
{
    struct netlink *netfilter = &keeper->virtual_macs.netfilter;

    if (state->guard[0] != '\0' && transaction_find_table(netfilter, state->guard) == 0)
        (void)transaction_drop_table(netfilter, buffer, NFPROTO_NETDEV, state->guard);
}

/* --- switching the tables on and off --- */

/* Sends a command to the tables in a RARP frame. "Release" has the interface's own MAC address as
 * its source, so that no switch relearns the virtual one on this port. */
static void send_command(const struct keeper *keeper, struct virtual_mac *state,
                         enum mac_command order)
{
    for (unsigned i = 0; i < state->interface_count; i++) {
        const uint8_t *own = state->interfaces[i].mac;
        struct frame frame;

        frame_rarp(order == MAC_RELEASE ? own : state->mac, mac_rules_tag(state->id, order), own,
                   &frame);
        (void)packet_send(keeper->packet_fd, state->interfaces[i].ifindex, &frame, 1);
    }
    state->was_held_long |= order == MAC_HOLD_LONG;
}

/* Also updates the network card's receive filter, which must contain the virtual MAC address. */
static void set_phase(const struct keeper *keeper, struct virtual_mac *state,
                      enum virtual_mac_phase phase)
{
    const bool accepts = phase != VIRTUAL_MAC_OFF;

    if (accepts != (state->phase != VIRTUAL_MAC_OFF))
        for (unsigned i = 0; i < state->interface_count; i++)
            (void)packet_accept_mac(keeper->packet_fd, state->interfaces[i].ifindex, state->mac,
                                    accepts);
    state->phase = phase;
}

/* While no other node could take the VIP, its addresses survive a stall, so the MAC address must
 * too [SPEC R48]. */
static enum mac_command hold_command(const struct vip *vip)
{
    return vip->is_sole && !vip->is_lease_fixed ? MAC_HOLD_LONG : MAC_HOLD;
}

/* Sends the "hold" frame, unless the VIP has expired: a late frame would divert the next holder's
 * traffic. */
static void send_hold(struct keeper *keeper, unsigned vip)
{
    struct virtual_mac *state = &keeper->virtual_macs.vips[vip];

    if (state->table[0] == '\0')
        return;
    set_phase(keeper, state, VIRTUAL_MAC_HELD);
    state->last_command = hold_command(&keeper->vips[vip]);
    state->was_held_long |= mac_rules_hold_ms(&keeper->conf, vip) > MAC_RULES_HOLD_MS;
    state->due_ns = clock_now_ns() + MAC_RULES_HOLD_EVERY_MS * NS_PER_MS;
    if (vip_may_announce(&keeper->vips[vip], clock_now_ns()))
        send_command(keeper, state, state->last_command);
}

/* Stops accepting frames. An interface or port that was down has missed the "release" frame, so
 * a long hold would stay in effect there; recreating the tables clears it. */
static void stop_lingering(const struct keeper *keeper, struct virtual_mac *state)
{
    set_phase(keeper, state, VIRTUAL_MAC_OFF);
    if (state->was_held_long)
        state->fingerprint = FINGERPRINT_STALE;
}

/* --- tracking the configuration and the interfaces --- */

static void delete_tables(struct keeper *keeper, struct virtual_mac *state, char *buffer)
{
    struct netlink *netfilter = &keeper->virtual_macs.netfilter;

    set_phase(keeper, state, VIRTUAL_MAC_OFF);
    if (state->has_bridge_table)
        (void)transaction_drop_table(netfilter, buffer, NFPROTO_BRIDGE, state->table);
    if (state->table[0] != '\0')
        (void)transaction_drop_table(netfilter, buffer, NFPROTO_NETDEV, state->table);
    delete_guard(keeper, state, buffer);
    *state = (struct virtual_mac){.guard_is_exposed = state->guard_is_exposed};
}

static void rebuild(struct keeper *keeper, unsigned vip, char *buffer)
{
    struct virtual_mac *state = &keeper->virtual_macs.vips[vip];

    state->fingerprint = hash_settings(keeper, vip);
    if (state->fingerprint != 0)
        create_tables(keeper, vip, buffer);
    if (keeper->vips[vip].phase == VIP_HELD) {
        send_hold(keeper, vip);
        sweep_start(&keeper->vips[vip].announce);
    }
}

/* Replaces outdated tables. Deletes all of them first, because a reload may pass a table name to
 * another VIP. If allocation fails, the next loop iteration retries. */
static void update_tables(struct keeper *keeper)
{
    uint32_t stale = 0;

    for (unsigned vip = 0; vip < VIPS_MAX; vip++)
        if (hash_settings(keeper, vip) != keeper->virtual_macs.vips[vip].fingerprint)
            stale |= UINT32_C(1) << vip;
    char *buffer = stale == 0 ? nullptr : malloc(NETLINK_SEND_BYTES);
    if (buffer == nullptr)
        return;
    EACH_BIT (vip, stale)
        delete_tables(keeper, &keeper->virtual_macs.vips[vip], buffer);
    EACH_BIT (vip, stale)
        rebuild(keeper, vip, buffer);
    free(buffer);
}

static void restore_guard(struct keeper *keeper, unsigned vip)
{
    const struct mac_plan plan = plan_of(keeper, vip);
    char *buffer = malloc(NETLINK_SEND_BYTES);

    if (buffer == nullptr)
        return;
    create_guard(keeper, &plan, buffer);
    free(buffer);
    if (keeper->virtual_macs.vips[vip].phase == VIRTUAL_MAC_HELD)
        send_hold(keeper, vip);
}

/* Restores guard tables that `nft flush ruleset` deleted. Needs no timer, since a holder's keeper
 * wakes regularly anyway. */
static void check_guards(struct keeper *keeper)
{
    struct virtual_macs *macs = &keeper->virtual_macs;

    if (clock_now_ns() < macs->check_ns)
        return;
    macs->check_ns = clock_now_ns() + CHECK_EVERY_NS;
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        if (macs->vips[vip].guard_is_exposed && macs->vips[vip].guard[0] != '\0' &&
            transaction_find_table(&macs->netfilter, macs->vips[vip].guard) == -ENOENT)
            restore_guard(keeper, vip);
}

/* An earlier run may have left a guard table for any VIP, even one without `mac` now. Marked as
 * stale, the table is deleted in the first loop iteration, by which time the leftover addresses
 * whose ARP replies it blocks are gone. */
void virtual_mac_open(struct keeper *keeper)
{
    struct virtual_macs *macs = &keeper->virtual_macs;

    macs->error = netlink_open(&macs->netfilter, NETLINK_NETFILTER);
    for (unsigned vip = 0; macs->error == 0 && vip < keeper->conf.vip_count; vip++) {
        if (keeper->conf.vips[vip].address_count == 0)
            continue;
        name_table(keeper, vip, MAC_RULES_GUARD_PREFIX, macs->vips[vip].guard);
        macs->vips[vip].fingerprint = FINGERPRINT_STALE;
    }
}

void virtual_mac_close(struct keeper *keeper)
{
    char *buffer = malloc(NETLINK_SEND_BYTES);

    for (unsigned vip = 0; buffer != nullptr && vip < VIPS_MAX; vip++)
        delete_guard(keeper, &keeper->virtual_macs.vips[vip], buffer);
    free(buffer);
}

/* Sends the "hold" frame early, because the kernel answers ARP as soon as it has the address. */
void virtual_mac_prepare(struct keeper *keeper, unsigned vip)
{
    struct virtual_mac *state = &keeper->virtual_macs.vips[vip];

    if (state->table[0] == '\0')
        return;
    set_phase(keeper, state, VIRTUAL_MAC_HELD);
    send_command(keeper, state, MAC_HOLD);
}

void virtual_mac_add(struct keeper *keeper, unsigned vip)
{
    if (!keeper->conf.vips[vip].has_mac)
        return;
    if (!interfaces_of_vip(keeper, vip)->ethernet)
        log_warning("vip %s: mac has no effect, because %s is not an Ethernet interface",
                    keeper->conf.vips[vip].name, interfaces_of_vip(keeper, vip)->name);
    update_tables(keeper);
    send_hold(keeper, vip);
}

void virtual_mac_remove(struct keeper *keeper, unsigned vip)
{
    struct virtual_mac *state = &keeper->virtual_macs.vips[vip];

    if (state->phase != VIRTUAL_MAC_HELD)
        return;
    send_command(keeper, state, MAC_RELEASE);
    set_phase(keeper, state, VIRTUAL_MAC_LINGERS);
    state->due_ns = clock_now_ns() + MAC_RULES_LINGER_MS * NS_PER_MS;
}

void virtual_mac_note_link(struct keeper *keeper)
{
    const uint64_t soon_ns = clock_now_ns() + NEW_PORT_DELAY_NS;

    for (unsigned vip = 0; vip < VIPS_MAX; vip++) {
        struct virtual_mac *state = &keeper->virtual_macs.vips[vip];

        if (state->phase == VIRTUAL_MAC_HELD && state->has_bridge_table && soon_ns < state->due_ns)
            state->due_ns = soon_ns;
    }
}

/* A "hold" frame is due at once if the address lifetime has changed between normal and extended. */
static uint64_t due_ns(const struct keeper *keeper, unsigned vip)
{
    const struct virtual_mac *state = &keeper->virtual_macs.vips[vip];

    if (state->phase == VIRTUAL_MAC_HELD && state->last_command != hold_command(&keeper->vips[vip]))
        return 0;
    return state->phase == VIRTUAL_MAC_OFF ? CLOCK_NEVER_NS : state->due_ns;
}

uint64_t virtual_mac_next_ns(const struct keeper *keeper)
{
    uint64_t next_ns = CLOCK_NEVER_NS;

    for (unsigned vip = 0; vip < VIPS_MAX; vip++)
        next_ns = span_min(next_ns, due_ns(keeper, vip));
    return next_ns;
}

static void report_faults(struct keeper *keeper)
{
    struct virtual_macs *macs = &keeper->virtual_macs;

    for (uint16_t vip = 0; vip < keeper->conf.vip_count; vip++) {
        const struct virtual_mac_fault fault = macs->vips[vip].fault;

        if (fault.kind != macs->reported[vip].kind || fault.error != macs->reported[vip].error)
            engine_link_send(&keeper->engine, &(struct ipc_message){.type = IPC_VIRTUAL_MAC,
                                                                    .vip = vip,
                                                                    .reason = (uint16_t)fault.kind,
                                                                    .error = fault.error});
        macs->reported[vip] = fault;
    }
}

void virtual_mac_after_reload(struct keeper *keeper)
{
    memset(keeper->virtual_macs.reported, 0, sizeof(keeper->virtual_macs.reported));
    virtual_mac_step(keeper);
}

void virtual_mac_step(struct keeper *keeper)
{
    for (unsigned vip = 0; vip < VIPS_MAX; vip++) {
        struct virtual_mac *state = &keeper->virtual_macs.vips[vip];

        if (state->phase == VIRTUAL_MAC_LINGERS && clock_now_ns() >= state->due_ns)
            stop_lingering(keeper, state);
    }
    update_tables(keeper);
    check_guards(keeper);
    report_faults(keeper);
    for (unsigned vip = 0; vip < VIPS_MAX; vip++)
        if (keeper->virtual_macs.vips[vip].phase == VIRTUAL_MAC_HELD &&
            clock_now_ns() >= due_ns(keeper, vip))
            send_hold(keeper, vip);
}

const uint8_t *virtual_mac_in_use(const struct keeper *keeper, unsigned vip)
{
    const struct virtual_mac *state = &keeper->virtual_macs.vips[vip];

    return state->phase == VIRTUAL_MAC_HELD ? state->mac : nullptr;
}
