// SPDX-License-Identifier: MIT
/* channel: the netlink sockets of the conns process. */
#pragma once

#include "host/rtnetlink.h"

struct channels {
    struct netlink netfilter;
    struct netlink route;
    struct netlink diag;
    struct netlink_batch batch; /* shared by all sockets */
    int alive_fd;               /* the process's watchdog timer, or -1 */
    unsigned progress;          /* calls of channels_note_progress() */
};

/* Opens the sockets. Returns 0 or -errno; call channels_close() in either case. */
[[nodiscard]] int channels_open(struct channels *channels);
void channels_close(struct channels *channels);

/* Call this for each item of a task that grows with the host's connections. It resets the watchdog
 * now and then, so that a busy process is not killed as frozen. */
void channels_note_progress(struct channels *channels);
