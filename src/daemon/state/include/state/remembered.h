// SPDX-License-Identifier: MIT
/*
 * remembered: the file "members" in state_dir. Its first line is the name of the cluster; each
 * other one has the name of a node that joined, its priority, its key in a swarm, and its
 * addresses. A line that begins with "!" has the id of a forgotten node, and when it was forgotten.
 */
#ifndef STATE_REMEMBERED_H
#define STATE_REMEMBERED_H

#include "ipc/state.h"

/* Reads the members of that cluster. A file that cannot be used costs a warning and counts as
 * empty, because discovery finds the nodes again. */
void remembered_read(const struct conf *conf, struct ipc_remembered *ret);

/* Replaces the file in `directory` (open, or -errno). Returns 0 or -errno. */
int remembered_write(int directory, const char *cluster, const struct ipc_remembered *remembered);

#endif
