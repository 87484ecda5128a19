// SPDX-License-Identifier: MIT
#include "wire/inspect.h"

#include "datagram.h"
#include "item.h"
#include "wire/parcel.h"

enum drop inspect_header(const uint8_t *bytes, size_t length, struct header *ret)
{
    return datagram_read_header(wire_is_parcel(bytes, length) ? DATAGRAM_PARCEL : DATAGRAM_ITEMS,
                                bytes, length, ret);
}

bool inspect_mac_is_good(const struct keyring *keyring, uint8_t peer, const uint8_t *bytes,
                         size_t length)
{
    struct header header;
    struct keyring_span parts[2];
    if (inspect_header(bytes, length, &header) != DROP_NONE)
        return false;
    datagram_mac_parts(bytes, length, parts);
    return keyring_mac_is_good(keyring, peer, parts, &header.mac);
}

struct inspect_parcel inspect_parcel(const uint8_t *bytes, size_t length)
{
    return (struct inspect_parcel){
        bytes_get(bytes + DATAGRAM_HEADER, 8),
        {bytes + DATAGRAM_PARCEL_HEADER, length - DATAGRAM_PARCEL_HEADER}};
}

bool inspect_items(const uint8_t *bytes, size_t length, struct inspect_items *ret)
{
    const struct keyring_span items = {bytes + DATAGRAM_HEADER, length - DATAGRAM_HEADER};
    return item_decode_all(items, &ret->message, ret->records);
}

bool inspect_record_is_signed(const struct keyring *keyring, uint8_t node,
                              const struct item_record *record)
{
    const struct keyring_message message = {KEYRING_RECORD, record->span};
    return keyring_verify(keyring, node, &message, &record->signature);
}
