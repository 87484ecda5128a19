// SPDX-License-Identifier: MIT
/* schedule: what is to be reported next about a topic, when, and by which node. */
#pragma once

#include "webhook/news.h"

enum story {
    STORY_NONE,
    STORY_ONSET,    /* an incident has begun, or has become worse */
    STORY_END,      /* it is over */
    STORY_REMINDER, /* it goes on */
    STORY_CAUSE,    /* an outage goes on, for another reason */
    STORY_MOVE,     /* a VIP has come to this node */
    STORY_STATE,    /* the present state, whatever has been reported */
    STORY_FLAPPING, /* changes are no longer reported one by one */
    STORY_SUMMARY,  /* they have stopped */
};

struct plan {
    enum story story;
    uint64_t due_ns; /* for another node's story: when to assume that it is reported */
    const char *reporter;
};

struct plan schedule_next(const struct news *news, const struct topic *topic,
                          const struct ipc_situation *now);
