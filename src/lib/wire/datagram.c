// SPDX-License-Identifier: MIT
#include "datagram.h"

#include <string.h>

#include "wire/beacon.h"
#include "wire/parcel.h"

enum offset {
    OFFSET_MAGIC = 0,
    OFFSET_VERSION = 2,
    OFFSET_KEY_ID = 3,
    OFFSET_CLUSTER = 4,
    OFFSET_SENDER = 8,
    OFFSET_RECEIVER = 12,
    OFFSET_INCARNATION = 16,
    OFFSET_COUNTER = 24,
};

static const uint8_t magics[][2] = {
    [DATAGRAM_ITEMS] = {'v', 'g'}, [DATAGRAM_PARCEL] = {'v', 'c'}, [DATAGRAM_BEACON] = {'v', 'd'}};

static bool has_magic(enum datagram_kind kind, const uint8_t *bytes, size_t length)
{
    return length >= sizeof(magics[kind]) &&
           memcmp(bytes + OFFSET_MAGIC, magics[kind], sizeof(magics[kind])) == 0;
}

bool wire_is_parcel(const uint8_t *bytes, size_t length)
{
    return has_magic(DATAGRAM_PARCEL, bytes, length);
}

bool wire_is_beacon(const uint8_t *bytes, size_t length)
{
    return has_magic(DATAGRAM_BEACON, bytes, length);
}

enum drop datagram_read_header(enum datagram_kind kind, const uint8_t *bytes, size_t length,
                               struct header *ret)
{
    const bool is_parcel = kind == DATAGRAM_PARCEL;
    if (length < (is_parcel ? DATAGRAM_PARCEL_HEADER : DATAGRAM_HEADER))
        return DROP_TOO_SHORT;
    if (length > DATAGRAM_MAX)
        return DROP_TOO_LONG;
    if (!has_magic(kind, bytes, length))
        return DROP_MAGIC;
    if (bytes[OFFSET_VERSION] != DATAGRAM_VERSION)
        return DROP_VERSION;
    ret->is_parcel = is_parcel;
    ret->cluster = (uint32_t)bytes_get(bytes + OFFSET_CLUSTER, 4);
    ret->sender = (uint32_t)bytes_get(bytes + OFFSET_SENDER, 4);
    ret->receiver = (uint32_t)bytes_get(bytes + OFFSET_RECEIVER, 4);
    ret->incarnation = bytes_get(bytes + OFFSET_INCARNATION, 8);
    ret->counter = bytes_get(bytes + OFFSET_COUNTER, 8);
    ret->mac.key_id = bytes[OFFSET_KEY_ID];
    memcpy(ret->mac.bytes, bytes + DATAGRAM_MAC_OFFSET, MAC_BYTES);
    return DROP_NONE;
}

static void write_header(uint8_t *bytes, enum datagram_kind kind, uint8_t key_id,
                         const struct header *header)
{
    memcpy(bytes + OFFSET_MAGIC, magics[kind], sizeof(magics[kind]));
    bytes[OFFSET_VERSION] = DATAGRAM_VERSION;
    bytes[OFFSET_KEY_ID] = key_id;
    bytes_put(bytes + OFFSET_CLUSTER, 4, header->cluster);
    bytes_put(bytes + OFFSET_SENDER, 4, header->sender);
    bytes_put(bytes + OFFSET_RECEIVER, 4, header->receiver);
    bytes_put(bytes + OFFSET_INCARNATION, 8, header->incarnation);
    bytes_put(bytes + OFFSET_COUNTER, 8, header->counter);
}

void datagram_seal_beacon(struct datagram *datagram, const struct keyring *keyring,
                          const struct header *header)
{
    struct keyring_span parts[2];
    write_header(datagram->bytes, DATAGRAM_BEACON, keyring->key_id[0], header);
    datagram_mac_parts(datagram->bytes, datagram->length, parts);
    keyring_beacon_mac(keyring, parts, datagram->bytes + DATAGRAM_MAC_OFFSET);
}

void datagram_seal(struct datagram *datagram, const struct keyring *keyring, uint8_t peer,
                   const struct header *header)
{
    uint8_t *bytes = datagram->bytes;
    struct keyring_span parts[2];
    struct keyring_mac mac;
    write_header(bytes, header->is_parcel ? DATAGRAM_PARCEL : DATAGRAM_ITEMS,
                 keyring_mac_key_id(keyring, peer), header);
    datagram_mac_parts(bytes, datagram->length, parts);
    keyring_mac(keyring, peer, parts, &mac);
    memcpy(bytes + DATAGRAM_MAC_OFFSET, mac.bytes, MAC_BYTES);
}

void datagram_mac_parts(const uint8_t *bytes, size_t length, struct keyring_span ret[static 2])
{
    ret[0] = (struct keyring_span){bytes, DATAGRAM_MAC_OFFSET};
    ret[1] = (struct keyring_span){bytes + DATAGRAM_HEADER, length - DATAGRAM_HEADER};
}

int datagram_pack_numbers(msgpack_packer *packer, const uint64_t *numbers, size_t count)
{
    int failed = msgpack_pack_array(packer, count);
    for (size_t i = 0; i < count; i++)
        failed |= msgpack_pack_uint64(packer, numbers[i]);
    return failed;
}

void datagram_read_fixed(struct cursor *cursor, void *ret, size_t length)
{
    const uint8_t *bytes = cursor_bytes(cursor, (struct cursor_range){length, length}, &length);
    if (bytes != nullptr)
        memcpy(ret, bytes, length);
}

static int write_bytes(void *arg, const char *bytes, size_t length)
{
    struct buffer *buffer = arg;
    if (length > buffer->capacity - buffer->length)
        return -1;
    memcpy(buffer->bytes + buffer->length, bytes, length);
    buffer->length += length;
    return 0;
}

msgpack_packer buffer_packer(struct buffer *buffer)
{
    msgpack_packer packer;
    msgpack_packer_init(&packer, buffer, write_bytes);
    return packer;
}
