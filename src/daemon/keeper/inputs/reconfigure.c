// SPDX-License-Identifier: MIT
/*
 * Applies a new configuration while addresses are held. The parent sends it to the keeper and the
 * engine. The engine releases the removed VIPs and reports that it has switched. The keeper then
 * switches too, and touches only addresses that were added or removed.
 */
#include "inputs/reconfigure.h"

#include "addresses/addresses.h"
#include "addresses/followers.h"
#include "addresses/holding.h"
#include "addresses/placement.h"
#include "addresses/settle.h"
#include "addresses/updates.h"
#include "arp/listen.h"
#include "arp/neighbours.h"
#include "arp/sibling.h"
#include "base/interfaces.h"
#include "base/lookup.h"
#include "base/vip.h"
#include "links/engine_link.h"
#include "links/parent_link.h"
#include "links/services.h"
#include "links/will.h"
#include "state.h"

#include "log/log.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

/* The tables of interfaces and addresses, renumbered for the new configuration. */
struct new_tables {
    struct interface interfaces[VIPS_MAX];
    unsigned interface_count;
    uint8_t interface_of[VIPS_MAX];
    struct loss losses[VIPS_MAX];
    struct address addresses[CONF_ADDRESSES_MAX];
    bool stays[CONF_ADDRESSES_MAX]; /* by old address index */
    bool interface_stays[VIPS_MAX]; /* by old interface index */
    bool extended[VIPS_MAX];        /* the VIP has gained addresses */
    bool is_unprobed[VIPS_MAX];     /* one of them was not configured before */
    bool is_new_link[VIPS_MAX];     /* by new interface index */
};

/* Returns the new index of the named interface, or VIPS_MAX if the table is full. */
static uint8_t renumber_interface(const struct keeper *keeper, struct new_tables *tables,
                                  const char *name)
{
    unsigned i = 0;
    unsigned was = 0;

    while (i < tables->interface_count && strcmp(tables->interfaces[i].name, name) != 0)
        i++;
    if (i < tables->interface_count || i == VIPS_MAX)
        return (uint8_t)i;
    tables->interface_count++;
    while (was < keeper->interface_count && strcmp(keeper->interfaces[was].name, name) != 0)
        was++;
    if (was < keeper->interface_count) {
        tables->interfaces[i] = keeper->interfaces[was];
        tables->interface_stays[was] = true;
        return (uint8_t)i;
    }
    tables->is_new_link[i] = true;
    interfaces_init(&tables->interfaces[i], name);
    return (uint8_t)i;
}

/* Renumbers the interfaces of addresses that are not on their VIP's first interface (placement.c).
 * Call it after all VIPs have been renumbered. */
static void renumber_other_interfaces(const struct keeper *keeper, struct new_tables *tables)
{
    for (unsigned i = 0; i < CONF_ADDRESSES_MAX; i++) {
        uint8_t *place = &tables->addresses[i].other_interface;
        const uint8_t now =
            *place == 0 ? VIPS_MAX
                        : renumber_interface(keeper, tables, keeper->interfaces[*place - 1].name);

        *place = now == VIPS_MAX ? 0 : (uint8_t)(now + 1);
    }
}

/* True if the reload replaces or removes the VIP in this slot. */
static bool is_replaced(const struct keeper *keeper, unsigned vip)
{
    return (keeper->reload.offer->change.vips >> vip & 1) != 0;
}

static void renumber_vip(const struct keeper *keeper, struct new_tables *tables, unsigned vip)
{
    const struct ipc_reload *offer = keeper->reload.offer;
    const struct conf *after = &offer->setup.conf;
    const struct conf_vip *section = &after->vips[vip];

    if (section->address_count == 0)
        return; /* an empty slot */
    tables->interface_of[vip] = renumber_interface(keeper, tables, offer->setup.interfaces[vip]);
    if (is_replaced(keeper, vip))
        return;
    tables->losses[vip] = keeper->updates.losses[vip];
    for (unsigned i = 0; i < section->address_count; i++) {
        const unsigned index = section->address_first + i;
        const int former = lookup_in_vip(&keeper->conf, vip, &after->addresses[index]);

        tables->is_unprobed[vip] |= former < 0;
        /* An address has to be added again if `source` or its interface changes. */
        if (former < 0 || section->source != keeper->conf.vips[vip].source ||
            (keeper->addresses[former].other_interface != 0 && section->interface[0] != '\0')) {
            tables->extended[vip] = true;
            continue;
        }
        tables->addresses[index] = keeper->addresses[former];
        tables->stays[former] = true;
        if (keeper->updates.losses[vip].address == former)
            tables->losses[vip].address = (uint16_t)index;
    }
}

/* Logs an address that could not be removed and that the keeper forgets after the reload. */
static void warn_of_leftover(const struct keeper *keeper, unsigned vip, unsigned index)
{
    log_error("vip %s: cannot remove %s, which is no longer configured, from the interface "
              "formerly named %s; remove it manually",
              keeper->conf.vips[vip].name, CONF_NETWORK_STRING(&keeper->conf.addresses[index]),
              keeper->interfaces[keeper->interface_of[vip]].name);
}

/* Removes addresses that are no longer configured; on failure they remain until they expire.
 * Addresses on a renamed interface are only logged, since their removal has already failed. */
static void remove_unconfigured(struct keeper *keeper, const struct new_tables *tables)
{
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++) {
        const struct conf_vip *section = &keeper->conf.vips[vip];

        for (unsigned i = 0; i < section->address_count; i++) {
            const unsigned index = section->address_first + i;

            if (tables->stays[index])
                continue;
            if (keeper->addresses[index].ours)
                addresses_remove_one(keeper, vip, index);
            else if (keeper->has_misplaced)
                warn_of_leftover(keeper, vip, index);
        }
    }
}

static void init_replaced_vips(struct keeper *keeper)
{
    for (unsigned vip = 0; vip < VIPS_MAX; vip++) {
        const struct conf_vip *section = &keeper->conf.vips[vip];

        if (!is_replaced(keeper, vip))
            continue;
        vip_init_absent(&keeper->vips[vip], section->kernel_lease_s, conf_vip_lateness_ns(section));
        keeper->settle.foreign_logged[vip] = false;
        keeper->services.grace_end_ns[vip] = 0;
        keeper->settle.foreign_reported[vip] = false;
    }
}

/* Installs the new configuration. In an open cluster this node's addresses may change, and sending
 * the last will needs a socket for each. */
static void install_conf(struct keeper *keeper, const struct conf *after)
{
    const struct conf_node *own = &keeper->conf.nodes[keeper->self];
    const bool has_moved =
        memcmp(own->addresses, after->nodes[keeper->self].addresses, sizeof(own->addresses)) != 0;

    keeper->conf = *after;
    if (!has_moved)
        return;
    will_close(&keeper->will);
    if (will_open(&keeper->will, &keeper->conf, keeper->self) < 0)
        log_warning("cannot open the sockets that notify other nodes of an engine crash; failover "
                    "after such a crash may take longer");
}

static void install_tables(struct keeper *keeper, const struct new_tables *tables)
{
    will_forget(&keeper->will, keeper->reload.offer->change.nodes);
    memcpy(keeper->interfaces, tables->interfaces, sizeof(keeper->interfaces));
    memcpy(keeper->interface_of, tables->interface_of, sizeof(keeper->interface_of));
    memcpy(keeper->updates.losses, tables->losses, sizeof(keeper->updates.losses));
    memcpy(keeper->addresses, tables->addresses, sizeof(keeper->addresses));
    keeper->interface_count = tables->interface_count;
    install_conf(keeper, &keeper->reload.offer->setup.conf);
    keeper->reload.generation = keeper->reload.offer->generation;
    init_replaced_vips(keeper);
    keeper->placement.lost_address &= ~keeper->reload.offer->change.vips;
    keeper->placement.lost_network &= keeper->placement.lost_address;
    lookup_build(&keeper->conf, &keeper->lookup);
    for (unsigned i = 0; i < keeper->interface_count; i++)
        neighbours_forget_cluster(keeper, &keeper->interfaces[i]);
}

/* Reads the state of new interfaces and addresses, as at startup. */
static void read_new_links(struct keeper *keeper, const struct new_tables *tables)
{
    (void)updates_resync(keeper); /* retried by settle_all() if it fails */
    placement_update(keeper);
    for (unsigned i = 0; i < keeper->interface_count; i++)
        if (tables->is_new_link[i])
            settle_begin_link(&keeper->interfaces[i]);
    settle_log_waiting(keeper);
}

/* Adds new addresses to a held VIP, or releases the VIP if that fails. */
static void add_new_addresses(struct keeper *keeper, unsigned vip)
{
    const int result = holding_add(keeper, vip, keeper->vips[vip].deadline_ns);

    if (result == 0)
        return;
    log_error("vip %s: cannot add the new addresses after the reload: %s; releasing the VIP",
              keeper->conf.vips[vip].name, strerror(-result));
    keeper->vips[vip].loss_unreported = keeper->vips[vip].phase == VIP_LEAVING;
    /* -ETIME means that too little of the lease is left; the engine then claims the VIP again. */
    if (!keeper->vips[vip].loss_unreported)
        addresses_report_loss(keeper, vip,
                              result == -ETIME ? IPC_LOST_DEADLINE : IPC_LOST_CONFLICT);
}

static void update_vips(struct keeper *keeper, const struct new_tables *tables)
{
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++) {
        struct vip *state = &keeper->vips[vip];
        const struct conf_vip *section = &keeper->conf.vips[vip];

        vip_set_kernel_lease(state, section->kernel_lease_s, conf_vip_lateness_ns(section));
        state->is_lease_fixed = section->has_kernel_lease;
        state->renewal_max_ns = section->renewal_max_ns;
        state->is_unprobed |= tables->is_unprobed[vip];
        holding_refresh_deadlines(keeper);
        if (state->phase == VIP_HELD && tables->extended[vip])
            add_new_addresses(keeper, vip);
        else if (state->phase == VIP_HELD)
            followers_add(keeper, vip);
    }
}

static void switch_conf(struct keeper *keeper, struct new_tables *tables)
{
    const struct ipc_reload *offer = keeper->reload.offer;
    const struct ipc_message switched = {.type = IPC_SWITCHED};

    updates_read(keeper);
    if (keeper->has_misplaced) /* remove them while the old configuration lists them */
        (void)addresses_remove_misplaced(keeper);
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        if (keeper->vips[vip].phase != VIP_ABSENT && is_replaced(keeper, vip))
            (void)addresses_remove_vip(keeper, vip); /* the engine should have released it */
    for (unsigned vip = 0; vip < offer->setup.conf.vip_count; vip++)
        renumber_vip(keeper, tables, vip);
    renumber_other_interfaces(keeper, tables);
    followers_before_reload(keeper, &offer->setup.conf, offer->change.vips);
    remove_unconfigured(keeper, tables);
    for (unsigned i = 0; i < keeper->interface_count; i++)
        if (!tables->interface_stays[i])
            listen_close_interface(&keeper->interfaces[i]);
    install_tables(keeper, tables);
    listen_reconfigure(keeper);
    sibling_open(keeper);
    engine_link_send(&keeper->engine, &switched);
    read_new_links(keeper, tables);
    settle_report_links(keeper);
    listen_report_macs(keeper);
    followers_after_reload(keeper);
    update_vips(keeper, tables);
}

static void apply_offer(struct keeper *keeper)
{
    const bool verbose = keeper->reload.offer->setup.verbose != 0;
    struct new_tables *tables = calloc(1, sizeof(*tables));

    if (tables == nullptr) {
        log_error("out of memory");
        engine_link_fail(&keeper->engine);
        return;
    }
    switch_conf(keeper, tables);
    free(tables);
    services_report(keeper);
    log_set_level(verbose ? LOG_LEVEL_DEBUG : keeper->conf.log_level);
}

void reconfigure_finish(struct keeper *keeper, int error)
{
    struct reload *reload = &keeper->reload;

    parent_link_receive(keeper); /* the parent writes to the keeper before the engine */
    if (reload->offer == nullptr)
        return;
    if (error == 0)
        apply_offer(keeper);
    free(reload->offer);
    reload->offer = nullptr;
    reload->answered++;
}
