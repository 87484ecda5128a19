// SPDX-License-Identifier: MIT
#include "pools/survey.h"

#include "docker/docker.h"
#include "docker/docker_networks.h"
#include "docker/docker_ports.h"

#include "common/bits.h"
#include "text/buffer.h"

#include <netinet/in.h>
#include <stdio.h>
#include <string.h>

/* A container that refuses connections for this long is no longer just starting. */
#define LISTEN_GRACE_NS (10 * NS_PER_S)
/* Inspection blocks while Docker works on a container. After this long, the list counts. */
#define DETAILS_WAIT_NS NS_PER_S
/* A firewall may drop the probes. After this long, a passing health check counts without them. */
#define PROBE_WAIT_NS (250 * NS_PER_MS)

bool survey_has_reached(struct survey *survey, uint64_t time_ns)
{
    if (survey->now_ns < time_ns && (survey->next_ns == 0 || time_ns < survey->next_ns))
        survey->next_ns = time_ns;
    return survey->now_ns >= time_ns;
}

static void add_mistake(const struct survey *survey, const struct container *container,
                        enum ipc_mistake_kind kind, const char *subject)
{
    if (container->state != CONTAINER_STOPPING)
        labels_add_mistake(survey->mistakes, kind, container->labels.service, subject);
}

/* Returns true, and names the mistake, if Docker has refused the request for a fact. */
static bool is_refused(const struct survey *survey, const struct container *container,
                       enum container_fact fact)
{
    const long status = (long)json_integer_value(container->facts[fact]);
    char text[IPC_SUBJECT_MAX];

    if (status == 0)
        return false;
    (void)snprintf(text, sizeof(text), DOCKER_STATUS_TEXT, container_fact_name(fact), status,
                   docker_explain_status(status));
    if (status == 401 || status == 403) /* a proxy, which refuses it for every service */
        labels_add_mistake(survey->mistakes, IPC_MISTAKE_DOCKER, "", text);
    else
        add_mistake(survey, container, IPC_MISTAKE_LOOKUP, text);
    return true;
}

/* --- the addresses --- */

static bool publishes_all_ports(const struct container *container)
{
    for (unsigned i = 0; i < container->labels.port_count; i++)
        if (networks_find_port(container, &container->labels.ports[i], false) == 0)
            return false;
    return true;
}

/* Names the ports that are not published, or the network on which none can be. */
static void note_unpublished(const struct survey *survey, struct container *container)
{
    const char *obstacle = networks_unsupported_kind(container);

    container->wanted_facts |= 1U << CONTAINER_NETWORKS;
    if (obstacle != nullptr)
        add_mistake(survey, container, IPC_MISTAKE_NETWORK, obstacle);
    if (obstacle != nullptr || container->facts[CONTAINER_NETWORKS] == nullptr)
        return;
    for (unsigned i = 0; i < container->labels.port_count; i++) {
        const struct ipc_port *port = &container->labels.ports[i];
        const uint16_t meant = networks_find_port(container, port, true);
        const char *protocol = port->protocol == IPPROTO_UDP ? "/udp" : "";
        char text[16];

        if (meant != 0)
            (void)snprintf(text, sizeof(text), "%hu:%hu%s", port->port, meant, protocol);
        else
            (void)snprintf(text, sizeof(text), "%hu%s", port->target, protocol);
        if (networks_find_port(container, port, false) == 0)
            add_mistake(survey, container, IPC_MISTAKE_UNPUBLISHED, text);
    }
}

static bool knows_networks(const struct container *container)
{
    const unsigned needed = container->wanted_facts & networks_needed_facts(container);

    for (unsigned fact = CONTAINER_GATEWAY; fact <= CONTAINER_NETWORKS; fact++)
        if ((needed >> fact & 1) != 0 && container->facts[fact] == nullptr)
            return false;
    return true;
}

/* Returns false if the container's ports cannot be mapped on this address. */
static bool can_map(const struct survey *survey, struct container *container,
                    const struct conf_address *address)
{
    struct conf_address own = {.family = 0};
    const bool has_own = networks_address(container, address->family, &own) != nullptr;
    const char *bypass = networks_bypass_driver(container, address);

    if (!publishes_all_ports(container)) {
        note_unpublished(survey, container);
        return false;
    }
    container->wanted_facts |= networks_needed_facts(container);
    if (!knows_networks(container))
        return true;
    if (!is_refused(survey, container, CONTAINER_GATEWAY) &&
        !is_refused(survey, container, CONTAINER_NETWORKS) && !has_own)
        add_mistake(survey, container, IPC_MISTAKE_NETWORK, "");
    if (has_own && own.family != address->family && !survey->is_podman)
        add_mistake(survey, container, IPC_MISTAKE_PROXIED, CONF_ADDRESS_STRING(address));
    if (has_own && bypass != nullptr)
        add_mistake(survey, container, IPC_MISTAKE_BYPASS, bypass);
    return has_own;
}

/* Suggests the label for a container that clients cannot reach on a plain address. */
static void check_unmapped(const struct survey *survey, struct container *container,
                           const struct conf_address *address)
{
    struct ipc_port ports[IPC_PORTS_MAX];
    unsigned count = networks_list_ports(container, false, ports);
    char text[IPC_SUBJECT_MAX] = "";

    if (count > 0)
        container->wanted_facts |= networks_needed_facts(container); /* for the probe */
    if (networks_reachable_unmapped(container, address))
        return;
    if (json_object_size(container_networks(container)) > 1) {
        container->wanted_facts |= 1U << CONTAINER_NETWORKS; /* one may be the routing mesh */
        if (container->facts[CONTAINER_NETWORKS] == nullptr)
            return;
    }
    count = count > 0 ? count : networks_list_ports(container, true, ports);
    for (unsigned i = 0; i < count && strlen(text) + sizeof(",65535/udp") < sizeof(text); i++)
        buffer_append(text, sizeof(text), "%s%hu%s", buffer_separator(text, ","), ports[i].port,
                      ports[i].protocol == IPPROTO_UDP ? "/udp" : "");
    if (container->facts[CONTAINER_DETAILS] != nullptr)
        add_mistake(survey, container, IPC_MISTAKE_NO_PORTS, text);
}

/* A container that has crashed still requests its address, because Docker may restart it. So does
 * one without networks: Docker 28 removes them before it reports the crash. */
static void find_vips(struct survey *survey, struct container *container)
{
    const json_t *image = container->facts[CONTAINER_IMAGE];
    const struct labels *labels = &container->labels;
    struct ipc_mistakes unused = {.count = 0};
    const bool is_stopping = container->state == CONTAINER_STOPPING;
    const bool is_gone =
        container->facts[CONTAINER_ENTRY] == nullptr || networks_are_gone(container);

    container->has_served = container->has_served && !is_gone;
    /* Lingering would make each round of a loop of unhealthy tasks look like a recovery. */
    if (container->is_condemned && container->is_crashing) {
        container->has_served = false;
        container->has_crashed = true;
    }
    if (container->facts[CONTAINER_ENTRY] == nullptr ||
        (is_stopping && !container->has_served && !container->has_crashed))
        return;
    if (image == nullptr) {
        survey->pending |= survey->vips;
        return;
    }
    labels_read(container->facts[CONTAINER_ENTRY], image, &container->labels,
                is_stopping || !json_is_object(image) ? &unused : survey->mistakes);
    if (is_refused(survey, container, CONTAINER_IMAGE))
        return;
    for (unsigned i = 0; i < labels->address_count; i++) {
        const struct conf_address *address = &labels->addresses[i];
        const unsigned vip = conf_vip_among(survey->conf, survey->vips, address);
        const bool is_down = is_gone || (is_stopping && !container->has_served);

        if (vip == VIPS_MAX)
            add_mistake(survey, container, IPC_MISTAKE_OUTSIDE, CONF_ADDRESS_STRING(address));
        else if (is_down || labels->port_count == 0 || can_map(survey, container, address))
            container->vips |= 1U << vip;
        if (vip != VIPS_MAX && !is_down && labels->port_count == 0)
            check_unmapped(survey, container, address);
    }
    if (container->vips != 0)
        container->wanted_facts |= 1U << CONTAINER_DETAILS;
}

/* --- the health --- */

/* A container that has served keeps its last result while a new probe is pending. */
static void probe_ports(const struct survey *survey, struct container *container,
                        const struct probe_target *target)
{
    const struct probe_result result = survey->probe(survey->probes, target);

    if (result.outcome != PROBE_PENDING || !container->has_served)
        container->probed = result;
}

/* Returns true if the port is one of three or more with consecutive numbers. */
static bool is_in_range(const struct probe_target *target, int port)
{
    for (int first = port - 2; first <= port; first++)
        if (ports_contain(target, first) && ports_contain(target, first + 1) &&
            ports_contain(target, first + 2))
            return true;
    return false;
}

/* Names the first port that refuses connections. A server that works may open the ports of a range
 * only on demand, as for passive FTP. */
static void note_closed_port(const struct survey *survey, const struct container *container,
                             const struct probe_target *target)
{
    char text[8];

    EACH_BIT (i, container->probed.refused) {
        if (container->probed.outcome != PROBE_ACCEPTED || !is_in_range(target, target->ports[i])) {
            (void)snprintf(text, sizeof(text), "%hu", target->ports[i]);
            add_mistake(survey, container, IPC_MISTAKE_CLOSED, text);
            return;
        }
    }
}

/* Podman reports health only in the details. */
static bool awaits_facts(struct survey *survey, const struct container *container)
{
    return !knows_networks(container) ||
           (container->state == CONTAINER_RUNNING &&
            container->facts[CONTAINER_DETAILS] == nullptr &&
            !survey_has_reached(survey, container->seen_ns + DETAILS_WAIT_NS));
}

static bool awaits_probe(struct survey *survey, const struct container *container)
{
    const uint64_t since_ns = span_max(container->seen_ns, container->event_ns);

    return container->probed.outcome == PROBE_PENDING &&
           (container_state(container) != CONTAINER_HEALTHY ||
            !survey_has_reached(survey, since_ns + PROBE_WAIT_NS));
}

static bool is_past_start(struct survey *survey, const struct container *container)
{
    return container_state(container) != CONTAINER_STARTING &&
           survey_has_reached(survey, container->seen_ns + LISTEN_GRACE_NS);
}

/* Returns true for a new container that has mapped UDP ports, and may still open its TCP ports.
 * Such a container serves UDP at once if no other can, but never takes the address from another.
 * That requires fail_open, without which a degraded container does not serve at all. */
static bool may_yet_listen(struct survey *survey, const struct container *container)
{
    return container->labels.port_count > 0 && container->started_ns != 0 &&
           survey->conf->vips[__builtin_ctz(container->vips)].fail_open &&
           !is_past_start(survey, container);
}

/* Grades a running container. Only a refusal counts against it: silence may be a firewall between
 * host and container, which clients do not pass. So may a refusal, which is why such a container is
 * still a last resort. `is_suspect` means that it has yet to outlast an exit of its service. */
static enum tenant_health grade_container(struct survey *survey, const struct container *container,
                                          const struct service_ports *ports, bool is_suspect)
{
    const enum container_state state = container_state(container);
    const bool is_closed = container->probed.outcome == PROBE_REFUSED;

    if (is_closed && !ports->has_untested) {
        const bool should_listen = container->has_served || container->started_ns == 0 ||
                                   state == CONTAINER_HEALTHY || is_past_start(survey, container);

        return should_listen ? TENANT_REFUSING : TENANT_DOWN;
    }
    if (state == CONTAINER_HEALTHY || container->probed.outcome == PROBE_ACCEPTED)
        return state <= CONTAINER_RUNNING ? TENANT_HEALTHY : TENANT_DEGRADED;
    if (container->started_ns != 0 &&
        !survey_has_reached(survey, container->started_ns + CONTAINER_SETTLE_NS))
        return is_closed && !container->has_served ? TENANT_DOWN : TENANT_DEGRADED;
    if (is_closed && may_yet_listen(survey, container))
        return TENANT_REFUSING;
    if (state != CONTAINER_RUNNING)
        return TENANT_DEGRADED;
    return is_suspect || (is_closed && ports->shares_number) ? TENANT_DOUBTFUL : TENANT_HEALTHY;
}

/* Ranges count as one port, so that a port that opens on demand moves nothing. */
static unsigned count_refused(const struct container *container, const struct probe_target *target)
{
    unsigned single = 0;
    unsigned ranges = 0;

    EACH_BIT (i, container->probed.refused)
        if (is_in_range(target, target->ports[i]))
            ranges = 1;
        else
            single++;
    return single + ranges;
}

static uint8_t shortfall_of(const struct container *container, const struct probe_target *target,
                            bool is_looping)
{
    const unsigned sum = count_refused(container, target) +
                         (container->grade == TENANT_DOUBTFUL ? SHORTFALL_DOUBTFUL : 0) +
                         (is_looping ? SHORTFALL_CRASH_LOOP : 0);

    if (container->grade == TENANT_REFUSING)
        return SHORTFALL_REFUSING;
    if (sum == 0 && target->port_count > 0 && container->probed.outcome != PROBE_ACCEPTED)
        return SHORTFALL_UNTESTED;
    return (uint8_t)sum;
}

static void survey_running(struct survey *survey, struct container *container)
{
    struct endings *endings = &survey->containers->endings;

    if (container_state(container) == CONTAINER_HEALTHY && !container->was_healthy) {
        container->was_healthy = true;
        endings_note_healthy(endings, container->labels.id);
    }
    endings_note_running(endings, container->labels.id, container->started_ns, survey->now_ns);
    const struct ending *ending = endings_find(endings, container->labels.id);
    const bool is_suspect =
        ending != nullptr &&
        !survey_has_reached(survey, ending_outlasted_at(ending, container->started_ns));
    const bool is_looping = is_suspect && ending_is_loop(ending);
    const struct service_ports ports = ports_of_service(container);

    if (knows_networks(container))
        probe_ports(survey, container, &ports.tcp);
    if (!container->has_served &&
        (awaits_facts(survey, container) || awaits_probe(survey, container)))
        survey->pending |= container->vips;
    else
        container->grade = grade_container(survey, container, &ports, is_suspect);
    container->shortfall = shortfall_of(container, &ports.tcp, is_looping);
    container->is_crashing = is_looping && ending->has_failed;
    container->is_starting = container->grade >= TENANT_DEGRADED && !container->is_crashing &&
                             container_state(container) != CONTAINER_UNHEALTHY &&
                             !is_past_start(survey, container);
    if (container->probed.refused != 0 && is_past_start(survey, container))
        note_closed_port(survey, container, &ports.tcp);
}

/* A container that Docker restarts was meant to keep running, whatever its exit code. The exit may
 * also have come before its labels were known. */
static void survey_restarting(const struct survey *survey, const struct container *container)
{
    struct endings *endings = &survey->containers->endings;
    struct ending *ending = endings_find(endings, container->labels.id);
    const struct container_exit exit = {.labels = &container->labels,
                                        .container = container->id,
                                        .has_failed = true,
                                        .started_ns = survey->now_ns,
                                        .now_ns = survey->now_ns};

    if (ending != nullptr)
        ending->has_failed = true;
    else
        endings_note_exit(endings, &exit);
}

static void survey_container(struct survey *survey, struct container *container)
{
    const bool is_current = (container->outdated_facts & 1U << CONTAINER_ENTRY) == 0;

    if (container_state(container) <= CONTAINER_UNHEALTHY && !networks_are_gone(container))
        survey_running(survey, container);
    else if (is_current &&
             docker_string_is(container->facts[CONTAINER_ENTRY], "State", "restarting"))
        survey_restarting(survey, container);
}

/* A service that is removed closes its ports too, so a container counts as serving until it
 * lingers. From then on the probe decides. */
static void survey_stopping(struct survey *survey, struct container *container)
{
    const uint64_t at_ns = container_lingers_at(container);

    container->stopping = STOPPING_SERVES;
    if (at_ns == UINT64_MAX || container->labels.address_count == 0 ||
        !survey_has_reached(survey, at_ns))
        return;
    const struct service_ports ports = ports_of_service(container);

    labels_add_mistake(survey->mistakes, IPC_MISTAKE_LINGERS, container->labels.service,
                       container_name(container));
    if (container->has_served)
        container->stopping = ports_judge_stopping(survey->probe(survey->probes, &ports.tcp));
}

/* Finds the addresses of a service that has failed, and has no container left to request them. */
static void survey_ending(struct survey *survey, struct ending *ending)
{
    ending->vips = 0;
    if (ending->missed_until_ns != UINT64_MAX &&
        survey_has_reached(survey, ending->missed_until_ns))
        return;
    for (unsigned i = 0; i < ending->labels.address_count; i++) {
        const unsigned vip =
            conf_vip_among(survey->conf, survey->vips, &ending->labels.addresses[i]);

        ending->vips |= vip != VIPS_MAX ? 1U << vip : 0;
    }
}

void survey_run(struct survey *survey)
{
    struct endings *endings = &survey->containers->endings;

    for (struct container *each = survey->containers->first; each != nullptr; each = each->next) {
        each->wanted_facts = 1U << CONTAINER_IMAGE;
        each->vips = 0;
        each->grade = TENANT_DOWN;
        each->is_starting = false;
        find_vips(survey, each);
        if (each->vips != 0)
            survey_container(survey, each);
        survey_stopping(survey, each);
    }
    for (unsigned i = 0; i < endings->count; i++)
        survey_ending(survey, &endings->services[i]);
}
