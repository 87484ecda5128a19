// SPDX-License-Identifier: MIT
/*
 * reliance: finds where a script controls or looks for keepalived itself. Many check scripts cause
 * a failover with `systemctl stop keepalived`, which does nothing after the migration.
 *
 * It reads words, not a language, so it errs towards reporting. Every mention of keepalived counts,
 * except in a comment, in a message, after `grep -v`, and in the path of a script or a log. A
 * variable that was set from a mention is one itself.
 */
#ifndef IMPORT_RELIANCE_H
#define IMPORT_RELIANCE_H

#include "tree.h"
#include "words.h"

struct reliance {
    bool is_found;
    struct place place; /* in a script; file NULL: in the command itself */
    bool is_read;       /* a script that the command names could be read */
};

/*
 * Searches the command, the scripts that it names, and the scripts that these call. Each is also
 * looked for next to the file that names it; for the command that is `configuration`.
 */
struct reliance reliance_find(struct pool *pool, const struct words *command,
                              const char *configuration);

#endif
