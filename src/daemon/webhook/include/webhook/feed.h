// SPDX-License-Identifier: MIT
/*
 * feed: the hook's events as posts, for a program that expects them as from the shipped script.
 * Each event is a post of its own, except that the same change of several VIPs shares one. This
 * module does no I/O.
 */
#pragma once

#include "ipc/checker.h"
#include "webhook/news.h"

#define FEED_MAX (2 * VIPS_MAX)

/* Starts zeroed. */
struct feed {
    unsigned count;
    uint64_t first_ns; /* when the first and the last of the waiting events arrived */
    uint64_t last_ns;
    struct ipc_hook_call *calls[FEED_MAX];
};

/* Copies an event, and records in `news` that it is posted. If the feed is full, `news` reports the
 * change instead. */
void feed_add(struct feed *feed, struct news *news, const struct ipc_hook_call *call,
              uint64_t now_ns);

/* Returns true if the waiting events should be posted now. */
bool feed_is_due(const struct feed *feed, uint64_t now_ns);

/* Removes the oldest event, and those that share its post. Returns false if there is none. */
bool feed_next(struct feed *feed, const struct ipc_situation *now, struct bulletin *ret);
