// SPDX-License-Identifier: MIT
#include "history/events.h"

#include <sodium.h>
#include <string.h>

#include "common/bytes.h"
#include "common/clock.h"

#define HEAD_BYTES 2 /* the length prefix */
#define LENGTH_MAX UINT16_MAX
/* Extra space freed when the buffer is full, so that the remaining events rarely have to move. */
#define SLACK_BYTES (EVENTS_BYTES_MAX / 8)

struct events_fields events_fields(const struct change *change, const struct conf *conf)
{
    const bool is_swarm = change->type == CHANGE_AVAILABILITY;
    const bool is_check = change->type == CHANGE_CHECK;
    const bool has_vip = change->type != CHANGE_MEMBER && !is_check && !is_swarm;
    const bool has_node = change->type == CHANGE_VIP || change->type == CHANGE_MEMBER || is_swarm ||
                          change->type == CHANGE_CONFLICT || change->type == CHANGE_VERIFIED;

    return (struct events_fields){
        .kind = text_change_kind(change->type),
        .vip = has_vip ? conf->vips[change->vip].name : nullptr,
        .node = has_node ? text_node(conf, change->node) : nullptr,
        .check = is_check ? conf->checks[change->check].name : nullptr,
        .from = text_change_value(conf, change->type, change->from),
        .to = text_change_value(conf, change->type, change->to),
        .reason = reason_text(change->reason),
        .reason_code = reason_code(change->reason),
    };
}

void events_pack_fields(const struct events_fields *fields, int64_t wall_ms, struct pack *pack)
{
    pack_map(pack);
    pack_key_text(pack, "time", clock_utc_text(wall_ms).text);
    pack_key_text(pack, "kind", fields->kind);
    pack_key_text(pack, "vip", fields->vip);
    pack_key_text(pack, "node", fields->node);
    pack_key_text(pack, "check", fields->check);
    pack_key_text(pack, "from", fields->from);
    pack_key_text(pack, "to", fields->to);
    pack_key_text(pack, "reason", fields->reason);
    pack_key_text(pack, "reason_code", fields->reason_code);
    pack_key_text(pack, "detail", fields->detail);
    pack_key_text(pack, "error", fields->error);
    pack_key_text(pack, "mac", fields->mac);
    pack_key_text(pack, "holder_mac", fields->holder_mac);
    pack_end(pack);
}

void events_pack_entry(const struct events_entry *entry, const struct conf *conf, struct pack *pack)
{
    const struct change *change = &entry->change;
    struct events_fields fields = events_fields(change, conf);
    const bool has_holder_mac = !sodium_is_zero(change->holder_mac, sizeof change->holder_mac);

    fields.detail = entry->detail[0] != '\0' ? entry->detail : nullptr;
    fields.error = change->error != 0 ? text_error(change->error) : nullptr;
    fields.mac = reason_has_mac(change->reason) ? CONF_MAC_STRING(change->mac) : nullptr;
    fields.holder_mac = has_holder_mac ? CONF_MAC_STRING(change->holder_mac) : nullptr;
    if (entry->cause != nullptr) {
        fields.reason = entry->cause->text;
        fields.reason_code = reason_code(entry->cause->reason);
    }
    fields.reason = text_past(change->reason, fields.reason);
    events_pack_fields(&fields, entry->wall_ms, pack);
}

static size_t length_at(const struct events *events, size_t at)
{
    return bytes_get16((const uint8_t *)events->bytes + at);
}

static size_t shift_offset(size_t offset, size_t dropped)
{
    return offset > dropped ? offset - dropped : 0;
}

/* Drops the oldest events until there is room for `needed` bytes. */
static void make_room(struct events *events, size_t needed)
{
    size_t dropped = 0;

    if (events->length + needed <= EVENTS_BYTES_MAX)
        return;
    while (events->length - dropped + needed + SLACK_BYTES > EVENTS_BYTES_MAX)
        dropped += HEAD_BYTES + length_at(events, dropped);
    memmove(events->bytes, events->bytes + dropped, events->length - dropped);
    events->length -= dropped;
    events->restored_bytes = shift_offset(events->restored_bytes, dropped);
    events->sent_bytes = shift_offset(events->sent_bytes, dropped);
}

/* Inserts an event at offset `at`; the caller has made room. Returns the bytes used. */
static size_t insert_event(struct events *events, size_t at, const char *event, size_t length)
{
    char *place = events->bytes + at;

    memmove(place + HEAD_BYTES + length, place, events->length - at);
    bytes_put((uint8_t *)place, HEAD_BYTES, length);
    memcpy(place + HEAD_BYTES, event, length);
    events->length += HEAD_BYTES + length;
    return HEAD_BYTES + length;
}

void events_add(struct events *events, const struct pack *event)
{
    if (!event->failed && event->length <= LENGTH_MAX) {
        make_room(events, HEAD_BYTES + event->length);
        (void)insert_event(events, events->length, event->bytes, event->length);
    }
}

void events_restore(struct events *events, const char *event, size_t length)
{
    make_room(events, HEAD_BYTES + length);
    const size_t used = insert_event(events, events->restored_bytes, event, length);
    events->restored_bytes += used;
    events->sent_bytes += used;
}

const char *events_unsent(const struct events *events, size_t *ret_length)
{
    if (events->sent_bytes == events->length)
        return nullptr;
    *ret_length = length_at(events, events->sent_bytes);
    return events->bytes + events->sent_bytes + HEAD_BYTES;
}

void events_mark_sent(struct events *events)
{
    events->sent_bytes += HEAD_BYTES + length_at(events, events->sent_bytes);
}

void events_pack(const struct events *events, struct pack *pack)
{
    size_t length;

    for (size_t at = 0; at < events->length; at += HEAD_BYTES + length) {
        length = length_at(events, at);
        pack_raw(pack, events->bytes + at + HEAD_BYTES, length);
    }
}
