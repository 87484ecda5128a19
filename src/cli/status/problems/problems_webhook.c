// SPDX-License-Identifier: MIT
/* Reports a webhook that keeps failing, because an outage would then go unreported. */
#include "problems/problems_webhook.h"

/* A receiver may restart, or move with the VIP that it is behind. */
#define FAILING_MIN_MS 30000

void problems_find_webhook(const struct view *view)
{
    const struct snapshot_webhook *webhook = &view->facts->webhook;

    if (webhook->error == NULL || webhook->failing_ms < FAILING_MIN_MS)
        return;
    problems_add(view, WARNING("webhook_failing"), "the webhook on %s cannot deliver messages: %s",
                 view->self, webhook->error);
    problems_remedy(view, "check the receiver and the URL; %s to try again and see the reply",
                    advice_run(view->facts, RUN_TOOL("message"), view->facts->node).text);
}
