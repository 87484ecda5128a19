// SPDX-License-Identifier: MIT
/*
 * What a reload changes. Nodes, VIPs and checks are identified by name, not by their position in
 * the file, and keep their slots (conf/slots.h).
 */
#pragma once

#include "conf/conf.h"

/* One bit per slot whose entry was added, removed or replaced. */
struct conf_change {
    uint64_t nodes;
    uint32_t vips;   /* a VIP on another interface counts as replaced */
    uint32_t checks; /* a check that tests something else counts as replaced */
};

struct conf_reload {
    const struct conf *before;
    const struct conf *after;
    unsigned self; /* index into before->nodes */
    const char (*interfaces_before)[16];
    const char (*interfaces_after)[16];
};

/* Finds the changes. Call it after conf_slots_preserve(). */
void conf_change_find(const struct conf_reload *reload, struct conf_change *ret);

/* Returns the index in reload->before of the VIP at `after`, or -1 if it is new or replaced. */
int conf_change_find_vip(const struct conf_reload *reload, unsigned after);

struct conf_keyword;

/* Returns true if `key` has the same value in the old and the new struct of its section. */
bool conf_change_is_same_value(const struct conf_reload *reload, const struct conf_keyword *key,
                               const void *before, const void *after);

/* Returns true if both checks test the same thing in the same way, so that the last result stays
 * valid. Uses only reload->before and reload->after. */
bool conf_change_is_same_check(const struct conf_reload *reload, unsigned before, unsigned after);
/* Also returns true for an edited holder_only check, whose failure no standby can test again. */
bool conf_change_keeps_result(const struct conf_reload *reload, unsigned before, unsigned after);

/* Returns 0 if a running daemon may apply the change, or -1 with the reason in `error`. */
int conf_change_is_allowed(const struct conf_reload *reload, struct conf_error *error);
