// SPDX-License-Identifier: MIT
#include "hooks/notify_faults.h"

#include <string.h>

/* One script often has a section for each state. Two sections for the same state have different
 * jobs, so the success of one must not hide the other's fault. */
static bool replaces(const struct ipc_notify_result *later, const struct ipc_notify_result *earlier)
{
    return strcmp(later->vip, earlier->vip) == 0 &&
           (later->call.section == earlier->call.section ||
            (later->script_id == earlier->script_id && later->call.state != earlier->call.state));
}

void notify_faults_note(struct notify_faults *faults, const struct ipc_notify_result *result)
{
    unsigned count = 0;

    if (result->generation < faults->since)
        return;
    for (unsigned i = 0; i < faults->count; i++)
        if (!replaces(result, &faults->results[i]))
            faults->results[count++] = faults->results[i];
    if (result->end != IPC_NOTIFY_RAN && count < STATUS_NOTIFY_FAULTS_MAX)
        faults->results[count++] = *result;
    faults->count = count;
}

void notify_faults_reset(struct notify_faults *faults, uint32_t generation)
{
    faults->since = generation;
    faults->count = 0;
}
