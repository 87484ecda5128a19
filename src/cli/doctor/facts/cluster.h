// SPDX-License-Identifier: MIT
/* This node's place in the cluster, and what its daemon knows of the others. */
#pragma once

#include "facts/model.h"

/* Returns whether a daemon may be running that this user is not allowed to query. */
bool doctor_is_locked_out(const struct doctor *doctor);
bool doctor_is_witness(const struct doctor *doctor);
/* Returns whether this node may hold the VIP. If not, the VIP's interface is not checked. */
bool doctor_is_candidate(const struct doctor *doctor, const struct conf_vip *vip);
/* Returns whether the daemon receives that node's heartbeats directly, so no probe is needed. */
bool doctor_is_heard(const struct doctor *doctor, const char *name);
/* Adds the nodes that the daemon knows to an open cluster's configuration. Without a daemon, adds
 * only this host. */
void doctor_add_members(struct doctor *doctor);
