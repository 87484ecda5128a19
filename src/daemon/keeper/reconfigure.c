// SPDX-License-Identifier: MIT
/*
 * Applies a new configuration while addresses are held. The parent offers it to keeper and engine.
 * The engine releases the removed VIPs and reports its switch. The keeper then switches too, and
 * touches only addresses that were added or removed.
 */
#include "state.h"

#include "log/log.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

/* Returns the address's index in the old configuration, or -1. */
static int former_address(const struct keeper *keeper, const struct conf_address *wanted,
                          unsigned was)
{
    const struct conf_vip *section = &keeper->conf.vips[was];

    for (unsigned i = 0; i < section->address_count; i++)
        if (conf_address_equal(&keeper->conf.addresses[section->address_first + i], wanted))
            return section->address_first + (int)i;
    return -1;
}

/* The tables of interfaces and addresses, renumbered for the new configuration. */
struct renamed {
    struct interface interfaces[CONF_VIPS_MAX];
    unsigned interface_count;
    uint8_t interface_of[CONF_VIPS_MAX];
    struct loss losses[CONF_VIPS_MAX];
    struct address addresses[CONF_ADDRESSES_MAX];
    bool stays[CONF_ADDRESSES_MAX];      /* by old address index */
    bool interface_stays[CONF_VIPS_MAX]; /* by old interface index */
    bool extended[CONF_VIPS_MAX];        /* the VIP has gained addresses */
    bool is_new_link[CONF_VIPS_MAX];     /* by new interface index */
};

/* Returns the new index of the named interface, or CONF_VIPS_MAX if the table is full. */
static uint8_t rename_interface(const struct keeper *keeper, struct renamed *renamed,
                                const char *name)
{
    unsigned i = 0;
    unsigned was = 0;

    while (i < renamed->interface_count && strcmp(renamed->interfaces[i].name, name) != 0)
        i++;
    if (i < renamed->interface_count || i == CONF_VIPS_MAX)
        return (uint8_t)i;
    renamed->interface_count++;
    while (was < keeper->interface_count && strcmp(keeper->interfaces[was].name, name) != 0)
        was++;
    if (was < keeper->interface_count) {
        renamed->interfaces[i] = keeper->interfaces[was];
        renamed->interface_stays[was] = true;
        return (uint8_t)i;
    }
    renamed->is_new_link[i] = true;
    interfaces_init(&renamed->interfaces[i], name);
    return (uint8_t)i;
}

/* Renumbers the interfaces of addresses in other networks (placement.c). Runs after every VIP has
 * its interface. */
static void rename_places(const struct keeper *keeper, struct renamed *renamed)
{
    for (unsigned i = 0; i < CONF_ADDRESSES_MAX; i++) {
        uint8_t *place = &renamed->addresses[i].place;
        const uint8_t now =
            *place == 0 ? CONF_VIPS_MAX
                        : rename_interface(keeper, renamed, keeper->interfaces[*place - 1].name);

        *place = now == CONF_VIPS_MAX ? 0 : (uint8_t)(now + 1);
    }
}

/* True if the reload replaces or removes the VIP in this slot. */
static bool is_other(const struct keeper *keeper, unsigned vip)
{
    return (keeper->reload.offer->change.vips >> vip & 1) != 0;
}

static void rename_vip(const struct keeper *keeper, struct renamed *renamed, unsigned vip)
{
    const struct ipc_reload *offer = keeper->reload.offer;
    const struct conf *after = &offer->setup.conf;
    const struct conf_vip *section = &after->vips[vip];

    if (section->address_count == 0)
        return; /* an empty slot */
    renamed->interface_of[vip] = rename_interface(keeper, renamed, offer->setup.interfaces[vip]);
    if (is_other(keeper, vip))
        return;
    renamed->losses[vip] = keeper->updates.losses[vip];
    for (unsigned i = 0; i < section->address_count; i++) {
        const unsigned index = section->address_first + i;
        const int former = former_address(keeper, &after->addresses[index], vip);

        /* An address has to be added again if `source` or its interface changes. */
        if (former < 0 || section->source != keeper->conf.vips[vip].source ||
            (keeper->addresses[former].place != 0 && section->interface[0] != '\0')) {
            renamed->extended[vip] = true;
            continue;
        }
        renamed->addresses[index] = keeper->addresses[former];
        renamed->stays[former] = true;
        if (keeper->updates.losses[vip].address == former)
            renamed->losses[vip].address = (uint16_t)index;
    }
}

/* Reports an address that could not be removed and is untracked after the reload. */
static void warn_of_stray(const struct keeper *keeper, unsigned vip, unsigned index)
{
    char text[CONF_ADDRESS_TEXT];

    log_error("vip %s: cannot remove %s, which is no longer configured, from the interface "
              "formerly named %s; remove it manually",
              keeper->conf.vips[vip].name,
              conf_address_text(&keeper->conf.addresses[index], true, text),
              keeper->interfaces[keeper->interface_of[vip]].name);
}

/* Removes addresses that are no longer configured; on failure they remain until they expire.
 * Addresses on a renamed interface are only logged, since their removal has already failed. */
static void remove_gone(struct keeper *keeper, const struct renamed *renamed)
{
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++) {
        const struct conf_vip *section = &keeper->conf.vips[vip];

        for (unsigned i = 0; i < section->address_count; i++) {
            const unsigned index = section->address_first + i;

            if (renamed->stays[index])
                continue;
            if (keeper->addresses[index].ours)
                addresses_remove_one(keeper, vip, index);
            else if (keeper->strays)
                warn_of_stray(keeper, vip, index);
        }
    }
}

/* Closes the sockets of interfaces that are no longer used. */
static void close_gone(struct keeper *keeper, const struct renamed *renamed)
{
    for (unsigned i = 0; i < keeper->interface_count; i++)
        if (!renamed->interface_stays[i])
            listen_close_interface(&keeper->interfaces[i]);
}

static void begin_vips(struct keeper *keeper)
{
    for (unsigned vip = 0; vip < CONF_VIPS_MAX; vip++) {
        const struct conf_vip *section = &keeper->conf.vips[vip];

        if (!is_other(keeper, vip))
            continue;
        vip_init(&keeper->vips[vip], section->kernel_lease_s, conf_vip_lateness_ns(section));
        keeper->settle.owner_named[vip] = false;
        keeper->services.spared_ns[vip] = 0;
        keeper->settle.taken_told[vip] = false;
    }
}

/* In an open cluster this node's addresses may change, and the will needs a socket for each. */
static void take_conf(struct keeper *keeper, const struct conf *after)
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

static void rename_all(struct keeper *keeper, const struct renamed *renamed)
{
    will_forget(&keeper->will, keeper->reload.offer->change.nodes);
    memcpy(keeper->interfaces, renamed->interfaces, sizeof(keeper->interfaces));
    memcpy(keeper->interface_of, renamed->interface_of, sizeof(keeper->interface_of));
    memcpy(keeper->updates.losses, renamed->losses, sizeof(keeper->updates.losses));
    memcpy(keeper->addresses, renamed->addresses, sizeof(keeper->addresses));
    keeper->interface_count = renamed->interface_count;
    take_conf(keeper, &keeper->reload.offer->setup.conf);
    keeper->reload.generation = keeper->reload.offer->generation;
    begin_vips(keeper);
    lookup_build(&keeper->conf, &keeper->lookup);
}

/* Reads the state of new interfaces and addresses, as at startup. */
static void look_around(struct keeper *keeper, const struct renamed *renamed)
{
    if (updates_compare(keeper) < 0)
        keeper->updates.resync = true;
    placement_update(keeper);
    for (unsigned i = 0; i < keeper->interface_count; i++)
        if (renamed->is_new_link[i])
            settle_begin_link(&keeper->interfaces[i]);
    settle_log_waiting(keeper);
}

/* Adds new addresses to a held VIP, or releases the VIP if that fails. */
static void extend(struct keeper *keeper, unsigned vip)
{
    const int result = holding_add(keeper, vip, keeper->vips[vip].deadline_ns);
    /* -ETIME means that too little of the lease is left. The engine then claims the VIP again with
     * a new lease. */
    const unsigned reason = result == -ETIME ? IPC_LOST_DEADLINE : IPC_LOST_CONFLICT;
    const struct ipc_message lost = {.type = IPC_LOST,
                                     .vip = (uint16_t)vip,
                                     .address = keeper->conf.vips[vip].address_first,
                                     .reason = (uint16_t)reason};

    if (result == 0)
        return;
    log_error("vip %s: cannot add the new addresses after the reload: %s; releasing the VIP",
              keeper->conf.vips[vip].name, strerror(-result));
    keeper->vips[vip].loss_untold = keeper->vips[vip].phase == VIP_LEAVING;
    if (!keeper->vips[vip].loss_untold)
        engine_link_send(keeper, &lost);
}

static void settle(struct keeper *keeper, const struct renamed *renamed)
{
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++) {
        struct vip *state = &keeper->vips[vip];
        const struct conf_vip *section = &keeper->conf.vips[vip];

        vip_set_kernel_lease(state, section->kernel_lease_s, conf_vip_lateness_ns(section));
        state->is_lease_fixed = section->has_kernel_lease;
        holding_refresh_deadlines(keeper);
        if (state->phase == VIP_HELD && renamed->extended[vip])
            extend(keeper, vip);
        else if (state->phase == VIP_HELD)
            followers_add(keeper, vip);
    }
}

static void switch_over(struct keeper *keeper, struct renamed *renamed)
{
    const struct ipc_reload *offer = keeper->reload.offer;
    const struct ipc_message switched = {.type = IPC_SWITCHED};

    updates_read(keeper);
    if (keeper->strays) /* while the old configuration still identifies them */
        (void)addresses_remove_strays(keeper);
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        if (keeper->vips[vip].phase != VIP_ABSENT && is_other(keeper, vip))
            (void)addresses_remove_vip(keeper, vip); /* the engine should have released it */
    for (unsigned vip = 0; vip < offer->setup.conf.vip_count; vip++)
        rename_vip(keeper, renamed, vip);
    rename_places(keeper, renamed);
    followers_before_reload(keeper, &offer->setup.conf, offer->change.vips);
    remove_gone(keeper, renamed);
    close_gone(keeper, renamed);
    rename_all(keeper, renamed);
    listen_reconfigure(keeper);
    sibling_open(keeper);
    engine_link_send(keeper, &switched);
    look_around(keeper, renamed);
    settle_report_links(keeper);
    listen_tell_macs(keeper);
    followers_after_reload(keeper);
    settle(keeper, renamed);
}

static void take_offer(struct keeper *keeper)
{
    const bool verbose = keeper->reload.offer->setup.verbose != 0;
    struct renamed *renamed = calloc(1, sizeof(*renamed));

    if (renamed == NULL) {
        log_error("out of memory");
        engine_link_fail(keeper);
        return;
    }
    switch_over(keeper, renamed);
    free(renamed);
    keeper->reload.renamed = true;
    services_tell(keeper);
    log_set_level(verbose ? LOG_LEVEL_DEBUG : (enum log_level)keeper->conf.log_level);
}

void reconfigure_finish(struct keeper *keeper, int error)
{
    struct reload *reload = &keeper->reload;

    parent_link_read(keeper); /* the parent sent the offer here before it reached the engine */
    if (reload->offer == NULL)
        return;
    if (error == 0)
        take_offer(keeper);
    free(reload->offer);
    reload->offer = NULL;
    reload->answered++;
}
