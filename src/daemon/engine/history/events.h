// SPDX-License-Identifier: MIT
/*
 * events: the history for `vipgossip events`. Each event is a msgpack map of strings, so a reload
 * or an upgrade cannot change its meaning. The oldest events are dropped when the buffer is full.
 */
#pragma once

#include "base/pack.h"
#include "base/text.h"
#include "conf/conf.h"
#include "core/action.h"
#include "ipc/control.h"

#define EVENTS_BYTES_MAX  CONTROL_EVENTS_BYTES_MAX /* a few thousand events */
#define EVENTS_DETAIL_MAX 96

struct events_entry {
    int64_t wall_ms; /* since the Unix epoch */
    struct change change;
    const struct cause *cause;      /* nullptr: use the reason in `change` */
    char detail[EVENTS_DETAIL_MAX]; /* a check's output, or an interface's fault */
};

/* The text fields of an event; nullptr if not applicable. Names point into the configuration. */
struct events_fields {
    const char *kind;
    const char *vip;
    const char *node;
    const char *check;
    const char *from;
    const char *to;
    const char *reason;
    const char *reason_code;
    const char *detail;
    const char *error;
    const char *mac;
    const char *holder_mac;
};

struct events_fields events_fields(const struct change *change, const struct conf *conf);

/* Events are stored back to back, oldest first, each preceded by a two-byte length. */
struct events {
    size_t length;         /* bytes in use */
    size_t restored_bytes; /* bytes of events from earlier runs */
    size_t sent_bytes;     /* bytes of events already sent to the state process */
    char bytes[EVENTS_BYTES_MAX];
};

/* Packs an event as a map with the keys that docs/reference/STATUS.md lists. */
void events_pack_fields(const struct events_fields *fields, int64_t wall_ms, struct pack *pack);
/* Like events_pack_fields(), for a change that the core has reported. */
void events_pack_entry(const struct events_entry *entry, const struct conf *conf,
                       struct pack *pack);

/* Appends a packed event. */
void events_add(struct events *events, const struct pack *event);
/* Adds an event from an earlier run. Such events must be added oldest first. */
void events_restore(struct events *events, const char *event, size_t length);

/* Returns the oldest event that has not been sent to the state process, or nullptr. */
const char *events_unsent(const struct events *events, size_t *ret_length);
void events_mark_sent(struct events *events);

/* Packs all events, oldest first. */
void events_pack(const struct events *events, struct pack *pack);
