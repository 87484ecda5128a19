// SPDX-License-Identifier: MIT
#include "links/links.h"

#include <sys/socket.h>

void links_close(struct links *links)
{
    channel_close(&links->keeper.channel);
    checker_link_close(&links->checker);
    channel_close(&links->connections.channel);
    state_link_close(&links->state);
    channel_close(&links->parent.channel);
    /* Notify the keeper now: a slow client must not delay the removal of addresses. */
    (void)shutdown(links->keeper.channel.fd, SHUT_RDWR);
    control_finish(&links->control);
    control_close(&links->control);
}
