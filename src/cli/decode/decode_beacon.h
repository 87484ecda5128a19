// SPDX-License-Identifier: MIT
/* decode_beacon: a beacon as text. */
#ifndef DECODE_BEACON_H
#define DECODE_BEACON_H

#include "decode_text.h"

#include "conf/key.h"

/*
 * Prints the beacon if `keys` (may be NULL) prove it. In an open cluster the nodes that it names
 * are added to `conf`, so that their other datagrams can be proved. False: the beacon is bad.
 */
bool decode_beacon(const struct decode_text *text, struct conf *conf, const struct conf_keys *keys,
                   struct keyring_span datagram);

#endif
