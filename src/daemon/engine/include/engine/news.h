// SPDX-License-Identifier: MIT
/*
 * news: turns changes into events for the hook.
 */
#ifndef ENGINE_NEWS_H
#define ENGINE_NEWS_H

#include "core/action.h"
#include "core/view.h"
#include "ipc/checker.h"

/*
 * The event for the hook, to be freed; NULL if the hook is not told of `change`, or without memory.
 * `conf` says what its indexes mean; `holder` is the present holder, which does not matter for a
 * check; `reason` is for people.
 */
struct ipc_news *news_of_change(const struct change *change, const struct conf *conf,
                                uint8_t holder, const char *reason);

/* Returns IPC_NEWS_NODE_LOST or IPC_NEWS_NODE_BACK without `peer` and `reason`, or NULL. The rest
 * describes a VIP, because a hook may act on the state without looking at the event. */
struct ipc_news *news_of_node(enum ipc_news_event event, const struct conf *conf, uint8_t vip,
                              const struct vip_view *view);

#endif
