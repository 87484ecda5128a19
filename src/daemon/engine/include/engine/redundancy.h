// SPDX-License-Identifier: MIT
/*
 * redundancy: since when the cluster has lacked what the next failover needs: a standby for each
 * VIP, and a daemon on each node of its swarm stack. Status decides how long is too long.
 */
#ifndef ENGINE_REDUNDANCY_H
#define ENGINE_REDUNDANCY_H

#include "conf/conf.h"
#include "core/discovery.h"
#include "engine/pack.h"
#include "ipc/checker.h"

/* All zero at the start. A time of 0 means that nothing is lacking. */
struct redundancy {
    struct {
        uint32_t id;
        struct mono since;
    } no_standby[CONF_VIPS_MAX];
    struct ipc_stack stack;
    struct mono missing_since[CONF_NODES_MAX]; /* of each node of the stack */
};

/* Takes what a manager says about the stack. */
void redundancy_take_stack(struct redundancy *redundancy, const struct ipc_stack *stack);

/* Runs each second while the core runs. */
void redundancy_look(struct redundancy *redundancy, const struct conf *conf,
                     const struct discovery *discovery, struct mono now);

/* Add keys to the status, and to that of one VIP. */
void redundancy_pack(const struct redundancy *redundancy, const struct conf *conf, struct mono now,
                     struct pack *pack);
void redundancy_pack_vip(const struct redundancy *redundancy, const struct core *core, uint8_t vip,
                         struct mono now, struct pack *pack);

#endif
