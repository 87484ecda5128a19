// SPDX-License-Identifier: MIT
/*
 * replace: writes a small file of state_dir as a whole. After a loss of power a node finds the
 * former text or the new one.
 */
#ifndef STATE_REPLACE_H
#define STATE_REPLACE_H

#include <stddef.h>

/* Returns 0 once the text is on the disk, or -errno. `directory` may be a -errno too. */
int replace_file(int directory, const char *name, const char *text, size_t length);

#endif
