// SPDX-License-Identifier: MIT
/*
 * trace: runs one story and compares the result with the expected trace. A story consists of
 * settings, the steps of a scenario (scenario.h), a line of four dashes, and the trace, to the
 * microsecond. `trace --write FILE...` regenerates the trace; review the difference before
 * committing it.
 */
#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "cluster_files.h"
#include "common/bits.h"
#include "scenario.h"

#define LETTERS 26
#define DASHES  "----\n"

struct story {
    struct cluster_config config;
    struct scenario scenario;
    char names[LETTERS][2];
    const char *file;
    unsigned line;
};

static void fail(const struct story *story, const char *what)
{
    fprintf(stderr, "%s:%u: %s\n", story->file, story->line, what);
    exit(2);
}

static struct cluster_config *config_of(const struct scenario *scenario)
{
    struct story *story = scenario->arg;
    return &story->config;
}

/* Adds a node with that priority. Nodes are named A, B and so on. */
static void set_node(struct scenario *scenario, const struct scenario_step *step)
{
    struct story *story = scenario->arg;
    const uint8_t node = scenario->node_count;
    if (node == LETTERS) {
        fail(story, "too many nodes");
    }
    story->names[node][0] = (char)('A' + node);
    scenario->node_names[node] = story->names[node];
    story->config.priority[node] = (uint8_t)step->values[0];
    story->config.node_count = ++scenario->node_count;
}

static void set_vips(struct scenario *scenario, const struct scenario_step *step)
{
    config_of(scenario)->vip_count = (uint8_t)step->values[0];
}

static void set_interval(struct scenario *scenario, const struct scenario_step *step)
{
    config_of(scenario)->interval_ns = step->values[0];
}

static void set_no_preempt(struct scenario *scenario, const struct scenario_step *)
{
    config_of(scenario)->preempt = false;
}

static void set_preempt_delay(struct scenario *scenario, const struct scenario_step *step)
{
    config_of(scenario)->preempt_delay_ns = step->values[0];
}

static void set_quorum(struct scenario *scenario, const struct scenario_step *)
{
    config_of(scenario)->mode = VIP_QUORUM;
}

static void set_lease(struct scenario *scenario, const struct scenario_step *step)
{
    config_of(scenario)->lease_ns = step->values[0];
}

static void set_witness(struct scenario *scenario, const struct scenario_step *step)
{
    config_of(scenario)->witnesses |= UINT64_C(1) << scenario_node(step, 0);
}

static void set_seed(struct scenario *scenario, const struct scenario_step *step)
{
    config_of(scenario)->seed = step->values[0];
}

/* Gives each node one general check, which `unhealthy` and `healthy` control. */
static void set_checked(struct scenario *scenario, const struct scenario_step *)
{
    config_of(scenario)->is_checked = true;
}

/* Gives each node a Docker check, which cluster_swarm() controls. */
static void configure_docker(void *, uint8_t, struct core_config *ret)
{
    ret->check_count = 1;
    ret->first_result_ns = 10 * NS_PER_S;
    ret->checks[0] = (struct core_check){.rise = 1, .fall = 1, .is_general = true};
}

static void set_docker(struct scenario *scenario, const struct scenario_step *)
{
    config_of(scenario)->configure = configure_docker;
}

static void set_members(struct scenario *scenario, const struct scenario_step *)
{
    config_of(scenario)->trace_members = true;
}

static const struct scenario_action settings[] = {
    {"nodes NUMBER...", set_node},
    {"vips NUMBER", set_vips},
    {"interval TIME", set_interval},
    {"preempt off", set_no_preempt},
    {"preempt_delay TIME", set_preempt_delay},
    {"mode quorum", set_quorum},
    {"lease TIME", set_lease},
    {"witness NODE...", set_witness},
    {"seed NUMBER", set_seed},
    {"checked", set_checked},
    {"docker", set_docker},
    {"members on", set_members},
    {nullptr, nullptr},
};

/* The daemon and its addresses are gone without a word, but its host remembers its votes. */
static void run_vanish(struct scenario *scenario, const struct scenario_step *step)
{
    cluster_kill(scenario->cluster, scenario_node(step, 0));
}

/* Each datagram takes exactly so long, so that a story can be read in round trips. */
static void run_delay(struct scenario *scenario, const struct scenario_step *step)
{
    cluster_set_conditions(scenario->cluster,
                           &(struct cluster_conditions){.delay_ns = step->values[0]});
}

/* The kernel refuses addresses with that errno, or with 0 accepts them again. */
static void run_refuse(struct scenario *scenario, const struct scenario_step *step)
{
    cluster_refuse(scenario->cluster, scenario_node(step, 0), (int)step->values[1]);
}

static void run_delete(struct scenario *scenario, const struct scenario_step *step)
{
    cluster_delete_address(scenario->cluster, scenario_node(step, 0), 0);
}

static void run_link_of_vip(struct scenario *scenario, const struct scenario_step *step)
{
    cluster_link_vip(scenario->cluster, scenario_node(step, 0), (uint8_t)step->values[2],
                     strcmp(step->words[1], "up") == 0);
}

/* Sets a priority, which takes effect at the node's next start or reload. */
static void run_priority(struct scenario *scenario, const struct scenario_step *step)
{
    cluster_set_priority(scenario->cluster, scenario_node(step, 0), (uint8_t)step->values[1]);
}

static void run_reload(struct scenario *scenario, const struct scenario_step *step)
{
    cluster_reload(scenario->cluster, scenario_node(step, 0));
}

static uint64_t key_of_node(uint8_t node)
{
    return (node + UINT64_C(1)) << 2;
}

static void report_swarm(struct scenario *scenario, uint8_t node, const struct swarm_report *report)
{
    cluster_swarm(scenario->cluster, node, report);
    cluster_check(scenario->cluster, node, true);
}

static void run_no_swarm(struct scenario *scenario, const struct scenario_step *step)
{
    report_swarm(scenario, scenario_node(step, 0), &(struct swarm_report){});
}

static void run_worker(struct scenario *scenario, const struct scenario_step *step)
{
    const uint8_t node = scenario_node(step, 0);
    report_swarm(scenario, node, &(struct swarm_report){.own_key = key_of_node(node)});
}

/* swarm A 100 B=drain C=pause: A is a manager at log index 100. List nodes alphabetically. */
static void run_manager(struct scenario *scenario, const struct scenario_step *step)
{
    struct swarm_report report = {.own_key = key_of_node(scenario_node(step, 0)),
                                  .is_current = true,
                                  .index = (uint32_t)step->values[1]};
    for (unsigned i = 2; i < step->count; i++) {
        const uint8_t node = (uint8_t)(step->words[i][0] - 'A');
        const bool is_drained = strcmp(step->words[i] + 1, "=drain") == 0;
        if (node >= scenario->node_count ||
            (!is_drained && strcmp(step->words[i] + 1, "=pause") != 0)) {
            fail(scenario->arg, "expected NODE=drain or NODE=pause");
        }
        report.exceptions[report.count++] =
            key_of_node(node) | (is_drained ? AVAILABILITY_DRAINED : AVAILABILITY_PAUSED);
    }
    report_swarm(scenario, scenario_node(step, 0), &report);
}

static void run_foreign(struct scenario *scenario, const struct scenario_step *step)
{
    cluster_foreign_answer(scenario->cluster, strcmp(step->words[0], "answers") == 0);
}

/* A foreign host whose MAC address ends in that number announces the first VIP to the node. */
static void run_foreign_frame(struct scenario *scenario, const struct scenario_step *step)
{
    cluster_foreign_frame(scenario->cluster, scenario_node(step, 1), 0, (uint8_t)step->values[0]);
}

/* The network drops frames that announce or answer for a VIP. */
static void run_swallow(struct scenario *scenario, const struct scenario_step *step)
{
    cluster_swallow(scenario->cluster, strcmp(step->words[0], "on") == 0);
}

static void run_replay(struct scenario *scenario, const struct scenario_step *step)
{
    cluster_replay(scenario->cluster, scenario_node(step, 0), scenario_node(step, 1));
}

static void run_unreachable(struct scenario *scenario, const struct scenario_step *step)
{
    cluster_unreachable(scenario->cluster, scenario_node(step, 0), scenario_node(step, 1));
}

static void run_mark(struct scenario *scenario, const struct scenario_step *)
{
    cluster_mark(scenario->cluster);
}

static void run_say(struct scenario *scenario, const struct scenario_step *step)
{
    fprintf(config_of(scenario)->trace, "#");
    for (unsigned i = 0; i < step->count; i++) {
        fprintf(config_of(scenario)->trace, " %s", step->words[i]);
    }
    fprintf(config_of(scenario)->trace, "\n");
}

static void print_nodes(const struct scenario *scenario, uint64_t nodes)
{
    EACH_BIT (node, nodes) {
        fprintf(config_of(scenario)->trace, " %s", scenario->node_names[node]);
    }
}

/* Prints which nodes have verified the first VIP's holder, as the node sees it. */
static void run_verified(struct scenario *scenario, const struct scenario_step *step)
{
    struct vip_view view;
    cluster_view_vip(scenario->cluster, scenario_node(step, 0), 0, &view);
    fprintf(config_of(scenario)->trace, "= %s sees it verified by", step->words[0]);
    print_nodes(scenario, view.verified);
    fprintf(config_of(scenario)->trace, ", unverified by");
    print_nodes(scenario, view.unverified);
    fprintf(config_of(scenario)->trace, "\n");
}

static void run_holders(struct scenario *scenario, const struct scenario_step *)
{
    for (uint8_t vip = 0; vip < config_of(scenario)->vip_count; vip++) {
        fprintf(config_of(scenario)->trace, "= vip%u:", vip);
        print_nodes(scenario, cluster_holders(scenario->cluster, vip));
        fprintf(config_of(scenario)->trace, "\n");
    }
}

static void run_dual(struct scenario *scenario, const struct scenario_step *)
{
    fprintf(config_of(scenario)->trace, "= two holders for %.3f ms\n",
            (double)cluster_dual_ns(scenario->cluster) / 1e6);
}

static void run_gap(struct scenario *scenario, const struct scenario_step *)
{
    fprintf(config_of(scenario)->trace, "= no holder for %.3f ms at most\n",
            (double)cluster_gap_ns(scenario->cluster, 0) / 1e6);
}

static void run_announcements(struct scenario *scenario, const struct scenario_step *step)
{
    fprintf(config_of(scenario)->trace, "= %s announced %llu times\n", step->words[0],
            (unsigned long long)cluster_announcements(scenario->cluster, scenario_node(step, 0)));
}

/* The faults and observations that only stories have. */
static const struct scenario_action actions[] = {
    {"vanish NODE...", run_vanish},
    {"delay TIME", run_delay},
    {"refuse NODE NUMBER", run_refuse},
    {"delete NODE", run_delete},
    {"link NODE down NUMBER", run_link_of_vip},
    {"link NODE up NUMBER", run_link_of_vip},
    {"priority NODE NUMBER", run_priority},
    {"reload NODE...", run_reload},
    {"swarm NODE none", run_no_swarm},
    {"swarm NODE worker", run_worker},
    {"swarm NODE NUMBER TEXT", run_manager},
    {"foreign answers", run_foreign},
    {"foreign silent", run_foreign},
    {"foreign NUMBER NODE", run_foreign_frame},
    {"swallow on", run_swallow},
    {"swallow off", run_swallow},
    {"replay NODE NODE", run_replay},
    {"unreachable NODE NODE", run_unreachable},
    {"mark", run_mark},
    {"say TEXT", run_say},
    {"verified NODE", run_verified},
    {"holders", run_holders},
    {"dual", run_dual},
    {"gap", run_gap},
    {"announcements NODE", run_announcements},
    {nullptr, nullptr},
};

static void run_line(struct story *story, char *line)
{
    struct scenario *scenario = &story->scenario;
    struct scenario_step step;
    if (line[0] == '\0' || line[0] == '#') {
        return;
    }
    if (scenario->cluster == nullptr && strncmp(line, "at ", 3) == 0) {
        scenario->cluster = cluster_new(&story->config);
    }
    if (scenario->cluster == nullptr) {
        if (!scenario_parse_action(scenario, settings, line, &step)) {
            fail(story, scenario->error);
        }
    } else {
        if (!scenario_parse_step(scenario, line, &step)) {
            fail(story, scenario->error);
        }
        if (step.at_ns > cluster_now(scenario->cluster)) {
            cluster_run(scenario->cluster, step.at_ns - cluster_now(scenario->cluster));
        }
    }
    scenario_run(scenario, &step);
}

static char *read_file(const char *path)
{
    FILE *file = fopen(path, "r");
    if (file == nullptr) {
        perror(path);
        exit(2);
    }
    char *text = nullptr;
    size_t size = 0;
    FILE *copy = open_memstream(&text, &size);
    assert(copy != nullptr);
    char buffer[4096];
    for (size_t n; (n = fread(buffer, 1, sizeof buffer, file)) > 0;) {
        fwrite(buffer, 1, n, copy);
    }
    fclose(copy);
    fclose(file);
    return text;
}

/* Runs a story's commands, and returns its trace. The caller frees it. */
static char *run_story(const char *path, const char *commands_text)
{
    char *trace = nullptr;
    size_t size = 0;
    struct story story = {.file = path,
                          .scenario = {.more_actions = actions, .arg = &story},
                          .config = {.vip_count = 1,
                                     .interval_ns = 100 * NS_PER_MS,
                                     .preempt = true,
                                     .fail_open = true,
                                     .seed = 1}};
    story.config.trace = open_memstream(&trace, &size);
    assert(story.config.trace != nullptr);
    char *text = strdup(commands_text);
    assert(text != nullptr);
    for (char *line = text; line != nullptr && *line != '\0';) {
        char *end = strchr(line, '\n');
        if (end != nullptr) {
            *end++ = '\0';
        }
        story.line++;
        run_line(&story, line);
        line = end;
    }
    free(text);
    fclose(story.config.trace);
    if (story.scenario.cluster != nullptr) {
        cluster_free(story.scenario.cluster);
    }
    return trace;
}

static int check_story(const char *path, bool write)
{
    char *text = read_file(path);
    char *dashes = strstr(text, DASHES);
    if (dashes == nullptr) {
        fprintf(stderr, "%s: no line of four dashes\n", path);
        return 2;
    }
    char *expected = strdup(dashes + strlen(DASHES));
    assert(expected != nullptr);
    *dashes = '\0';
    char *trace = run_story(path, text);
    int result = 0;
    if (write) {
        FILE *file = fopen(path, "w");
        assert(file != nullptr);
        fprintf(file, "%s%s%s", text, DASHES, trace);
        fclose(file);
    } else if (strcmp(trace, expected) != 0) {
        printf("%s: the story went another way.\n--- expected\n%s--- happened\n%s", path, expected,
               trace);
        result = 1;
    }
    free(trace);
    free(expected);
    free(text);
    return result;
}

int main(int argc, char **argv)
{
    bool write = argc > 1 && strcmp(argv[1], "--write") == 0;
    int result = argc > (write ? 2 : 1) ? 0 : 2;
    for (int i = write ? 2 : 1; i < argc; i++) {
        int story = check_story(argv[i], write);
        result = story > result ? story : result;
    }
    return result;
}
