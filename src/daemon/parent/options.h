// SPDX-License-Identifier: MIT
/* options: the command line of vipgossipd. */
#pragma once

#include <stddef.h>

/* Each value is the letter of its option. */
enum options_action {
    OPTIONS_RUN,
    OPTIONS_TEST = 't',
    OPTIONS_GROUPS = 'g',
    OPTIONS_CLEANUP = 'C',
    OPTIONS_VERSION = 'V',
    OPTIONS_HELP = 'h',
};

struct options {
    enum options_action action;
    const char *file; /* -c, or nullptr */
    const char *node; /* -n, or nullptr */
    bool verbose;     /* -v */
};

/* The strings in `ret` point into `argv`. Returns 0, or -1 with a one-line reason in `error`. */
int options_parse(int argc, char *argv[], struct options *ret, char *error, size_t error_size);

const char *options_help(void);
