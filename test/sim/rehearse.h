// SPDX-License-Identifier: MIT
/*
 * rehearse: simulates an operator's own configuration in a given scenario, such as "at 5s kill
 * swarm-1; at 9s cut swarm-2 swarm-3; at 12s heal". Prints each change of holder with its reason.
 */
#ifndef SIM_REHEARSE_H
#define SIM_REHEARSE_H

#include <stdint.h>

struct rehearse_options {
    const char *path; /* of the configuration */
    const char *scenario;
    uint64_t seed;
    uint8_t nodes; /* the size of an open cluster; 0: derived from the configuration */
    bool trace;
};

/* Returns the exit code: 0, or 2 with a message if the configuration or scenario is invalid. */
int rehearse(const struct rehearse_options *options);

#endif
