// SPDX-License-Identifier: MIT
/*
 * The modules of `vipgossip status`, by part. Each calls only those below it, which test/layers.sh
 * checks.
 *
 * ./: prints the status
 *   command              prints the problems and the tables, or everything as JSON
 *   perfdata             the performance data for Nagios
 *   status_notes         what an operator should know, but need not fix at once
 *   notes_sink           prints a note, or lists it for the page
 *
 * problems/: decides what is wrong, and what to do about it
 *   problems             runs the rules; the rules about this node itself
 *   problems_node        rules about peers and their configurations
 *   problems_vip         rules about one VIP
 *   problems_pool        rules about pools and labels
 *   problems_conflict    rules about conflicts over an address or a name
 *   problems_redundancy  rules about the next failover
 *   problems_weight      the remedy for a failed check with a weight
 *   problems_outage      remedies for an outage; verdicts that no rule explains
 *   problems_primaries   rules about second primaries
 *   problems_view        records a problem; what all rules share
 *
 * base/: the parsed status, and what the rules and other commands derive from it
 *   strays               another program's copies of a VIP on this host
 *   pauses               tolerated pauses, and the settings that tolerate one
 *   network              remedies for interfaces, addresses and hosts; doctor gives them too
 *   advice               remedies that fit how the daemon is run
 *   peer                 classifies another node
 *   pool                 the addresses of pools
 *   snapshot             fetches and parses the daemon's status; lookups in it
 */
#include "base/strays.h"
#include "common/array.h"
#include "perfdata.h"
#include "problems/problems_view.h"
#include "shared/duration.h"
#include "shared/json_field.h"
#include "shared/subcommands.h"
#include "shared/table.h"
#include "status/advice.h"
#include "status/pool.h"
#include "status/problems.h"
#include "status/status_notes.h"
#include "text/secret.h"
#include "text/utf8.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#define VIPS_NAMED_MAX 4 /* VIPs named in the line "OK: ..." */

/* The output options. */
struct style {
    FILE *out;
    bool coloured;
    bool json;
    bool watch;
    bool counts;
    bool perfdata;
    bool redraw; /* --watch on a terminal: each block replaces the last */
};

static const struct {
    const char *word;
    enum colour colour;
} headlines[] = {
    [STATUS_OK] = {"OK", COLOUR_GREEN},
    [STATUS_WARNING] = {"WARNING", COLOUR_YELLOW},
    [STATUS_CRITICAL] = {"CRITICAL", COLOUR_RED},
    [STATUS_UNKNOWN] = {"UNKNOWN", COLOUR_RED},
};

/* Prints one indented object; with --watch, one object per line, for streaming readers. */
static void print_json(const json_t *facts, const struct style *style)
{
    const size_t layout = style->watch ? JSON_COMPACT : JSON_INDENT(2);

    (void)json_dumpf(facts, style->out, layout | JSON_PRESERVE_ORDER | JSON_REAL_PRECISION(6));
    (void)fputc('\n', style->out);
}

/* Prints a line such as "WARNING: node swarm-2 is dead". */
static void print_headline(const struct style *style, enum status status, const char *sentence)
{
    const char *word = headlines[status].word;
    char *clean = strdup(sentence);

    colour_print(style->out, style->coloured, headlines[status].colour, word);
    (void)fputs(": ", style->out);
    if (clean != nullptr)
        utf8_clean(clean);
    wrap_continue(style->out, strlen(word) + strlen(": "),
                  snapshot_text_or(clean, "out of memory"));
    free(clean);
}

/* The columns that a narrow terminal may lose, the most useful first. */
static const char *const optional_of_vips[] = {"ADDRESSES",  "SERVICE", "VERIFIED", "STANDBYS",
                                               "PORTS",      "NEXT",    "SINCE",    "WHY",
                                               "STATE HERE", nullptr};
static const char *const optional_of_nodes[] = {"ADDRESS", "PRIORITY", "HEARD",  "PATH",
                                                "LOSS",    "RTT",      "CONFIG", nullptr};
static const char *const optional_of_checks[] = {"DETAIL", "SINCE", "IF IT FAILS", "KIND", nullptr};

static void print_table(struct table *table, const char *const optional[],
                        const struct style *style)
{
    table_fit(table, wrap_columns(style->out), optional);
    table_print(table, style->coloured, style->out);
}

/* Prints "ingress held by swarm-1 for 2 h 3 m", or "192.168.4.101 (web) held by ...". */
static void print_holder(const struct snapshot_vip *vip, FILE *line)
{
    (void)fputs(vip->name, line);
    if (vip->pool_service != nullptr)
        (void)fprintf(line, " (%s)", vip->pool_service);
    if (vip->holder != nullptr)
        (void)fprintf(line, " held by %s", vip->holder);
    else if (pool_lacks_container(vip))
        (void)fputs(" has been waiting for a healthy container", line);
    else
        (void)fputs(" is moving, held by nobody", line);
    (void)fprintf(line, " for %s%s", vip->since_is_minimum ? "at least " : "",
                  duration_from_ms(vip->since_ms).text);
}

static void print_holders(const struct snapshot *facts, FILE *line)
{
    const size_t count = snapshot_count_vips(facts);
    const char *separator = "";
    size_t held = 0;

    EACH_VIP (vip, facts)
        held += vip->holder != nullptr;
    if (facts->starting && held == 0) {
        (void)fprintf(line, "%s waits for its peers before it claims a VIP",
                      snapshot_own_name(facts));
    } else if (count > VIPS_NAMED_MAX) {
        (void)fprintf(line, "%zu of %zu VIPs held", held, count);
    } else if (count == 0 && facts->vips_count > 0) {
        (void)fputs("no container requests an address", line);
    } else {
        EACH_VIP (vip, facts) {
            (void)fputs(separator, line);
            print_holder(vip, line);
            separator = ", ";
        }
    }
}

/* Prints a line such as "OK: ingress held by swarm-1 for 2 h 3 m; swarm-3 left". */
static void print_ok(const struct snapshot *facts, const struct style *style)
{
    char *text = nullptr;
    size_t size = 0;
    FILE *line = open_memstream(&text, &size);

    if (line == nullptr)
        return;
    print_holders(facts, line);
    EACH_NODE (item, facts) {
        if (item->state == NODE_IS_LEFT)
            (void)fprintf(line, "; %s left", item->name);
        else if (item->drained == TRUTH_YES)
            (void)fprintf(line, "; %s drained%s", item->name,
                          item->availability == SWARM_IS_DRAIN ? " in the swarm" : "");
        else if (item->drained_vips.count > 0)
            (void)fprintf(line, "; %s drained for %zu of %zu VIPs", item->name,
                          item->drained_vips.count, facts->vips_count);
    }
    if (fclose(line) == 0)
        print_headline(style, STATUS_OK, text);
    free(text);
}

/* Adds a cell such as "192.168.4.3/32 + 2 more". */
static void add_addresses(struct table *table, const struct snapshot_list *addresses)
{
    const char *first = snapshot_text_or(addresses->items[0], "-");
    const size_t count = addresses->total;

    if (count > 1)
        table_add(table, COLOUR_NONE, "%s + %zu more", first, count - 1);
    else
        table_add(table, COLOUR_NONE, "%s", first);
}

static enum colour vip_state_colour(const struct snapshot_vip *vip)
{
    if (vip->state == VIP_IS_FAULT)
        return COLOUR_RED;
    return vip->state == VIP_IS_HOLDING ? COLOUR_GREEN : COLOUR_NONE;
}

/* Adds a cell with the number of standbys whose probes reach the VIP: "by 2", "by 1, not by 1", or
 * "-" before the first probe. A reply to a probe says nothing if the VIP is down. */
static void add_reach(struct table *table, const struct snapshot_vip *vip)
{
    const size_t reached = vip->verified_by.count;
    const size_t missed = vip->unverified_by.count;

    if (problems_is_down(vip))
        table_add(table, COLOUR_RED, "VIP down");
    else if (reached > 0 && missed > 0)
        table_add(table, COLOUR_YELLOW, "by %zu, not by %zu", reached, missed);
    else if (missed > 0)
        table_add(table, COLOUR_RED, "not by %zu", missed);
    else if (reached > 0)
        table_add(table, COLOUR_NONE, "by %zu", reached);
    else
        table_add(table, COLOUR_NONE, "-");
}

#define PLACEMENT_HEADINGS "HOLDER", "SINCE", "STATE HERE", "NEXT", "STANDBYS", "VERIFIED", "WHY"

/* Adds the cells of PLACEMENT_HEADINGS. */
static void add_placement(struct table *table, const struct snapshot *facts,
                          const struct snapshot_vip *vip)
{
    const char *reason = snapshot_text_or(vip->reason, "");
    const bool is_next_unfit = vip->holder != nullptr && vip->next != nullptr &&
                               (vip->standbys == 0 || snapshot_has(&vip->unverified_by, vip->next));

    if (pool_lacks_container(vip))
        reason = pool_is_starting(vip) ? "its container is starting" : "no container is ready";
    table_add(table, vip->holder != nullptr || pool_is_starting(vip) ? COLOUR_NONE : COLOUR_RED,
              "%s",
              snapshot_text_or(vip->holder, problems_cannot_tell(vip) ? "unknown" : "nobody"));
    table_add(table, COLOUR_NONE, "%s%s", vip->since_is_minimum ? ">" : "",
              duration_from_ms(vip->since_ms).text);
    if (vip->state == VIP_IS_STANDBY && snapshot_is_second_primary(vip, facts->node))
        table_add(table, COLOUR_YELLOW, "second primary");
    else
        table_add(table, vip_state_colour(vip), "%s",
                  snapshot_text_or(snapshot_vip_states[vip->state], "-"));
    table_add(table, is_next_unfit ? COLOUR_YELLOW : COLOUR_NONE, "%s%s",
              snapshot_text_or(vip->next, "nobody"), is_next_unfit ? " (not ready)" : "");
    if (vip->standbys >= 0)
        table_add(table, vip->standbys > 0 || vip->pool != nullptr ? COLOUR_NONE : COLOUR_YELLOW,
                  "%d", (int)vip->standbys);
    else
        table_add(table, COLOUR_NONE, "-");
    add_reach(table, vip);
    table_add(table, COLOUR_NONE, "%s", reason[0] != '\0' ? reason : "-");
}

static void print_vips(const struct snapshot *facts, const struct style *style)
{
    static const char *const headings[] = {"VIP", "ADDRESSES", PLACEMENT_HEADINGS};
    struct table table;

    table_init(&table, headings, ARRAY_SIZE(headings));
    EACH_VIP (vip, facts) {
        if (vip->pool != nullptr)
            continue;
        table_add(&table, COLOUR_NONE, "%s", vip->name);
        add_addresses(&table, &vip->addresses);
        add_placement(&table, facts, vip);
    }
    if (table.count > table.columns) {
        print_table(&table, optional_of_vips, style);
        (void)fputc('\n', style->out);
    }
    table_deinit(&table);
}

/* Prints a row for each pool address that is in use, and one line for all that are free. */
static void print_pools(const struct snapshot *facts, const struct style *style)
{
    static const char *const headings[] = {"ADDRESS", "SERVICE", "PORTS", PLACEMENT_HEADINGS};
    struct pool_text ranges = pool_free_ranges(facts);
    struct table table;

    table_init(&table, headings, ARRAY_SIZE(headings));
    EACH_VIP (vip, facts) {
        if (vip->pool == nullptr)
            continue;
        table_add(&table, COLOUR_NONE, "%s", vip->name);
        table_add(&table, COLOUR_NONE, "%s", snapshot_text_or(vip->pool_service, "-"));
        table_add(&table, COLOUR_NONE, "%s", vip->ports.count > 0 ? pool_ports(vip).text : "-");
        add_placement(&table, facts, vip);
    }
    const bool has_rows = table.count > table.columns;
    if (has_rows)
        print_table(&table, optional_of_vips, style);
    table_deinit(&table);
    pool_print_egress(facts, style->out);
    if (has_rows || ranges.text[0] != '\0') {
        wrap_print(style->out, "Free addresses: %s", ranges.text[0] != '\0' ? ranges.text : "none");
        (void)fputc('\n', style->out);
    }
}

static const char *drained_text(const struct snapshot_node *node)
{
    if (node->availability == SWARM_IS_DRAIN)
        return ", drained in the swarm";
    if (node->availability == SWARM_IS_PAUSE)
        return ", paused in the swarm";
    if (node->drained == TRUTH_YES)
        return ", drained";
    return node->drained_vips.count > 0 ? ", partly drained" : "";
}

/* Adds a cell such as "alive", "alive, witness" or "this node, drained". */
static void add_node_state(struct table *table, const struct snapshot_node *node)
{
    const char *state = snapshot_text_or(snapshot_node_states[node->state], "-");
    enum colour colour = COLOUR_NONE;

    if (node->state == NODE_IS_DEAD)
        colour = COLOUR_RED;
    else if (node->state == NODE_IS_SUSPECT || node->state == NODE_IS_UNKNOWN)
        colour = COLOUR_YELLOW;
    table_add(table, colour, "%s%s%s%s", node->self ? "this node" : state,
              node->witness ? ", witness" : "", node->healthy == TRUTH_NO ? ", unhealthy" : "",
              drained_text(node));
}

/* Adds "200", or "200 (web 150 and 2 more)" if the priority differs for some VIPs. */
static void add_priority(struct table *table, const struct snapshot_node *node)
{
    const int64_t priority = node->priority;
    const struct snapshot_entry *first = nullptr;
    size_t differing = 0;

    if (node->witness || priority < 0) {
        table_add(table, COLOUR_NONE, "-");
        return;
    }
    EACH_ENTRY (vip, &node->effective_priority) {
        if (vip->number < 0 || vip->number == priority)
            continue;
        if (differing++ == 0)
            first = vip;
    }
    if (differing == 0)
        table_add(table, COLOUR_NONE, "%" PRId64, priority);
    else if (differing == 1)
        table_add(table, COLOUR_NONE, "%" PRId64 " (%s %" PRId64 ")", priority, first->name,
                  first->number);
    else
        table_add(table, COLOUR_NONE, "%" PRId64 " (%s %" PRId64 " and %zu more)", priority,
                  first->name, first->number, differing - 1);
}

static void add_heard(struct table *table, const struct snapshot_node *node)
{
    if (node->last_heard_ms < 0)
        table_add(table, COLOUR_NONE, "%s", node->self ? "-" : "never");
    else
        table_add(table, COLOUR_NONE, "%s ago", duration_from_ms(node->last_heard_ms).text);
    table_add(table, COLOUR_NONE, "%s", duration_from_us(node->rtt_us).text);
    if (node->loss_percent >= 0)
        table_add(table, COLOUR_NONE, "%.3g %%", node->loss_percent);
    else
        table_add(table, COLOUR_NONE, "-");
}

static void print_nodes(const struct snapshot *facts, const struct style *style)
{
    static const char *const headings[] = {"NODE", "STATE", "ADDRESS", "PRIORITY", "HEARD",
                                           "RTT",  "LOSS",  "PATH",    "CONFIG"};
    struct table table;

    table_init(&table, headings, ARRAY_SIZE(headings));
    EACH_NODE (node, facts) {
        table_add(&table, COLOUR_NONE, "%s", node->name);
        add_node_state(&table, node);
        add_addresses(&table, &node->addresses);
        add_priority(&table, node);
        add_heard(&table, node);
        table_add(&table, COLOUR_NONE, "%s", snapshot_text_or(node->path, "-"));
        table_add(&table, node->config == CONFIG_IS_DIFFERENT ? COLOUR_YELLOW : COLOUR_NONE, "%s",
                  node->config == CONFIG_IS_UNKNOWN ? "-"
                  : node->config == CONFIG_IS_SAME  ? "same"
                                                    : "differs");
    }
    print_table(&table, optional_of_nodes, style);
    table_deinit(&table);
}

static void add_check_state(struct table *table, const struct snapshot_check *check)
{
    if (check->ok == TRUTH_YES && check->running == TRUTH_NO)
        table_add(table, COLOUR_NONE, "not running");
    else if (check->ok == TRUTH_YES)
        table_add(table, COLOUR_NONE, "%s", check->starting ? "starting" : "ok");
    else if (problems_is_normal_failure(check))
        table_add(table, COLOUR_NONE, "%s", check->role ? "not here" : "failed");
    else if (check->streak > 0)
        table_add(table, COLOUR_YELLOW, "rising");
    else if (check->ok == TRUTH_NO)
        table_add(table, COLOUR_RED, "failed");
    else
        table_add(table, COLOUR_YELLOW, "unknown");
}

/* Adds the effect of a failure: "unhealthy", "priority -20", "unhealthy for web". */
static void add_check_effect(struct table *table, const struct snapshot_check *check)
{
    const char *vip = check->vips.items[0];
    const size_t count = check->vips.count;
    char text[160] = "unhealthy";

    if (check->role)
        (void)snprintf(text, sizeof(text), "no candidate");
    if (check->weight != 0)
        (void)snprintf(text, sizeof(text), "priority %+d", check->weight);
    if (check->decides == TRUTH_NO)
        table_add(table, COLOUR_NONE, "nothing");
    else if (vip == nullptr)
        table_add(table, COLOUR_NONE, "%s", text);
    else if (count == 1)
        table_add(table, COLOUR_NONE, "%s for %s", text, vip);
    else
        table_add(table, COLOUR_NONE, "%s for %s + %zu more", text, vip, count - 1);
}

static void print_checks(const struct snapshot *facts, const struct style *style)
{
    static const char *const headings[] = {"CHECK", "KIND",        "STATE",
                                           "SINCE", "IF IT FAILS", "DETAIL"};
    struct table table;

    if (facts->checks_count == 0)
        return;
    (void)fputc('\n', style->out);
    table_init(&table, headings, ARRAY_SIZE(headings));
    EACH_CHECK (check, facts) {
        const char *detail = snapshot_text_or(
            check->detail, check->running == TRUTH_NO ? "runs only on the holder" : "");
        table_add(&table, COLOUR_NONE, "%s", check->name);
        table_add(&table, COLOUR_NONE, "%s", snapshot_text_or(check->kind, "-"));
        add_check_state(&table, check);
        table_add(&table, COLOUR_NONE, "%s", duration_from_ms(check->since_ms).text);
        add_check_effect(&table, check);
        table_add(&table, COLOUR_NONE, "%s", detail[0] != '\0' ? detail : "-");
    }
    print_table(&table, optional_of_checks, style);
    table_deinit(&table);
}

/* Prints each problem on one line, and its remedy on the next. */
static void print_problems(const struct style *style, enum status status, const json_t *list)
{
    const json_t *problem;
    size_t i;

    json_array_foreach (list, i, problem) {
        if (json_field_is_true(problem, "folded"))
            continue;
        print_headline(style, status, json_field_text_or(problem, "text", "?"));
        wrap_print(style->out, "  Fix: %s", json_field_text_or(problem, "remedy", "?"));
    }
}

static void print_text(const struct snapshot *facts, const struct problems *problems,
                       const struct style *style)
{
    print_problems(style, STATUS_CRITICAL, problems->critical);
    print_problems(style, STATUS_WARNING, problems->warnings);
    if (problems->status == STATUS_OK)
        print_ok(facts, style);
    status_print_notes(facts, style->out);
    advice_print_footnote(facts, style->out);
    wrap_print(style->out, "Cluster %s as seen by %s, vipgossipd %s, up %s.",
               snapshot_text_or(facts->cluster, "-"), snapshot_text_or(facts->node, "this host"),
               snapshot_text_or(facts->version, "-"), duration_from_ms(facts->uptime_ms).text);
    (void)fputc('\n', style->out);
    print_vips(facts, style);
    print_pools(facts, style);
    print_nodes(facts, style);
    print_checks(facts, style);
}

static void print_with_perfdata(const struct snapshot *facts, const struct problems *problems,
                                const struct style *style)
{
    struct style buffered = *style;
    char *text = nullptr;
    size_t size = 0;

    buffered.out = open_memstream(&text, &size);
    if (buffered.out != nullptr) {
        print_text(facts, problems, &buffered);
        (void)fclose(buffered.out);
    }
    perfdata_print_text(text != nullptr ? text : "out of memory\n", style->out);
    perfdata_print(facts, style->out);
    free(text);
}

/* Fetches the status and prints one block. Returns the exit code. */
static int show(const char *socket, const struct style *style, FILE *err)
{
    struct client_error error;
    struct advice_footnote footnote = {};
    struct problems problems;
    int code = STATUS_UNKNOWN;

    (void)snprintf(error.text, sizeof(error.text),
                   "vipgossipd at %s closed the connection without a reply: see its log", socket);
    struct snapshot *facts = snapshot_fetch(socket, &error);

    if (facts != nullptr && style->counts && pool_has_egress_here(facts))
        snapshot_add_counts(&facts);
    if (style->redraw)
        (void)fputs("\033[H\033[2J", style->out); /* cursor home, clear the screen */
    if (facts == nullptr && style->json)
        return CLI_FAIL(code, err, "%s", error.text);
    if (facts == nullptr) {
        secret_hide_quoted(error.text, socket);
        print_headline(style, STATUS_UNKNOWN, error.text);
        return code;
    }
    snapshot_check_files(facts);
    strays_read_host(facts);
    facts->footnote = style->json ? nullptr : &footnote;
    problems_judge(facts, &problems);
    problems_write(&problems, facts->json);
    code = (int)problems.status;
    if (style->json) {
        status_write_notes(facts, facts->json);
        print_json(facts->json, style);
    } else if (style->perfdata) {
        print_with_perfdata(facts, &problems, style);
    } else {
        print_text(facts, &problems, style);
    }
    if (style->watch && !style->redraw && !style->json)
        (void)fputc('\n', style->out);
    problems_deinit(&problems);
    snapshot_free(facts);
    return code;
}

int status_command(const struct invocation *invocation)
{
    FILE *out = invocation->streams.out;
    const bool json = (invocation->flags & FLAG_JSON) != 0;
    const bool watch = (invocation->flags & FLAG_WATCH) != 0;
    const struct style style = {
        .out = out,
        .coloured = colour_is_wanted(out),
        .json = json,
        .watch = watch,
        .counts = (invocation->flags & FLAG_NO_COUNT) == 0,
        .perfdata = (invocation->flags & FLAG_PERFDATA) != 0,
        .redraw = watch && !json && isatty(fileno(out)) == 1,
    };
    const struct timespec second = {.tv_sec = 1};
    int code;

    if (json && style.perfdata)
        return CLI_FAIL(STATUS_UNKNOWN, invocation->streams.err,
                        "--perfdata cannot be combined with --json");
    for (;;) {
        code = show(invocation->socket, &style, invocation->streams.err);
        if (!watch || fflush(out) != 0)
            return code;
        (void)clock_nanosleep(CLOCK_MONOTONIC, 0, &second, nullptr);
    }
}
