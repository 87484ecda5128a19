// SPDX-License-Identifier: MIT
/*
 * events: the last changes with the wall-clock time at which they were seen, for `vipgossip
 * events`. Each is one msgpack map, in words: names and reasons stay as they were, whatever a
 * reload or a later release calls them. Events of earlier runs stand before those of this one. The
 * oldest are dropped when there is no room.
 */
#ifndef ENGINE_EVENTS_H
#define ENGINE_EVENTS_H

#include "conf/conf.h"
#include "core/action.h"
#include "engine/pack.h"
#include "engine/text.h"

#define EVENTS_BYTES_MAX (512 * 1024) /* some thousand events */
#define EVENTS_DETAIL    96

struct events_entry {
    int64_t wall_ms; /* since 1970 */
    struct change change;
    const struct cause *cause;  /* NULL: the reason of the change is all that is known */
    char detail[EVENTS_DETAIL]; /* what a check said, or what is wrong with an interface */
};

/* What an event says, NULL where it says nothing. The names are those of `conf`. */
struct events_words {
    const char *kind;
    const char *vip;
    const char *node;
    const char *check;
    const char *from;
    const char *to;
    const char *reason;
    const char *reason_code;
};

struct events_words events_words(const struct change *change, const struct conf *conf);

/* The events lie one behind the other, each after its length in two bytes. */
struct events {
    size_t length;  /* of all */
    size_t earlier; /* of those of earlier runs */
    size_t told;    /* of those that the state process has sent, or was sent */
    char bytes[EVENTS_BYTES_MAX];
};

/* Writes one map with the keys that docs/STATUS.md lists. */
void events_pack_entry(const struct events_entry *entry, const struct conf *conf,
                       struct pack *pack);

/* The same for what is no change of the core: `words.kind` is "drain" or "daemon". */
void events_pack_words(const struct events_words *words, int64_t wall_ms, struct pack *pack);

/* Remembers a packed event. */
void events_add(struct events *events, const struct pack *event);
/* Remembers an event of an earlier run; they come in their order. */
void events_recall(struct events *events, const char *event, size_t length);

/* The first event that the state process lacks, or NULL; events_tell() counts it as told. */
const char *events_untold(const struct events *events, size_t *ret_length);
void events_tell(struct events *events);

/* Writes all, the oldest first. */
void events_pack(const struct events *events, struct pack *pack);

#endif
