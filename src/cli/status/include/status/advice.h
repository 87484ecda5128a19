// SPDX-License-Identifier: MIT
/*
 * advice: phrases for remedies that depend on how the daemon is deployed. A container has no
 * systemd, and a daemon configured by variables has no file. Peers are assumed to be deployed like
 * this node.
 */
#pragma once

#include "status/snapshot.h"

#include <stdbool.h>

struct advice_text {
    char text[352];
};

#define ADVICE_EACH "each node" /* in place of a node's name */

/* Returns "run 'systemctl restart vipgossipd' on NODE", or its equivalent for a container. */
struct advice_text advice_restart(const struct snapshot *facts, const char *node);
struct advice_text advice_start(const struct snapshot *facts, const char *node);
/* Advises stopping the daemon so that it stays stopped after a reboot. */
struct advice_text advice_disable(const struct snapshot *facts, const char *node);
struct advice_text advice_log(const struct snapshot *facts, const char *node);
/* Advises how to put a changed configuration into effect. */
struct advice_text advice_apply(const struct snapshot *facts, const char *node);
/* Returns "vipgossip.conf", the path given with -c, or "the VIPGOSSIP_ variables". */
const char *advice_configuration(const struct snapshot *facts);
/* Returns the settings that let a VIP stay on a host that stalls. */
struct advice_text advice_for_stalls(const struct snapshot *facts);
/* Advises how to put a longer `interval` into effect. */
struct advice_text advice_apply_interval(const struct snapshot *facts);
/* Returns an interval that suits the round trip, and that the configuration accepts. */
int advice_interval_s(const struct snapshot *facts, int64_t rtt_us);

/* The remedy if the kernel refuses rules with EPERM, although the daemon has CAP_NET_ADMIN. */
#define ADVICE_USER_NAMESPACE                                                                    \
    "current kernels let no unprivileged container rewrite packets: use a privileged container " \
    "or a virtual machine"

/* Rewrites the 'vipgossip ...' and 'vipgossipd ...' commands in `text` so that they can be pasted
 * into a shell on the host: adds --socket, -c and `docker exec` where needed. The caller frees the
 * result, which is NULL if out of memory. */
char *advice_adapt(const struct snapshot *facts, const char *text);

/* A problem and its remedy. */
struct diagnosis {
    char problem[768];
    char remedy[1600];
};

/* Explains why another node refuses to let this one join. facts->refused_by must be known. */
struct diagnosis refusal_of_self(const struct snapshot *facts);

/* Explains why this node refuses to let a host join. `refusal` is an entry of facts->refuses. */
struct diagnosis refusal_of_other(const struct snapshot *facts,
                                  const struct snapshot_refusal *refusal);
