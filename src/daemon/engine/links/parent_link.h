// SPDX-License-Identifier: MIT
/*
 * parent_link: the engine's socket to the parent (ipc/parent.h), which delivers keys and
 * configurations. If the parent exits, the engine keeps running until the keeper orders a shutdown.
 */
#pragma once

#include "ipc/channel_uv.h"
#include "ipc/parent.h"
#include "wire/keyring.h"

struct parent_link_handlers {
    /* Receives a new configuration, whose keys are in the link's `keyring`. */
    void (*reload)(void *arg, const struct ipc_reload *reload);
    void (*failure)(void *arg, const struct ipc_failure *failure);
    void (*seeds)(void *arg, const struct ipc_seeds *seeds);
    void *arg;
};

struct parent_link {
    struct channel channel;
    uint64_t reads; /* the sequence number of an unsent IPC_PARENT_REREAD, or 0 */
    struct parent_link_handlers handlers;
    struct keyring keyring; /* the last keyring received; the caller locks and wipes it */
    union ipc_parent_message message;
};

/* Waits for the first keyring, before the link is opened. Returns 0 or -errno. */
[[nodiscard]] int parent_link_await_keyring(struct parent_link *link, int fd);

/* Starts reading `fd`, which the caller still owns and which may be -1. Returns 0 or -errno. */
[[nodiscard]] int parent_link_open(struct parent_link *link, uv_loop_t *loop, int fd,
                                   const struct parent_link_handlers *handlers);

/* Asks the parent to read the configuration again. */
void parent_link_request_reload(struct parent_link *link, uint64_t sequence);

/* These send a message without data, such as IPC_PARENT_RESTART, and a new member list. A request
 * is dropped if the socket is full, so a caller that depends on it must repeat it. */
void parent_link_request(const struct parent_link *link, enum ipc_parent_type type);
void parent_link_send_members(const struct parent_link *link, const struct ipc_members *members);
/* Sends `activity`, an enum conf_activity value. Returns false if the message was not sent. */
bool parent_link_send_activity(const struct parent_link *link, uint32_t activity);
