// SPDX-License-Identifier: MIT
#include "status_notes.h"

#include "shared/duration.h"
#include "shared/facts.h"
#include "shared/table.h"
#include "status/advice.h"
#include "status/peer.h"
#include "status/problems.h"
#include "text/utf8.h"

#include <inttypes.h>
#include <pwd.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#define LOSS_PERCENT 10.0
#define STALLS_MANY  3
#define LEFT_MS      10000 /* a restart takes less */
#define FALL_LAG_MS  5000  /* between a cause of silence and the end of the silence */

void status_print_remedy(FILE *out, const char *format, ...)
{
    va_list arguments;
    char *text = NULL;
    int length;

    va_start(arguments, format);
    length = vasprintf(&text, format, arguments);
    va_end(arguments);
    if (length < 0)
        return;
    utf8_clean(text);
    (void)fprintf(out, "  Fix: %s\n", text);
    free(text);
}

static const json_t *find_node(const json_t *facts, const char *name)
{
    const json_t *node;
    size_t i;

    json_array_foreach(json_object_get(facts, "nodes"), i, node)
    {
        if (name != NULL && facts_is(node, "name", name))
            return node;
    }
    return NULL;
}

/* A manager of its swarm has drained it, so it serves last. */
static void print_availability(const json_t *node, FILE *out)
{
    const char *name = facts_text_or(node, "name", "?");
    const char *by = facts_text(node, "availability_by");
    const bool is_drained = facts_is(node, "availability", "drain");

    if (!is_drained && !facts_is(node, "availability", "pause"))
        return;
    (void)fprintf(out, "Note: %s is %s in the swarm, according to %s.\n", name,
                  is_drained ? "drained" : "paused", by != NULL ? by : "the last manager heard");
    status_print_remedy(out, "to undo it, run 'docker node update --availability active %s'", name);
}

/* Some standbys reach the holder and some do not. */
static void print_reach(const json_t *vip, FILE *out)
{
    const json_t *unverified = json_object_get(vip, "unverified_by");
    const char *holder = facts_text(vip, "holder");
    const json_t *node;
    size_t i;

    if (holder == NULL || json_array_size(json_object_get(vip, "verified_by")) == 0)
        return;
    json_array_foreach(unverified, i, node)
    {
        (void)fprintf(
            out, "Note: %s gets no reply from %s when it probes VIP %s, although other nodes do.\n",
            json_string_value(node), holder, facts_text_or(vip, "name", "?"));
        status_print_remedy(out, "check the network between the two");
    }
}

/* ", for 3 m 12 s, by alice"; what another node knows began when it heard of the drain. */
static void print_order(const json_t *node, FILE *out)
{
    const int64_t since_ms = facts_number(node, "drained_ms");
    const int64_t uid = facts_number(node, "drained_by");
    const struct passwd *user = uid >= 0 ? getpwuid((uid_t)uid) : NULL;

    if (since_ms >= 0)
        (void)fprintf(out, ", for %s%s", uid >= 0 ? "" : "at least ",
                      duration_from_ms(since_ms).text);
    if (user != NULL)
        (void)fprintf(out, ", by %s", user->pw_name);
    else if (uid >= 0)
        (void)fprintf(out, ", by uid %" PRId64, uid);
}

/* An order that somebody may have forgotten. */
static void print_drained(const json_t *node, FILE *out)
{
    const char *name = facts_text_or(node, "name", "?");
    const json_t *vips = json_object_get(node, "drained_vips");
    const json_t *vip;
    size_t i;

    if (facts_is_true(node, "drained") && !facts_is(node, "availability", "drain")) {
        (void)fprintf(out, "Note: %s is drained", name);
        print_order(node, out);
        (void)fprintf(out, ".\n");
        status_print_remedy(out, "to undo it, run 'vipgossip undrain' on %s", name);
        return;
    }
    json_array_foreach(vips, i, vip)
    {
        (void)fprintf(out, "Note: %s is drained for VIP %s", name, json_string_value(vip));
        print_order(node, out);
        (void)fprintf(out, ".\n");
        status_print_remedy(out, "to undo it, run 'vipgossip undrain --vip %s' on %s",
                            json_string_value(vip), name);
    }
}

/* A shutdown is no problem; one that was not meant looks the same from here, as does a node that
 * has come back with another port. */
static void print_left(const json_t *facts, const json_t *node, FILE *out)
{
    const char *name = facts_text_or(node, "name", "?");
    const int64_t since_ms = facts_number(node, "last_heard_ms");
    const bool is_host_down = facts_is(node, "refusal", "no host");

    if (peer_state(node) != PEER_LEFT || since_ms < LEFT_MS)
        return;
    (void)fprintf(out, "Note: %s was shut down %s ago%s.\n", name, duration_from_ms(since_ms).text,
                  is_host_down ? ", and its host is unreachable" : "");
    if (is_host_down)
        status_print_remedy(out, "power on the host, or check its cable and IP address");
    else
        status_print_remedy(
            out,
            "if its host is up, %s; if the daemon is running already, run 'vipgossip doctor' on %s",
            advice_start(facts, name).text, name);
}

static bool is_live_peer(const json_t *facts, const char *name)
{
    const json_t *node = find_node(facts, name);

    return facts_is(node, "state", "alive") && !facts_is_true(node, "self");
}

/* Other nodes that hear each other through this one, say. What concerns this node itself is a
 * problem. */
static void print_cut(const json_t *facts, const json_t *node, FILE *out)
{
    const char *name = facts_text_or(node, "name", "?");
    const json_t *other;
    size_t i;

    if (!is_live_peer(facts, name))
        return;
    json_array_foreach(json_object_get(node, "unheard"), i, other)
    {
        if (is_live_peer(facts, json_string_value(other))) {
            (void)fprintf(out, "Note: %s does not hear %s directly.\n", name,
                          json_string_value(other));
            status_print_remedy(out, "run 'vipgossip doctor' on %s to find where UDP is dropped",
                                name);
        }
    }
}

/* A lossy path, which heartbeats survive and connections suffer from. */
static void print_loss(const json_t *facts, const json_t *node, FILE *out)
{
    const double loss = json_number_value(json_object_get(node, "loss_percent"));

    if (loss >= LOSS_PERCENT && facts_is(node, "state", "alive")) {
        (void)fprintf(out, "Note: %.0f %% of the packets from %s to %s are lost.\n", loss,
                      facts_text_or(node, "name", "?"), facts_text_or(facts, "node", "?"));
        status_print_remedy(out, "check the link; 'ip -s link' on both shows errors and drops");
    }
}

static void print_stalls(const json_t *facts, FILE *out)
{
    const int64_t stalls = facts_number(facts, "stalls_lately");

    if (stalls >= STALLS_MANY) {
        (void)fprintf(out,
                      "Note: the host of %s stalled %" PRId64
                      " times recently, for more than half an interval each.\n",
                      facts_text_or(facts, "node", "this node"), stalls);
        status_print_remedy(out, "check its load ('uptime'), and %s", advice_for_stalls(facts));
    }
}

/* Returns whether the node sent packets of that kind until its silence ended, or later. */
static bool explains_fall(const json_t *node, const char *key, int64_t fall_ms)
{
    const int64_t age_ms = facts_number(node, key);

    return age_ms >= 0 && age_ms <= fall_ms + FALL_LAG_MS;
}

/* Why the VIP moved, if the holder ran all the time. Again and again is a problem. */
static void print_fall(const json_t *facts, const json_t *vip, FILE *out)
{
    const json_t *fallen = json_object_get(vip, "fell_silent");
    const char *node = facts_text(fallen, "node");
    const int64_t fall_ms = facts_number(fallen, "last_ms");

    if (node == NULL || explains_fall(find_node(facts, node), "wrong_key_ms", fall_ms) ||
        explains_fall(find_node(facts, node), "other_cluster_ms", fall_ms))
        return;
    (void)fprintf(out, "Note: VIP %s left %s %s ago, because %s %s.\n",
                  facts_text_or(vip, "name", "?"), node, duration_from_ms(fall_ms).text, node,
                  facts_is(facts, "node", node) ? "stalled briefly" : "was briefly silent");
    status_print_remedy(out,
                        "if this repeats, check its network and load ('vmstat 1' on %s; column st "
                        "is steal time), and %s",
                        node, advice_for_stalls(facts));
}

static void print_past_conflict(const json_t *facts, const json_t *vip, FILE *out)
{
    const json_t *conflict = json_object_get(vip, "conflict");

    if (problems_conflict_is_over(facts, vip))
        (void)fprintf(out, "Note: %s stopped answering for VIP %s about %s ago.\n",
                      facts_text_or(conflict, "mac", "?"), facts_text_or(vip, "name", "?"),
                      duration_from_ms(facts_number(conflict, "last_ms")).text);
}

static void print_served(const char *node, int64_t count, const json_t *vip, FILE *out)
{
    (void)fprintf(out, "Note: %s still serves %s%" PRId64 " connection%s of VIP %s", node,
                  facts_at_least(count), count, count == 1 ? "" : "s",
                  facts_text_or(vip, "name", "?"));
}

/* Explains why connections are reset instead of kept between this node and another one. */
static void print_obstacle(const json_t *facts, const json_t *vip, const char *node,
                           const char *obstacle, FILE *out)
{
    const char *self = facts_text_or(facts, "node", "this node");
    const char *name = facts_text_or(vip, "name", "?");

    if (strcmp(obstacle, "old_release") == 0) {
        (void)fprintf(out,
                      "Note: a move of VIP %s between %s and %s resets its connections, because %s "
                      "runs an earlier release: upgrade it.\n",
                      name, self, node, node);
        return;
    }
    (void)fprintf(out, "Note: connections of VIP %s could not be kept between %s and %s", name,
                  self, node);
    if (strcmp(obstacle, "no_reply") == 0)
        (void)fprintf(out, ", because %s did not reply in time: check its load and its log", node);
    else if (strcmp(obstacle, "refused") == 0)
        (void)fprintf(out, ", because %s cannot keep connections: run 'vipgossip doctor' there",
                      node);
    else if (strcmp(obstacle, "filtered") == 0)
        (void)fputs(", because a full-size test frame with a foreign source address did not "
                    "arrive: compare the MTUs, and check port security or source filters",
                    out);
    else if (strcmp(obstacle, "unreachable") == 0)
        (void)fputs(", because the former holder did not reply to probes: check its host, link and "
                    "firewall",
                    out);
    (void)fputs(".\n", out);
}

/* Connections that outlive a planned move. */
static void print_kept(const json_t *facts, const json_t *vip, FILE *out)
{
    json_t *kept = json_object_get(vip, "kept_connections");
    const char *error = facts_text(kept, "error");
    const char *node;
    json_t *count;
    json_t *obstacle;

    if (facts_number(kept, "here") > 0) {
        print_served(facts_text_or(facts, "node", "this node"), facts_number(kept, "here"), vip,
                     out);
        (void)fprintf(out, ", for at most %s.\n",
                      duration_from_ms(facts_number(kept, "ends_ms")).text);
    }
    json_object_foreach(json_object_get(kept, "elsewhere"), node, count)
    {
        print_served(node, (int64_t)json_integer_value(count), vip, out);
        (void)fputs(".\n", out);
    }
    if (error != NULL) {
        (void)fprintf(out,
                      "Note: a planned move resets the connections of VIP %s, because this host "
                      "cannot keep them (%s).\n",
                      facts_text_or(vip, "name", "?"), error);
        status_print_remedy(out, "run 'vipgossip doctor' to see what is missing");
    }
    json_object_foreach(json_object_get(kept, "obstacles"), node, obstacle)
    {
        if (json_is_string(obstacle))
            print_obstacle(facts, vip, node, json_string_value(obstacle), out);
    }
}

void status_print_notes(const json_t *facts, FILE *out)
{
    const json_t *vip;
    const json_t *node;
    size_t i;

    if (facts_is_true(facts, "starting"))
        (void)fprintf(out, "Note: %s is starting and claims nothing yet.\n",
                      facts_text_or(facts, "node", "this node"));
    if (facts_number(facts, "abstains_ms") > 0)
        (void)fprintf(out,
                      "Note: %s has restarted and does not vote for another %.1f s; wait that long "
                      "before you stop another node.\n",
                      facts_text_or(facts, "node", "this node"),
                      (double)facts_number(facts, "abstains_ms") / 1e3);
    print_stalls(facts, out);
    json_array_foreach(json_object_get(facts, "vips"), i, vip)
    {
        const int64_t removals = facts_number(vip, "foreign_removals");
        print_reach(vip, out);
        print_fall(facts, vip, out);
        print_past_conflict(facts, vip, out);
        print_kept(facts, vip, out);
        if (removals <= 0)
            continue;
        (void)fprintf(out,
                      "Note: another program removed an address of VIP %s from this node (%" PRId64
                      " so far); it was put back.\n",
                      facts_text_or(vip, "name", "?"), removals);
        status_print_remedy(out,
                            "%s to see which process; if that manages the interface, 'vipgossip "
                            "doctor' shows how to exclude the VIP",
                            advice_is_container(facts)
                                ? "read the container's log"
                                : "run 'journalctl -u vipgossipd -g removed'");
    }
    json_array_foreach(json_object_get(facts, "nodes"), i, node)
    {
        print_availability(node, out);
        print_drained(node, out);
        print_left(facts, node, out);
        print_cut(facts, node, out);
        print_loss(facts, node, out);
    }
}
