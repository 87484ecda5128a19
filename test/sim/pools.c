// SPDX-License-Identifier: MIT
/* pools: containers that request pool addresses start, stop, move and change their health. */
#include "swarm_private.h"

/* No fault uses this service, so no node can remember it as an incumbent [SPEC R138]. */
#define NEWCOMER CLUSTER_SERVICES

static void set(struct swarm *swarm, uint8_t node, uint8_t vip, uint32_t service,
                enum container state)
{
    static const char *const words[] = {[CONTAINER_GONE] = "gone",
                                        [CONTAINER_UNHEALTHY] = "unhealthy",
                                        [CONTAINER_REFUSING] = "refusing every port",
                                        [CONTAINER_DEGRADED] = "degraded",
                                        [CONTAINER_PARTIAL] = "refusing one port",
                                        [CONTAINER_HEALTHY] = "healthy"};
    journal_say(swarm->judge.journal, cluster_now(swarm->cluster),
                "%s: the container of service %u for vip%u is %s",
                cluster_node_name(swarm->cluster, node), service, vip, words[state]);
    judge_container(&swarm->judge, vip);
    cluster_set_container(swarm->cluster, node, vip, service, state);
}

static uint8_t draw_address(struct swarm *swarm)
{
    uint8_t vip = 0;
    do {
        vip = (uint8_t)draw(swarm, cluster_vip_count(swarm->cluster));
    } while (!cluster_is_pooled(swarm->cluster, vip));
    return vip;
}

static enum container draw_ready(struct swarm *swarm)
{
    static const enum container flawed[] = {CONTAINER_REFUSING, CONTAINER_DEGRADED,
                                            CONTAINER_DEGRADED, CONTAINER_PARTIAL,
                                            CONTAINER_PARTIAL};
    const uint64_t count = sizeof flawed / sizeof flawed[0];
    const uint64_t index = draw(swarm, 2 * count);
    return index < count ? flawed[index] : CONTAINER_HEALTHY;
}

/* An update either stops the old container first, or starts the new one first. */
static void move(struct swarm *swarm, uint8_t from, uint8_t to, uint8_t vip, uint32_t service)
{
    bool stops_first = chance(swarm, 50);
    enum container ready = draw_ready(swarm);
    set(swarm, stops_first ? from : to, vip, service, stops_first ? CONTAINER_GONE : ready);
    cluster_run(swarm->cluster, draw(swarm, chance(swarm, 50) ? MS(2) : MS(3000)));
    set(swarm, stops_first ? to : from, vip, service, stops_first ? ready : CONTAINER_GONE);
}

/* A global service starts or stops on all nodes at about the same time. */
static void set_everywhere(struct swarm *swarm, uint8_t vip, uint32_t service)
{
    enum container state = chance(swarm, 40) ? CONTAINER_GONE : draw_ready(swarm);
    for (uint8_t node = 0; node < cluster_node_count(swarm->cluster); node++) {
        set(swarm, node, vip, service, state);
        cluster_run(swarm->cluster, draw(swarm, MS(1)));
    }
}

void swarm_container(struct swarm *swarm, uint8_t node, uint8_t other)
{
    uint8_t vip = draw_address(swarm);
    uint32_t service = 1 + (uint32_t)draw(swarm, swarm->services);
    uint64_t holders = swarm->judge.vips[vip].holders;
    if (holders != 0 && chance(swarm, 50)) {
        node = (uint8_t)__builtin_ctzll(holders);
    }
    switch (draw(swarm, 6)) {
    case 0:
    case 1:
        move(swarm, node, other, vip, service);
        break;
    case 2:
        set_everywhere(swarm, vip, service);
        break;
    default:
        set(swarm, node, vip, service, (enum container)draw(swarm, CONTAINER_HEALTHY + 1));
        break;
    }
}

void swarm_deploy(struct swarm *swarm, uint8_t node, uint8_t vip)
{
    if (cluster_is_pooled(swarm->cluster, vip) && !oracle_works(&swarm->judge, node, vip)) {
        const uint32_t service = cluster_first_tenant(swarm->cluster, node, vip);
        set(swarm, node, vip, service == ID_NONE ? 1 : service, CONTAINER_HEALTHY);
    }
}

void swarm_first_containers(struct swarm *swarm, uint8_t node)
{
    for (uint8_t vip = 0; vip < cluster_vip_count(swarm->cluster); vip++) {
        if (cluster_is_pooled(swarm->cluster, vip) && chance(swarm, 50)) {
            set(swarm, node, vip, 1 + (uint32_t)draw(swarm, swarm->services), CONTAINER_HEALTHY);
        }
    }
}

void swarm_newcomer(struct swarm *swarm)
{
    struct judge *judge = &swarm->judge;
    if (swarm->services == 0 || judge->broken != RULE_NONE) {
        return;
    }
    uint8_t vip = draw_address(swarm);
    uint8_t node = (uint8_t)draw(swarm, cluster_node_count(swarm->cluster));
    if (judge->vips[vip].holders == 0 || oracle_is_contested(judge, vip)) {
        return; /* a service that makes way for another is no incumbent [SPEC R138] */
    }
    uint8_t holder = (uint8_t)__builtin_ctzll(judge->vips[vip].holders);
    if (cluster_container(swarm->cluster, holder, vip,
                          cluster_first_tenant(swarm->cluster, holder, vip)) != CONTAINER_HEALTHY) {
        return; /* it would yield [SPEC R131] */
    }
    judge_moves_begin(judge);
    set(swarm, node, vip, NEWCOMER, CONTAINER_HEALTHY);
    cluster_run(swarm->cluster, judge_convergence_ns(judge));
    if (judge->vips[vip].moves != 0 || judge->vips[vip].holders == 0) {
        judge_break(judge, RULE_INCUMBENT, node, vip);
    }
    set(swarm, node, vip, NEWCOMER, CONTAINER_GONE);
}
