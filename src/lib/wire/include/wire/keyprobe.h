// SPDX-License-Identifier: MIT
/*
 * keyprobe: finds out which cluster key a peer accepts and which it uses [SPEC K10]. A probe is an
 * ordinary question, so peers of every release answer it.
 */
#ifndef WIRE_KEYPROBE_H
#define WIRE_KEYPROBE_H

#include "wire/wire.h"

struct wire_key_probe {
    uint8_t peer;
    bool with_second; /* the MAC is made with the second key, which has to exist */
    uint64_t id;      /* of the question, not 0 */
};

/* Makes the datagram. Only a peer that accepts the key answers it. */
void wire_seal_key_probe(struct wire *wire, const struct wire_key_probe *probe,
                         struct datagram *ret);

/* Was this datagram from `peer`, which wire_ingress() has accepted, made with the first key? */
bool wire_is_of_first_key(const struct wire *wire, uint8_t peer, struct keyring_span datagram);

#endif
