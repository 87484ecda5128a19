// SPDX-License-Identifier: MIT
/*
 * cli: the command `vipgossip`, from its arguments to its exit code. It asks a running daemon over
 * the control socket and puts facts into words; it changes nothing on the network.
 */
#ifndef CLI_CLI_H
#define CLI_CLI_H

#include "shared/invocation.h"

/* Runs `vipgossip` with these arguments (argv[0] included) and returns its exit code. */
int cli_run(int argc, char *argv[], const struct cli_streams *streams);

#endif
