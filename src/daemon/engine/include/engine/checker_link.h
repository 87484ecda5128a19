// SPDX-License-Identifier: MIT
/*
 * checker_link: the connection to the checker. The engine does not depend on it: without a checker
 * the last results stay valid.
 */
#ifndef ENGINE_CHECKER_LINK_H
#define ENGINE_CHECKER_LINK_H

#include "core/mono.h"
#include "ipc/channel_uv.h"
#include "ipc/checker.h"

struct checker_link_handlers {
    void (*result)(void *arg, const struct ipc_result *result);
    void (*swarm)(void *arg, const struct ipc_swarm *swarm);
    void (*service)(void *arg, const struct ipc_service *service);
    void (*hook)(void *arg, const struct ipc_hook_result *result);
    /* There is no checker any more, and there will be none. `why` is a phrase. */
    void (*gone)(void *arg, const char *why);
    void *arg;
};

/* Events for the hook that may wait here while it is busy, beside those in the socket. */
#define CHECKER_NEWS_MAX 256

struct checker_link {
    struct channel channel;
    union ipc_checker_report inbox;
    struct ipc_news *news[CHECKER_NEWS_MAX]; /* a ring of unsent events */
    unsigned first;
    unsigned count;
    struct checker_link_handlers handlers;
};

/* What is known of a check beside its state, which is the core's. */
struct checker_note {
    uint32_t since; /* generation of the first configuration that has this very check */
    bool heard;
    bool is_error;        /* its newest result is IPC_OUTCOME_ERROR */
    struct mono heard_at; /* its newest result */
    char detail[IPC_DETAIL_MAX];
};

/* What is known of the services of a VIP. */
struct service_note {
    uint32_t vip;   /* id of its name; else nothing of this counts */
    uint32_t state; /* enum ipc_service_state */
    char detail[IPC_DETAIL_MAX];
};

/* Starts to listen on `fd`, which stays the caller's. Returns 0 or -errno. `link` must live until
 * the loop has run after checker_link_close(). */
int checker_link_open(struct checker_link *link, uv_loop_t *loop, int fd,
                      const struct checker_link_handlers *handlers);
void checker_link_close(struct checker_link *link);

/* Tells the hook, in order, and frees `news` then. Never waits: of more than CHECKER_NEWS_MAX that
 * wait here, the oldest are left out, and the log says so. */
void checker_link_tell(struct checker_link *link, struct ipc_news *news);

#endif
