// SPDX-License-Identifier: MIT
/* Reads a container's state and health, which Docker and Podman report in several ways. */
#pragma once

#include "docker/docker_containers.h"

/* Returns the state according to an entry of /containers/json. */
enum container_state state_from_list(const json_t *item);

/* Stands for a container that a list omits, beside the bits of enum container_state. */
#define STATE_UNLISTED (1U << (CONTAINER_STOPPING + 1))

/* Returns one bit for each state that a current list cannot show after an event with `action`. */
unsigned state_ruled_out_by(const char *action);

/* Applies the reply to /containers/ID/json. An unusable one, or nullptr, changes nothing. */
void state_apply_details(struct container *container, const json_t *details);
