// SPDX-License-Identifier: MIT
#include "wire/beacon.h"

#include <string.h>

#include "common/name.h"
#include "datagram.h"

#define BEACON_ELEMENTS    9
#define CONTACT_ELEMENTS   4
#define TOMBSTONE_ELEMENTS 2

static int pack_address(msgpack_packer *packer, const struct ip_address *address)
{
    return msgpack_pack_bin_with_body(packer, address->bytes, address->length);
}

static int pack_contact(msgpack_packer *packer, const struct contact *contact)
{
    int failed = msgpack_pack_array(packer, CONTACT_ELEMENTS);
    failed |= msgpack_pack_bin_with_body(packer, contact->name, strlen(contact->name));
    failed |= msgpack_pack_uint8(packer, contact->priority);
    failed |= msgpack_pack_array(packer, contact->address_count);
    for (unsigned i = 0; i < contact->address_count; i++)
        failed |= pack_address(packer, &contact->addresses[i]);
    return failed | msgpack_pack_uint64(packer, contact->swarm_key);
}

static int pack_beacon(msgpack_packer *packer, const struct beacon *beacon)
{
    int failed = msgpack_pack_array(packer, BEACON_ELEMENTS);
    failed |= pack_contact(packer, &beacon->sender);
    failed |= msgpack_pack_uint64(packer, beacon->nonce);
    failed |= msgpack_pack_uint64(packer, beacon->reply_nonce);
    failed |= msgpack_pack_uint32(packer, beacon->digest);
    failed |= msgpack_pack_uint8(packer, beacon->flags);
    failed |= msgpack_pack_uint8(packer, beacon->refusal);
    failed |= pack_address(packer, &beacon->name_user);
    failed |= msgpack_pack_array(packer, beacon->contact_count);
    for (unsigned i = 0; i < beacon->contact_count; i++)
        failed |= pack_contact(packer, &beacon->contacts[i]);
    failed |= msgpack_pack_array(packer, beacon->tombstone_count);
    for (unsigned i = 0; i < beacon->tombstone_count; i++) {
        failed |= msgpack_pack_array(packer, TOMBSTONE_ELEMENTS);
        failed |= msgpack_pack_uint32(packer, beacon->tombstones[i].id);
        failed |= msgpack_pack_uint32(packer, beacon->tombstones[i].age_s);
    }
    return failed;
}

void wire_seal_beacon(const struct keyring *keyring, const struct beacon *beacon,
                      struct datagram *ret)
{
    struct buffer buffer = {ret->bytes + DATAGRAM_HEADER, 0, DATAGRAM_ITEMS_MAX};
    msgpack_packer packer = buffer_packer(&buffer);
    const struct header header = {.cluster = keyring->cluster,
                                  .sender = beacon->sender.id,
                                  .incarnation = beacon->incarnation,
                                  .counter = beacon->counter};
    const int failed = pack_beacon(&packer, beacon);

    CHECK(failed == 0); /* BEACON_CONTACTS_BYTES guarantees that the beacon fits */
    ret->length = (uint16_t)(DATAGRAM_HEADER + buffer.length);
    datagram_seal_beacon(ret, keyring, &header);
}

static uint64_t read_up_to(struct cursor *cursor, uint64_t max)
{
    return cursor_uint(cursor, (struct cursor_range){0, max});
}

/* Reads the head of an array of at least `known` elements. Returns the number of extra ones. */
static uint32_t read_head(struct cursor *cursor, uint32_t known)
{
    const uint32_t count = cursor_array(cursor, (struct cursor_range){known, ELEMENTS_LIMIT});
    return count > known ? count - known : 0;
}

/* Returns true if a node may have this address, by the same rule as the configuration. */
static bool is_host_address(const struct ip_address *address)
{
    static const uint8_t zero[16] = {};
    static const uint8_t mapped[12] = {[10] = 0xff, [11] = 0xff};
    const uint8_t *bytes = address->bytes;

    if (address->length == 4)
        return bytes[0] != 0 && (bytes[0] & 0xf0) != 0xe0 && bytes_get(bytes, 4) != UINT32_MAX;
    return address->length == 16 && bytes[0] != 0xff && memcmp(bytes, zero, 16) != 0 &&
           memcmp(bytes, mapped, sizeof(mapped)) != 0 &&
           !(bytes[0] == 0xfe && (bytes[1] & 0xc0) == 0x80);
}

static void read_address(struct cursor *cursor, bool is_optional, struct ip_address *ret)
{
    size_t length = 0;
    const uint8_t *bytes = cursor_bytes(cursor, (struct cursor_range){0, 16}, &length);

    *ret = (struct ip_address){.length = 0};
    if (cursor->failed || (length == 0 && is_optional))
        return;
    ret->length = (uint8_t)length;
    memcpy(ret->bytes, bytes, length);
    cursor->failed = !is_host_address(ret);
}

static void read_contact(struct cursor *cursor, struct contact *ret)
{
    const uint32_t appended = read_head(cursor, CONTACT_ELEMENTS);
    size_t length = 0;
    const uint8_t *name = cursor_bytes(cursor, (struct cursor_range){1, CONTACT_NAME_MAX}, &length);

    memset(ret, 0, sizeof(*ret));
    if (cursor->failed)
        return;
    memcpy(ret->name, name, length);
    cursor->failed = strspn(ret->name, NAME_CHARACTERS) != length;
    ret->id = name_id(ret->name);
    ret->priority = (uint8_t)cursor_uint(cursor, (struct cursor_range){1, UINT8_MAX});
    ret->address_count =
        (uint8_t)cursor_array(cursor, (struct cursor_range){1, CONTACT_ADDRESSES_MAX});
    for (unsigned i = 0; i < ret->address_count; i++)
        read_address(cursor, false, &ret->addresses[i]);
    ret->swarm_key = read_up_to(cursor, UINT64_MAX);
    cursor_skip(cursor, appended);
}

static void read_tombstone(struct cursor *cursor, struct tombstone *ret)
{
    const uint32_t appended = read_head(cursor, TOMBSTONE_ELEMENTS);

    ret->id = (uint32_t)cursor_uint(cursor, (struct cursor_range){1, UINT32_MAX});
    ret->age_s = (uint32_t)read_up_to(cursor, UINT32_MAX);
    cursor_skip(cursor, appended);
}

static enum drop read_beacon(struct keyring_span datagram, const struct header *header,
                             struct beacon *ret)
{
    struct cursor cursor =
        cursor_of(datagram.bytes + DATAGRAM_HEADER, datagram.length - DATAGRAM_HEADER);
    const uint32_t appended = read_head(&cursor, BEACON_ELEMENTS);

    ret->incarnation = header->incarnation;
    ret->counter = header->counter;
    read_contact(&cursor, &ret->sender);
    ret->nonce = cursor_uint(&cursor, (struct cursor_range){1, UINT64_MAX});
    ret->reply_nonce = read_up_to(&cursor, UINT64_MAX);
    ret->digest = (uint32_t)read_up_to(&cursor, UINT32_MAX);
    ret->flags = (uint8_t)read_up_to(&cursor, UINT8_MAX);
    ret->refusal = (enum refusal)read_up_to(&cursor, REFUSAL_COUNT - 1);
    read_address(&cursor, true, &ret->name_user);
    ret->contact_count =
        (uint8_t)cursor_array(&cursor, (struct cursor_range){0, BEACON_CONTACTS_MAX});
    for (unsigned i = 0; i < ret->contact_count; i++)
        read_contact(&cursor, &ret->contacts[i]);
    ret->tombstone_count = (uint8_t)cursor_array(&cursor, (struct cursor_range){0, TOMBSTONES_MAX});
    for (unsigned i = 0; i < ret->tombstone_count; i++)
        read_tombstone(&cursor, &ret->tombstones[i]);
    cursor_skip(&cursor, appended);
    return cursor_is_done(&cursor) && header->sender == ret->sender.id &&
                   header->receiver == ID_NONE && header->incarnation != 0 && header->counter != 0
               ? DROP_NONE
               : DROP_MALFORMED;
}

enum drop wire_open_beacon(const struct keyring *keyring, struct keyring_span datagram,
                           struct beacon *ret)
{
    struct header header;
    struct keyring_span parts[2];
    const enum drop drop =
        datagram_read_header(DATAGRAM_BEACON, datagram.bytes, datagram.length, &header);

    if (drop != DROP_NONE)
        return drop;
    if (header.cluster != keyring->cluster)
        return DROP_CLUSTER;
    datagram_mac_parts(datagram.bytes, datagram.length, parts);
    if (!keyring_beacon_mac_is_good(keyring, parts, &header.mac))
        return DROP_MAC;
    return read_beacon(datagram, &header, ret);
}
