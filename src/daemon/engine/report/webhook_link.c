// SPDX-License-Identifier: MIT
/* webhook_link: sends the situation to the webhook process, and reads how delivery goes. */
#include "state.h"

#include <stdlib.h>

/* After a change, the situation is sent this often for a while, so that messages are punctual. The
 * first one waits too, so that it never delays a failover. */
#define BUSY_INTERVAL_NS (100 * NS_PER_MS)
#define BUSY_NS          (5 * NS_PER_S)

#define READS_MAX 64

void webhook_link_read(struct webhook_link *link)
{
    struct ipc_delivery delivery;

    for (unsigned i = 0; link->situation != nullptr && i < READS_MAX; i++) {
        if (ipc_receive(link->fd, IPC_WEBHOOK_TO_ENGINE, &delivery, sizeof delivery) < 0)
            return;
        link->delivery = delivery;
        link->unanswered.ns = 0;
        if (delivery.test.number == link->test)
            link->situation->message.test = 0;
    }
}

static void send_situation(struct engine *engine)
{
    struct webhook_link *link = &engine->report.webhook;

    webhook_link_read(link);
    webhook_view_describe(engine, &link->situation->message);
    (void)ipc_send(link->fd, &link->situation->message);
    link->sent = clock_now();
    if (link->unanswered.ns == 0)
        link->unanswered = link->sent;
}

/* Allocates or frees the state, as a reload has added or removed the webhook. Returns true if it is
 * in use. */
static bool follow_configuration(struct engine *engine)
{
    struct webhook_link *link = &engine->report.webhook;
    const bool is_wanted = engine->running && engine->conf.webhook.count > 0;

    if (is_wanted && link->situation == nullptr) {
        link->situation = calloc(1, sizeof *link->situation);
    } else if (!is_wanted && link->situation != nullptr) {
        free(link->situation);
        *link = (struct webhook_link){.fd = link->fd, .test = link->test};
    }
    return link->situation != nullptr;
}

void webhook_link_note(struct engine *engine, const struct change *change)
{
    struct webhook_link *link = &engine->report.webhook;

    if (!follow_configuration(engine))
        return;
    webhook_view_note(engine, change);
    if (mono_reached(link->sent, link->busy_until))
        link->sent = engine->now;
    link->busy_until = mono_add(engine->now, BUSY_NS);
}

struct mono webhook_link_step(struct engine *engine)
{
    const struct webhook_link *link = &engine->report.webhook;

    if (mono_reached(link->sent, link->busy_until))
        return MONO_NEVER;
    if (mono_elapsed(clock_now(), link->sent) >= BUSY_INTERVAL_NS)
        send_situation(engine);
    return mono_add(link->sent, BUSY_INTERVAL_NS);
}

void webhook_link_every_second(struct engine *engine)
{
    if (follow_configuration(engine))
        send_situation(engine);
}

bool webhook_link_test(struct engine *engine)
{
    if (!follow_configuration(engine))
        return false;
    engine->report.webhook.situation->message.test = ++engine->report.webhook.test;
    send_situation(engine);
    return true;
}

void webhook_link_close(struct engine *engine)
{
    struct webhook_link *link = &engine->report.webhook;

    if (link->situation == nullptr)
        return;
    /* A duplicate node leaves the VIPs to the other host of its name. */
    link->situation->message.is_last = engine->step.exit_code != IPC_EXIT_DUPLICATE;
    send_situation(engine);
    free(link->situation);
    *link = (struct webhook_link){.fd = -1};
}
