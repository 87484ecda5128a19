// SPDX-License-Identifier: MIT
/*
 * scenario: the language that says what happens to a simulated cluster. Each step has the form
 * "at TIME ACTION". vipgossip-sim(8) describes the actions; the golden traces add some.
 */
#pragma once

#include <stdint.h>

#include "cluster.h"

#define SCENARIO_WORDS_MAX NODES_MAX

struct scenario {
    struct cluster *cluster; /* needed to run a step, but not to parse one */
    uint8_t node_count;
    const char *node_names[NODES_MAX];
    const struct scenario_action *more_actions; /* optional */
    void *arg;                                  /* for those actions */
    uint64_t parsed_until_ns;
    bool is_unhealthy[NODES_MAX];
    bool is_drained[NODES_MAX];
    char error[512]; /* why parsing failed */
};

struct scenario_step {
    uint64_t at_ns;
    const struct scenario_action *action;
    const char *verb;
    unsigned count;
    const char *words[SCENARIO_WORDS_MAX]; /* after the verb */
    uint64_t values[SCENARIO_WORDS_MAX];   /* of each: a node's index, nanoseconds or a number */
};

/*
 * A form is a verb and its arguments: NODE, TIME, NUMBER, PERCENT, a literal word, or TEXT for the
 * rest of the step. A sole argument may end in "...", and `run` is then called once for each word.
 * A table of actions ends with an empty row.
 */
struct scenario_action {
    const char *form;
    void (*run)(struct scenario *scenario, const struct scenario_step *step);
};

/* Parses "at TIME ACTION". The step's words point into `text`. On failure, sets `error`. */
bool scenario_parse_step(struct scenario *scenario, char *text, struct scenario_step *ret);

/* Likewise parses an action of that table alone, without a time. */
bool scenario_parse_action(struct scenario *scenario, const struct scenario_action *table,
                           char *text, struct scenario_step *ret);

/* Carries out the action now. The caller runs the cluster until the step's time. */
void scenario_run(struct scenario *scenario, const struct scenario_step *step);

/* Starts a node unless it runs. It starts healthy, but a drain survives the restart. */
void scenario_start(struct scenario *scenario, uint8_t node);

/* Returns the node that the step's argument at `index` names. */
uint8_t scenario_node(const struct scenario_step *step, unsigned index);

/* The actions of vipgossip-sim(8). */
extern const struct scenario_action scenario_actions[];
