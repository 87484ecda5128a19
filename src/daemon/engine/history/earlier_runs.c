// SPDX-License-Identifier: MIT
#include "history/earlier_runs.h"

#include <stdio.h>
#include <string.h>

#include "common/cursor.h"

#define FIELD_MAX 256

/* Copies the event's text for `key`. It is empty if there is none, or if it is too long. */
static const char *find_field(struct cursor cursor, const char *key, char ret[static FIELD_MAX])
{
    const struct cursor_head map = cursor_next(&cursor);
    bool is_wanted = false;

    ret[0] = '\0';
    for (uint64_t i = 0; map.kind == CURSOR_MAP && i < 2 * map.number && !cursor.failed; i++) {
        const struct cursor_head head = cursor_next(&cursor);
        const size_t length = head.kind == CURSOR_STRING ? (size_t)head.number : 0;
        const uint8_t *text = cursor_consume(&cursor, length);

        if (is_wanted && text != NULL && length < FIELD_MAX) {
            memcpy(ret, text, length);
            ret[length] = '\0';
        }
        is_wanted =
            i % 2 == 0 && text != NULL && length == strlen(key) && memcmp(text, key, length) == 0;
    }
    return ret;
}

static void read_holder(struct recall *recall, struct cursor event)
{
    const char *self = recall->conf->nodes[recall->self].name;
    char text[FIELD_MAX];
    const int vip = conf_vip_index(recall->conf, find_field(event, "vip", text));

    if (vip < 0 || text[0] == '\0')
        return;
    recall->in_use |= UINT32_C(1) << vip;
    if (strcmp(find_field(event, "from", text), self) == 0 || recall->held[vip] == UINT32_MAX)
        recall->held[vip] = recall->count; /* a reload that removes a VIP records no move */
    if (strcmp(find_field(event, "to", text), self) == 0)
        recall->held[vip] = UINT32_MAX; /* until the run ended */
}

static void read_verdict(struct recall *recall, struct cursor event)
{
    char text[FIELD_MAX];
    char time[FIELD_MAX];
    const int vip = conf_vip_index(recall->conf, find_field(event, "vip", text));

    if (vip < 0 || text[0] == '\0')
        return;
    if (strcmp(find_field(event, "to", text), "unused") == 0)
        recall->in_use &= ~(UINT32_C(1) << vip);
    if (strcmp(text, "down") == 0)
        (void)snprintf(recall->outages[vip], RECALL_OUTAGE_TEXT, "down since %.19sZ: %.190s",
                       find_field(event, "time", time), find_field(event, "reason", text));
    else
        recall->outages[vip][0] = '\0';
    recall->was_running = true; /* the start itself may have been overwritten */
}

static void read_daemon(struct recall *recall, struct cursor event)
{
    char text[FIELD_MAX];

    recall->was_running = strcmp(find_field(event, "to", text), "stopped") != 0;
    for (unsigned vip = 0; vip < VIPS_MAX && strcmp(text, "started") == 0; vip++)
        recall->held[vip] = recall->held[vip] == UINT32_MAX ? recall->count : recall->held[vip];
}

void recall_read(struct recall *recall, const char *event, size_t length)
{
    const struct cursor cursor = cursor_of((const uint8_t *)event, length);
    char text[FIELD_MAX];

    recall->count++;
    recall->unsent = conf_vips(recall->conf);
    if (strcmp(find_field(cursor, "kind", text), "holder") == 0)
        read_holder(recall, cursor);
    else if (strcmp(text, "verdict") == 0)
        read_verdict(recall, cursor);
    else if (strcmp(text, "daemon") == 0)
        read_daemon(recall, cursor);
}

bool recall_has_crash(struct recall *recall)
{
    const bool has_crash = recall->was_running && recall->reported == recall->count;

    if (recall->reported != UINT32_MAX)
        recall->reported = has_crash ? UINT32_MAX : recall->count;
    return has_crash;
}

bool recall_next(struct recall *recall, struct event *ret)
{
    /* This runs in every loop iteration, so it usually leaves the configuration unread. */
    if (recall->unsent == 0 || (recall->unsent &= conf_vips(recall->conf)) == 0)
        return false;
    const uint8_t vip = (uint8_t)__builtin_ctzll(recall->unsent);

    recall->unsent &= recall->unsent - 1;
    *ret = (struct event){.type = EVENT_RECALL, .recall = {.vip = vip, .held = recall->held[vip]}};
    return true;
}
