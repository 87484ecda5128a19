// SPDX-License-Identifier: MIT
/*
 * state_link: the engine's sockets to the state process, one for events and one for the files
 * "drained", "epoch" and "members". That process may hang in a disk, and is replaced if it dies, so
 * the engine never waits for it: what it does not take is sent later.
 */
#ifndef ENGINE_STATE_LINK_H
#define ENGINE_STATE_LINK_H

#include "engine/events.h"
#include "ipc/channel_uv.h"
#include "ipc/state.h"

struct state_link {
    struct channel events_channel;
    struct channel files_channel;
    struct ipc_event event; /* the inbox of `events_channel` */
    struct ipc_saved reply; /* the inbox of `files_channel` */
    uv_timer_t patience;
    int events_fd; /* -1 if there is no state process */
    int drained_fd;
    struct events *events;
    const char *path;         /* of state_dir, for the log */
    struct ipc_drained order; /* the newest */
    uint64_t sent;            /* sequence of the order that is being written; 0: none */
    bool is_pending;          /* the newest order is not answered, and its time is not over */
    int error;                /* errno: why the newest order is not on the disk; or 0 */
    uint32_t epoch;           /* the newest */
    uint32_t epoch_sent;
    bool writes_epoch;             /* `epoch_sent` is not answered yet */
    struct ipc_remembered members; /* the newest */
    bool has_members;              /* `members` is not sent yet */
    bool writes_members;           /* the list that was sent is not answered yet */
    struct conf_identity identity; /* as it was sent last */
};

/* Takes the events of earlier runs as they come. The descriptors, `events` and `path` are set; the
 * descriptors stay the caller's. Returns 0 or -errno. */
int state_link_open(struct state_link *link, uv_loop_t *loop);
/* Also sends the orders that still wait. */
void state_link_close(struct state_link *link);

/* Sends the events that the process does not have yet, as far as it takes them now. */
void state_link_send_events(struct state_link *link);

/* Has stored that the whole `node` is drained, and `vips`. `is_pending` ends in bounded time. */
void state_link_store_drained(struct state_link *link, const struct conf *conf, bool node,
                              uint32_t vips);

/* Has the epoch stored, if it has changed [SPEC E1]. */
void state_link_store_epoch(struct state_link *link, uint32_t epoch);

/* Has the identity stored, if it has changed. Call again: a full socket is not waited for. */
void state_link_store_identity(struct state_link *link, const struct conf_identity *identity);

/* Has the members stored. A newer list replaces one that still waits. */
void state_link_store_members(struct state_link *link, const struct ipc_remembered *members);

#endif
