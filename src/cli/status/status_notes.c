// SPDX-License-Identifier: MIT
#include "status_notes.h"

#include "shared/duration.h"
#include "shared/facts.h"

#include <inttypes.h>
#include <pwd.h>
#include <stdbool.h>
#include <string.h>

#define LOSS_PERCENT 10.0
#define STALLS_MANY  3
#define LEFT_MS      10000 /* a restart takes less */

/* A manager of its swarm has drained it, so it serves last. */
static void print_availability(const json_t *node, FILE *out)
{
    const char *name = facts_text_or(node, "name", "?");
    const char *by = facts_text(node, "availability_by");
    const bool is_drained = facts_is(node, "availability", "drain");

    if (!is_drained && !facts_is(node, "availability", "pause"))
        return;
    (void)fprintf(
        out, "Note: %s is %s in the swarm, %s%s: docker node update --availability active %s\n",
        name, is_drained ? "drained" : "paused", by != NULL ? "says " : "as a manager said last",
        by != NULL ? by : "", name);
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
        (void)fprintf(out,
                      "Note: %s asked on the wire who has VIP %s and gets no answer from %s, "
                      "though others do: look at the network between the two.\n",
                      json_string_value(node), facts_text_or(vip, "name", "?"), holder);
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
        (void)fprintf(out, ", by the user with id %" PRId64, uid);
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
        (void)fprintf(out,
                      ", and takes no VIP while another candidate lives: 'vipgossip undrain' on %s "
                      "takes that back.\n",
                      name);
        return;
    }
    json_array_foreach(vips, i, vip)
    {
        (void)fprintf(out, "Note: %s is drained for VIP %s", name, json_string_value(vip));
        print_order(node, out);
        (void)fprintf(out, ": 'vipgossip undrain --vip %s' on %s takes that back.\n",
                      json_string_value(vip), name);
    }
}

/* A shutdown is no problem; one that was not meant looks the same from here, as does a node that
 * has come back with another port. */
static void print_left(const json_t *node, FILE *out)
{
    const char *name = facts_text_or(node, "name", "?");
    const int64_t since_ms = facts_number(node, "last_heard_ms");

    if (facts_is(node, "state", "left") && since_ms >= LEFT_MS)
        (void)fprintf(out,
                      "Note: %s was shut down %s ago, and has not come back on this node's port: "
                      "type 'systemctl start vipgossipd' on %s; if it runs already, type "
                      "'vipgossip doctor' on %s, which says which port to set.\n",
                      name, duration_from_ms(since_ms).text, name, name);
}

static bool is_live_peer(const json_t *facts, const char *name)
{
    const json_t *node;
    size_t i;

    json_array_foreach(json_object_get(facts, "nodes"), i, node)
    {
        if (name != NULL && facts_is(node, "name", name))
            return facts_is(node, "state", "alive") && !facts_is_true(node, "self");
    }
    return false;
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
        if (is_live_peer(facts, json_string_value(other)))
            (void)fprintf(out,
                          "Note: %s does not hear %s directly: 'vipgossip doctor' on %s says where "
                          "the network or a firewall drops UDP between the two.\n",
                          name, json_string_value(other), name);
    }
}

/* A lossy path, which heartbeats survive and connections suffer from. */
static void print_loss(const json_t *facts, const json_t *node, FILE *out)
{
    const double loss = json_number_value(json_object_get(node, "loss_percent"));

    if (loss >= LOSS_PERCENT && facts_is(node, "state", "alive"))
        (void)fprintf(out,
                      "Note: %.0f %% of what %s sends to %s is lost: look at the link between them "
                      "('ip -s link' on both counts errors and drops).\n",
                      loss, facts_text_or(node, "name", "?"), facts_text_or(facts, "node", "?"));
}

static void print_stalls(const json_t *facts, FILE *out)
{
    const int64_t stalls = facts_number(facts, "stalls_lately");

    if (stalls >= STALLS_MANY)
        (void)fprintf(out,
                      "Note: the host of %s stood still %" PRId64
                      " times lately, for more than half "
                      "an interval each: look at its load ('uptime'); `realtime = true` keeps load "
                      "from the heartbeats.\n",
                      facts_text_or(facts, "node", "this node"), stalls);
}

/* Why the VIP moved, if the holder ran all the time. Again and again is a problem. */
static void print_fall(const json_t *facts, const json_t *vip, FILE *out)
{
    const json_t *fallen = json_object_get(vip, "fell_silent");
    const char *node = facts_text(fallen, "node");

    if (node == NULL)
        return;
    (void)fprintf(out, "Note: VIP %s left %s %s ago, because %s ", facts_text_or(vip, "name", "?"),
                  node, duration_from_ms(facts_number(fallen, "last_ms")).text, node);
    if (facts_is(facts, "node", node))
        (void)fprintf(out, "stood still for a moment: look at its load");
    else
        (void)fprintf(out, "was silent for a moment, though it ran: look at its network and load");
    (void)fprintf(out,
                  " ('vmstat 1' on %s; the column st is time that a hypervisor took). `realtime = "
                  "true` keeps load from the heartbeats, a longer `interval` rides out the rest.\n",
                  node);
}

static void print_served(const char *node, int64_t count, const json_t *vip, FILE *out)
{
    (void)fprintf(out, "Note: %s still serves %" PRId64 " connection%s of VIP %s", node, count,
                  count == 1 ? "" : "s", facts_text_or(vip, "name", "?"));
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
        (void)fputs(", because a test frame with a foreign source address did not arrive: check "
                    "port security or source filters on the link",
                    out);
    else if (strcmp(obstacle, "unreachable") == 0)
        (void)fputs(", because the former holder did not reply to probes: check its host, link "
                    "and firewall",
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
    if (error != NULL)
        (void)fprintf(out,
                      "Note: a planned move resets the connections of VIP %s, because this host "
                      "cannot keep them (%s): 'vipgossip doctor' says what is missing.\n",
                      facts_text_or(vip, "name", "?"), error);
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
                      "Note: %s has restarted and gives no vote for another %.1f s; wait that long "
                      "before you stop another node.\n",
                      facts_text_or(facts, "node", "this node"),
                      (double)facts_number(facts, "abstains_ms") / 1e3);
    print_stalls(facts, out);
    json_array_foreach(json_object_get(facts, "vips"), i, vip)
    {
        const int64_t removals = facts_number(vip, "foreign_removals");
        print_reach(vip, out);
        print_fall(facts, vip, out);
        print_kept(facts, vip, out);
        if (removals <= 0)
            continue;
        (void)fprintf(out,
                      "Note: another program removed an address of VIP %s from this node (%" PRId64
                      " so far), and it was put back: type 'journalctl -u vipgossipd -g removed' "
                      "on %s, which names the process; if that manages the interface, 'vipgossip "
                      "doctor' says how to keep it from the VIP.\n",
                      facts_text_or(vip, "name", "?"), removals,
                      facts_text_or(facts, "node", "this node"));
    }
    json_array_foreach(json_object_get(facts, "nodes"), i, node)
    {
        print_availability(node, out);
        print_drained(node, out);
        print_left(node, out);
        print_cut(facts, node, out);
        print_loss(facts, node, out);
    }
}
