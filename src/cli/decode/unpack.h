// SPDX-License-Identifier: MIT
/* unpack: a compressed file as the program that belongs to it reads it, such as zcat. */
#ifndef UNPACK_H
#define UNPACK_H

#include <stdio.h>
#include <sys/types.h>

struct unpack {
    FILE *file; /* what the program writes */
    pid_t pid;
};

/* Starts `program` with the whole of `packed` as its input, which has to be a file and no pipe. 0,
 * or -errno. */
int unpack_start(struct unpack *unpack, const char *program, FILE *packed);
void unpack_stop(struct unpack *unpack);

#endif
