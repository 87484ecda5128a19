// SPDX-License-Identifier: MIT
/* steps: the steps in plan_*.c, in the order in which they must run. */
#pragma once

#include "plan/plan.h"

#include <stdio.h>

/* Names the nodes, and fills in their addresses or `join`. */
void plan_nodes(struct plan *plan);

/* Adds the VIPs, and sets the interval. */
void plan_vips(struct plan *plan);

/* Groups the VIPs that move together. */
void plan_groups(struct plan *plan);

void plan_routes(struct plan *plan);

/* Chooses the heartbeat interfaces, and reports VIPs that may be routed. */
void plan_networks(struct plan *plan);

void plan_checks(struct plan *plan);

/* Sets priorities and preemption, for which the weights of the checks count. */
void plan_priorities(struct plan *plan);

void plan_notifies(struct plan *plan);

/* Records the scripts of virtual_server sections that may stop keepalived. */
void plan_server_scripts(struct plan *plan);

/* Keeps a repaired node from the VIPs if a script stopped its keepalived. */
void plan_failback(struct plan *plan);

/* Notes what replaces virtual_server sections. Call advice_add_notes() after this step. */
void plan_balancer(struct plan *plan);

/* Prints the plan as vipgossip.conf, with each note beside its subject. */
void plan_write(const struct plan *plan, FILE *out);
