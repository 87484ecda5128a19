// SPDX-License-Identifier: MIT
#include "pools/pools.h"

#include "pools/tenants.h"

#include "conf/pause.h"
#include "log/log.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#define TICK_MS   1000 /* the engine expects the mistakes this often */
#define RESEND_MS 20

/* A Docker that exits closes the event stream, so pings only reveal one that hangs. That is not
 * urgent: its containers keep running, and it starts none that could reuse an address. */
#define PING_EVERY_NS (5 * NS_PER_S)
/* How long the tenants stay trusted after a failed request, a ping without a reply, and a missing
 * list. */
#define ERROR_GRACE_NS (1500 * NS_PER_MS)
#define PING_GRACE_NS  (3500 * NS_PER_MS)
#define LIST_GRACE_NS  (15 * NS_PER_S)
/* How long after the first doubt an address that no other node can serve may stay. */
#define STALE_NS (60 * NS_PER_S)
/* A new checker's first report waits this long for lookups and mappings, so that it does not
 * withdraw what its predecessor has reported. */
#define FIRST_REPORT_WAIT_NS NS_PER_S
/* An update visits every container, so it waits for further changes: 1 ms for each so many
 * containers. That keeps the total cost linear. */
#define CONTAINERS_PER_MS 16

static void on_tick(uv_timer_t *timer);
static void on_update(uv_timer_t *timer);

static void update_within(struct pools *pools, uint64_t wait_ms)
{
    if (!uv_is_active((uv_handle_t *)&pools->update) ||
        wait_ms < uv_timer_get_due_in(&pools->update))
        (void)uv_timer_start(&pools->update, on_update, wait_ms, 0);
}

static void update_soon(void *arg)
{
    struct pools *pools = arg;
    unsigned count = 0;

    for (unsigned i = 0; i < CONF_POOLS_MAX; i++)
        count += pools->sources[i].view != nullptr ? pools->sources[i].view->containers.count : 0;
    update_within(pools, count / CONTAINERS_PER_MS);
}

static void send_report(struct pools *pools, unsigned vip, const struct ipc_tenants *report)
{
    if ((pools->unreported >> vip & 1) == 0 &&
        memcmp(report, &pools->reports[vip], sizeof(*report)) == 0)
        return;
    pools->reports[vip] = *report;
    pools->unreported &= ~(1U << vip);
    if (ipc_send(pools->watchers->engine, report) == -EAGAIN) {
        pools->unreported |= 1U << vip;
        update_within(pools, RESEND_MS);
    }
}

/* Sends the mistakes if they have changed or if `is_forced`. The first time has to wait until all
 * tenants are reported. */
static void send_mistakes(struct pools *pools, bool is_forced)
{
    struct ipc_mistakes all = {.type = IPC_POOL_MISTAKES};

    if (pools->mistakes.type == 0 && pools->unreported != 0)
        return;
    for (unsigned i = 0; i < 2 * CONF_POOLS_MAX; i++) {
        const struct source *source = &pools->sources[i / 2];
        const struct ipc_mistakes *part =
            i % 2 == 0 ? &source->container_mistakes : &source->manager.mistakes;

        for (unsigned j = 0; j < part->count; j++)
            labels_add_mistake(&all, part->mistakes[j].kind, part->mistakes[j].service,
                               part->mistakes[j].subject);
    }
    if (is_forced || memcmp(&all, &pools->mistakes, sizeof(all)) != 0)
        (void)ipc_send(pools->watchers->engine, &all); /* if this fails, the next tick repeats it */
    pools->mistakes = all;
}

/* Tells the engine and the conns process about one address. A tenant becomes ready only when its
 * mapping is in effect, and stops being ready before the mapping goes to another service. */
static void publish_tenancy(struct pools *pools, const struct survey *survey, unsigned vip,
                            struct tenancy *tenancy)
{
    const bool is_early = pools->reports[vip].type == 0 && survey->now_ns < pools->first_report_ns;
    const struct ipc_tenant *before = &pools->reports[vip].tenants[0];
    struct ipc_tenant *first = &tenancy->report.tenants[0];
    const bool continues = before->is_ready != 0 && before->id == first->id;
    struct ipc_tenants waiting = tenancy->report;

    if (is_early && (survey->pending >> vip & 1) != 0)
        return;
    if (first->is_ready == 0) {
        send_report(pools, vip, &tenancy->report);
        ports_link_set(&pools->link, vip, &tenancy->mapping);
        return;
    }
    waiting.tenants[0].is_ready = 0;
    waiting.tenants[0].is_starting = 1;
    if (before->id != first->id && !is_early)
        send_report(pools, vip, &waiting);
    ports_link_set(&pools->link, vip, &tenancy->mapping);
    const struct ports_entry *entry = &pools->link.entries[vip];

    if (entry->state != PORTS_PENDING)
        tenants_note_refusal(survey, vip, first->id, entry->state == PORTS_REFUSED);
    if (entry->state == PORTS_REFUSED) {
        if (entry->result.obstacle == IPC_MISTAKE_RESERVED)
            labels_add_mistake(survey->mistakes, IPC_MISTAKE_RESERVED, first->service,
                               tenancy->report.vip);
        else
            labels_add_mistake(survey->mistakes, IPC_MISTAKE_NOT_MAPPED, first->service,
                               entry->result.refusal);
        first->is_ready = first->is_starting = 0;
        first->health = TENANT_DOWN;
    }
    if (entry->state != PORTS_PENDING || continues)
        send_report(pools, vip, &tenancy->report);
    else if (!is_early)
        send_report(pools, vip, &waiting);
}

/* Repeats the last tenancy, if it was ready, as the containers may outlive Docker or its proxy.
 * That is safe because conns has tied each replica to its veth. Nothing ties a port of docker-proxy
 * to its container, so those are left out. Returns false if there is nothing to repeat. */
static bool repeat_tenancy(struct pools *pools, unsigned vip)
{
    struct ipc_tenants report = pools->reports[vip];
    struct ipc_mapping mapping = pools->link.entries[vip].wanted;

    if (report.tenants[0].is_ready == 0 || pools->link.entries[vip].state != PORTS_MAPPED)
        return false;
    report.is_stale = 1;
    for (unsigned i = 0; i < mapping.replica_count; i++)
        memset(mapping.replicas[i].host_ports, 0, sizeof(mapping.replicas[i].host_ports));
    send_report(pools, vip, &report);
    ports_link_set(&pools->link, vip, &mapping);
    return true;
}

/* Passes on what the conns process has found in the way of the address's clients. */
static void note_obstacle(const struct pools *pools, const struct survey *survey, unsigned vip)
{
    const enum ipc_mistake_kind kind = pools->link.entries[vip].result.obstacle;
    const char *service =
        kind != IPC_MISTAKE_RESERVED ? pools->reports[vip].tenants[0].service : "";

    if (kind == IPC_MISTAKE_RESERVED || (kind != 0 && service[0] != '\0'))
        labels_add_mistake(survey->mistakes, kind, service, pools->conf->vips[vip].name);
}

static void update_source(struct source *source)
{
    struct pools *pools = source->pools;
    struct containers none = {.count = 0};
    struct survey survey = {.containers = source->is_lost ? &none : &source->view->containers,
                            .conf = pools->conf,
                            .vips = source->vips,
                            .is_podman = source->view->subscriber.watcher->docker.is_podman,
                            .now_ns = uv_hrtime(),
                            .mistakes = &source->container_mistakes,
                            .probe = probes_request,
                            .probes = &pools->probes};
    const bool is_stale = source->is_lost && survey.now_ns - source->uncertain_ns < STALE_NS;
    struct tenancy tenancy;

    if (source->listed_ns == 0 && !source->is_lost)
        return;
    source->container_mistakes.count = 0;
    if (source->is_lost || source->overdue != nullptr)
        labels_add_mistake(&source->container_mistakes, IPC_MISTAKE_DOCKER, "", source->why_lost);
    if (survey.now_ns < pools->first_report_ns)
        survey.next_ns = pools->first_report_ns;
    survey_run(&survey);
    EACH_BIT (vip, source->vips) {
        if (!is_stale || !repeat_tenancy(pools, vip)) {
            tenants_derive(&survey, vip, pools->chosen[vip], &tenancy);
            publish_tenancy(pools, &survey, vip, &tenancy);
            pools->chosen[vip] = pools->reports[vip].tenants[0].id;
        }
        note_obstacle(pools, &survey, vip);
        outages_judge(&pools->outages[vip], &survey, vip);
    }
    if (survey.next_ns != 0)
        update_within(pools, (survey.next_ns - survey.now_ns) / NS_PER_MS + 1);
}

static void update_all(struct pools *pools)
{
    for (unsigned i = 0; i < CONF_POOLS_MAX; i++) {
        if (pools->sources[i].view == nullptr)
            continue;
        update_source(&pools->sources[i]);
        view_look_up(pools->sources[i].view);
    }
    probes_end_unused(&pools->probes);
    if (conf_pool_vips(pools->conf) != 0)
        send_mistakes(pools, false);
}

static void on_update(uv_timer_t *timer)
{
    update_all(timer->data);
}

/* Returns why nothing can be said about the containers any longer, or nullptr. */
static const char *why_lost(const struct source *source, uint64_t now_ns)
{
    const struct view *view = source->view;
    const struct watcher *watcher = view->subscriber.watcher;
    const bool has_exited = watcher->stream == nullptr && !watcher->is_refused;
    const uint64_t doubt_ns = now_ns - source->uncertain_ns;

    if (view->subscriber.is_waiting &&
        now_ns - source->waiting_ns > PING_GRACE_NS + conf_pause_tolerance_ns(source->pools->conf))
        return "the Docker engine hangs: no reply to /_ping";
    if (view->error[0] != '\0' && (has_exited || doubt_ns > ERROR_GRACE_NS))
        return view->error;
    if (!view->is_listed && doubt_ns > LIST_GRACE_NS)
        return "Docker replies to /_ping, but does not list the containers";
    return nullptr;
}

/* Decides whether the view can be trusted. Returns true if the reports may have to change. */
static bool update_trust(struct source *source, uint64_t now_ns)
{
    const struct view *view = source->view;
    const bool was_lost = source->is_lost;

    if (view->is_listed && source->listed_ns == 0) {
        source->listed_ns = now_ns;
        source->pools->first_report_ns = now_ns + FIRST_REPORT_WAIT_NS;
    }
    if (view->error[0] == '\0' && view->is_listed && !view->subscriber.is_waiting) {
        source->uncertain_ns = 0;
        source->is_lost = false;
        return was_lost;
    }
    source->uncertain_ns = source->uncertain_ns != 0 ? source->uncertain_ns : now_ns;
    const char *why = why_lost(source, now_ns);

    if (why != nullptr) {
        ipc_text_set(source->why_lost, sizeof(source->why_lost), why);
        source->is_lost = true;
        source->manager.asked_ns = 0;
    }
    return why != nullptr;
}

static void on_change(void *arg, enum view_cause cause)
{
    struct source *source = arg;
    const uint64_t now_ns = uv_hrtime();

    if (update_trust(source, now_ns) || cause != VIEW_PING)
        update_soon(source->pools);
    /* The stream has ended. The age keeps one that always ends at once from causing a busy loop. */
    if (source->uncertain_ns == 0 && !source->view->has_event_stream &&
        now_ns - source->waiting_ns > TICK_MS * NS_PER_MS)
        (void)uv_timer_start(&source->pools->tick, on_tick, 0, TICK_MS);
}

/* Returns true if the mistakes may have to change. The known containers keep their addresses. */
static bool find_overdue(struct source *source, uint64_t now_ns)
{
    const char *before = source->overdue;

    source->overdue = source->is_lost ? nullptr : view_overdue_request(source->view, now_ns);
    if (source->overdue != nullptr)
        (void)snprintf(source->why_lost, sizeof(source->why_lost),
                       "Docker replies to /_ping, but not to %s", source->overdue);
    return source->overdue != before;
}

/* Refreshes the view rarely while the events keep it current, and otherwise at every tick. */
static void refresh_source(struct source *source, uint64_t now_ns)
{
    struct view *view = source->view;
    const bool is_changed = update_trust(source, now_ns);

    if (find_overdue(source, now_ns) || is_changed || manager_awaits_task(&source->manager))
        update_soon(source->pools);
    if (source->uncertain_ns == 0)
        manager_refresh(&source->manager, now_ns);
    if (source->uncertain_ns == 0 && view->has_event_stream &&
        now_ns - source->waiting_ns < PING_EVERY_NS)
        return;
    if (!view->subscriber.is_waiting)
        source->waiting_ns = now_ns;
    watch_ping(&view->subscriber, PING_EVERY_NS / 2);
}

static void on_tick(uv_timer_t *timer)
{
    struct pools *pools = timer->data;

    for (unsigned i = 0; i < CONF_POOLS_MAX; i++)
        if (pools->sources[i].view != nullptr)
            refresh_source(&pools->sources[i], uv_hrtime());
    send_mistakes(pools, true);
}

static void close_source(struct source *source)
{
    manager_stop(&source->manager);
    view_close(source->view);
    memset(source, 0, sizeof(*source));
}

static struct source *find_source(struct pools *pools, const char *endpoint)
{
    for (struct source *each = pools->sources; each < pools->sources + CONF_POOLS_MAX; each++)
        if (each->view != nullptr &&
            strcmp(each->view->subscriber.watcher->endpoint, endpoint) == 0)
            return each;
    return nullptr;
}

/* Returns nullptr if out of memory. There is a slot for every pool. */
static struct source *open_source(struct pools *pools, const char *endpoint)
{
    struct source *source = pools->sources;

    while (source->view != nullptr)
        source++;
    source->view = view_new(pools->watchers, endpoint, "");
    if (source->view == nullptr)
        return nullptr;
    source->pools = pools;
    source->view->changed = on_change;
    source->view->arg = source;
    source->uncertain_ns = uv_hrtime();
    return source;
}

/* Gives each VIP to the source on its pool's socket. Returns the VIPs that have none. */
static uint32_t assign_sources(struct pools *pools, uint32_t vips, bool may_open)
{
    const struct conf *conf = pools->conf;

    EACH_BIT (vip, vips) {
        const char *endpoint = conf_word(conf, &conf_vip_pool(conf, &conf->vips[vip])->socket, 0);
        struct source *source = find_source(pools, endpoint);

        if (source == nullptr && may_open)
            source = open_source(pools, endpoint);
        if (source != nullptr) {
            source->vips |= 1U << vip;
            vips &= ~(1U << vip);
        }
    }
    return vips;
}

static void configure_manager(struct pools *pools, struct source *source)
{
    struct manager *manager = &source->manager;

    manager_stop(manager);
    manager->view = source->view;
    manager->conf = pools->conf;
    manager->vips = source->vips;
    manager->outages = pools->outages;
    manager->changed = update_soon;
    manager->arg = pools;
}

/* A node that can hold no pool address, such as a witness, may well have no Docker. */
static bool is_candidate(const struct ipc_setup *setup)
{
    EACH_BIT (vip, conf_pool_vips(&setup->conf))
        if ((setup->conf.vips[vip].candidates >> setup->self & 1) != 0)
            return true;
    return false;
}

int pools_configure(struct pools *pools, const struct ipc_setup *setup)
{
    const struct conf *conf = &setup->conf;
    const uint32_t vips = is_candidate(setup) ? conf_pool_vips(conf) : 0;

    pools->conf = conf;
    pools->unreported = vips;
    ports_link_reconfigure(&pools->link, conf);
    for (unsigned vip = 0; vip < VIPS_MAX; vip++) {
        if ((vips >> vip & 1) == 0 || strcmp(pools->reports[vip].vip, conf->vips[vip].name) != 0) {
            memset(&pools->reports[vip], 0, sizeof(pools->reports[vip]));
            memset(&pools->outages[vip], 0, sizeof(pools->outages[vip]));
            pools->chosen[vip] = 0;
            if ((vips >> vip & 1) != 0 && conf_pool_is_lone_prefix(conf, vip))
                log_warning(CONF_LONE_PREFIX_TEXT, conf_vip_section_name(conf, &conf->vips[vip]),
                            conf->vips[vip].name);
        }
    }
    for (unsigned i = 0; i < CONF_POOLS_MAX; i++)
        pools->sources[i].vips = 0;
    uint32_t rest = assign_sources(pools, vips, false);

    for (unsigned i = 0; i < CONF_POOLS_MAX; i++)
        if (pools->sources[i].vips == 0)
            close_source(&pools->sources[i]);
    rest = assign_sources(pools, rest, true);
    for (unsigned i = 0; i < CONF_POOLS_MAX; i++)
        configure_manager(pools, &pools->sources[i]);
    update_all(pools);
    if (vips != 0)
        (void)uv_timer_start(&pools->tick, on_tick, 0, TICK_MS);
    else
        (void)uv_timer_stop(&pools->tick);
    return rest == 0 ? 0 : -ENOMEM;
}

void pools_apply_order(struct pools *pools, const struct ipc_pool_order *order)
{
    const int vip = conf_vip_index(pools->conf, order->vip);

    if (vip < 0)
        return;
    pools->outages[vip].order = *order;
    if (order->chosen != 0)
        pools->chosen[vip] = order->chosen;
    update_soon(pools);
}

int pools_open(struct pools *pools, int conns)
{
    uv_loop_t *loop = pools->watchers->loop;

    (void)uv_timer_init(loop, &pools->tick);
    (void)uv_timer_init(loop, &pools->update);
    pools->tick.data = pools->update.data = pools;
    pools->probes = (struct probes){.loop = loop, .changed = update_soon, .arg = pools};
    pools->link.changed = update_soon;
    pools->link.arg = pools;
    return ports_link_open(&pools->link, loop, conns);
}

void pools_close(struct pools *pools)
{
    for (unsigned i = 0; i < CONF_POOLS_MAX; i++)
        close_source(&pools->sources[i]);
    probes_end_unused(&pools->probes); /* none has been asked for since the last update */
    ports_link_close(&pools->link);
    uv_close((uv_handle_t *)&pools->tick, nullptr);
    uv_close((uv_handle_t *)&pools->update, nullptr);
}
