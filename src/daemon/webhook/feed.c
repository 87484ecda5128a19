// SPDX-License-Identifier: MIT
#include "webhook/feed.h"

#include "common/span.h"

#include <stdlib.h>
#include <string.h>

/* The VIPs of one cause do not move at the same instant, so events wait for a pause. */
#define PAUSE_NS    (500 * NS_PER_MS)
#define WAIT_MAX_NS (5 * NS_PER_S)

/* Returns the item that describes an event, whose subject is `ret`. */
static struct item item_of(const struct ipc_hook_call *call, struct ipc_subject *ret)
{
    const bool passes = strcmp(call->state, "ok") == 0;
    const struct {
        enum item_kind item;
        enum subject_kind kind;
        const char *name;
    } meanings[] = {
        [IPC_EVENT_HOLDING] = {ITEM_GAINED, SUBJECT_VIP, call->vip},
        [IPC_EVENT_STANDBY] = {ITEM_RELEASED, SUBJECT_VIP, call->vip},
        [IPC_EVENT_FAULT] = {ITEM_FAULT, SUBJECT_FAULT, call->vip},
        [IPC_EVENT_CONFLICT] = {ITEM_CONFLICT, SUBJECT_VIP, call->vip},
        [IPC_EVENT_REASSERT] = {ITEM_REASSERTED, SUBJECT_VIP, call->vip},
        [IPC_EVENT_NODE_LOST] = {ITEM_NODE_LOST, SUBJECT_NODE, call->peer},
        [IPC_EVENT_NODE_BACK] = {ITEM_NODE_BACK, SUBJECT_NODE, call->peer},
        [IPC_EVENT_HEALTH] = {passes ? ITEM_CHECK_PASSES : ITEM_CHECK_FAILED, SUBJECT_CHECK,
                              call->check},
    };

    *ret = (struct ipc_subject){.kind = meanings[call->event].kind};
    ipc_text_set(ret->name, sizeof ret->name, meanings[call->event].name);
    memcpy(ret->service, call->service, sizeof ret->service);
    return (struct item){
        .kind = meanings[call->event].item, .subject = ret, .reason = call->reason, .call = call};
}

void feed_add(struct feed *feed, struct news *news, const struct ipc_hook_call *call,
              uint64_t now_ns)
{
    const size_t size = ipc_hook_call_size(call->address_count);
    const bool is_change = call->event <= IPC_EVENT_NODE_BACK || call->event == IPC_EVENT_HEALTH;
    struct ipc_hook_call *copy = is_change && feed->count < FEED_MAX ? malloc(size) : nullptr;
    struct ipc_subject subject;

    if (copy == nullptr)
        return;
    if (feed->count == 0)
        feed->first_ns = now_ns;
    feed->last_ns = now_ns;
    feed->calls[feed->count++] = memcpy(copy, call, size);
    const struct item item = item_of(call, &subject);

    news_note_posted(news, &item);
}

bool feed_is_due(const struct feed *feed, uint64_t now_ns)
{
    return now_ns >= span_min(feed->last_ns + PAUSE_NS, feed->first_ns + WAIT_MAX_NS);
}

/* Returns true if another event in calls[from] to calls[to - 1] is about the same VIP. */
static bool has_sibling(const struct feed *feed, const struct ipc_hook_call *call, unsigned from,
                        unsigned to)
{
    for (unsigned i = from; i < to; i++)
        if (strcmp(feed->calls[i]->vip, call->vip) == 0)
            return true;
    return false;
}

/* The cause of a move may become known after its event, as in a shutdown. */
static void update_reasons(const struct feed *feed, const struct ipc_situation *now)
{
    for (unsigned i = 0; i < feed->count && now->now_ns >= feed->last_ns; i++) {
        struct ipc_hook_call *call = feed->calls[i];
        const struct ipc_subject *vip = ipc_find_subject(now, SUBJECT_VIP, call->vip);

        if (call->event == IPC_EVENT_HOLDING && vip != nullptr &&
            !has_sibling(feed, call, i + 1, feed->count))
            ipc_text_set(call->reason, sizeof call->reason, vip->moves.reason);
    }
}

/* An event must not overtake another one about its VIP. */
static bool can_join_first_post(const struct feed *feed, unsigned index)
{
    const struct ipc_hook_call *first = feed->calls[0];
    const struct ipc_hook_call *call = feed->calls[index];

    return call == first ||
           (call->event == first->event && call->event <= IPC_EVENT_REASSERT &&
            strcmp(call->reason, first->reason) == 0 && !has_sibling(feed, call, 0, index));
}

bool feed_next(struct feed *feed, const struct ipc_situation *now, struct bulletin *ret)
{
    struct ipc_subject subjects[FEED_MAX];
    struct item items[FEED_MAX];
    struct ipc_hook_call *posted[FEED_MAX] = {nullptr};
    struct feed rest = {.first_ns = feed->first_ns, .last_ns = feed->last_ns};
    unsigned count = 0;

    update_reasons(feed, now);
    for (unsigned i = 0; i < feed->count; i++) {
        if (can_join_first_post(feed, i)) {
            items[count] = item_of(feed->calls[i], &subjects[count]);
            posted[count++] = feed->calls[i];
        } else {
            rest.calls[rest.count++] = feed->calls[i];
        }
    }
    if (count == 0)
        return false;
    bulletin_write(now, items, count, ret);
    for (unsigned i = 0; i < count; i++)
        free(posted[i]);
    *feed = rest;
    return true;
}
