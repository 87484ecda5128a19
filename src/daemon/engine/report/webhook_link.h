// SPDX-License-Identifier: MIT
/* webhook_link: the engine's state for the webhook process. */
#pragma once

#include "core/mono.h"
#include "ipc/webhook.h"

/* State of webhook_view.c. */
struct webhook_view {
    uint64_t dead_incarnations[NODES_MAX]; /* of each peer, when it was last declared dead */
    struct ipc_situation message;
};

struct webhook_link {
    int fd;                         /* IPC_FD_WEBHOOK, or -1 */
    struct webhook_view *situation; /* NULL unless a webhook is configured */
    struct mono sent;               /* when the last situation was sent */
    struct mono busy_until;         /* until then they are sent more often */
    struct mono unanswered;         /* when the oldest one without a reply was sent, or 0 */
    uint32_t test;                  /* the number of the last test message */
    struct ipc_delivery delivery;
};
