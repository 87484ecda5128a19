// SPDX-License-Identifier: MIT
/* webhook: the process that sends messages about what happens to the VIPs. */
#pragma once

/* Runs until the engine exits or a reload removes the webhook. Returns the exit code. */
int webhook_run(void);
