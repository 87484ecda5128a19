// SPDX-License-Identifier: MIT
/*
 * survey: judges each container on its own: which pool addresses it requests, how well it can serve
 * them, and which of its labels are wrong. It does no I/O.
 */
#pragma once

#include "base/probes.h"
#include "docker/docker_containers.h"

struct survey {
    /* Set by the caller. */
    struct containers *containers;
    const struct conf *conf;
    uint32_t vips; /* one bit per VIP of the pools on this Docker socket */
    bool is_podman;
    uint64_t now_ns;
    struct ipc_mistakes *mistakes; /* is added to */
    struct probe_result (*probe)(struct probes *probes, const struct probe_target *target);
    struct probes *probes;

    uint32_t pending; /* one bit per VIP whose tenants may change with a result that is due */
    uint64_t next_ns; /* when the passing of time may change the result; 0: never */
};

/* Sets the fields from `labels` to `is_starting` of all containers, and marks the facts that are
 * wanted. */
void survey_run(struct survey *survey);

/* Returns true if `time_ns` has come, and otherwise has the survey repeated by then. */
bool survey_has_reached(struct survey *survey, uint64_t time_ns);
