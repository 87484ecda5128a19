// SPDX-License-Identifier: MIT
/* report: records what has happened; the webhook process decides on the messages. */
#pragma once

#include "core/verdict.h"
#include "history/events.h"
#include "ipc/webhook.h"

struct engine;

/* State of webhook_view.c. */
struct webhook_view {
    uint64_t dead_incarnations[NODES_MAX]; /* of each peer, when it was last declared dead */
    struct ipc_situation message;
};

struct webhook_link {
    int fd;                         /* IPC_FD_WEBHOOK, or -1 */
    struct webhook_view *situation; /* nullptr unless a webhook is configured */
    struct mono sent;               /* when the last situation was sent */
    struct mono busy_until;         /* until then they are sent more often */
    struct mono unanswered;         /* when the oldest one without a reply was sent, or 0 */
    uint32_t test;                  /* the number of the last test message */
    struct ipc_delivery delivery;
};

struct report {
    struct webhook_link webhook;
    int64_t saved_ms;                /* time of the last event in `events`, since 1970 */
    int64_t suspected_ms[NODES_MAX]; /* when each node became suspect, likewise */
};

/* --- event_log.c --- */

void event_log_change(struct engine *engine, const struct change *change, const struct cause *cause,
                      const char *detail);

/* Saves and publishes any other event. The caller logs it. */
void event_log_fields(struct engine *engine, const struct events_fields *fields);

void event_log_verdict(struct engine *engine, uint8_t vip, enum verdict from);

void event_log_forgotten(struct engine *engine, const char *node, const char *why);

/* Reports the daemon's start (REASON_STARTED) or shutdown (REASON_LEFT), or the unclean end of its
 * previous run (REASON_ENDED). */
void event_log_daemon(struct engine *engine, enum reason reason, const char *text);

/* Reports a drain or undrain by user `uid`. `vip` is nullptr for the whole node. */
void event_log_drain(struct engine *engine, bool drained, const char *vip, int64_t uid);

/* --- webhook_link.c; without a webhook, these do nothing --- */

void webhook_link_note(struct engine *engine, const struct change *change);
/* Returns the next deadline. Call before the loop waits. */
struct mono webhook_link_step(struct engine *engine);
void webhook_link_every_second(struct engine *engine);
/* Brings `link->delivery` up to date. */
void webhook_link_read(struct webhook_link *link);
/* Requests a test message. Returns false if that is not possible. */
bool webhook_link_test(struct engine *engine);
/* Sends the last situation. */
void webhook_link_close(struct engine *engine);

/* --- webhook_view.c; these need `engine->report.webhook.situation` --- */

/* Records a change that leaves no trace in the next situation, such as a peer's return. */
void webhook_view_note(const struct engine *engine, const struct change *change);
/* Fills in all of `message` but `is_last`, `reunions` and `test`. */
void webhook_view_describe(const struct engine *engine, struct ipc_situation *message);
