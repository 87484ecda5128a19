// SPDX-License-Identifier: MIT
#include "ipc/connections.h"

#include <string.h>

#define ERRNO_MAX 4095

size_t ipc_keep_parcel_size(const struct ipc_keep_parcel *parcel)
{
    return offsetof(struct ipc_keep_parcel, bytes) + parcel->length;
}

static bool is_node_or_none(uint8_t node)
{
    return node < CONF_NODES_MAX || node == IPC_NODE_NONE;
}

static bool is_order(const struct ipc_keep_order *order)
{
    return order->vip < CONF_VIPS_MAX &&
           (order->holds | order->serves | order->relays | order->is_last) <= 1 &&
           order->adopts <= order->serves && is_node_or_none(order->successor) &&
           is_node_or_none(order->standby) &&
           memchr(order->interface, '\0', sizeof(order->interface)) != NULL;
}

static bool is_report(const struct ipc_keep_report *report)
{
    return report->vip < CONF_VIPS_MAX &&
           (report->serves | report->is_preparing | report->is_busy | report->needs_vip) <= 1 &&
           report->obstacle < IPC_OBSTACLE_COUNT && report->obstacle_node < CONF_NODES_MAX &&
           report->error <= 0 && report->error >= -ERRNO_MAX;
}

bool ipc_keep_is_valid(const union ipc_keep_message *message, size_t length)
{
    if (length < offsetof(struct ipc_keep_parcel, bytes))
        return false;
    switch (message->type) {
    case IPC_KEEP_ORDER:
        return length == sizeof(message->order) && is_order(&message->order);
    case IPC_KEEP_REPORT:
        return length == sizeof(message->report) && is_report(&message->report);
    case IPC_KEEP_PARCEL:
        return message->parcel.node < CONF_NODES_MAX && message->parcel.length <= IPC_PARCEL_MAX &&
               length == ipc_keep_parcel_size(&message->parcel);
    default:
        return false;
    }
}
