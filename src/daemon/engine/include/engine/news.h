// SPDX-License-Identifier: MIT
/*
 * news: turns changes into events for the hook.
 */
#ifndef ENGINE_NEWS_H
#define ENGINE_NEWS_H

#include "core/action.h"
#include "ipc/checker.h"

/*
 * The event for the hook, to be freed; NULL if the hook is not told of `change`, or without memory.
 * `conf` says what its indexes mean; `holder` is the present holder, which does not matter for a
 * check; `reason` is for people.
 */
struct ipc_news *news_of_change(const struct change *change, const struct conf *conf,
                                uint8_t holder, const char *reason);

#endif
