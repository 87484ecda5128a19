// SPDX-License-Identifier: MIT
/*
 * overlap: how a peer's VIPs relate to this node's. VRRP has no cluster, only instances, so the
 * hosts that `vipgossip import` converts one by one all get the same cluster name, and each has its
 * own set of VIPs. In any other cluster that would be a mistake.
 */
#ifndef ENGINE_OVERLAP_H
#define ENGINE_OVERLAP_H

#include "conf/conf.h"
#include "core/core.h"
#include "core/record.h"

enum overlap {
    OVERLAP_SAME,    /* the configurations agree, as far as they have to */
    OVERLAP_DIFFERS, /* they do not */
    OVERLAP_NONE,    /* the peer belongs to another pair, and is of no concern here */
};

/* Returns true if the record has the VIP with the same addresses and settings. */
bool overlap_has_vip(const struct core_vip *vip, const struct record *record);

enum overlap overlap_of(const struct conf *conf, const struct core_config *config,
                        const struct record *record);

#endif
