// SPDX-License-Identifier: MIT
#include "ipc/state.h"

#include <stdio.h>

static void add_line(struct ipc_drained *order, const char *line)
{
    order->length += (uint32_t)snprintf(order->text + order->length,
                                        sizeof(order->text) - order->length, "%s\n", line);
}

void ipc_drained_fill(const struct conf *conf, bool node, uint32_t vips, struct ipc_drained *ret)
{
    *ret = (struct ipc_drained){.sequence = ret->sequence};
    if (node)
        add_line(ret, IPC_DRAINED_NODE);
    for (unsigned vip = 0; vip < conf->vip_count; vip++)
        if ((vips >> vip & 1) != 0)
            add_line(ret, conf->vips[vip].name);
}
