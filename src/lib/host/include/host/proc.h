// SPDX-License-Identifier: MIT
/* proc: walks the process list. Async-signal-safe, for use in a fork of a threaded program. */
#pragma once

/* Receives a process ID in decimal. Returns false to end the walk. */
typedef bool proc_visit(void *arg, const char *pid);

/* Visits each process below `path`, normally "/proc", zombies included. Returns 0 or -errno. */
[[nodiscard]] int proc_walk(const char *path, proc_visit *visit, void *arg);
