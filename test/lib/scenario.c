// SPDX-License-Identifier: MIT
/* scenario: parses a step by matching its words with the forms of the actions. */
#include "scenario.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define BLANKS " \t\n"

static void append_error(struct scenario *scenario, const char *before, const char *text)
{
    const size_t used = strlen(scenario->error);
    (void)snprintf(scenario->error + used, sizeof scenario->error - used, "%s%s", before, text);
}

static bool refuse(struct scenario *scenario, const char *why)
{
    (void)snprintf(scenario->error, sizeof scenario->error, "%s", why);
    return false;
}

/* Parses "5s", "200ms" or "1m" into nanoseconds. Returns false on error. */
static bool parse_span(const char *text, uint64_t *ret_ns)
{
    static const struct {
        const char *unit;
        uint64_t ns;
    } units[] = {{"ms", NS_PER_MS}, {"s", NS_PER_S}, {"m", 60 * NS_PER_S}};
    char *end = nullptr;
    if (!isdigit((unsigned char)text[0])) {
        return false;
    }
    unsigned long number = strtoul(text, &end, 10);
    for (size_t i = 0; i < sizeof units / sizeof units[0]; i++) {
        if (strcmp(end, units[i].unit) == 0 && number <= 100000000) {
            *ret_ns = number * units[i].ns;
            return true;
        }
    }
    return false;
}

static bool parse_number(const char *word, uint64_t max, uint64_t *ret)
{
    char *end = nullptr;
    *ret = strtoull(word, &end, 10);
    return isdigit((unsigned char)word[0]) && *end == '\0' && *ret <= max;
}

static bool parse_node(const struct scenario *scenario, const char *word, uint64_t *ret)
{
    for (uint8_t node = 0; node < scenario->node_count; node++) {
        if (strcmp(scenario->node_names[node], word) == 0) {
            *ret = node;
            return true;
        }
    }
    return false;
}

/* Tells whether `word` is the first word of `form`, which may be the rest of a form. */
static bool begins_with(const char *form, const char *word)
{
    const size_t length = strcspn(form, " .");
    return strlen(word) == length && strncmp(form, word, length) == 0;
}

static const char *skip_word(const char *form)
{
    form += strcspn(form, " ");
    return form + strspn(form, " ");
}

static bool repeats(const char *form)
{
    return strstr(form, "...") != nullptr;
}

static bool parse_argument(const struct scenario *scenario, const char *form, const char *word,
                           uint64_t *ret)
{
    if (begins_with(form, "NODE")) {
        return parse_node(scenario, word, ret);
    }
    if (begins_with(form, "TIME")) {
        return parse_span(word, ret);
    }
    if (begins_with(form, "NUMBER")) {
        return parse_number(word, UINT32_MAX, ret);
    }
    if (begins_with(form, "PERCENT")) {
        return parse_number(word, 100, ret);
    }
    return begins_with(form, word);
}

/* Sets the step's values if its words fit the form. Two NODEs of a form must differ. */
static bool match(const struct scenario *scenario, const char *form, struct scenario_step *step)
{
    uint64_t previous_node = NODE_NONE;
    form = skip_word(form);
    for (unsigned i = 0; i < step->count && !begins_with(form, "TEXT"); i++) {
        if (!parse_argument(scenario, form, step->words[i], &step->values[i])) {
            return false;
        }
        if (repeats(form)) {
            continue;
        }
        if (begins_with(form, "NODE")) {
            if (step->values[i] == previous_node) {
                return false;
            }
            previous_node = step->values[i];
        }
        form = skip_word(form);
    }
    return repeats(form) ? step->count > 0 : *form == '\0' || begins_with(form, "TEXT");
}

/* Sets the step's action. Adds the verb's forms that do not fit to `error`. */
static bool find_action(struct scenario *scenario, const struct scenario_action *table,
                        struct scenario_step *step)
{
    for (const struct scenario_action *row = table; row != nullptr && row->form != nullptr; row++) {
        if (!begins_with(row->form, step->verb)) {
            continue;
        }
        if (match(scenario, row->form, step)) {
            step->action = row;
            return true;
        }
        append_error(scenario, scenario->error[0] == '\0' ? "expected " : ", ", row->form);
    }
    return false;
}

/* Completes the error that find_action() has begun. */
static bool refuse_action(struct scenario *scenario)
{
    if (scenario->error[0] == '\0') {
        return refuse(scenario, "unknown action");
    }
    append_error(scenario, "; ", "the nodes are");
    for (uint8_t node = 0; node < scenario->node_count; node++) {
        append_error(scenario, " ", scenario->node_names[node]);
    }
    return false;
}

/* Splits an action into its verb and words, and clears `error`. */
static bool split(struct scenario *scenario, char *text, struct scenario_step *step)
{
    char *rest = nullptr;
    scenario->error[0] = '\0';
    step->verb = strtok_r(text, BLANKS, &rest);
    if (step->verb == nullptr) {
        return refuse(scenario, "unknown action");
    }
    for (const char *word; (word = strtok_r(nullptr, BLANKS, &rest)) != nullptr;) {
        if (step->count == SCENARIO_WORDS_MAX) {
            return refuse(scenario, "too many words");
        }
        step->words[step->count++] = word;
    }
    return true;
}

/* Ends the first word of `*text`, returns it, and advances `*text`. Returns "" at the end. */
static const char *cut_word(char **text)
{
    char *word = *text + strspn(*text, BLANKS);
    char *end = word + strcspn(word, BLANKS);
    *text = *end == '\0' ? end : end + 1;
    *end = '\0';
    return word;
}

bool scenario_parse_action(struct scenario *scenario, const struct scenario_action *table,
                           char *text, struct scenario_step *ret)
{
    *ret = (struct scenario_step){};
    if (!split(scenario, text, ret)) {
        return false;
    }
    return find_action(scenario, table, ret) || refuse_action(scenario);
}

bool scenario_parse_step(struct scenario *scenario, char *text, struct scenario_step *ret)
{
    *ret = (struct scenario_step){};
    if (strcmp(cut_word(&text), "at") != 0 || !parse_span(cut_word(&text), &ret->at_ns)) {
        return refuse(scenario, "the step does not begin with \"at TIME\"");
    }
    if (ret->at_ns < scenario->parsed_until_ns) {
        return refuse(scenario, "the step is earlier than the previous one");
    }
    scenario->parsed_until_ns = ret->at_ns;
    if (!split(scenario, text, ret)) {
        return false;
    }
    return find_action(scenario, scenario_actions, ret) ||
           find_action(scenario, scenario->more_actions, ret) || refuse_action(scenario);
}

void scenario_run(struct scenario *scenario, const struct scenario_step *step)
{
    if (!repeats(step->action->form)) {
        step->action->run(scenario, step);
        return;
    }
    for (unsigned i = 0; i < step->count; i++) {
        const struct scenario_step one = {
            .count = 1, .words = {step->words[i]}, .values = {step->values[i]}};
        step->action->run(scenario, &one);
    }
}

uint8_t scenario_node(const struct scenario_step *step, unsigned index)
{
    return (uint8_t)step->values[index];
}
