// SPDX-License-Identifier: MIT
#include "history/earlier_runs.h"

#include <stdio.h>
#include <string.h>

#include "common/cursor.h"
#include "common/span.h"
#include "conf/query.h"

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

        if (is_wanted && text != nullptr && length < FIELD_MAX) {
            memcpy(ret, text, length);
            ret[length] = '\0';
        }
        is_wanted = i % 2 == 0 && text != nullptr && length == strlen(key) &&
                    memcmp(text, key, length) == 0;
    }
    return ret;
}

/* A node that has booted is returning, whatever it was before. */
void earlier_runs_set_time(struct earlier_runs *runs, int64_t wall_ms, uint64_t since_boot_ns)
{
    const uint64_t span_ms = span_min(ROLE_OVERLAP_NS, since_boot_ns) / NS_PER_MS;

    runs->recent = clock_utc_text(wall_ms - (int64_t)span_ms);
    runs->started = clock_utc_text(wall_ms);
}

/* A clock that is behind, as after a boot, puts old events into the future. */
static bool is_lately(const struct earlier_runs *runs, struct cursor event)
{
    char time[FIELD_MAX];

    return strcmp(find_field(event, "time", time), runs->recent.text) >= 0 &&
           strcmp(time, runs->started.text) <= 0;
}

/* A holder that has just lost its role is an old primary, not a replica. */
static void read_state(struct earlier_runs *runs, struct cursor event, int vip)
{
    char text[FIELD_MAX];

    if (strcmp(find_field(event, "from", text), "holding") != 0 || !is_lately(runs, event))
        return;
    EACH_BIT (check, runs->failing_checks)
        if ((conf_check_vips(runs->conf, &runs->conf->checks[check]) >> vip & 1) != 0)
            runs->failed_as_holder |= UINT32_C(1) << check;
}

static void read_holder(struct earlier_runs *runs, struct cursor event, int vip)
{
    const char *self = runs->conf->nodes[runs->self].name;
    char text[FIELD_MAX];

    runs->in_use |= UINT32_C(1) << vip;
    if (strcmp(find_field(event, "from", text), self) == 0 || runs->held[vip] == UINT32_MAX)
        runs->held[vip] = runs->count; /* a reload that removes a VIP records no move */
    if (strcmp(find_field(event, "to", text), self) == 0) {
        runs->held[vip] = UINT32_MAX; /* until the run ended */
        runs->second_primary &= ~(UINT32_C(1) << vip);
    }
}

static void read_second_primary(struct earlier_runs *runs, struct cursor event, int vip)
{
    const char *self = runs->conf->nodes[runs->self].name;
    char text[FIELD_MAX];

    if (strcmp(find_field(event, "to", text), self) == 0)
        runs->second_primary |= UINT32_C(1) << vip;
    else if (strcmp(find_field(event, "from", text), self) == 0)
        runs->second_primary &= ~(UINT32_C(1) << vip);
}

static void read_verdict(struct earlier_runs *runs, struct cursor event, int vip)
{
    char text[FIELD_MAX];
    char time[FIELD_MAX];

    if (strcmp(find_field(event, "to", text), "unused") == 0)
        runs->in_use &= ~(UINT32_C(1) << vip);
    if (strcmp(text, "down") == 0)
        (void)snprintf(runs->outages[vip], EARLIER_OUTAGE_TEXT,
                       "the outage began at %.19sZ: %.180s", find_field(event, "time", time),
                       find_field(event, "reason", text));
    else
        runs->outages[vip][0] = '\0';
    runs->was_running = true; /* the event of the start may have been overwritten */
}

static void read_daemon(struct earlier_runs *runs, struct cursor event)
{
    char text[FIELD_MAX];

    runs->was_running = strcmp(find_field(event, "to", text), "stopped") != 0;
    if (strcmp(text, "started") == 0)
        runs->passed_checks = runs->failing_checks = 0;
    runs->failed_lately |= is_lately(runs, event) ? runs->failing_checks : 0;
    for (unsigned vip = 0; vip < VIPS_MAX && strcmp(text, "started") == 0; vip++)
        runs->held[vip] = runs->held[vip] == UINT32_MAX ? runs->count : runs->held[vip];
}

static void read_check(struct earlier_runs *runs, struct cursor event)
{
    char text[FIELD_MAX];
    char from[FIELD_MAX];
    const int check = conf_check_index(runs->conf, find_field(event, "check", text));

    if (check < 0)
        return;
    const uint32_t bit = UINT32_C(1) << check;
    const char *before = find_field(event, "from", from);
    const char *after = find_field(event, "to", text);
    const bool fails = strcmp(after, "failed") == 0;

    /* The event of the first pass may have been overwritten. */
    if (strcmp(after, "ok") == 0 || strcmp(before, "ok") == 0)
        runs->passed_checks |= bit;
    runs->failing_checks = fails ? runs->failing_checks | bit : runs->failing_checks & ~bit;
    if (strcmp(before, "failed") == 0 && is_lately(runs, event))
        runs->failed_lately |= bit;
}

void earlier_runs_read(struct earlier_runs *runs, const char *event, size_t length)
{
    const struct cursor cursor = cursor_of((const uint8_t *)event, length);
    char text[FIELD_MAX];
    const int vip = conf_vip_index(runs->conf, find_field(cursor, "vip", text));
    const bool has_vip = vip >= 0 && text[0] != '\0';

    runs->count++;
    runs->unsent = conf_vips(runs->conf);
    if (strcmp(find_field(cursor, "kind", text), "holder") == 0 && has_vip)
        read_holder(runs, cursor, vip);
    else if (strcmp(text, "state") == 0 && has_vip)
        read_state(runs, cursor, vip);
    else if (strcmp(text, "verdict") == 0 && has_vip)
        read_verdict(runs, cursor, vip);
    else if (strcmp(text, "second_primary") == 0 && has_vip)
        read_second_primary(runs, cursor, vip);
    else if (strcmp(text, "daemon") == 0)
        read_daemon(runs, cursor);
    else if (strcmp(text, "check") == 0)
        read_check(runs, cursor);
}

bool earlier_runs_has_crash(struct earlier_runs *runs)
{
    const bool has_crash = runs->was_running && runs->reported == runs->count;

    if (runs->reported != UINT32_MAX)
        runs->reported = has_crash ? UINT32_MAX : runs->count;
    return has_crash;
}

bool earlier_runs_next(struct earlier_runs *runs, struct event *ret)
{
    /* This runs in every loop iteration, so it usually leaves the configuration unread. */
    if (runs->unsent == 0 || (runs->unsent &= conf_vips(runs->conf)) == 0)
        return false;
    const uint8_t vip = (uint8_t)__builtin_ctzll(runs->unsent);

    runs->unsent &= runs->unsent - 1;
    *ret =
        (struct event){.type = EVENT_RECALL,
                       .recall = {.vip = vip,
                                  .held = runs->held[vip],
                                  .was_second = (runs->second_primary >> vip & 1) != 0,
                                  .failed_checks = runs->failed_lately & ~runs->failed_as_holder}};
    return true;
}
