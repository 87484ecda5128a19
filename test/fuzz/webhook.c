// SPDX-License-Identifier: MIT
/* Any first line as the webhook's URL; the rest as a reply, a check's output and the ledger. */
#include "common/span.h"
#include "ipc/checker.h"
#include "text/utf8.h"
#include "webhook/ledger.h"
#include "webhook/payload.h"
#include "webhook/reply.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "input.h"

static void try_reply(const char *url, const char *body)
{
    struct reply reply = {.outcome = "HTTP 200"};
    char line[IPC_REPLY_MAX];

    (void)snprintf(reply.body, sizeof reply.body, "%s", body);
    reply_describe(&reply, url, "", line);
    MUST(line[utf8_printable_length(line)] == '\0');
}

static void try_payload(const char *url, const char *output)
{
    static const struct conf conf;
    struct bulletin bulletin = {.first = {.event = "down", .state = "standby"}};

    ipc_text_set(bulletin.text, sizeof bulletin.text, output);
    const struct payload payload = payload_make(url, &conf, &bulletin);

    MUST(payload.body != nullptr);
    free(payload.body);
}

static void try_ledger(const char *text)
{
    static struct ipc_situation now = {.self = "n1"};
    static struct news news;
    static char again[LEDGER_MAX];
    struct bulletin bulletin;

    memset(&news, 0, sizeof news);
    ledger_parse(text, &news);
    ledger_format(&news, again);
    for (now.now_ns = 1; now.now_ns < 3 * NS_PER_M; now.now_ns += NS_PER_M)
        if (news_step(&news, &now, &bulletin)) {
            MUST(bulletin.text[utf8_printable_length(bulletin.text)] == '\0');
            bulletin_free(&bulletin);
        }
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
    char *rest = strndup(length > 0 ? (const char *)bytes : "", length);
    char *url = strsep(&rest, "\n");

    if (rest != nullptr) {
        try_reply(url, rest);
        try_payload(url, rest);
        try_ledger(rest);
    }
    free(url);
    return 0;
}
