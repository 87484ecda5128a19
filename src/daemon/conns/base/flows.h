// SPDX-License-Identifier: MIT
/* Sets of TCP connections to a VIP, identified by their addresses and ports. */
#pragma once

#include "conf/conf.h"

#include <stddef.h>
#include <stdint.h>
#include <sys/socket.h>

/* The `owner` value for a connection that no node serves any more, and that must be reset. */
#define FLOW_RESET UINT8_MAX

enum flow_kind : uint16_t {
    FLOW_SOCKET,
    FLOW_TRANSLATED, /* DNAT to a target that only this host can reach, such as a container */
    FLOW_ROUTED,     /* NAT to or from another host that routes through a VIP */
    FLOW_OPENING,    /* a socket that listens on the VIP, or is still connecting from it */
};

struct flow {
    uint8_t vip[16]; /* an IPv4 address takes the first 4 bytes */
    uint8_t client[16];
    uint16_t vip_port; /* network byte order */
    uint16_t client_port;
    uint8_t family;
    uint8_t owner;       /* the node that serves it, or FLOW_RESET; ignored in comparisons */
    enum flow_kind kind; /* ignored in comparisons */
};

struct flows {
    struct flow *items;
    size_t count;
    size_t size;
};

struct vip_ref {
    const struct conf *conf;
    unsigned index;
};

static inline const struct conf_vip *vip_ref_section(struct vip_ref vip)
{
    return &vip.conf->vips[vip.index];
}

static inline unsigned vip_ref_count(struct vip_ref vip)
{
    return vip_ref_section(vip)->address_count;
}

static inline const struct conf_address *vip_ref_address(struct vip_ref vip, unsigned i)
{
    return &vip.conf->addresses[vip_ref_section(vip)->address_first + i];
}

/* Returns true if the connection depends on this host. A FLOW_ROUTED connection survives any move,
 * because the next holder applies the same NAT, so it is neither forwarded nor reset. */
static inline bool flow_is_served(const struct flow *flow)
{
    return flow->kind == FLOW_SOCKET || flow->kind == FLOW_TRANSLATED;
}

/* Converts `flow->vip` or `flow->client`. */
struct conf_address flow_address(const struct flow *flow, const uint8_t *end);
/* Returns the index of this address among the VIP's addresses, or -1. */
int vip_ref_find(struct vip_ref vip, uint8_t family, const uint8_t *bytes);

/* Returns false if the list is full or memory runs out. */
bool flows_add(struct flows *flows, const struct flow *flow);
/* Sorts the list and removes duplicates, for flows_contain(). */
void flows_sort(struct flows *flows);
bool flows_contain(const struct flows *flows, const struct flow *flow);
/* Frees the items and leaves an empty list. */
void flows_clear(struct flows *flows);
