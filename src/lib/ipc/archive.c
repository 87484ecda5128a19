// SPDX-License-Identifier: MIT
#include "ipc/archive.h"

#include <errno.h>
#include <string.h>
#include <sys/types.h>
#include <unistd.h>

#include "common/cursor.h"

#define MAGIC "vgevent1"

/* Skips one value. Returns false if an event may not contain it. */
static bool skip_value(struct cursor *cursor, bool is_key)
{
    const struct cursor_head head = cursor_next(cursor);

    if (head.kind == CURSOR_STRING)
        return head.width <= 2 && cursor_consume(cursor, head.number) != nullptr;
    return !is_key && (head.kind == CURSOR_NIL || head.kind == CURSOR_BOOL ||
                       head.kind == CURSOR_UINT || (head.kind == CURSOR_INT && head.width > 0));
}

bool archive_is_event(const char *bytes, size_t length)
{
    struct cursor cursor = cursor_of((const uint8_t *)bytes, length);
    const struct cursor_head map = cursor_next(&cursor);

    if (length > ARCHIVE_EVENT_MAX || map.kind != CURSOR_MAP || map.width > 0)
        return false;
    for (uint64_t i = 0; i < 2 * map.number; i++)
        if (!skip_value(&cursor, i % 2 == 0))
            return false;
    return cursor_is_done(&cursor);
}

/* FNV-1a, which is enough to detect damage. Forgery is not a concern. */
static uint64_t checksum_of(const struct archive_slot *slot)
{
    struct archive_slot copy = *slot;
    const unsigned char *bytes = (const unsigned char *)&copy;
    uint64_t sum = UINT64_C(0xcbf29ce484222325);

    copy.sum = 0;
    for (size_t i = 0; i < sizeof(copy); i++)
        sum = (sum ^ bytes[i]) * UINT64_C(0x100000001b3);
    return sum;
}

void archive_fill(struct archive_slot *slot, uint64_t number, const char *event, size_t length)
{
    memset(slot, 0, sizeof(*slot));
    memcpy(slot->magic, MAGIC, sizeof(slot->magic));
    memcpy(slot->event, event, length);
    slot->number = number;
    slot->length = (uint32_t)length;
    slot->sum = checksum_of(slot);
}

bool archive_is_intact(const struct archive_slot *slot, unsigned place)
{
    return memcmp(slot->magic, MAGIC, sizeof(slot->magic)) == 0 && slot->length > 0 &&
           slot->length <= ARCHIVE_EVENT_MAX && slot->number > 0 &&
           slot->number % ARCHIVE_SLOTS == place && slot->sum == checksum_of(slot) &&
           archive_is_event(slot->event, slot->length);
}

static off_t offset_of(uint64_t number)
{
    return (off_t)(number % ARCHIVE_SLOTS * ARCHIVE_SLOT_BYTES);
}

bool archive_read(int file, uint64_t number, struct archive_slot *ret)
{
    return pread(file, ret, sizeof(*ret), offset_of(number)) == (ssize_t)sizeof(*ret) &&
           archive_is_intact(ret, (unsigned)(number % ARCHIVE_SLOTS)) && ret->number == number;
}

uint64_t archive_newest(int file)
{
    struct archive_slot slot;
    uint64_t newest = 0;

    for (unsigned place = 0; place < ARCHIVE_SLOTS; place++)
        if (pread(file, &slot, sizeof(slot), offset_of(place)) == (ssize_t)sizeof(slot) &&
            archive_is_intact(&slot, place) && slot.number > newest)
            newest = slot.number;
    return newest;
}

uint64_t archive_oldest(uint64_t newest)
{
    return newest < ARCHIVE_SLOTS ? 1 : newest - ARCHIVE_SLOTS + 1;
}

int archive_write(int file, const struct archive_slot *slots, size_t count)
{
    for (const struct archive_slot *slot = slots; slot < slots + count; slot++) {
        const ssize_t written = pwrite(file, slot, sizeof(*slot), offset_of(slot->number));

        if (written != (ssize_t)sizeof(*slot))
            return written < 0 ? -errno : -ENOSPC;
    }
    return fdatasync(file) < 0 ? -errno : 0;
}
