// SPDX-License-Identifier: MIT
/*
 * state_link: the engine's sockets to the state process, one for events and one for the other
 * files. That process may hang on a disk or be restarted, so the engine never waits for it, and
 * resends later.
 */
#pragma once

#include "history/history.h"
#include "ipc/channel_uv.h"
#include "ipc/state.h"

struct state_link {
    struct channel events_channel;
    struct channel files_channel;
    struct ipc_event event; /* receive buffer of `events_channel` */
    struct ipc_saved reply; /* receive buffer of `files_channel` */
    uv_timer_t save_timer;
    int events_fd; /* -1 if there is no state process */
    int drained_fd;
    struct history *history;
    const char *path;         /* the state directory, for log messages */
    struct ipc_drained drain; /* the newest value to save */
    uint64_t sent;            /* sequence number of the drain state being saved, or 0 */
    bool is_pending;          /* saving `drain` has neither finished nor timed out */
    int error;                /* the errno of saving `drain`, or 0 */
    uint32_t epoch;           /* the newest value to save */
    uint32_t epoch_sent;
    bool writes_epoch;                /* `epoch_sent` is still being saved */
    struct ipc_saved_members members; /* the newest value to save */
    bool has_members;                 /* `members` is unsent */
    bool writes_members;              /* the member list last sent is still being saved */
    struct conf_identity identity;    /* the identity last sent */
};

/* Starts receiving the events of earlier runs. First set `history`, `path` and the descriptors,
 * which the caller still owns. Returns 0 or -errno. */
[[nodiscard]] int state_link_open(struct state_link *link, uv_loop_t *loop);
/* Sends any unsent requests before closing. */
void state_link_close(struct state_link *link);

/* Sends as many new events as the socket accepts. */
void state_link_send_events(struct state_link *link);

/* Saves whether the whole node is drained, and which VIPs are. `is_pending` stays set until the
 * state process replies or the request times out. */
void state_link_store_drained(struct state_link *link, const struct conf *conf, bool node,
                              uint32_t vips);

/* Saves the epoch, the counter behind the metric of routed VIPs, if it has changed [SPEC E1]. */
void state_link_store_epoch(struct state_link *link, uint32_t epoch);

/* Saves the node's identity if it has changed. Call this function repeatedly, because the request
 * is dropped if the socket is full. */
void state_link_store_identity(struct state_link *link, const struct conf_identity *identity);

/* Saves the members. A newer list replaces an unsent one. */
void state_link_store_members(struct state_link *link, const struct ipc_saved_members *members);
