// SPDX-License-Identifier: MIT
/*
 * discreet: a stream for messages that hides the tokens among a command's arguments. Such an
 * argument cannot be refused, because a file or a node may have a name that looks random.
 */
#ifndef CLI_DISCREET_H
#define CLI_DISCREET_H

#include <stdio.h>

struct discreet {
    FILE *target;
    int argc;
    char **argv;
};

/* Returns a stream to close while `discreet` lives, or its target if there is nothing to hide. */
FILE *discreet_open(struct discreet *discreet);

#endif
