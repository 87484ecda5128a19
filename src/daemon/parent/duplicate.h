// SPDX-License-Identifier: MIT
/*
 * duplicate: a daemon that meets another one of its own name ends, and what supervises it starts it
 * again at once. A note beside the control socket lets the next run wait before it takes the name
 * again: each attempt takes the VIPs from the other daemon for a moment.
 */
#ifndef PARENT_DUPLICATE_H
#define PARENT_DUPLICATE_H

#include <stdbool.h>
#include <stdint.h>

/* What the note holds. */
struct duplicate_note {
    uint64_t ended_ms; /* CLOCK_BOOTTIME */
    uint32_t times;    /* runs in a row that have ended so */
};

struct duplicate {
    int fd; /* of the note, which is empty while this run goes on; -1: there is none */
    uint32_t times;
    uint64_t begun_ms;
    bool met; /* the note is for the next run */
};

/* For how long a run that begins now has to wait, in ns. `note` NULL: there is none. */
uint64_t duplicate_pause_ns(const struct duplicate_note *note, uint64_t now_ms);

/* Reads the note for the daemon with that control socket and empties it, so that whoever restarts a
 * daemon that waits has an attempt at once. Returns for how long to wait, in ns. */
uint64_t duplicate_begin(struct duplicate *duplicate, const char *control_socket);

/* This run ends because of another daemon of its name. Needs no right to open files. */
void duplicate_record(struct duplicate *duplicate);

/* Removes the note of a run that ends otherwise. */
void duplicate_close(struct duplicate *duplicate, const char *control_socket);

#endif
