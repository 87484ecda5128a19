// SPDX-License-Identifier: MIT
/*
 * problems: the rules for OK, WARNING and CRITICAL, and the sentences that say what is wrong and
 * what to do. A pure function of the status.
 */
#pragma once

#include "status/snapshot.h"

#include <assert.h>
#include <jansson.h>

/* Long enough for a daemon to restart, and for hosts that boot together to come up. */
#define GRACE_MS 10000

/* The numbers are the exit codes of monitoring plugins. */
enum status {
    STATUS_OK,
    STATUS_WARNING,
    STATUS_CRITICAL,
    STATUS_UNKNOWN, /* no daemon answered */
    STATUS_COUNT,
};

/* Returns "ok", "warning", "critical" or "unknown". */
static inline const char *problems_status_name(enum status status)
{
    static const char *const names[STATUS_COUNT] = {
        [STATUS_OK] = "ok",
        [STATUS_WARNING] = "warning",
        [STATUS_CRITICAL] = "critical",
        [STATUS_UNKNOWN] = "unknown",
    };

    assert(status < STATUS_COUNT);
    return names[status];
}

struct problems {
    enum status status;
    /* owned arrays of objects with "code", "level", "text", "remedy", "marked", "vip", "folded",
     * and perhaps "remedy_in_doctor" and "check" */
    json_t *critical;
    json_t *warnings;
    json_t *newest;                 /* the problem that was added last */
    const struct snapshot_vip *vip; /* the VIP whose rules are running, or nullptr */
    struct snapshot_list outages;   /* the VIPs whose outage has been reported */
    struct snapshot_list offered;   /* the free addresses that remedies have suggested */
};

/* Finds the problems. Unknown values never count as problems. Free `ret` with problems_deinit(). */
void problems_judge(const struct snapshot *facts, struct problems *ret);
/* Parses a status and finds its problems. `socket` is the control socket
 * that the status came from, or nullptr. */
void problems_find(const json_t *json, const char *socket, struct problems *ret);

/* Prepends `status`, `problems` (worst first), and their codes, levels, remedies and parts. */
void problems_write(const struct problems *problems, json_t *facts);
/* Returns a new entry of `problem_parts` for these marked sentences. */
json_t *problems_split(const char *text, const char *remedy);

void problems_deinit(struct problems *problems);

/* Returns whether a check fails without anything being wrong: it decides nothing on this node, this
 * node lacks its role (such as a database's primary), or its failure marks a preferred standby. */
bool problems_is_normal_failure(const struct snapshot_check *check);
