// SPDX-License-Identifier: MIT
/*
 * egress: encodes the core's messages as datagrams [SPEC I7]. An item that does not fit starts the
 * next datagram.
 */
#include <string.h>

#include "chain.h"
#include "datagram.h"
#include "item.h"
#include "record.h"
#include "wire/parcel.h"
#include "wire/wire.h"

/* How many times a record is sent in full, to tolerate loss, before renewals replace it. */
#define FULL_SENDS 2

struct packing {
    struct wire *wire;
    uint8_t peer;
    struct datagram *datagrams;
    unsigned count;       /* datagrams sealed */
    struct buffer buffer; /* items of the current datagram */
    unsigned records;     /* records in the current datagram */
};

static bool is_encoded_the_same(const struct wire *wire, const struct record *record)
{
    const struct signed_record *own = &wire->records[wire->keyring.self];
    uint8_t bytes[RECORD_MAX];
    struct buffer buffer = {bytes, 0, sizeof(bytes)};
    struct record again = *record;
    again.seq = own->seq - own->renewal.steps;
    if (wire->is_chained)
        memcpy(again.anchor, wire->chain.tokens[0], TOKEN_BYTES);
    return record_encode(&again, &buffer) && buffer.length == own->length &&
           memcmp(bytes, own->bytes, own->length) == 0;
}

/* Returns true if the record equals the last signed one except for its seq. memcmp() is only a
 * shortcut, because padding and unused slots may differ. */
static bool is_unchanged(struct wire *wire, const struct record *record)
{
    if (wire->records[wire->keyring.self].incarnation != record->incarnation)
        return false;
    wire->last_record.seq = record->seq;
    if (memcmp((const uint8_t *)&wire->last_record, (const uint8_t *)record, sizeof(*record)) == 0)
        return true;
    if (!is_encoded_the_same(wire, record))
        return false;
    wire->last_record = *record;
    return true;
}

/* Renews the record with a token from its chain. Returns false if there is no token for `seq`. */
static bool renew(struct wire *wire, uint64_t seq)
{
    struct signed_record *own = &wire->records[wire->keyring.self];
    uint64_t steps = seq - (own->seq - own->renewal.steps);
    if (!wire->is_chained || steps > CHAIN_STEPS)
        return false;
    own->seq = seq;
    own->renewal.steps = (uint8_t)steps;
    memcpy(own->renewal.token, wire->chain.tokens[steps], TOKEN_BYTES);
    return true;
}

static void sign_record(const struct keyring *keyring, const struct record *record,
                        struct signed_record *ret)
{
    struct buffer buffer = {ret->bytes, 0, sizeof(ret->bytes)};
    struct record check;
    CHECK(record_encode(record, &buffer));
    /* Abort rather than send a record that every peer would drop as malformed. */
    CHECK(record_decode(ret->bytes, buffer.length, &check));
    ret->length = (uint16_t)buffer.length;
    ret->incarnation = record->incarnation;
    ret->seq = record->seq;
    ret->renewal.steps = 0;
    const struct keyring_message message = {KEYRING_RECORD, {ret->bytes, ret->length}};
    keyring_sign(keyring, &message, &ret->signature);
}

/* Signs each record once for all receivers, as a signature costs 20 us. Peers relay these exact
 * bytes [SPEC F2]. An unchanged record is renewed by a hash chain instead [SPEC R16]. */
static void sign_own_record(struct wire *wire, const struct core *core)
{
    struct signed_record *own = &wire->records[wire->keyring.self];
    const struct record *newest = core_record(core);
    if (own->incarnation == newest->incarnation && own->seq == newest->seq)
        return;
    bool is_renewable = core_may_send_renewals(core) && is_unchanged(wire, newest);
    if (is_renewable && renew(wire, newest->seq))
        return;
    struct record record = *newest;
    wire->last_record = record;
    wire->is_chained = is_renewable;
    if (is_renewable) {
        chain_make(&wire->keyring, &record, &wire->chain);
        memcpy(record.anchor, wire->chain.tokens[0], TOKEN_BYTES);
    }
    sign_record(&wire->keyring, &record, own);
}

static void open_datagram(struct packing *packing)
{
    CHECK(packing->count < EGRESS_DATAGRAMS_MAX);
    uint8_t *items = packing->datagrams[packing->count].bytes + DATAGRAM_HEADER;
    packing->buffer = (struct buffer){items, 0, DATAGRAM_ITEMS_MAX};
    packing->records = 0;
}

/* Appends a record, unless the datagram is full or has the maximum number of records [SPEC I7]. */
static bool put_record(struct packing *packing, const struct signed_record *record, uint64_t age_ns)
{
    bool fits =
        packing->records < MESSAGE_RECORDS_MAX && item_put_record(&packing->buffer, record, age_ns);
    packing->records += fits ? 1 : 0;
    return fits;
}

/* Packs this node's record. Once a peer has been sent it twice, the peer gets only a renewal, a
 * third of the size. A peer that missed both copies requests the record [SPEC R16]. */
static void pack_own_record(struct packing *packing, const struct core *core,
                            const struct message_out *message)
{
    struct wire *wire = packing->wire;
    struct wire_peer *peer = &wire->peers[packing->peer];
    const struct signed_record *own = &wire->records[wire->keyring.self];
    uint64_t signed_seq = own->seq - own->renewal.steps;
    uint64_t incarnation = core_member_incarnation(core, packing->peer);
    bool was_sent = peer->sent_seq == signed_seq && peer->sent_incarnation == incarnation;
    uint8_t times = was_sent ? peer->sent_times : 0;
    if (own->renewal.steps > 0 && !message->sends_full_record && times >= FULL_SENDS) {
        CHECK(item_put_renewal(&packing->buffer, &own->renewal));
        return;
    }
    CHECK(put_record(packing, own, 0));
    peer->sent_seq = signed_seq;
    peer->sent_incarnation = incarnation;
    peer->sent_times = (uint8_t)(times + (times < FULL_SENDS ? 1 : 0));
}

static void close_datagram(struct packing *packing)
{
    struct wire *wire = packing->wire;
    const struct keyring *keyring = &wire->keyring;
    struct datagram *datagram = &packing->datagrams[packing->count++];
    const struct header header =
        datagram_header(wire, packing->peer, wire->peers[packing->peer].counter++);
    datagram->length = (uint16_t)(DATAGRAM_HEADER + packing->buffer.length);
    datagram_seal(datagram, keyring, packing->peer, &header);
}

/* Makes room for an item that did not fit. Retries end, because open_datagram() limits them. */
static void next_datagram(struct packing *packing)
{
    close_datagram(packing);
    open_datagram(packing);
}

/* Starts a new datagram for a probe, because each datagram may carry only one [SPEC I7]. */
static void pack_probe(struct packing *packing, const struct message_probe *probe, uint8_t first)
{
    next_datagram(packing);
    CHECK(item_put_probe(&packing->buffer, probe, first));
}

static void sign_own_response(const struct wire *wire, struct response *response)
{
    uint8_t bytes[ITEM_RESPONSE_SIGNED];
    struct keyring_signature signature;
    item_response_signed(response, bytes);
    const struct keyring_message message = {KEYRING_RESPONSE, {bytes, sizeof(bytes)}};
    keyring_sign(&wire->keyring, &message, &signature);
    response->key_id = signature.key_id;
    memcpy(response->signature, signature.bytes, SIGNATURE_BYTES);
}

static void pack_response(struct packing *packing, const struct response *response)
{
    const struct keyring *keyring = &packing->wire->keyring;
    struct response made = *response;
    if (made.node == keyring->node_id[keyring->self])
        sign_own_response(packing->wire, &made);
    while (!item_put_response(&packing->buffer, &made))
        next_datagram(packing);
}

unsigned wire_egress(struct wire *wire, const struct core *core, uint8_t peer,
                     const struct message_out *message,
                     struct datagram ret[static EGRESS_DATAGRAMS_MAX])
{
    CHECK(peer < wire->keyring.node_count && peer != wire->keyring.self);
    struct packing packing = {.wire = wire, .peer = peer, .datagrams = ret};
    sign_own_record(wire, core);
    open_datagram(&packing);
    pack_own_record(&packing, core, message);
    if (message->next_ms != 0)
        CHECK(item_put_pace(&packing.buffer, message->next_ms));
    if (message->reply != 0)
        CHECK(item_put_reply(&packing.buffer, message->reply));
    if (message->probe.id != 0 && !item_put_probe(&packing.buffer, &message->probe, 0))
        pack_probe(&packing, &message->probe, 0);
    for (unsigned first = MESSAGE_ABOUT_MAX; first < message->probe.about_count;
         first += MESSAGE_ABOUT_MAX)
        pack_probe(&packing, &message->probe, (uint8_t)first);
    for (uint8_t i = 0; i < message->challenge_count; i++)
        while (!item_put_challenge(&packing.buffer, &message->challenges[i]))
            next_datagram(&packing);
    for (uint8_t i = 0; i < message->response_count; i++)
        pack_response(&packing, &message->responses[i]);
    while (message->grant.vote_count > 0 && !item_put_grant(&packing.buffer, &message->grant))
        next_datagram(&packing);
    for (uint8_t i = 0; i < message->relay_count; i++) {
        uint8_t node = message->relays[i].node;
        CHECK(node < wire->keyring.node_count);
        const struct signed_record *record = &wire->records[node];
        const bool is_current = record->incarnation != 0 &&
                                record->incarnation == core_member_incarnation(core, node) &&
                                record->seq == core_member_seq(core, node);
        while (is_current && !put_record(&packing, record, message->relays[i].age_ns))
            next_datagram(&packing);
    }
    close_datagram(&packing);
    wire->sent += packing.count;
    return packing.count;
}

void wire_will(const struct wire *wire, const struct record *record, uint8_t peer,
               struct datagram *ret)
{
    const struct keyring *keyring = &wire->keyring;
    struct signed_record will = {.incarnation = record->incarnation, .seq = record->seq};
    struct buffer buffer = {ret->bytes + DATAGRAM_HEADER, 0, DATAGRAM_ITEMS_MAX};
    const struct header header = datagram_header(wire, peer, WIRE_COUNTER_WILL);
    CHECK(peer < keyring->node_count && peer != keyring->self);
    sign_record(keyring, record, &will);
    CHECK(item_put_record(&buffer, &will, 0));
    ret->length = (uint16_t)(DATAGRAM_HEADER + buffer.length);
    CHECK(ret->length <= WIRE_WILL_MAX);
    datagram_seal(ret, keyring, peer, &header);
}

static_assert(DATAGRAM_PARCEL_HEADER + WIRE_PARCEL_MAX == DATAGRAM_MAX,
              "the contents fill the datagram");

bool wire_seal_parcel(struct wire *wire, const struct core *core, const struct wire_parcel *parcel,
                      struct datagram *ret)
{
    const struct keyring *keyring = &wire->keyring;
    CHECK(parcel->contents.length <= WIRE_PARCEL_MAX);
    if (parcel->peer >= keyring->node_count || core_member_incarnation(core, parcel->peer) == 0)
        return false;

    struct header header = datagram_header(wire, parcel->peer, ++wire->parcel_counter);
    header.is_parcel = true;
    bytes_put(ret->bytes + DATAGRAM_HEADER, 8, core_member_incarnation(core, parcel->peer));
    memcpy(ret->bytes + DATAGRAM_PARCEL_HEADER, parcel->contents.bytes, parcel->contents.length);
    ret->length = (uint16_t)(DATAGRAM_PARCEL_HEADER + parcel->contents.length);
    datagram_seal(ret, keyring, parcel->peer, &header);
    wire->sent++;
    return true;
}

void wire_seal_key_probe(struct wire *wire, const struct wire_key_probe *probe,
                         struct datagram *ret)
{
    struct keyring *keyring = &wire->keyring;
    CHECK(probe->peer < keyring->node_count && probe->peer != keyring->self);

    struct buffer buffer = {ret->bytes + DATAGRAM_HEADER, 0, DATAGRAM_ITEMS_MAX};
    const struct message_probe item = {.id = probe->id};
    const struct header header =
        datagram_header(wire, probe->peer, wire->peers[probe->peer].counter++);
    CHECK(item_put_probe(&buffer, &item, 0));
    ret->length = (uint16_t)(DATAGRAM_HEADER + buffer.length);
    if (probe->with_second)
        keyring_swap(keyring);
    datagram_seal(ret, keyring, probe->peer, &header);
    if (probe->with_second)
        keyring_swap(keyring);
    wire->sent++;
}

/* Compares the MAC, because two keys may share a key id [SPEC K5]. */
bool wire_used_first_key(const struct wire *wire, uint8_t peer, struct keyring_span datagram)
{
    struct keyring_span parts[2];
    struct keyring_mac mac;

    datagram_mac_parts(datagram.bytes, datagram.length, parts);
    keyring_mac(&wire->keyring, peer, parts, &mac);
    return memcmp(mac.bytes, datagram.bytes + DATAGRAM_MAC_OFFSET, MAC_BYTES) == 0;
}
