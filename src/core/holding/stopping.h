// SPDX-License-Identifier: MIT
#pragma once

#include "state.h"

/* Does this node, the holder, keep the VIP for a container that has had its stop signal? */
bool stopping_keeps_vip(const struct core *core, uint8_t vip);
/* Does it do so although that container is not known to accept new clients? */
bool stopping_is_outage(const struct core *core, uint8_t vip);
