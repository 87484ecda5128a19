// SPDX-License-Identifier: MIT
/*
 * cause: why a VIP moved. The core reports what it did ("the holder handed the VIP over"); the
 * record of the former holder says why, so that every node gives the same reason.
 */
#ifndef ENGINE_CAUSE_H
#define ENGINE_CAUSE_H

#include "conf/conf.h"
#include "core/action.h"
#include "core/record.h"

#define CAUSE_TEXT 224

struct cause {
    enum reason reported; /* by the core */
    enum reason reason;   /* the one for people and scripts */
    char text[CAUSE_TEXT];
};

/* The two nodes of a move, either of which may be NODE_NONE, and their records, which may be NULL.
 */
struct cause_move {
    uint8_t from;
    uint8_t to;
    const struct record *from_record;
    const struct record *to_record;
};

/* Returns the nodes of a change, without records. */
struct cause_move cause_move_of(const struct change *change, uint8_t self);

struct cause cause_find(const struct conf *conf, const struct change *change,
                        const struct cause_move *move);

/* Returns the check that the record names as failed, or NULL if this node has none of that name. */
const struct conf_check *cause_failed_check(const struct conf *conf, const struct record *record);

#endif
