// SPDX-License-Identifier: MIT
/*
 * epoch_file: stores the highest epoch that this node knows of [SPEC E1], as a decimal number in
 * the file "epoch" of state_dir. The parent reads it at start, and the state process writes it. A
 * failure is only logged: the peers tell the epoch too, and without it one failover is slower.
 */
#ifndef STATE_EPOCH_FILE_H
#define STATE_EPOCH_FILE_H

#include <stdint.h>

/* Returns 0 if there is none. `directory` is `path`, opened; or -errno. */
uint32_t epoch_file_read(int directory, const char *path);
void epoch_file_write(int directory, const char *path, uint32_t epoch);

#endif
