// SPDX-License-Identifier: MIT
#include "engine/keeper_link.h"

#include "ipc/alive.h"
#include "ipc/checker.h"

#include <errno.h>
#include <string.h>
#include <sys/timerfd.h>

/* More than a keeper can have to say at once: a few words per address. */
#define DRAIN_MAX 4096U

static void on_poll(uv_poll_t *poll, int status, int events);

int keeper_link_open(struct keeper_link *link, uv_loop_t *loop, int fd,
                     const struct keeper_link_handlers *handlers)
{
    int error;

    link->fd = fd;
    link->handlers = *handlers;
    error = uv_poll_init(loop, &link->poll, fd);
    if (error != 0) {
        return error;
    }
    link->poll.data = link;
    return uv_poll_start(&link->poll, UV_READABLE, on_poll);
}

void keeper_link_close(struct keeper_link *link)
{
    uv_close((uv_handle_t *)&link->poll, NULL);
}

static void lose(struct keeper_link *link, const char *why)
{
    if (!link->gone) {
        link->gone = true;
        (void)uv_poll_stop(&link->poll);
        link->handlers.gone(link->handlers.arg, why);
    }
}

/* What ipc_send() has said. False if the message has to wait. */
static bool was_sent(struct keeper_link *link, int error)
{
    if (error == 0) {
        return true;
    }
    if (error == -EAGAIN) {
        link->blocked = true;
        (void)uv_poll_start(&link->poll, UV_READABLE | UV_WRITABLE, on_poll);
    } else {
        link->ended = error == -EPIPE;
        lose(link, "it no longer accepts messages");
    }
    return false;
}

/* False if it has to wait. */
static bool send_message(struct keeper_link *link, uint16_t type, uint8_t vip, uint64_t deadline_ns)
{
    struct ipc_message message = {.type = type, .vip = vip, .deadline_ns = deadline_ns};

    if (type == IPC_ADD) {
        message.epoch = link->epochs[vip];
    }
    if (type == IPC_ADD || type == IPC_REMOVE) {
        message.sequence = link->latest[vip];
    }
    if (type == IPC_SOLE_END) {
        message.sequence = link->latest_sole[vip];
    }
    return was_sent(link, ipc_send(link->fd, &message));
}

/* No address is asked for before the peers can be told of its end. */
static void flush_wills(struct keeper_link *link)
{
    while (link->wills != 0 && !link->blocked && !link->gone) {
        uint8_t node = (uint8_t)__builtin_ctzll(link->wills);
        struct ipc_will will = {.type = IPC_WILL, .node = node};

        link->handlers.will(link->handlers.arg, node, &will);
        if (was_sent(link, ipc_send_will(link->fd, &will))) {
            link->wills &= link->wills - 1;
        }
    }
}

static bool flush_vip(struct keeper_link *link, uint8_t vip)
{
    struct keeper_link_waiting *waiting = &link->waiting[vip];

    if (waiting->request != 0) {
        if (!send_message(link, waiting->request, vip,
                          waiting->request == IPC_ADD ? waiting->deadline_ns : 0)) {
            return false;
        }
        waiting->request = 0;
    }
    if (waiting->has_deadline) {
        if (!send_message(link, IPC_DEADLINE, vip, waiting->deadline_ns)) {
            return false;
        }
        waiting->has_deadline = false;
    }
    if (waiting->sole != 0) {
        if (!send_message(link, waiting->sole, vip, 0)) {
            return false;
        }
        waiting->sole = 0;
    }
    if (waiting->announce) {
        struct ipc_message message = {
            .type = IPC_ANNOUNCE, .vip = vip, .address = waiting->announce_index};

        if (!was_sent(link, ipc_send(link->fd, &message))) {
            return false;
        }
        waiting->announce = false;
    }
    if (waiting->probe) {
        if (!send_message(link, IPC_PROBE, vip, 0)) {
            return false;
        }
        waiting->probe = false;
    }
    if (waiting->verify) {
        struct ipc_message message = {
            .type = IPC_VERIFY, .vip = vip, .address = waiting->verify_index};

        if (!was_sent(link, ipc_send(link->fd, &message))) {
            return false;
        }
        waiting->verify = false;
    }
    return true;
}

/* The keeper must know first what the indexes of all the others mean. */
static void flush_switch(struct keeper_link *link)
{
    struct ipc_message message = {.type = IPC_SWITCH, .error = link->change.error};

    if (link->change.waits && !link->blocked && !link->gone &&
        was_sent(link, ipc_send(link->fd, &message))) {
        link->change.waits = false;
    }
}

static void flush(struct keeper_link *link)
{
    flush_switch(link);
    flush_wills(link);
    if (link->awake && !link->blocked && !link->gone && send_message(link, IPC_AWAKE, 0, 0)) {
        link->awake = false;
    }
    for (uint8_t vip = 0; vip < link->vip_count && !link->blocked && !link->gone; vip++) {
        (void)flush_vip(link, vip);
    }
    if (link->stopped && !link->blocked && !link->gone && send_message(link, IPC_STOPPED, 0, 0)) {
        link->stopped = false;
    }
}

static void request(struct keeper_link *link, uint8_t vip, uint16_t type, uint64_t deadline_ns)
{
    /* A removal ends IPC_SOLE; an address that is put back keeps it. */
    const uint16_t sole = type == IPC_ADD ? link->waiting[vip].sole : 0;

    link->latest[vip] = ++link->sequence;
    link->waiting[vip] =
        (struct keeper_link_waiting){.request = type, .sole = sole, .deadline_ns = deadline_ns};
    flush(link);
}

void keeper_link_add(struct keeper_link *link, uint8_t vip, struct mono until)
{
    request(link, vip, IPC_ADD, until.ns);
}

void keeper_link_remove(struct keeper_link *link, uint8_t vip)
{
    request(link, vip, IPC_REMOVE, 0);
}

void keeper_link_deadline(struct keeper_link *link, uint8_t vip, struct mono until)
{
    struct keeper_link_waiting *waiting = &link->waiting[vip];

    if (waiting->request == IPC_REMOVE) {
        return; /* nothing to keep */
    }
    waiting->deadline_ns = until.ns;
    /* An addition that still waits takes the newer deadline with it. */
    waiting->has_deadline = waiting->request != IPC_ADD;
    flush(link);
}

void keeper_link_sole(struct keeper_link *link, uint8_t vip, bool is_sole)
{
    link->latest_sole[vip] = ++link->sequence;
    link->waiting[vip].sole = is_sole ? IPC_SOLE : IPC_SOLE_END;
    flush(link);
}

bool keeper_link_renew(struct keeper_link *link, struct mono until)
{
    const struct itimerspec at = {.it_value = {.tv_sec = (time_t)(until.ns / NS_PER_S),
                                               .tv_nsec = (long)(until.ns % NS_PER_S)}};

    if (link->due_fd < 0) {
        return false;
    }
    if (until.ns != link->due_ns) {
        link->due_ns = until.ns;
        (void)timerfd_settime(link->due_fd, TFD_TIMER_ABSTIME, &at, NULL);
    }
    return true;
}

void keeper_link_announce(struct keeper_link *link, uint8_t vip, uint16_t index)
{
    struct keeper_link_waiting *waiting = &link->waiting[vip];

    waiting->announce_index =
        waiting->announce && waiting->announce_index != index ? ALL_ADDRESSES : index;
    waiting->announce = true;
    flush(link);
}

void keeper_link_probe(struct keeper_link *link, uint8_t vip)
{
    link->waiting[vip].probe = true;
    flush(link);
}

void keeper_link_verify(struct keeper_link *link, uint8_t vip, uint16_t index)
{
    link->waiting[vip].verify = true;
    link->waiting[vip].verify_index = index;
    flush(link);
}

void keeper_link_try(struct keeper_link *link, const struct ipc_message *message)
{
    flush(link);
    if (!link->blocked && !link->gone) {
        (void)was_sent(link, ipc_send(link->fd, message));
    }
}

void keeper_link_awake(struct keeper_link *link)
{
    link->awake = true;
    flush(link);
}

void keeper_link_refuse(struct keeper_link *link, int error)
{
    link->change.waits = true;
    link->change.error = error;
    flush(link);
}

/* What waits is sent after the switch, and names nothing that went. */
static void forget(struct keeper_link *link, const struct conf_change *change)
{
    link->wills &= ~change->nodes;
    for (uint8_t vip = 0; vip < VIPS_MAX; vip++) {
        if ((change->vips >> vip & 1) != 0) {
            link->latest[vip] = 0;
            link->waiting[vip] = (struct keeper_link_waiting){.request = 0};
        }
    }
}

void keeper_link_switch(struct keeper_link *link, const struct conf *conf,
                        const struct conf_change *change)
{
    link->change.waits = true;
    link->change.error = 0;
    link->change.pending = true;
    link->change.vips = change->vips;
    forget(link, change);
    link->change.former_count = link->vip_count;
    link->change.former_address_count = link->address_count;
    link->vip_count = conf->vip_count;
    link->address_count = conf->address_count;
    flush(link);
}

void keeper_link_deposit(struct keeper_link *link, uint64_t nodes)
{
    link->wills |= nodes;
    flush(link);
}

void keeper_link_stopped(struct keeper_link *link)
{
    link->stopped = true;
    flush(link);
}

bool keeper_link_is_flushed(const struct keeper_link *link)
{
    return !link->blocked && !link->stopped;
}

/* A message of before the keeper has switched is about the former VIP of a slot, and names an
 * address by its former index. False: that VIP is gone, or it is not valid, which `ret_valid` says.
 */
static bool take_former(const struct keeper_link *link, struct ipc_message *message, size_t length,
                        bool *ret_valid)
{
    *ret_valid = ipc_valid_from_keeper(message, length, link->change.former_count,
                                       link->change.former_address_count);
    if (!*ret_valid || !ipc_names_vip(message->type)) {
        return *ret_valid;
    }
    if (message->type == IPC_ROUTE || message->type == IPC_VIRTUAL_MAC ||
        message->type == IPC_PINGED) {
        return false; /* what is missing is told anew; a ping is repeated */
    }
    message->address = 0;
    return (link->change.vips >> message->vip & 1) == 0;
}

/* False: it is none of this version. */
static bool take_message(struct keeper_link *link, struct ipc_message *message, size_t length)
{
    bool valid;

    if (!link->change.pending) {
        valid = ipc_valid_from_keeper(message, length, link->vip_count, link->address_count);
        if (!valid) {
            return false;
        }
    } else if (!take_former(link, message, length, &valid)) {
        return valid;
    }
    if (message->type == IPC_SWITCHED) {
        link->change.pending = false;
    }
    link->handlers.message(link->handlers.arg, message);
    return true;
}

static bool take_report(struct keeper_link *link, union ipc_report *report, size_t length)
{
    const size_t head = offsetof(struct ipc_overheard, bytes);

    if (length <= head || report->type != IPC_OVERHEARD) {
        return take_message(link, &report->message, length);
    }
    if (length > sizeof report->overheard) {
        return false;
    }
    if (link->handlers.overheard != NULL) {
        link->handlers.overheard(link->handlers.arg, report->overheard.bytes, length - head);
    }
    return true;
}

void keeper_link_read_all(struct keeper_link *link)
{
    for (unsigned n = 0; n < DRAIN_MAX && !link->gone; n++) {
        union ipc_report report;
        long length = ipc_packet_receive(link->fd, &report, sizeof report);

        if (length == -EAGAIN) {
            return;
        }
        if (length <= 0) {
            link->ended = length == 0;
            lose(link, "it has exited");
            return;
        }
        if (!take_report(link, &report, (size_t)length)) {
            lose(link, "it sent an invalid message");
            return;
        }
        link->silence = 0;
    }
}

void keeper_link_watch(struct keeper_link *link, unsigned patience)
{
    if (link->alive_fd >= 0 && ipc_alive_look(link->alive_fd)) {
        link->silence = 0;
    } else {
        keeper_link_read_all(link); /* a message is a sign of life too */
    }
    if (!link->gone && ++link->silence > patience) {
        link->ended = true;
        link->silent = true;
        lose(link, "it has stalled");
    }
}

static void on_poll(uv_poll_t *poll, int status, int events)
{
    struct keeper_link *link = poll->data;

    if (status == 0 && (events & UV_WRITABLE) != 0) {
        link->blocked = false;
        (void)uv_poll_start(&link->poll, UV_READABLE, on_poll);
        flush(link);
    }
    keeper_link_read_all(link);
    if (status < 0) {
        lose(link, "the connection broke");
    }
}

static bool answer_event(const struct keeper_link *link, const struct ipc_message *message,
                         struct event *ret)
{
    bool added = message->type == IPC_ADDED;

    if (message->sequence != link->latest[message->vip]) {
        return false;
    }
    ret->type = EVENT_ADDRESS;
    ret->address.vip = (uint8_t)message->vip;
    ret->address.error = -message->error;
    if (message->error == 0) {
        ret->address.change = added ? ADDRESS_ADDED : ADDRESS_REMOVED;
    } else {
        ret->address.change = added ? ADDRESS_ADD_FAILED : ADDRESS_REMOVE_FAILED;
    }
    return true;
}

static bool lost_event(const struct ipc_message *message, struct event *ret)
{
    static const enum address_change changes[] = {
        [IPC_LOST_DEADLINE] = ADDRESS_LOST_DEADLINE,
        [IPC_LOST_FOREIGN] = ADDRESS_LOST_FOREIGN,
        [IPC_LOST_LINK] = ADDRESS_LOST_LINK,
        [IPC_LOST_CONFLICT] = ADDRESS_LOST_CONFLICT,
    };

    if (message->reason < IPC_LOST_DEADLINE || message->reason > IPC_LOST_CONFLICT) {
        return false;
    }
    ret->type = EVENT_ADDRESS;
    ret->address.vip = (uint8_t)message->vip;
    ret->address.change = changes[message->reason];
    return true;
}

static bool probe_event(const struct ipc_message *message, enum link_news news, struct event *ret)
{
    ret->type = EVENT_LINK_PROBE;
    ret->probe.vip = (uint8_t)message->vip;
    ret->probe.news = news;
    ret->probe.rank = (uint8_t)message->address;
    ret->probe.since.ns = message->deadline_ns;
    memcpy(ret->probe.mac, message->mac, sizeof ret->probe.mac);
    return true;
}

static bool ping_event(const struct ipc_message *message, struct event *ret)
{
    ret->type = EVENT_PING;
    ret->ping.vip = (uint8_t)message->vip;
    ret->ping.node = (uint8_t)message->node;
    ret->ping.address = message->address;
    ret->ping.news = message->reason == IPC_PINGED_VIP         ? PING_VIP_REPLIED
                     : message->reason == IPC_PINGED_CONFIRMED ? PING_CONFIRMED
                                                               : PING_NODE_REPLIED;
    return message->node < NODES_MAX;
}

bool keeper_link_event(const struct keeper_link *link, const struct ipc_message *message,
                       struct event *ret)
{
    memset(ret, 0, sizeof *ret);
    switch (message->type) {
    case IPC_ADDED:
    case IPC_REMOVED:
        return answer_event(link, message, ret);
    case IPC_SHORTENED:
        ret->type = EVENT_ADDRESS;
        ret->address.vip = (uint8_t)message->vip;
        ret->address.change = ADDRESS_SHORTENED;
        return message->sequence == link->latest_sole[message->vip];
    case IPC_LOST:
        return lost_event(message, ret);
    case IPC_FRAME:
        ret->type = EVENT_FRAME;
        ret->frame.vip = (uint8_t)message->vip;
        ret->frame.is_gateway = message->reason == IPC_FRAME_GATEWAY;
        ret->frame.is_router = message->reason == IPC_FRAME_ROUTER;
        memcpy(ret->frame.mac, message->mac, sizeof ret->frame.mac);
        return true;
    case IPC_TAKEN:
        ret->type = EVENT_FRAME;
        ret->frame.vip = (uint8_t)message->vip;
        ret->frame.here = message->reason == IPC_TAKEN_HERE ? FRAME_HERE : FRAME_HERE_GONE;
        return true;
    case IPC_LINK_PROBED:
        return probe_event(message, LINK_REQUEST, ret);
    case IPC_LINK_REPLIED:
        return probe_event(message, LINK_REPLY, ret);
    case IPC_RECEIVED:
        return probe_event(message, LINK_RECEIVED, ret);
    case IPC_NEIGHBOURS_ASKED:
        return probe_event(message, LINK_NEIGHBOURS_PROBED, ret);
    case IPC_PINGED:
        return ping_event(message, ret);
    case IPC_FREED:
        ret->type = EVENT_FREED;
        ret->frame.vip = (uint8_t)message->vip;
        return true;
    case IPC_MAC:
        ret->type = EVENT_MAC;
        ret->frame.vip = (uint8_t)message->vip;
        memcpy(ret->frame.mac, message->mac, sizeof ret->frame.mac);
        return true;
    case IPC_OTHER_MAC:
        ret->type = EVENT_OTHER_MAC;
        memcpy(ret->frame.mac, message->mac, sizeof ret->frame.mac);
        return true;
    case IPC_LINK:
        ret->type = EVENT_LINK;
        ret->link.vip = (uint8_t)message->vip;
        ret->link.up = message->reason == IPC_LINK_UP;
        return true;
    case IPC_STOP:
        ret->type = EVENT_STOP;
        return true;
    default:
        return false;
    }
}
