// SPDX-License-Identifier: MIT
/*
 * watcher: the unit that runs `vipgossip migrate watch`. The watcher ends the drains of a
 * migration. Those drains outlast a reboot, so its unit starts with vipgossipd until they have
 * ended.
 */
#pragma once

#include "migration.h"

/* Returns true if the watcher runs, or would run after a reboot. */
bool watcher_exists(const struct migration *self);

/* Starts the watcher unless it runs. Returns false after a message. */
bool watcher_start(const struct migration *self);

/* Deletes the watcher's unit. A running watcher goes on until it has finished. */
void watcher_retire(const struct migration *self);

/* Stops the watcher, and deletes its unit. */
void watcher_stop(const struct migration *self);
