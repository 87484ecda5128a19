// SPDX-License-Identifier: MIT
/* keyprobe: tests which keys the peers accept, for `vipgossip rotate`. */
#include "state.h"

#include <string.h>

/* Returns the id for this round of key probes. The core uses timestamps as ids for its own probes,
 * so it ignores replies with these huge values. */
static uint64_t probe_id(const struct keyprobe *keyprobe)
{
    return UINT64_MAX - keyprobe->round;
}

static void begin_round(struct engine *engine, bool with_second)
{
    engine->requests.keyprobe = (struct keyprobe){.round = engine->requests.keyprobe.round + 1};
    if (!engine->running || engine->step.ending ||
        (with_second && engine->network.wire.keyring.generations < 2))
        return;
    EACH_BIT (node, engine_peers(engine)) {
        const struct wire_key_probe probe = {
            .peer = node, .with_second = with_second, .id = probe_id(&engine->requests.keyprobe)};
        struct datagram datagram = {};

        wire_seal_key_probe(&engine->network.wire, &probe, &datagram);
        (void)udp_send(&engine->network.udp, probe.peer, &datagram);
    }
}

void keyprobe_request(struct engine *engine, const char *which, struct pack *pack)
{
    const struct keyring *keyring = &engine->network.wire.keyring;
    const bool with_second = strcmp(which, CONTROL_KEY_SECOND) == 0;

    if (with_second || strcmp(which, CONTROL_KEY_FIRST) == 0)
        begin_round(engine, with_second);
    pack_map(pack);
    pack_key_map(pack, "ids");
    for (unsigned i = 0; i < keyring->generations; i++)
        pack_key_uint(pack, i == 0 ? CONTROL_KEY_FIRST : CONTROL_KEY_SECOND, keyring->key_id[i]);
    pack_end(pack);
    pack_key_map(pack, "replies");
    EACH_BIT (node, engine->requests.keyprobe.replied & engine_peers(engine)) {
        const bool uses_first = (engine->requests.keyprobe.use_first >> node & 1) != 0;

        pack_key_text(pack, engine->conf.nodes[node].name,
                      uses_first ? CONTROL_KEY_FIRST : CONTROL_KEY_SECOND);
    }
    pack_end(pack);
    pack_end(pack);
}

void keyprobe_receive(struct engine *engine, const uint8_t *bytes, size_t length)
{
    struct keyprobe *keyprobe = &engine->requests.keyprobe;
    const uint8_t peer = engine->inputs.message.peer;

    if (engine->inputs.message.reply != probe_id(keyprobe))
        return;
    keyprobe->replied |= UINT64_C(1) << peer;
    if (wire_used_first_key(&engine->network.wire, peer, (struct keyring_span){bytes, length}))
        keyprobe->use_first |= UINT64_C(1) << peer;
}
