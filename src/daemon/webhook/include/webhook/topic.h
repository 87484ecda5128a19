// SPDX-License-Identifier: MIT
/* topic: the recent history of one subject, and what has been reported about it. */
#pragma once

#include "ipc/webhook.h"

struct topic {
    struct ipc_subject subject; /* as last listed */
    bool has_counters;          /* `subject.moves` is from this run */

    /* What has happened. */
    enum condition seen;
    uint64_t seen_ns;    /* since when */
    uint64_t changed_ns; /* the last change of condition or holder */
    uint64_t cause_ns;   /* the last change of `subject.cause` */
    uint64_t flapped_ns; /* when the engine last called it flapping */
    uint64_t gained_ns;  /* when the VIP came to this node, if not yet reported; otherwise 0 */
    bool was_used;       /* it has had a holder in this run */
    bool was_fine;       /* it has passed, or been served, in this run */
    bool has_moved;      /* it has left a working holder since it was last down or free */
    char last_holder[CONF_NAME_MAX + 1]; /* empty once that node has been absent */
    char failure[IPC_REASON_MAX]; /* the reason of the last incident, if this node knows it */

    /* What any node has reported, as far as this node can infer. */
    enum condition reported;
    uint64_t reported_ns;
    uint16_t reported_cause;        /* 0: unknown */
    unsigned causes;                /* further causes of this outage that have been reported */
    char author[CONF_NAME_MAX + 1]; /* empty once that node has been absent */
    bool is_flapping;

    /* What this node has reported. */
    enum condition sent;
    char sent_holder[CONF_NAME_MAX + 1];
    bool owes_summary;
    bool has_sent;   /* in this run */
    uint32_t posted; /* bit per enum item_kind that was posted as an event of the hook */
    bool is_undelivered;
    bool is_one_sided;              /* undelivered, and written while this node heard no other */
    enum condition reported_before; /* `reported` before that */
    bool is_owed; /* people may have a wrong picture, which this node must correct */
};

/* Records the present state of the topic's subject. */
void topic_observe(struct topic *topic, const struct ipc_subject *subject,
                   const struct ipc_situation *now);

/* Returns true if forgetting the topic would lose nothing. */
bool topic_is_closed(const struct topic *topic);

static inline bool condition_is_served(enum condition condition)
{
    return condition == CONDITION_FINE || condition == CONDITION_IMPAIRED;
}

static inline bool topic_is_vip(const struct topic *topic)
{
    return topic->subject.kind == SUBJECT_VIP;
}

/* Returns true for a check or a fault of this node. */
static inline bool topic_is_local_failure(const struct topic *topic)
{
    return topic->subject.kind == SUBJECT_CHECK || topic->subject.kind == SUBJECT_FAULT;
}
