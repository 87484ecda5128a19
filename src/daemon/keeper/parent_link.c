// SPDX-License-Identifier: MIT
#include "parent_link.h"

#include "state.h"

#include "ipc/checker.h"
#include "log/log.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

static void fill_places(const struct keeper *keeper, struct ipc_places *ret)
{
    *ret = (struct ipc_places){.generation = keeper->reload.generation,
                               .answered = keeper->reload.answered,
                               .address_changes = keeper->updates.address_changes};
    for (unsigned vip = 0; vip < keeper->conf.vip_count; vip++)
        if (keeper->conf.vips[vip].address_count > 0)
            memcpy(ret->interfaces[vip], keeper->interfaces[keeper->interface_of[vip]].name,
                   sizeof(ret->interfaces[vip]));
}

int parent_link_begin(struct keeper *keeper)
{
    struct parent_link *link = &keeper->parent;
    int pidfd = -1;

    fill_places(keeper, &link->told);
    if (ipc_packet_send(link->fd, &link->told, sizeof(link->told)) < 0)
        return -1;
    while (ipc_packet_receive_with(link->fd, &(char){0}, 1, &pidfd) == -EAGAIN)
        (void)poll(&(struct pollfd){.fd = link->fd, .events = POLLIN}, 1, -1);
    return pidfd;
}

struct pollfd parent_link_source(const struct parent_link *link)
{
    return (struct pollfd){.fd = link->fd,
                           .events = (short)(POLLIN | (link->is_blocked ? POLLOUT : 0))};
}

/* False: there is no further message. */
static bool read_one(struct keeper *keeper)
{
    union ipc_parent_message *message = malloc(sizeof(*message));
    const long length =
        message == NULL ? -ENOMEM : ipc_parent_receive(keeper->parent.fd, message, NULL, 0);
    const uint16_t order = length == (long)sizeof(message->order) ? message->type : 0;

    if (length > 0 && keeper->reload.offer == NULL &&
        ipc_valid_reload(&message->reload, (size_t)length)) {
        keeper->reload.offer = &message->reload;
        return true;
    }
    free(message);
    if (order == IPC_PARENT_STOP) {
        keeper->stop_wanted = true;
    } else if (order == IPC_PARENT_ABORT) {
        keeper->ended = true;
    } else if (length != -EAGAIN) {
        log_error("the parent process %s; handing the VIPs over and exiting",
                  length == 0 ? "has exited" : "sent an invalid message");
        keeper->parent.fd = -1;
        keeper->stop_wanted = true;
    }
    return length > 0;
}

void parent_link_read(struct keeper *keeper)
{
    while (keeper->parent.fd >= 0 && read_one(keeper)) {
    }
}

void parent_link_report(struct keeper *keeper)
{
    struct parent_link *link = &keeper->parent;
    struct ipc_places places;

    link->is_blocked = false;
    /* The engine has to hear of a switch before the parent can offer it the next one. */
    if (link->fd < 0 || keeper->engine.outbox.count > 0)
        return;
    fill_places(keeper, &places);
    if (memcmp(&places, &link->told, sizeof(places)) == 0)
        return;
    link->is_blocked = ipc_packet_send(link->fd, &places, sizeof(places)) == -EAGAIN;
    if (!link->is_blocked)
        link->told = places;
}
