// SPDX-License-Identifier: MIT
/*
 * protection: checks that no untrusted user can replace a file, or any file that a command
 * executes.
 */
#pragma once

#include "script/executed.h"

#include <limits.h>
#include <pwd.h>

/*
 * Resolves `path` as the kernel does, and returns true if only root can replace it. Unless `user`
 * is nullptr, that user and root's group are trusted too. Links and POSIX ACLs are checked. On
 * failure `ret` is the part of the path that is writable or missing.
 */
bool protection_check_path(const char *path, const struct passwd *user, char ret[static PATH_MAX]);

/* Like protection_check_path(). A file that may be missing also passes if no untrusted user can
 * create it. */
bool protection_check_file(const struct executed_file *file, const struct passwd *user,
                           char ret[static PATH_MAX]);

/* Applies protection_check_file() to each file that the command may execute. On failure
 * `ret` is the writable or missing path. `arguments` ends with nullptr. */
bool protection_check_command(const char *const *arguments, const struct passwd *user,
                              char ret[static PATH_MAX]);
