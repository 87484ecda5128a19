// SPDX-License-Identifier: MIT
/* ownership: who can replace a file, by writing it or a directory above it. */
#ifndef SCRIPTS_OWNERSHIP_H
#define SCRIPTS_OWNERSHIP_H

#include <limits.h>
#include <stdbool.h>
#include <sys/socket.h>

/*
 * Returns true if `who` cannot replace `path`, or, if `who` is NULL, nobody but root can.
 * Otherwise `ret` is the part of the path that is writable or missing.
 */
bool ownership_protects(const char *path, const struct ucred *who, char ret[static PATH_MAX]);

#endif
