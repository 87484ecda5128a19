// SPDX-License-Identifier: MIT
/* boot_order: makes vipgossipd start no sooner in a boot than keepalived did. */
#pragma once

#include "migration.h"

#include <stdio.h>

/* Writes the unit that orders the boot, and reports that in one line. Changes nothing if that unit
 * exists, or if keepalived waits for nothing that vipgossipd does not. Returns false after a
 * message. */
bool boot_order_keep(const struct migration *self);

bool boot_order_exists(void);

/* Deletes that unit, if it exists. Returns false after a message. */
bool boot_order_remove(FILE *err);
