// SPDX-License-Identifier: MIT
/* file_mode: applies a file's permission bits to a user other than the caller. */
#pragma once

#include <pwd.h>
#include <stdbool.h>
#include <sys/stat.h>

/* Returns whether the file's mode grants the user `bit`: 4 to read, 2 to write, 1 to execute. */
bool file_mode_allows(const struct stat *status, const struct passwd *user, unsigned bit);
