// SPDX-License-Identifier: MIT
#include "reconcile.h"

#include "report.h"

void reconcile_step(struct engine *engine)
{
    report_repeat_hook(engine);
}

void reconcile_on_hook(void *arg, const struct ipc_hook_result *result)
{
    report_on_hook(arg, result);
}
