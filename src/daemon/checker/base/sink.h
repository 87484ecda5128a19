// SPDX-License-Identifier: MIT
/*
 * A sink is a process that discards the output of the programs that a script has left running.
 * Without a reader they would die of SIGPIPE. The checker cannot be that reader, because they may
 * outlive it.
 */
#pragma once

/* Starts a sink if the pipe with the read end `fd` still has a writer. The sink exits when the last
 * writer closes the pipe, and init reaps it. The caller must close `fd` without reading it again.
 * Returns 0 or -errno. */
[[nodiscard]] int sink_start(int fd);
