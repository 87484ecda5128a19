// SPDX-License-Identifier: MIT
/*
 * supervise: the parent's loop. A child that dies or freezes is replaced, or the daemon ends with a
 * failure, so that it is restarted; it never goes on half working.
 *
 *   keeper, engine   one ends the other in a way that leaves no two holders; the parent waits
 *   conns            cannot be replaced without CAP_NET_ADMIN: the VIPs are handed over cleanly
 *   the others       are replaced, and their peers notice nothing
 */
#ifndef PARENT_SUPERVISE_H
#define PARENT_SUPERVISE_H

#include "parent.h"

/* Runs until keeper and engine have ended. True: it was a clean shutdown that a signal asked for.
 */
bool supervise_run(struct parent *parent);

/* Ends whatever child still runs, also after a start that has failed. */
void supervise_finish(struct parent *parent);

#endif
