// SPDX-License-Identifier: MIT
#include "pools/outgoing.h"

#include "base/tickle.h"

#include "common/clock.h"
#include "common/span.h"
#include "log/log.h"

#include <netinet/in.h>
#include <time.h>

/* How long connections stay suspended although their container could reconnect from the node's own
 * address. */
#define PATIENCE_S 20U
/* Conntrack forgets a connection with unacknowledged data after 5 minutes. After that, its
 * container could no longer be reset. */
#define SUSPENSION_MAX_NS (240 * NS_PER_S)

/* A sweep waits briefly, so that it delays no handover and follows the sweep of incoming flows,
 * which may free a UDP port. */
#define SWEEP_DELAY_NS (20 * NS_PER_MS)
#define REPEAT_NS      NS_PER_S
/* A test may be lost while the network learns where the address is, or until a switch port
 * forwards. The pauses between tests double, so they span a minute. */
#define TESTS 7U
/* A busy flow may get a new entry before the first sweep has deleted the entry that blocks its
 * source port, so a second sweep follows. */
#define RECLAIMS 2U

/* --- the addresses --- */

enum fate {
    FATE_KEEP,
    FATE_TEST,
    FATE_SUSPEND,
    FATE_END,
};

static bool is_here(const struct outgoing *outgoing, unsigned vip)
{
    /* With egress, use the state of the rules, so that the result agrees with their senders. */
    if ((outgoing->egress.wanted & BIT(vip)) != 0)
        return outgoing->egress.rules.sources[vip].sender_count > 0;
    return rtnetlink_is_local(&outgoing->kernel->route, &outgoing->addresses[vip].address, 0);
}

/* Returns false if the link is down or all senders are paused, so that a reset would help nobody.
 */
static bool could_reconnect(const struct outgoing *outgoing, unsigned vip)
{
    const struct mapping *mapping = &outgoing->ports->mappings[vip];
    const unsigned ifindex = outgoing->addresses[vip].ifindex;
    struct kernel_link link;

    if (ifindex != 0 && rtnetlink_get_link(&outgoing->kernel->route, ifindex, &link) == 0 &&
        !link.carrier)
        return false;
    for (unsigned i = 0; i < mapping->sender_count; i++)
        if (mapping->senders[i].state != IPC_SENDER_PAUSED)
            return true;
    return mapping->sender_count == 0;
}

/* Updates the VIP's timestamps, and returns what to do with its connections. */
static enum fate review_address(struct outgoing *outgoing, unsigned vip, uint64_t now_ns)
{
    struct outgoing_address *one = &outgoing->addresses[vip];

    if (is_here(outgoing, vip)) {
        if (one->left_ns != 0)
            one->tests_left = TESTS;
        one->left_ns = 0;
        return one->tests_left > 0 ? FATE_TEST : FATE_KEEP;
    }
    if (one->left_ns == 0)
        one->left_ns = one->waiting_ns = now_ns;
    if (!could_reconnect(outgoing, vip))
        one->waiting_ns = now_ns;
    if ((outgoing->elsewhere & BIT(vip)) != 0 || now_ns - one->left_ns >= SUSPENSION_MAX_NS ||
        now_ns - one->waiting_ns >= PATIENCE_S * NS_PER_S)
        return FATE_END;
    return FATE_SUSPEND;
}

/* --- the conntrack entries --- */

struct sweep {
    struct outgoing *outgoing;
    uint32_t cut;  /* a bit for each VIP whose connections end even if this host has it */
    bool is_first; /* the first sweep after the start */
    bool is_last;  /* the last sweep before the exit */

    enum fate fates[VIPS_MAX];
    uint32_t used;  /* a bit for each VIP that is the source of an entry */
    bool has_tcp;   /* at least one TCP connection remains */
    bool is_ending; /* an entry stays only until its container has been reset */
};

/* Makes the guard reset the container's connection. Returns true if the conntrack entry is no
 * longer needed for that. */
static bool reset_connection(struct netlink *netfilter, const struct conntrack_entry *entry,
                             bool *has_warned)
{
    if (!entry->is_open || !entry->is_established)
        return true;
    conntrack_set_label(netfilter, entry, LABEL_ENDED, true);
    if (!tickle_container(entry, true) && !*has_warned) {
        *has_warned = true;
        log_warning("cannot reset a container's connection, which may hang: the firewall drops the "
                    "packet; accept all output to Docker's bridges");
    }
    return conntrack_has_label(entry, LABEL_ENDED); /* the previous sweep has labelled it */
}

/* Before an exit, gives a busy kernel the time to pass tickles, ACKs and resets. */
static void await_resets(void)
{
    (void)nanosleep(&(struct timespec){.tv_nsec = 50 * NS_PER_MS}, nullptr);
}

/* This function and those that call it return true if the entry is to be deleted. */
static bool end_entry(struct sweep *sweep, const struct conntrack_entry *entry)
{
    const bool is_done =
        reset_connection(&sweep->outgoing->kernel->netfilter, entry, &sweep->outgoing->has_warned);

    sweep->is_ending |= !is_done;
    return is_done;
}

static bool visit_tcp(struct sweep *sweep, unsigned vip, const struct conntrack_entry *entry)
{
    const struct egress_source *source = &sweep->outgoing->egress.rules.sources[vip];

    if (sweep->fates[vip] == FATE_SUSPEND && !entry->is_open)
        return true;
    /* The guard of any stopped cluster resets orphaned connections, so a daemon that takes a
     * connection over must clear that label. */
    if (conntrack_has_label(entry, LABEL_ORPHANED) != sweep->is_last)
        conntrack_set_label(&sweep->outgoing->kernel->netfilter, entry, LABEL_ORPHANED,
                            sweep->is_last);
    if (sweep->fates[vip] == FATE_TEST) {
        if (egress_find_sender(source, &entry->client) == nullptr)
            return end_entry(sweep, entry); /* another container uses the address now */
        if (entry->is_open && entry->is_established)
            (void)tickle_container(entry, false);
    }
    sweep->has_tcp = true;
    return false;
}

/* Returns true if the entry of a flow other than TCP must be deleted. The entry of a busy flow
 * would never expire. */
static bool is_outdated_flow(const struct sweep *sweep, unsigned vip,
                             const struct conntrack_entry *entry)
{
    const struct outgoing *outgoing = sweep->outgoing;
    const struct mapping_sender *sender =
        egress_find_sender(&outgoing->egress.rules.sources[vip], &entry->client);
    const bool has_own_port = entry->source_port == entry->client_port;

    /* An entry in the conntrack zone can stay: it still passes replies, and the container's packets
     * no longer match it. */
    if (sweep->fates[vip] == FATE_SUSPEND)
        return !entry->has_zone;
    if (sender == nullptr)
        return true;
    if (sender->state == IPC_SENDER_REPLACED)
        return has_own_port;
    return !has_own_port && outgoing->addresses[vip].reclaims_left > 0;
}

static bool visit_entry(void *arg, const struct conntrack_entry *entry)
{
    struct sweep *sweep = arg;
    const struct outgoing *outgoing = sweep->outgoing;
    struct netlink *route = &outgoing->kernel->route;
    const bool is_tcp = entry->protocol == IPPROTO_TCP;

    /* Once its SYN has a reply, a TCP connection would not survive a change of its source. */
    if (!conntrack_has_label(entry, LABEL_TRANSLATED))
        return (!is_tcp || entry->is_connecting) &&
               egress_find_bypassed(&outgoing->egress, route, entry) < VIPS_MAX;
    if (conntrack_has_label(entry, LABEL_ENDED))
        return end_entry(sweep, entry);
    EACH_BIT (vip, outgoing->watched) {
        if (!conf_address_equal(&outgoing->addresses[vip].address, &entry->source))
            continue;
        if (sweep->fates[vip] == FATE_END)
            return end_entry(sweep, entry);
        sweep->used |= BIT(vip);
        return is_tcp ? visit_tcp(sweep, vip, entry) : is_outdated_flow(sweep, vip, entry);
    }
    /* The source was in a pool of the earlier daemon, or it belongs to another cluster. */
    return sweep->is_first && !rtnetlink_is_local(route, &entry->source, 0) &&
           end_entry(sweep, entry);
}

static void sweep_within(struct outgoing *outgoing, uint64_t delay_ns)
{
    outgoing->sweep_ns = span_min(outgoing->sweep_ns, clock_now_ns() + delay_ns);
}

static void plan_next_sweep(const struct sweep *sweep)
{
    struct outgoing *outgoing = sweep->outgoing;

    outgoing->sweep_ns = CLOCK_NEVER_NS;
    if (sweep->is_ending)
        sweep_within(outgoing, REPEAT_NS);
    outgoing->suspended = 0;
    EACH_BIT (vip, outgoing->watched) {
        struct outgoing_address *one = &outgoing->addresses[vip];
        const bool is_used = (sweep->used & BIT(vip)) != 0;
        const bool is_suspended = is_used && sweep->fates[vip] == FATE_SUSPEND;

        if (!is_used || is_suspended)
            one->tests_left = one->reclaims_left = 0;
        one->tests_left -= one->tests_left > 0;
        one->reclaims_left -= one->reclaims_left > 0;
        if (one->tests_left > 0)
            sweep_within(outgoing, REPEAT_NS << (TESTS - 1 - one->tests_left));
        if (one->reclaims_left > 0)
            sweep_within(outgoing, REPEAT_NS);
        outgoing->suspended |= is_suspended ? BIT(vip) : 0;
    }
    outgoing->watched = outgoing->egress.wanted | sweep->used;
}

/* Goes through the conntrack table, and returns `sweep` with the results. Set its first four
 * fields, and zero the rest. */
static struct sweep run_sweep(struct sweep sweep)
{
    struct outgoing *outgoing = sweep.outgoing;

    outgoing_update(outgoing); /* an outdated rule could create a deleted entry again */
    EACH_BIT (vip, outgoing->watched) {
        const enum fate fate = review_address(outgoing, vip, clock_now_ns());

        sweep.fates[vip] = (sweep.cut & BIT(vip)) != 0 ? FATE_END : fate;
    }
    conntrack_sweep(outgoing->kernel, (struct conntrack_filter){},
                    (struct conntrack_visitor){visit_entry, &sweep});
    plan_next_sweep(&sweep);
    if (outgoing->egress.wanted == 0 && !sweep.has_tcp && !sweep.is_ending)
        egress_rules_remove_guard(&outgoing->egress.rules);
    return sweep;
}

/* --- the events --- */

void outgoing_open(struct outgoing *outgoing, const struct conf *conf, bool was_killed)
{
    struct egress_rules *rules = &outgoing->egress.rules;

    outgoing->sweep_ns = CLOCK_NEVER_NS;
    egress_rules_init(rules, &outgoing->kernel->netfilter, conf->cluster);
    if (!was_killed && !port_rules_find_guard(rules->netfilter, rules->guard_name))
        return;
    (void)egress_rules_write_guard(rules, 0);
    outgoing->watched = conf_pool_vips(conf);
    EACH_BIT (vip, outgoing->watched)
        outgoing->addresses[vip].address = *conf_first_address(conf, vip);
    (void)run_sweep((struct sweep){.outgoing = outgoing, .is_first = true});
}

void outgoing_update(struct outgoing *outgoing)
{
    const struct egress_change change =
        egress_update(&outgoing->egress, outgoing->ports, &outgoing->kernel->route);

    EACH_BIT (vip, change.rules) {
        const struct egress_source *source = &outgoing->egress.rules.sources[vip];
        struct outgoing_address *one = &outgoing->addresses[vip];

        one->address = outgoing->ports->mappings[vip].address;
        if (source->ifindex != 0)
            one->ifindex = source->ifindex;
        if ((change.freed_ports & BIT(vip)) != 0)
            one->reclaims_left = RECLAIMS;
        sweep_within(outgoing, SWEEP_DELAY_NS);
    }
    outgoing->watched |= change.rules;
}

void outgoing_note_moves(struct outgoing *outgoing, uint32_t vips)
{
    EACH_BIT (vip, vips & outgoing->watched) {
        outgoing->addresses[vip].tests_left = TESTS;
        sweep_within(outgoing, SWEEP_DELAY_NS);
    }
}

/* A change counts as a move even if the address stays on this host, because in a split brain the
 * other holder may have reset the partners. */
void outgoing_note_elsewhere(struct outgoing *outgoing, uint32_t vips)
{
    outgoing_note_moves(outgoing, outgoing->elsewhere ^ vips);
    outgoing->elsewhere = vips;
}

void outgoing_end(struct outgoing *outgoing, uint32_t vips)
{
    if ((outgoing->watched & vips) != 0)
        (void)run_sweep((struct sweep){.outgoing = outgoing, .cut = vips});
}

void outgoing_watch(const struct outgoing *outgoing, struct loop *loop)
{
    loop_wake_at(loop, outgoing->sweep_ns);
    if (outgoing->suspended != 0)
        loop_wake_at(loop, outgoing->review_ns);
}

void outgoing_step(struct outgoing *outgoing)
{
    const uint64_t now_ns = clock_now_ns();

    if (now_ns >= outgoing->review_ns) {
        outgoing->review_ns = now_ns + REPEAT_NS;
        EACH_BIT (vip, outgoing->suspended)
            if (review_address(outgoing, vip, now_ns) != FATE_SUSPEND)
                sweep_within(outgoing, SWEEP_DELAY_NS);
    }
    if (now_ns >= outgoing->sweep_ns)
        (void)run_sweep((struct sweep){.outgoing = outgoing});
}

struct census {
    const struct outgoing *outgoing;
    struct ipc_egress_counts counts;
};

static bool count_entry(void *arg, const struct conntrack_entry *entry)
{
    struct census *census = arg;

    if (entry->protocol == IPPROTO_TCP && !entry->is_open)
        return false;
    const unsigned vip =
        egress_find_bypassed(&census->outgoing->egress, &census->outgoing->kernel->route, entry);

    if (vip < VIPS_MAX)
        census->counts.bypassing[vip]++;
    return false;
}

struct ipc_egress_counts outgoing_count(const struct outgoing *outgoing)
{
    struct census census = {outgoing, {.type = IPC_EGRESS_COUNTS}};

    if (outgoing->egress.wanted != 0)
        conntrack_sweep(outgoing->kernel, (struct conntrack_filter){},
                        (struct conntrack_visitor){count_entry, &census});
    return census.counts;
}

void outgoing_close(struct outgoing *outgoing)
{
    const struct sweep last = {.outgoing = outgoing, .is_last = true};

    if (!outgoing->egress.rules.has_guard)
        return;
    if (run_sweep(last).is_ending) {
        await_resets();
        (void)run_sweep(last);
    }
    if (outgoing->egress.rules.has_guard)
        (void)egress_rules_write_guard(&outgoing->egress.rules, PATIENCE_S);
}

static bool end_leftover(void *netfilter, const struct conntrack_entry *entry)
{
    bool has_warned = false;

    return conntrack_has_label(entry, LABEL_TRANSLATED) &&
           reset_connection(netfilter, entry, &has_warned);
}

void outgoing_clean_up(struct channels *kernel)
{
    const struct conntrack_visitor visitor = {end_leftover, &kernel->netfilter};

    conntrack_sweep(kernel, (struct conntrack_filter){}, visitor);
    await_resets();
    conntrack_sweep(kernel, (struct conntrack_filter){}, visitor);
}
