// SPDX-License-Identifier: MIT
/*
 * What a Docker engine may say about containers. Each line of the input is taken as an event, as
 * the facts that are due, as a list, as the services and as their tasks, both for a check and for a
 * pool. An ID is fit for a URL, no event makes a service pass, and what a pool derives is a valid
 * message.
 */
#include "docker/docker.h"
#include "docker/docker_summary.h"
#include "input.h"
#include "pools/outages.h"
#include "pools/tenants.h"

#include "common/span.h"

#include <stdlib.h>
#include <string.h>

static void take_event(struct containers *containers, const struct containers_reply *reply)
{
    const bool served = containers_judge(containers, reply->sent_ns).serves;
    json_t *event = json_loadb(reply->json, reply->length, 0, nullptr);

    (void)containers_apply_event(containers, event, reply->sent_ns - 1);
    MUST(served || !containers_judge(containers, reply->sent_ns).serves);
    json_decref(event);
}

static void take(struct containers *containers, const struct containers_reply *reply)
{
    char path[CONTAINERS_PATH_SIZE];

    take_event(containers, reply);
    for (const struct container *each = containers->first; each != nullptr; each = each->next) {
        MUST(each->id[0] != '\0' && strpbrk(each->id, "/?#%. ") == nullptr);
        for (unsigned fact = 0; fact < CONTAINER_FACTS; fact++) {
            if ((container_due_facts(each) >> fact & 1) == 0)
                continue;
            container_fact_path(each, (enum container_fact)fact, path);
            MUST(strpbrk(path, "#. ") == nullptr);
            (void)containers_apply_fact(containers, each->id, (enum container_fact)fact, reply);
        }
    }
    if (containers_apply_list(containers, reply))
        containers_end_listing(containers, reply->sent_ns);
    containers_find_similar(containers, reply->json, reply->length);
}

/* Any outcome is possible. */
static struct probe_result probe(struct probes *, const struct probe_target *target)
{
    MUST(target->port_count <= IPC_PORTS_MAX);
    return (struct probe_result){(enum probe_outcome)(target->ports[0] % (PROBE_IMPOSSIBLE + 1)), 1,
                                 target->port_count > 0 ? target->ports[0] & 1U : 0};
}

static void derive(struct containers *containers, const struct conf *conf,
                   const struct containers_reply *reply)
{
    struct ipc_mistakes mistakes = {.type = IPC_POOL_MISTAKES};
    struct survey survey = {.containers = containers,
                            .conf = conf,
                            .vips = 3,
                            .now_ns = reply->now_ns,
                            .mistakes = &mistakes,
                            .probe = probe};
    json_t *services = docker_parse(reply->json, reply->length);
    struct outage outages[VIPS_MAX] = {};
    struct tenancy tenancy;

    outages_note_services(outages, conf, survey.vips, services);
    survey_run(&survey);
    for (unsigned vip = 0; vip < 2; vip++) {
        outages_note_tasks(&outages[vip], services);
        tenants_derive(&survey, vip, 0, &tenancy);
        tenancy.mapping.type = IPC_PORTS_MAPPING;
        MUST(ipc_is_valid(IPC_CHECKER_TO_ENGINE, &tenancy.report, sizeof(tenancy.report)));
        MUST(ipc_is_valid(IPC_CHECKER_TO_CONNS, &tenancy.mapping, sizeof(tenancy.mapping)));
    }
    labels_check_services(services, &mistakes);
    MUST(ipc_is_valid(IPC_CHECKER_TO_ENGINE, &mistakes, ipc_length(&mistakes)));
    json_decref(services);
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
    static struct conf conf = {
        .vips = {{.name = "10.0.0.1", .fail_open = true}, {.name = "fd::1", .address_first = 1}}};
    struct containers of_check = {.name = "proxy"};
    struct containers of_pool = {.count = 0};
    struct containers_reply reply = {.status = 200, .json = (const char *)bytes};

    for (unsigned vip = 0; vip < 2; vip++)
        MUST(conf_address_parse(conf.vips[vip].name, &conf.addresses[vip]));
    while (length > 0) {
        const char *end = memchr(reply.json, '\n', length);

        reply.length = end != nullptr ? (size_t)(end + 1 - reply.json) : length;
        reply.sent_ns = reply.now_ns += NS_PER_S / 2;
        take(&of_check, &reply);
        take(&of_pool, &reply);
        derive(&of_pool, &conf, &reply);
        reply.json += reply.length;
        length -= reply.length;
    }
    containers_free(&of_check);
    containers_free(&of_pool);
    return 0;
}
