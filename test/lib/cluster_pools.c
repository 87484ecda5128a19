// SPDX-License-Identifier: MIT
#include "cluster_private.h"

bool cluster_is_pooled(const struct cluster *cluster, uint8_t vip)
{
    return (cluster->config.pooled >> vip & 1) != 0;
}

enum container cluster_container(const struct cluster *cluster, uint8_t node, uint8_t vip,
                                 uint32_t service)
{
    return cluster->hosts[node].containers[vip].states[service];
}

/* As tenants_derive() of the checker: the first tenant stays, or else the oldest becomes it. */
uint32_t cluster_first_tenant(const struct cluster *cluster, uint8_t node, uint8_t vip)
{
    const struct containers *containers = &cluster->hosts[node].containers[vip];
    uint32_t oldest = ID_NONE;
    if (containers->states[containers->first] != CONTAINER_GONE) {
        return containers->first;
    }
    for (uint32_t service = 1; service <= CLUSTER_SERVICES; service++) {
        if (containers->states[service] != CONTAINER_GONE &&
            (oldest == ID_NONE || containers->created_s[service] < containers->created_s[oldest])) {
            oldest = service;
        }
    }
    return oldest;
}

void cluster_set_container(struct cluster *cluster, uint8_t node, uint8_t vip, uint32_t service,
                           enum container state)
{
    struct containers *containers = &cluster->hosts[node].containers[vip];
    cluster_observe(cluster);
    if (containers->states[service] == CONTAINER_GONE) {
        containers->created_s[service] = (uint32_t)(cluster->now_ns / NS_PER_S);
    }
    containers->states[service] = state;
    containers->first = cluster_first_tenant(cluster, node, vip);
    cluster_deliver(cluster, node, (struct event){.type = EVENT_TENANTS}, nullptr);
}

void cluster_survey_containers(struct cluster *cluster, uint8_t node)
{
    if (cluster->config.pooled != 0) {
        cluster_deliver(cluster, node, (struct event){.type = EVENT_TENANTS}, nullptr);
    }
}

static void append(struct tenants *tenants, const struct containers *containers, uint32_t service)
{
    static const uint8_t health[] = {[CONTAINER_UNHEALTHY] = TENANT_DOWN,
                                     [CONTAINER_REFUSING] = TENANT_REFUSING,
                                     [CONTAINER_DEGRADED] = TENANT_DEGRADED,
                                     [CONTAINER_PARTIAL] = TENANT_HEALTHY,
                                     [CONTAINER_HEALTHY] = TENANT_HEALTHY};
    tenants->health[tenants->count] = health[containers->states[service]];
    tenants->services[tenants->count++] = service;
}

static struct tenants list_tenants(const struct containers *containers)
{
    const enum container first = containers->states[containers->first];
    struct tenants ret = {.is_ready = first >= CONTAINER_REFUSING,
                          .shortfall = first == CONTAINER_REFUSING ? SHORTFALL_REFUSING
                                                                   : first == CONTAINER_PARTIAL,
                          .created_s = containers->created_s[containers->first]};
    if (first != CONTAINER_GONE) {
        append(&ret, containers, containers->first);
    }
    for (uint32_t service = 1; service <= CLUSTER_SERVICES; service++) {
        if (service != containers->first && containers->states[service] != CONTAINER_GONE) {
            append(&ret, containers, service);
        }
    }
    return ret;
}

void cluster_report_tenants(struct cluster *cluster, uint8_t node, struct event *event)
{
    const struct host *host = &cluster->hosts[node];
    memset(cluster->tenants, 0, sizeof cluster->tenants);
    for (uint8_t vip = 0; vip < cluster->config.vip_count; vip++) {
        if (cluster_is_pooled(cluster, vip) && cluster_is_candidate(cluster, node, vip)) {
            cluster->tenants[host->places.vip_at[vip]] = list_tenants(&host->containers[vip]);
        }
    }
    event->tenants.vips = cluster->tenants;
}

void cluster_map_incumbents(struct cluster *cluster, uint8_t node)
{
    struct host *host = &cluster->hosts[node];
    for (uint32_t left = cluster->config.pooled; left != 0; left &= left - 1) {
        uint8_t vip = (uint8_t)__builtin_ctz(left);
        struct containers *containers = &host->containers[vip];
        if (!cluster_is_candidate(cluster, node, vip)) {
            continue;
        }
        uint32_t chosen = core_view_tenancy(host->core, host->places.vip_at[vip]).chosen;
        if (chosen != containers->first && containers->states[chosen] != CONTAINER_GONE) {
            containers->first = chosen;
            cluster_tell_frame(cluster, node, (struct event){.type = EVENT_TENANTS});
        }
    }
}
