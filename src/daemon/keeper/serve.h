// SPDX-License-Identifier: MIT
/*
 * serve: starts, configures and stops the connections process (connections/connections.h), which
 * takes its orders from the engine.
 */
#ifndef KEEPER_SERVE_H
#define KEEPER_SERVE_H

#include "conns/connections.h"

#include <poll.h>

struct keeper;

/* Starts the process, which talks to the engine on `engine_fd`. Without it, moves are plain. */
void serve_start(struct keeper *keeper, const struct privilege_user *user, int engine_fd);
/* Lets the process clean up, and ends it. */
void serve_stop(struct keeper *keeper);
/* Sends it the configuration after a reload. */
void serve_reconfigure(struct keeper *keeper);

/* Becomes readable when the process has ended; then serve_lose() collects it. */
struct pollfd serve_source(const struct keeper *keeper);
void serve_lose(struct keeper *keeper);

#endif
