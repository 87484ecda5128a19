// SPDX-License-Identifier: MIT
/*
 * parent_link: the engine's socket to the parent (ipc/parent.h), over which keys and configurations
 * come. The engine goes on without a parent: the keeper sees its end, and orders the shutdown.
 */
#ifndef ENGINE_PARENT_LINK_H
#define ENGINE_PARENT_LINK_H

#include "ipc/channel_uv.h"
#include "ipc/parent.h"
#include "wire/keyring.h"

struct parent_link_handlers {
    /* A new configuration; its keys are in the link's `keyring`. */
    void (*reload)(void *arg, const struct ipc_reload *reload);
    void (*failure)(void *arg, const struct ipc_failure *failure);
    void (*seeds)(void *arg, const struct ipc_seeds *seeds);
    void *arg;
};

struct parent_link {
    struct channel channel;
    uint64_t reads; /* sequence of a request that waits to be sent; 0: none */
    struct parent_link_handlers handlers;
    struct keyring keyring; /* as it came last; locked and wiped by its user */
    union ipc_parent_message message;
};

/* Waits for the first keyring, before the link is opened. 0 or -errno. */
int parent_link_await_keyring(struct parent_link *link, int fd);

/* Starts to listen on `fd`, which stays the caller's and may be -1. Returns 0 or -errno. */
int parent_link_open(struct parent_link *link, uv_loop_t *loop, int fd,
                     const struct parent_link_handlers *handlers);
void parent_link_close(struct parent_link *link);

/* Asks the parent to read the configuration again. */
void parent_link_read(struct parent_link *link, uint64_t sequence);

/* Asks it to end the daemon, because another process is not understood or the checker is lost. */
void parent_link_ask_for_restart(const struct parent_link *link);

/* Ask it for other members, and to choose this node's addresses again. A request that its socket
 * does not take is dropped: the caller repeats it. */
void parent_link_send_members(const struct parent_link *link, const struct ipc_members *members);
void parent_link_look_around(const struct parent_link *link);
/* Says that this node has yielded its name. The answer is a reload, if it gets another one. */
void parent_link_yield(const struct parent_link *link);
/* Reports an enum conf_activity. False: it was not sent. */
bool parent_link_activity(const struct parent_link *link, uint32_t activity);

#endif
