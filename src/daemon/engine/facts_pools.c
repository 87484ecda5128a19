// SPDX-License-Identifier: MIT
/* facts_pools: packs the services of pool addresses, and the mistakes in their labels. */
#include "internal.h"

#include "conf/slots.h"

static const struct inventory *inventory_of(const struct engine *engine, uint8_t node)
{
    return inventories_of(&engine->pools.inventories, node);
}

static void pack_ports(const struct ipc_tenant *tenant, struct pack *pack)
{
    char text[INVENTORY_PORT_TEXT];

    pack_key_array(pack, STATUS_KEY(pool, ports));
    for (unsigned i = 0; tenant != NULL && i < tenant->port_count; i++)
        pack_text(pack, inventory_port_text(&tenant->ports[i], text));
    pack_end(pack);
}

static void pack_tenants(const struct engine *engine, uint8_t vip, uint32_t owner,
                         struct pack *pack)
{
    uint8_t slots[NODES_MAX];
    const unsigned count = conf_slots_of_nodes(&engine->conf, slots);

    pack_key_array(pack, STATUS_KEY(pool, tenants));
    for (unsigned n = 0; n < count; n++) {
        const struct inventory *inventory = inventory_of(engine, slots[n]);

        for (unsigned i = 0; i < inventory->tenant_count; i++) {
            const struct ipc_tenant *tenant = &inventory->tenants[i].tenant;

            if (inventory->tenants[i].vip != engine->core_config.vips[vip].id)
                continue;
            pack_map(pack);
            pack_key_text(pack, STATUS_KEY(tenant, node), engine->conf.nodes[slots[n]].name);
            pack_key_text(pack, STATUS_KEY(tenant, service), tenant->service);
            pack_key_bool(pack, STATUS_KEY(tenant, ready), tenant->is_ready != 0);
            pack_key_bool(pack, STATUS_KEY(tenant, starting), tenant->is_starting != 0);
            pack_key_bool(pack, STATUS_KEY(tenant, competes), tenant->id != owner);
            pack_ports(tenant, pack);
            pack_end(pack);
        }
    }
    pack_end(pack);
}

/* Inventories do not carry vipgossip.egress, so only a node that runs the service knows of it.
 * Version 1.2 ignores the label, and reports it as misspelt. */
static void pack_egress(const struct engine *engine, uint8_t vip, uint32_t owner, struct pack *pack)
{
    const struct inventories *all = &engine->pools.inventories;
    const struct inventory *own = &all->own;
    const char *name = engine->conf.vips[vip].name;
    const struct ipc_tenant *tenant = NULL;

    for (unsigned i = 0; i < own->tenant_count; i++)
        if (own->tenants[i].vip == engine->core_config.vips[vip].id &&
            own->tenants[i].tenant.id == owner && own->tenants[i].tenant.is_ready != 0)
            tenant = &own->tenants[i].tenant;
    const bool has_egress =
        tenant != NULL && tenant->has_egress != 0 &&
        inventories_find_mistake(all, IPC_MISTAKE_EGRESS_FAILED, name) == NULL &&
        inventories_find_mistake(all, IPC_MISTAKE_MISSPELT, "vipgossip.egress") == NULL;

    pack_key_bool_if(pack, STATUS_KEY(pool, egress), tenant != NULL, has_egress);
}

void facts_pack_pool(const struct engine *engine, uint8_t vip, struct pack *pack)
{
    const struct conf *conf = &engine->conf;
    const struct demand demand = demand_find(engine, vip);
    const struct pool_service service = demand.service;
    const struct mono since = mono_max(engine->pools.addresses[vip].since, engine->started);
    const char *name = conf->vips[vip].name;

    pack_key_text(pack, STATUS_KEY(vip, pool), conf->pools[conf->vips[vip].pool - 1].name);
    pack_key_text(pack, STATUS_KEY(pool, service), demand.name);
    pack_key_uint(pack, STATUS_KEY(pool, service_ms), mono_elapsed(engine->now, since) / NS_PER_MS);
    pack_key_bool(
        pack, STATUS_KEY(pool, reserved),
        inventories_find_mistake(&engine->pools.inventories, IPC_MISTAKE_RESERVED, name) != NULL);
    pack_ports(service.tenant, pack);
    pack_egress(engine, vip, service.id, pack);
    pack_tenants(engine, vip, service.id, pack);
}

/* Packs a mistake of `node` with all nodes that report it, unless an earlier node does. */
static void pack_mistake(const struct engine *engine, uint8_t node,
                         const struct ipc_mistake *mistake, struct pack *pack)
{
    for (uint8_t earlier = 0; earlier < node; earlier++)
        if (inventory_has_mistake(inventory_of(engine, earlier), mistake))
            return;
    pack_map(pack);
    pack_key_text(pack, STATUS_KEY(mistake, kind), inventory_mistake_name(mistake->kind));
    pack_key_text(pack, STATUS_KEY(mistake, service),
                  mistake->service[0] != '\0' ? mistake->service : NULL);
    pack_key_text(pack, STATUS_KEY(mistake, subject),
                  mistake->subject[0] != '\0' ? mistake->subject : NULL);
    pack_key_array(pack, STATUS_KEY(mistake, nodes));
    for (; node < engine->conf.node_count; node++)
        if (inventory_has_mistake(inventory_of(engine, node), mistake))
            pack_text(pack, engine->conf.nodes[node].name);
    pack_end(pack);
    pack_end(pack);
}

void facts_pack_mistakes(const struct engine *engine, struct pack *pack)
{
    pack_key_array(pack, STATUS_KEY(top, label_mistakes));
    for (uint8_t node = 0; engine->conf.pool_count > 0 && node < engine->conf.node_count; node++) {
        const struct inventory *inventory = inventory_of(engine, node);

        for (unsigned i = 0; i < inventory->mistake_count; i++)
            if (inventories_should_show(&engine->pools.inventories, &inventory->mistakes[i]))
                pack_mistake(engine, node, &inventory->mistakes[i], pack);
    }
    pack_end(pack);
}
