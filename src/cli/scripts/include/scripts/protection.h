// SPDX-License-Identifier: MIT
/*
 * protection: checks that no untrusted user can replace a file, or any file that a command
 * executes.
 */
#pragma once

#include <limits.h>
#include <pwd.h>

/*
 * Resolves `path` as the kernel does, and returns true if only root can replace it. Unless `user`
 * is nullptr, that user and root's group are trusted too. Links and POSIX ACLs are checked. On
 * failure `ret` is the part of the path that is writable or missing.
 */
bool protection_check_path(const char *path, const struct passwd *user, char ret[static PATH_MAX]);

/* Applies protection_check_path() to each file that the command may execute (script/executed.h). On
 * failure `ret` is the writable or missing path. `arguments` ends with nullptr. */
bool protection_check_command(const char *const *arguments, const struct passwd *user,
                              char ret[static PATH_MAX]);
