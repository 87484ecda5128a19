// SPDX-License-Identifier: MIT
/* pools: passes the checker's reports on containers to the core and to the peers, and reports which
 * service each pool address goes to. */
#include "state.h"

#include <string.h>

#include "conf/pause.h"
#include "log/log.h"

/* The checker reports once a second. If it stays silent for this long beyond a tolerated pause, a
 * container may have stopped unnoticed. A checker that is restarted at once is back sooner, so that
 * no address moves. */
#define SILENCE_S 4U

static bool is_candidate_for(const struct engine *engine, uint8_t vip)
{
    const struct conf_vip *section = &engine->conf.vips[vip];

    return section->pool != 0 && (section->candidates >> engine->core_config.self & 1) != 0;
}

void pools_on_tenants(struct engine *engine, const struct ipc_tenants *tenants)
{
    const int vip = conf_vip_index(&engine->conf, tenants->vip);

    if (vip >= 0 && is_candidate_for(engine, (uint8_t)vip)) {
        engine->pools.addresses[vip].reported = *tenants;
        engine->pools.addresses[vip].is_order_due = true; /* the checker may be a new one */
        engine->pools.is_changed = true;
        if (tenants->count > 0 && tenants->tenants[0].egress > IPC_EGRESS_OFF)
            engine->pools.egress.vips |= UINT32_C(1) << vip;
    }
}

void pools_on_mistakes(struct engine *engine, const struct ipc_mistakes *mistakes)
{
    struct pools *pools = &engine->pools;
    const size_t length = ipc_length(mistakes);

    if (pools->is_silent) {
        log_notice("the checker reports on the containers again");
        pools->is_changed = true;
    }
    pools->silent_s = 0;
    pools->is_silent = false;
    if (memcmp(&pools->mistakes, mistakes, length) != 0) {
        memcpy(&pools->mistakes, mistakes, length);
        pools->is_changed = true;
    }
}

static bool is_candidate(const struct engine *engine)
{
    for (uint8_t vip = 0; vip < engine->conf.vip_count; vip++)
        if (is_candidate_for(engine, vip))
            return true;
    return false;
}

/* Counts calls instead of reading the clock, so that a stall of this process is not blamed on the
 * checker. */
void pools_every_second(struct engine *engine)
{
    struct pools *pools = &engine->pools;

    pools->is_changed |= demand_every_second(engine);
    if (engine->running && is_candidate(engine) && !pools->is_silent &&
        ++pools->silent_s >= SILENCE_S + conf_pause_tolerance_s(&engine->conf)) {
        pools->is_silent = true;
        log_warning("the checker does not report on the containers; this node holds no pool "
                    "address until it does");
        pools->is_changed = true;
    }
}

void pools_reconfigure(struct engine *engine, uint64_t vips)
{
    struct pools *pools = &engine->pools;

    for (uint8_t vip = 0; vip < VIPS_MAX; vip++)
        if ((vips >> vip & 1) != 0)
            pools->addresses[vip] = (struct pool_address){.since = engine->now};
        else if (!is_candidate_for(engine, vip))
            pools->addresses[vip].reported = (struct ipc_tenants){.count = 0}; /* no more reports */
    pools->egress.vips &= conf_pool_vips(&engine->conf);
    if (!is_candidate(engine)) {
        pools->mistakes.count = 0;
        pools->silent_s = 0;
        pools->is_silent = false;
    }
    if (engine->conf.pool_count == 0)
        inventories_free(&pools->inventories);
    pools->is_changed |= pools->inventories.encoded.version != 0;
}

static void add_tenants(struct inventory *own, uint32_t vip, const struct ipc_tenants *reported,
                        struct tenants *ret)
{
    ret->count = (uint8_t)reported->count;
    for (unsigned i = 0; i < reported->count; i++) {
        own->tenants[own->tenant_count++] = (struct inventory_tenant){vip, reported->tenants[i]};
        ret->services[i] = reported->tenants[i].id;
        ret->health[i] = reported->tenants[i].health;
    }
    ret->stopping = reported->stopping;
    if (reported->count > 0) {
        ret->is_ready = reported->tenants[0].is_ready != 0;
        ret->is_stale = reported->is_stale != 0;
        ret->shortfall = reported->tenants[0].shortfall;
        ret->created_s = reported->tenants[0].created_s;
    }
}

static void log_new_mistakes(const struct pools *pools)
{
    for (unsigned i = 0; i < pools->mistakes.count; i++) {
        const struct ipc_mistake *mistake = &pools->mistakes.mistakes[i];

        if (!inventory_has_mistake(&pools->inventories.own, mistake) &&
            !inventory_is_reservation(mistake)) {
            log_warning("pools: problem '%s'%s%s%s%s; 'vipgossip status' has the remedy",
                        inventory_mistake_name(mistake->kind),
                        mistake->service[0] != '\0' ? " with service " : "", mistake->service,
                        mistake->subject[0] != '\0' ? ": " : "", mistake->subject);
        }
    }
}

static void publish_inventory(struct engine *engine)
{
    static const struct ipc_mistake silence = {.kind = IPC_MISTAKE_DOCKER,
                                               .subject = IPC_DETAIL_STALLED};
    struct pools *pools = &engine->pools;
    struct inventory *own = &pools->inventories.own;
    struct tenants tenants[VIPS_MAX] = {};

    own->tenant_count = 0;
    if (pools->is_silent) {
        own->mistake_count = 1;
        own->mistakes[0] = silence;
    } else {
        log_new_mistakes(pools);
        own->mistake_count = pools->mistakes.count;
        memcpy(own->mistakes, pools->mistakes.mistakes, sizeof own->mistakes);
        for (uint8_t vip = 0; vip < engine->conf.vip_count; vip++)
            add_tenants(own, engine->core_config.vips[vip].id, &pools->addresses[vip].reported,
                        &tenants[vip]);
    }
    inventories_publish(&pools->inventories);
    pools->is_changed = false;
    step_feed(engine, &(struct event){.type = EVENT_TENANTS,
                                      .tenants = {tenants, pools->inventories.encoded.version}});
}

/* Tells the checker which tenant to map, and what to expect of the other nodes. */
static void compose_order(struct engine *engine, uint8_t vip, const struct pool_service *service)
{
    struct pool_address *address = &engine->pools.addresses[vip];
    const struct tenancy_view *view = &address->view;
    struct ipc_pool_order order = {.type = IPC_POOL_ORDER, .chosen = view->chosen};

    ipc_text_set(order.vip, sizeof order.vip, engine->conf.vips[vip].name);
    if (service->tenant != nullptr)
        order.owner = *service->tenant;
    if (view->is_held && service->is_ready && view->holder != NODE_NONE &&
        view->holder != engine->core_config.self)
        order.holder = engine->core_config.nodes[view->holder].id;
    address->is_order_due |= memcmp(&order, &address->order, sizeof order) != 0;
    address->order = order;
}

static bool is_announced(const struct ipc_tenant *announced, const struct ipc_tenant *tenant)
{
    return announced->id == tenant->id && announced->port_count == tenant->port_count &&
           memcmp(announced->ports, tenant->ports, tenant->port_count * sizeof *tenant->ports) == 0;
}

/* Notes the service that status shows, and reports when a service gets or leaves the address. */
static void update_shown_service(struct engine *engine, uint8_t vip, struct tenancy_view view)
{
    static const struct ipc_tenant nobody;
    struct pool_address *address = &engine->pools.addresses[vip];
    const struct pool_service service = inventories_service(
        &engine->pools.inventories, engine->core, vip, engine->core_config.vips[vip].id);
    const struct ipc_tenant *tenant = view.is_used ? service.tenant : &nobody;

    compose_order(engine, vip, &service);
    demand_note_service(engine, vip, &service);
    if (address->shown_id != service.id || address->is_ready != service.is_ready) {
        address->shown_id = service.id;
        address->is_ready = service.is_ready;
        address->since = clock_now();
    }
    const bool is_served = view.is_held && service.id == view.incumbent && service.is_ready;
    const bool is_free = !view.is_used && address->last.missed_s == 0;
    if ((is_free || is_served) && !is_announced(&address->announced, tenant)) {
        tenant_event_report(engine, vip, &address->announced, tenant);
        address->announced = *tenant;
        if (view.is_used)
            memcpy(address->last_service, tenant->service, sizeof address->last_service);
    }
}

static bool is_same_view(struct tenancy_view a, struct tenancy_view b)
{
    return a.incumbent == b.incumbent && a.is_used == b.is_used && a.is_held == b.is_held &&
           a.chosen == b.chosen && a.holder == b.holder;
}

struct mono pools_step(struct engine *engine)
{
    struct pools *pools = &engine->pools;
    struct mono next = MONO_NEVER;

    if (engine->running && engine->conf.pool_count > 0)
        egress_link_step(engine);
    if (!engine->running || engine->step.ending)
        return next;
    if (pools->is_changed)
        publish_inventory(engine);
    if (engine->conf.pool_count == 0)
        return next;
    const struct mono now = clock_now();
    for (uint8_t node = 0; node < engine->conf.node_count; node++) {
        const uint32_t version = core_member_inventory(engine->core, node);

        next = mono_min(next, inventories_sync(&pools->inventories, node, version, now));
    }
    for (uint8_t vip = 0; vip < engine->conf.vip_count; vip++) {
        struct pool_address *address = &pools->addresses[vip];
        const struct tenancy_view view = core_view_tenancy(engine->core, vip);

        if (engine->conf.vips[vip].pool != 0 &&
            (pools->changes_seen != pools->inventories.changes ||
             !is_same_view(address->view, view))) {
            address->view = view;
            update_shown_service(engine, vip, view);
        }
        if (address->is_order_due && is_candidate_for(engine, vip))
            address->is_order_due =
                channel_send(&engine->links.checker.channel, &address->order) != 0;
        if (address->reported.is_stale != 0 && view.chosen == ID_NONE) {
            address->reported =
                (struct ipc_tenants){.count = 0}; /* the inventory follows the core */
            pools->is_changed = true;
            next = now;
        }
    }
    pools->changes_seen = pools->inventories.changes;
    return next;
}
