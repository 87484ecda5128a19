// SPDX-License-Identifier: MIT
/* reliance: finds scripts that control or look for keepalived itself, or rely on its wait. */
#pragma once

#include "base/note.h"
#include "plan/words.h"

#include <stdint.h>

struct reliance {
    bool is_found;
    struct place place;    /* position in a script; file nullptr: in the command itself */
    bool restarts;         /* a command restarts keepalived */
    bool is_read;          /* at least one script was read */
    bool is_slow;          /* a command sleeps, or starts a replication */
    const char *slow_file; /* the script that has it; nullptr: the command itself */
    int64_t sleep_ms;      /* the sum of the sleeps whose length is known, each counted once */
};

/* Searches for uses of keepalived itself in the command, the scripts that it names, and the scripts
 * that those call. Each script is also looked for next to the file that names it; for the command,
 * that file is `configuration`. */
struct reliance reliance_find(struct arena *arena, const struct words *command,
                              const char *configuration);
