// SPDX-License-Identifier: MIT
/* file_mode: applies a file's permission bits to another user, and creates private files. */
#pragma once

#include <pwd.h>
#include <sys/stat.h>

/* Returns whether the file's mode grants the user `bit`: 4 to read, 2 to write, 1 to execute. */
bool file_mode_allows(const struct stat *status, const struct passwd *user, unsigned bit);

/* Writes a new file with mode 0600, or none at all. Returns 0 or -errno. An existing file is
 * refused: it may hold the key of a running cluster, or be readable by others. */
[[nodiscard]] int file_mode_write_private(const char *path, const char *text);
