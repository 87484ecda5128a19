// SPDX-License-Identifier: MIT
/*
 * alive: how the engine knows that the keeper's loop runs, without being woken for it: a timer that
 * both have [IPC_FD_ALIVE]. Nobody waits for it, and neither can make the other one wait, as with
 * anything that is written and read.
 */
#ifndef IPC_ALIVE_H
#define IPC_ALIVE_H

#include <stdbool.h>

/* Between two signs of a keeper that has addresses, and of one that has none. */
#define IPC_ALIVE_S      1U
#define IPC_ALIVE_IDLE_S 4U

/* The timer, or -errno. */
int ipc_alive_open(void);

/* The keeper's part: it runs, and gives its next sign within so many seconds. */
void ipc_alive_give(int fd, unsigned next_s);

/* The engine's part. False: the next sign is overdue. */
bool ipc_alive_look(int fd);

#endif
