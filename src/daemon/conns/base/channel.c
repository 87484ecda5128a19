// SPDX-License-Identifier: MIT
#include "base/channel.h"

#include "ipc/alive.h"

#include <errno.h>
#include <stdlib.h>

constexpr unsigned ITEMS_PER_RESET = 256;

int channels_open(struct channels *channels)
{
    *channels = (struct channels){
        .batch = {.bytes = malloc(NETLINK_SEND_BYTES), .size = NETLINK_SEND_BYTES}, .alive_fd = -1};
    int result = channels->batch.bytes == nullptr ? -ENOMEM : 0;
    if (result == 0)
        result = netlink_open(&channels->route, NETLINK_ROUTE);
    if (result == 0)
        result = netlink_open(&channels->netfilter, NETLINK_NETFILTER);
    return result == 0 ? netlink_open(&channels->diag, NETLINK_SOCK_DIAG) : result;
}

void channels_close(struct channels *channels)
{
    netlink_close(&channels->netfilter);
    netlink_close(&channels->route);
    netlink_close(&channels->diag);
    free(channels->batch.bytes);
}

void channels_note_progress(struct channels *channels)
{
    if (++channels->progress % ITEMS_PER_RESET == 0 && channels->alive_fd >= 0)
        ipc_alive_reset(channels->alive_fd, IPC_ALIVE_SLEEP_S);
}
