// SPDX-License-Identifier: MIT
/*
 * permissions: keeps the configuration private to its owner and the daemon's group. Any line of it,
 * even a comment, may contain a password. Both functions need root, and only log a failure.
 */
#pragma once

/* Lets the daemon's group read a regular file, and denies all other access but the owner's. */
void permissions_set_file(const char *path);

/* Lets the daemon's user enter a directory, by way of its group if necessary, and lets only the
 * owner write there. Other users never gain access. */
void permissions_set_directory(const char *path);
