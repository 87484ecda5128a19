// SPDX-License-Identifier: MIT
#include "pools/tenants.h"

#include "docker/docker_networks.h"

#include "common/name.h"
#include "conf/routed.h"

#include <stdio.h>
#include <string.h>

#define EACH_CONTAINER(each, survey, vip)                                            \
    for (struct container * (each) = (survey)->containers->first; (each) != nullptr; \
         (each) = (each)->next)                                                      \
        if (((each)->vips >> (vip) & 1) != 0)

static uint32_t created_s(const struct container *container)
{
    const json_int_t seconds =
        json_integer_value(json_object_get(container->facts[CONTAINER_ENTRY], "Created"));

    return seconds < 1 ? 1 : seconds > UINT32_MAX ? UINT32_MAX : (uint32_t)seconds;
}

/* Returns true if `a` is older than `b`, or `b` is nullptr. The order is total. */
static bool is_older(const struct container *a, const struct container *b)
{
    if (b == nullptr)
        return true;
    if (created_s(a) != created_s(b))
        return created_s(a) < created_s(b);
    return a->started_ns != b->started_ns ? a->started_ns < b->started_ns
                                          : strcmp(a->id, b->id) < 0;
}

static bool is_listed(const struct ipc_tenants *report, uint32_t id)
{
    for (unsigned i = 0; i < report->count; i++)
        if (report->tenants[i].id == id)
            return true;
    return false;
}

static void set_ports(struct ipc_tenant *tenant, const struct labels *labels)
{
    tenant->port_count = labels->port_count;
    memcpy(tenant->ports, labels->ports, sizeof(tenant->ports));
}

/* Returns true if the container has had its stop signal, and is finishing its connections. */
static bool is_finishing(const struct container *container)
{
    return container->state == CONTAINER_STOPPING && container->has_served;
}

static bool has_finishing(const struct survey *survey, unsigned vip)
{
    EACH_CONTAINER (each, survey, vip)
        if (is_finishing(each))
            return true;
    return false;
}

/* Returns true if a finishing container listened on TCP, and its successors do not listen yet.
 * A successor's grade does not reveal this if the successor also has a UDP port. */
static bool awaits_listener(const struct survey *survey, unsigned vip, uint32_t service)
{
    bool has_listened = false;

    EACH_CONTAINER (each, survey, vip) {
        if (each->labels.id != service)
            continue;
        if (is_finishing(each))
            has_listened |= each->probed.outcome == PROBE_ACCEPTED;
        else if (each->grade != TENANT_DOWN && each->probed.outcome != PROBE_REFUSED)
            return false;
    }
    return has_listened && survey->conf->vips[vip].fail_open;
}

/* Returns the container's grade for this address. Without fail_open a degraded container cannot
 * serve at all, which would be too much for one that works after a crash loop. */
static enum tenant_health grade_of(const struct survey *survey, unsigned vip,
                                   const struct container *container)
{
    const bool fails_open = survey->conf->vips[vip].fail_open;

    if (container->grade < TENANT_DEGRADED)
        return container->is_crashing && fails_open ? TENANT_DEGRADED : container->grade;
    return fails_open ? container->grade : TENANT_DOWN;
}

/* Returns a negative number if the container is better than the tenant's best, and 0 if it is as
 * good. The election compares nodes in the same way [SPEC R139]. */
static int compare_to_best(const struct survey *survey, unsigned vip,
                           const struct container *container, const struct ipc_tenant *tenant)
{
    const int order = (int)grade_of(survey, vip, container) - tenant->health;

    return order != 0 ? order : container->shortfall - tenant->shortfall;
}

/* Untested ports are no evidence, so such a container is as good as the best tested one. */
static bool is_among_best(const struct survey *survey, unsigned vip,
                          const struct container *container, const struct ipc_tenant *tenant)
{
    if (container->shortfall == SHORTFALL_UNTESTED)
        return grade_of(survey, vip, container) == tenant->health;
    return compare_to_best(survey, vip, container, tenant) == 0;
}

/* Appends a tenant that is down. The report must have room. */
static struct ipc_tenant *append_tenant(struct ipc_tenants *report, const struct labels *labels)
{
    struct ipc_tenant *tenant = &report->tenants[report->count++];

    memcpy(tenant->service, labels->service, sizeof(tenant->service));
    tenant->id = labels->id;
    tenant->is_of_swarm = labels->is_of_swarm;
    tenant->health = TENANT_DOWN;
    tenant->egress = labels->wants_egress ? IPC_EGRESS_WANTED : IPC_EGRESS_OFF;
    set_ports(tenant, labels);
    return tenant;
}

/* Appends the service `id`, or for 0 the oldest one that is missing. Returns false if none is. */
static bool add_tenant(const struct survey *survey, unsigned vip, uint32_t id,
                       struct ipc_tenants *report)
{
    const struct container *oldest = nullptr;

    EACH_CONTAINER (each, survey, vip)
        if (!is_finishing(each) && (id == 0 || each->labels.id == id) &&
            !is_listed(report, each->labels.id) && is_older(each, oldest))
            oldest = each;
    if (oldest == nullptr || report->count == TENANTS_MAX)
        return false;
    struct ipc_tenant *tenant = append_tenant(report, &oldest->labels);

    tenant->created_s = created_s(oldest);
    EACH_CONTAINER (each, survey, vip) {
        if (each->labels.id != tenant->id || (each->is_refused && report->count > 1))
            continue;
        if (compare_to_best(survey, vip, each, tenant) < 0) {
            tenant->health = grade_of(survey, vip, each);
            tenant->shortfall = each->shortfall;
        }
        tenant->is_starting |= each->is_starting;
    }
    if ((tenant->health == TENANT_REFUSING && has_finishing(survey, vip)) ||
        awaits_listener(survey, vip, tenant->id))
        tenant->health = TENANT_DOWN; /* a container that is stopping may well still serve */
    tenant->is_starting &= tenant->health >= TENANT_DEGRADED;
    return true;
}

/* Keeps an address whose last container has failed from looking free. */
static void add_missed_tenant(const struct survey *survey, unsigned vip, struct ipc_tenants *report)
{
    const struct endings *endings = &survey->containers->endings;

    for (unsigned i = 0; i < endings->count && report->count == 0; i++)
        if ((endings->services[i].vips >> vip & 1) != 0)
            (void)append_tenant(report, &endings->services[i].labels);
}

/* Returns the container whose label sets the ports: the oldest of the tenant's best ones, and
 * preferably one that already serves. Returns nullptr if the tenant is down. */
static const struct container *find_port_source(const struct survey *survey, unsigned vip,
                                                const struct ipc_tenant *tenant)
{
    const struct container *lead = nullptr;

    EACH_CONTAINER (each, survey, vip)
        if (each->labels.id == tenant->id && tenant->health != TENANT_DOWN &&
            is_among_best(survey, vip, each, tenant) &&
            (lead != nullptr && each->has_served != lead->has_served ? each->has_served
                                                                     : is_older(each, lead)))
            lead = each;
    return lead;
}

/* Returns a container that is down but may have open connections, or nullptr. */
static const struct container *find_stopping(const struct survey *survey, unsigned vip)
{
    EACH_CONTAINER (each, survey, vip)
        if (each->has_served)
            return each;
    return nullptr;
}

static uint64_t run_id(const struct container *container, const char *endpoint)
{
    return (uint64_t)name_id(container->id) << 32 | name_id(endpoint);
}

/* Podman only reserves its host ports, so it has no docker-proxy to send clients to. */
static void add_replica(const struct survey *survey, struct ipc_mapping *mapping,
                        const struct container *container, bool is_stopping)
{
    struct ipc_replica *replica = &mapping->replicas[mapping->replica_count];
    const int family = mapping->address.family;
    char limit[8];

    if (mapping->replica_count == IPC_REPLICAS_MAX && !is_stopping) {
        (void)snprintf(limit, sizeof(limit), "%d", IPC_REPLICAS_MAX);
        labels_add_mistake(survey->mistakes, IPC_MISTAKE_MANY_REPLICAS, container->labels.service,
                           limit);
    }
    if (mapping->kind != IPC_MAPPING_PORTS || mapping->replica_count == IPC_REPLICAS_MAX)
        return;
    const char *endpoint = networks_address(container, family, &replica->address);

    if (endpoint == nullptr)
        return;
    mapping->replica_count++;
    replica->id = run_id(container, endpoint);
    replica->is_stopping = is_stopping;
    for (unsigned i = 0; i < mapping->port_count && !survey->is_podman; i++)
        replica->host_ports[i] = networks_host_port(container, &mapping->ports[i], family);
}

static bool is_replica(const struct container *container, const struct container *lead)
{
    return container->labels.id == lead->labels.id &&
           memcmp(container->labels.ports, lead->labels.ports, sizeof(lead->labels.ports)) == 0;
}

/* Maps the ports of `lead` to all containers that have the same ones. New connections go to those
 * that are as good as `lead`. For lack of any, they go to one that is finishing, as they would on
 * its published port. */
static void build_mapping(const struct survey *survey, unsigned vip, const struct container *lead,
                          struct tenancy *ret)
{
    struct ipc_mapping *mapping = &ret->mapping;
    const bool is_ready = ret->report.tenants[0].is_ready != 0;

    if (lead->labels.port_count > 0)
        mapping->kind = IPC_MAPPING_PORTS;
    else if (is_ready || is_finishing(lead))
        mapping->kind = IPC_MAPPING_PLAIN;
    mapping->service = lead->labels.id;
    mapping->port_count = lead->labels.port_count;
    memcpy(mapping->ports, lead->labels.ports, sizeof(mapping->ports));
    /* Those that serve come first, as the number of replicas is limited. */
    for (unsigned is_stopping = 0; is_stopping < 2; is_stopping++) {
        EACH_CONTAINER (each, survey, vip) {
            const bool serves = is_ready ? is_among_best(survey, vip, each, &ret->report.tenants[0])
                                         : is_finishing(each);

            if (!is_replica(each, lead) || serves == is_stopping || !(serves || each->has_served))
                continue;
            each->has_served = true;
            if (serves && !is_ready && each->stopping > ret->report.stopping)
                ret->report.stopping = each->stopping;
            add_replica(survey, mapping, each, !serves);
        }
    }
}

/* Returns true if the container asks to connect out from the VIP. A container that has never served
 * stops requesting the address at its stop signal. It keeps its egress until it exits, because it
 * may still have to reach its partners. */
static bool wants_egress(const struct container *container, unsigned vip)
{
    const uint32_t kept = container->state == CONTAINER_STOPPING ? container->egress_vips : 0;

    return container->labels.wants_egress && container->labels.port_count > 0 &&
           ((container->vips | kept) >> vip & 1) != 0 && !container->has_exited;
}

/* Returns false, and reports the mistake, if the container cannot connect out from the VIP. No
 * mistake is reported for a container that has a pool address of each family but can send in only
 * one, because the other address covers all its traffic. */
static bool can_send(const struct survey *survey, unsigned vip, const struct labels *labels,
                     uint8_t own_family)
{
    const struct conf_vip *section = &survey->conf->vips[vip];
    const bool has_family = own_family == conf_first_address(survey->conf, vip)->family;

    if (conf_is_routed(section->interface)) {
        labels_add_mistake(survey->mistakes, IPC_MISTAKE_EGRESS_ROUTED, labels->service,
                           section->name);
        return false;
    }
    if (!has_family && labels->address_count == 1)
        labels_add_mistake(survey->mistakes, IPC_MISTAKE_EGRESS_FAMILY, labels->service,
                           section->name);
    return has_family;
}

/* Returns true if another container now gets this one's clients, and so needs its UDP ports. */
static bool is_replaced(const struct survey *survey, unsigned vip,
                        const struct container *container, const struct ipc_tenant *tenant)
{
    return tenant->is_ready != 0 &&
           (container->state == CONTAINER_STOPPING ||
            (container->has_served && !is_among_best(survey, vip, container, tenant)));
}

/* Grants egress to the running containers of the mapped service, healthy or not: a health check may
 * need the partner. The number of senders is limited, so containers that have served come first. */
static void add_senders(const struct survey *survey, unsigned vip, bool have_served,
                        struct tenancy *ret)
{
    struct ipc_mapping *mapping = &ret->mapping;

    for (struct container *each = survey->containers->first; each != nullptr; each = each->next) {
        struct ipc_sender sender = {.state = IPC_SENDER_RUNNING};

        if (each->labels.id != mapping->service || each->has_served != have_served ||
            !wants_egress(each, vip) || mapping->sender_count == IPC_SENDERS_MAX)
            continue;
        const char *endpoint = networks_address(each, mapping->address.family, &sender.address);

        if (endpoint == nullptr || !can_send(survey, vip, &each->labels, sender.address.family))
            continue;
        sender.id = run_id(each, endpoint);
        if (is_replaced(survey, vip, each, &ret->report.tenants[0]))
            sender.state = IPC_SENDER_REPLACED;
        else if (each->state == CONTAINER_PAUSED)
            sender.state = IPC_SENDER_PAUSED;
        each->egress_vips |= 1U << vip;
        mapping->senders[mapping->sender_count++] = sender;
    }
}

void tenants_derive(const struct survey *survey, unsigned vip, uint32_t chosen, struct tenancy *ret)
{
    struct ipc_tenant *first = &ret->report.tenants[0];

    memset(ret, 0, sizeof(*ret));
    ret->report.type = IPC_POOL_TENANTS;
    ipc_text_set(ret->report.vip, sizeof(ret->report.vip), survey->conf->vips[vip].name);
    ret->mapping.address = *conf_first_address(survey->conf, vip);
    (void)add_tenant(survey, vip, chosen, &ret->report);
    while (add_tenant(survey, vip, 0, &ret->report)) {
    }
    add_missed_tenant(survey, vip, &ret->report);
    const struct container *lead = find_port_source(survey, vip, first);

    if (lead != nullptr) {
        first->is_ready = 1;
        set_ports(first, &lead->labels);
    } else {
        lead = find_stopping(survey, vip);
    }
    if (lead != nullptr)
        build_mapping(survey, vip, lead, ret);
    if (ret->mapping.kind == IPC_MAPPING_PORTS) {
        add_senders(survey, vip, true, ret);
        add_senders(survey, vip, false, ret);
    }
    if (ret->mapping.sender_count > 0 && first->id == ret->mapping.service)
        first->egress =
            lead != nullptr && lead->labels.wants_egress ? IPC_EGRESS_READY : IPC_EGRESS_WANTED;
}

void tenants_note_refusal(const struct survey *survey, unsigned vip, uint32_t id, bool is_refused)
{
    EACH_CONTAINER (each, survey, vip)
        if (each->labels.id == id)
            each->is_refused = is_refused;
}
