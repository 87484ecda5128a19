// SPDX-License-Identifier: MIT
/*
 * link: acts on what link_state.c has noted. A VIP whose interface is not up is removed, and the
 * engine is told of every change.
 */
#ifndef KEEPER_LINK_H
#define KEEPER_LINK_H

#include "interfaces.h"

#include "ipc/ipc.h"

struct keeper;

struct link_reports {
    struct ipc_message told[CONF_VIPS_MAX]; /* the last IPC_LINK of each VIP */
};

/* Begins to watch an interface after a start or reload: what is down now was never up. */
void link_begin(struct interface *interface);

/* Logs the VIPs that have no interface, because their network is not there. */
void link_log_waiting(const struct keeper *keeper);

bool link_is_pending(const struct keeper *keeper);
void link_settle(struct keeper *keeper);

/* Gives the VIP up, as if its interface had been down for a moment. */
void link_release(struct keeper *keeper, unsigned vip);

/* Tells the engine what has changed of the interfaces; or everything. */
void link_tell(struct keeper *keeper);
void link_tell_anew(struct keeper *keeper);

#endif
