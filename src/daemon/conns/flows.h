// SPDX-License-Identifier: MIT
/*
 * flows: TCP connections of a VIP, by their addresses and ports.
 */
#ifndef CONNECTIONS_FLOWS_H
#define CONNECTIONS_FLOWS_H

#include "conf/conf.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/socket.h>

/* Connections beyond this many are not kept. */
#define FLOWS_MAX ((size_t)256 * 1024)

/* The owner of a connection that no node serves any more. */
#define FLOW_RESET UINT8_MAX

struct flow {
    uint8_t vip[16]; /* as in struct conf_address */
    uint8_t client[16];
    uint16_t vip_port; /* network order */
    uint16_t client_port;
    uint8_t family;
    uint8_t owner; /* the node that serves it, or FLOW_RESET; no part of its identity */
};

struct flows {
    struct flow *items;
    size_t count;
    size_t size;
};

/* Returns the size of an address of that family. */
static inline size_t flow_bytes(uint8_t family)
{
    return family == AF_INET ? 4 : 16;
}

/* Returns which of the VIP's addresses, from 0, these bytes are; or -1. */
int flow_find_address(const struct conf *conf, unsigned vip, uint8_t family, const uint8_t *bytes);

/* False: the list is full, or memory is short. */
bool flows_add(struct flows *flows, const struct flow *flow);
/* Sorts the list and removes duplicates, for flows_contain(). */
void flows_sort(struct flows *flows);
bool flows_contain(const struct flows *flows, const struct flow *flow);
/* Empties the list and frees its memory. */
void flows_clear(struct flows *flows);

#endif
