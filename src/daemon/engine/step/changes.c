// SPDX-License-Identifier: MIT
/* changes: passes each change of the core to the diagnosis, the hook and the history. */
#include "state.h"

#include "text/buffer.h"

#include <stdio.h>

static const char *count_prefix(uint16_t count)
{
    return count == IPC_COUNT_CAPPED ? "at least " : "";
}

/* Describes where connections are preserved, such as "3 on swarm-1, 1 on swarm-3", cut to fit. */
static void describe_preserved(const struct engine *engine, const struct change *change,
                               char text[static TEXT_MAX / 2])
{
    const struct vip_view view = engine_vip(engine, change->vip);

    if (change->to == PRESERVE_SERVING) {
        (void)snprintf(text, TEXT_MAX / 2, "%s%d here", count_prefix(view.preserved),
                       view.preserved);
        return;
    }
    for (uint8_t node = 0; node < engine->conf.node_count; node++) {
        if (view.preserved_by[node] != 0) {
            (void)buffer_append(text, TEXT_MAX / 2, "%s%s%d on %s", buffer_separator(text, ", "),
                                count_prefix(view.preserved_by[node]), view.preserved_by[node],
                                text_node(&engine->conf, node));
        }
    }
}

void changes_publish(struct engine *engine, const struct change *change)
{
    const struct cause cause = moves_note(engine, change);
    char text[TEXT_MAX / 2] = "";
    const bool has_result = change->type == CHANGE_CHECK &&
                            change->reason != REASON_CHECK_CLEARED &&
                            change->reason != REASON_CHECK_RETRIED;
    const char *detail = has_result ? engine->inputs.checks[change->check].detail : text;

    if (change->type == CHANGE_VIP && change->reason == REASON_LINK)
        text_link(&engine->inputs.interfaces[change->vip], text);
    else if (change->type == CHANGE_PRESERVED && change->to != PRESERVE_NONE)
        describe_preserved(engine, change, text);
    else if (change->reason == REASON_SERVICE_FAILED)
        detail = engine->inputs.services[change->vip].detail;
    if (change->type == CHANGE_VIP && change->to == VIP_HOLDING)
        parent_link_request(&engine->links.parent, IPC_PARENT_HOLDS);
    engine->has_changed = true;
    webhook_link_note(engine, change);
    hook_calls_change(engine, change, &cause, detail);
    event_log_change(engine, change, &cause, detail);
}
