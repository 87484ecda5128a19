// SPDX-License-Identifier: MIT
/* file: the small text files of state_dir, which are read and replaced as a whole. */
#ifndef STATE_FILE_H
#define STATE_FILE_H

#include <stddef.h>
#include <time.h>

struct file_text {
    char *bytes; /* room for `max` + 2 */
    size_t max;
};

/* Reads the file and ends its text. Returns the length, 0 if there is no file, or -errno.
 * `ret_written` may be NULL. */
long file_read(const char *directory, const char *name, struct file_text ret,
               struct timespec *ret_written);

/* Replaces the file atomically, unless it has that text. `directory` is open, or -errno. Returns 0
 * once the text is on the disk, or -errno. */
int file_replace(int directory, const char *name, const char *text, size_t length);

#endif
