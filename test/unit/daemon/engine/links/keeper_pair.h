// SPDX-License-Identifier: MIT
/* keeper_pair: a link to the keeper, whose other end the test operates. */
#ifndef KEEPER_PAIR_H
#define KEEPER_PAIR_H

#include "links/keeper_link.h"

#define VIPS      3
#define ADDRESSES 5

/* A link and the keeper's end of it. */
struct pair {
    uv_loop_t loop;
    struct keeper_link link;
    int engine;
    int keeper;
    unsigned messages;
    unsigned losses;
    unsigned wills;
    struct ipc_message last;
};

void open_pair(struct pair *pair);
void close_pair(struct pair *pair);
/* Returns the next message that the keeper reads, and asserts that it is valid. */
struct ipc_message read_message(struct pair *pair);

#endif
