// SPDX-License-Identifier: MIT
/*
 * inventory: a node's tenants and label mistakes, and their encoding for other nodes [SPEC R137].
 * An inventory serves status and events only. No decision depends on it.
 */
#pragma once

#include <stddef.h>

#include "ipc/parcel_message.h"
#include "ipc/pool.h"

#define INVENTORY_TENANTS_MAX (VIPS_MAX * TENANTS_MAX)
#define INVENTORY_BYTES_MAX   MESSAGE_INVENTORY_MAX

struct inventory_tenant {
    uint32_t vip;             /* id of the VIP's name */
    struct ipc_tenant tenant; /* without `created_s`, `health` and `shortfall` */
};

struct inventory {
    unsigned tenant_count;
    unsigned mistake_count;
    struct inventory_tenant tenants[INVENTORY_TENANTS_MAX];
    struct ipc_mistake mistakes[IPC_MISTAKES_MAX]; /* a later release may send unknown kinds */
};

struct inventory_bytes {
    uint32_t version; /* a hash of the bytes; 0 for an empty inventory */
    uint32_t length;
    uint8_t bytes[INVENTORY_BYTES_MAX];
};

void inventory_encode(const struct inventory *inventory, struct inventory_bytes *ret);

/* Decodes a peer's inventory and cleans its texts. If it is malformed, returns false and leaves
 * `ret` empty. */
bool inventory_decode(const uint8_t *bytes, size_t length, struct inventory *ret);

bool inventory_has_mistake(const struct inventory *inventory, const struct ipc_mistake *mistake);
/* Returns true for the report of a reserved address as such, which is nobody's mistake. */
bool inventory_is_reservation(const struct ipc_mistake *mistake);
/* Returns the `kind` of a mistake as docs/reference/STATUS.md lists it. */
const char *inventory_mistake_name(uint32_t kind);

#define INVENTORY_PORT_TEXT sizeof "65535:65535/udp"

/* Formats a port as in the label vipgossip.ports, such as "443" or "5353:53/udp". */
const char *inventory_port_text(const struct ipc_port *port, char text[static INVENTORY_PORT_TEXT]);
