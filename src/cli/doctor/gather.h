// SPDX-License-Identifier: MIT
/* Fills struct doctor with the facts that many checks need, or that take time to find. */
#pragma once

#include "facts/model.h"
#include "shared/invocation.h"

/* Reads the configuration, the host's state and the daemon's status, and probes the network. */
void doctor_gather(struct doctor *doctor, const struct invocation *invocation);

/* Guesses how the daemon would run on this host: in a container, from its unit or otherwise, and
 * configured by a file or by the environment. */
void doctor_guess_deployment(struct doctor *doctor);
/* Returns this node's index in conf.nodes, or -1. */
int doctor_find_self(const struct doctor *doctor);
/* Finds the configuration file of the daemon that listens at doctor->socket. */
bool doctor_find_daemon_file(const struct doctor *doctor, char *path, size_t size);
