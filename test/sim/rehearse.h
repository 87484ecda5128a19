// SPDX-License-Identifier: MIT
/*
 * rehearse: simulates an operator's own configuration in a given scenario, such as "at 5s kill
 * swarm-1; at 9s cut swarm-2 swarm-3; at 12s heal". Prints each change of holder with its reason.
 */
#ifndef SIM_REHEARSE_H
#define SIM_REHEARSE_H

#include <stdbool.h>
#include <stdint.h>

/* Returns the exit code: 0, or 2 with a message if the configuration or scenario is invalid. */
int rehearse(const char *path, const char *scenario, uint64_t seed, bool trace);

#endif
