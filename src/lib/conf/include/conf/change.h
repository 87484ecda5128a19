// SPDX-License-Identifier: MIT
/*
 * change: what a reload changes. Nodes, VIPs and checks are known by their name, wherever they
 * stand in the file: one with the same name before and after is the same, and goes on in its slot
 * (conf/slots.h).
 */
#ifndef CONF_CHANGE_H
#define CONF_CHANGE_H

#include "conf/conf.h"

/* Bit per slot: what was there has gone, and something new may have the slot. */
struct conf_change {
    uint64_t nodes;
    uint32_t vips;   /* on another interface it is another VIP */
    uint32_t checks; /* one that looks at something else is another one */
};

struct conf_reload {
    const struct conf *before;
    const struct conf *after;
    unsigned self; /* index of before->nodes */
    const char (*interfaces_before)[16];
    const char (*interfaces_after)[16];
};

/* The changes, once every entry is in its slot. */
void conf_change_find(const struct conf_reload *reload, struct conf_change *ret);

/* Do these two look at the same thing in the same way? A change of the interval or of what a result
 * means keeps the result valid. Of `reload` only `before` and `after` count. */
bool conf_change_is_same_check(const struct conf_reload *reload, unsigned before, unsigned after);

/* May a running daemon take the new configuration? 0, or -1 with a sentence in `error`. */
int conf_change_is_allowed(const struct conf_reload *reload, struct conf_error *error);

/* "2 nodes added, VIP addresses changed: web": for people. `text` has room for `size` bytes. */
void conf_change_text(const struct conf_reload *reload, const struct conf_change *change,
                      char *text, size_t size);

/* Are all counts and indexes of `conf` within their bounds, and its names ended? */
bool conf_is_sound(const struct conf *conf);

#endif
