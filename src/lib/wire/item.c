// SPDX-License-Identifier: MIT
#include "item.h"

#include "common/array.h"
#include "common/span.h"

#include "record.h"

/* The number of elements in each item, including its type. Later versions may append more. */
#define RECORD_ELEMENTS    5
#define PROBE_ELEMENTS     3
#define REPLY_ELEMENTS     2
#define CHALLENGE_ELEMENTS 4
#define RESPONSE_ELEMENTS  8
#define GRANT_ELEMENTS     5
#define RENEWAL_ELEMENTS   2
#define PACE_ELEMENTS      2
#define VOTE_ELEMENTS      4

static const struct cursor_range nonzero_id = {1, UINT32_MAX};
static const struct cursor_range nonzero_u64 = {1, UINT64_MAX};
static const struct cursor_range any_u64 = {0, UINT64_MAX};
static const struct cursor_range any_key_id = {0, UINT8_MAX};
static const struct cursor_range any_id = {0, UINT32_MAX};

/* A renewal consists of the step count and the token. */
#define RENEWAL_BYTES (1 + TOKEN_BYTES)
static_assert(sizeof(struct renewal) == RENEWAL_BYTES, "a renewal has no padding");

/* State for decoding the items of one datagram. */
struct decoding {
    struct cursor cursor;
    uint32_t rest; /* unread optional elements of the current item */
    struct message_in *message;
    struct item_record *raw;
};

/* Rolls back an item that did not fit. */
static bool end_item(struct buffer *buffer, size_t before, int failed)
{
    if (failed != 0)
        buffer->length = before;
    return failed == 0;
}

/* Appends an item whose elements are all numbers. */
static bool put_numbers(struct buffer *buffer, const uint64_t *numbers, size_t count)
{
    size_t before = buffer->length;
    msgpack_packer packer = buffer_packer(buffer);
    return end_item(buffer, before, datagram_pack_numbers(&packer, numbers, count));
}

static int pack_renewal(msgpack_packer *packer, const struct renewal *renewal)
{
    return msgpack_pack_bin_with_body(packer, (const uint8_t *)renewal, RENEWAL_BYTES);
}

bool item_put_record(struct buffer *buffer, const struct signed_record *record, uint64_t age_ns)
{
    size_t before = buffer->length;
    /* Round up, so that relaying never makes a record look younger [SPEC I2]. */
    uint64_t age_us = age_ns / NS_PER_US + (age_ns % NS_PER_US != 0);
    msgpack_packer packer = buffer_packer(buffer);
    bool is_renewed = record->renewal.steps > 0;
    int failed = msgpack_pack_array(&packer, RECORD_ELEMENTS + (is_renewed ? 1 : 0));
    failed |= msgpack_pack_uint8(&packer, ITEM_RECORD);
    failed |= msgpack_pack_uint64(&packer, age_us < ITEM_AGE_US_MAX ? age_us : ITEM_AGE_US_MAX);
    failed |= msgpack_pack_uint8(&packer, record->signature.key_id);
    failed |= msgpack_pack_bin_with_body(&packer, record->signature.bytes, SIGNATURE_BYTES);
    failed |= msgpack_pack_bin_with_body(&packer, record->bytes, record->length);
    if (is_renewed)
        failed |= pack_renewal(&packer, &record->renewal);
    return end_item(buffer, before, failed);
}

bool item_put_probe(struct buffer *buffer, const struct message_probe *probe, uint8_t first)
{
    size_t before = buffer->length;
    unsigned rest = probe->about_count - (unsigned)first;
    unsigned count = rest < MESSAGE_ABOUT_MAX ? rest : MESSAGE_ABOUT_MAX;
    msgpack_packer packer = buffer_packer(buffer);
    int failed = msgpack_pack_array(&packer, PROBE_ELEMENTS);
    failed |= msgpack_pack_uint8(&packer, ITEM_PROBE);
    failed |= msgpack_pack_uint64(&packer, probe->id);
    failed |= msgpack_pack_array(&packer, count);
    for (unsigned i = 0; i < count; i++)
        failed |= msgpack_pack_uint32(&packer, probe->about[first + i]);
    return end_item(buffer, before, failed);
}

bool item_put_reply(struct buffer *buffer, uint64_t id)
{
    return put_numbers(buffer, (const uint64_t[]){ITEM_REPLY, id}, REPLY_ELEMENTS);
}

bool item_put_challenge(struct buffer *buffer, const struct challenge *challenge)
{
    const uint64_t numbers[] = {ITEM_CHALLENGE, challenge->target, challenge->challenger,
                                challenge->challenge};
    return put_numbers(buffer, numbers, CHALLENGE_ELEMENTS);
}

bool item_put_response(struct buffer *buffer, const struct response *response)
{
    size_t before = buffer->length;
    msgpack_packer packer = buffer_packer(buffer);
    int failed = msgpack_pack_array(&packer, RESPONSE_ELEMENTS);
    failed |= msgpack_pack_uint8(&packer, ITEM_RESPONSE);
    failed |= msgpack_pack_uint32(&packer, response->node);
    failed |= msgpack_pack_uint64(&packer, response->incarnation);
    failed |= msgpack_pack_uint64(&packer, response->seq);
    failed |= msgpack_pack_uint32(&packer, response->challenger);
    failed |= msgpack_pack_uint64(&packer, response->challenge);
    failed |= msgpack_pack_uint8(&packer, response->key_id);
    failed |= msgpack_pack_bin_with_body(&packer, response->signature, SIGNATURE_BYTES);
    return end_item(buffer, before, failed);
}

bool item_put_grant(struct buffer *buffer, const struct grant *grant)
{
    size_t before = buffer->length;
    msgpack_packer packer = buffer_packer(buffer);
    int failed = msgpack_pack_array(&packer, GRANT_ELEMENTS);
    failed |= msgpack_pack_uint8(&packer, ITEM_GRANT);
    failed |= msgpack_pack_uint64(&packer, grant->incarnation);
    failed |= msgpack_pack_uint64(&packer, grant->seq);
    failed |= msgpack_pack_uint32(&packer, grant->voters);
    failed |= msgpack_pack_array(&packer, grant->vote_count);
    for (unsigned i = 0; i < grant->vote_count; i++) {
        const struct vote *vote = &grant->votes[i];
        const uint64_t numbers[] = {vote->vip, vote->answer, vote->holder, vote->rest_ms};
        failed |= datagram_pack_numbers(&packer, numbers, VOTE_ELEMENTS);
    }
    return end_item(buffer, before, failed);
}

bool item_put_renewal(struct buffer *buffer, const struct renewal *renewal)
{
    size_t before = buffer->length;
    msgpack_packer packer = buffer_packer(buffer);
    int failed = msgpack_pack_array(&packer, RENEWAL_ELEMENTS);
    failed |= msgpack_pack_uint8(&packer, ITEM_RENEWAL);
    failed |= pack_renewal(&packer, renewal);
    return end_item(buffer, before, failed);
}

bool item_put_pace(struct buffer *buffer, uint32_t next_ms)
{
    return put_numbers(buffer, (const uint64_t[]){ITEM_PACE, next_ms}, PACE_ELEMENTS);
}

void item_response_signed(const struct response *response, uint8_t ret[static ITEM_RESPONSE_SIGNED])
{
    bytes_put(ret, 4, response->node);
    bytes_put(ret + 4, 8, response->incarnation);
    bytes_put(ret + 12, 8, response->seq);
    bytes_put(ret + 20, 4, response->challenger);
    bytes_put(ret + 24, 8, response->challenge);
}

static void read_renewal(struct cursor *cursor, struct renewal *ret)
{
    ret->steps = 0;
    datagram_read_fixed(cursor, ret, RENEWAL_BYTES);
}

/* Decodes a record's optional renewal, which advances its seq [SPEC I2]. */
static void decode_renewed(struct decoding *decoding, struct message_record *record)
{
    record->renewal.steps = 0;
    if (decoding->rest == 0)
        return;
    decoding->rest--;
    read_renewal(&decoding->cursor, &record->renewal);
    if (record->renewal.steps == 0)
        return;
    if (record->record.seq >= RECORD_SEQ_WILL - record->renewal.steps)
        decoding->cursor.failed = true;
    record->record.seq += record->renewal.steps;
}

static void decode_record(struct decoding *decoding)
{
    struct cursor *cursor = &decoding->cursor;
    struct message_in *message = decoding->message;
    if (message->record_count == MESSAGE_RECORDS_MAX) {
        cursor->failed = true;
        return;
    }
    struct message_record *record = &message->records[message->record_count];
    struct item_record *raw = &decoding->raw[message->record_count];
    record->age_ns = cursor_uint(cursor, (struct cursor_range){0, ITEM_AGE_US_MAX}) * NS_PER_US;
    raw->signature.key_id = (uint8_t)cursor_uint(cursor, any_key_id);
    datagram_read_fixed(cursor, raw->signature.bytes, SIGNATURE_BYTES);
    raw->span.bytes = cursor_bytes(cursor, (struct cursor_range){1, RECORD_MAX}, &raw->span.length);
    if (cursor->failed)
        return;
    if (!record_decode(raw->span.bytes, raw->span.length, &record->record))
        cursor->failed = true;
    else
        decode_renewed(decoding, record);
    if (!cursor->failed)
        message->record_count++;
}

static void decode_probe(struct decoding *decoding)
{
    struct cursor *cursor = &decoding->cursor;
    struct message_probe *probe = &decoding->message->probe;
    if (probe->id != 0)
        cursor->failed = true; /* at most one per datagram */
    probe->id = cursor_uint(cursor, nonzero_u64);
    probe->about_count = (uint8_t)cursor_array(cursor, (struct cursor_range){0, MESSAGE_ABOUT_MAX});
    for (uint8_t i = 0; i < probe->about_count; i++)
        probe->about[i] = (uint32_t)cursor_uint(cursor, nonzero_id);
}

static void decode_reply(struct decoding *decoding)
{
    if (decoding->message->reply != 0)
        decoding->cursor.failed = true; /* at most one per datagram */
    decoding->message->reply = cursor_uint(&decoding->cursor, nonzero_u64);
}

static void decode_renewal(struct decoding *decoding)
{
    if (decoding->message->renewal.steps != 0)
        decoding->cursor.failed = true; /* at most one per datagram */
    read_renewal(&decoding->cursor, &decoding->message->renewal);
    if (decoding->message->renewal.steps == 0)
        decoding->cursor.failed = true;
}

static void decode_pace(struct decoding *decoding)
{
    if (decoding->message->next_ms != 0)
        decoding->cursor.failed = true; /* at most one per datagram */
    decoding->message->next_ms =
        (uint32_t)cursor_uint(&decoding->cursor, (struct cursor_range){1, RECORD_NEXT_MS_MAX});
}

static void decode_challenge(struct decoding *decoding)
{
    struct cursor *cursor = &decoding->cursor;
    struct message_in *message = decoding->message;
    if (message->challenge_count == MESSAGE_CHALLENGES_MAX) {
        cursor->failed = true;
        return;
    }
    struct challenge *challenge = &message->challenges[message->challenge_count++];
    challenge->target = (uint32_t)cursor_uint(cursor, nonzero_id);
    challenge->challenger = (uint32_t)cursor_uint(cursor, nonzero_id);
    challenge->challenge = cursor_uint(cursor, any_u64);
}

static void decode_response(struct decoding *decoding)
{
    struct cursor *cursor = &decoding->cursor;
    struct message_in *message = decoding->message;
    if (message->response_count == MESSAGE_RESPONSES_MAX) {
        cursor->failed = true;
        return;
    }
    struct response *response = &message->responses[message->response_count++];
    response->node = (uint32_t)cursor_uint(cursor, nonzero_id);
    response->incarnation = cursor_uint(cursor, nonzero_u64);
    response->seq = cursor_uint(cursor, nonzero_u64);
    response->challenger = (uint32_t)cursor_uint(cursor, nonzero_id);
    response->challenge = cursor_uint(cursor, any_u64);
    response->key_id = (uint8_t)cursor_uint(cursor, any_key_id);
    datagram_read_fixed(cursor, response->signature, SIGNATURE_BYTES);
}

static void decode_vote(struct cursor *cursor, struct vote *ret)
{
    uint32_t elements = cursor_array(cursor, (struct cursor_range){VOTE_ELEMENTS, ELEMENTS_LIMIT});
    ret->vip = (uint32_t)cursor_uint(cursor, nonzero_id);
    ret->answer =
        (enum vote_answer)cursor_uint(cursor, (struct cursor_range){0, VOTE_ANSWER_COUNT - 1});
    ret->holder = (uint32_t)cursor_uint(cursor, any_id);
    ret->rest_ms = (uint32_t)cursor_uint(cursor, (struct cursor_range){0, ITEM_REST_MS_MAX});
    cursor_skip(cursor, elements - VOTE_ELEMENTS);
}

static void decode_grant(struct decoding *decoding)
{
    struct cursor *cursor = &decoding->cursor;
    struct grant *grant = &decoding->message->grant;
    if (grant->vote_count != 0)
        cursor->failed = true; /* at most one per datagram */
    grant->incarnation = cursor_uint(cursor, nonzero_u64);
    grant->seq = cursor_uint(cursor, nonzero_u64);
    grant->voters = (uint32_t)cursor_uint(cursor, any_id);
    grant->vote_count = (uint8_t)cursor_array(cursor, (struct cursor_range){1, VIPS_MAX});
    for (uint8_t i = 0; i < grant->vote_count; i++)
        decode_vote(cursor, &grant->votes[i]);
    for (uint8_t a = 0; a < grant->vote_count && !cursor->failed; a++)
        for (uint8_t b = 0; b < a; b++)
            if (grant->votes[a].vip == grant->votes[b].vip)
                cursor->failed = true; /* duplicate vote */
}

/* Minimum length and decoder of each item type, [SPEC I2] to [SPEC I9]. */
static const struct {
    uint32_t elements;
    void (*decode)(struct decoding *decoding);
} items[] = {
    [ITEM_RECORD] = {RECORD_ELEMENTS, decode_record},
    [ITEM_PROBE] = {PROBE_ELEMENTS, decode_probe},
    [ITEM_REPLY] = {REPLY_ELEMENTS, decode_reply},
    [ITEM_CHALLENGE] = {CHALLENGE_ELEMENTS, decode_challenge},
    [ITEM_RESPONSE] = {RESPONSE_ELEMENTS, decode_response},
    [ITEM_GRANT] = {GRANT_ELEMENTS, decode_grant},
    [ITEM_RENEWAL] = {RENEWAL_ELEMENTS, decode_renewal},
    [ITEM_PACE] = {PACE_ELEMENTS, decode_pace},
};
#define ITEM_TYPES ARRAY_SIZE(items)

static void decode_item(struct decoding *decoding)
{
    struct cursor *cursor = &decoding->cursor;
    uint32_t elements = cursor_array(cursor, (struct cursor_range){1, ELEMENTS_LIMIT});
    uint64_t type = cursor_uint(cursor, any_u64);
    if (cursor->failed)
        return;
    decoding->rest = elements - 1;
    if (type < ITEM_TYPES) {
        if (elements < items[type].elements) {
            cursor->failed = true;
            return;
        }
        decoding->rest = elements - items[type].elements;
        items[type].decode(decoding);
    }
    cursor_skip(cursor, decoding->rest);
}

bool item_decode_all(struct keyring_span span, struct message_in *ret,
                     struct item_record raw[static MESSAGE_RECORDS_MAX])
{
    struct decoding decoding = {cursor_of(span.bytes, span.length), 0, ret, raw};
    ret->record_count = 0;
    ret->challenge_count = 0;
    ret->response_count = 0;
    ret->reply = 0;
    ret->renewal.steps = 0;
    ret->renewed = 0;
    ret->next_ms = 0;
    ret->probe.id = 0;
    ret->probe.about_count = 0;
    ret->grant.vote_count = 0;
    while (!decoding.cursor.failed && !cursor_is_done(&decoding.cursor))
        decode_item(&decoding);
    return span.length > 0 && cursor_is_done(&decoding.cursor);
}
