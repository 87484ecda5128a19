// SPDX-License-Identifier: MIT
/*
 * Beacons of a host that has the key. The input is a row of bodies, each behind three bytes: its
 * length, and how it is sent. Whatever they say, discovery stays within its bounds, asks only for
 * members that the parent accepts, and can send what it replies.
 */
#include "wire/beacon.h"
#include "common/name.h"
#include "conf/value.h"
#include "datagram.h"
#include "engine/convert.h"
#include "input.h"

#include <stdlib.h>
#include <string.h>

enum how {
    HOW_INCARNATION = 3, /* which of four */
    HOW_FRESH = 4,       /* with the echo that the node waits for */
    HOW_LATER = 8,       /* after a timer */
};

static struct keyring keyring = {.generations = 1, .key_id = {1}, .cluster = 1};
static struct discovery discovery;
static struct discovery_event event;

/* Returns the nonce of the node. */
static uint64_t step(enum discovery_event_type type)
{
    static const struct discovery_send call;
    static struct discovery_actions actions;
    static struct conf_members members;
    struct beacon beacon;
    struct datagram datagram;

    event.type = type;
    discovery_step(&discovery, &event, &actions);
    for (unsigned i = 0; i < actions.send_count; i++) {
        for (unsigned at = 0; discovery_beacon(&discovery, &actions.sends[i], &at, &beacon);) {
            wire_seal_beacon(&keyring, &beacon, &datagram);
            MUST(wire_open_beacon(&keyring, (struct keyring_span){datagram.bytes, datagram.length},
                                  &beacon) == DROP_NONE);
        }
    }
    convert_members(&discovery, &members);
    MUST(conf_members_are_valid(&members));
    MUST(discovery_beacon(&discovery, &call, &(unsigned){}, &beacon));
    return beacon.nonce;
}

static void begin(void)
{
    static const struct ip_address own = {4, {10, 0, 0, 1}};
    static struct discovery_config config = {.is_open = true, .forget_after_ns = 9 * NS_PER_S};
    static struct core *core;
    struct core_config core_config = {.node_count = 1, .interval_ns = NS_PER_S, .incarnation = 1};

    config.self = (struct contact){0, name_id("a"), "a", 100, 1, {own}};
    core_config.nodes[0].id = config.self.id;
    if (core == nullptr)
        core = malloc(core_size());
    MUST(core != nullptr);
    event.now.ns = NS_PER_S;
    core_init(core, &core_config, event.now);
    discovery_init(&discovery, core, &config, event.now);
}

/* The header has to have the id of the name in the body, which no fuzzer would find. */
static uint32_t sender_of(const uint8_t *body, size_t length)
{
    char name[UINT8_MAX + 1] = "";

    if (length > 4 && body[3] <= length - 4)
        memcpy(name, body + 4, body[3]);
    return name_id(name);
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
    struct header header = {.cluster = keyring.cluster};
    struct datagram datagram;
    struct beacon beacon;

    MUST(wire_open_beacon(&keyring, (struct keyring_span){bytes, length}, &beacon) != DROP_NONE);
    begin();
    uint64_t nonce = step(DISCOVERY_TIMER);
    while (length >= 3) {
        const size_t size = (size_t)bytes_get(bytes, 2);
        const unsigned how = bytes[2];

        if (size > length - 3 || size > DATAGRAM_ITEMS_MAX)
            break;
        memcpy(datagram.bytes + DATAGRAM_HEADER, bytes + 3, size);
        datagram.length = (uint16_t)(DATAGRAM_HEADER + size);
        header.sender = sender_of(bytes + 3, size);
        header.incarnation = 1 + (how & HOW_INCARNATION);
        header.counter++;
        datagram_seal_beacon(&datagram, &keyring, &header);
        if ((how & HOW_LATER) != 0) {
            event.now.ns += 3 * NS_PER_S;
            nonce = step(DISCOVERY_TIMER);
        }
        if (wire_open_beacon(&keyring, (struct keyring_span){datagram.bytes, datagram.length},
                             &beacon) == DROP_NONE) {
            beacon.reply_nonce = (how & HOW_FRESH) != 0 ? nonce : beacon.reply_nonce;
            event.beacon = &beacon;
            (void)step(DISCOVERY_OVERHEARD); /* the keeper's copy may come first */
            (void)step(DISCOVERY_BEACON);
        }
        bytes += 3 + size;
        length -= 3 + size;
    }
    return 0;
}
