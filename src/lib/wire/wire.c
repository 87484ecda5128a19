// SPDX-License-Identifier: MIT
#include "wire/wire.h"

#include <string.h>

#include "datagram.h"
#include "replay.h"

#include "common/array.h"

static const char *const drop_names[] = {
#define X(name, text) [DROP_##name] = (text),
    DROPS(X)
#undef X
};
static_assert(ARRAY_SIZE(drop_names) == DROP_COUNT, "every drop has a name");

const char *drop_name(enum drop drop)
{
    CHECK(drop < DROP_COUNT);
    return drop_names[drop];
}

void wire_init(struct wire *wire, const struct keyring *keyring, uint64_t incarnation)
{
    CHECK(incarnation != 0);
    memset(wire, 0, sizeof(*wire));
    wire->keyring = *keyring;
    wire->incarnation = incarnation;
    wire->first_counter = 1;
    for (unsigned n = 0; n < NODES_MAX; n++)
        wire->peers[n].counter = wire->first_counter;
}

void wire_reconfigure(struct wire *wire, const struct keyring *keyring, uint64_t nodes)
{
    static const struct signed_record nothing;

    /* Never reuse a counter, even if a removed node comes back [SPEC D1]. */
    for (unsigned n = 0; n < NODES_MAX; n++)
        if ((nodes >> n & 1) != 0 && wire->peers[n].counter > wire->first_counter)
            wire->first_counter = wire->peers[n].counter;
    for (unsigned n = 0; n < NODES_MAX; n++)
        if ((nodes >> n & 1) != 0) {
            wire->records[n] = nothing;
            wire->peers[n] = (struct wire_peer){.counter = wire->first_counter};
        }
    /* Forces this node's record to be signed again, with the new key. */
    wire->records[keyring->self] = nothing;
    keyring_wipe(&wire->keyring);
    wire->keyring = *keyring;
}

void wire_wipe(struct wire *wire)
{
    keyring_wipe(&wire->keyring);
}

int wire_loss_permille(const struct wire *wire, uint8_t peer)
{
    CHECK(peer < wire->keyring.node_count);
    return replay_loss_permille(&wire->peers[peer].windows.confirmed);
}
