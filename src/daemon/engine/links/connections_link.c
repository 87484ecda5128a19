// SPDX-License-Identifier: MIT
#include "links/connections_link.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "core/action.h"

/* Limits the messages read per loop iteration, so that connection lists cannot delay heartbeats. */
#define MESSAGES_MAX 16U

/* How long a shutdown may wait for connections to be handed over to the next holder. */
#define BUSY_MAX_NS (4 * NS_PER_S)

#define VIP_BIT(vip) (UINT32_C(1) << (vip))

static void flush(void *arg)
{
    struct connections_link *link = arg;

    while (link->unsent != 0 &&
           channel_send(&link->channel, &link->orders[__builtin_ctz(link->unsent)]) == 0)
        link->unsent &= link->unsent - 1;
}

static void handle_report(struct connections_link *link, const struct ipc_preserve_report *report)
{
    const uint8_t vip = report->vip;
    struct event event = {.type = EVENT_PRESERVED,
                          .preserved = {.vip = vip,
                                        .serves = report->serves != 0,
                                        .count = report->count,
                                        .error = -report->error,
                                        .obstacle = report->obstacle,
                                        .obstacle_node = report->obstacle_node,
                                        .forwarded = report->forwarded,
                                        .until = {report->until_ns},
                                        .needs_vip = report->needs_vip != 0}};

    if (link->orders[vip].type == 0 || report->sequence != link->orders[vip].sequence)
        return; /* outdated: a report on the newest request will follow */
    if (link->left_behind[vip] == PRESERVED_UNKNOWN)
        link->left_behind[vip] = report->left_behind;
    if (report->is_preparing == 0)
        link->release_by[vip] = (struct mono){};
    if (report->is_busy == 0)
        link->busy &= ~VIP_BIT(vip);
    link->handlers.report(link->handlers.arg, &event);
}

static bool on_message(void *arg)
{
    struct connections_link *link = arg;

    if (link->inbox.type == IPC_PRESERVE_REPORT)
        handle_report(link, &link->inbox.report);
    else if (link->inbox.type == IPC_EGRESS_COUNTS)
        link->handlers.counts(link->handlers.arg, &link->inbox.counts);
    else
        link->handlers.parcel(link->handlers.arg, &link->inbox.parcel);
    return true;
}

/* Marks every request as unsent, so that connections_link_due() reports an error for its VIP. */
static void on_end(void *arg, int error)
{
    struct connections_link *link = arg;

    for (uint8_t vip = 0; vip < VIPS_MAX; vip++)
        link->unsent |= link->orders[vip].type != 0 ? VIP_BIT(vip) : 0;
    if (error == -EBADMSG)
        link->handlers.invalid(link->handlers.arg);
}

int connections_link_open(struct connections_link *link, uv_loop_t *loop, int fd,
                          const struct connections_link_handlers *handlers)
{
    *link = (struct connections_link){.handlers = *handlers};
    link->channel = (struct channel){.fd = fd,
                                     .direction = IPC_CONNS_TO_ENGINE,
                                     .batch = MESSAGES_MAX,
                                     .inbox = {&link->inbox, sizeof link->inbox},
                                     .on_message = on_message,
                                     .on_writable = flush,
                                     .on_end = on_end,
                                     .arg = link};
    return channel_open(&link->channel, loop);
}

static void queue_order(struct connections_link *link, uint8_t vip, const char *interface)
{
    struct ipc_preserve_order *order = &link->orders[vip];

    (void)snprintf(order->interface, sizeof order->interface, "%s", interface);
    order->sequence++;
    link->unsent |= VIP_BIT(vip);
    flush(link);
}

void connections_link_order(struct connections_link *link, const struct preserve_order *order,
                            struct connections_link_vip vip, struct mono now)
{
    if (order->move != link->orders[order->vip].move)
        link->left_behind[order->vip] = order->relays ? PRESERVED_UNKNOWN : 0;
    link->orders[order->vip] =
        (struct ipc_preserve_order){.type = IPC_PRESERVE_ORDER,
                                    .vip = order->vip,
                                    .holds = order->holds,
                                    .serves = order->serves,
                                    .relays = order->relays,
                                    .adopts = order->adopts,
                                    .is_last = order->is_last,
                                    .is_superseded = order->is_superseded,
                                    .move = order->move,
                                    .successor = order->successor,
                                    .standby = order->standby,
                                    .vip_id = vip.id,
                                    .sequence = link->orders[order->vip].sequence,
                                    .others = order->others,
                                    .until_ns = order->until.ns,
                                    .issued_ns = now.ns};
    if (order->release_by.ns != 0 || !(order->serves || order->relays))
        link->release_by[order->vip] = order->release_by;
    if (order->is_last) {
        link->busy |= VIP_BIT(order->vip);
        link->busy_until = mono_add(now, BUSY_MAX_NS);
    }
    queue_order(link, order->vip, vip.interface);
}

void connections_link_set_interface(struct connections_link *link, uint8_t vip,
                                    const char *interface)
{
    if (link->orders[vip].type != 0 && strcmp(link->orders[vip].interface, interface) != 0)
        queue_order(link, vip, interface);
}

void connections_link_parcel(struct connections_link *link,
                             const struct ipc_preserve_parcel *parcel)
{
    if (link->unsent == 0)
        (void)channel_send(&link->channel, parcel);
}

void connections_link_reset_left_behind(struct connections_link *link)
{
    memset(link->left_behind, 0, sizeof link->left_behind);
}

bool connections_link_defers_removal(struct connections_link *link, uint8_t vip)
{
    if (link->channel.gone || link->release_by[vip].ns == 0)
        return false;
    link->deferred |= VIP_BIT(vip);
    return true;
}

void connections_link_cancel(struct connections_link *link, uint8_t vip)
{
    link->deferred &= ~VIP_BIT(vip);
    link->release_by[vip] = (struct mono){};
}

uint32_t connections_link_due(struct connections_link *link, struct mono now)
{
    uint32_t due = 0;

    while (link->channel.gone && link->unsent != 0) {
        const uint8_t vip = (uint8_t)__builtin_ctz(link->unsent);

        link->unsent &= ~VIP_BIT(vip);
        handle_report(link, &(struct ipc_preserve_report){.vip = vip,
                                                          .sequence = link->orders[vip].sequence,
                                                          .error = -ESRCH});
    }
    EACH_BIT (vip, link->deferred) {
        if (mono_reached(now, link->release_by[vip])) {
            connections_link_cancel(link, vip);
            due |= VIP_BIT(vip);
        }
    }
    return due;
}

bool connections_link_is_busy(const struct connections_link *link, struct mono now)
{
    return link->busy != 0 && !mono_reached(now, link->busy_until);
}

struct mono connections_link_deadline(const struct connections_link *link)
{
    struct mono ret = MONO_NEVER;

    EACH_BIT (vip, link->deferred)
        ret = mono_min(ret, link->release_by[vip]);
    return ret;
}
