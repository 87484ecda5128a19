// SPDX-License-Identifier: MIT
/* relay: copies a program's errors to the log, without the secrets in its arguments. */
#pragma once

/* Redirects standard error through a new process, which hides `secrets` (text/arguments.h). That
 * process runs as `user`, without capabilities. It ends after the last writer, which may be a
 * daemon that a script has started. Returns 0 or -errno. */
[[nodiscard]] int relay_errors(const char *secrets, const char *user);
