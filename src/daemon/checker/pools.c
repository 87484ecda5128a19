// SPDX-License-Identifier: MIT
#include "pools.h"

#include "tenants.h"

#include <errno.h>
#include <string.h>

#define TICK_MS   1000 /* the engine expects the mistakes this often */
#define RESEND_MS 20

/* A Docker that exits closes the event stream, so pings only reveal one that hangs. That is not
 * urgent: its containers keep running, and it starts none that could reuse an address. */
#define PING_EVERY_NS (5 * NS_PER_S)
/* How long the tenants stay trusted after a failed request, a ping without a reply, and a missing
 * list. */
#define ERROR_PATIENCE_NS (1500 * NS_PER_MS)
#define PING_PATIENCE_NS  (3500 * NS_PER_MS)
#define LIST_PATIENCE_NS  (15 * NS_PER_S)
/* How long after the first doubt an address that no other node can serve may stay. */
#define STALE_NS (60 * NS_PER_S)
/* A new checker's first report waits this long for lookups and mappings, so that it does not
 * withdraw what its predecessor has reported. */
#define FIRST_PATIENCE_NS NS_PER_S
#define SERVICES_EVERY_NS (120 * NS_PER_S)

static void on_tick(uv_timer_t *timer);
static void on_update(uv_timer_t *timer);

static void update_within(struct pools *pools, uint64_t wait_ms)
{
    if (!uv_is_active((uv_handle_t *)&pools->update) ||
        wait_ms < uv_timer_get_due_in(&pools->update))
        (void)uv_timer_start(&pools->update, on_update, wait_ms, 0);
}

static void send_report(struct pools *pools, unsigned vip, const struct ipc_tenants *report)
{
    if ((pools->unreported >> vip & 1) == 0 &&
        memcmp(report, &pools->reports[vip], sizeof(*report)) == 0)
        return;
    pools->reports[vip] = *report;
    pools->unreported &= ~(1U << vip);
    if (ipc_send(pools->engine, report) == -EAGAIN) {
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
            i % 2 == 0 ? &source->of_containers : &source->of_services;

        for (unsigned j = 0; j < part->count; j++)
            labels_add_mistake(&all, (enum ipc_mistake_kind)part->mistakes[j].kind,
                               part->mistakes[j].service, part->mistakes[j].subject);
    }
    if (is_forced || memcmp(&all, &pools->mistakes, sizeof(all)) != 0)
        (void)ipc_send(pools->engine, &all); /* if this fails, the next tick repeats it */
    pools->mistakes = all;
}

/* Tells the engine and the conns process about one address. A tenant becomes ready only when its
 * mapping is in effect, and stops being ready before the mapping goes to another service. */
static void publish(struct source *source, unsigned vip, struct tenancy *tenancy, bool is_early)
{
    struct pools *pools = source->pools;
    const struct ipc_tenant *before = &pools->reports[vip].tenants[0];
    struct ipc_tenant *first = &tenancy->report.tenants[0];
    const bool continues = before->is_ready != 0 && before->id == first->id;
    struct ipc_tenants waiting = tenancy->report;
    const char *refusal;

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
    const enum ports_state state = ports_link_state(&pools->link, vip, &refusal);

    if (state == PORTS_REFUSED) {
        labels_add_mistake(&source->of_containers, IPC_MISTAKE_NOT_MAPPED, first->service, refusal);
        first->is_ready = first->is_starting = 0;
    }
    if (state != PORTS_PENDING || continues)
        send_report(pools, vip, &tenancy->report);
    else if (!is_early)
        send_report(pools, vip, &waiting);
}

/* Repeats the last tenancy, if it was ready, as the containers may outlive Docker or its proxy.
 * That is safe because conns has tied each replica to its veth. Nothing ties a port of docker-proxy
 * to its container, so those are left out. Returns false if there is nothing to repeat. */
static bool repeat(struct pools *pools, unsigned vip)
{
    struct ipc_tenants report = pools->reports[vip];
    struct ipc_mapping mapping = pools->link.entries[vip].wanted;
    const char *refusal;

    if (report.tenants[0].is_ready == 0 ||
        ports_link_state(&pools->link, vip, &refusal) != PORTS_MAPPED)
        return false;
    report.is_stale = 1;
    for (unsigned i = 0; i < mapping.replica_count; i++)
        memset(mapping.replicas[i].host_ports, 0, sizeof(mapping.replicas[i].host_ports));
    send_report(pools, vip, &report);
    ports_link_set(&pools->link, vip, &mapping);
    return true;
}

static void update(struct source *source)
{
    struct pools *pools = source->pools;
    struct containers none = {.count = 0};
    struct tenants tenants = {.containers = source->is_lost ? &none : &source->view->containers,
                              .conf = pools->conf,
                              .vips = source->vips,
                              .now_ns = uv_hrtime(),
                              .mistakes = &source->of_containers};
    const uint64_t patient_ns = source->listed_ns + FIRST_PATIENCE_NS;
    const bool is_stale = source->is_lost && tenants.now_ns - source->doubted_ns < STALE_NS;
    struct tenancy tenancy;

    if (source->listed_ns == 0 && !source->is_lost)
        return;
    source->of_containers.count = 0;
    if (source->is_lost)
        labels_add_mistake(&source->of_containers, IPC_MISTAKE_DOCKER, "", source->why_lost);
    if (tenants.now_ns < patient_ns)
        tenants.next_ns = patient_ns;
    tenants_survey(&tenants);
    for (unsigned vip = 0; vip < CONF_VIPS_MAX; vip++) {
        const uint32_t preferred[] = {pools->incumbents[vip], pools->reports[vip].tenants[0].id};
        const bool is_early = pools->reports[vip].type == 0 && tenants.now_ns < patient_ns;

        if ((source->vips >> vip & 1) == 0 || (is_stale && repeat(pools, vip)))
            continue;
        tenants_derive(&tenants, vip, preferred, &tenancy);
        if (tenancy.report.tenants[0].id != pools->incumbents[vip])
            pools->incumbents[vip] = 0; /* the engine names it again if it still applies */
        if (!is_early || (tenants.pending >> vip & 1) == 0)
            publish(source, vip, &tenancy, is_early);
    }
    if (tenants.next_ns != 0)
        update_within(pools, (tenants.next_ns - tenants.now_ns) / NS_PER_MS + 1);
    send_mistakes(pools, false);
}

static void update_all(struct pools *pools)
{
    for (unsigned i = 0; i < CONF_POOLS_MAX; i++) {
        if (pools->sources[i].view == NULL)
            continue;
        update(&pools->sources[i]);
        view_look_up(pools->sources[i].view);
    }
}

static void on_update(uv_timer_t *timer)
{
    update_all(timer->data);
}

static void on_mapped(void *arg, unsigned vip)
{
    (void)vip;
    update_within(arg, 0); /* once for a batch of results */
}

/* Returns why nothing can be said about the containers any longer, or NULL. */
static const char *why_lost(const struct source *source, uint64_t now_ns)
{
    const struct view *view = source->view;
    const struct watcher *watcher = view->subscriber.watcher;
    const bool has_exited = watcher->stream == NULL && !watcher->is_refused;
    const uint64_t doubt_ns = now_ns - source->doubted_ns;

    if (view->subscriber.is_waiting && now_ns - source->waiting_ns > PING_PATIENCE_NS)
        return "the Docker engine hangs: no reply to /_ping";
    if (view->error[0] != '\0' && (has_exited || doubt_ns > ERROR_PATIENCE_NS))
        return view->error;
    if (!view->is_listed && doubt_ns > LIST_PATIENCE_NS)
        return "Docker replies to /_ping, but does not list the containers";
    return NULL;
}

/* Decides whether the view can be trusted. Returns true if the reports may have to change. */
static bool judge(struct source *source, uint64_t now_ns)
{
    const struct view *view = source->view;
    const bool was_lost = source->is_lost;

    if (view->error[0] == '\0' && view->is_listed && !view->subscriber.is_waiting) {
        source->doubted_ns = 0;
        source->is_lost = false;
        source->listed_ns = source->listed_ns != 0 ? source->listed_ns : now_ns;
        return was_lost;
    }
    source->doubted_ns = source->doubted_ns != 0 ? source->doubted_ns : now_ns;
    const char *why = why_lost(source, now_ns);

    if (why != NULL) {
        ipc_text_set(source->why_lost, sizeof(source->why_lost), why);
        source->is_lost = true;
        source->services_ns = 0;
    }
    return why != NULL;
}

static void on_change(void *arg, enum view_cause cause)
{
    struct source *source = arg;
    const uint64_t now_ns = uv_hrtime();

    if (judge(source, now_ns) || cause != VIEW_PING)
        update(source);
    /* The stream has ended. The age keeps one that always ends at once from causing a busy loop. */
    if (source->doubted_ns == 0 && !source->view->is_followed &&
        now_ns - source->waiting_ns > TICK_MS * NS_PER_MS)
        (void)uv_timer_start(&source->pools->tick, on_tick, 0, TICK_MS);
}

static void on_services(void *arg, const struct fetch_reply *reply)
{
    struct source *source = arg;
    json_t *services = json_loadb(reply->body, reply->length, 0, NULL);

    source->services = NULL;
    source->of_services.count = 0;
    labels_check_services(services, &source->of_services);
    json_decref(services);
    send_mistakes(source->pools, false);
}

/* Only a manager lists the services. Other nodes reply with an error, which has no mistakes. */
static void request_services(struct source *source, uint64_t now_ns)
{
    const struct fetch_plan plan = {.body_max = VIEW_REPLY_MAX, .done = on_services, .arg = source};
    const bool is_old =
        source->services_ns == 0 || now_ns - source->services_ns > SERVICES_EVERY_NS;

    if (!is_old && (!source->view->has_service_event || source->services != NULL))
        return;
    source->view->has_service_event = false;
    source->services_ns = now_ns;
    fetch_stop(source->services);
    source->services = docker_get(&source->view->subscriber.watcher->docker, "/services", plan);
}

/* Refreshes the view rarely while the events keep it current, and otherwise at every tick. */
static void tend(struct source *source, uint64_t now_ns)
{
    struct view *view = source->view;

    if (judge(source, now_ns))
        update(source);
    if (source->doubted_ns == 0)
        request_services(source, now_ns);
    if (source->doubted_ns == 0 && view->is_followed && now_ns - source->waiting_ns < PING_EVERY_NS)
        return;
    if (!view->subscriber.is_waiting)
        source->waiting_ns = now_ns;
    view_refresh(view, PING_EVERY_NS / 2);
}

static void on_tick(uv_timer_t *timer)
{
    struct pools *pools = timer->data;

    for (unsigned i = 0; i < CONF_POOLS_MAX; i++)
        if (pools->sources[i].view != NULL)
            tend(&pools->sources[i], uv_hrtime());
    send_mistakes(pools, true);
}

static void close_source(struct source *source)
{
    fetch_stop(source->services);
    view_close(source->view);
    memset(source, 0, sizeof(*source));
}

static struct source *find_source(struct pools *pools, const char *endpoint)
{
    for (struct source *each = pools->sources; each < pools->sources + CONF_POOLS_MAX; each++)
        if (each->view != NULL && strcmp(each->view->subscriber.watcher->endpoint, endpoint) == 0)
            return each;
    return NULL;
}

/* Returns NULL if out of memory. There is a slot for every pool. */
static struct source *open_source(struct pools *pools, const char *endpoint)
{
    struct source *source = pools->sources;

    while (source->view != NULL)
        source++;
    source->view = view_new(pools->watchers, endpoint, "");
    if (source->view == NULL)
        return NULL;
    source->pools = pools;
    source->view->changed = on_change;
    source->view->arg = source;
    source->doubted_ns = uv_hrtime();
    return source;
}

/* Gives each VIP to the source on its pool's socket. Returns the VIPs that have none. */
static uint32_t assign(struct pools *pools, uint32_t vips, bool may_open)
{
    const struct conf *conf = pools->conf;

    for (unsigned vip = 0; vip < CONF_VIPS_MAX; vip++) {
        if ((vips >> vip & 1) == 0)
            continue;
        const char *endpoint = conf_word(conf, &conf_vip_pool(conf, &conf->vips[vip])->socket, 0);
        struct source *source = find_source(pools, endpoint);

        if (source == NULL && may_open)
            source = open_source(pools, endpoint);
        if (source != NULL) {
            source->vips |= 1U << vip;
            vips &= ~(1U << vip);
        }
    }
    return vips;
}

/* A node that can hold no pool address, such as a witness, may well have no Docker. */
static bool is_candidate(const struct ipc_setup *setup)
{
    for (unsigned vip = 0; vip < setup->conf.vip_count; vip++)
        if (setup->conf.vips[vip].pool != 0 &&
            (setup->conf.vips[vip].candidates >> setup->self & 1) != 0)
            return true;
    return false;
}

int pools_take(struct pools *pools, const struct ipc_setup *setup)
{
    const struct conf *conf = &setup->conf;
    const uint32_t vips = is_candidate(setup) ? conf_pool_vips(conf) : 0;

    pools->conf = conf;
    pools->unreported = vips;
    ports_link_reconfigure(&pools->link, conf);
    for (unsigned vip = 0; vip < CONF_VIPS_MAX; vip++) {
        if ((vips >> vip & 1) == 0 || strcmp(pools->reports[vip].vip, conf->vips[vip].name) != 0) {
            memset(&pools->reports[vip], 0, sizeof(pools->reports[vip]));
            pools->incumbents[vip] = 0;
        }
    }
    for (unsigned i = 0; i < CONF_POOLS_MAX; i++)
        pools->sources[i].vips = 0;
    uint32_t rest = assign(pools, vips, false);

    for (unsigned i = 0; i < CONF_POOLS_MAX; i++)
        if (pools->sources[i].vips == 0)
            close_source(&pools->sources[i]);
    rest = assign(pools, rest, true);
    update_all(pools);
    if (vips != 0)
        (void)uv_timer_start(&pools->tick, on_tick, 0, TICK_MS);
    else
        (void)uv_timer_stop(&pools->tick);
    return rest == 0 ? 0 : -ENOMEM;
}

void pools_take_incumbent(struct pools *pools, const struct ipc_incumbent *incumbent)
{
    const int vip = conf_vip_index(pools->conf, incumbent->vip);

    if (vip < 0)
        return;
    pools->incumbents[vip] = incumbent->id;
    update_all(pools);
}

int pools_open(struct pools *pools, int conns)
{
    uv_loop_t *loop = pools->watchers->loop;

    (void)uv_timer_init(loop, &pools->tick);
    (void)uv_timer_init(loop, &pools->update);
    pools->tick.data = pools->update.data = pools;
    pools->link.changed = on_mapped;
    pools->link.arg = pools;
    return ports_link_open(&pools->link, loop, conns);
}

void pools_close(struct pools *pools)
{
    for (unsigned i = 0; i < CONF_POOLS_MAX; i++)
        close_source(&pools->sources[i]);
    ports_link_close(&pools->link);
    uv_close((uv_handle_t *)&pools->tick, NULL);
    uv_close((uv_handle_t *)&pools->update, NULL);
}
