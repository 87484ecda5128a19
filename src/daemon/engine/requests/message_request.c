// SPDX-License-Identifier: MIT
/* message_request: `vipgossip message`, which tests the hook and the webhook. */
#include "state.h"

static bool start_tests(struct engine *engine)
{
    return (engine->conf.hook.count == 0 || hook_calls_test(engine)) &&
           (engine->conf.webhook.count == 0 || webhook_link_test(engine));
}

/* Packs the results that have arrived, and how long the others may take. */
static void pack_results(const struct engine *engine, struct pack *pack)
{
    const struct ipc_hook_result *hook = &engine->hooks.test;
    const struct ipc_test_result *webhook = &engine->report.webhook.delivery.test;
    uint64_t timeout_ms = 0;

    if (engine->conf.hook.count > 0) {
        if (hook->end == 0)
            timeout_ms += engine->conf.hook_timeout_ns / NS_PER_MS;
        else
            pack_key_text(pack, hook->end == IPC_HOOK_END_DONE ? "output" : "failure",
                          hook->detail);
    }
    if (engine->conf.webhook.count > 0) {
        if (webhook->number != engine->report.webhook.test)
            timeout_ms += IPC_WEBHOOK_TIMEOUT_MS;
        else
            pack_key_text(pack, webhook->is_delivered != 0 ? "webhook_reply" : "webhook_failure",
                          webhook->reply);
    }
    if (timeout_ms > 0)
        pack_key_uint(pack, "timeout_ms", timeout_ms);
}

void message_request_serve(struct engine *engine, bool sends, struct pack *pack)
{
    webhook_link_read(&engine->report.webhook);
    pack_map(pack);
    if (engine->conf.hook.count == 0 && engine->conf.webhook.count == 0)
        pack_key_text(pack, "error",
                      "no webhook and no hook is configured: set `webhook`, or VIPGOSSIP_WEBHOOK");
    else if (!engine->running || (sends && !start_tests(engine)))
        pack_key_text(pack, "error", "this node is not running yet: see 'vipgossip status'");
    else
        pack_results(engine, pack);
    pack_end(pack);
}
