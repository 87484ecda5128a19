// SPDX-License-Identifier: MIT
/*
 * unit: programs of notify that do nothing but start a systemd unit where the VIP is, and stop it
 * elsewhere. vipgossip.conf has `service` for that, which needs no shell and no root.
 */
#ifndef IMPORT_UNIT_H
#define IMPORT_UNIT_H

#include "tree.h"

#define UNITS_MAX 8

struct units {
    const char *names[UNITS_MAX];
    unsigned count;
};

/* The units that the section, an instance or a sync group, has started and stopped. */
void unit_find(struct pool *pool, const struct statement *section, struct units *ret);

/* Does this command start or stop these, and nothing else? */
bool unit_is_order(struct pool *pool, const char *line, const struct units *units);

#endif
