// SPDX-License-Identifier: MIT
#include "tenants.h"

#include "docker.h"
#include "docker_networks.h"

#include "common/name.h"
#include "common/span.h"

#include <netinet/in.h>
#include <stdio.h>
#include <string.h>

/* The time that a container without a health check gets to open its ports. Beside a replica that
 * serves, it can have longer. */
#define ALONE_NS   (150 * NS_PER_MS)
#define JOINING_NS NS_PER_S
/* Inspection blocks while Docker works on a container. After this long, the list counts. */
#define DETAILS_PATIENCE_NS NS_PER_S

static const struct conf_address *address_of(const struct tenants *tenants, unsigned vip)
{
    return &tenants->conf->addresses[tenants->conf->vips[vip].address_first];
}

/* Returns the pool's VIP with that address, or -1. */
static int find_vip(const struct tenants *tenants, const struct conf_address *address)
{
    for (unsigned vip = 0; vip < CONF_VIPS_MAX; vip++)
        if ((tenants->vips >> vip & 1) != 0 &&
            conf_address_equal(address_of(tenants, vip), address))
            return (int)vip;
    return -1;
}

static void note(const struct tenants *tenants, const struct container *container,
                 enum ipc_mistake_kind kind, const char *subject)
{
    if (container->state != CONTAINER_STOPPING)
        labels_add_mistake(tenants->mistakes, kind, container->labels.service, subject);
}

/* Returns true, and names the mistake, if Docker has refused the request for a fact. */
static bool is_refused(const struct tenants *tenants, const struct container *container,
                       enum container_fact fact)
{
    const long status = (long)json_integer_value(container->facts[fact]);
    char text[IPC_SUBJECT_MAX];

    if (status == 0)
        return false;
    (void)snprintf(text, sizeof(text), DOCKER_REPLIED,
                   fact == CONTAINER_IMAGE ? "/images/ID/json" : "/networks/NAME", status,
                   docker_explain_status(status));
    if (status == 401 || status == 403) /* a proxy, which refuses it for every service */
        labels_add_mistake(tenants->mistakes, IPC_MISTAKE_DOCKER, "", text);
    else
        note(tenants, container, IPC_MISTAKE_LOOKUP, text);
    return true;
}

static bool publishes(const struct container *container, int family)
{
    for (unsigned i = 0; i < container->labels.port_count; i++)
        if (networks_host_port(container, &container->labels.ports[i], family) == 0)
            return false;
    return true;
}

/* Names the ports that are not published, or the network on which none can be. */
static void note_unpublished(const struct tenants *tenants, struct container *container, int family)
{
    const char *obstacle = networks_obstacle(container);

    container->wanted |= 1U << CONTAINER_NETWORKS;
    if (obstacle != NULL)
        note(tenants, container, IPC_MISTAKE_NETWORK, obstacle);
    if (obstacle != NULL || container->facts[CONTAINER_NETWORKS] == NULL)
        return;
    for (unsigned i = 0; i < container->labels.port_count; i++) {
        const struct ipc_port *port = &container->labels.ports[i];
        char text[16];

        (void)snprintf(text, sizeof(text), "%u%s", port->target,
                       port->protocol == IPPROTO_UDP ? "/udp" : "");
        if (networks_host_port(container, port, family) == 0)
            note(tenants, container, IPC_MISTAKE_UNPUBLISHED, text);
    }
}

static bool knows_networks(const struct container *container)
{
    for (unsigned fact = CONTAINER_GATEWAY; fact <= CONTAINER_NETWORKS; fact++)
        if ((container->wanted >> fact & 1) != 0 && container->facts[fact] == NULL)
            return false;
    return true;
}

/* Returns false if the container's ports cannot be mapped on this address. */
static bool can_map(const struct tenants *tenants, struct container *container,
                    const struct conf_address *address)
{
    struct conf_address own = {.family = 0};
    char text[CONF_ADDRESS_TEXT];
    const bool has_own = networks_address(container, address->family, &own) != NULL;
    const bool is_proxied = has_own && own.family != address->family;
    /* Without a proxy, it is enough that a port is published for IPv4. */
    const bool needs_v6 =
        address->family == AF_INET6 &&
        (is_proxied || networks_host_port(container, container->labels.ports, AF_INET6) != 0);
    const int family = needs_v6 ? AF_INET6 : AF_INET;

    if (!publishes(container, family)) {
        note_unpublished(tenants, container, family);
        return false;
    }
    container->wanted |= networks_facts(container);
    if (!knows_networks(container))
        return true;
    if (!is_refused(tenants, container, CONTAINER_GATEWAY) &&
        !is_refused(tenants, container, CONTAINER_NETWORKS) && !has_own)
        note(tenants, container, IPC_MISTAKE_NETWORK, "");
    if (is_proxied)
        note(tenants, container, IPC_MISTAKE_PROXIED, conf_address_text(address, false, text));
    return has_own;
}

static void survey(struct tenants *tenants, struct container *container)
{
    const json_t *image = container->facts[CONTAINER_IMAGE];
    const struct labels *labels = &container->labels;
    struct ipc_mistakes unused = {.count = 0};
    const bool is_stopping = container->state == CONTAINER_STOPPING;

    container->wanted = 1U << CONTAINER_IMAGE;
    container->vips = 0;
    if (container->facts[CONTAINER_ENTRY] == NULL || networks_are_gone(container)) {
        container->has_served = false;
        return;
    }
    if (is_stopping && !container->has_served)
        return;
    if (image == NULL) {
        tenants->pending |= tenants->vips;
        return;
    }
    labels_read(container->facts[CONTAINER_ENTRY], image, &container->labels,
                is_stopping || !json_is_object(image) ? &unused : tenants->mistakes);
    if (is_refused(tenants, container, CONTAINER_IMAGE))
        return;
    for (unsigned i = 0; i < labels->address_count; i++) {
        const struct conf_address *address = &labels->addresses[i];
        const int vip = find_vip(tenants, address);
        char text[CONF_ADDRESS_TEXT];

        if (vip < 0)
            note(tenants, container, IPC_MISTAKE_OUTSIDE, conf_address_text(address, false, text));
        else if (labels->port_count == 0 || can_map(tenants, container, address))
            container->vips |= 1U << vip;
    }
    if (container->vips != 0)
        container->wanted |= 1U << CONTAINER_DETAILS;
}

void tenants_survey(struct tenants *tenants)
{
    for (struct container *each = tenants->containers->first; each != NULL; each = each->next)
        survey(tenants, each);
}

static bool requests(const struct container *container, unsigned vip)
{
    return (container->vips >> vip & 1) != 0;
}

static uint32_t created_s(const struct container *container)
{
    const json_int_t seconds =
        json_integer_value(json_object_get(container->facts[CONTAINER_ENTRY], "Created"));

    return seconds < 1 ? 1 : seconds > UINT32_MAX ? UINT32_MAX : (uint32_t)seconds;
}

/* Returns true if `a` is older than `b`, or `b` is NULL. The order is total. */
static bool is_older(const struct container *a, const struct container *b)
{
    if (b == NULL)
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

/* Appends the service `id`, or for 0 the oldest one that is missing, if it requests the VIP. */
static void add_tenant(const struct tenants *tenants, unsigned vip, uint32_t id,
                       struct ipc_tenants *report)
{
    const struct container *oldest = NULL;

    for (const struct container *each = tenants->containers->first; each != NULL; each = each->next)
        if (requests(each, vip) && each->state != CONTAINER_STOPPING &&
            (id == 0 || each->labels.id == id) && !is_listed(report, each->labels.id) &&
            is_older(each, oldest))
            oldest = each;
    if (oldest == NULL || report->count == IPC_TENANTS_MAX)
        return;
    struct ipc_tenant *tenant = &report->tenants[report->count++];

    memcpy(tenant->service, oldest->labels.service, sizeof(tenant->service));
    tenant->id = oldest->labels.id;
    tenant->created_s = created_s(oldest);
    set_ports(tenant, &oldest->labels);
    for (const struct container *each = tenants->containers->first; each != NULL; each = each->next)
        if (requests(each, vip) && each->labels.id == tenant->id &&
            container_state(each) <= CONTAINER_STARTING)
            tenant->is_starting = 1;
}

static bool has_passed(struct tenants *tenants, uint64_t time_ns)
{
    if (tenants->now_ns < time_ns && (tenants->next_ns == 0 || time_ns < tenants->next_ns))
        tenants->next_ns = time_ns;
    return tenants->now_ns >= time_ns;
}

/* Returns true if the container can take connections. Without a health check, it is assumed to
 * listen `settle_ns` after its start. */
static bool is_ready(struct tenants *tenants, const struct container *container, uint64_t settle_ns)
{
    if (container_state(container) > CONTAINER_RUNNING)
        return false;
    if (container->has_served)
        return true;
    /* Podman reports health only in the details. */
    if (!knows_networks(container) ||
        (container->state == CONTAINER_RUNNING && container->facts[CONTAINER_DETAILS] == NULL &&
         !has_passed(tenants, container->seen_ns + DETAILS_PATIENCE_NS))) {
        tenants->pending |= container->vips;
        return false;
    }
    return container_state(container) == CONTAINER_HEALTHY || container->started_ns == 0 ||
           has_passed(tenants, container->started_ns + settle_ns);
}

/* Returns the container whose label sets the ports: the oldest ready one of the service `id`, and
 * preferably one that already serves. Returns NULL if none is ready. */
static const struct container *find_lead(struct tenants *tenants, unsigned vip, uint32_t id)
{
    const struct container *lead = NULL;

    for (const struct container *each = tenants->containers->first; each != NULL; each = each->next)
        if (requests(each, vip) && each->labels.id == id && is_ready(tenants, each, ALONE_NS) &&
            (lead != NULL && each->has_served != lead->has_served ? each->has_served
                                                                  : is_older(each, lead)))
            lead = each;
    return lead;
}

/* Returns a container that no longer takes connections but may have open ones, or NULL. */
static const struct container *find_leaving(const struct tenants *tenants, unsigned vip)
{
    const struct container *newest = tenants->containers->first;

    while (newest != NULL && !(requests(newest, vip) && newest->has_served))
        newest = newest->next;
    return newest;
}

static void add_replica(struct ipc_mapping *mapping, const struct container *container,
                        bool is_stopping)
{
    struct ipc_replica *replica = &mapping->replicas[mapping->replica_count];
    const int family = mapping->address.family;

    if (mapping->kind != IPC_MAPPING_PORTS || mapping->replica_count == IPC_REPLICAS_MAX)
        return;
    const char *endpoint = networks_address(container, family, &replica->address);

    if (endpoint == NULL)
        return;
    mapping->replica_count++;
    replica->id = (uint64_t)name_id(container->id) << 32 | name_id(endpoint);
    replica->is_stopping = is_stopping;
    for (unsigned i = 0; i < mapping->port_count; i++)
        replica->host_ports[i] = networks_host_port(container, &mapping->ports[i], family);
}

static bool is_replica(const struct container *container, const struct container *lead)
{
    return container->labels.id == lead->labels.id &&
           memcmp(container->labels.ports, lead->labels.ports, sizeof(lead->labels.ports)) == 0;
}

/* Maps the ports of `lead` to all containers that have the same ones. They all stop taking
 * connections unless the service `is_serving`. */
static void map(struct tenants *tenants, const struct container *lead, bool is_serving,
                struct ipc_mapping *ret)
{
    const unsigned vip = (unsigned)find_vip(tenants, &ret->address);

    if (lead->labels.port_count > 0)
        ret->kind = IPC_MAPPING_PORTS;
    else if (is_serving)
        ret->kind = IPC_MAPPING_PLAIN;
    ret->service = lead->labels.id;
    ret->port_count = lead->labels.port_count;
    memcpy(ret->ports, lead->labels.ports, sizeof(ret->ports));
    /* Those that serve come first, as the number of replicas is limited. */
    for (struct container *each = tenants->containers->first; each != NULL; each = each->next) {
        if (is_serving && requests(each, vip) && is_replica(each, lead) &&
            (each == lead || is_ready(tenants, each, JOINING_NS))) {
            each->has_served = true;
            add_replica(ret, each, false);
        }
    }
    for (const struct container *each = tenants->containers->first; each != NULL; each = each->next)
        if (requests(each, vip) && is_replica(each, lead) && each->has_served &&
            !(is_serving && is_ready(tenants, each, JOINING_NS)))
            add_replica(ret, each, true);
}

void tenants_derive(struct tenants *tenants, unsigned vip, const uint32_t preferred[static 2],
                    struct tenancy *ret)
{
    struct ipc_tenant *first = &ret->report.tenants[0];

    memset(ret, 0, sizeof(*ret));
    ret->report.type = IPC_POOL_TENANTS;
    ipc_text_set(ret->report.vip, sizeof(ret->report.vip), tenants->conf->vips[vip].name);
    ret->mapping.address = *address_of(tenants, vip);
    for (unsigned i = 0; i < 2; i++)
        if (preferred[i] != 0)
            add_tenant(tenants, vip, preferred[i], &ret->report);
    for (unsigned i = 0; i < IPC_TENANTS_MAX; i++)
        add_tenant(tenants, vip, 0, &ret->report);
    const struct container *lead = find_lead(tenants, vip, first->id);

    if (lead != NULL) {
        first->is_ready = 1;
        first->is_starting = container_state(lead) == CONTAINER_RUNNING && lead->started_ns != 0 &&
                             !has_passed(tenants, lead->started_ns + JOINING_NS);
        set_ports(first, &lead->labels);
    } else {
        lead = find_leaving(tenants, vip);
    }
    if (lead != NULL)
        map(tenants, lead, first->is_ready != 0, &ret->mapping);
}
