// SPDX-License-Identifier: MIT
/*
 * limits: the bounds of the protocol. The configuration parser checks them; the core asserts them.
 */
#pragma once

#include "common/cluster.h"

#define UNHEARD_MAX            16 /* nodes that one record lists as not heard directly [SPEC R14] */
#define UNHEARD_DEAD_SLOTS     4  /* entries of that list reserved for nodes that are not alive */
#define RELAYS_MAX             2
#define DEAD_INCARNATIONS_MAX  8
#define MESSAGE_RECORDS_MAX    12 /* records per datagram, including the sender's */
#define MESSAGE_ABOUT_MAX      8  /* records that one probe can request */
#define MESSAGE_CHALLENGES_MAX 4
#define MESSAGE_RESPONSES_MAX  4
#define SIGNATURE_BYTES        64
#define TOKEN_BYTES            12 /* size of a hash chain token, which renews a record [SPEC K8] */
#define EXCEPTIONS_MAX         64 /* inactive swarm nodes per record [SPEC F7] */

#define RECORD_NEXT_MS_MAX 100000U /* the slowest heartbeat: 10 x the longest interval */
