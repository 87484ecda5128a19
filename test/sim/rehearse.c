// SPDX-License-Identifier: MIT
#include "rehearse.h"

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
#include "scenario.h"

#define STEPS_MAX 256U
#define AFTER_NS  (10 * NS_PER_S) /* how long to run after the last step */
#define SERVICE   1U              /* requests all pool addresses */

struct rehearsal {
    struct conf conf;
    struct cluster *cluster;
    struct cluster_config config;
    struct scenario scenario;
    bool trace; /* also print membership changes */
    unsigned step_count;
    struct scenario_step steps[STEPS_MAX];
    uint64_t vacant_since_ns[VIPS_MAX];
};

[[gnu::format(printf, 2, 3)]]
static void say(const struct rehearsal *rehearsal, const char *format, ...);

static void say(const struct rehearsal *rehearsal, const char *format, ...)
{
    va_list arguments;
    printf("%10.3f s  ", (double)cluster_now(rehearsal->cluster) / 1e9);
    va_start(arguments, format);
    (void)vprintf(format, arguments);
    va_end(arguments);
    printf("\n");
}

static const char *node_name(const struct rehearsal *rehearsal, uint8_t node)
{
    return rehearsal->conf.nodes[node].name;
}

static int refuse(const char *step, const char *why)
{
    fprintf(stderr,
            "vipgossip-sim: \"%s\": %s\n"
            "Write each step as \"at TIME ACTION\", in time order (200ms, 5s, 1m), separated by "
            "\";\". ACTION is one of:\n",
            step, why);
    for (const struct scenario_action *action = scenario_actions; action->form != nullptr;
         action++) {
        fprintf(stderr, "  %s\n", action->form);
    }
    return 2;
}

/* Parses one step; its words point into `text`. Returns 0, or the exit code 2. */
static int read_step(struct rehearsal *rehearsal, char *text)
{
    char whole[160];
    (void)snprintf(whole, sizeof whole, "%s", text + strspn(text, " \t\n"));
    if (whole[0] == '\0') {
        return 0;
    }
    if (rehearsal->step_count == STEPS_MAX) {
        return refuse(whole, "too many steps; the limit is 256");
    }
    if (!scenario_parse_step(&rehearsal->scenario, text,
                             &rehearsal->steps[rehearsal->step_count])) {
        return refuse(whole, rehearsal->scenario.error);
    }
    rehearsal->step_count++;
    return 0;
}

static int read_scenario(struct rehearsal *rehearsal, char *text)
{
    rehearsal->scenario.node_count = rehearsal->conf.node_count;
    for (uint8_t node = 0; node < rehearsal->conf.node_count; node++) {
        rehearsal->scenario.node_names[node] = node_name(rehearsal, node);
    }
    char *rest = nullptr;
    for (char *part = strtok_r(text, ";", &rest); part != nullptr;
         part = strtok_r(nullptr, ";", &rest)) {
        if (read_step(rehearsal, part) != 0) {
            return 2;
        }
    }
    return rehearsal->step_count > 0 ? 0 : refuse("", "the scenario is empty");
}

static uint64_t vips_with_role(const struct conf *conf)
{
    uint64_t ret = 0;
    EACH_BIT (check, conf_checks(conf)) {
        EACH_BIT (vip, conf->checks[check].role ? conf_check_vips(conf, &conf->checks[check]) : 0) {
            ret |= conf_vip_group(conf, vip);
        }
    }
    return ret;
}

/* Gives every healthy node each role, as if a replica were promoted in time, so no node is a second
 * primary. The one simulated check covers all VIPs. If it cannot be a role check, fail_open is what
 * keeps a VIP with a role from an unhealthy node. */
static void simulate_roles(const struct conf *conf, struct core_config *config)
{
    const uint64_t vips = vips_with_role(conf);
    config->roles = vips == conf_vips(conf) ? 1 : 0;
    EACH_BIT (vip, vips) {
        config->vips[vip].has_one_primary = false;
        if (config->roles == 0) {
            config->vips[vip].fail_open = FAIL_OPEN_NO;
        }
    }
}

static void configure(void *arg, uint8_t self, struct core_config *ret)
{
    struct rehearsal *rehearsal = arg;
    convert_to_core(&rehearsal->conf, self, ret);
    ret->check_count = 0; /* cluster_condition() replaces all checks */
    simulate_roles(&rehearsal->conf, ret);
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
    if (vips_with_role(conf) != 0) {
        printf("Simulating role checks that pass on every healthy node\n");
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
        scenario_start(&rehearsal->scenario, node);
        start_containers(rehearsal, node);
    }
    for (unsigned i = 0; i < rehearsal->step_count; i++) {
        const struct scenario_step *step = &rehearsal->steps[i];
        run_until(rehearsal, step->at_ns);
        char text[256];
        int used = snprintf(text, sizeof text, "* %s", step->verb);
        for (unsigned w = 0; w < step->count && used < (int)sizeof text; w++) {
            used += snprintf(text + used, sizeof text - (size_t)used, " %s", step->words[w]);
        }
        say(rehearsal, "%s", text);
        scenario_run(&rehearsal->scenario, step);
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
    if (conf_read_file(options->path, nullptr, &rehearsal->conf, &error) != 0) {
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
    rehearsal->scenario.cluster = rehearsal->cluster;
}

int rehearse(const struct rehearse_options *options)
{
    struct rehearsal *rehearsal = calloc(1, sizeof *rehearsal);
    char *text = strdup(options->scenario);
    int code = 2;
    if (rehearsal == nullptr || text == nullptr) {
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
