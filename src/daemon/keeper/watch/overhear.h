// SPDX-License-Identifier: MIT
/* overhear: receives the beacons of an open cluster ahead of the firewall. */
#pragma once

#include "base/family.h"
#include "links/engine_link.h"

#include "conf/conf.h"
#include "ipc/loop.h"

struct overhear {
    bool is_wanted[KEEPER_FAMILIES];
    int fds[KEEPER_FAMILIES]; /* valid if wanted; negative: open failed */
    unsigned reads;           /* packets read in the current rate-limit window */
    uint64_t window_end_ns;
};

/* Opens and closes sockets as the configuration needs them. `may_listen` is false on a witness,
 * which has no privileges. */
void overhear_update(struct overhear *overhear, const struct conf *conf, unsigned self,
                     bool may_listen);
void overhear_close(struct overhear *overhear);

void overhear_watch(const struct overhear *overhear, struct loop *loop);
void overhear_read(struct overhear *overhear, const struct loop *loop,
                   const struct engine_link *engine);
