// SPDX-License-Identifier: MIT
/*
 * The modules of the webhook process. Each calls only the layers below it, which test/layers.sh
 * checks. Only the first two do I/O:
 *
 *   webhook   the loop, the other processes, and the ledger's file
 *   post      one HTTP request
 *   payload   the format of each chat service
 *   spool     the messages that wait, and their retries
 *   reply     how a request ended, without the URL
 *   ledger    the open incidents, for the next run
 *   feed      the hook's events, for programs
 *   news      what is reported
 *   schedule  when it is reported
 *   reporter  which node reports it
 *   topic     the recent history of one VIP, node or check
 *   bulletin  the words of a message
 */
#include "webhook/webhook.h"

#include "post.h"
#include "webhook/feed.h"
#include "webhook/ledger.h"
#include "webhook/spool.h"

#include "common/clock.h"
#include "conf/url.h"
#include "ipc/alive.h"
#include "ipc/checker.h"
#include "log/log.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* Before 7.87, libcurl blocks after a timeout until the name lookup has ended. */
#define WATCHDOG_S 60
/* An older situation has waited in the socket while this process did not run. */
#define STALE_NS (5 * NS_PER_S)

struct webhook {
    int engine_fd; /* these three are -1 if closed */
    int parent_fd;
    int ledger_fd;
    uint64_t exit_ns; /* when to give up the waiting messages, or CLOCK_NEVER_NS */
    char url[CONF_URL_MAX + 1];
    char proxy[CONF_URL_MAX + 1];
    struct post post;
    struct reply reply; /* the last one */
    bool was_reached;   /* the receiver's host has responded to the waiting messages */
    bool is_ntfy;       /* as a reply has shown, whatever the URL */
    uint32_t test;      /* the number of the last test message */
    uint32_t dropped;   /* spool.dropped when the spool was last empty */
    uint8_t reunions;   /* of the last situation */
    struct ipc_delivery delivery;
    struct spool spool;
    struct news news;
    struct feed feed;
    struct ipc_setup setup;
    struct ipc_situation situation;
    struct ipc_situation inbox; /* or a struct ipc_hook_call */
    char ledger[LEDGER_MAX];    /* as in the file */
};

static_assert(IPC_HOOK_BYTES_MAX <= sizeof(struct ipc_situation), "the inbox takes both");

/* --- the ledger's file --- */

static void load_ledger(struct webhook *webhook)
{
    if (pread(webhook->ledger_fd, webhook->ledger, sizeof webhook->ledger - 1, 0) > 0)
        ledger_parse(webhook->ledger, &webhook->news);
}

/* The file is not synced, because a failing disk must not delay the message about its effects. */
static void save_ledger(struct webhook *webhook)
{
    char text[LEDGER_MAX];

    ledger_format(&webhook->news, text);
    if (webhook->ledger_fd < 0 || strcmp(text, webhook->ledger) == 0)
        return;
    const size_t length = strlen(text);

    memcpy(webhook->ledger, text, length + 1);
    errno = ENOSPC; /* reported if the write is short */
    if (pwrite(webhook->ledger_fd, text, length, 0) != (ssize_t)length ||
        ftruncate(webhook->ledger_fd, (off_t)length) < 0)
        log_warning("%s/" IPC_WEBHOOK_LEDGER
                    ": cannot save the open incidents: %s; after a restart "
                    "their end may not be reported",
                    webhook->setup.conf.state_dir, strerror(errno));
}

/* --- delivery --- */

static void report_delivery(struct webhook *webhook)
{
    struct ipc_delivery *delivery = &webhook->delivery;

    delivery->type = IPC_WEBHOOK_DELIVERY;
    delivery->queued = (uint16_t)webhook->spool.count;
    delivery->dropped = webhook->spool.dropped;
    delivery->failing_since_ns = webhook->spool.failing_since_ns;
    ipc_text_set(delivery->error, sizeof delivery->error,
                 delivery->failing_since_ns != 0 ? webhook->reply.outcome : "");
    (void)ipc_send(webhook->engine_fd, delivery);
}

/* Gives the last reply to a `vipgossip message` that waits for one. */
static void answer_test(struct webhook *webhook)
{
    struct ipc_test_result *result = &webhook->delivery.test;

    if (result->number == webhook->test)
        return;
    result->number = webhook->test;
    result->is_delivered = reply_is_success(&webhook->reply) ? 1 : 0;
    reply_describe(&webhook->reply, webhook->url, webhook->proxy, result->reply);
}

static void on_spool_empty(struct webhook *webhook)
{
    if (webhook->spool.dropped != webhook->dropped) {
        log_warning("webhook: undelivered messages dropped: %u",
                    (unsigned)(webhook->spool.dropped - webhook->dropped));
        news_repeat(&webhook->news);
    }
    webhook->dropped = webhook->spool.dropped;
    news_confirm(&webhook->news);
}

static void on_reply(struct webhook *webhook, const struct reply *reply)
{
    const struct bulletin *sent = &webhook->spool.entries[0].bulletin;

    if (reply_is_success(reply))
        log_info("webhook: delivered: %s", sent->text);
    else if (strcmp(reply->outcome, webhook->reply.outcome) != 0)
        log_warning("webhook: cannot deliver a message: %s; %s", reply->outcome,
                    reply->remedy != nullptr ? reply->remedy : "retrying");
    webhook->reply = *reply;
    webhook->is_ntfy |= reply_is_from_ntfy(reply);
    webhook->was_reached = reply->was_reached;
    if (bulletin_is_test(sent) || !(reply_is_success(reply) || reply_is_rejection(reply)))
        answer_test(webhook);
    spool_settle(&webhook->spool, reply, clock_now_ns());
    if (webhook->spool.count == 0)
        on_spool_empty(webhook);
    if (webhook->engine_fd < 0 && !reply_is_success(reply))
        webhook->exit_ns = 0; /* a shutdown does not wait for retries */
    report_delivery(webhook);
}

static void deliver(struct webhook *webhook)
{
    if (webhook->post.easy == nullptr && clock_now_ns() >= spool_due_ns(&webhook->spool)) {
        bulletin_update(&webhook->spool.entries[0].bulletin, &webhook->situation);
        const struct payload payload =
            payload_make(webhook->url, &webhook->setup.conf, &webhook->spool.entries[0].bulletin);

        if (!post_start(&webhook->post, webhook->url, webhook->proxy, &payload))
            on_reply(webhook, &(struct reply){.outcome = "out of memory"});
        free(payload.body);
    }
    const struct reply *reply = post_step(&webhook->post);

    if (reply != nullptr)
        on_reply(webhook, reply);
}

static void enqueue(struct webhook *webhook, struct bulletin *bulletin)
{
    if (webhook->spool.count == 0)
        webhook->was_reached = false;
    bulletin->wall_ms = clock_wall_ms();
    spool_add(&webhook->spool, bulletin, clock_now_ns());
}

/* Removes waiting messages, even one that is on its way. Returns true if there were any. */
static bool discard(struct webhook *webhook, bool (*matches)(const struct bulletin *bulletin))
{
    if (webhook->spool.count > 0 && matches(&webhook->spool.entries[0].bulletin))
        post_cancel(&webhook->post);
    return spool_remove(&webhook->spool, matches);
}

/* --- the engine and the parent --- */

static void begin_test(struct webhook *webhook)
{
    struct bulletin bulletin;

    webhook->test = webhook->situation.test;
    (void)discard(webhook, bulletin_is_test);
    bulletin_write_test(&webhook->situation, &bulletin);
    enqueue(webhook, &bulletin);
    if (spool_due_ns(&webhook->spool) > clock_now_ns() + IPC_WEBHOOK_TIMEOUT_MS * NS_PER_MS)
        answer_test(webhook); /* with the reply that has asked for this pause */
}

static bool is_one_sided(const struct bulletin *bulletin)
{
    return bulletin->is_one_sided;
}

/* A peer was running while this node reached neither it nor the receiver. So this node may have
 * been the one that was cut off, and what it wrote about the others may be wrong. */
static void on_reunion(struct webhook *webhook)
{
    spool_hurry(&webhook->spool);
    if (webhook->was_reached || post_has_connected(&webhook->post))
        return;
    if (discard(webhook, is_one_sided))
        news_withdraw(&webhook->news, webhook->situation.now_ns);
    post_cancel(&webhook->post);
    for (unsigned i = 0; i < webhook->spool.count; i++)
        webhook->spool.entries[i].bulletin.is_overdue = true;
}

static void enqueue_events(struct webhook *webhook)
{
    struct bulletin bulletin;

    while (feed_next(&webhook->feed, &webhook->situation, &bulletin))
        enqueue(webhook, &bulletin);
}

static void on_event(struct webhook *webhook, const struct ipc_hook_call *call)
{
    if (webhook->feed.count == FEED_MAX)
        enqueue_events(webhook);
    if (payload_is_for_program(webhook->url) && !webhook->is_ntfy)
        feed_add(&webhook->feed, &webhook->news, call, clock_now_ns());
}

static void on_situation(struct webhook *webhook)
{
    const struct ipc_situation *situation = &webhook->situation;
    struct bulletin bulletin;

    if (situation->reunions != webhook->reunions)
        on_reunion(webhook);
    webhook->reunions = situation->reunions;
    const bool has_news = news_step(&webhook->news, situation, &bulletin);

    if (has_news || feed_is_due(&webhook->feed, situation->now_ns))
        enqueue_events(webhook);
    if (has_news)
        enqueue(webhook, &bulletin);
    if (webhook->spool.count == 0)
        news_confirm(&webhook->news); /* the hook's events may have covered every item */
    if (situation->test != 0 && situation->test != webhook->test)
        begin_test(webhook);
    report_delivery(webhook);
}

static void read_engine(struct webhook *webhook)
{
    const int result = ipc_receive(webhook->engine_fd, IPC_ENGINE_TO_WEBHOOK, &webhook->inbox,
                                   sizeof webhook->inbox);

    if (result > 0 && webhook->inbox.type == IPC_CHECKER_HOOK_CALL) {
        on_event(webhook, (const void *)&webhook->inbox);
    } else if (result > 0) {
        memcpy(&webhook->situation, &webhook->inbox, ipc_length(&webhook->inbox));
        if (clock_now_ns() < webhook->situation.now_ns + STALE_NS)
            on_situation(webhook);
    } else if (result == -EPIPE) {
        enqueue_events(webhook);
        webhook->engine_fd = -1;
        webhook->exit_ns = clock_now_ns() + IPC_WEBHOOK_EXIT_MS * NS_PER_MS;
        spool_hurry(&webhook->spool);
    }
}

/* Waiting messages go to a new URL or proxy, which is usually the correction of the old one. */
static void apply_setup(struct webhook *webhook)
{
    const struct conf *conf = &webhook->setup.conf;
    const char *url = conf_word(conf, &conf->webhook, 0);
    const char *proxy = conf_word(conf, &conf->webhook_proxy, 0);

    log_set_level(webhook->setup.verbose != 0 ? LOG_LEVEL_DEBUG : conf->log_level);
    if (conf->webhook.count == 0) {
        webhook->exit_ns = 0;
    } else if (strcmp(webhook->url, url) != 0 || strcmp(webhook->proxy, proxy) != 0) {
        (void)snprintf(webhook->url, sizeof webhook->url, "%s", url);
        (void)snprintf(webhook->proxy, sizeof webhook->proxy, "%s", proxy);
        post_cancel(&webhook->post);
        spool_change_receiver(&webhook->spool);
        webhook->is_ntfy = false;
    }
}

/* If the parent dies, this process runs on until the engine has handed over the VIPs. */
static void read_parent(struct webhook *webhook)
{
    const int result = ipc_receive(webhook->parent_fd, IPC_PARENT_TO_HELPER, &webhook->setup,
                                   sizeof webhook->setup);

    if (result > 0)
        apply_setup(webhook);
    else if (result != -EAGAIN)
        webhook->parent_fd = -1;
}

/* --- the loop --- */

static bool is_done(const struct webhook *webhook)
{
    return clock_now_ns() >= webhook->exit_ns ||
           (webhook->engine_fd < 0 && spool_due_ns(&webhook->spool) >= webhook->exit_ns);
}

static int wait_ms(const struct webhook *webhook)
{
    const uint64_t now_ns = clock_now_ns();
    uint64_t wake_ns = span_min(webhook->exit_ns, now_ns + IPC_ALIVE_SLEEP_MS * NS_PER_MS);

    if (webhook->post.easy == nullptr)
        wake_ns = span_min(wake_ns, spool_due_ns(&webhook->spool));
    return wake_ns > now_ns ? (int)((wake_ns - now_ns) / NS_PER_MS) + 1 : 0;
}

static void run(struct webhook *webhook)
{
    apply_setup(webhook);
    load_ledger(webhook);
    while (!is_done(webhook)) {
        ipc_alive_reset(IPC_WEBHOOK_FD_ALIVE, WATCHDOG_S);
        post_wait(&webhook->post, (const int[]){webhook->parent_fd, webhook->engine_fd},
                  wait_ms(webhook));
        if (webhook->parent_fd >= 0)
            read_parent(webhook);
        if (webhook->engine_fd >= 0)
            read_engine(webhook);
        deliver(webhook);
        save_ledger(webhook);
    }
    enqueue_events(webhook);
    if (webhook->spool.count > 0)
        log_warning("webhook: undelivered messages at exit: %u", webhook->spool.count);
    spool_clear(&webhook->spool);
}

int webhook_run(void)
{
    /* Test this before libcurl opens a descriptor, which might get that number. */
    const bool has_ledger = fcntl(IPC_WEBHOOK_FD_LEDGER, F_GETFD) >= 0;
    struct webhook *webhook = calloc(1, sizeof *webhook);
    int error = webhook == nullptr ? -ENOMEM : ipc_setup_read(IPC_WEBHOOK_FD_CONF, &webhook->setup);

    (void)close(IPC_WEBHOOK_FD_CONF);
    if (error == 0 && !post_open(&webhook->post))
        error = -ENOMEM;
    if (error == 0) {
        webhook->engine_fd = IPC_WEBHOOK_FD_ENGINE;
        webhook->parent_fd = IPC_WEBHOOK_FD_PARENT;
        webhook->ledger_fd = has_ledger ? IPC_WEBHOOK_FD_LEDGER : -1;
        webhook->exit_ns = CLOCK_NEVER_NS;
        run(webhook);
        post_close(&webhook->post);
    } else {
        log_error("cannot start the webhook process: %s; make sure that vipgossipd and "
                  "vipgossip-webhook are the same version",
                  strerror(-error));
    }
    free(webhook);
    return error == 0 ? 0 : 1;
}
