// SPDX-License-Identifier: MIT
#include "recovery_site.h"

#include "cluster_private.h"

#define FALL          3
#define SLOW_START_NS (20 * NS_PER_S)
#define CRASH_NS      (5 * NS_PER_S)

static void configure(void *arg, uint8_t, struct core_config *ret)
{
    const struct site *site = arg;
    const struct core_check check = {
        .rise = 2, .fall = FALL, .vips = 1U << site->vip, .reaction_ns = (FALL + 1) * NS_PER_S};

    ret->check_count = 2;
    ret->first_result_ns = NS_PER_M;
    ret->holder_only = 1U << SERVICE_CHECK;
    for (uint8_t i = 0; i < ret->check_count; i++) {
        ret->checks[i] = check;
        ret->checks[i].id = i + 1U;
    }
    ret->checks[SERVICE_CHECK].is_general = site->layout == ONE_VIP || site->layout == SHARED_CHECK;
    ret->checks[SERVICE_CHECK].reaction_ns += START_PERIOD_S * NS_PER_S;
    ret->vips[0].fail_open = site->is_first_vip_closed ? FAIL_OPEN_NO : FAIL_OPEN_DEFAULT;
    if (site->layout == GROUP) {
        ret->vips[0].group = ret->vips[1].group = 1;
    }
}

static void watch(void *arg, const struct cluster_news *news)
{
    struct site *site = arg;

    if (news->type != NEWS_INSTALLED) {
        return;
    }
    site->moves[news->vip]++;
    if (news->vip == site->vip || site->layout == SHARED_CHECK) {
        site->nodes[news->node].is_starting = true;
        site->nodes[news->node].has_exited = false;
        site->nodes[news->node].started_ns = cluster_now(site->cluster);
    }
}

static uint64_t age_ns(const struct site *site, uint8_t node)
{
    return cluster_now(site->cluster) - site->nodes[node].started_ns;
}

static bool replies(const struct site *site, uint8_t node)
{
    const enum service service = site->nodes[node].service;

    if (site->nodes[node].has_exited) {
        return false;
    }
    return (service == WORKS && age_ns(site, node) >= site->nodes[node].start_s * NS_PER_S) ||
           (service == STARTS_SLOWLY && age_ns(site, node) >= SLOW_START_NS) ||
           (service == CRASHES && age_ns(site, node) < CRASH_NS);
}

static void deliver(struct site *site, uint8_t node, struct event event)
{
    event.type = EVENT_CHECK;
    cluster_observe(site->cluster);
    cluster_deliver(site->cluster, node, event, nullptr);
}

/* The core ignores the service's results on a standby. */
static void run_checks(struct site *site, uint8_t node)
{
    struct site_node *own = &site->nodes[node];
    const bool passed = replies(site, node);

    if (passed || age_ns(site, node) >= START_PERIOD_S * NS_PER_S ||
        (own->service == FAILS_TO_START && site->config.fail_open)) {
        own->is_starting = false;
    }
    if (!own->is_starting) {
        deliver(site, node, (struct event){.check = {.check = SERVICE_CHECK, .passed = passed}});
    }
    deliver(
        site, node,
        (struct event){.check = {.check = ORDINARY_CHECK, .passed = !own->fails_ordinary_check}});
}

void site_run(struct site *site, unsigned seconds)
{
    const uint8_t count = site->config.node_count;

    for (unsigned second = 0; second < seconds; second++) {
        for (uint8_t node = 0; node < count; node++) {
            if (cluster_is_alive(site->cluster, node)) {
                run_checks(site, node);
            }
            cluster_run(site->cluster, NS_PER_S / count);
        }
    }
}

void site_start(struct site *site)
{
    site->vip = site->layout == ONE_VIP ? 0 : 1;
    site->config.vip_count = (uint8_t)(site->vip + 1);
    if (site->config.interval_ns == 0) {
        site->config.interval_ns = 200 * NS_PER_MS;
    }
    site->config.hosts_remember = true;
    site->config.configure = configure;
    site->config.watch = watch;
    site->config.arg = site;
    site->cluster = cluster_new(&site->config);
    for (uint8_t node = 0; node < site->config.node_count; node++) {
        cluster_start(site->cluster, node);
    }
    site_run(site, GOOD_MINUTE_S);
    site->moves[0] = site->moves[1] = 0;
}

void site_stall_checker(struct site *site, uint8_t node, bool is_stalled)
{
    deliver(
        site, node,
        (struct event){.check = {.check = SERVICE_CHECK, .passed = !is_stalled, .is_stall = true}});
}

uint8_t site_holder(const struct site *site)
{
    const uint64_t holders = cluster_holders(site->cluster, site->vip);

    return __builtin_popcountll(holders) == 1 ? (uint8_t)__builtin_ctzll(holders) : NODE_NONE;
}

bool site_is_served(const struct site *site)
{
    const uint8_t holder = site_holder(site);

    return holder != NODE_NONE && replies(site, holder) &&
           cluster_client_is_served(site->cluster, site->vip);
}

bool site_warns_of(const struct site *site, uint8_t node)
{
    const struct core *core = cluster_core(site->cluster, node);
    struct check_view view;

    core_view_check(core, SERVICE_CHECK, (struct mono){}, &view);
    return view.state == CHECK_FAILED &&
           ((core_record(core)->flags & RECORD_HEALTHY) == 0 ||
            cluster_told(site->cluster, node, site->vip)->unhealthy != 0);
}
