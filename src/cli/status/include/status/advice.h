// SPDX-License-Identifier: MIT
/*
 * advice: phrases for remedies that depend on how the daemon is deployed. A container has no
 * systemd, and a daemon configured by variables has no file. Peers are assumed to be deployed like
 * this node. The phrases contain marks (shared/marks.h), which whatever prints them must strip.
 */
#pragma once

#include "shared/marks.h"
#include "status/snapshot.h"

#include <stdio.h>

struct advice_text {
    char text[1280];
};

[[gnu::format(printf, 1, 2)]]
struct advice_text advice_format(const char *format, ...);

/* In place of a node's name. */
#define ADVICE_EACH "each node"
#define ADVICE_HERE "this host"

/* One of our own commands. A remedy never spells one out, because it may need --socket, -c or
 * `docker exec` before it can be pasted into a shell on the host. */
struct advice_command {
    const char *program;
    const char *arguments; /* or nullptr, like the next two */
    const char *file;      /* for -c, in place of the daemon's file */
    const char *after;     /* a shell command that must succeed first */
    bool reads_file;
    bool uses_socket;
    bool needs_sudo;
};

/* Each takes the arguments, then any further members: RUN_TOOL("reload", .after = "cp a b"). */
#define RUN_TOOL(...) \
    ((struct advice_command){.program = "vipgossip", .uses_socket = true, .arguments = __VA_ARGS__})
#define RUN_DAEMON(...) \
    ((struct advice_command){.program = "vipgossipd", .reads_file = true, .arguments = __VA_ARGS__})
#define RUN_DOCTOR RUN_TOOL("doctor", .reads_file = true)
#define RUN_STATUS RUN_TOOL("status")

/* Returns the marked command, as the host of `node` can run it. */
struct advice_text advice_quote(const struct snapshot *facts, struct advice_command command,
                                const char *node);
/* Returns "run 'COMMAND' on NODE". */
struct advice_text advice_run(const struct snapshot *facts, struct advice_command command,
                              const char *node);

/* `docker exec` and its filters are longer than a line. While facts->footnote is set, commands omit
 * them, and advice_print_footnote() shows them once if any command did. */
struct advice_footnote {
    bool is_needed;
};
void advice_print_footnote(const struct snapshot *facts, FILE *out);

/* Returns the name of a systemd unit as an argument for a shell. */
struct advice_text advice_quote_unit(const char *unit);

/* Advises ending the node's drain: that of its swarm, of the whole node, or else of `vip`. */
struct advice_text advice_undrain(const struct snapshot *facts, const struct snapshot_node *node,
                                  const char *vip);
/* Advises ending the failure of a holder_only check on a node that no longer runs it. */
struct advice_text advice_clear_failure(const struct snapshot *facts,
                                        const struct snapshot_check *check, const char *node);
/* Advises the remaining steps of a migration from keepalived. */
struct advice_text advice_migrate(const struct snapshot *facts);
/* These return "run 'systemctl restart vipgossipd' on NODE" and the like, or the equivalent without
 * that unit. If `facts` is nullptr, they cover both a unit and a container, and name no node. */
struct advice_text advice_restart(const struct snapshot *facts, const char *node);
struct advice_text advice_start(const struct snapshot *facts, const char *node);
struct advice_text advice_log(const struct snapshot *facts, const char *node);
/* Advises how to get the VIPs off a node that sends but receives nothing. */
struct advice_text advice_stop_deaf(const struct snapshot *facts, const char *node);
/* Advises stopping the daemon so that it stays stopped after a reboot. */
struct advice_text advice_disable(const struct snapshot *facts, const char *node);
/* Advises reading the log of the unit that an error message of systemctl names. */
struct advice_text advice_unit_log(const char *error, const char *node);
/* Advises how to put a changed configuration into effect. */
struct advice_text advice_apply(const struct snapshot *facts, const char *node);
/* Advises applying a file of this host that has changed since the daemon read it. */
struct advice_text advice_apply_changed(const struct snapshot *facts, const char *file);
/* Returns `remedy`, which is for a cluster key that may differ. If this node's key file has changed
 * since, that may be the correction, so the advice to apply it comes first. */
struct advice_text advice_for_key(const struct snapshot *facts, const char *remedy);
/* Returns "vipgossip.conf", the path given with -c, or "the VIPGOSSIP_ variables". */
const char *advice_configuration(const struct snapshot *facts);
/* Returns a VIP in mode quorum, if possible one that has the default lease; or nullptr. */
const struct snapshot_vip *advice_find_quorum(const struct snapshot *facts);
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

/* A problem and its remedy. */
struct diagnosis {
    struct advice_text problem;
    struct advice_text remedy;
};

/* Explains why another node refuses to let this one join. facts->refused_by must be known. */
struct diagnosis refusal_of_self(const struct snapshot *facts);

/* Explains why this node refuses to let a host join. `refusal` is an entry of facts->refuses. */
struct diagnosis refusal_of_other(const struct snapshot *facts,
                                  const struct snapshot_refusal *refusal);
