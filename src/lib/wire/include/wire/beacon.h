// SPDX-License-Identifier: MIT
/*
 * beacon: the bytes of the datagram by which nodes find each other [SPEC J1..J3]. Its MAC is made
 * with the discovery key, so one hash shows whether an unknown sender has the cluster key.
 */
#ifndef WIRE_BEACON_H
#define WIRE_BEACON_H

#include "core/beacon.h"
#include "wire/wire.h"

/* Tells a beacon from other datagrams, by its magic alone. */
bool wire_is_beacon(const uint8_t *bytes, size_t length);

void wire_seal_beacon(const struct keyring *keyring, const struct beacon *beacon,
                      struct datagram *ret);

/* Authenticates and decodes a beacon. `ret` is undefined after a drop, which is not counted. */
enum drop wire_open_beacon(const struct keyring *keyring, struct keyring_span datagram,
                           struct beacon *ret);

#endif
