// SPDX-License-Identifier: MIT
/*
 * state: how the engine has the files "drained", "epoch", "members" and "identity" written by the
 * state process, over a SOCK_SEQPACKET socketpair. Events take another socketpair, so that an order
 * never queues behind them; see ipc/archive.h.
 */
#ifndef IPC_STATE_H
#define IPC_STATE_H

#include "conf/members.h"

/* The file has one line each: the name of a VIP, or this for the whole node. */
#define IPC_DRAINED_NODE     "*"
#define IPC_DRAINED_TEXT_MAX (CONF_VIPS_MAX * (CONF_NAME_MAX + 1) + 2)

struct ipc_drained {
    uint64_t sequence;
    uint32_t length; /* of `text`, at most IPC_DRAINED_TEXT_MAX */
    char text[IPC_DRAINED_TEXT_MAX + 2];
};

/* Told from an order to drain by its size. The answer has IPC_EPOCH_SEQUENCE. */
struct ipc_epoch {
    uint32_t epoch;
};
#define IPC_EPOCH_SEQUENCE UINT64_MAX

#define IPC_FORGOTTEN_MAX 16

/* The nodes that an open cluster has forgotten lately [SPEC J11]. */
struct ipc_forgotten {
    uint32_t count;
    uint32_t ids[IPC_FORGOTTEN_MAX];
    uint32_t since_s[IPC_FORGOTTEN_MAX]; /* in seconds since 1970 */
};

/* Told from the other orders by its size. The answer has IPC_MEMBERS_SEQUENCE. */
struct ipc_remembered {
    struct conf_members members;
    struct ipc_forgotten forgotten;
};
#define IPC_MEMBERS_SEQUENCE (UINT64_MAX - 1)

/* A struct conf_identity is an order too, told by its size. The answer has this sequence. */
#define IPC_IDENTITY_SEQUENCE (UINT64_MAX - 2)

struct ipc_stored {
    uint64_t sequence; /* of the order */
    int32_t error;     /* 0: the text is on the disk; or -errno */
    uint32_t unused;
};

/* Fills in text and length for the whole `node`, and for `vips` (bit each). */
void ipc_drained_fill(const struct conf *conf, bool node, uint32_t vips, struct ipc_drained *ret);

#endif
