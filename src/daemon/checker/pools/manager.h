// SPDX-License-Identifier: MIT
/*
 * manager: asks a Swarm manager which services should be running with a pool address. Other nodes
 * reply with an error, which expects nothing.
 */
#pragma once

#include "docker/docker_view.h"
#include "pools/outages.h"

struct manager {
    /* Set by the caller, who zeroes the rest. */
    struct view *view;
    const struct conf *conf;
    uint32_t vips;          /* one bit per VIP of the pools on this Docker socket */
    struct outage *outages; /* one for each VIP; receives the results */
    void (*changed)(void *arg);
    void *arg;

    struct fetch *request; /* for /services or /tasks, or nullptr */
    uint64_t asked_ns;     /* when /services was last requested; 0 makes that due */
    bool was_changed;      /* an event caused that request, so the tasks may not have existed yet */
    uint32_t unexplained; /* one bit per VIP whose tasks are yet to be listed; the lowest is next */
    struct ipc_mistakes mistakes; /* in the labels of the services */
};

/* Requests the services if that is due, and then the tasks of those that serve nobody. */
void manager_refresh(struct manager *manager, uint64_t now_ns);
/* Returns true if a service that should be running has no ready container. */
bool manager_awaits_task(const struct manager *manager);
/* Stops the requests, and makes the next refresh start over. */
void manager_stop(struct manager *manager);
