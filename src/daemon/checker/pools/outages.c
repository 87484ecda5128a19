// SPDX-License-Identifier: MIT
#include "pools/outages.h"

#include "docker/docker.h"

#include <netinet/in.h>
#include <stdio.h>
#include <string.h>

/* Swarm replaces a task after 5 s by default. */
#define NO_TASK_NS (10 * NS_PER_S)
/* Containers that fail for one reason, on several nodes, have all done so by then. */
#define REPLACED_AFTER_NS (3 * NS_PER_S)

void outages_note_services(struct outage *outages, const struct conf *conf, uint32_t vips,
                           const json_t *services)
{
    struct labels labels;
    const json_t *service;
    size_t i;

    EACH_BIT (vip, vips)
        outages[vip].expected[0] = '\0';
    json_array_foreach (services, i, service) {
        const json_t *mode = json_object_get(json_object_get(service, "Spec"), "Mode");

        labels_read_service(service, &labels);
        for (unsigned j = 0; j < labels.address_count; j++) {
            const unsigned vip = conf_vip_among(conf, vips, &labels.addresses[j]);

            if (vip == VIPS_MAX)
                continue;
            memcpy(outages[vip].expected, labels.service, sizeof(labels.service));
            outages[vip].is_global = json_object_get(mode, "Global") != nullptr;
        }
    }
}

/* A task that awaits its restart has the desired state "ready". One whose node has died keeps the
 * state "running". The times are in RFC 3339 and UTC, so they sort as text. */
void outages_note_tasks(struct outage *outage, const json_t *tasks)
{
    const char *latest = "";
    const json_t *task;
    size_t i;

    outage->has_ended = json_is_array(tasks) && outage->is_global;
    json_array_foreach (tasks, i, task) {
        const json_t *status = json_object_get(task, "Status");

        if (docker_string_is(task, "DesiredState", "running") ||
            docker_string_is(task, "DesiredState", "ready")) {
            outage->has_ended = false;
            return;
        }
        if (strcmp(docker_string(task, "UpdatedAt"), latest) >= 0) {
            latest = docker_string(task, "UpdatedAt");
            outage->has_ended = docker_string_is(status, "State", "complete") ||
                                docker_string_is(status, "State", "shutdown");
        }
    }
}

/* The tasks of a crash loop come and go, so only one that has finished starting ends the outage. */
static void detect_missing_task(struct outage *outage, const struct survey *survey, unsigned vip)
{
    const struct ipc_tenant *owner = &outage->order.owner;

    if (outage->expected[0] == '\0' || owner->id != 0)
        outage->has_ended = false;
    if (outage->expected[0] == '\0' || outage->has_ended || outage->order.type == 0 ||
        (owner->is_ready != 0 && owner->is_starting == 0)) {
        outage->unserved_ns = 0;
        outage->has_no_task = false;
    } else if (outage->unserved_ns == 0) {
        outage->unserved_ns = survey->now_ns;
    } else if (owner->id == 0 && survey->now_ns - outage->unserved_ns > NO_TASK_NS) {
        outage->has_no_task = true;
    }
    if (outage->has_no_task && owner->is_ready == 0)
        labels_add_mistake(survey->mistakes, IPC_MISTAKE_NO_TASK, outage->expected,
                           survey->conf->vips[vip].name);
}

/* Connects to the holder as a client would. */
static void probe_holder(const struct ipc_pool_order *order, const struct survey *survey,
                         unsigned vip)
{
    struct probe_target target = {.is_remote = 1, .is_new = 1};
    char text[8];

    target.id = (uint64_t)order->holder << 32 | order->owner.id;
    target.address = *conf_first_address(survey->conf, vip);
    for (unsigned i = 0; i < order->owner.port_count; i++)
        if (order->owner.ports[i].protocol == IPPROTO_TCP)
            target.ports[target.port_count++] = order->owner.ports[i].port;
    const struct probe_result result = survey->probe(survey->probes, &target);

    (void)snprintf(text, sizeof(text), "%hu", result.port);
    /* A UDP server may leave its TCP ports unused, which the holder reports itself. */
    if ((result.outcome == PROBE_REFUSED && target.port_count == order->owner.port_count) ||
        result.outcome == PROBE_SILENT)
        labels_add_mistake(survey->mistakes, IPC_MISTAKE_UNREACHABLE, order->owner.service, text);
}

/* Otherwise a container that failed long ago would raise an alarm when its service is turned off.
 */
static void excuse_replaced(struct survey *survey, unsigned vip)
{
    struct endings *endings = &survey->containers->endings;

    for (unsigned i = 0; i < endings->count; i++) {
        struct ending *ending = &endings->services[i];

        if ((ending->vips >> vip & 1) != 0 && ending->missed_until_ns == UINT64_MAX &&
            survey_has_reached(survey, ending->last_ns + REPLACED_AFTER_NS)) {
            ending->missed_until_ns = 0;
            survey->next_ns = survey->now_ns;
        }
    }
}

void outages_judge(struct outage *outage, struct survey *survey, unsigned vip)
{
    if (outage->order.owner.is_ready != 0)
        excuse_replaced(survey, vip);
    detect_missing_task(outage, survey, vip);
    if (outage->order.holder != 0)
        probe_holder(&outage->order, survey, vip);
}
