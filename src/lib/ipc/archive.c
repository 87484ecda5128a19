// SPDX-License-Identifier: MIT
#include "ipc/archive.h"

#include <errno.h>
#include <string.h>
#include <sys/types.h>
#include <unistd.h>

#define MAGIC "vgevent1"

/* The bytes of the value that begins there, 0: it is none that an event may have, or not whole. */
static size_t value_length(const unsigned char *at, size_t left, bool is_key)
{
    size_t length = 0;

    if (left == 0)
        return 0;
    if (*at >= 0xa0 && *at < 0xc0) /* a short string */
        length = 1 + (*at & 0x1fU);
    else if (*at == 0xd9 && left > 1)
        length = 2 + (size_t)at[1];
    else if (*at == 0xda && left > 2)
        length = 3 + ((size_t)at[1] << 8U | at[2]);
    else if (!is_key && (*at < 0x80 || *at == 0xc0 || *at == 0xc2 || *at == 0xc3))
        length = 1; /* a small number, nil, a boolean */
    else if (!is_key && *at >= 0xcc && *at <= 0xd3)
        length = 1 + ((size_t)1 << (*at & 3U)); /* a number of 1, 2, 4 or 8 bytes */
    return length <= left ? length : 0;
}

bool archive_is_event(const char *bytes, size_t length)
{
    const unsigned char *at = (const unsigned char *)bytes;
    const unsigned char *end = at + length;
    size_t pairs;

    if (length == 0 || length > ARCHIVE_EVENT_MAX || (*at & 0xf0U) != 0x80)
        return false;
    pairs = *at++ & 0x0fU;
    for (size_t i = 0; i < 2 * pairs; i++) {
        const size_t used = value_length(at, (size_t)(end - at), i % 2 == 0);

        if (used == 0)
            return false;
        at += used;
    }
    return at == end;
}

/* FNV-1a: it has to tell a damaged slot, not a forged one. */
static uint64_t sum_of(const struct archive_slot *slot)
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
    slot->sum = sum_of(slot);
}

bool archive_is_whole(const struct archive_slot *slot, unsigned place)
{
    return memcmp(slot->magic, MAGIC, sizeof(slot->magic)) == 0 && slot->length > 0 &&
           slot->length <= ARCHIVE_EVENT_MAX && slot->number > 0 &&
           slot->number % ARCHIVE_SLOTS == place && slot->sum == sum_of(slot) &&
           archive_is_event(slot->event, slot->length);
}

static off_t offset_of(uint64_t number)
{
    return (off_t)(number % ARCHIVE_SLOTS * ARCHIVE_SLOT_BYTES);
}

bool archive_read(int file, uint64_t number, struct archive_slot *ret)
{
    return pread(file, ret, sizeof(*ret), offset_of(number)) == (ssize_t)sizeof(*ret) &&
           archive_is_whole(ret, (unsigned)(number % ARCHIVE_SLOTS)) && ret->number == number;
}

uint64_t archive_newest(int file)
{
    struct archive_slot slot;
    uint64_t newest = 0;

    for (unsigned place = 0; place < ARCHIVE_SLOTS; place++)
        if (pread(file, &slot, sizeof(slot), offset_of(place)) == (ssize_t)sizeof(slot) &&
            archive_is_whole(&slot, place) && slot.number > newest)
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
