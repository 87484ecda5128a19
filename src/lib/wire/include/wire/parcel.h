// SPDX-License-Identifier: MIT
/*
 * parcel: a datagram that carries opaque bytes between the connections processes of two nodes
 * [SPEC C1]. Parcels never reach the core, and have their own counter and replay window.
 */
#ifndef WIRE_PARCEL_H
#define WIRE_PARCEL_H

#include "wire/wire.h"

/* The incarnation of the receiver comes before the contents. */
#define WIRE_PARCEL_MAX (DATAGRAM_MAX - DATAGRAM_HEADER - 8)

struct wire_parcel {
    uint8_t peer;                 /* index of the receiver, or of the sender */
    struct keyring_span contents; /* at most WIRE_PARCEL_MAX bytes */
};

/* Tells a parcel from other datagrams, by its magic alone. */
bool wire_is_parcel(const uint8_t *bytes, size_t length);

/* Makes the datagram. False: no incarnation of the receiver is confirmed. */
bool wire_seal_parcel(struct wire *wire, const struct core *core, const struct wire_parcel *parcel,
                      struct datagram *ret);

/* Authenticates a parcel; `ret` points into the datagram. A drop is counted. */
enum drop wire_open_parcel(struct wire *wire, const struct core *core, struct keyring_span datagram,
                           struct wire_parcel *ret);

#endif
