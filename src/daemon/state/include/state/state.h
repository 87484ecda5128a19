// SPDX-License-Identifier: MIT
/*
 * state: the files in state_dir, and vipgossip-state, the only process that writes them. The parent
 * reads them at startup. A disk may hang, so the engine never waits for this process.
 *
 * The text files are replaced atomically, and only if their contents change:
 *
 *   drained   one line per drained VIP, or "*" for the whole node
 *   epoch     the highest epoch that this node has seen, in decimal [SPEC E1]
 *   identity  the cluster, the node's name, the machine in hex, and "own", "alias" or "refused".
 *             It shows that the node has yielded its name, or that its disk was cloned [SPEC J21]
 *   members   the cluster; then a line per joined node with its name, priority, swarm key and
 *             addresses; then "!ID TIME" for each forgotten node
 *
 * Below, `directory` is the open state_dir or the -errno of opening it. A function that writes a
 * file returns 0 once the data is on disk, or -errno.
 */
#pragma once

#include "ipc/state.h"
#include "launch/privilege.h"

struct state_setup {
    const char *path; /* the state directory */
    const char *cluster;
    int directory;
    int events_fd;      /* see ipc/state.h */
    int drained_fd;     /* see ipc/state.h */
    int alive_fd;       /* see ipc/alive.h */
    bool sends_history; /* send the engine the events of earlier runs; false after a restart */
    struct privilege_user user;
};

/* Runs vipgossip-state in a forked child, and returns its exit code once the engine has exited and
 * everything is written. The process outlives a killed parent, so that the events of a crash are
 * saved. */
int state_main(const struct state_setup *setup);

struct drained {
    int directory;
    bool node;        /* the whole node is drained */
    uint32_t vips;    /* one bit per drained VIP */
    int64_t since_ms; /* the file's modification time in ms since 1970, or 0 */
};

/* Opens state_dir, creating its last component if necessary, and reads "drained". Failing to create
 * the directory matters only once the node is drained. If the file is unreadable, logs that and
 * returns -1, because the node would otherwise start undrained. */
int drained_open(struct drained *drain, const struct conf *conf);
[[nodiscard]] int drained_write(int directory, const char *text, size_t length);

/* These read and write the epoch, from which the metric of routed VIPs is derived. Failures are
 * only logged: the peers also report the epoch, and losing it slows down just one failover. A
 * missing epoch reads as 0. `path` names state_dir in the log. */
uint32_t epoch_file_read(int directory, const char *path);
void epoch_file_write(int directory, const char *path, uint32_t epoch);

/* Reads the node's saved identity. Zeroes `ret` if there is no valid file for this cluster. */
void identity_file_read(const struct conf *conf, struct conf_identity *ret);
[[nodiscard]] int identity_file_write(int directory, const char *cluster,
                                      const struct conf_identity *identity);

/* An unusable file is logged and treated as empty, because discovery finds the nodes again. */
void members_file_read(const struct conf *conf, struct ipc_saved_members *ret);
[[nodiscard]] int members_file_write(int directory, const char *cluster,
                                     const struct ipc_saved_members *remembered);
