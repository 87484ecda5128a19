// SPDX-License-Identifier: MIT
/*
 * report: writes a change to the log, to the hook and to clients that follow the events.
 */
#ifndef ENGINE_REPORT_H
#define ENGINE_REPORT_H

#include "state.h"

void report_change(struct engine *engine, const struct change *change);

/* Calls the hook for nodes that are lost or back. Runs each second. */
void report_absences(struct engine *engine);

void report_forgotten(struct engine *engine, const char *node, const char *why);

/* The daemon has started (REASON_STARTED) or shuts down (REASON_LEFT). */
void report_daemon(struct engine *engine, enum reason reason, const char *text);

/* `user` has drained or undrained this node, or for that VIP, which may be NULL. */
void report_drain(struct engine *engine, bool drained, const char *vip, const char *user);

#endif
