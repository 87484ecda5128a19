// SPDX-License-Identifier: MIT
/*
 * archive: the file "events" in state_dir, which keeps the events over a restart. It is a ring of
 * slots of one size, and each slot stands for itself: a write that a loss of power has cut short,
 * or bytes that are none of ours, cost no other slot. An event is a msgpack map with the keys that
 * docs/STATUS.md lists.
 *
 * Every later release reads what this one has written: `magic` names the version of a slot.
 */
#ifndef IPC_ARCHIVE_H
#define IPC_ARCHIVE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define ARCHIVE_FILE       "events"
#define ARCHIVE_SLOTS      2048
#define ARCHIVE_SLOT_BYTES 1024
#define ARCHIVE_EVENT_MAX  (ARCHIVE_SLOT_BYTES - 32)

struct archive_slot {
    char magic[8];
    uint64_t number; /* of the event, from 1; it lies in slot `number` % ARCHIVE_SLOTS */
    uint64_t sum;    /* of everything else */
    uint32_t length; /* of the event, from 1 */
    uint32_t unused; /* zero */
    char event[ARCHIVE_EVENT_MAX]; /* zero beyond `length` */
};

_Static_assert(sizeof(struct archive_slot) == ARCHIVE_SLOT_BYTES, "no padding");

/* Is it an event, whoever has written it: one map whose keys are strings, and whose values are
 * strings, whole numbers, booleans or nil? */
bool archive_is_event(const char *bytes, size_t length);

/* Fills a slot; `length` is at most ARCHIVE_EVENT_MAX. */
void archive_fill(struct archive_slot *slot, uint64_t number, const char *event, size_t length);

/* Is it a whole slot with an event, at its place in the file? */
bool archive_is_whole(const struct archive_slot *slot, unsigned place);

/* The number of the newest event in the file, 0: there is none. */
uint64_t archive_newest(int file);

/* The first one that may still be there beside it. */
uint64_t archive_oldest(uint64_t newest);

/* Reads event `number`. False: it is not there any more, or not whole. */
bool archive_read(int file, uint64_t number, struct archive_slot *ret);

/* Writes slots to their places. 0 once all are on the disk, or -errno. */
int archive_write(int file, const struct archive_slot *slots, size_t count);

#endif
