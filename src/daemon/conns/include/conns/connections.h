// SPDX-License-Identifier: MIT
/*
 * connections: the process that keeps the TCP connections of a VIP alive over a planned move, and
 * resets the clients of those that cannot be kept. The keeper starts it and gives it the
 * configuration; its orders come from the engine (ipc/connections.h). If it fails, VIPs move all
 * the same.
 */
#ifndef CONNECTIONS_CONNECTIONS_H
#define CONNECTIONS_CONNECTIONS_H

#include "conf/conf.h"
#include "launch/privilege.h"

#include <sys/types.h>

struct connections {
    pid_t pid; /* 0: there is none, and the rest means nothing */
    int pidfd;
    int fd;
};

struct connections_begin {
    const struct conf *conf;
    unsigned self;
    const struct privilege_user *user;
    int engine_fd; /* stays the caller's */
};

/* Starts the process. 0 or -errno. */
int connections_start(const struct connections_begin *begin, struct connections *ret);

/* From here on the indexes are those of this configuration. 0 or -errno. */
int connections_configure(const struct connections *connections, const struct conf *conf,
                          unsigned self);

/* Lets the process clean up for at most `patience_ms`, and ends it. Does nothing if there is none.
 */
void connections_stop(struct connections *connections, int patience_ms);

/* Removes all that a stopped daemon has left on this host for kept connections. 0 or -errno. */
int connections_clean_up(void);

#endif
