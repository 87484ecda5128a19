// SPDX-License-Identifier: MIT
/*
 * keyprobe: asks the peers which cluster keys they accept and use, for `vipgossip rotate`
 * [SPEC K10]. The client repeats the probes and waits for the replies.
 */
#ifndef ENGINE_KEYPROBE_H
#define ENGINE_KEYPROBE_H

#include "state.h"

/* Answers the request "keys". With "first" or "second" it probes the peers with that key. */
void keyprobe_request(void *arg, const char *which, struct pack *pack);

/* Notes a reply in `engine->message`, which wire_ingress() has made of this datagram. */
void keyprobe_receive(struct engine *engine, const uint8_t *bytes, size_t length);

#endif
