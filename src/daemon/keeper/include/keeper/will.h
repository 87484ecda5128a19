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
/* Also safe on a zeroed struct. */
void will_close(struct will *will);

/* Keeps a last will that ipc_valid_will() has accepted, in place of an earlier one. */
void will_deposit(struct will *will, const struct ipc_will *one);

/* Drops the wills for the node slots in the bit mask, whose nodes have changed. */
void will_forget(struct will *will, uint64_t nodes);

/* Sends each will three times over every path, which takes up to 200 ms. Returns the number of
 * nodes for which a send succeeded. */
unsigned will_send(const struct will *will);

#endif
