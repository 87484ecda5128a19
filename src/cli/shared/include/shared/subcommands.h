// SPDX-License-Identifier: MIT
/* subcommands: the entry points that need no header of their own. Each returns its exit code. */
#pragma once

#include "shared/invocation.h"

int status_command(const struct invocation *invocation);
int events_command(const struct invocation *invocation);
int follow_command(const struct invocation *invocation);
int drain_command(const struct invocation *invocation);
int undrain_command(const struct invocation *invocation);
int take_command(const struct invocation *invocation);
int reload_command(const struct invocation *invocation);
int forget_command(const struct invocation *invocation);
int message_command(const struct invocation *invocation);
int keygen_command(const struct invocation *invocation);
int pubkey_command(const struct invocation *invocation);
int rotate_command(const struct invocation *invocation);
int report_command(const struct invocation *invocation);
int decode_command(const struct invocation *invocation);
int migrate_command(const struct invocation *invocation);

/* Serves the listening socket on standard input, and returns only after an error. */
int scripts_command(const struct invocation *invocation);
