// SPDX-License-Identifier: MIT
/* moves: what kind of move each VIP made last, and why. */
#pragma once

#include "base/text.h"
#include "core/mono.h"

enum move_kind {
    MOVE_NONE,      /* the VIP has lost no holder since the start */
    MOVE_REQUESTED, /* by a drain, a take or a clean shutdown */
    MOVE_PREFERRED, /* from a working holder to a node that ranks higher */
    MOVE_FAILOVER,
    MOVE_APPARENT, /* this node lost its own network, and cannot hear the holder */
};

struct move {
    uint32_t vip; /* its id, as a reload may put another VIP in the slot */
    enum move_kind kind;
    uint32_t former;        /* id of the node that lost the VIP */
    struct mono open_until; /* until then a failover may turn out to be a clean shutdown */
    bool was_held;          /* since the start, or since the address was last free */
    bool was_first;         /* this node was the first holder that it has seen in this run */
    bool is_first;          /* the VIP has not come to this node again since then */
    bool was_found;         /* this node found the holder in place, and saw no move to it */
    uint8_t gains;          /* see struct ipc_moves */
    uint8_t yields;
    char reason[CAUSE_TEXT]; /* why the VIP last came to this node */
};
