// SPDX-License-Identifier: MIT
/*
 * reorder: moves the addresses of held VIPs behind the host's own again, see order.h.
 */
#ifndef KEEPER_REORDER_H
#define KEEPER_REORDER_H

struct keeper;

/* Moves the misplaced addresses, if a change was noted. */
void reorder_settle(struct keeper *keeper);

#endif
