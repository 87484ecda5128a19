// SPDX-License-Identifier: MIT
/* program: a script of keepalived, as the arguments and the user that keepalived ran it with. */
#ifndef IMPORT_PROGRAM_H
#define IMPORT_PROGRAM_H

#include "plan.h"

/* Where a script is named. */
struct program_site {
    const struct statement *statement; /* KEYWORD "COMMAND" [USER [GROUP]] */
    const struct statement *user;      /* of a vrrp_script: its line `user`, or NULL */
    unsigned node;
    bool is_check;
};

struct program {
    struct words words; /* as keepalived splits the command */
    const char **exec;  /* the same for vipgossip.conf, which needs an absolute path */
    const char *user;   /* NULL: the program needs no privileges */
};

/* Returns false, after a note, if keepalived does not run the script or the result cannot. */
bool program_read(struct plan *plan, const struct program_site *site, struct program *ret);

/* Notes that the program needs vipgossip-scripts, if it has a user. */
void program_note_user(struct plan *plan, const struct program *program, const struct place *place);

/* Returns the name of the program without its directory. */
const char *program_name(const struct words *words);

#endif
