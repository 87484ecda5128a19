// SPDX-License-Identifier: MIT
#include "state.h"

#include <errno.h>
#include <stdio.h>

#include "conf/members.h"
#include "conf/routed.h"
#include "conf/slots.h"
#include "engine/convert.h"

static void pack_reload(const struct reload *reload, struct pack *pack)
{
    pack_key_map(pack, STATUS_KEY(top, reload));
    pack_key_uint(pack, STATUS_KEY(reload, number), reload->number);
    pack_key_bool(pack, STATUS_KEY(reload, pending),
                  reload->phase != RELOAD_IDLE || reload->number < reload->requests);
    pack_key_text(pack, STATUS_KEY(reload, applied),
                  reload->has_result && !reload->failed ? reload->text : nullptr);
    pack_key_text(pack, STATUS_KEY(reload, error), reload->failed ? reload->text : nullptr);
    pack_end(pack);
}

static void pack_swarm(const struct engine *engine, struct pack *pack)
{
    uint8_t nodes[2];

    if (!core_swarm_is_split(engine->core, engine->now, nodes)) {
        pack_key_nil(pack, STATUS_KEY(top, swarm_split));
        return;
    }
    pack_key_array(pack, STATUS_KEY(top, swarm_split));
    pack_text(pack, engine->conf.nodes[nodes[0]].name);
    pack_text(pack, engine->conf.nodes[nodes[1]].name);
    pack_end(pack);
}

/* Packs the condition that this node is waiting for, or nil if it is running. */
static void pack_waits_for(const struct engine *engine, struct pack *pack)
{
    const struct conf_node *self = &engine->conf.nodes[engine->core_config.self];
    char text[TEXT_MAX / 2];
    const char *words = text;
    enum ipc_wait code = IPC_WAIT_BIND;

    if (engine->running) {
        code = IPC_WAIT_NONE;
        words = nullptr;
    } else if (engine->retry.ns != 0) {
        code = IPC_WAIT_NAME;
        words = "another host to stop using this node's name";
    } else if (engine->own_address_is_vip) {
        code = IPC_WAIT_OTHER_ADDRESS;
        words = "another address, because its own address is a VIP";
    } else if (engine->status_only) {
        code = IPC_WAIT_ADDRESS;
        words = engine->conf.is_open ? "an address on the link of a VIP"
                                     : "the address of a configured node";
    } else {
        (void)snprintf(text, sizeof text, "%s%s to be assigned and UDP port %u to be free",
                       CONF_ADDRESS_STRING(&self->addresses[0]),
                       self->address_count > 1 ? " (or another of its addresses)" : "",
                       engine->conf.port);
    }
    pack_key_text(pack, STATUS_KEY(top, waits_for), words);
    pack_key_text(pack, STATUS_KEY(top, waits_for_code), ipc_waits[code]);
}

/* A holder_only check shows no result from an earlier time as the holder, except for a failure that
 * still counts. Its first result is due from the takeover on. */
static void pack_last_result(const struct engine *engine, uint8_t index,
                             const struct check_view *view, struct pack *pack)
{
    const struct check_status *note = &engine->inputs.checks[index];
    const bool is_holder_only = engine->conf.checks[index].holder_only;
    const bool is_outdated = is_holder_only && mono_before(note->heard_at, view->runs_since);
    const bool has_detail = note->heard && (!is_outdated || view->state == CHECK_FAILED);
    const struct mono heard_at = is_outdated ? view->runs_since : note->heard_at;

    pack_key_text(pack, STATUS_KEY(check, detail), has_detail ? note->detail : nullptr);
    pack_key_uint_if(pack, STATUS_KEY(check, heard_ms), is_holder_only ? view->runs : note->heard,
                     mono_elapsed(engine->now, heard_at) / NS_PER_MS);
    pack_key_bool(pack, STATUS_KEY(check, error), has_detail && note->is_error);
    pack_key_bool(pack, STATUS_KEY(check, lingers), has_detail && note->lingers && !note->is_error);
    pack_key_bool(pack, STATUS_KEY(check, running), view->runs);
    pack_key_bool(pack, STATUS_KEY(check, starting),
                  view->runs && (is_outdated || note->is_starting));
}

static void pack_check(const struct engine *engine, uint8_t index, struct pack *pack)
{
    const struct conf_check *check = &engine->conf.checks[index];
    const struct check_view view = engine_check(engine, index);

    pack_map(pack);
    pack_key_text(pack, STATUS_KEY(check, name), check->name);
    pack_key_text(pack, STATUS_KEY(check, kind), conf_check_kind_name(check->kind));
    pack_key_bool_if(pack, STATUS_KEY(check, ok), view.state != CHECK_UNKNOWN,
                     view.state == CHECK_OK);
    pack_last_result(engine, index, &view, pack);
    pack_key_uint(pack, STATUS_KEY(check, since_ms), view.since_ns / NS_PER_MS);
    pack_key_uint(pack, STATUS_KEY(check, streak), view.streak);
    pack_key_uint(pack, STATUS_KEY(check, interval_ms), check->interval_ns / NS_PER_MS);
    pack_key_uint(pack, STATUS_KEY(check, timeout_ms), check->timeout_ns / NS_PER_MS);
    pack_key_int(pack, STATUS_KEY(check, weight), check->weight);
    pack_key_bool(pack, STATUS_KEY(check, role), check->role);
    pack_key_bool(pack, STATUS_KEY(check, holder_only), check->holder_only);
    pack_key_bool(pack, STATUS_KEY(check, decides), view.decides);
    pack_key_bool(pack, STATUS_KEY(check, awaits_task), verdicts_await_task(engine, index));
    pack_key_bool(pack, STATUS_KEY(check, on_holder), failures_affect_holder(engine, index));
    pack_key_bool(pack, STATUS_KEY(check, flapping),
                  flapping_lasts(&engine->diagnosis.failures.checks[index], engine->now));
    pack_key_uint(pack, STATUS_KEY(check, flapping_ends_ms),
                  flapping_left_ms(&engine->diagnosis.failures.checks[index], engine->now));
    /* empty if the check applies to all VIPs */
    status_pack_vip_names(engine, pack, STATUS_KEY(check, vips), check->vips);
    pack_end(pack);
}

static void pack_checks(const struct engine *engine, struct pack *pack)
{
    uint8_t slots[CHECKS_MAX];
    unsigned count = conf_slots_of_checks(&engine->conf, slots);

    pack_key_array(pack, STATUS_KEY(top, checks));
    for (unsigned i = 0; i < count; i++)
        pack_check(engine, slots[i], pack);
    pack_end(pack);
}

static void pack_drain(const struct engine *engine, struct pack *pack)
{
    const int error = engine->links.state.error;
    const char *why = error == ETIMEDOUT ? "the disk did not respond in time" : text_error(error);

    pack_key_map(pack, STATUS_KEY(top, drain));
    pack_key_bool(pack, STATUS_KEY(drain, node), engine->requests.drain.node);
    status_pack_vip_names(engine, pack, STATUS_KEY(drain, vips), engine->requests.drain.vips);
    pack_key_bool_if(pack, STATUS_KEY(drain, kept), !engine->links.state.is_pending, error == 0);
    pack_key_text(pack, STATUS_KEY(drain, error), error != 0 ? why : nullptr);
    pack_end(pack);
}

static void pack_counters(const struct engine *engine, struct pack *pack)
{
    const struct core_counters *core = core_counters(engine->core);
    const struct udp_counters *udp = &engine->network.udp.counters;

    pack_key_map(pack, STATUS_KEY(top, counters));
    pack_key_uint(pack, STATUS_KEY(counters, received), udp->received);
    pack_key_uint(pack, STATUS_KEY(counters, receive_errors), udp->receive_errors);
    pack_key_uint(pack, STATUS_KEY(counters, beacons_dropped), engine->peers.dropped);
    pack_key_uint(pack, STATUS_KEY(counters, sent), udp->sent);
    pack_key_uint(pack, STATUS_KEY(counters, send_errors), udp->send_errors);
    pack_key_uint(pack, STATUS_KEY(counters, takeovers), core->takeovers);
    pack_key_uint(pack, STATUS_KEY(counters, handovers), core->handovers);
    pack_key_uint(pack, STATUS_KEY(counters, suspicions), core->suspicions);
    pack_key_uint(pack, STATUS_KEY(counters, deaths), core->deaths);
    pack_key_uint(pack, STATUS_KEY(counters, lateness_max_us), core->lateness_max_ns / 1000);
    pack_key_uint(pack, STATUS_KEY(counters, stalls), core->stalls);
    pack_key_uint(pack, STATUS_KEY(counters, conflicts), core->conflicts);
    pack_key_map(pack, STATUS_KEY(counters, drops));
    for (unsigned d = DROP_NONE + 1; d < DROP_COUNT; d++)
        pack_key_uint(pack, drop_name((enum drop)d), engine->network.wire.drops[d]);
    pack_end(pack);
    pack_end(pack);
}

/* Packs the configured names that do not match exactly one node. */
static void pack_names(const struct engine *engine, struct pack *pack)
{
    const struct conf *conf = &engine->conf;
    const unsigned count = engine->status_only ? 0 : conf->settings_count;

    pack_key_text(pack, STATUS_KEY(top, alias_of),
                  conf->identity.name_status == CONF_NAME_ALIAS ? conf->identity.name : nullptr);
    pack_key_array(pack, STATUS_KEY(top, unmatched_names));
    for (unsigned i = 0; i < count; i++)
        if (conf_match_nodes(conf, conf->settings[i].name) == 0)
            pack_text(pack, conf->settings[i].name);
    pack_end(pack);
    pack_key_array(pack, STATUS_KEY(top, ambiguous_names));
    for (unsigned i = 0; i < count; i++)
        if (conf_name_is_ambiguous(conf, i))
            pack_text(pack, conf->settings[i].name);
    pack_end(pack);
}

static void pack_secret_mtimes(const struct conf *conf, struct pack *pack)
{
    pack_key_map(pack, STATUS_KEY(top, secret_mtimes_ms));
    if (conf->key_file_mtime_ms > 0)
        pack_key_int(pack, conf->key_file, conf->key_file_mtime_ms);
    if (conf->node_key_file_mtime_ms > 0)
        pack_key_int(pack, conf->node_key_file, conf->node_key_file_mtime_ms);
    if (conf->webhook_file_mtime_ms > 0)
        pack_key_int(pack, conf->webhook_file, conf->webhook_file_mtime_ms);
    pack_end(pack);
}

static void pack_host(const struct engine *engine, struct pack *pack)
{
    const struct symptoms *symptoms = &engine->diagnosis.symptoms;

    pack_key_uint(pack, STATUS_KEY(top, port), engine->conf.port);
    pack_key_text(pack, STATUS_KEY(top, key_file), engine->conf.key_file);
    if (engine->conf.file[0] != '\0') {
        pack_key_text(pack, STATUS_KEY(top, config_file), engine->conf.file);
        pack_key_int(pack, STATUS_KEY(top, config_mtime_ms), engine->conf.file_mtime_ms);
    } else {
        pack_key_nil(pack, STATUS_KEY(top, config_file));
        pack_key_nil(pack, STATUS_KEY(top, config_mtime_ms));
    }
    pack_secret_mtimes(&engine->conf, pack);
    pack_key_text(pack, STATUS_KEY(top, state_dir), engine->conf.state_dir);
    pack_names(engine, pack);
    host_faults_pack(&engine->diagnosis.host_faults, &engine->conf, pack);
    pack_key_bool(pack, STATUS_KEY(top, environment),
                  (engine->deployment & IPC_FROM_ENVIRONMENT) != 0);
    pack_key_bool(pack, STATUS_KEY(top, container), (engine->deployment & IPC_IN_CONTAINER) != 0);
    pack_key_bool(pack, STATUS_KEY(top, lacks_units), (engine->deployment & IPC_LACKS_UNITS) != 0);
    pack_key_bool(pack, STATUS_KEY(top, memory_locked),
                  engine->resident.is_locked && !engine->diagnosis.host_faults.is_keeper_unlocked);
    pack_key_age(pack, STATUS_KEY(top, stranger_ms), symptoms->unknown_sender, engine->now);
    pack_key_uint(pack, STATUS_KEY(top, stalls_lately),
                  episode_count(&symptoms->stalls, engine->now));
}

static void pack_address(const struct ip_address *ip, struct pack *pack)
{
    pack_text(pack, ip->length != 0 ? CONVERT_IP_STRING(ip) : nullptr);
}

static void pack_refusal(const struct discovery_refusal *refusal, struct pack *pack)
{
    pack_map(pack);
    pack_key_text(pack, STATUS_KEY(refusal, why), refusal_name(refusal->why));
    pack_key_text(pack, STATUS_KEY(refusal, name), refusal->other.name);
    pack_key_array(pack, STATUS_KEY(refusal, addresses));
    for (unsigned i = 0; i < refusal->other.address_count; i++)
        pack_address(&refusal->other.addresses[i], pack);
    pack_end(pack);
    pack_key_uint(pack, STATUS_KEY(refusal, priority), refusal->other.priority);
    pack_text(pack, STATUS_KEY(refusal, name_used_at));
    pack_address(&refusal->name_user, pack);
    pack_end(pack);
}

static void pack_refusals(const struct discovery *discovery, struct pack *pack)
{
    if (discovery != nullptr && discovery->refusal.why != REFUSAL_NONE) {
        pack_text(pack, STATUS_KEY(top, refused_by));
        pack_refusal(&discovery->refusal, pack);
    } else {
        pack_key_nil(pack, STATUS_KEY(top, refused_by));
    }
    pack_key_array(pack, STATUS_KEY(top, refuses));
    for (unsigned i = 0; discovery != nullptr && i < DISCOVERY_REFUSED_MAX; i++)
        if (discovery->refused[i].why != REFUSAL_NONE)
            pack_refusal(&discovery->refused[i], pack);
    pack_end(pack);
}

static void pack_seeds(const struct discovery *discovery, const char *key, enum seed_state state,
                       struct pack *pack)
{
    pack_key_array(pack, key);
    for (unsigned i = 0; i < discovery->join.count; i++)
        if (discovery->seeds[i].state == state)
            pack_text(pack, CONVERT_IP_STRING(&discovery->seeds[i].address));
    pack_end(pack);
}

static const char *find_vip_that_needs_join(const struct conf *conf)
{
    for (unsigned i = 0; i < conf->vip_count; i++)
        if (conf_needs_join(conf, &conf->vips[i]))
            return conf->vips[i].name;
    return nullptr;
}

static void pack_join(const struct discovery *discovery, const struct conf *conf, struct pack *pack)
{
    if (discovery == nullptr || !discovery->is_open) {
        pack_key_nil(pack, STATUS_KEY(top, join));
        return;
    }
    const struct discovery_join *join = &discovery->join;

    pack_key_map(pack, STATUS_KEY(top, join));
    pack_seeds(discovery, STATUS_KEY(join, answered), SEED_ANSWERED, pack);
    pack_seeds(discovery, STATUS_KEY(join, silent), SEED_SILENT, pack);
    pack_seeds(discovery, STATUS_KEY(join, self), SEED_SELF, pack);
    pack_key_uint(pack, STATUS_KEY(join, unresolved), join->unresolved);
    pack_key_text(pack, STATUS_KEY(join, needed_for), find_vip_that_needs_join(conf));
    pack_key_uint_if(pack, STATUS_KEY(join, silent_ms), join->is_silent,
                     mono_elapsed(discovery->now, join->silent_since) / NS_PER_MS);
    pack_end(pack);
}

/* Returns min_nodes, capped at the number of configured nodes unless other nodes may join. */
static unsigned min_nodes(const struct conf *conf)
{
    const unsigned listed = (unsigned)__builtin_popcountll(conf_nodes(conf));

    return conf->is_open || conf->min_nodes < listed ? conf->min_nodes : listed;
}

static void pack_redundancy(const struct redundancy *redundancy, const struct conf *conf,
                            struct mono now, struct pack *pack)
{
    pack_key_uint(pack, STATUS_KEY(top, min_nodes), min_nodes(conf));
    pack_key_array(pack, STATUS_KEY(top, swarm_missing));
    for (unsigned i = 0; i < redundancy->stack.count; i++) {
        if (redundancy->missing_since[i].ns != 0) {
            pack_map(pack);
            pack_key_text(pack, STATUS_KEY(missing, name), redundancy->stack.nodes[i].name);
            pack_key_age(pack, STATUS_KEY(missing, since_ms), redundancy->missing_since[i], now);
            pack_key_bool(pack, STATUS_KEY(missing, has_task), redundancy->stack.is_assumed == 0);
            pack_end(pack);
        }
    }
    pack_end(pack);
}

/* The webhook process replies to each situation, unless it has crashed or hangs. */
#define WEBHOOK_SILENCE_NS (5 * NS_PER_S)

static void pack_webhook(const struct webhook_link *link, struct mono now, struct pack *pack)
{
    if (link->situation == nullptr) {
        pack_key_nil(pack, STATUS_KEY(top, webhook));
        return;
    }
    struct mono since = {link->delivery.failing_since_ns};
    const char *error = since.ns != 0 ? link->delivery.error : nullptr;

    if (link->unanswered.ns != 0 && mono_elapsed(now, link->unanswered) > WEBHOOK_SILENCE_NS) {
        since = link->unanswered;
        error = "vipgossip-webhook does not respond";
    }
    pack_key_map(pack, STATUS_KEY(top, webhook));
    pack_key_uint(pack, STATUS_KEY(webhook, queued), link->delivery.queued);
    pack_key_uint(pack, STATUS_KEY(webhook, dropped), link->delivery.dropped);
    pack_key_text(pack, STATUS_KEY(webhook, error), error);
    pack_key_age(pack, STATUS_KEY(webhook, failing_ms), since, now);
    pack_end(pack);
}

static void pack_notify_faults(const struct notify_faults *faults, struct pack *pack)
{
    pack_key_array(pack, STATUS_KEY(top, notify_faults));
    for (unsigned i = 0; i < faults->count; i++) {
        const struct ipc_notify_result *result = &faults->results[i];

        pack_map(pack);
        pack_key_text(pack, STATUS_KEY(notify, vip), result->vip);
        pack_key_text(pack, STATUS_KEY(notify, state), conf_notify_state_name(result->call.state));
        pack_key_text(pack, STATUS_KEY(notify, script), result->script);
        pack_key_bool(pack, STATUS_KEY(notify, started), result->end != IPC_NOTIFY_NOT_STARTED);
        pack_key_text(pack, STATUS_KEY(notify, detail), result->detail);
        pack_end(pack);
    }
    pack_end(pack);
}

void status_reply_pack(const struct engine *engine, struct pack *pack)
{
    const struct conf *conf = &engine->conf;
    const struct discovery *discovery = engine->running ? &engine->peers.discovery : nullptr;

    pack_map(pack);
    pack_key_text(pack, STATUS_KEY(top, version), VG_VERSION);
    pack_key_text(pack, STATUS_KEY(top, cluster), conf->cluster);
    pack_key_bool(pack, STATUS_KEY(top, open), conf->is_open);
    pack_key_text(pack, STATUS_KEY(top, node),
                  engine->status_only && engine->retry.ns == 0
                      ? nullptr
                      : conf->nodes[engine->core_config.self].name);
    pack_waits_for(engine, pack);
    pack_key_uint_if(pack, STATUS_KEY(top, retry_ms), engine->retry.ns != 0,
                     mono_elapsed(engine->retry, engine->now) / NS_PER_MS);
    pack_key_uint(pack, STATUS_KEY(top, interval_ms), conf->interval_ns / NS_PER_MS);
    pack_key_uint(pack, STATUS_KEY(top, uptime_ms),
                  mono_elapsed(engine->now, engine->started) / NS_PER_MS);
    pack_key_bool(pack, STATUS_KEY(top, starting), core_is_starting(engine->core));
    pack_key_uint(pack, STATUS_KEY(top, abstains_ms),
                  (core_abstains_ns(engine->core) + NS_PER_MS - 1) / NS_PER_MS);
    pack_key_bool(pack, STATUS_KEY(top, mute), engine->step.cannot_send);
    pack_key_bool(pack, STATUS_KEY(top, isolated), isolation_is_possible(engine));
    pack_host(engine, pack);
    status_pack_vips(engine, pack);
    status_pack_nodes(engine, pack);
    pack_refusals(discovery, pack);
    pack_join(discovery, conf, pack);
    pack_checks(engine, pack);
    pack_key_bool(pack, STATUS_KEY(top, checker_lost), engine->links.checker.is_lost);
    pack_key_bool(pack, STATUS_KEY(top, checker_stalled), engine->links.checker.is_stalled);
    status_pack_mistakes(engine, pack);
    pack_swarm(engine, pack);
    pack_redundancy(&engine->diagnosis.redundancy, conf, engine->now, pack);
    pack_drain(engine, pack);
    pack_reload(&engine->inputs.reload, pack);
    pack_webhook(&engine->report.webhook, engine->now, pack);
    pack_notify_faults(&engine->hooks.notify_faults, pack);
    pack_counters(engine, pack);
    pack_end(pack);
}
