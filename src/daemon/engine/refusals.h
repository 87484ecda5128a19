// SPDX-License-Identifier: MIT
/* refusals: the part of the facts that says who cannot join, and why. */
#ifndef ENGINE_REFUSALS_H
#define ENGINE_REFUSALS_H

#include "core/discovery.h"
#include "engine/pack.h"

/* Adds "refused_by" and "refuses". `discovery` may be NULL: there are none. */
void refusals_pack(const struct discovery *discovery, struct pack *pack);

#endif
