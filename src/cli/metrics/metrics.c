// SPDX-License-Identifier: MIT
/*
 * The status as numbers: `vipgossip metrics`.
 *
 * A metric family is a table row that names a JSON key and its unit; an unknown value has no
 * sample. Names and units follow OpenMetrics: base units, and `_total` for counters. The
 * OpenMetrics and Prometheus formats differ only in a family's TYPE and HELP lines.
 */
#include "metrics/metrics.h"

#include "common/array.h"
#include "ipc/control.h"
#include "shared/json_field.h"
#include "shared/query.h"
#include "status/pool.h"
#include "status/problems.h"

#include <stddef.h>
#include <string.h>

enum unit {
    UNIT_PLAIN,
    UNIT_TOTAL,   /* a counter; all others are gauges */
    UNIT_MS,      /* converted to seconds */
    UNIT_US,      /* converted to seconds */
    UNIT_PERCENT, /* converted to a ratio */
    UNIT_DIFFERS, /* "differs" to 1, "same" to 0 */
};

/* A metric whose value is a number, a boolean or the length of a list in the status. */
struct family {
    const char *name; /* without "vipgossip_" and "_total" */
    const char *help;
    const char *part; /* nested object that has `key`, or nullptr */
    const char *key;
    enum unit unit;
};

#define FACT(object, key) nullptr, STATUS_KEY(object, key)
#define COUNTER(key)      STATUS_KEY(top, counters), STATUS_KEY(counters, key)

static const struct family daemon_families[] = {
    {"uptime_seconds", "Time since the daemon started.", FACT(top, uptime_ms), UNIT_MS},
    {"starting", "1 while the node is looking for its peers and claims no VIP.",
     FACT(top, starting), UNIT_PLAIN},
    {"mute", "1 if the last heartbeat could not be sent to any node.", FACT(top, mute), UNIT_PLAIN},
    {"isolated", "1 if this node hears no other, and the fault may be its own.",
     FACT(top, isolated), UNIT_PLAIN},
    {},
};

static const struct family vip_families[] = {
    {"vip_holder_age_seconds", "Time since the holder of the VIP last changed.",
     FACT(vip, since_ms), UNIT_MS},
    {"vip_holders",
     "Number of live nodes that report holding the VIP; more than 1 is a split brain.",
     FACT(vip, holders), UNIT_PLAIN},
    {"vip_standbys", "Number of nodes other than the holder that could take the VIP now.",
     FACT(vip, standbys), UNIT_PLAIN},
    {"vip_faults", "Number of live nodes that are in state fault for the VIP.", FACT(vip, faults),
     UNIT_PLAIN},
    {"vip_in_kernel", "1 if the kernel of this node has confirmed the addresses of the VIP.",
     FACT(vip, in_kernel), UNIT_PLAIN},
    {"vip_verified", "Number of standbys whose probes of the VIP were answered by the holder.",
     FACT(vip, verified_by), UNIT_PLAIN},
    {"vip_unverified", "Number of standbys whose probes of the VIP were not answered.",
     FACT(vip, unverified_by), UNIT_PLAIN},
    {"vip_votes_needed", "Number of votes needed to hold the VIP.", STATUS_KEY(vip, votes),
     STATUS_KEY(votes, needed), UNIT_PLAIN},
    {"vip_votes_granted", "Number of votes granted to this node while it claims or holds the VIP.",
     STATUS_KEY(vip, votes), STATUS_KEY(votes, granted), UNIT_PLAIN},
    {"vip_lease_seconds", "Time left on this node's lease for the VIP; 0 in mode available.",
     STATUS_KEY(vip, votes), STATUS_KEY(votes, lease_ms), UNIT_MS},
    {"vip_sees_majority",
     "1 if this node and a majority of the voters hear each other (mode quorum).",
     FACT(vip, sees_majority), UNIT_PLAIN},
    {"vip_tier", "State of the holder: 0 healthy, 1 unhealthy, 2 drained.", FACT(vip, tier),
     UNIT_PLAIN},
    {"vip_kept_connections",
     "Number of connections that this node still serves after a switchover; 65534 means at least "
     "that many.",
     STATUS_KEY(vip, kept_connections), STATUS_KEY(kept, here), UNIT_PLAIN},
    {"vip_taken", "Number of nodes on which another program has added the VIP.",
     FACT(vip, taken_on), UNIT_PLAIN},
    {"vip_moves", "Number of holder changes in the current episode.", FACT(vip, moves), UNIT_PLAIN},
    {"vip_flapping", "1 while the VIP fails again and again.", FACT(vip, flapping), UNIT_PLAIN},
    {"vip_foreign_removals", "Times that an address was restored after another program removed it.",
     FACT(vip, foreign_removals), UNIT_TOTAL},
    {},
};

static const struct family node_families[] = {
    {"node_last_heard_seconds", "Time since the node was last heard.", FACT(node, last_heard_ms),
     UNIT_MS},
    {"node_rtt_seconds", "Smoothed round-trip time to the node.", FACT(node, rtt_us), UNIT_US},
    {"node_loss_ratio", "Fraction of recent packets from the node that were lost.",
     FACT(node, loss_percent), UNIT_PERCENT},
    {"node_hears_me", "1 if the node reports that it hears this node directly.",
     FACT(node, hears_me), UNIT_PLAIN},
    {"node_healthy", "1 if the node reports that it is healthy.", FACT(node, healthy), UNIT_PLAIN},
    {"node_drained", "1 if the node reports that it is drained for all VIPs.", FACT(node, drained),
     UNIT_PLAIN},
    {"node_flapping", "1 while the node keeps crashing or being lost.", FACT(node, flapping),
     UNIT_PLAIN},
    {"node_config_differs", "1 if the node's configuration differs from this node's.",
     FACT(node, config), UNIT_DIFFERS},
    {"node_wrong_macs", "Packets in the node's name that failed authentication.",
     FACT(node, mac_failures), UNIT_TOTAL},
    {},
};

static const struct family check_families[] = {
    {"check_ok", "1 if the check passes, after rise and fall.", FACT(check, ok), UNIT_PLAIN},
    {"check_heard_seconds", "Time since the last result of the check.", FACT(check, heard_ms),
     UNIT_MS},
    {},
};

static const struct family counter_families[] = {
    {"received_datagrams", "Packets received, on all paths.", COUNTER(received), UNIT_TOTAL},
    {"sent_datagrams", "Packets sent, on all paths.", COUNTER(sent), UNIT_TOTAL},
    {"receive_errors", "Errors while receiving packets.", COUNTER(receive_errors), UNIT_TOTAL},
    {"send_errors", "Errors while sending packets.", COUNTER(send_errors), UNIT_TOTAL},
    {"takeovers", "Times that this node became the holder of a VIP.", COUNTER(takeovers),
     UNIT_TOTAL},
    {"handovers", "Times that a live holder handed a VIP over to this node.", COUNTER(handovers),
     UNIT_TOTAL},
    {"suspicions", "Times that this node marked another node as suspect.", COUNTER(suspicions),
     UNIT_TOTAL},
    {"deaths", "Times that this node declared another node dead.", COUNTER(deaths), UNIT_TOTAL},
    {"stalls", "Times that a timer fired more than half an interval late.", COUNTER(stalls),
     UNIT_TOTAL},
    {"lateness_max_seconds", "Longest delay of a timer since the daemon started.",
     COUNTER(lateness_max_us), UNIT_US},
    {"conflicts", "Times that a host outside the cluster began to use a VIP.", COUNTER(conflicts),
     UNIT_TOTAL},
    {},
};

enum type {
    TYPE_GAUGE,
    TYPE_COUNTER,
    TYPE_INFO,     /* the labels carry the data; the value is 1 */
    TYPE_STATESET, /* one sample for each possible state */
    TYPE_COUNT,
};

/* In TYPE and HELP lines, OpenMetrics uses the family's name, while the older Prometheus format
 * includes the suffix. A Prometheus parser rejects the whole text if it meets an unknown type. */
static const struct {
    const char *name;
    const char *prometheus_name;
    const char *suffix; /* appended to the name of each sample */
} types[] = {
    [TYPE_GAUGE] = {"gauge", "gauge", ""},
    [TYPE_COUNTER] = {"counter", "counter", "_total"},
    [TYPE_INFO] = {"info", "gauge", "_info"},
    [TYPE_STATESET] = {"stateset", "gauge", ""},
};
static_assert(ARRAY_SIZE(types) == TYPE_COUNT, "a line for each type");

struct text {
    FILE *out;
    enum metrics_format format;
    const char *name; /* of the family that is being printed */
    enum type type;
};

struct label {
    const char *name;
    const char *value;
};

/* A list of labels, which ends at the first one without a name. */
#define LABELS(...) ((const struct label[]){__VA_ARGS__, {}})

/* Begins a family, to which the following samples belong. */
static void print_head(struct text *text, const char *name, enum type type, const char *help)
{
    const bool open = text->format == METRICS_OPENMETRICS;
    const char *suffix = open ? "" : types[type].suffix;

    text->name = name;
    text->type = type;
    (void)fprintf(text->out, "# TYPE vipgossip_%s%s %s\n# HELP vipgossip_%s%s %s\n", name, suffix,
                  open ? types[type].name : types[type].prometheus_name, name, suffix, help);
}

/* Prints a label. The value is escaped, so that a configured name cannot break out of it. */
static void print_label(FILE *out, const struct label *label, char before)
{
    (void)fprintf(out, "%c%s=\"", before, label->name);
    for (const char *at = label->value; *at != '\0'; at++)
        if (*at == '\n')
            (void)fputs("\\n", out);
        else if (*at == '"' || *at == '\\')
            (void)fprintf(out, "\\%c", *at);
        else
            (void)fputc(*at, out);
    (void)fputc('"', out);
}

static void print_sample(const struct text *text, double value, const struct label *labels)
{
    (void)fprintf(text->out, "vipgossip_%s%s", text->name, types[text->type].suffix);
    for (const struct label *label = labels; label->name != nullptr; label++)
        print_label(text->out, label, label == labels ? '{' : ',');
    (void)fprintf(text->out, "%s %.15g\n", labels->name != nullptr ? "}" : "", value);
}

/* Converts a value to its base unit. Returns false if the value is unknown. */
static bool value_of(const json_t *fact, enum unit unit, double *ret)
{
    static const double parts[] = {[UNIT_PLAIN] = 1, [UNIT_TOTAL] = 1,     [UNIT_MS] = 1e3,
                                   [UNIT_US] = 1e6,  [UNIT_PERCENT] = 100, [UNIT_DIFFERS] = 1};

    if (unit == UNIT_DIFFERS && json_is_string(fact))
        *ret = strcmp(json_string_value(fact), "differs") == 0 ? 1 : 0;
    else if (json_is_number(fact))
        *ret = json_number_value(fact) / parts[unit];
    else if (json_is_boolean(fact))
        *ret = json_is_true(fact) ? 1 : 0;
    else if (json_is_array(fact))
        *ret = (double)json_array_size(fact);
    else
        return false;
    return true;
}

/* Prints the family's sample for one object. Unless `label` is nullptr, it is set to its name. */
static void print_fact(const struct text *text, const struct family *family, const char *label,
                       const json_t *object)
{
    const json_t *map = family->part != nullptr ? json_object_get(object, family->part) : object;
    double value;

    if (value_of(json_object_get(map, family->key), family->unit, &value))
        print_sample(text, value, LABELS({label, json_field_text_or(object, "name", "?")}));
}

/* Prints each family with one sample per element of `list`; `label` is set to the element's name.
 * If `label` is nullptr, `list` is a single object instead. */
static void print_families(struct text *text, const struct family *families, const char *label,
                           const json_t *list)
{
    const json_t *element;
    size_t i;

    for (const struct family *family = families; family->name != nullptr; family++) {
        print_head(text, family->name, family->unit == UNIT_TOTAL ? TYPE_COUNTER : TYPE_GAUGE,
                   family->help);
        if (label == nullptr)
            print_fact(text, family, nullptr, list);
        json_array_foreach (list, i, element)
            print_fact(text, family, label, element);
    }
}

static bool is_unprotected(const struct snapshot_vip *vip)
{
    return snapshot_equals(vip->verdict, "unprotected");
}

static bool is_served(const struct snapshot_vip *vip)
{
    return snapshot_equals(vip->verdict, "served") || is_unprotected(vip);
}

/* A node that cannot tell prints no sample, so that a query gets the answer of those that can. */
static void print_verdicts(struct text *text, const struct snapshot *facts)
{
    print_head(text, "vip_served", TYPE_GAUGE,
               "1 if clients are served on the VIP, 0 if it is down.");
    EACH_CONFIGURED_VIP (vip, facts)
        if (is_served(vip) || snapshot_equals(vip->verdict, "down"))
            print_sample(text, is_served(vip), LABELS({"vip", vip->name}));
    print_head(text, "vip_standby_missing", TYPE_GAUGE,
               "1 if the served VIP is unprotected, other than by design or by a drain.");
    EACH_CONFIGURED_VIP (vip, facts)
        if (is_served(vip))
            print_sample(text, is_unprotected(vip) && !vip->verdict_intended,
                         LABELS({"vip", vip->name}));
}

static void print_holders(struct text *text, const struct snapshot *facts)
{
    print_head(text, "vip_holder", TYPE_GAUGE, "1 for the node that holds the VIP.");
    EACH_VIP (vip, facts)
        if (vip->holder != nullptr)
            print_sample(text, 1, LABELS({"vip", vip->name}, {"node", vip->holder}));
}

/* Prints the forwarded connections. Every node knows these counts, but only the holder exports
 * them, so that sums across the cluster are correct. */
static void print_forwarded(struct text *text, const struct snapshot *facts)
{
    print_head(text, "vip_passed_connections", TYPE_GAUGE,
               "Number of connections that this node forwards to a former holder; 65534 means at "
               "least that many.");
    EACH_VIP (vip, facts) {
        if (vip->state != VIP_IS_HOLDING)
            continue;
        EACH_ENTRY (node, &vip->kept_connections.elsewhere)
            print_sample(text, (double)node->number,
                         LABELS({"vip", vip->name}, {"node", node->name}));
    }
}

static void print_foreign_hosts(struct text *text, const struct snapshot *facts)
{
    print_head(text, "vip_conflict", TYPE_GAUGE,
               "Frames seen from another host that uses the VIP, while the conflict lasts.");
    EACH_VIP (vip, facts)
        if (vip->conflict.is_known)
            print_sample(text, (double)vip->conflict.count,
                         LABELS({"vip", vip->name}, {"mac", vip->conflict.mac}));
}

static void print_vip_families(struct text *text, const struct snapshot *facts)
{
    const json_t *all = json_object_get(facts->json, "vips");
    json_t *used = json_array();

    EACH_VIP (vip, facts)
        (void)json_array_append(used, json_array_get(all, (size_t)(vip - facts->vips)));
    print_families(text, vip_families, "vip", used);
    json_decref(used);
}

/* Prints the number of addresses in each pool: all, or only the free ones. */
static void print_pool_sizes(const struct text *text, const struct snapshot *facts, bool only_free)
{
    struct snapshot_list pools = {};

    EACH_CONFIGURED_VIP (first, facts) {
        size_t count = 0;

        if (first->pool == nullptr || snapshot_has(&pools, first->pool))
            continue;
        snapshot_append(&pools, first->pool);
        EACH_CONFIGURED_VIP (vip, facts)
            count +=
                snapshot_equals(vip->pool, first->pool) && (!only_free || pool_is_available(vip));
        print_sample(text, (double)count, LABELS({"pool", first->pool}));
    }
}

static void print_pools(struct text *text, const struct snapshot *facts)
{
    print_head(text, "vip_service", TYPE_INFO, "Service and mapped ports of a pool's address.");
    EACH_VIP (vip, facts)
        if (vip->pool != nullptr && vip->pool_service != nullptr)
            print_sample(text, 1,
                         LABELS({"vip", vip->name}, {"pool", vip->pool},
                                {"service", vip->pool_service}, {"ports", pool_ports(vip).text}));
    print_head(text, "pool_addresses", TYPE_GAUGE, "Number of addresses in the pool.");
    print_pool_sizes(text, facts, false);
    print_head(text, "pool_free_addresses", TYPE_GAUGE,
               "Number of addresses in the pool that no container requests.");
    print_pool_sizes(text, facts, true);
}

static void print_status(struct text *text, enum status status)
{
    print_head(text, "status", TYPE_GAUGE,
               "Exit code of vipgossip status: 0 OK, 1 WARNING, 2 CRITICAL.");
    print_sample(text, status, LABELS({}));
}

static void print_daemon(struct text *text, const struct snapshot *facts)
{
    struct problems problems;

    print_head(text, "build", TYPE_INFO, "Version, cluster name and node name of the daemon.");
    print_sample(text, 1,
                 LABELS({"version", snapshot_text_or(facts->version, "?")},
                        {"cluster", snapshot_text_or(facts->cluster, "?")},
                        {"node", snapshot_text_or(facts->node, "?")}));
    problems_judge(facts, &problems);
    print_status(text, problems.status);
    problems_deinit(&problems);
    print_families(text, daemon_families, nullptr, facts->json);
}

static void print_all(struct text *text, const struct snapshot *facts)
{
    static const char state_help[] =
        "1 for the current state as seen by this node, 0 for the others.";

    print_daemon(text, facts);
    print_head(text, "vip_state", TYPE_STATESET, state_help);
    EACH_VIP (vip, facts)
        for (unsigned i = VIP_IS_STANDBY; i < VIP_STATES; i++)
            print_sample(
                text, i == vip->state,
                LABELS({"vip", vip->name}, {"vipgossip_vip_state", snapshot_vip_states[i]}));
    print_verdicts(text, facts);
    print_holders(text, facts);
    print_vip_families(text, facts);
    print_forwarded(text, facts);
    print_foreign_hosts(text, facts);
    print_pools(text, facts);
    print_head(text, "node_state", TYPE_STATESET, state_help);
    EACH_NODE (node, facts)
        for (unsigned i = NODE_IS_ALIVE; i < NODE_STATES; i++)
            print_sample(
                text, i == node->state,
                LABELS({"node", node->name}, {"vipgossip_node_state", snapshot_node_states[i]}));
    print_families(text, node_families, "node", json_object_get(facts->json, "nodes"));
    print_families(text, check_families, "check", json_object_get(facts->json, "checks"));
    print_families(text, counter_families, nullptr, facts->json);
    print_head(text, "drops", TYPE_COUNTER, "Dropped packets and records, by reason.");
    EACH_ENTRY (reason, &facts->counters.drops)
        print_sample(text, (double)reason->number, LABELS({"reason", reason->name}));
}

void metrics_print(const json_t *json, enum metrics_format format, FILE *out)
{
    struct snapshot *facts = snapshot_parse(json);
    struct text text = {.out = out, .format = format};

    if (facts != nullptr)
        print_all(&text, facts);
    else /* out of memory */
        print_status(&text, STATUS_UNKNOWN);
    if (format == METRICS_OPENMETRICS)
        (void)fputs("# EOF\n", out);
    snapshot_free(facts);
}

int metrics_command(const struct invocation *invocation)
{
    const char *name = snapshot_text_or(invocation->format, "openmetrics");
    const bool is_open = strcmp(name, "openmetrics") == 0;
    json_t *status = nullptr;

    if (!is_open && strcmp(name, "prometheus") != 0)
        return CLI_FAIL(CLI_USAGE, invocation->streams.err,
                        "unknown format '%.40s': use prometheus or openmetrics", name);
    const int code = query_daemon(invocation, CONTROL_STATUS, &status);
    if (code == CLI_DONE)
        metrics_print(status, is_open ? METRICS_OPENMETRICS : METRICS_PROMETHEUS,
                      invocation->streams.out);
    json_decref(status);
    return code;
}
