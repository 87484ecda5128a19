// SPDX-License-Identifier: MIT
#include "wire/keyprobe.h"

#include <string.h>

#include "check.h"
#include "datagram.h"
#include "item.h"

void wire_seal_key_probe(struct wire *wire, const struct wire_key_probe *probe,
                         struct datagram *ret)
{
    struct keyring *keyring = &wire->keyring;
    CHECK(probe->peer < keyring->node_count && probe->peer != keyring->self);

    struct buffer buffer = {ret->bytes + DATAGRAM_HEADER, 0, DATAGRAM_ITEMS_MAX};
    const struct question question = {.id = probe->id};
    const struct header header = {.cluster = keyring->cluster,
                                  .sender = keyring->node_id[keyring->self],
                                  .receiver = keyring->node_id[probe->peer],
                                  .incarnation = wire->incarnation,
                                  .counter = wire->peers[probe->peer].counter++};
    CHECK(item_put_question(&buffer, &question, 0));
    ret->length = (uint16_t)(DATAGRAM_HEADER + buffer.length);
    if (probe->with_second)
        keyring_swap(keyring);
    datagram_seal(ret, keyring, probe->peer, &header);
    if (probe->with_second)
        keyring_swap(keyring);
    wire->sent++;
}

/* The key id would not do: two keys may have the same one [SPEC K5]. */
bool wire_is_of_first_key(const struct wire *wire, uint8_t peer, struct keyring_span datagram)
{
    struct keyring_span parts[2];
    struct keyring_mac mac;

    datagram_mac_parts(datagram.bytes, datagram.length, parts);
    keyring_mac(&wire->keyring, peer, parts, &mac);
    return memcmp(mac.bytes, datagram.bytes + DATAGRAM_MAC_OFFSET, MAC_BYTES) == 0;
}
