// SPDX-License-Identifier: MIT
/* dispatch: hands an event to the parts that it concerns. */
#include "dispatch.h"

#include "conflicts/conflict.h"
#include "conflicts/leftover.h"
#include "conflicts/linkprobe.h"
#include "conflicts/presence.h"
#include "conflicts/verify.h"
#include "detection/probes.h"
#include "detection/reach.h"
#include "detection/suspicion.h"
#include "election/delay.h"
#include "election/primaries.h"
#include "election/spread.h"
#include "election/take.h"
#include "health/health.h"
#include "health/swarm.h"
#include "health/tenancy.h"
#include "holding/arbiter.h"
#include "holding/preserve.h"
#include "holding/start.h"
#include "holding/vip.h"
#include "receive.h"

static void handle_frame(struct core *core, const struct event *event)
{
    if (event->frame.here == FRAME_HERE_GONE)
        claim_handle_freed(core, event->frame.vip);
    const bool is_received = event->frame.here == FRAME_ELSEWHERE;
    if (is_received)
        linkprobe_on_packet(core, core->now);
    conflict_on_frame(core, event);
    if (is_received && !event->frame.is_virtual)
        linkprobe_on_frame(core, event->frame.vip, event->frame.mac);
}

/* Handles the events that say which host uses an address or a MAC. */
static void handle_sighting(struct core *core, const struct event *event)
{
    if (event->type == EVENT_FRAME) {
        handle_frame(core, event);
    } else if (event->type == EVENT_FREED) {
        claim_handle_freed(core, event->frame.vip);
        conflict_freed(core, event->frame.vip);
    } else if (event->type == EVENT_MAC) {
        conflict_set_own_mac(core, event->frame.vip, event->frame.mac);
        reach_set_link(core, event->frame.vip, event->frame.bypassed_link);
        verify_set_untested(core, event->frame.vip, event->frame.is_untested);
    } else {
        conflict_add_other_mac(core, event->frame.mac);
    }
}

/* A refused node knows no peer's MAC, so it mistakes the holder for a foreign host. Those conflicts
 * are cleared when the node is admitted [SPEC J9]. */
static void handle_discovery(struct core *core, const struct event *event)
{
    bool is_admitted = core->barred && !event->discovery.barred;
    core->searching = event->discovery.waits;
    core->barred = event->discovery.barred;
    for (uint8_t vip = 0; is_admitted && vip < core->config.vip_count; vip++)
        conflict_freed(core, vip);
    if (event->discovery.tests_links)
        presence_test_links(core, event->discovery.probes_neighbours);
}

static void start_delays(struct core *core, uint64_t recovered_checks)
{
    for (uint8_t vip = 0; recovered_checks != 0 && vip < core->config.vip_count; vip++)
        if ((health_checks(core, vip) & recovered_checks) != 0)
            delay_start(core, vip);
}

static void handle_drain(struct core *core, const struct event *event)
{
    core->drained = event->drain.all;
    core->drained_vips = event->drain.vips;
    start_delays(core, health_clear_failures(core, event->drain.undrained));
}

static void handle_check(struct core *core, const struct event *event)
{
    const uint8_t check = event->check.check;
    if (event->check.is_stall) {
        start_delays(core, health_set_stalled(core, check, !event->check.passed) ? BIT(check) : 0);
        return;
    }
    const enum health_outcome outcome =
        health_result(core, check, event->check.passed, event->check.is_final);
    health_note_containers(core, check, event->check.is_global, event->check.stopping);
    if (outcome == HEALTH_RECOVERED)
        start_delays(core, BIT(check));
    else if (outcome == HEALTH_UNSTEADY)
        delay_prolong(core, check);
}

static void handle_link_probe(struct core *core, const struct event *event)
{
    linkprobe_handle(core, event);
    presence_on_link_probe(core, event);
    if (event->probe.result == LINK_RECEIVED)
        leftover_on_reception(core, event->probe.vip, event->probe.since);
}

static void handle_reach(struct core *core, const struct event *event)
{
    presence_note_frame(core, core_node_index(core, event->reach.peer));
    EACH_BIT (vip, reach_handle(core, event)) {
        delay_start(core, vip);
        vip_announce_again(core, vip); /* the clients may have missed that this node holds it */
    }
}

/* Handles the events that say what has become of the keeper's probes. */
static void handle_probe_result(struct core *core, const struct event *event)
{
    if (event->type == EVENT_LINK_PROBE)
        handle_link_probe(core, event);
    else if (event->type == EVENT_REACH)
        handle_reach(core, event);
    else if (event->type == EVENT_PING)
        verify_on_ping(core, event);
    else
        probes_on_synced(core);
}

static void handle_mute(struct core *core, const struct event *event)
{
    core->mute = event->mute.mute;
    start_mute_changed(core);
}

static void handle_recall(struct core *core, const struct event *event)
{
    spread_recall(core, event->recall.vip, event->recall.held);
    primaries_recall(core, event->recall.vip, event->recall.was_second,
                     event->recall.failed_checks);
}

void dispatch_event(struct core *core, const struct event *event)
{
    switch (event->type) {
    case EVENT_TIMER:
    case EVENT_BEAT:
        break;
    case EVENT_MESSAGE:
        receive_message(core, event->message);
        break;
    case EVENT_ADDRESS:
        address_handle_report(core, event);
        break;
    case EVENT_PRESERVED:
        preserve_handle_report(core, event);
        break;
    case EVENT_FREED:
    case EVENT_FRAME:
    case EVENT_MAC:
    case EVENT_OTHER_MAC:
        handle_sighting(core, event);
        break;
    case EVENT_MIGRATED:
        conflict_migrated(core);
        break;
    case EVENT_LINK_PROBE:
    case EVENT_REACH:
    case EVENT_PING:
    case EVENT_SYNCED:
        handle_probe_result(core, event);
        break;
    case EVENT_UNREACHABLE:
        suspicion_on_port_closed(core, event->unreachable.peer);
        break;
    case EVENT_LINK:
        start_link_changed(core, event->link.vip, event->link.up);
        break;
    case EVENT_MUTE:
        handle_mute(core, event);
        break;
    case EVENT_DRAIN:
        handle_drain(core, event);
        break;
    case EVENT_TAKE:
        take_apply(core, event->take.vips, event->take.releases);
        break;
    case EVENT_CHECK:
        handle_check(core, event);
        break;
    case EVENT_SWARM:
        swarm_set_report(core, event->swarm.check, event->swarm.report);
        break;
    case EVENT_TENANTS:
        tenancy_set_tenants(core, event);
        break;
    case EVENT_DISCOVERY:
        handle_discovery(core, event);
        break;
    case EVENT_RETIRE:
        stop_retire(core, event->retire.vips);
        break;
    case EVENT_ASSIGNED:
        vip_note_assigned(core, event->assigned.vip, event->assigned.state);
        break;
    case EVENT_RECALL:
        handle_recall(core, event);
        break;
    case EVENT_STOP:
        stop_begin(core);
        break;
    }
}
