// SPDX-License-Identifier: MIT
#ifndef CORE_OVERHEARD_H
#define CORE_OVERHEARD_H

#include "core/discovery.h"

/* Calls the sender of a beacon that this host's firewall may have dropped. */
void overheard_take(struct discovery *discovery, const struct beacon *beacon);

#endif
