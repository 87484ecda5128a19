// SPDX-License-Identifier: MIT
/*
 * request: validates and handles the engine's messages. An invalid one stops the daemon, because
 * the engine is faulty or compromised.
 */
#include "inputs/request.h"

#include "addresses/addresses.h"
#include "addresses/holding.h"
#include "arp/announce.h"
#include "arp/link_frames.h"
#include "arp/neighbours.h"
#include "arp/probe.h"
#include "base/vip.h"
#include "inputs/reconfigure.h"
#include "links/engine_link.h"
#include "links/services.h"
#include "links/will.h"
#include "routes/route_metric.h"
#include "state.h"
#include "watch/pinger.h"

#include "common/clock.h"
#include "log/log.h"

#include <errno.h>
#include <string.h>

/* Limit per loop iteration, so that timers run even if the engine floods the keeper. */
#define MESSAGES_MAX 256

static void reply(struct keeper *keeper, const struct ipc_message *request, enum ipc_type type,
                  int error)
{
    const struct ipc_message message = {
        .type = type, .vip = request->vip, .error = error, .sequence = request->sequence};

    engine_link_send(&keeper->engine, &message);
}

static void handle_request(struct keeper *keeper, const struct ipc_message *message)
{
    const char *name = keeper->conf.vips[message->vip].name;
    struct vip *vip = &keeper->vips[message->vip];
    int result;

    switch ((unsigned)message->type) { /* only some of the types are requests */
    case IPC_ADD:
        route_metric_set(keeper, message->vip, message->epoch);
        result = holding_add(keeper, message->vip, message->deadline_ns);
        log_debug("vip %s: add: %s", name, strerror(-result));
        reply(keeper, message, IPC_ADDED, result);
        break;
    case IPC_REMOVE:
        result = addresses_remove_vip(keeper, message->vip);
        log_debug("vip %s: remove: %s", name, strerror(-result));
        if (result < 0 || !services_defer_reply(keeper, message))
            reply(keeper, message, IPC_REMOVED, result);
        break;
    case IPC_DEADLINE:
        vip_set_deadline(vip, message->deadline_ns);
        break;
    case IPC_SOLE:
    case IPC_SOLE_END:
        holding_set_sole(keeper, message);
        break;
    case IPC_ANNOUNCE:
        announce_start(vip, message->address);
        break;
    case IPC_REPEAT:
        announce_repeat(vip);
        break;
    case IPC_PROBE:
        probe_start(keeper, message->vip);
        break;
    case IPC_VERIFY:
        probe_start_one(keeper, message->vip, message->address);
        break;
    case IPC_PING:
        pinger_send(keeper, message);
        break;
    case IPC_LINK_PROBE:
        probe_link(keeper, message->vip, (uint8_t)message->rank, message->mac);
        break;
    case IPC_LINK_REPLY:
        link_frames_reply(keeper, message->vip, message->mac);
        break;
    case IPC_PROBE_NEIGHBOURS:
        neighbours_probe(keeper, message->vip, message->deadline_ns);
        break;
    case IPC_ECHO:
        link_frames_echo(keeper, message->vip);
        break;
    case IPC_SURVEY:
        neighbours_survey(keeper, message->vip, message->neighbour);
        break;
    case IPC_SYNC:
        keeper->must_sync = true;
        break;
    case IPC_SWITCH:
        reconfigure_finish(keeper, message->error);
        break;
    case IPC_AWAKE:
        log_notice("the engine is responding again");
        break;
    default: /* IPC_STOPPED, the only other valid type */
        keeper->engine.has_stopped = true;
        break;
    }
}

/* Last wills have their own format. */
static bool is_valid(const struct keeper *keeper, const union ipc_from_engine *request,
                     size_t length)
{
    if (length >= sizeof(request->type) && request->type == IPC_WILL)
        return ipc_valid_will(request, length, keeper->conf.node_count, keeper->self);
    return ipc_valid_from_engine(request, length, keeper->conf.vip_count);
}

void request_read(struct keeper *keeper)
{
    for (int i = 0; i < MESSAGES_MAX && !keeper->engine.has_ended; i++) {
        union ipc_from_engine request = {};
        const long length = ipc_receive_raw(keeper->engine.fd, &request, sizeof(request));

        if (length == -EAGAIN || length == -EINTR)
            return;
        if (length <= 0) {
            engine_link_lose(&keeper->engine);
            return;
        }
        if (!is_valid(keeper, &request, (size_t)length)) {
            log_error("the keeper received an invalid message from the engine (%ld bytes, type %u) "
                      "and no longer trusts it",
                      length, (unsigned)request.type);
            engine_link_fail(&keeper->engine);
            return;
        }
        keeper->engine.silent_end_ns = CLOCK_NEVER_NS;
        if (request.type == IPC_WILL)
            will_deposit(&keeper->will, &request.will);
        else
            handle_request(keeper, &request.message);
    }
}

bool request_was_stopped(struct keeper *keeper)
{
    for (int i = 0; i < MESSAGES_MAX && !keeper->engine.has_stopped; i++) {
        union ipc_from_engine request = {};
        const long length = ipc_receive_raw(keeper->engine.fd, &request, sizeof(request));

        if (length <= 0 || !is_valid(keeper, &request, (size_t)length))
            break;
        if (request.type == IPC_WILL)
            will_deposit(&keeper->will, &request.will);
        keeper->engine.has_stopped = request.type == IPC_STOPPED;
    }
    return keeper->engine.has_stopped;
}

void request_meet_deadlines(struct keeper *keeper)
{
    if (holding_is_overdue(keeper))
        request_read(keeper);
    if (!keeper->engine.has_ended)
        holding_enforce_deadlines(keeper);
}
