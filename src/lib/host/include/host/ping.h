// SPDX-License-Identifier: MIT
/*
 * ping: the ICMP echo messages that verify a routed VIP [SPEC E2], and raw sockets that receive no
 * others. Any kernel replies to them, so the host at the other end needs no vipgossip.
 */
#ifndef HOST_PING_H
#define HOST_PING_H

#include "conf/conf.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define PING_BYTES 28 /* without the IP header */

enum ping_kind {
    PING_TO_VIP = 1,
    PING_TO_HOLDER,
    PING_CONFIRMATION, /* from the holder to the standby: PING_TO_VIP has arrived */
};

struct ping {
    bool is_reply;
    uint8_t kind;     /* enum ping_kind */
    uint16_t address; /* which one of the VIP's, from 0 */
    uint32_t vip;     /* these three are ids of names */
    uint32_t standby;
    uint32_t holder;
};

/* Writes an echo request. */
void ping_write(const struct ping *ping, uint8_t family, uint8_t ret[static PING_BYTES]);

/* Reads what a raw socket has received: for IPv4 that begins with the IP header. */
bool ping_parse(const uint8_t *bytes, size_t length, uint8_t family, struct ping *ret);

/* Returns a non-blocking socket, or -errno. Needs CAP_NET_RAW. */
int ping_open(uint8_t family);

/* Sends an echo request. Returns 0 or -errno. */
int ping_send(int fd, const struct conf_address *to, const struct ping *ping);

#endif
