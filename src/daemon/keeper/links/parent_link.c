// SPDX-License-Identifier: MIT
#include "links/parent_link.h"

#include "links/engine_link.h"
#include "state.h"

#include "log/log.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

static_assert(sizeof(union ipc_parent_message) < RESIDENT_BLOCK_MAX, "a reload's offer is locked");

static void fill_report(const struct keeper *keeper, struct ipc_keeper_state *ret)
{
    *ret = (struct ipc_keeper_state){.type = IPC_PARENT_KEEPER_STATE,
                                     .generation = keeper->reload.generation,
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
    struct ipc_order order;
    int pidfd = -1;

    fill_report(keeper, &link->reported);
    if (ipc_send(link->fd, &link->reported) < 0)
        return -1;
    ipc_await(link->fd);
    (void)ipc_receive_with(link->fd, IPC_AT_STARTUP, (struct iovec){&order, sizeof(order)},
                           (struct ipc_attachment){.fd = &pidfd});
    return pidfd;
}

/* Returns false if there is no further message. */
static bool read_message(struct keeper *keeper)
{
    union ipc_parent_message *message = malloc(sizeof(*message));
    const int type = message == nullptr ? -ENOMEM
                                        : ipc_receive(keeper->parent.fd, IPC_PARENT_TO_KEEPER,
                                                      message, sizeof(*message));

    if (type == IPC_PARENT_RELOAD && keeper->reload.offer == nullptr) {
        keeper->reload.offer = &message->reload;
        return true;
    }
    free(message);
    if (type == IPC_PARENT_STOP) {
        keeper->stop_wanted = true;
    } else if (type == IPC_PARENT_ABORT) {
        engine_link_fail(&keeper->engine);
    } else if (type != -EAGAIN) {
        log_error("the parent process %s; handing the VIPs over and exiting",
                  type == -EPIPE ? "has exited" : "sent an invalid message");
        keeper->parent.fd = -1;
        keeper->stop_wanted = true;
    }
    return type > 0;
}

void parent_link_receive(struct keeper *keeper)
{
    while (keeper->parent.fd >= 0 && read_message(keeper)) {
    }
}

void parent_link_report(struct keeper *keeper)
{
    struct parent_link *link = &keeper->parent;
    struct ipc_keeper_state places;

    link->is_blocked = false;
    /* The engine must learn that a reload is complete before the parent sends it the next one. */
    if (link->fd < 0 || keeper->engine.unsent > 0)
        return;
    fill_report(keeper, &places);
    if (memcmp(&places, &link->reported, sizeof(places)) == 0)
        return;
    link->is_blocked = ipc_send(link->fd, &places) == -EAGAIN;
    if (!link->is_blocked)
        link->reported = places;
}
