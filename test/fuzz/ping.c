// SPDX-License-Identifier: MIT
/* ICMP messages from anybody: what is accepted is read the same after it was written again. */
#include "host/ping.h"
#include "input.h"

#include <sys/socket.h>

static void check(const uint8_t *data, size_t size, uint8_t family)
{
    uint8_t bytes[PING_BYTES];
    struct ping ping;
    struct ping again;

    if (!ping_parse(data, size, family, &ping))
        return;
    ping_write(&ping, AF_INET6, bytes);
    MUST(ping_parse(bytes, sizeof(bytes), AF_INET6, &again));
    MUST(!again.is_reply && again.kind == ping.kind && again.address == ping.address);
    MUST(again.vip == ping.vip && again.standby == ping.standby && again.holder == ping.holder);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    check(data, size, AF_INET);
    check(data, size, AF_INET6);
    return 0;
}
