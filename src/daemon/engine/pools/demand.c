// SPDX-License-Identifier: MIT
/*
 * demand: tells a pool address that a service wants from one that is free. A service wants its
 * address while an inventory lists it, while its last container is stopping, while a Swarm manager
 * misses its tasks, and while the node of its last container is away.
 */
#include "state.h"

#include <string.h>

/* The time that a returning node gets to report its containers, or a manager to miss them. */
#define REPORT_S 15U

/* Returns true for a node that is down, and has not been forgotten or removed. */
static bool is_away(const struct engine *engine, uint32_t node_id)
{
    EACH_BIT (node, conf_nodes(&engine->conf))
        if (engine->core_config.nodes[node].id == node_id)
            return !engine_is_live(engine, node);
    return false;
}

static bool has_lingering_container(const struct engine *engine, const char *service)
{
    EACH_BIT (node, conf_nodes(&engine->conf)) {
        const struct inventory *inventory = inventories_of(&engine->pools.inventories, node);

        for (unsigned i = 0; i < inventory->mistake_count; i++)
            if (inventory->mistakes[i].kind == IPC_MISTAKE_LINGERS &&
                strcmp(inventory->mistakes[i].service, service) == 0)
                return true;
    }
    return false;
}

/* Notes whether the container that is no longer listed lingers. One that begins to linger much
 * later is another one, and may have another address. */
static void note_unlisted(const struct engine *engine, struct last_tenant *last)
{
    if (last->unlisted_at.ns == 0)
        last->unlisted_at = clock_now();
    last->lingers = (last->lingers ||
                     mono_elapsed(clock_now(), last->unlisted_at) < 2 * NS_PER_S * IPC_LINGER_S) &&
                    last->tenant.id != 0 && has_lingering_container(engine, last->tenant.service);
}

/* Returns true if a manager says whether the service is meant to run. */
static bool has_manager(const struct engine *engine, const struct last_tenant *last)
{
    return last->tenant.is_of_swarm != 0 && core_view_swarm_reporter(engine->core) != NODE_NONE;
}

/* A manager that may not hold the address does not look for its services, so its silence proves
 * nothing. */
static bool is_removed(const struct engine *engine, uint8_t vip)
{
    const struct last_tenant *last = &engine->pools.addresses[vip].last;

    return last->unlisted_at.ns != 0 && has_manager(engine, last) &&
           (engine->conf.vips[vip].candidates >> core_view_swarm_reporter(engine->core) & 1) != 0 &&
           inventories_find_mistake(&engine->pools.inventories, IPC_MISTAKE_NO_TASK,
                                    engine->conf.vips[vip].name) == nullptr;
}

void demand_note_service(struct engine *engine, uint8_t vip, const struct pool_service *service)
{
    struct pool_address *address = &engine->pools.addresses[vip];
    struct last_tenant *last = &address->last;

    if (service->tenant != nullptr)
        *last = (struct last_tenant){.tenant = *service->tenant,
                                     .node_id = engine->core_config.nodes[service->node].id};
    else if (last->missed_s == 0 && is_away(engine, last->node_id))
        last->missed_s = REPORT_S;
    else if (last->missed_s == 0)
        last->node_id = ID_NONE;
    if (service->tenant == nullptr)
        note_unlisted(engine, last);
    const struct demand demand = demand_find(engine, vip);

    /* A request for the address of a node or gateway is a mistake in a label, and no outage. */
    address->is_wanted = demand.name != nullptr &&
                         inventories_find_mistake(&engine->pools.inventories, IPC_MISTAKE_RESERVED,
                                                  engine->conf.vips[vip].name) == nullptr;
    address->is_starting = demand.is_starting;
    address->is_removed = is_removed(engine, vip);
    engine->has_changed = true;
}

/* A Swarm service can be removed while its node is away, which only a manager knows. */
static bool has_informant(const struct engine *engine, const struct last_tenant *last)
{
    return !is_away(engine, last->node_id) || has_manager(engine, last);
}

bool demand_every_second(struct engine *engine)
{
    bool ret = false;

    for (uint8_t vip = 0; vip < engine->conf.vip_count; vip++) {
        struct last_tenant *last = &engine->pools.addresses[vip].last;

        /* A manager may have come or gone. */
        ret |= engine->pools.addresses[vip].is_removed != is_removed(engine, vip);
        if (last->missed_s > 0 && has_informant(engine, last) && --last->missed_s == 0) {
            last->node_id = ID_NONE;
            ret = true;
        }
    }
    return ret;
}

struct demand demand_find(const struct engine *engine, uint8_t vip)
{
    const struct inventories *all = &engine->pools.inventories;
    const struct last_tenant *last = &engine->pools.addresses[vip].last;
    const bool is_used = core_view_tenancy(engine->core, vip).is_used;
    struct demand ret = {
        .service = inventories_service(all, engine->core, vip, engine->core_config.vips[vip].id)};

    if (ret.service.tenant != nullptr) {
        ret.name = ret.service.tenant->service;
        ret.is_starting = ret.service.tenant->is_starting != 0;
    } else if (ret.service.id != ID_NONE) {
        ret.name = "(unknown)";
    } else if (last->missed_s > 0 || (is_used && last->tenant.id != 0) ||
               (last->lingers && !has_manager(engine, last))) {
        ret.name = last->tenant.service;
        ret.service.tenant = &last->tenant;
    } else {
        const struct ipc_mistake *no_task =
            inventories_find_mistake(all, IPC_MISTAKE_NO_TASK, engine->conf.vips[vip].name);

        if (no_task != nullptr && inventories_should_show(all, no_task))
            ret.name = no_task->service;
    }
    return ret;
}
