// SPDX-License-Identifier: MIT
#include "state.h"

#include "common/sole.h"
#include "ipc/alive.h"
#include "log/log.h"

#include <stdlib.h>
#include <string.h>

void step_end(struct engine *engine, int exit_code)
{
    if (!engine->step.ending) {
        engine->step.ending = true;
        engine->step.exit_code = exit_code;
    }
}

static bool is_sole_holder(const struct engine *engine)
{
    for (uint8_t vip = 0; engine->running && vip < engine->conf.vip_count; vip++)
        if (core_view_presence(engine->core, vip).lingers)
            return true;
    return false;
}

void step_reset_watchdog(const struct engine *engine)
{
    if (engine->alive_fd >= 0)
        ipc_alive_reset(engine->alive_fd, is_sole_holder(engine) ? SOLE_S : 2 * IPC_ALIVE_S);
}

static void send_preserve_order(struct engine *engine, const struct preserve_order *order)
{
    const struct connections_link_vip vip = {engine->core_config.vips[order->vip].id,
                                             engine->inputs.interfaces[order->vip].interface};

    connections_link_order(&engine->links.connections, order, vip, engine->now);
}

static struct ipc_message link_message(uint16_t type, const struct action *action)
{
    struct ipc_message message = {.type = type,
                                  .vip = action->link.vip,
                                  .rank = action->link.rank,
                                  .deadline_ns = action->link.since.ns};

    memcpy(message.mac, action->link.mac, sizeof message.mac);
    return message;
}

static void request_link_reply(struct keeper_link *keeper, const struct action *action)
{
    const struct ipc_message reply = link_message(IPC_LINK_REPLY, action);

    keeper_link_try_send(keeper, &reply);
}

static void request_announcement(struct keeper_link *keeper, const struct action *action)
{
    const uint8_t vip = action->address.vip;

    if (action->address.is_repeat)
        keeper_link_try_send(keeper, &(struct ipc_message){.type = IPC_REPEAT, .vip = vip});
    else
        keeper_link_announce(keeper, vip, action->address.index);
}

/* The survey goes first, so that the result of the last round precedes the replies to this one. */
static void request_link_test(struct keeper_link *keeper, const struct action *action)
{
    const struct ipc_message survey = {
        .type = IPC_SURVEY, .vip = action->test.vip, .neighbour = action->test.neighbour};
    const struct ipc_message echo = {.type = IPC_ECHO, .vip = action->test.vip};

    if (action->test.probes_hosts)
        keeper_link_try_send(keeper, &survey);
    if (action->test.probes_peers)
        keeper_link_send(keeper, KEEPER_SLOT_ECHO, echo);
}

static void request_verify(struct engine *engine, const struct action *action)
{
    const uint8_t vip = action->address.vip;
    struct ipc_message message = {.type = IPC_VERIFY, .vip = vip, .address = action->address.index};

    if (engine->core_config.vips[vip].routed) {
        message.type = IPC_PING;
        message.node = action->address.holder;
    }
    keeper_link_send(&engine->links.keeper, KEEPER_SLOT_VERIFY, message);
}

/* Passes on all deadlines of a step together, because equal ones need no message. The keeper is
 * woken only for a VIP whose address lifetime it must derive from the deadline. */
static void send_deadlines(struct engine *engine)
{
    const struct actions *actions = &engine->step.actions;
    bool any = false;

    for (uint32_t i = 0; i < actions->count; i++) {
        const struct action *action = &actions->items[i];

        if (action->type == ACTION_DEADLINE) {
            const uint8_t vip = action->address.vip;

            keeper_link_deadline(&engine->links.keeper, vip, action->address.until,
                                 conf_vip_lateness_ns(&engine->conf.vips[vip]) != 0);
            any = true;
        }
    }
    if (any)
        keeper_link_share_deadlines(&engine->links.keeper);
}

/* Returns true if the datagrams just sent have left this host. If any peer is alive, only live
 * peers count, because the kernel queues a datagram for an absent host even if the network is
 * down. */
static bool has_sent_any(const struct engine *engine, uint64_t sent, uint64_t refused)
{
    uint64_t wanted = engine->step.actions.send;
    uint64_t live = 0;

    if (sent == wanted)
        return true;
    EACH_BIT (peer, wanted)
        live |= (uint64_t)engine_is_live(engine, peer) << peer;
    return live != 0 ? (sent & live) != 0 : refused != wanted;
}

/* Sends the datagrams that the core has requested. Returns false if none could be sent. */
static bool execute_sends(struct engine *engine)
{
    const struct actions *actions = &engine->step.actions;
    uint64_t sent = 0;
    uint64_t refused = 0;

    EACH_BIT (peer, actions->send) {
        const unsigned count = wire_egress(&engine->network.wire, engine->core, peer,
                                           &actions->out[peer], engine->step.datagrams);
        enum udp_sent best = UDP_REFUSED;

        for (unsigned i = 0; i < count; i++) {
            enum udp_sent result = udp_send(&engine->network.udp, peer, &engine->step.datagrams[i]);

            best = result > best ? result : best;
        }
        sent |= (uint64_t)(best == UDP_SENT) << peer;
        refused |= (uint64_t)(best == UDP_REFUSED) << peer;
    }
    return has_sent_any(engine, sent, refused);
}

/* If allocation fails, the core proceeds after its timeout. */
void step_request_recheck(struct engine *engine, uint8_t check)
{
    struct ipc_hook_call *call = calloc(1, ipc_hook_call_size(0));

    if (call != nullptr) {
        call->event = IPC_EVENT_RECHECK;
        ipc_text_set(call->check, sizeof call->check, engine->conf.checks[check].name);
        checker_link_send(&engine->links.checker, call);
    }
}

static void end_as_duplicate(struct engine *engine)
{
    log_error("duplicate node: another host is also running as node %s of cluster %s (a cloned "
              "machine, or a name used twice); give this host its own address and node name "
              "(-n NODE or VIPGOSSIP_NODE), then restart vipgossipd",
              engine->conf.nodes[engine->core_config.self].name, engine->conf.cluster);
    step_end(engine, IPC_EXIT_DUPLICATE);
}

static void execute_action(struct engine *engine, const struct action *action)
{
    struct keeper_link *keeper = &engine->links.keeper;
    const uint8_t vip = action->address.vip;

    switch (action->type) {
    case ACTION_ADDRESS_ADD:
        connections_link_cancel(&engine->links.connections, vip);
        keeper->epochs[vip] = action->address.epoch;
        keeper_link_add(keeper, vip, action->address.until);
        break;
    case ACTION_ADDRESS_REMOVE:
        if (!connections_link_defers_removal(&engine->links.connections, vip))
            keeper_link_remove(keeper, vip);
        break;
    case ACTION_ANNOUNCE:
        request_announcement(keeper, action);
        break;
    case ACTION_PRESERVE:
        send_preserve_order(engine, &action->preserve);
        break;
    case ACTION_PROBE:
        keeper_link_send(keeper, KEEPER_SLOT_PROBE,
                         (struct ipc_message){.type = IPC_PROBE, .vip = vip});
        break;
    case ACTION_PROBE_NEIGHBOURS:
        keeper_link_send(keeper, KEEPER_SLOT_NEIGHBOURS,
                         link_message(IPC_PROBE_NEIGHBOURS, action));
        break;
    case ACTION_LINK_PROBE:
        keeper_link_send(keeper, KEEPER_SLOT_LINK_PROBE, link_message(IPC_LINK_PROBE, action));
        break;
    case ACTION_LINK_REPLY:
        request_link_reply(keeper, action);
        break;
    case ACTION_LINK_TEST:
        request_link_test(keeper, action);
        break;
    case ACTION_VERIFY:
        request_verify(engine, action);
        break;
    case ACTION_SYNC:
        keeper_link_sync(keeper);
        break;
    case ACTION_DEADLINE: /* see send_deadlines() */
        break;
    case ACTION_SOLE:
        keeper_link_set_sole(keeper, vip, action->address.is_sole);
        step_reset_watchdog(engine);
        break;
    case ACTION_RECHECK:
        step_request_recheck(engine, action->recheck.check);
        break;
    case ACTION_CHANGE:
        changes_publish(engine, &action->change);
        break;
    case ACTION_STOPPED:
        notify_scripts_stop(engine);
        event_log_daemon(engine, REASON_LEFT, reason_text(REASON_LEFT));
        keeper_link_stopped(keeper);
        step_end(engine, engine->inputs.orphaned ? 1 : 0);
        break;
    case ACTION_DUPLICATE:
        end_as_duplicate(engine);
        break;
    }
}

/* Executes the actions for one event. Returns false if no datagram could be sent. */
static bool execute_actions(struct engine *engine)
{
    const struct actions *actions = &engine->step.actions;

    for (uint32_t i = 0; i < actions->count; i++) {
        const struct action *action = &actions->items[i];

        if (action->type <= ACTION_SYNC) {
            execute_action(engine, action);
        } else if (action->type == ACTION_DEADLINE) {
            /* Peers may act on an earlier deadline as soon as they hear of it [SPEC R145]. */
            keeper_link_shorten_deadline(&engine->links.keeper, action->address.vip,
                                         action->address.until);
        }
    }
    const bool sent = execute_sends(engine);
    if (sent || engine->step.cannot_send) /* if `mute`, the core already knows that sends fail */
        send_deadlines(engine);
    for (uint32_t i = 0; i < actions->count; i++)
        if (actions->items[i].type > ACTION_SYNC)
            execute_action(engine, &actions->items[i]);
    return sent;
}

void step_feed(struct engine *engine, struct event *event)
{
    struct event mute = {.type = EVENT_MUTE};

    if (!engine->running || engine->step.ending)
        return;
    engine->now = mono_max(engine->now, clock_now());
    event->now = engine->now;
    event->raw = clock_raw();
    symptoms_step(&engine->diagnosis.symptoms, engine->now);
    core_step(engine->core, event, &engine->step.actions);
    engine->has_changed |= engine->step.actions.has_news;
    const bool sent = execute_actions(engine);
    if (core_epoch(engine->core) != 0) /* only routed VIPs have epochs */
        state_link_store_epoch(&engine->links.state, core_epoch(engine->core));
    notify_scripts_step(engine);
    if (!engine->step.actions.is_heartbeat || sent != engine->step.cannot_send ||
        engine->step.ending)
        return;
    engine->step.cannot_send = !sent;
    if (engine->step.cannot_send) {
        log_warning("cannot send heartbeats to any node; check this node's address, interface and "
                    "firewall");
    } else {
        log_notice("heartbeats can be sent again");
    }
    mute.now = engine->now;
    mute.raw = event->raw;
    mute.mute.mute = engine->step.cannot_send;
    core_step(engine->core, &mute, &engine->step.actions);
    (void)execute_actions(engine);
}
