// SPDX-License-Identifier: MIT
/* output: reads the standard output of another program. Unlike popen(), it uses no shell. */
#pragma once

#include <stdio.h>
#include <sys/types.h>

struct output {
    FILE *stream; /* nullptr if it could not be opened */
    pid_t pid;
};

/* Starts a program from PATH, and discards its error messages. The caller must call
 * output_close(), even after a failure. */
struct output output_open(const char *const arguments[]);
/* Does the same with these descriptors as standard input and error; -1 passes on the caller's. */
struct output output_filter(const char *const arguments[], int input, int errors);

/* Closes the stream and waits for the program. Returns whether it ran and succeeded. */
bool output_close(struct output output);
