// SPDX-License-Identifier: MIT
/*
 * ping: the ICMP echo messages that verify a routed VIP [SPEC E2], and raw sockets filtered for
 * them. Any kernel replies to them, so the other host need not run vipgossip.
 */
#pragma once

#include "conf/conf.h"

#include <stddef.h>
#include <stdint.h>

#define PING_BYTES 28 /* without the IP header */

enum ping_kind : uint8_t {
    PING_TO_VIP = 1,
    PING_TO_HOLDER,
    PING_CONFIRMATION, /* from the holder to the standby: PING_TO_VIP has arrived */
};

struct ping {
    bool is_reply;
    enum ping_kind kind;
    uint16_t address; /* index among the VIP's addresses */
    uint32_t vip;     /* this and the next two are values of name_id() */
    uint32_t standby;
    uint32_t holder;
};

/* Writes an echo request. */
void ping_write(const struct ping *ping, uint8_t family, uint8_t ret[static PING_BYTES]);

/* Parses a packet from a raw socket, which includes the IP header for IPv4 only. */
bool ping_parse(const uint8_t *bytes, size_t length, uint8_t family, struct ping *ret);

/* Opens a non-blocking socket; needs CAP_NET_RAW. Returns the descriptor or -errno. */
[[nodiscard]] int ping_open(uint8_t family);

/* Sends an echo request. Returns 0 or -errno. */
[[nodiscard]] int ping_send(int fd, const struct conf_address *to, const struct ping *ping);
