// SPDX-License-Identifier: MIT
/* egress_link: notifies the conns process when another node holds an address with vipgossip.egress,
 * and asks it to count the connections that bypass such addresses. */
#include "state.h"

#include "engine/convert.h"

static bool send_order(struct engine *engine, uint32_t elsewhere, bool wants_counts)
{
    const struct ipc_egress_order order = {IPC_EGRESS_ORDER, wants_counts, elsewhere};

    return channel_send(&engine->links.connections.channel, &order) == 0;
}

/* A node that shuts down may exit before its successor holds the address, so a release to that
 * successor counts too. */
static bool is_elsewhere(const struct engine *engine, uint8_t vip)
{
    const uint8_t self = engine->core_config.self;
    const struct record_vip *own =
        find_record_vip(core_record(engine->core), engine->core_config.vips[vip].id);
    const uint32_t successor = own != nullptr ? own->released_to : ID_NONE;

    if (engine->step.ending && successor != ID_NONE &&
        successor != engine->core_config.nodes[self].id)
        return true;
    return (engine_vip(engine, vip).holders & ~(UINT64_C(1) << self)) != 0;
}

void egress_link_step(struct engine *engine)
{
    struct egress_link *link = &engine->pools.egress;
    uint32_t elsewhere = 0;

    EACH_BIT (vip, link->vips)
        elsewhere |= (uint32_t)is_elsewhere(engine, vip) << vip;
    if (elsewhere != link->elsewhere && send_order(engine, elsewhere, false))
        link->elsewhere = elsewhere;
}

bool egress_link_request_counts(void *arg)
{
    struct engine *engine = arg;

    return send_order(engine, engine->pools.egress.elsewhere, true);
}

void egress_link_on_counts(void *arg, const struct ipc_egress_counts *counts)
{
    struct engine *engine = arg;

    engine->pools.egress.counts = counts;
    control_end_count(&engine->links.control);
    engine->pools.egress.counts = nullptr;
}
