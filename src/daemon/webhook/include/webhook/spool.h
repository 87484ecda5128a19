// SPDX-License-Identifier: MIT
/* spool: the messages that wait for delivery, in order, and when to try again. It does no I/O. */
#pragma once

#include "common/span.h"
#include "webhook/bulletin.h"
#include "webhook/reply.h"

#define SPOOL_MAX         64
#define SPOOL_LIFETIME_NS (15 * NS_PER_M)

/* Starts zeroed. */
struct spool {
    unsigned count;
    uint32_t dropped;          /* messages that were given up */
    uint64_t failing_since_ns; /* 0 unless the last request failed */
    uint64_t pause_ns;         /* the last back-off */
    uint64_t retry_ns;         /* when it ends */
    uint64_t embargo_ns;       /* when the receiver's Retry-After ends */
    struct spool_entry {
        uint64_t added_ns;
        struct bulletin bulletin;
    } entries[SPOOL_MAX];
};

/* Takes ownership of a message. When full, drops the second-oldest message, because the oldest may
 * be in transit. */
void spool_add(struct spool *spool, const struct bulletin *bulletin, uint64_t now_ns);

/* Returns when to send the first message, or UINT64_MAX if there is none. */
uint64_t spool_due_ns(const struct spool *spool);

/* Records the reply to the first message. After a failure, expired messages are dropped, except for
 * the newest: its retries find out when the receiver works again. */
void spool_settle(struct spool *spool, const struct reply *reply, uint64_t now_ns);

/* Ends the back-off, but not a wait that the receiver has asked for. */
void spool_hurry(struct spool *spool);

/* Forgets the failures of the previous URL. */
void spool_change_receiver(struct spool *spool);

/* Removes the messages that match. Returns true if there were any. */
bool spool_remove(struct spool *spool, bool (*matches)(const struct bulletin *bulletin));

void spool_clear(struct spool *spool);
