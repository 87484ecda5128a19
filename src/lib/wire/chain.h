// SPDX-License-Identifier: MIT
/*
 * chain: renews a signed record without another signature [SPEC K8]. Each token leads to the one
 * before it, and the last of them to the anchor, which the record names; nobody can go the other
 * way. So a token proves that its author said the same so much longer, also to those who get it
 * from a relay.
 */
#ifndef CHAIN_H
#define CHAIN_H

#include "wire/wire.h"

/* Whose chain it is: no token of one is worth anything in another. */
struct chain_author {
    uint32_t node; /* id */
    uint64_t incarnation;
};

/* A new chain for the record of this node with that seq. */
void chain_make(const struct keyring *keyring, const struct record *record, struct chain *ret);

/* Does the renewal follow `known`, which is one of the same record, or its anchor with 0 steps? */
bool chain_follows(const struct chain_author *author, const struct renewal *known,
                   const struct renewal *renewal);

#endif
