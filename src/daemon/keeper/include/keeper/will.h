// SPDX-License-Identifier: MIT
/*
 * will: the engine's last will, one datagram for each other node: "this incarnation has ended"
 * [SPEC R44]. The keeper stores them while the engine runs and sends them when it has ended by
 * itself. The engine writes the datagrams; the configuration says where they go.
 *
 * They may be sent only when no address of ours is in the kernel and the engine has certainly
 * ended: a node that receives one takes over at once.
 */
#ifndef KEEPER_WILL_H
#define KEEPER_WILL_H

#include "conf/conf.h"
#include "ipc/ipc.h"

struct will {
    const struct conf *conf;
    unsigned self;
    int fds[CONF_PATHS_MAX];                  /* one for each own address; -1: none */
    struct ipc_will deposits[CONF_NODES_MAX]; /* by node; length 0: none */
};

/* Opens the sockets, not bound yet. `conf` must outlive `will`. 0 or -errno. */
int will_open(struct will *will, const struct conf *conf, unsigned self);
/* Also of one that is all zero. */
void will_close(struct will *will);

/* Keeps a last will that ipc_valid_will() has accepted, in place of an earlier one. */
void will_deposit(struct will *will, const struct ipc_will *one);

/* These nodes (bit per slot) have gone or are new: their former wills are for nobody. */
void will_forget(struct will *will, uint64_t nodes);

/* Sends every deposited will, three times, over every path; takes up to 200 ms. Returns how many
 * nodes there were that the kernel took one for. */
unsigned will_send(const struct will *will);

#endif
