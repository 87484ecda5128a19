// SPDX-License-Identifier: MIT
#include "record.h"

#include <string.h>

/* Array lengths. Later versions may append more elements [SPEC F6]. */
#define RECORD_ELEMENTS  9
#define UNHEARD_ELEMENTS (1 + RELAYS_MAX)
#define VIP_ELEMENTS     7 /* required elements */
#define VIP_OPTIONAL     6 /* optional: from kept to global */
#define SWARM_ELEMENTS   3
#define LINK_ELEMENTS    3 /* required elements; the others are optional */
#define LINK_OPTIONAL    4
#define RECORD_OPTIONAL  12 /* optional: from swarm to delays */

/* One byte holds a VIP's state, readiness, mode, health and drain, so 32 VIPs fit [SPEC F4]. */
#define READY_SHIFT    3U
#define MODE_SHIFT     5U
#define HEALTH_SHIFT   6U
#define DRAIN_SHIFT    7U
#define STATE_MASK     7U
#define READY_MASK     3U
#define MODE_MASK      1U
#define STATE_BYTE_MAX 0xFFU

/* The swarm availability and the kind of report share one byte [SPEC F7]. */
#define REPORT_SHIFT      2U
#define AVAILABILITY_MASK 3U
#define SWARM_BYTE_MAX    ((SWARM_REPORT_COUNT - 1U) << REPORT_SHIFT | AVAILABILITY_MASK)
static_assert(AVAILABILITY_COUNT == AVAILABILITY_MASK + 1U, "an availability has two bits");
static_assert(VIP_STATE_COUNT <= STATE_MASK + 1U, "a state has three bits");
static_assert(VIP_READY_COUNT <= READY_MASK + 1U, "a readiness has two bits");
static_assert(VIP_MODE_COUNT <= MODE_MASK + 1U, "a mode has one bit");

/* One number holds a VIP's contact. Bits without a meaning are ignored [SPEC F9]. */
#define REACH_MASK          3U
#define CONTACT_FLAGS_SHIFT 2U
#define NEIGHBOUR_SHIFT     8U
#define CONTACT_MAX         ((uint64_t)UINT32_MAX << NEIGHBOUR_SHIFT | 0xFFU)
static_assert(REACH_GATEWAY == REACH_MASK, "a reach has two bits");

/* The traits. Bits without a meaning are ignored [SPEC F3]. */
#define TRAIT_WEBHOOK 1U
#define TRAIT_PROMOTE 2U

/* One number holds a VIP's delay [SPEC F10]. */
#define KIND_MASK        7U
#define UNAFFECTED_SHIFT 3U
#define SECONDS_SHIFT    4U
#define DELAY_MAX        ((uint64_t)UINT16_MAX << SECONDS_SHIFT | 0xFU)
static_assert(DELAY_KIND_COUNT <= KIND_MASK + 1U, "a kind of delay has three bits");

static const struct cursor_range any_id = {0, UINT32_MAX};
static const struct cursor_range nonzero_id = {1, UINT32_MAX};
static const struct cursor_range nonzero_u64 = {1, UINT64_MAX};
static const struct cursor_range any_u32 = {0, UINT32_MAX};

static bool has_swarm(const struct record *record)
{
    return record->swarm.availability != AVAILABILITY_UNKNOWN ||
           record->swarm.coverage != SWARM_REPORT_NONE;
}

static bool has_anchor(const struct record *record)
{
    static const uint8_t none[TOKEN_BYTES];
    return memcmp(record->anchor, none, sizeof(none)) != 0;
}

static uint64_t take_number(const struct record_vip *vip)
{
    return vip->take;
}

static uint64_t contact_number(const struct record_vip *vip)
{
    return (uint64_t)vip->contact.neighbour << NEIGHBOUR_SHIFT |
           (uint64_t)vip->contact.flags << CONTACT_FLAGS_SHIFT | vip->contact.reach;
}

static uint64_t delay_number(const struct record_vip *vip)
{
    return (uint64_t)vip->delay.seconds << SECONDS_SHIFT |
           (uint64_t)vip->delay.is_unaffected << UNAFFECTED_SHIFT | vip->delay.kind;
}

static bool has_any(const struct record *record,
                    uint64_t (*number_of)(const struct record_vip *vip))
{
    for (uint8_t i = 0; i < record->vip_count; i++)
        if (record->vips[i].vip != ID_NONE && number_of(&record->vips[i]) != 0)
            return true;
    return false;
}

static uint8_t traits_number(const struct record *record)
{
    return (record->has_webhook ? TRAIT_WEBHOOK : 0) | (record->may_promote ? TRAIT_PROMOTE : 0);
}

/* Counts the optional elements up to the last one that is set [SPEC F6]. */
static unsigned count_optional(const struct record *record)
{
    if (record->has_pause && has_any(record, delay_number))
        return RECORD_OPTIONAL;
    if (record->has_pause && traits_number(record) != 0)
        return 11;
    if (record->has_pause)
        return has_any(record, contact_number) ? 10 : 9;
    if (record->has_takes)
        return 8;
    if (record->inventory != 0)
        return 7;
    if (record->failed_check != ID_NONE)
        return 6;
    if (record->epoch != 0)
        return 5;
    if (has_anchor(record))
        return 4;
    if (record->states != 0)
        return 3;
    if (record->link.vip != ID_NONE)
        return 2;
    return has_swarm(record) ? 1 : 0;
}

/* Counts the VIPs, skipping the empty slots that this node's record shares with its
 * configuration. */
static unsigned count_vips(const struct record *record)
{
    unsigned count = 0;
    for (uint8_t i = 0; i < record->vip_count; i++)
        count += record->vips[i].vip != ID_NONE ? 1 : 0;
    return count;
}

/* Returns how many of `count` numbers are left without the zeros at their end. */
static unsigned count_up_to_last_set(const uint64_t *numbers, unsigned count)
{
    while (count > 0 && numbers[count - 1] == 0)
        count--;
    return count;
}

static int encode_unheard(msgpack_packer *packer, const struct record_unheard *unheard)
{
    int failed = msgpack_pack_array(packer, UNHEARD_ELEMENTS);
    failed |= msgpack_pack_uint32(packer, unheard->node);
    for (unsigned i = 0; i < RELAYS_MAX; i++)
        failed |= msgpack_pack_uint32(packer, unheard->relays[i]);
    return failed;
}

/* Sends the optional elements up to the last one that is set [SPEC F4]. */
static int encode_vip(msgpack_packer *packer, const struct record_vip *vip)
{
    uint8_t bits =
        (uint8_t)((unsigned)vip->state | (unsigned)vip->ready << READY_SHIFT |
                  (unsigned)vip->mode << MODE_SHIFT | (unsigned)vip->unhealthy << HEALTH_SHIFT |
                  (unsigned)vip->drained << DRAIN_SHIFT);
    const uint64_t numbers[VIP_ELEMENTS + VIP_OPTIONAL] = {
        vip->vip,           vip->addresses,   bits,           vip->priority, vip->lease_ms,
        vip->elects,        vip->released_to, vip->preserved, vip->assigned, vip->service,
        vip->waiting_since, vip->shortfall,   vip->is_global};
    const unsigned appended = count_up_to_last_set(numbers + VIP_ELEMENTS, VIP_OPTIONAL);
    return datagram_pack_numbers(packer, numbers, VIP_ELEMENTS + appended);
}

static int encode_swarm(msgpack_packer *packer, const struct record_swarm *swarm)
{
    int failed = msgpack_pack_array(packer, SWARM_ELEMENTS);
    failed |= msgpack_pack_uint8(packer, (uint8_t)((unsigned)swarm->availability |
                                                   (unsigned)swarm->coverage << REPORT_SHIFT));
    failed |= msgpack_pack_uint32(packer, swarm->index);
    return failed | datagram_pack_numbers(packer, swarm->exceptions, swarm->exception_count);
}

/* Sends the optional elements up to the last one that is set [SPEC F8]. */
static int encode_link(msgpack_packer *packer, const struct record_link *link)
{
    const uint64_t numbers[LINK_ELEMENTS + LINK_OPTIONAL] = {link->vip,
                                                             link->own_mac,
                                                             link->foreign_mac,
                                                             link->reached_holder,
                                                             link->unreached_holder,
                                                             link->other_mac,
                                                             link->checks};
    const unsigned appended = count_up_to_last_set(numbers + LINK_ELEMENTS, LINK_OPTIONAL);
    return datagram_pack_numbers(packer, numbers, LINK_ELEMENTS + appended);
}

/* Encodes one number per VIP entry, up to the last one that is set [SPEC F9]. */
static int encode_per_vip(msgpack_packer *packer, const struct record *record,
                          uint64_t (*number_of)(const struct record_vip *vip))
{
    uint64_t numbers[VIPS_MAX];
    unsigned listed = 0;
    for (uint8_t i = 0; i < record->vip_count; i++)
        if (record->vips[i].vip != ID_NONE)
            numbers[listed++] = number_of(&record->vips[i]);
    return datagram_pack_numbers(packer, numbers, count_up_to_last_set(numbers, listed));
}

bool record_encode(const struct record *record, struct buffer *buffer)
{
    const unsigned optional = count_optional(record);
    msgpack_packer packer = buffer_packer(buffer);
    int failed = msgpack_pack_array(&packer, RECORD_ELEMENTS + optional);
    failed |= msgpack_pack_uint32(&packer, record->node);
    failed |= msgpack_pack_uint64(&packer, record->incarnation);
    failed |= msgpack_pack_uint64(&packer, record->seq);
    failed |= msgpack_pack_uint32(&packer, record->interval_ms);
    failed |= msgpack_pack_uint32(&packer, record->next_ms);
    failed |= msgpack_pack_uint32(&packer, record->config);
    failed |= msgpack_pack_uint8(&packer, record->flags);
    failed |= msgpack_pack_array(&packer, record->unheard_count);
    for (uint8_t i = 0; i < record->unheard_count; i++)
        failed |= encode_unheard(&packer, &record->unheard[i]);
    failed |= msgpack_pack_array(&packer, count_vips(record));
    for (uint8_t i = 0; i < record->vip_count; i++)
        if (record->vips[i].vip != ID_NONE)
            failed |= encode_vip(&packer, &record->vips[i]);
    if (optional > 0)
        failed |= encode_swarm(&packer, &record->swarm);
    if (optional > 1)
        failed |= encode_link(&packer, &record->link);
    if (optional > 2)
        failed |= msgpack_pack_uint8(&packer, record->states);
    if (optional > 3)
        failed |= msgpack_pack_bin_with_body(&packer, record->anchor, TOKEN_BYTES);
    if (optional > 4)
        failed |= msgpack_pack_uint32(&packer, record->epoch);
    if (optional > 5)
        failed |= msgpack_pack_uint32(&packer, record->failed_check);
    if (optional > 6)
        failed |= msgpack_pack_uint32(&packer, record->inventory);
    if (optional > 7)
        failed |= encode_per_vip(&packer, record, take_number);
    if (optional > 8)
        failed |= msgpack_pack_uint32(&packer, record->pause_ms);
    if (optional > 9)
        failed |= encode_per_vip(&packer, record, contact_number);
    if (optional > 10)
        failed |= msgpack_pack_uint8(&packer, traits_number(record));
    if (optional > 11)
        failed |= encode_per_vip(&packer, record, delay_number);
    return failed == 0;
}

bool wire_record_fits(const struct record *record)
{
    uint8_t bytes[RECORD_MAX];
    struct buffer buffer = {bytes, 0, sizeof(bytes)};
    return record_encode(record, &buffer);
}

static void decode_unheard(struct cursor *cursor, struct record_unheard *ret)
{
    uint32_t elements =
        cursor_array(cursor, (struct cursor_range){UNHEARD_ELEMENTS, ELEMENTS_LIMIT});
    ret->node = (uint32_t)cursor_uint(cursor, nonzero_id);
    for (unsigned i = 0; i < RELAYS_MAX; i++)
        ret->relays[i] = (uint32_t)cursor_uint(cursor, any_id);
    cursor_skip(cursor, elements - UNHEARD_ELEMENTS);
}

static void decode_vip(struct cursor *cursor, struct record_vip *ret)
{
    uint32_t elements = cursor_array(cursor, (struct cursor_range){VIP_ELEMENTS, ELEMENTS_LIMIT});
    *ret = (struct record_vip){.vip = (uint32_t)cursor_uint(cursor, nonzero_id)};
    ret->addresses = (uint32_t)cursor_uint(cursor, any_u32);
    unsigned bits = (unsigned)cursor_uint(cursor, (struct cursor_range){0, STATE_BYTE_MAX});
    ret->state = (enum vip_state)(bits & STATE_MASK);
    ret->ready = (enum vip_ready)(bits >> READY_SHIFT & READY_MASK);
    ret->mode = (enum vip_mode)(bits >> MODE_SHIFT & MODE_MASK);
    ret->unhealthy = (uint8_t)(bits >> HEALTH_SHIFT & 1U);
    ret->drained = (uint8_t)(bits >> DRAIN_SHIFT);
    ret->priority = (uint8_t)cursor_uint(cursor, (struct cursor_range){1, UINT8_MAX});
    ret->lease_ms = (uint32_t)cursor_uint(cursor, (struct cursor_range){0, RECORD_LEASE_MS_MAX});
    ret->elects = (uint32_t)cursor_uint(cursor, any_id);
    ret->released_to = (uint32_t)cursor_uint(cursor, any_id);
    if (elements > VIP_ELEMENTS)
        ret->preserved = (uint16_t)cursor_uint(cursor, (struct cursor_range){0, UINT16_MAX});
    if (elements > VIP_ELEMENTS + 1)
        ret->assigned =
            (enum assigned)cursor_uint(cursor, (struct cursor_range){0, ASSIGNED_COUNT - 1});
    ret->service = elements > VIP_ELEMENTS + 2 ? (uint32_t)cursor_uint(cursor, any_id) : ID_NONE;
    ret->waiting_since = elements > VIP_ELEMENTS + 3 ? (uint32_t)cursor_uint(cursor, any_u32) : 0;
    if (elements > VIP_ELEMENTS + 4)
        ret->shortfall = (uint8_t)cursor_uint(cursor, (struct cursor_range){0, UINT8_MAX});
    if (elements > VIP_ELEMENTS + 5)
        ret->is_global = (uint8_t)cursor_uint(cursor, (struct cursor_range){0, 1});
    if (ret->state >= VIP_STATE_COUNT || ret->ready >= VIP_READY_COUNT)
        cursor->failed = true;
    if (elements > VIP_ELEMENTS + VIP_OPTIONAL)
        cursor_skip(cursor, elements - VIP_ELEMENTS - VIP_OPTIONAL);
}

static void decode_swarm(struct cursor *cursor, struct record_swarm *ret)
{
    uint32_t elements = cursor_array(cursor, (struct cursor_range){SWARM_ELEMENTS, ELEMENTS_LIMIT});
    unsigned bits = (unsigned)cursor_uint(cursor, (struct cursor_range){0, SWARM_BYTE_MAX});
    ret->availability = (enum availability)(bits & AVAILABILITY_MASK);
    ret->coverage = (enum swarm_coverage)(bits >> REPORT_SHIFT);
    ret->index = (uint32_t)cursor_uint(cursor, any_u32);
    ret->exception_count = (uint8_t)cursor_array(cursor, (struct cursor_range){0, EXCEPTIONS_MAX});
    for (uint8_t i = 0; i < ret->exception_count; i++) {
        ret->exceptions[i] = cursor_uint(cursor, nonzero_u64);
        if ((ret->exceptions[i] & EXCEPTION_AVAILABILITY) < AVAILABILITY_PAUSED)
            cursor->failed = true;
    }
    if (ret->coverage == SWARM_REPORT_NONE && ret->exception_count > 0)
        cursor->failed = true;
    cursor_skip(cursor, elements - SWARM_ELEMENTS);
}

/* Reads a unicast MAC address, or MAC_NONE. */
static uint64_t decode_mac(struct cursor *cursor)
{
    uint64_t mac = cursor_uint(cursor, (struct cursor_range){MAC_NONE, MAC_MAX});
    if ((mac & MAC_GROUP) != 0)
        cursor->failed = true;
    return mac;
}

static void decode_link(struct cursor *cursor, struct record_link *ret)
{
    uint32_t elements = cursor_array(cursor, (struct cursor_range){LINK_ELEMENTS, ELEMENTS_LIMIT});
    ret->vip = (uint32_t)cursor_uint(cursor, any_id);
    ret->own_mac = decode_mac(cursor);
    ret->foreign_mac = decode_mac(cursor);
    if (elements > LINK_ELEMENTS)
        ret->reached_holder = (uint32_t)cursor_uint(cursor, any_id);
    if (elements > LINK_ELEMENTS + 1)
        ret->unreached_holder = (uint32_t)cursor_uint(cursor, any_id);
    if (elements > LINK_ELEMENTS + 2)
        ret->other_mac = decode_mac(cursor);
    if (elements > LINK_ELEMENTS + 3)
        ret->checks = cursor_uint(cursor, any_u32);
    if (ret->vip == ID_NONE)
        *ret = (struct record_link){.vip = ID_NONE}; /* the other fields are meaningless */
    if (elements > LINK_ELEMENTS + LINK_OPTIONAL)
        cursor_skip(cursor, elements - LINK_ELEMENTS - LINK_OPTIONAL);
}

static void decode_takes(struct cursor *cursor, struct record *ret)
{
    uint32_t count = cursor_array(cursor, (struct cursor_range){0, ret->vip_count});
    for (uint32_t i = 0; i < count; i++)
        ret->vips[i].take = (uint32_t)cursor_uint(cursor, any_u32);
}

static void decode_contacts(struct cursor *cursor, struct record *ret)
{
    uint32_t count = cursor_array(cursor, (struct cursor_range){0, ret->vip_count});
    for (uint32_t i = 0; i < count; i++) {
        const uint64_t number = cursor_uint(cursor, (struct cursor_range){0, CONTACT_MAX});
        ret->vips[i].contact = (struct record_contact){
            .flags = (uint16_t)(number >> CONTACT_FLAGS_SHIFT & CONTACT_FLAGS_ALL),
            .reach = (enum reach_level)(number & REACH_MASK),
            .neighbour = (uint32_t)(number >> NEIGHBOUR_SHIFT)};
    }
}

static void decode_delays(struct cursor *cursor, struct record *ret)
{
    uint32_t count = cursor_array(cursor, (struct cursor_range){0, ret->vip_count});
    for (uint32_t i = 0; i < count; i++) {
        const uint64_t number = cursor_uint(cursor, (struct cursor_range){0, DELAY_MAX});
        ret->vips[i].delay =
            (struct record_delay){.kind = (enum delay_kind)(number & KIND_MASK),
                                  .is_unaffected = (uint8_t)(number >> UNAFFECTED_SHIFT & 1U),
                                  .seconds = (uint16_t)(number >> SECONDS_SHIFT)};
    }
}

/* Returns false if a VIP has two entries, which makes the record malformed [SPEC F5]. */
static bool vips_are_unique(const struct record *record)
{
    for (uint8_t a = 0; a < record->vip_count; a++)
        for (uint8_t b = 0; b < a; b++)
            if (record->vips[a].vip == record->vips[b].vip)
                return false;
    return true;
}

bool record_decode(const uint8_t *bytes, size_t length, struct record *ret)
{
    struct cursor cursor = cursor_of(bytes, length);
    uint32_t elements =
        cursor_array(&cursor, (struct cursor_range){RECORD_ELEMENTS, ELEMENTS_LIMIT});
    ret->node = (uint32_t)cursor_uint(&cursor, nonzero_id);
    ret->incarnation = cursor_uint(&cursor, nonzero_u64);
    ret->seq = cursor_uint(&cursor, nonzero_u64);
    ret->interval_ms = (uint32_t)cursor_uint(
        &cursor, (struct cursor_range){RECORD_INTERVAL_MS_MIN, RECORD_INTERVAL_MS_MAX});
    ret->next_ms = (uint32_t)cursor_uint(&cursor, (struct cursor_range){0, RECORD_NEXT_MS_MAX});
    ret->config = (uint32_t)cursor_uint(&cursor, any_u32);
    ret->flags = (uint8_t)cursor_uint(&cursor, (struct cursor_range){0, RECORD_FLAGS_ALL});
    ret->unheard_count = (uint8_t)cursor_array(&cursor, (struct cursor_range){0, UNHEARD_MAX});
    for (uint8_t i = 0; i < ret->unheard_count; i++)
        decode_unheard(&cursor, &ret->unheard[i]);
    ret->vip_count = (uint8_t)cursor_array(&cursor, (struct cursor_range){0, VIPS_MAX});
    for (uint8_t i = 0; i < ret->vip_count; i++)
        decode_vip(&cursor, &ret->vips[i]);
    ret->swarm = (struct record_swarm){.availability = AVAILABILITY_UNKNOWN};
    ret->link = (struct record_link){.vip = ID_NONE};
    if (elements > RECORD_ELEMENTS)
        decode_swarm(&cursor, &ret->swarm);
    if (elements > RECORD_ELEMENTS + 1)
        decode_link(&cursor, &ret->link);
    ret->states = 0;
    if (elements > RECORD_ELEMENTS + 2)
        ret->states = (uint8_t)cursor_uint(&cursor, (struct cursor_range){0, UINT8_MAX});
    memset(ret->anchor, 0, sizeof(ret->anchor));
    if (elements > RECORD_ELEMENTS + 3)
        datagram_read_fixed(&cursor, ret->anchor, TOKEN_BYTES);
    ret->epoch = elements > RECORD_ELEMENTS + 4 ? (uint32_t)cursor_uint(&cursor, any_u32) : 0;
    ret->failed_check =
        elements > RECORD_ELEMENTS + 5 ? (uint32_t)cursor_uint(&cursor, any_u32) : ID_NONE;
    ret->inventory = elements > RECORD_ELEMENTS + 6 ? (uint32_t)cursor_uint(&cursor, any_u32) : 0;
    ret->has_takes = elements > RECORD_ELEMENTS + 7;
    if (ret->has_takes)
        decode_takes(&cursor, ret);
    ret->has_pause = elements > RECORD_ELEMENTS + 8;
    ret->pause_ms = 0;
    if (ret->has_pause)
        ret->pause_ms = (uint32_t)cursor_uint(&cursor, (struct cursor_range){0, ret->next_ms});
    if (elements > RECORD_ELEMENTS + 9)
        decode_contacts(&cursor, ret);
    const uint64_t traits = elements > RECORD_ELEMENTS + 10 ? cursor_uint(&cursor, any_u32) : 0;
    ret->has_webhook = (traits & TRAIT_WEBHOOK) != 0;
    ret->may_promote = (traits & TRAIT_PROMOTE) != 0;
    if (elements > RECORD_ELEMENTS + 11)
        decode_delays(&cursor, ret);
    if (elements > RECORD_ELEMENTS + RECORD_OPTIONAL)
        cursor_skip(&cursor, elements - RECORD_ELEMENTS - RECORD_OPTIONAL);
    return cursor_is_done(&cursor) && vips_are_unique(ret);
}
