// SPDX-License-Identifier: MIT
/*
 * news: decides what is reported, when, and by which node. It reads no clock and does no I/O.
 *
 * A message states the difference between what is true and what has been reported, once that has
 * lasted. So every incident gets an end, and the last message is true.
 *
 * The nodes exchange nothing for this. All follow every incident and pick the same node to report
 * it; the others assume that it has. Where their views may differ, the rules prefer a second
 * message to none.
 */
#pragma once

#include "webhook/bulletin.h"
#include "webhook/topic.h"

/* Subjects that are no longer listed stay until their end has been reported. */
#define NEWS_TOPICS_MAX (2 * IPC_SUBJECTS_MAX)

/* Starts zeroed. */
struct news {
    uint64_t started_ns;
    uint64_t arrival_ns; /* when this node or another last came up */
    unsigned count;
    struct topic topics[NEWS_TOPICS_MAX];
};

/* Returns true, and fills `ret`, if this node has a message to send. */
bool news_step(struct news *news, const struct ipc_situation *now, struct bulletin *ret);

/* Records that this item was posted as an event of the hook, so that the next message leaves it
 * out. */
void news_note_posted(struct news *news, const struct item *item);

/* Records that no message waits any more. A late one may have arrived after newer ones from other
 * nodes, so whatever it said that is no longer true will be corrected. */
void news_confirm(struct news *news);

/* Records that the one-sided messages were discarded, because this node may have been cut off. */
void news_withdraw(struct news *news, uint64_t now_ns);

/* Records that a message was lost. The present state of every topic that it may have covered is
 * then sent again. */
void news_repeat(struct news *news);

/* Finds or adds a topic. Returns nullptr if there is no room. */
struct topic *news_topic(struct news *news, enum subject_kind kind, const char *name);
