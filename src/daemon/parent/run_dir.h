// SPDX-License-Identifier: MIT
/*
 * run_dir: the daemon's files in its runtime directory. These are the control socket and small
 * files ("notes") beside it, which pass information to the next run unless the host reboots.
 */
#pragma once

#include "conf/conf.h"

#define BOOT_ID_BYTES 64

/* Creates the control socket with its owner and mode. Returns the listening descriptor
 * (close-on-exec, non-blocking), -EADDRINUSE while another daemon listens, or another -errno. */
[[nodiscard]] int control_socket_try(const char *path);

/* Like control_socket_try(), but gives another daemon a second to exit. On failure, logs the reason
 * and returns -1. */
int control_socket_open(const char *path);

/* Unlinks the path before closing the descriptor. In the other order, a daemon that starts in
 * between could lose its own socket. */
void control_socket_close(int fd, const char *path);

/* Reads the kernel's boot id. Returns 0, or -errno with `ret` empty. */
[[nodiscard]] int boot_id_read(char ret[static BOOT_ID_BYTES]);

/* Replaces a file atomically, without waiting for the disk. Returns 0 or -errno. */
[[nodiscard]] int note_write(const char *path, const char *text);

/* A file that records how long the votes cast by earlier runs may remain valid. Without it, a node
 * does not vote until the longest possible lease has passed [SPEC R99]. Times are in ms of
 * CLOCK_BOOTTIME. */
struct abstain_note {
    char boot_id[BOOT_ID_BYTES];
    uint64_t lease_ms;  /* the longest lease that the run that wrote the file may vote for */
    uint64_t former_ms; /* when the votes of all runs before that one expire */
};

/* Returns how long a run that starts at `now_ms` must not vote. `note` may be nullptr. */
uint64_t abstain_duration_ms(const struct abstain_note *note, const char *boot_id, uint64_t now_ms);

/* Reads the vote file and writes a new one for leases of at most `lease_ns`; call before casting
 * any vote. Returns how long not to vote, in ns. `ret_error` is -errno if an old file remains that
 * may understate how long this run's votes last, otherwise 0. */
uint64_t abstain_begin(const char *control_socket, uint64_t lease_ns, int *ret_error);

/* A file that records that this node has held a VIP since the boot [SPEC R40]. It contains the boot
 * id, because its directory may survive a reboot. */
struct held_file {
    int fd; /* open until held_record() writes `text`; -1 if already recorded or not writable */
    char text[BOOT_ID_BYTES + 32];
};

/* Returns true if an earlier run has held a VIP since the boot. Otherwise opens the file. */
bool held_begin(struct held_file *held, const char *path);

/* Records that this run holds a VIP. Does not need to open a file, and may be called again. */
void held_record(struct held_file *held);

/* A daemon exits when it finds a duplicate node, and its service manager restarts it at once. Each
 * restart briefly takes the VIPs from the other host, so this file makes the next run wait. */
struct duplicate_note {
    uint64_t ended_ms; /* CLOCK_BOOTTIME */
    uint32_t times;    /* consecutive runs that ended because of a duplicate */
};

struct duplicate_file {
    char path[CONF_PATH_MAX + 16];
    int fd; /* the file, empty during this run; -1 if it could not be opened */
    uint32_t times;
    uint64_t begun_ms;
    bool is_recorded;
};

/* Returns how long a run that starts at `now_ms` must wait. `note` may be nullptr. */
uint64_t duplicate_pause_ns(const struct duplicate_note *note, uint64_t now_ms);

/* Reads the duplicate-node file and empties it, so that restarting a waiting daemon skips the wait.
 * Returns how long to wait, in ns. */
uint64_t duplicate_begin(struct duplicate_file *duplicate, const char *control_socket);

/* Records that this run is ending because of a duplicate node. Does not need to open a file. */
void duplicate_record(struct duplicate_file *duplicate);

/* Closes the file, and removes it unless a duplicate node was recorded. */
void duplicate_close(struct duplicate_file *duplicate);
