// SPDX-License-Identifier: MIT
/*
 * absence: forgets the members that have been gone for forget_after. Missing heartbeats do not
 * prove that: a firewall may drop them, or this node may be unplugged. A member that is forgotten
 * while it runs gets no more heartbeats, and would take the VIPs. So a node tests whether the
 * member is still on a VIP's link, and whether it can receive at all [SPEC J11, J22, J23].
 */
#include "base/random.h"
#include "conflicts/presence.h"
#include "discovery/discovery_private.h"

/* The mean time between two tests of the links. Every node replies to each test, so the time grows
 * with their number, to keep below a switch's limit on ARP packets [SPEC R162]. */
#define TEST_PER_NODE_NS NS_PER_S
/* A host that is switched off needs few tests: the time grows to this part of its absence. */
#define TESTS_PER_ABSENCE   16U
#define TEST_SPACING_MAX_NS (60 * NS_PER_S)

/* The keeper reports a neighbour's reply only with the next probe, so a self-test needs two. */
#define SELF_TEST_PROBES_MIN 2U
#define SELF_TEST_PROBES_MAX 6U

static bool is_missing(const struct discovery *discovery, const struct discovery_peer *peer)
{
    return !peer->is_listed && !roster_is_live(discovery, peer->contact.id);
}

static bool has_missing_member(const struct discovery *discovery)
{
    for (int i = 0; i < discovery->peer_count; i++)
        if (is_missing(discovery, &discovery->peers[i]))
            return true;
    return false;
}

static void note_link_frames(struct discovery *discovery)
{
    for (int i = 0; i < discovery->peer_count; i++) {
        const uint8_t node = core_node_index(discovery->core, discovery->peers[i].contact.id);
        if (node != NODE_NONE)
            roster_note_shown(&discovery->peers[i], discovery->core->links[node].shown);
    }
}

static uint64_t absence_ns(const struct discovery *discovery, const struct discovery_peer *peer)
{
    return mono_elapsed(discovery->now, mono_max(peer->seen, peer->shown));
}

static uint64_t mean_spacing_ns(const struct discovery *discovery)
{
    uint64_t slow_ns = TEST_SPACING_MAX_NS;
    for (int i = 0; i < discovery->peer_count; i++) {
        const struct discovery_peer *peer = &discovery->peers[i];
        const uint64_t absent_ns = peer->tests_left > 0 ? 0 : absence_ns(discovery, peer);
        if (is_missing(discovery, peer))
            slow_ns = span_min(slow_ns, absent_ns / TESTS_PER_ABSENCE);
    }
    return span_max(slow_ns, (discovery->peer_count + 1U) * TEST_PER_NODE_NS);
}

/* Returns a random time, because all nodes miss a member at the same moment. */
static uint64_t draw_spacing_ns(const struct discovery *discovery)
{
    const uint64_t mean_ns = mean_spacing_ns(discovery);
    return mean_ns / 2 + random_siphash(discovery->core->random_key, discovery->now.ns) % mean_ns;
}

/* The first test waits too, which leaves the link to the announcements of a failover. */
static void test_links_if_due(struct discovery *discovery)
{
    struct discovery_absence *absence = &discovery->absence;
    if (!has_missing_member(discovery)) {
        absence->test_next = (struct mono){};
        return;
    }
    /* A sign of life, or another missing member, ends the slow pace. */
    if (mono_elapsed(absence->test_next, discovery->now) > mean_spacing_ns(discovery) * 3 / 2)
        absence->test_next = mono_add(discovery->now, draw_spacing_ns(discovery));
    if (!mono_reached(discovery->now, absence->test_next))
        return;
    const bool is_first = absence->test_next.ns == 0;
    absence->test_next = mono_add(discovery->now, draw_spacing_ns(discovery));
    if (is_first)
        return;
    discovery->actions->event.discovery.tests_links = true;
    for (int i = 0; i < discovery->peer_count; i++)
        if (discovery->peers[i].tests_left > 0)
            discovery->peers[i].tests_left--;
}

static bool has_timed_out(const struct discovery *discovery, int at)
{
    const struct discovery_peer *peer = &discovery->peers[at];
    return absence_ns(discovery, peer) >= discovery->forget_after_ns &&
           roster_is_forgettable(discovery, at) && !roster_runs_unheard(discovery, peer);
}

static bool has_timeout(const struct discovery *discovery)
{
    for (int i = 0; i < discovery->peer_count; i++)
        if (has_timed_out(discovery, i))
            return true;
    return false;
}

/* Starts forget_after over, because this node could not have heard its peers. */
static void restart_timeouts(struct discovery *discovery)
{
    for (int i = 0; i < discovery->peer_count; i++) {
        discovery->peers[i].seen = discovery->now;
        discovery->peers[i].is_joining = false;
    }
}

/* Advances the self-test of a node that hears no peer. Returns true once it has passed. */
static bool step_self_test(struct discovery *discovery)
{
    struct discovery_self_test *test = &discovery->absence.self_test;
    if (!mono_reached(discovery->now, test->next))
        return false;
    if (test->probes >= SELF_TEST_PROBES_MIN && !presence_is_cut_off(discovery->core, test->since))
        return true;
    if (test->probes == SELF_TEST_PROBES_MAX) {
        restart_timeouts(discovery);
        *test = (struct discovery_self_test){};
        return false;
    }
    if (test->probes++ == 0)
        test->since = discovery->now;
    test->next = mono_add(discovery->now, PRESENCE_REPLY_NS);
    discovery->actions->event.discovery.tests_links = true;
    discovery->actions->event.discovery.probes_neighbours = true;
    return false;
}

void absence_step(struct discovery *discovery)
{
    note_link_frames(discovery);
    if (presence_is_pending(discovery->core))
        return;
    const bool must_test = roster_is_alone(discovery) && has_timeout(discovery);
    if (!must_test || step_self_test(discovery)) {
        discovery->absence.self_test = (struct discovery_self_test){};
        for (int i = discovery->peer_count - 1; i >= 0; i--)
            if (has_timed_out(discovery, i))
                roster_forget(discovery, i, NOTICE_FORGOT_GONE);
    }
    test_links_if_due(discovery);
}

struct mono absence_deadline(const struct discovery *discovery)
{
    const struct discovery_self_test *test = &discovery->absence.self_test;
    return test->probes > 0 && !presence_is_pending(discovery->core) ? test->next : MONO_NEVER;
}
