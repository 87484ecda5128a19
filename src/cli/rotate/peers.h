// SPDX-License-Identifier: MIT
/* peers: checks through the daemon that the other nodes are ready for a change of keys. */
#ifndef ROTATE_PEERS_H
#define ROTATE_PEERS_H

#include "keytext.h"

#include "shared/invocation.h"
#include "status/snapshot.h"

enum peers_need {
    PEERS_ACCEPT_SECOND, /* before the second key is used */
    PEERS_USE_FIRST,     /* before the second key is removed */
};

struct peers_check {
    const struct invocation *invocation;
    const struct snapshot *facts;
    const struct keytext *keys; /* what the key file holds now */
    enum peers_need need;
};

/* Returns CLI_DONE, or an exit code after naming each node that is not ready, and the remedy. */
int peers_check(const struct peers_check *check);

#endif
