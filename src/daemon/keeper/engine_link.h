// SPDX-License-Identifier: MIT
/*
 * engine_link: what the keeper sends to the engine. request.c reads the other direction.
 */
#ifndef KEEPER_ENGINE_LINK_H
#define KEEPER_ENGINE_LINK_H

#include "ipc/ipc.h"

/* The socket itself holds a few hundred messages. An engine that falls behind by this many more has
 * failed. */
#define ENGINE_BACKLOG_MAX 256

struct keeper;

struct engine_link {
    int fd;
    int pidfd;
    struct ipc_message backlog[ENGINE_BACKLOG_MAX]; /* a ring, so that sending never allocates */
    unsigned first;
    unsigned unsent;
    int alive_fd;           /* that of IPC_FD_ALIVE */
    uint64_t alive_ns;      /* when the next sign of life is due */
    uint64_t silent_end_ns; /* an engine that lost addresses for being late has to speak by then, or
                               is killed; CLOCK_NEVER_NS: it is not late */
    bool has_stopped;       /* it has reported a clean shutdown */
    bool is_gone;           /* it ended by itself; else it has to be killed */
};

/* Sends a message. A message that cannot be sent ends the loop. */
void engine_link_send(struct keeper *keeper, const struct ipc_message *message);
/* Sends a message about a received frame, unless the engine is far behind. */
void engine_link_offer(struct keeper *keeper, const struct ipc_message *message);
/* Sends as much of the backlog as the socket accepts. Ends the loop on an error. */
void engine_link_flush(struct keeper *keeper);

/* Shows that the keeper runs. Without that, an engine whose keeper is frozen would go on claiming
 * addresses that have expired. */
void engine_link_show_alive(struct keeper *keeper, uint64_t now_ns);

/* Ends the loop after this turn, because the engine is faulty. */
void engine_link_fail(struct keeper *keeper);
/* Ends the loop after this turn, because the engine has closed its socket or ended. */
void engine_link_lose(struct keeper *keeper);

#endif
