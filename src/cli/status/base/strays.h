// SPDX-License-Identifier: MIT
/* strays: finds the copies of a VIP that another program has left on this host. The status says
 * only which nodes have one, but deleting a copy takes its prefix length and its interface. */
#pragma once

#include "host/host.h"
#include "status/snapshot.h"

/* Writes the commands that delete the VIP's copies from `host`, or "" if there are none. Omits a
 * copy that expires, and one that the host needs (host/leftover.h). */
void strays_list_deletions(const struct host *host, const struct snapshot_vip *vip, char *text,
                           size_t size);

/* Sets facts->host, if the daemon runs in a container and reports a copy on its own node. */
void strays_read_host(struct snapshot *facts);
