// SPDX-License-Identifier: MIT
/* ownership: who can replace a file, by writing it, or a directory on the way to it. */
#ifndef SCRIPTS_OWNERSHIP_H
#define SCRIPTS_OWNERSHIP_H

#include <limits.h>
#include <pwd.h>
#include <stdbool.h>

/*
 * Returns true if nobody can replace `path` but root, and, unless `user` is NULL, root's group and
 * that user. Links and POSIX ACLs count.
 * Otherwise `ret` is the part of the path that is writable or missing.
 */
bool ownership_protects(const char *path, const struct passwd *user, char ret[static PATH_MAX]);

#endif
