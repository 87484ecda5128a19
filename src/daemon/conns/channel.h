// SPDX-License-Identifier: MIT
/* channel: the netlink sockets of this process. */
#ifndef CONNECTIONS_CHANNEL_H
#define CONNECTIONS_CHANNEL_H

#include "host/rtnetlink.h"

struct channels {
    struct netlink netfilter;
    struct netlink route;
    struct netlink diag;
    struct netlink_batch batch; /* room for one at a time */
};

/* Opens all of them. 0 or -errno; channels_close() is due in both cases. */
int channels_open(struct channels *channels);
void channels_close(struct channels *channels);

#endif
