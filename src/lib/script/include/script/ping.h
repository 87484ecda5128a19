// SPDX-License-Identifier: MIT
/* ping: finds checks that run ping, which needs a privilege that checks do not have. */
#pragma once

/* Returns true if the command, or a script that it starts by an absolute path, seems to run ping.
 * `arguments` ends with nullptr. Async-signal-safe, but reading a script may block. */
bool ping_is_run_by(const char *const *arguments);

/* Returns true if the text runs ping, or is one of ping's error messages. Reads no file. */
bool ping_is_in_text(const char *text);
