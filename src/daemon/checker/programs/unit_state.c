// SPDX-License-Identifier: MIT
#include "programs/unit_state.h"

#include "common/number.h"

#include <stdio.h>
#include <string.h>

/* This many restarts without a steady run in between are a crash loop. */
#define LOOP_RESTARTS 3

struct value {
    char text[32];
};

/* Returns the properties of one unit, or "". An empty line separates those of two units. */
static const char *find_block(const char *output, unsigned index)
{
    for (; index > 0; index--) {
        output = strstr(output, "\n\n");
        if (output == nullptr)
            return "";
        output += 2;
    }
    return output;
}

/* Returns an empty value for a property that the unit lacks. */
static struct value read_property(const char *block, const char *name)
{
    const size_t name_length = strlen(name);
    struct value ret = {""};
    size_t length;

    for (const char *line = block; (length = strcspn(line, "\n")) > 0;) {
        if (strncmp(line, name, name_length) == 0 && line[name_length] == '=')
            (void)snprintf(ret.text, sizeof(ret.text), "%.*s", (int)(length - name_length - 1),
                           line + name_length + 1);
        line += length + (line[length] == '\n' ? 1 : 0);
    }
    return ret;
}

static bool has_value(const char *block, const char *name, const char *value)
{
    return strcmp(read_property(block, name).text, value) == 0;
}

static uint64_t read_number(const char *block, const char *name)
{
    uint64_t ret;

    return number_parse(read_property(block, name).text, UINT32_MAX, &ret) ? ret : 0;
}

static enum unit_condition read_condition(const char *block)
{
    if (has_value(block, "ActiveState", "active"))
        return UNIT_UP;
    /* In the middle of a restart, a unit is inactive while it waits for other units. */
    if (read_number(block, "Job") != 0)
        return UNIT_UNDECIDED;
    if (has_value(block, "ActiveState", "failed"))
        return UNIT_FAILED;
    if (!has_value(block, "ActiveState", "inactive"))
        return UNIT_UNDECIDED;
    /* With RemainAfterExit, a oneshot unit stays active until someone undoes its work. */
    if (has_value(block, "Type", "oneshot") && !has_value(block, "RemainAfterExit", "yes"))
        return UNIT_UP;
    return UNIT_STOPPED;
}

struct unit_state unit_state_read(const char *output, unsigned index)
{
    const char *block = find_block(output, index);

    return (struct unit_state){read_condition(block), read_number(block, "NRestarts")};
}

/* A unit with Restart= may crash for ever without failing, and is active after each restart. */
static enum unit_condition judge_restarts(struct unit_history *history, struct unit_state units)
{
    /* systemd resets the count at a manual start. */
    if (!history->is_polled || units.restarts < history->restarts)
        history->restarts = history->steady_restarts = units.restarts;
    const bool is_steady = units.condition == UNIT_UP && units.restarts == history->restarts;

    history->is_polled = true;
    history->restarts = units.restarts;
    if (is_steady) {
        history->steady_restarts = units.restarts;
        return UNIT_UP;
    }
    return units.restarts - history->steady_restarts >= LOOP_RESTARTS ? UNIT_LOOPING
                                                                      : UNIT_UNDECIDED;
}

enum unit_condition unit_history_judge(struct unit_history *history, struct unit_state units)
{
    const enum unit_condition by_restarts = judge_restarts(history, units);
    const enum unit_condition condition =
        units.condition > by_restarts ? units.condition : by_restarts;
    const bool was_down = history->was_down;

    /* Only the second poll in a row counts, so that a quick stop and start raise no alarm. */
    history->was_down = condition > UNIT_UNDECIDED;
    return history->was_down && !was_down ? UNIT_UNDECIDED : condition;
}
