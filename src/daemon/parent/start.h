// SPDX-License-Identifier: MIT
/*
 * start: everything from a configuration that was read to the end of the daemon.
 */
#ifndef PARENT_START_H
#define PARENT_START_H

#include "ipc/setup.h"
#include "launch/launch.h"

#define START_EXIT_OK     0
#define START_EXIT_FAILED 1 /* at run time */
#define START_EXIT_CONF   2 /* usage or configuration */

/* Runs the daemon to its end. `setup` has only `conf` and `verbose`. `file` is where `conf` comes
 * from and will be read again, NULL: the environment. Returns the exit code. */
int start_daemon(struct ipc_setup *setup, const char *file, struct launch_title title);

#endif
