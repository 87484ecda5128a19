// SPDX-License-Identifier: MIT
/* reliance: finds scripts that control or look for keepalived itself. */
#pragma once

#include "base/note.h"
#include "plan/words.h"

struct reliance {
    bool is_found;
    struct place place; /* position in a script; file NULL: in the command itself */
    bool is_read;       /* at least one script was read */
};

/* Searches for uses of keepalived itself in the command, the scripts that it names, and the scripts
 * that those call. Each script is also looked for next to the file that names it; for the command,
 * that file is `configuration`. */
struct reliance reliance_find(struct arena *arena, const struct words *command,
                              const char *configuration);
