// SPDX-License-Identifier: MIT
/* channel: the netlink sockets of the conns process. */
#pragma once

#include "host/rtnetlink.h"

struct channels {
    struct netlink netfilter;
    struct netlink route;
    struct netlink diag;
    struct netlink_batch batch; /* shared by all sockets */
};

/* Opens the sockets. Returns 0 or -errno; call channels_close() in either case. */
[[nodiscard]] int channels_open(struct channels *channels);
void channels_close(struct channels *channels);
