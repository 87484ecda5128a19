// SPDX-License-Identifier: MIT
/* The actions of every scenario. Users' rehearsals rely on their names and meanings. */
#include <string.h>

#include "cluster_private.h"
#include "scenario.h"

static void report_condition(struct scenario *scenario, uint8_t node)
{
    cluster_condition(scenario->cluster, node, !scenario->is_unhealthy[node],
                      scenario->is_drained[node]);
}

void scenario_start(struct scenario *scenario, uint8_t node)
{
    if (cluster_is_alive(scenario->cluster, node)) {
        return;
    }
    scenario->is_unhealthy[node] = false;
    cluster_start(scenario->cluster, node);
    if (scenario->cluster->config.is_checked || scenario->is_drained[node]) {
        report_condition(scenario, node);
    }
}

static void run_kill(struct scenario *scenario, const struct scenario_step *step)
{
    if (cluster_is_alive(scenario->cluster, scenario_node(step, 0))) {
        cluster_crash(scenario->cluster, scenario_node(step, 0));
    }
}

static void run_crash(struct scenario *scenario, const struct scenario_step *step)
{
    if (cluster_is_alive(scenario->cluster, scenario_node(step, 0))) {
        cluster_end_engine(scenario->cluster, scenario_node(step, 0));
    }
}

static void run_start(struct scenario *scenario, const struct scenario_step *step)
{
    scenario_start(scenario, scenario_node(step, 0));
}

static void run_stop(struct scenario *scenario, const struct scenario_step *step)
{
    cluster_stop(scenario->cluster, scenario_node(step, 0));
}

static void run_stall(struct scenario *scenario, const struct scenario_step *step)
{
    cluster_stall(scenario->cluster, scenario_node(step, 0), step->values[1]);
}

static void run_freeze(struct scenario *scenario, const struct scenario_step *step)
{
    cluster_freeze(scenario->cluster, scenario_node(step, 0), step->values[1]);
}

static void set_cut(struct scenario *scenario, const struct scenario_step *step, bool cut)
{
    const bool is_one_way = step->count == 3;
    const uint8_t from = scenario_node(step, 0);
    const uint8_t to = scenario_node(step, step->count - 1);
    cluster_cut(scenario->cluster, from, to, cut);
    if (!is_one_way) {
        cluster_cut(scenario->cluster, to, from, cut);
    }
}

static void run_cut(struct scenario *scenario, const struct scenario_step *step)
{
    set_cut(scenario, step, true);
}

static void run_heal_all(struct scenario *scenario, const struct scenario_step *)
{
    for (uint8_t a = 0; a < scenario->node_count; a++) {
        for (uint8_t b = 0; b < scenario->node_count; b++) {
            cluster_cut(scenario->cluster, a, b, false);
        }
    }
    cluster_loss(scenario->cluster, 0);
}

static void run_heal(struct scenario *scenario, const struct scenario_step *step)
{
    set_cut(scenario, step, false);
}

static void run_loss(struct scenario *scenario, const struct scenario_step *step)
{
    cluster_loss(scenario->cluster, (unsigned)step->values[0]);
}

static void run_link(struct scenario *scenario, const struct scenario_step *step)
{
    cluster_link(scenario->cluster, scenario_node(step, 0), strcmp(step->words[1], "up") == 0);
}

static void run_unhealthy(struct scenario *scenario, const struct scenario_step *step)
{
    scenario->is_unhealthy[scenario_node(step, 0)] = true;
    report_condition(scenario, scenario_node(step, 0));
}

static void run_healthy(struct scenario *scenario, const struct scenario_step *step)
{
    scenario->is_unhealthy[scenario_node(step, 0)] = false;
    report_condition(scenario, scenario_node(step, 0));
}

static void run_drain(struct scenario *scenario, const struct scenario_step *step)
{
    scenario->is_drained[scenario_node(step, 0)] = true;
    report_condition(scenario, scenario_node(step, 0));
}

static void run_undrain(struct scenario *scenario, const struct scenario_step *step)
{
    scenario->is_drained[scenario_node(step, 0)] = false;
    report_condition(scenario, scenario_node(step, 0));
}

const struct scenario_action scenario_actions[] = {
    {"kill NODE...", run_kill},
    {"crash NODE...", run_crash},
    {"start NODE...", run_start},
    {"stop NODE...", run_stop},
    {"stall NODE TIME", run_stall},
    {"freeze NODE TIME", run_freeze},
    {"cut NODE NODE", run_cut},
    {"cut NODE > NODE", run_cut},
    {"heal", run_heal_all},
    {"heal NODE NODE", run_heal},
    {"heal NODE > NODE", run_heal},
    {"loss PERCENT", run_loss},
    {"link NODE down", run_link},
    {"link NODE up", run_link},
    {"unhealthy NODE...", run_unhealthy},
    {"healthy NODE...", run_healthy},
    {"drain NODE...", run_drain},
    {"undrain NODE...", run_undrain},
    {nullptr, nullptr},
};
