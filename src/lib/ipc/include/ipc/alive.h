// SPDX-License-Identifier: MIT
/*
 * alive: how a process shows that its loop runs, without waking anybody: it pushes a timer ahead.
 * The parent has the timer of each child, and the engine that of the keeper. Neither side can make
 * the other one wait, as it could with anything that is written and read.
 */
#ifndef IPC_ALIVE_H
#define IPC_ALIVE_H

#include <stdbool.h>

/* Between two signs of a keeper that has addresses, and of one that has none. */
#define IPC_ALIVE_S      1U
#define IPC_ALIVE_IDLE_S 4U

/* A process that has nothing else to wake for sleeps this long between two signs. */
#define IPC_ALIVE_SLEEP_S  8U
#define IPC_ALIVE_SLEEP_MS 7500

/* The timer, or -errno. */
int ipc_alive_open(void);

/* Says that this process runs, and gives its next sign within so many seconds. */
void ipc_alive_give(int fd, unsigned next_s);

/* Looks at another process. False: the next sign is overdue. */
bool ipc_alive_look(int fd);

#endif
