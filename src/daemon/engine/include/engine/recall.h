// SPDX-License-Identifier: MIT
/*
 * recall: reads from the events of earlier runs which node held each VIP last, and which VIPs this
 * node had [SPEC R49, R157]. Without a state directory, the core does without both.
 */
#pragma once

#include <netinet/ether.h>

#include "conf/conf.h"
#include "core/event.h"

struct recall {
    const struct conf *conf;
    uint8_t self;
    bool is_recent;  /* the newest event is young enough for its holders to count */
    uint32_t count;  /* events read */
    uint64_t unsent; /* bitmask of the VIPs that the core has yet to hear of */
    uint32_t holder[VIPS_MAX];
    struct ether_addr mac[VIPS_MAX];
    uint32_t held[VIPS_MAX];
};

/* Reads one stored event, oldest first. Ignores what it does not understand. */
void recall_read(struct recall *recall, const char *event, size_t length, int64_t wall_ms);
/* Returns false if the core knows all that was read. */
bool recall_next(struct recall *recall, struct event *ret);
