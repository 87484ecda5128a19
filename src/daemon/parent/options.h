// SPDX-License-Identifier: MIT
/*
 * options: the command line of vipgossipd.
 */
#ifndef PARENT_OPTIONS_H
#define PARENT_OPTIONS_H

#include <stdbool.h>
#include <stddef.h>

enum options_action {
    OPTIONS_RUN,
    OPTIONS_TEST,    /* -t */
    OPTIONS_GROUPS,  /* -g */
    OPTIONS_CLEANUP, /* -C */
    OPTIONS_VERSION, /* -V */
    OPTIONS_HELP,
};

struct options {
    enum options_action action;
    const char *file; /* -c; NULL: not given */
    const char *node; /* -n; NULL: not given */
    bool verbose;     /* -v */
};

/* The strings belong to `argv`. 0, or -1 and the reason, one line, in `error`. */
int options_parse(int argc, char *argv[], struct options *ret, char *error, size_t error_size);

/* What --help prints. */
const char *options_help(void);

#endif
