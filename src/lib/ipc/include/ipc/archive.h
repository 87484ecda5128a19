// SPDX-License-Identifier: MIT
/*
 * archive: the file "events" in state_dir, which preserves events across restarts. It is a ring of
 * independent fixed-size slots, so a torn write damages only one. An event is a msgpack map with
 * the keys listed in STATUS.md. Later releases must still read this format; `magic` is its
 * version.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#define ARCHIVE_FILE       "events"
#define ARCHIVE_SLOTS      2048
#define ARCHIVE_SLOT_BYTES 1024
#define ARCHIVE_EVENT_MAX  (ARCHIVE_SLOT_BYTES - 32)

struct archive_slot {
    char magic[8];
    uint64_t number;               /* starts at 1; the slot is `number` % ARCHIVE_SLOTS */
    uint64_t sum;                  /* checksum of the other fields */
    uint32_t length;               /* length of the event; never 0 */
    uint32_t unused;               /* zero */
    char event[ARCHIVE_EVENT_MAX]; /* zero beyond `length` */
};

static_assert(sizeof(struct archive_slot) == ARCHIVE_SLOT_BYTES, "no padding");

/* Returns true for a single map with string keys and string, integer, boolean or nil values. */
bool archive_is_event(const char *bytes, size_t length);

/* Fills a slot; `length` is at most ARCHIVE_EVENT_MAX. */
void archive_fill(struct archive_slot *slot, uint64_t number, const char *event, size_t length);

/* Returns true if the slot is intact, holds an event, and belongs at index `place`. */
bool archive_is_intact(const struct archive_slot *slot, unsigned place);

/* Returns the number of the newest event in the file, or 0 if there is none. */
uint64_t archive_newest(int file);

/* Returns the number of the oldest event that the ring can still hold. */
uint64_t archive_oldest(uint64_t newest);

/* Reads event `number`. Returns false if it was overwritten or is damaged. */
bool archive_read(int file, uint64_t number, struct archive_slot *ret);

/* Writes the slots and syncs the file. Returns 0 or -errno. */
[[nodiscard]] int archive_write(int file, const struct archive_slot *slots, size_t count);
