// SPDX-License-Identifier: MIT
/*
 * link_state: writes down what the kernel says about the interfaces of the VIPs; link.c acts on the
 * result. An interface is known by its name, so one that is deleted and comes back is the same.
 * Where the routes chose it, it may also be renamed.
 */
#ifndef KEEPER_LINK_STATE_H
#define KEEPER_LINK_STATE_H

#include "interfaces.h"

struct keeper;

/* Notes a message about a link. */
void link_state_note(struct keeper *keeper, const struct kernel_link *link, bool gone);
/* Notes that no interface has this entry's name any more. */
void link_state_lose(struct keeper *keeper, struct interface *interface);
/* Returns an entry for the interface of that name, or NULL: there are too many. */
struct interface *link_state_entry(struct keeper *keeper, const char *name);

#endif
