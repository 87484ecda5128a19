// SPDX-License-Identifier: MIT
/*
 * settle: acts on what updates.c has noted. A VIP that lost an address is removed as a whole where
 * needed, and the engine is told.
 */
#ifndef KEEPER_SETTLE_H
#define KEEPER_SETTLE_H

#include "conf/conf.h"

struct keeper;

struct settle {
    bool owner_named[CONF_VIPS_MAX]; /* the log has said that another program owns an address */
    bool taken_told[CONF_VIPS_MAX];  /* the engine knows of that */
};

bool settle_is_pending(const struct keeper *keeper);
void settle_all(struct keeper *keeper);

/* Logs once per VIP that another program owns one of its addresses, and once when that is over. */
void settle_log_owners(struct keeper *keeper);

#endif
