// SPDX-License-Identifier: MIT
/*
 * will: the engine's last will is one datagram per peer that says "this engine process has ended"
 * [SPEC R44]. The engine prepares the datagrams; the keeper stores them, and sends them to the
 * configured addresses if the engine exits unexpectedly.
 *
 * A peer that receives one takes over at once, so they may be sent only after the engine is
 * certainly dead and all VIPs have been removed.
 */
#pragma once

#include "conf/conf.h"
#include "ipc/ipc.h"

struct will {
    const struct conf *conf;
    unsigned self;
    int fds[CONF_PATHS_MAX];             /* one per node address; -1: none */
    struct ipc_will deposits[NODES_MAX]; /* by node; length 0: none */
};

/* Opens the sockets without binding them. `conf` must outlive `will`. Returns 0 or -errno. */
[[nodiscard]] int will_open(struct will *will, const struct conf *conf, unsigned self);
/* Closes the sockets. Safe on a zeroed struct. */
void will_close(struct will *will);

/* Stores a will that passed ipc_valid_will(), replacing any earlier one for that node. */
void will_deposit(struct will *will, const struct ipc_will *one);

/* Drops the wills for the node slots in the bit mask, after a reload has reassigned them. */
void will_forget(struct will *will, uint64_t nodes);

/* Sends each will three times over every path, which takes up to 200 ms. Returns the number of
 * nodes for which a send succeeded. */
unsigned will_send(const struct will *will);
