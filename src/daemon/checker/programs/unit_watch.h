// SPDX-License-Identifier: MIT
/*
 * Polls the started units of the VIPs that this node holds, and reports those that are down. It
 * starts nothing again, because someone may have stopped a unit on purpose.
 */
#pragma once

#include "base/spawn.h"
#include "programs/services.h"

#define UNIT_WATCH_MAX (VIPS_MAX * CONF_ARGUMENTS_MAX)

struct unit_watch {
    struct services *services;
    uv_timer_t timer;
    struct spawn *spawn; /* the running systemctl, or nullptr */
    bool has_warned;     /* of a failure to poll, since the last success */
    unsigned unit_count;
    const char *units[UNIT_WATCH_MAX]; /* the units to poll, each once */
    char output[SPAWN_OUTPUT_MAX + 1];
};

/* `watch` must be zeroed, and stay valid until the loop has run after unit_watch_close(). */
void unit_watch_open(struct unit_watch *watch, struct services *services);
void unit_watch_close(struct unit_watch *watch);

/* Call this after each change of the services or their configuration. It abandons a running poll,
 * which may have seen a start or stop of our own. */
void unit_watch_update(struct unit_watch *watch);
