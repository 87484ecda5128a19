// SPDX-License-Identifier: MIT
/*
 * command: the subcommands that ask the daemon or make a key. Each returns its exit code.
 */
#ifndef TOOL_COMMAND_H
#define TOOL_COMMAND_H

#include "tool/tool.h"

int status_command(const struct invocation *invocation);
int events_command(const struct invocation *invocation);
int follow_command(const struct invocation *invocation);
int metrics_command(const struct invocation *invocation);
int serve_command(const struct invocation *invocation);
int drain_command(const struct invocation *invocation);
int undrain_command(const struct invocation *invocation);
int reload_command(const struct invocation *invocation);
int keygen_command(const struct invocation *invocation);
int pubkey_command(const struct invocation *invocation);

#endif
