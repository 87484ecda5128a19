// SPDX-License-Identifier: MIT
/*
 * order: for commands that have the daemon do something and wait for the result.
 */
#ifndef ORDER_H
#define ORDER_H

#include "tool/tool.h"

#include <jansson.h>

/* Sends a request and reads its one answer. TOOL_DONE with a new reference, or an exit code after
 * saying why. */
int order_ask(const struct invocation *invocation, const char *request, json_t **ret);

/* Between two looks at whether it is done. */
#define ORDER_POLL_MS 20

/* CLOCK_BOOTTIME. */
int64_t order_now_ms(void);
void order_pause_ms(long ms);

#endif
