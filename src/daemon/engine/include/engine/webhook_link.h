// SPDX-License-Identifier: MIT
/* webhook_link: the engine's state for the webhook process. */
#pragma once

#include "core/mono.h"
#include "ipc/webhook.h"

struct move_history {
    uint32_t vip;        /* its id */
    bool was_held;       /* since the start, or since the address was last free */
    uint8_t unexplained; /* the former holder if it gave no reason for the move, or NODE_NONE */
    struct ipc_moves moves;
};

/* State of situation.c. */
struct situation {
    struct move_history vips[VIPS_MAX];
    uint64_t dead_incarnations[NODES_MAX]; /* of each peer, when it was last declared dead */
    struct ipc_situation message;
};

struct webhook_link {
    int fd;                      /* IPC_FD_WEBHOOK, or -1 */
    struct situation *situation; /* NULL unless a webhook is configured */
    struct mono sent;            /* when the last situation was sent */
    struct mono busy_until;      /* until then they are sent more often */
    struct mono unanswered;      /* when the oldest one without a reply was sent, or 0 */
    uint32_t test;               /* the number of the last test message */
    struct ipc_delivery delivery;
};
