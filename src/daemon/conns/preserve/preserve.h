// SPDX-License-Identifier: MIT
/*
 * preserve: passes the engine's orders, the peers' messages and timeouts to the two roles (former.h
 * and holder.h), and reports the result to the engine.
 */
#pragma once

#include "preserve/preserve_vip.h"

#include "ipc/loop.h"

/* Handles a validated command from the engine. The first one for a VIP allocates its state. */
void preserve_on_order(struct preserve_context *context, const struct ipc_preserve_order *order);
void preserve_on_parcel(struct preserve_context *context, const struct ipc_preserve_parcel *parcel);

/* Adds the probe sockets and the next deadline to the loop. Call preserve_step_all() first. */
void preserve_watch(const struct preserve_context *context, struct loop *loop);
/* Reads the probe sockets that loop_wait() has reported. */
void preserve_read_probes(struct preserve_context *context, const struct loop *loop);

/* Does the work that is due for all VIPs, and reports changes to the engine. Returns true if the
 * caller must call preserve_sweep() next. */
[[nodiscard]] bool preserve_step_all(struct preserve_context *context);
/* Ends the local clients of all VIPs that have left, in one sweep of the conntrack table [SPEC C9].
 * The visitor shares that sweep, and gets at least the entries of `vips`. */
void preserve_sweep(struct preserve_context *context, uint32_t vips,
                    struct conntrack_visitor visitor);
/* Returns a bit for each VIP that is leaving this host, so that such a sweep will follow. */
uint32_t preserve_moving_vips(const struct preserve_context *context);

/* Ends whatever a new configuration invalidates. Call it before replacing the configuration. */
void preserve_reconfigure(struct preserve_context *context, const struct conf *next);

/* Removes everything that need not outlive the daemon. */
void preserve_end_all(struct preserve_context *context);
