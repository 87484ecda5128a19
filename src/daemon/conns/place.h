// SPDX-License-Identifier: MIT
/*
 * place: the interface of a VIP, as the kernel has it now.
 */
#ifndef CONNECTIONS_PLACE_H
#define CONNECTIONS_PLACE_H

#include "channel.h"
#include "flows.h"
#include "list.h"

#include "host/kernel.h"

#define PLACE_OWN_MAX 128

struct place {
    struct kernel_link link;
    struct list_host host;
    struct conf_address source;   /* an own address there, of the family of the VIP's first; or 0 */
    bool has[CONF_ADDRESSES_MAX]; /* which addresses of the VIP, from 0, are there */
    bool has_copy;                /* another program has one of them on another interface */
    unsigned own_count;
    struct conf_address own[PLACE_OWN_MAX]; /* of the whole host, but for this VIP's */
};

/* A VIP of a configuration. */
struct vip_ref {
    const struct conf *conf;
    unsigned index;
};

static inline unsigned vip_ref_count(struct vip_ref vip)
{
    return vip.conf->vips[vip.index].address_count;
}

static inline const struct conf_address *vip_ref_address(struct vip_ref vip, unsigned i)
{
    return &vip.conf->addresses[vip.conf->vips[vip.index].address_first + i];
}

/* Returns 0 or -errno. */
int place_find(struct netlink *route, struct vip_ref vip, const char *name, struct place *ret);

/* True if the client is this host itself. */
bool place_is_local(const struct place *place, struct vip_ref vip, const struct flow *flow);

#endif
