// SPDX-License-Identifier: MIT
/*
 * advice: phrases for remedies that depend on how the daemon is deployed. A container has no
 * systemd, and a daemon configured by variables has no file. Peers are assumed to be deployed like
 * this node.
 */
#ifndef STATUS_ADVICE_H
#define STATUS_ADVICE_H

#include "status/snapshot.h"

#include <stdbool.h>

struct advice_text {
    char text[320];
};

/* "run 'systemctl restart vipgossipd' on NODE", "restart the vipgossip container on NODE" */
struct advice_text advice_restart(const struct snapshot *facts, const char *node);
struct advice_text advice_start(const struct snapshot *facts, const char *node);
/* Stops the daemon so that it stays stopped after a reboot. */
struct advice_text advice_disable(const struct snapshot *facts, const char *node);
struct advice_text advice_log(const struct snapshot *facts, const char *node);
/* Puts a changed configuration into effect. */
struct advice_text advice_apply(const struct snapshot *facts, const char *node);
/* "vipgossip.conf", the path given with -c, or "the VIPGOSSIP_ variables" */
const char *advice_configuration(const struct snapshot *facts);
/* Returns the advice for a host that stalls. No variable sets `realtime`. */
const char *advice_for_stalls(const struct snapshot *facts);

/* Rewrites the 'vipgossip ...' and 'vipgossipd ...' commands in `text`, so that they can be pasted
 * into a shell on the host: with the socket and the file in use, and through `docker exec`. The
 * caller frees the result. NULL without memory. */
char *advice_adapt(const struct snapshot *facts, const char *text);
/* Returns whether `text` begins with the whole name of `node`, which may be NULL. */
bool advice_names_node(const char *text, const char *node);

/* Why a host that has the key cannot join. */
struct diagnosis {
    char problem[768];
    char remedy[1600];
};

/* Explains why this node is refused. `refused_by` must be known. */
struct diagnosis refusal_of_self(const struct snapshot *facts);

/* Explains why this node refuses a host in `refuses`. */
struct diagnosis refusal_of_other(const struct snapshot *facts,
                                  const struct snapshot_refusal *refusal);

#endif
