// SPDX-License-Identifier: MIT
#include "hooks/hook_event.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/name.h"

/* Returns the hook event for a change of VIP state, or 0 if there is none. */
static unsigned event_of_state(const struct change *change)
{
    if (change->from == change->to)
        return 0; /* only the service has changed */
    switch (change->to) {
    case VIP_HOLDING:
        return IPC_EVENT_HOLDING;
    case VIP_FAULT:
        return IPC_EVENT_FAULT;
    case VIP_STANDBY:
        /* An abandoned claim is not reported, because no address was ever added. */
        return change->from == VIP_CLAIMING ? 0 : IPC_EVENT_STANDBY;
    default:
        return 0;
    }
}

static unsigned event_of(const struct change *change)
{
    switch (change->type) {
    case CHANGE_VIP:
        return event_of_state(change);
    case CHANGE_SPLIT_BRAIN:
        return change->to == NODE_NONE ? IPC_EVENT_REASSERT : IPC_EVENT_CONFLICT;
    case CHANGE_CONFLICT:
        return change->reason == REASON_FOREIGN_GONE || change->reason == REASON_UNHEARD_GONE
                   ? IPC_EVENT_REASSERT
                   : IPC_EVENT_CONFLICT;
    case CHANGE_CHECK:
        return IPC_EVENT_HEALTH;
    case CHANGE_HOLDER:
    case CHANGE_MEMBER:
    case CHANGE_VERIFIED:
    case CHANGE_PRESERVED:
    case CHANGE_TAKE:
    case CHANGE_SECOND_PRIMARY:
    case CHANGE_AVAILABILITY: /* any resulting move causes its own event */
        break;
    }
    return 0;
}

static void add_vip(struct ipc_hook_call *call, const struct conf *conf, uint8_t vip,
                    uint8_t holder)
{
    const struct conf_vip *section = &conf->vips[vip];

    ipc_text_set(call->vip, sizeof call->vip, section->name);
    ipc_text_set(call->holder, sizeof call->holder,
                 holder == NODE_NONE ? "" : conf->nodes[holder].name);
    call->address_count = section->address_count;
    memcpy(call->addresses, &conf->addresses[section->address_first],
           section->address_count * sizeof call->addresses[0]);
}

struct ipc_hook_call *hook_event_of_change(const struct change *change, const struct conf *conf,
                                           uint8_t holder, const char *reason)
{
    bool is_check = change->type == CHANGE_CHECK;
    const char *state = is_check                     ? check_state_name(change->to)
                        : change->type == CHANGE_VIP ? vip_state_name(change->to)
                                                     : vip_state_name(VIP_HOLDING);
    unsigned event = event_of(change);
    struct ipc_hook_call *call =
        event == 0
            ? nullptr
            : calloc(1, ipc_hook_call_size(is_check ? 0 : conf->vips[change->vip].address_count));

    if (call == nullptr)
        return nullptr;
    call->event = (enum ipc_hook_event)event;
    ipc_text_set(call->state, sizeof call->state, state);
    ipc_text_set(call->reason, sizeof call->reason, reason);
    if (is_check)
        ipc_text_set(call->check, sizeof call->check, conf->checks[change->check].name);
    else
        add_vip(call, conf, change->vip, holder);
    return call;
}

struct ipc_hook_call *hook_event_of_node(enum ipc_hook_event event, const struct conf *conf,
                                         uint8_t vip, const struct vip_view *view)
{
    struct ipc_hook_call *call = calloc(1, ipc_hook_call_size(conf->vips[vip].address_count));

    if (call != nullptr) {
        call->event = event;
        ipc_text_set(call->state, sizeof call->state,
                     vip_state_name(view->state == VIP_HOLDING ? VIP_HOLDING : VIP_STANDBY));
        add_vip(call, conf, vip, view->holder);
    }
    return call;
}

static struct absence *find_absence(struct absences *absences, uint32_t id)
{
    for (unsigned i = 0; i < NODES_MAX; i++)
        if (absences->items[i].id == id)
            return &absences->items[i];
    return nullptr;
}

/* Returns a free entry (its `since` is 0), or else the oldest one. */
static struct absence *make_room(struct absences *absences)
{
    struct absence *oldest = &absences->items[0];

    for (unsigned i = 1; i < NODES_MAX; i++)
        if (mono_before(absences->items[i].since, oldest->since))
            oldest = &absences->items[i];
    return oldest;
}

bool absences_note(struct absences *absences, const char *name, enum member_state state,
                   struct mono now)
{
    const uint32_t id = name_id(name);
    struct absence *absence = find_absence(absences, id);

    if (state == MEMBER_ALIVE || state == MEMBER_SUSPECT) {
        const bool is_back = absence != nullptr && absence->is_lost;

        if (absence != nullptr)
            *absence = (struct absence){.id = ID_NONE};
        return is_back;
    }
    if (absence == nullptr) {
        absence = make_room(absences);
        *absence = (struct absence){.id = id, .state = state, .since = now};
        (void)snprintf(absence->name, sizeof absence->name, "%s", name);
    }
    return false;
}

void absences_note_renamed(struct absences *absences, const char *name)
{
    struct absence *absence = find_absence(absences, name_id(name));

    if (absence != nullptr)
        absence->state = MEMBER_LEFT;
}

const struct absence *absences_next_lost(struct absences *absences, const struct conf *conf,
                                         struct mono now)
{
    for (unsigned i = 0; i < NODES_MAX; i++) {
        struct absence *absence = &absences->items[i];

        if (absence->id == ID_NONE || absence->is_lost ||
            mono_elapsed(now, absence->since) < absence_delay_ns(conf))
            continue;
        if (absence->state != MEMBER_DEAD && conf_node_index(conf, absence->name) < 0) {
            *absence = (struct absence){.id = ID_NONE};
            continue;
        }
        absence->is_lost = true;
        if (mono_elapsed(now, absence->since) < absence_delay_ns(conf) + ABSENCE_HANDOVER_NS)
            return absence;
    }
    return nullptr;
}
