// SPDX-License-Identifier: MIT
/* stops: finds the shell commands that stop or start keepalived. It does not ask when they run, and
 * looks only one command ahead. */
#pragma once

#include "conf/model.h"

struct stop {
    bool is_found;
    char place[CONF_PATH_MAX + 16]; /* FILE:LINE, or "" if it is in the command itself */
};

/* The first command of each kind. */
struct stops {
    struct stop any;    /* stops, kills or restarts keepalived */
    struct stop silent; /* the same, and no failure follows directly */
    struct stop start;  /* would start a stopped keepalived */
    bool stays_away;    /* some stop is no restart */
};

enum stops_scope {
    STOPS_PLAIN, /* skips what a script chooses by its arguments, because it may have other jobs */
    STOPS_EVERYWHERE,
};

/* Searches a command, which ends with nullptr, and the scripts that it runs. */
struct stops stops_find(const char *const *words, enum stops_scope scope);
