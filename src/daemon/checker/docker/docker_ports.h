// SPDX-License-Identifier: MIT
/* Chooses the ports on which a container is probed. */
#pragma once

#include "docker/docker_containers.h"

/* The mapped ports of a container, or without a mapping the published ones. */
struct service_ports {
    struct probe_target tcp;
    bool has_untested;  /* clients have another way in */
    bool shares_number; /* a TCP port is a UDP port too, so one server probably has both */
};

/* Lists them. A change of health suggests that ports have opened or closed, so each state of the
 * container gives a new target. */
struct service_ports ports_of_service(const struct container *container);

bool ports_contain(const struct probe_target *target, int port);

/* Judges a container that has had its stop signal by the probe of its ports. A port that cannot be
 * probed is assumed to be closed, because most servers close theirs at that signal. */
enum stopping ports_judge_stopping(struct probe_result result);
