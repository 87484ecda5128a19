// SPDX-License-Identifier: MIT
#include "will.h"

#include <string.h>

_Static_assert(WIRE_WILL_MAX <= IPC_WILL_BYTES_MAX, "a last will fits into its message");

void will_compose(void *arg, uint8_t node, struct ipc_will *ret)
{
    const struct engine *engine = arg;
    struct record record;
    struct datagram datagram;

    core_will(engine->core, &record);
    wire_will(&engine->wire, &record, node, &datagram);
    ret->length = datagram.length;
    memcpy(ret->bytes, datagram.bytes, datagram.length);
}

void will_deposit_for(struct engine *engine, uint64_t nodes)
{
    const uint64_t peers = conf_nodes(&engine->conf) & ~(UINT64_C(1) << engine->core_config.self);

    keeper_link_deposit(&engine->keeper, nodes & peers);
}

void will_deposit(struct engine *engine)
{
    will_deposit_for(engine, UINT64_MAX);
}
