// SPDX-License-Identifier: MIT
/* egress_link: the messages between the engine and the conns process about vipgossip.egress. */
#pragma once

#include "ipc/connections.h"

struct egress_link {
    uint32_t vips;      /* bit per VIP for which a container on this node has had the label */
    uint32_t elsewhere; /* those of them that another node holds, as last sent */
    const struct ipc_egress_counts *counts; /* NULL unless a status reply is being packed */
};
