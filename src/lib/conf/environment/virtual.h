// SPDX-License-Identifier: MIT
/* Converts the addresses in KEEPALIVED_VIRTUAL_IPS and similar variables to VIPs. */
#pragma once

#include "parse/draft.h"

struct conf_virtual {
    struct conf_address address;
    char device[16]; /* empty: use KEEPALIVED_INTERFACE, or else the routing table */
    bool has_vip;
};

struct conf_virtuals {
    const char *interface; /* the value of KEEPALIVED_INTERFACE, or "" */
    unsigned count;
    struct conf_virtual all[CONF_ADDRESSES_MAX];
};

/* Appends the addresses in one variable to `list`. */
int conf_virtual_read(struct conf_virtuals *list, const struct conf_place *place, const char *text);
/* Creates the VIPs for `list`. Call it after the nodes have been added. */
int conf_virtual_apply(struct conf_virtuals *list, struct conf_target *target,
                       const struct conf_place *place);
