// SPDX-License-Identifier: MIT
/*
 * recall: reads from the events of earlier runs which VIPs this node had, so that spreading gives
 * it the same ones again [SPEC R157].
 */
#pragma once

#include "conf/conf.h"
#include "core/event.h"

struct recall {
    const struct conf *conf;
    uint8_t self;
    uint32_t count;  /* events read */
    uint64_t unsent; /* bitmask of the VIPs that the core has yet to hear of */
    uint32_t held[VIPS_MAX];
};

/* Reads one stored event, oldest first. Ignores what it does not understand. */
void recall_read(struct recall *recall, const char *event, size_t length);
/* Returns false if the core knows all that was read. */
bool recall_next(struct recall *recall, struct event *ret);
