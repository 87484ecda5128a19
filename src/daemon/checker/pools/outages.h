// SPDX-License-Identifier: MIT
/*
 * outages: finds the pool addresses that serve nobody although no local container shows it: a
 * mapped port that is dead on another node, and a Swarm service that has no task on any.
 */
#pragma once

#include "pools/survey.h"

struct outage {
    struct ipc_pool_order order;      /* the engine's last one; the type is 0 before that */
    char expected[CONF_NAME_MAX + 1]; /* a Swarm service that requests the address, or empty */
    uint64_t unserved_ns;             /* since when that has had no ready container, or 0 */
    bool has_no_task;
    bool is_global; /* that service has a task on every node that it may run on */
    bool has_ended; /* its tasks have finished, or were turned off */
};

/* Notes which services in a reply to /services should be running with one of `vips`. `outages` has
 * an element for each VIP. */
void outages_note_services(struct outage *outages, const struct conf *conf, uint32_t vips,
                           const json_t *services);

/* Notes from a reply to /tasks for the expected service whether that has ended on purpose. */
void outages_note_tasks(struct outage *outage, const json_t *tasks);

/* Adds what is wrong with the VIP to the survey's mistakes, and stops missing a failed container
 * once another serves in its place. */
void outages_judge(struct outage *outage, struct survey *survey, unsigned vip);
