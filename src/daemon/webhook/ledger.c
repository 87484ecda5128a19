// SPDX-License-Identifier: MIT
#include "webhook/ledger.h"

#include "ipc/checker.h"
#include "text/buffer.h"

#include <stdio.h>
#include <string.h>

static const char *const kinds[SUBJECT_KIND_COUNT] = {
    [SUBJECT_VIP] = "vip",     [SUBJECT_NODE] = "node",   [SUBJECT_CONTACT] = "contact",
    [SUBJECT_CHECK] = "check", [SUBJECT_FAULT] = "fault", [SUBJECT_ROLE] = "role",
};

static const char *const conditions[CONDITION_UNKNOWN] = {
    [CONDITION_FINE] = "fine",
    [CONDITION_IMPAIRED] = "impaired",
    [CONDITION_DOWN] = "down",
    [CONDITION_UNUSED] = "unused",
};

void ledger_format(const struct news *news, char ret[static LEDGER_MAX])
{
    ret[0] = '\0';
    for (unsigned i = 0; i < news->count; i++) {
        const struct topic *topic = &news->topics[i];
        const bool is_owed = topic->is_owed || topic->is_undelivered || topic->is_flapping;

        if (is_owed || topic->reported != CONDITION_FINE)
            (void)buffer_append_whole(ret, LEDGER_MAX, "%s %s %s %s %s\n",
                                      kinds[topic->subject.kind], topic->subject.name,
                                      conditions[topic->reported], is_owed ? "owed" : "told",
                                      topic->author);
    }
}

static int index_of(const char *word, const char *const *words, int count)
{
    for (int i = 0; word != nullptr && i < count; i++)
        if (strcmp(word, words[i]) == 0)
            return i;
    return -1;
}

static void parse_line(char *line, struct news *news)
{
    const int kind = index_of(strsep(&line, " "), kinds, SUBJECT_KIND_COUNT);
    const char *name = strsep(&line, " ");
    const int reported = index_of(strsep(&line, " "), conditions, CONDITION_UNKNOWN);
    const char *debt = strsep(&line, " ");

    if (kind < 0 || reported < 0 || line == nullptr || name[0] == '\0')
        return;
    struct topic *topic = news_topic(news, (enum subject_kind)kind, name);

    if (topic == nullptr)
        return;
    topic->reported = (enum condition)reported;
    topic->is_owed = strcmp(debt, "owed") == 0;
    ipc_text_set(topic->author, sizeof topic->author, line);
}

void ledger_parse(const char *text, struct news *news)
{
    for (const char *end; (end = strchr(text, '\n')) != nullptr; text = end + 1) {
        char line[LEDGER_LINE_MAX];

        if (snprintf(line, sizeof line, "%.*s", (int)(end - text), text) < (int)sizeof line)
            parse_line(line, news);
    }
}
