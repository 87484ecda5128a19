// SPDX-License-Identifier: MIT
/*
 * request: the line that a client of the control socket sends. See ipc/control.h.
 */
#ifndef ENGINE_REQUEST_H
#define ENGINE_REQUEST_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum request {
    REQUEST_PARTIAL, /* no newline yet, and still room for one */
    REQUEST_UNKNOWN, /* a line that is no request, or none within CONTROL_REQUEST_MAX bytes */
    REQUEST_STATUS,
    REQUEST_EVENTS,
    REQUEST_EVENTS_FOLLOW,
    REQUEST_DRAIN,
    REQUEST_DRAIN_FOR,
    REQUEST_UNDRAIN,
    REQUEST_RELOAD,
    REQUEST_FORGET,
    REQUEST_KEYS,
};

/*
 * What the first line of `bytes` asks for. What follows the line is ignored. `ret_name`, of
 * CONTROL_REQUEST_MAX bytes, becomes the name that the request has, or empty.
 */
enum request request_parse(const char *bytes, size_t length, char *ret_name);

struct drain_order {
    bool drained;
    const char *vip;  /* empty: the whole node */
    uint64_t keep_ms; /* for connections, where keep_connections is not set */
};

/* Reads a drain or undrain request. `ret->vip` points into `name`. False: it is malformed. */
bool request_read_drain(enum request request, const char *name, struct drain_order *ret);

#endif
