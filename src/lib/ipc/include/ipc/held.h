// SPDX-License-Identifier: MIT
/*
 * held: the messages between keeper and checker, over a SOCK_SEQPACKET socketpair of their own. The
 * keeper says which VIPs are here, so that their systemd units follow them. Both messages state
 * everything, so a newer one replaces an older one.
 */
#ifndef IPC_HELD_H
#define IPC_HELD_H

#include "conf/conf.h"

#define IPC_AWAY(id) (~(id))

/* Keeper to checker. */
struct ipc_held {
    uint32_t generation; /* of the keeper's configuration */
    uint32_t serial;     /* one more with each message, from 1 */
    uint32_t is_settled; /* 0: the VIPs that are away may come back in a moment */
    /* By slot: the id of a VIP that is here or about to be, IPC_AWAY() of one that is not. With 0
     * its units are left as they are. */
    uint32_t vips[CONF_VIPS_MAX];
};

/* Checker to keeper: which units are not known to have stopped. It can only shorten the keeper's
 * wait, or make it last until service_stop_timeout. */
struct ipc_stops {
    uint32_t serial;  /* of the newest struct ipc_held; 0: a new checker asks for one */
    uint32_t pending; /* bit per VIP that is away: one of its units may still run */
};

#endif
