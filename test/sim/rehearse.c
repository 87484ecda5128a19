// SPDX-License-Identifier: MIT
#include "rehearse.h"

#include <ctype.h>
#include <errno.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "cluster.h"
#include "cluster_pools.h"
#include "conf/members.h"
#include "conf/pause.h"
#include "engine/convert.h"
#include "lineup.h"

#define STEPS_MAX 256U
#define WORDS_MAX 8U
#define AFTER_NS  (10 * NS_PER_S) /* how long to run after the last step */
#define SERVICE   1U              /* requests all pool addresses */

struct step {
    uint64_t at_ns;
    const struct verb *verb;
    uint8_t count;
    const char *words[WORDS_MAX]; /* the arguments after the verb */
};

struct rehearsal {
    struct conf conf;
    struct cluster *cluster;
    struct cluster_config config;
    uint64_t healthy;
    uint64_t drained;
    bool trace; /* also print membership changes */
    unsigned step_count;
    struct step steps[STEPS_MAX];
    uint64_t vacant_since_ns[VIPS_MAX];
};

/* A scenario command. `check` validates the arguments before anything runs. */
struct verb {
    const char *name;
    const char *form;
    bool (*check)(const struct rehearsal *rehearsal, const struct step *step);
    void (*run)(struct rehearsal *rehearsal, const struct step *step);
};

static void say(const struct rehearsal *rehearsal, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

static void say(const struct rehearsal *rehearsal, const char *format, ...)
{
    va_list arguments;
    printf("%10.3f s  ", (double)cluster_now(rehearsal->cluster) / 1e9);
    va_start(arguments, format);
    (void)vprintf(format, arguments);
    va_end(arguments);
    printf("\n");
}

static int node_of(const struct rehearsal *rehearsal, const char *word)
{
    return word == NULL ? -1 : conf_node_index(&rehearsal->conf, word);
}

static const char *node_name(const struct rehearsal *rehearsal, uint8_t node)
{
    return rehearsal->conf.nodes[node].name;
}

/* Parses "5s", "200ms" or "1m" into nanoseconds. Returns false on error. */
static bool parse_span(const char *text, uint64_t *ret_ns)
{
    static const struct {
        const char *unit;
        uint64_t ns;
    } units[] = {{"ms", NS_PER_MS}, {"s", NS_PER_S}, {"m", 60 * NS_PER_S}};
    char *end = NULL;
    if (text == NULL || !isdigit((unsigned char)text[0])) {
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

static bool check_nodes(const struct rehearsal *rehearsal, const struct step *step)
{
    for (uint8_t i = 0; i < step->count; i++) {
        if (node_of(rehearsal, step->words[i]) < 0) {
            return false;
        }
    }
    return step->count > 0;
}

static bool check_node_span(const struct rehearsal *rehearsal, const struct step *step)
{
    uint64_t span_ns;
    return step->count == 2 && node_of(rehearsal, step->words[0]) >= 0 &&
           parse_span(step->words[1], &span_ns);
}

static bool is_one_way(const struct step *step)
{
    return step->count == 3 && strcmp(step->words[1], ">") == 0;
}

static bool check_pair(const struct rehearsal *rehearsal, const struct step *step)
{
    if (step->count != 2 && !is_one_way(step)) {
        return false;
    }
    int from = node_of(rehearsal, step->words[0]);
    int to = node_of(rehearsal, step->words[step->count - 1]);
    return from >= 0 && to >= 0 && from != to;
}

static bool check_heal(const struct rehearsal *rehearsal, const struct step *step)
{
    return step->count == 0 || check_pair(rehearsal, step);
}

static bool check_percent(const struct rehearsal *rehearsal, const struct step *step)
{
    (void)rehearsal;
    char *end = NULL;
    return step->count == 1 && isdigit((unsigned char)step->words[0][0]) &&
           strtoul(step->words[0], &end, 10) <= 100 && *end == '\0';
}

static bool check_link(const struct rehearsal *rehearsal, const struct step *step)
{
    return step->count == 2 && node_of(rehearsal, step->words[0]) >= 0 &&
           (strcmp(step->words[1], "up") == 0 || strcmp(step->words[1], "down") == 0);
}

static uint8_t word_node(const struct rehearsal *rehearsal, const struct step *step, uint8_t word)
{
    return (uint8_t)node_of(rehearsal, step->words[word]);
}

static void run_kill(struct rehearsal *rehearsal, const struct step *step)
{
    for (uint8_t i = 0; i < step->count; i++) {
        uint8_t node = word_node(rehearsal, step, i);
        if (cluster_is_alive(rehearsal->cluster, node)) {
            cluster_crash(rehearsal->cluster, node);
        }
    }
}

static void run_crash(struct rehearsal *rehearsal, const struct step *step)
{
    for (uint8_t i = 0; i < step->count; i++) {
        uint8_t node = word_node(rehearsal, step, i);
        if (cluster_is_alive(rehearsal->cluster, node)) {
            cluster_end_engine(rehearsal->cluster, node);
        }
    }
}

static void start(struct rehearsal *rehearsal, uint8_t node)
{
    if (!cluster_is_alive(rehearsal->cluster, node)) {
        rehearsal->healthy |= UINT64_C(1) << node;
        cluster_start(rehearsal->cluster, node);
        bool drained = (rehearsal->drained >> node & 1) != 0; /* survives restarts */
        cluster_condition(rehearsal->cluster, node, true, drained);
    }
}

static void run_start(struct rehearsal *rehearsal, const struct step *step)
{
    for (uint8_t i = 0; i < step->count; i++) {
        start(rehearsal, word_node(rehearsal, step, i));
    }
}

static void run_stop(struct rehearsal *rehearsal, const struct step *step)
{
    for (uint8_t i = 0; i < step->count; i++) {
        cluster_stop(rehearsal->cluster, word_node(rehearsal, step, i));
    }
}

static void run_stall(struct rehearsal *rehearsal, const struct step *step)
{
    uint64_t span_ns = 0;
    (void)parse_span(step->words[1], &span_ns);
    cluster_stall(rehearsal->cluster, word_node(rehearsal, step, 0), span_ns);
}

static void run_freeze(struct rehearsal *rehearsal, const struct step *step)
{
    uint64_t span_ns = 0;
    (void)parse_span(step->words[1], &span_ns);
    cluster_freeze(rehearsal->cluster, word_node(rehearsal, step, 0), span_ns);
}

static void set_cut(struct rehearsal *rehearsal, const struct step *step, bool cut)
{
    uint8_t from = word_node(rehearsal, step, 0);
    uint8_t to = word_node(rehearsal, step, (uint8_t)(step->count - 1));
    cluster_cut(rehearsal->cluster, from, to, cut);
    if (!is_one_way(step)) {
        cluster_cut(rehearsal->cluster, to, from, cut);
    }
}

static void run_cut(struct rehearsal *rehearsal, const struct step *step)
{
    set_cut(rehearsal, step, true);
}

static void run_heal(struct rehearsal *rehearsal, const struct step *step)
{
    if (step->count > 0) {
        set_cut(rehearsal, step, false);
        return;
    }
    for (uint8_t a = 0; a < rehearsal->conf.node_count; a++) {
        for (uint8_t b = 0; b < rehearsal->conf.node_count; b++) {
            cluster_cut(rehearsal->cluster, a, b, false);
        }
    }
    cluster_loss(rehearsal->cluster, 0);
}

static void run_loss(struct rehearsal *rehearsal, const struct step *step)
{
    cluster_loss(rehearsal->cluster, (unsigned)strtoul(step->words[0], NULL, 10));
}

static void run_link(struct rehearsal *rehearsal, const struct step *step)
{
    cluster_link(rehearsal->cluster, word_node(rehearsal, step, 0),
                 strcmp(step->words[1], "up") == 0);
}

static void set_condition(struct rehearsal *rehearsal, const struct step *step, uint64_t *mask,
                          bool value)
{
    for (uint8_t i = 0; i < step->count; i++) {
        uint8_t node = word_node(rehearsal, step, i);
        uint64_t bit = UINT64_C(1) << node;
        *mask = value ? *mask | bit : *mask & ~bit;
        cluster_condition(rehearsal->cluster, node, (rehearsal->healthy & bit) != 0,
                          (rehearsal->drained & bit) != 0);
    }
}

static void run_unhealthy(struct rehearsal *rehearsal, const struct step *step)
{
    set_condition(rehearsal, step, &rehearsal->healthy, false);
}

static void run_healthy(struct rehearsal *rehearsal, const struct step *step)
{
    set_condition(rehearsal, step, &rehearsal->healthy, true);
}

static void run_drain(struct rehearsal *rehearsal, const struct step *step)
{
    set_condition(rehearsal, step, &rehearsal->drained, true);
}

static void run_undrain(struct rehearsal *rehearsal, const struct step *step)
{
    set_condition(rehearsal, step, &rehearsal->drained, false);
}

static const struct verb verbs[] = {
    {"kill", "kill NODE...", check_nodes, run_kill},
    {"crash", "crash NODE...", check_nodes, run_crash},
    {"start", "start NODE...", check_nodes, run_start},
    {"stop", "stop NODE...", check_nodes, run_stop},
    {"stall", "stall NODE TIME", check_node_span, run_stall},
    {"freeze", "freeze NODE TIME", check_node_span, run_freeze},
    {"cut", "cut NODE NODE, cut NODE > NODE", check_pair, run_cut},
    {"heal", "heal, heal NODE NODE, heal NODE > NODE", check_heal, run_heal},
    {"loss", "loss PERCENT", check_percent, run_loss},
    {"link", "link NODE down|up", check_link, run_link},
    {"unhealthy", "unhealthy NODE...", check_nodes, run_unhealthy},
    {"healthy", "healthy NODE...", check_nodes, run_healthy},
    {"drain", "drain NODE...", check_nodes, run_drain},
    {"undrain", "undrain NODE...", check_nodes, run_undrain},
};
#define VERBS (sizeof verbs / sizeof verbs[0])

static int refuse(const char *step, const char *why)
{
    fprintf(stderr,
            "vipgossip-sim: \"%s\": %s\n"
            "Write each step as \"at TIME ACTION\", in time order (200ms, 5s, 1m), separated by "
            "\";\". ACTION is one of:\n",
            step, why);
    for (size_t i = 0; i < VERBS; i++) {
        fprintf(stderr, "  %s\n", verbs[i].form);
    }
    return 2;
}

static int refuse_words(const struct rehearsal *rehearsal, const struct verb *verb,
                        const char *whole)
{
    char why[512];
    int used = snprintf(why, sizeof why, "expected %s; the nodes are", verb->form);
    for (uint8_t node = 0; node < rehearsal->conf.node_count && used < (int)sizeof why; node++) {
        used += snprintf(why + used, sizeof why - (size_t)used, " %s", node_name(rehearsal, node));
    }
    return refuse(whole, why);
}

static const struct verb *find_verb(const char *word)
{
    for (size_t i = 0; word != NULL && i < VERBS; i++) {
        if (strcmp(verbs[i].name, word) == 0) {
            return &verbs[i];
        }
    }
    return NULL;
}

/* Parses one step; its words point into `text`. Returns 0, or the exit code 2. */
static int read_step(struct rehearsal *rehearsal, char *text, const char *whole)
{
    char *rest = NULL;
    char *word = strtok_r(text, " \t\n", &rest);
    if (word == NULL) {
        return 0;
    }
    if (rehearsal->step_count == STEPS_MAX) {
        return refuse(whole, "too many steps; the limit is 256");
    }
    struct step *step = &rehearsal->steps[rehearsal->step_count];
    uint64_t before_ns = rehearsal->step_count == 0 ? 0 : step[-1].at_ns;
    if (strcmp(word, "at") != 0 || !parse_span(strtok_r(NULL, " \t\n", &rest), &step->at_ns)) {
        return refuse(whole, "the step does not begin with \"at TIME\"");
    }
    if (step->at_ns < before_ns) {
        return refuse(whole, "the step is earlier than the previous one");
    }
    step->verb = find_verb(strtok_r(NULL, " \t\n", &rest));
    if (step->verb == NULL) {
        return refuse(whole, "unknown action");
    }
    while ((word = strtok_r(NULL, " \t\n", &rest)) != NULL) {
        if (step->count == WORDS_MAX) {
            return refuse(whole, "too many words");
        }
        step->words[step->count++] = word;
    }
    if (!step->verb->check(rehearsal, step)) {
        return refuse_words(rehearsal, step->verb, whole);
    }
    rehearsal->step_count++;
    return 0;
}

static int read_scenario(struct rehearsal *rehearsal, char *text)
{
    char *rest = NULL;
    for (char *part = strtok_r(text, ";", &rest); part != NULL; part = strtok_r(NULL, ";", &rest)) {
        char whole[160];
        (void)snprintf(whole, sizeof whole, "%s", part + strspn(part, " \t\n"));
        if (read_step(rehearsal, part, whole) != 0) {
            return 2;
        }
    }
    return rehearsal->step_count > 0 ? 0 : refuse("", "the scenario is empty");
}

static void configure(void *arg, uint8_t self, struct core_config *ret)
{
    struct rehearsal *rehearsal = arg;
    convert_to_core(&rehearsal->conf, self, ret);
    ret->check_count = 0; /* cluster_condition() replaces all checks */
}

static const char *name_for_cluster(void *arg, uint8_t node)
{
    struct rehearsal *rehearsal = arg;
    return rehearsal->conf.nodes[node].name;
}

static void watch(void *arg, const struct cluster_news *news)
{
    struct rehearsal *rehearsal = arg;
    const char *name = node_name(rehearsal, news->node);
    const char *vip = rehearsal->conf.vips[news->vip].name;
    if (news->type == NEWS_INSTALLED) {
        uint64_t gap_ns = cluster_now(rehearsal->cluster) - rehearsal->vacant_since_ns[news->vip];
        uint64_t others = cluster_holders(rehearsal->cluster, news->vip);
        bool alone = (others & (others - 1)) == 0;
        struct vip_view view;
        cluster_view_vip(rehearsal->cluster, news->node, news->vip, &view);
        if (alone) {
            say(rehearsal, "%s holds %s: %s (%.1f ms without a holder)", name, vip,
                reason_text(view.reason), (double)gap_ns / 1e6);
        } else {
            say(rehearsal, "%s ALSO holds %s: %s", name, vip, reason_text(view.reason));
        }
    } else if (news->type == NEWS_REMOVED) {
        say(rehearsal, "%s no longer holds %s", name, vip);
        if (cluster_holders(rehearsal->cluster, news->vip) == 0) {
            rehearsal->vacant_since_ns[news->vip] = cluster_now(rehearsal->cluster);
        }
    } else if (news->type == NEWS_CHANGE && rehearsal->trace &&
               news->change->type == CHANGE_MEMBER) {
        say(rehearsal, "%s: node %s %s -> %s: %s", name, node_name(rehearsal, news->change->node),
            member_state_name(news->change->from), member_state_name(news->change->to),
            reason_text(news->change->reason));
    } else if (news->type == NEWS_STOPPED) {
        say(rehearsal, "%s has shut down cleanly", name);
    }
}

static void run_until(struct rehearsal *rehearsal, uint64_t at_ns)
{
    cluster_run(rehearsal->cluster, at_ns - cluster_now(rehearsal->cluster));
}

/* Says what the rehearsal assumes beyond the configuration. */
static void introduce(const struct rehearsal *rehearsal)
{
    const struct conf *conf = &rehearsal->conf;
    if (rehearsal->config.is_open) {
        printf("Simulating an open cluster of %u nodes:", conf->node_count);
        for (uint8_t node = 0; node < conf->node_count; node++) {
            printf(" %s", node_name(rehearsal, node));
        }
        printf("\n");
    }
    for (uint8_t pool = 0; pool < conf->pool_count; pool++) {
        printf("Simulating a healthy container on every node for each address of pool %s\n",
               conf->pools[pool].name);
    }
}

static void start_containers(struct rehearsal *rehearsal, uint8_t node)
{
    EACH_BIT (vip, rehearsal->config.pooled) {
        cluster_set_container(rehearsal->cluster, node, (uint8_t)vip, SERVICE, CONTAINER_HEALTHY);
    }
}

/* Runs past the last step. A long interval or lease makes a failover outlast AFTER_NS, so a VIP
 * without a holder gets ample time for one. */
static void settle(struct rehearsal *rehearsal)
{
    const struct conf *conf = &rehearsal->conf;
    const uint64_t last_ns = cluster_now(rehearsal->cluster) + conf_pause_tolerance_ns(conf);
    run_until(rehearsal, last_ns + AFTER_NS);
    for (uint8_t vip = 0; vip < conf->vip_count; vip++) {
        uint64_t lease_ns = conf->vips[vip].mode == CONF_QUORUM ? conf->vips[vip].lease_ns : 0;
        uint64_t end_ns = last_ns + 10 * conf->interval_ns + 2 * lease_ns;
        if (cluster_holders(rehearsal->cluster, vip) == 0 &&
            cluster_now(rehearsal->cluster) < end_ns) {
            run_until(rehearsal, end_ns);
        }
    }
}

/* All nodes start at once, before the scenario's clock begins. */
static void play(struct rehearsal *rehearsal)
{
    for (uint8_t node = 0; node < rehearsal->conf.node_count; node++) {
        start(rehearsal, node);
        start_containers(rehearsal, node);
    }
    for (unsigned i = 0; i < rehearsal->step_count; i++) {
        const struct step *step = &rehearsal->steps[i];
        run_until(rehearsal, step->at_ns);
        char text[256];
        int used = snprintf(text, sizeof text, "* %s", step->verb->name);
        for (uint8_t w = 0; w < step->count && used < (int)sizeof text; w++) {
            used += snprintf(text + used, sizeof text - (size_t)used, " %s", step->words[w]);
        }
        say(rehearsal, "%s", text);
        step->verb->run(rehearsal, step);
    }
    settle(rehearsal);
}

/* Prints the final holder of each VIP. */
static void conclude(const struct rehearsal *rehearsal)
{
    for (uint8_t vip = 0; vip < rehearsal->conf.vip_count; vip++) {
        uint64_t holders = cluster_holders(rehearsal->cluster, vip);
        char text[512] = "nobody";
        int used = 0;
        for (uint8_t node = 0; node < rehearsal->conf.node_count; node++) {
            if ((holders >> node & 1) != 0 && used < (int)sizeof text) {
                used += snprintf(text + used, sizeof text - (size_t)used, "%s%s",
                                 used == 0 ? "" : " and ", node_name(rehearsal, node));
            }
        }
        say(rehearsal, "in the end %s holds %s", text, rehearsal->conf.vips[vip].name);
    }
    printf("{\"runs\":1,\"simulated_hours\":%.6f,\"violations\":0,\"history_hash\":\"%016llx\"}\n",
           (double)cluster_now(rehearsal->cluster) / 3600e9,
           (unsigned long long)cluster_hash(rehearsal->cluster));
}

static int read_cluster(struct rehearsal *rehearsal, const struct rehearse_options *options)
{
    struct conf_error error;
    if (conf_read_file(options->path, NULL, &rehearsal->conf, &error) != 0) {
        fprintf(stderr, "%s\n", error.text);
        return 2;
    }
    if (lineup_complete(&rehearsal->conf, options->nodes, &error) != 0) {
        fprintf(stderr, "vipgossip-sim: %s\n", error.text);
        return 2;
    }
    return 0;
}

/* The simulated kernel has one lifetime for all VIPs. Returns 0, the default, if they differ. */
static uint32_t common_kernel_lease_s(const struct conf *conf)
{
    const uint32_t lease_s = conf->vips[0].kernel_lease_s;
    for (uint8_t vip = 0; vip < conf->vip_count; vip++) {
        if (!conf->vips[vip].has_kernel_lease || conf->vips[vip].kernel_lease_s != lease_s) {
            return 0;
        }
    }
    return lease_s == 0 ? CLUSTER_KERNEL_LEASE_OFF : lease_s;
}

static void create_cluster(struct rehearsal *rehearsal, uint64_t seed)
{
    const struct conf *conf = &rehearsal->conf;
    const bool needs_discovery = conf_members_joined(conf, NODE_NONE) != 0;
    rehearsal->config = (struct cluster_config){.node_count = conf->node_count,
                                                .vip_count = conf->vip_count,
                                                .interval_ns = conf->interval_ns,
                                                .pause_tolerance_ns = conf_pause_tolerance_ns(conf),
                                                .kernel_lease_s = common_kernel_lease_s(conf),
                                                .pooled = conf_pool_vips(conf),
                                                .is_open = needs_discovery,
                                                .forget_after_ns = conf->forget_after_ns,
                                                .hosts_remember = true,
                                                .is_checked = true,
                                                .seed = seed,
                                                .configure = configure,
                                                .node_name = name_for_cluster,
                                                .watch = watch,
                                                .arg = rehearsal};
    for (uint8_t node = 0; node < conf->node_count; node++) {
        rehearsal->config.priority[node] = conf->nodes[node].priority;
    }
    rehearsal->cluster = cluster_new(&rehearsal->config);
}

int rehearse(const struct rehearse_options *options)
{
    struct rehearsal *rehearsal = calloc(1, sizeof *rehearsal);
    char *text = strdup(options->scenario);
    int code = 2;
    if (rehearsal == NULL || text == NULL) {
        fprintf(stderr, "vipgossip-sim: %s\n", strerror(errno));
        goto out;
    }
    rehearsal->trace = options->trace;
    if (read_cluster(rehearsal, options) != 0 || read_scenario(rehearsal, text) != 0) {
        goto out;
    }
    create_cluster(rehearsal, options->seed);
    introduce(rehearsal);
    play(rehearsal);
    conclude(rehearsal);
    cluster_free(rehearsal->cluster);
    code = 0;
out:
    free(text);
    free(rehearsal);
    return code;
}
