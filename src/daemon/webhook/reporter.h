// SPDX-License-Identifier: MIT
/* reporter: picks the one node that reports a topic. Nodes with the same view agree on it. */
#pragma once

#include "webhook/topic.h"

/* Returns the node that reports a new incident. */
const char *reporter_of(const struct topic *topic, const struct ipc_situation *now);

/* Returns the first by name of the live nodes with a webhook, other than `except`. Returns this
 * node if there is none. */
const char *reporter_other_than(const char *except, const struct ipc_situation *now);

/* Returns true if `node` is known to be dead, stopped or removed, or to have no webhook. */
bool reporter_is_absent(const char *node, const struct ipc_situation *now);
