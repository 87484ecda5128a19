// SPDX-License-Identifier: MIT
/* runnable: decides whether a configured program would run as asked, without running it. */
#pragma once

#include "facts/access.h"

#include <limits.h>

enum runnable_obstacle {
    RUNNABLE_YES,
    RUNNABLE_UNKNOWN, /* only root can examine the file */
    RUNNABLE_NO_USER, /* the `user` does not exist */
    RUNNABLE_MISSING,
    RUNNABLE_NOT_EXECUTABLE,
    RUNNABLE_NO_INTERPRETER, /* a script lacks its #! line */
    RUNNABLE_OUT_OF_REACH,   /* because of `barrier` */
    RUNNABLE_EXPOSED,        /* the scripts' service refuses it, because of `exposed` */
    RUNNABLE_CONF_EXPOSED,   /* that service refuses the configuration, likewise */
};

struct runnable {
    /* The program has a `user`, but vipgossip-scripts.socket is off, so it would run without
     * privileges. This is independent of `obstacle`. */
    bool lacks_socket;
    enum runnable_obstacle obstacle; /* the first one */
    char file[PATH_MAX];             /* the file that has the obstacle */
    char script[PATH_MAX];           /* the script that needs `file` as its interpreter, or "" */
    char exposed[PATH_MAX];          /* the part of the path that another user can change */
    struct doctor_barrier barrier;
    bool is_runner; /* `file` is a known shell, interpreter or wrapper */
    uid_t uid;      /* of the user that runs the program; root if that is not known */
    gid_t gid;
};

/* Judges a command, which ends with nullptr. `user` is "" if it has none. Reports only obstacles
 * that are certain. */
void runnable_judge(const struct doctor *doctor, const char *const *arguments, const char *user,
                    struct runnable *ret);
