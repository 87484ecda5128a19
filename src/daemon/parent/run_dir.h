// SPDX-License-Identifier: MIT
/*
 * run_dir: the daemon's files in its runtime directory. These are the control socket and two notes
 * beside it, which pass information to the next run unless the host reboots.
 */
#ifndef PARENT_RUN_DIR_H
#define PARENT_RUN_DIR_H

#include "conf/conf.h"

/* Creates the control socket with its owner and mode. Returns the listening descriptor
 * (close-on-exec, non-blocking), or logs the reason and returns -1. */
int control_socket_open(const char *path);

/* Unlinks the path before closing the descriptor. In the other order, a daemon that starts in
 * between could lose its own socket. */
void control_socket_close(int fd, const char *path);

/* Records how long the votes of earlier runs may remain valid. Without this note a node abstains
 * for the longest possible lease [SPEC R99]. Times are in ms of CLOCK_BOOTTIME. */
struct abstain_note {
    char boot_id[64];
    uint64_t lease_ms;  /* the longest vote that the note's writer may give */
    uint64_t former_ms; /* when the votes of runs before the writer expire */
};

/* Returns how long a run that starts at `now_ms` must abstain. `note` may be NULL. */
uint64_t abstain_duration_ms(const struct abstain_note *note, const char *boot_id, uint64_t now_ms);

/* Reads the note and writes a new one for votes of at most `lease_ns`; call it before any vote is
 * given. Returns how long to abstain, in ns. `ret_error` is -errno if an old note remains that may
 * understate this run's votes, otherwise 0. */
uint64_t abstain_begin(const char *control_socket, uint64_t lease_ns, int *ret_error);

/* A daemon exits when it finds a duplicate node, and its service manager restarts it at once. Each
 * restart briefly takes the VIPs from the other host, so this note makes the next run wait. */
struct duplicate_note {
    uint64_t ended_ms; /* CLOCK_BOOTTIME */
    uint32_t times;    /* consecutive runs that ended because of a duplicate */
};

struct duplicate {
    char path[CONF_PATH_MAX + 16];
    int fd; /* the note, empty during this run; -1 if it could not be opened */
    uint32_t times;
    uint64_t begun_ms;
    bool is_recorded;
};

/* Returns how long a run that starts at `now_ms` must wait. `note` may be NULL. */
uint64_t duplicate_pause_ns(const struct duplicate_note *note, uint64_t now_ms);

/* Reads the note and empties it, so that restarting a waiting daemon retries at once. Returns how
 * long to wait, in ns. */
uint64_t duplicate_begin(struct duplicate *duplicate, const char *control_socket);

/* Records that this run is ending because of a duplicate. Works without the right to open files. */
void duplicate_record(struct duplicate *duplicate);

/* Closes the note, and removes it unless a duplicate was recorded. */
void duplicate_close(struct duplicate *duplicate);

#endif
