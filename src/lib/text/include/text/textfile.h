// SPDX-License-Identifier: MIT
/*
 * textfile: reads a small file, or the start of a large one, into an array of `size` bytes.
 *
 * Both functions store at most size - 1 bytes and a NUL. They return the number of bytes read, or
 * -errno with `text` empty. A result of size - 1 means that the file may be longer. They need only
 * the system calls openat, read and close.
 */
#pragma once

#include <stddef.h>
#include <sys/types.h>

/* Opens `path` and reads it. Never waits for the writer of a pipe. `flags` is 0, or further flags
 * for open(), such as O_NOFOLLOW. */
[[nodiscard]] ssize_t textfile_read(const char *path, int flags, char *text, size_t size);

/* Reads from the descriptor's current position, and leaves it open. Use it to inspect the file
 * first, or to wait for a pipe. A non-blocking pipe yields what has been written so far. */
[[nodiscard]] ssize_t textfile_read_fd(int fd, char *text, size_t size);
