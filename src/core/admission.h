// SPDX-License-Identifier: MIT
#ifndef CORE_ADMISSION_H
#define CORE_ADMISSION_H

#include "core/discovery.h"

/* The nonce that this node's beacons carry now. */
uint64_t admission_nonce(const struct discovery *discovery);
/* Appends a send to the addresses of `to`, or to the links if that is NULL. */
struct discovery_send *admission_send(struct discovery *discovery, const struct contact *to);
void admission_take(struct discovery *discovery, const struct beacon *beacon);
/* Ends the refusals that were not repeated. */
void admission_age(struct discovery *discovery);

#endif
