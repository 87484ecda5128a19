// SPDX-License-Identifier: MIT
#include "plan/steps.h"

#include "common/span.h"
#include "conf/keywords.h"
#include "conf/pause.h"

#include <inttypes.h>
#include <string.h>

#define COLUMNS_MAX     96
#define VALUES_PER_LINE 4

/* Returns true if every ${ in `text` begins a variable with a default. */
static bool has_variables_only(const char *text)
{
    struct value_variable variable;

    for (const char *at = strstr(text, "${"); at != nullptr; at = strstr(at, "${")) {
        if (!value_variable(at, &variable))
            return false;
        at += variable.length;
    }
    return true;
}

static void write_quoted(FILE *out, const char *text, char quote)
{
    (void)fputc(quote, out);
    for (; *text != '\0'; text++) {
        if (*text == quote || *text == '\\')
            (void)fputc('\\', out);
        (void)fputc((unsigned char)*text < ' ' ? ' ' : *text, out);
    }
    (void)fputc(quote, out);
}

/* Writes a string. Template variables need double quotes to expand; any other ${ needs single
 * quotes to stay literal. */
static void write_string(FILE *out, const char *text)
{
    write_quoted(out, text, has_variables_only(text) ? '"' : '\'');
}

/* Writes `key = VALUE` or a list, without variable expansion. A single path that contains a space
 * is written as a list with a trailing comma, so that it is not split. */
static void write_values(FILE *out, const char *key, const char *const *values)
{
    const bool is_list = values[1] != nullptr || strpbrk(values[0], " \t") != nullptr;

    (void)fprintf(out, "%s = %s", key, is_list ? "{" : "");
    for (unsigned i = 0; values[i] != nullptr; i++) {
        (void)fprintf(out, "%s", i > 0 ? ", " : "");
        write_quoted(out, values[i], strstr(values[i], "${") != nullptr ? '\'' : '"');
    }
    (void)fprintf(out, "%s", !is_list ? "" : values[1] == nullptr ? ",}" : "}");
}

static void write_list(FILE *out, const char *key, const char *const *texts, unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        if (i == 0)
            (void)fprintf(out, "%s = {", key);
        else if (i % VALUES_PER_LINE == 0)
            (void)fprintf(out, ",\n%*s", (int)(strlen(key) + strlen(" = {")), "");
        else
            (void)fprintf(out, ", ");
        write_string(out, texts[i]);
    }
    (void)fprintf(out, "%s", count > 0 ? "}\n" : "");
}

/* Wraps the text. Its first line begins with `bullet`, and the others are indented as far. */
static void write_item(FILE *out, const char *indent, const char *bullet, const char *text)
{
    static const char blanks[] = " \t\n\r\v\f";
    const int width = (int)strlen(bullet);
    size_t column = 0;

    while (*text != '\0') {
        const size_t length = strcspn(text, blanks);
        if (column == 0 || column + 1 + length > COLUMNS_MAX) {
            (void)fprintf(out, "%s%s#%*s", column > 0 ? "\n" : "", indent, width,
                          column > 0 ? "" : bullet);
            column = strlen(indent) + 1 + (size_t)width;
        }
        (void)fprintf(out, " %.*s", (int)length, text);
        column += 1 + length;
        text += length + strspn(text + length, blanks);
    }
    if (column > 0)
        (void)fputc('\n', out);
}

static void write_comment(FILE *out, const char *indent, const char *text)
{
    write_item(out, indent, "", text);
}

static void write_notes(const struct plan *plan, FILE *out, const void *subject)
{
    const char *indent = subject != nullptr ? "    " : "";

    for (const struct note *one = plan->notes->first; one != nullptr; one = one->next) {
        if (one->subject != subject)
            continue;
        if (subject == nullptr && one->place.file != nullptr && one->place.line == 0)
            write_comment(out, "", arena_format(plan->arena, "%s: %s", one->place.file, one->text));
        else if (subject == nullptr && one->place.file != nullptr)
            write_comment(out, "",
                          arena_format(plan->arena, "%s:%d: %s", one->place.file, one->place.line,
                                       one->text));
        else
            write_comment(out, indent, one->text);
        for (unsigned i = 0; i < one->steps.count; i++)
            write_item(out, indent, "   -", one->steps.all[i]);
    }
}

static void write_duration(const struct plan *plan, FILE *out, const char *key, int64_t ms)
{
    (void)fprintf(out, "%s = %s\n", key, value_duration(plan->arena, ms));
}

static void write_node(const struct plan *plan, FILE *out, const struct plan_node *node)
{
    (void)fprintf(out, "\nnode \"%s\" {\n", node->name);
    write_list(out, "    address", node->addresses, node->address_count);
    if (node->priority > 0)
        (void)fprintf(out, "    priority = %d\n", node->priority);
    write_notes(plan, out, node);
    (void)fprintf(out, "}\n");
}

static void write_priorities(const struct plan *plan, FILE *out, const struct plan_vip *vip)
{
    const char *names[NODES_MAX];
    unsigned count = 0;

    EACH_BIT (i, vip->candidates)
        names[count++] = plan->nodes[i].name;
    write_list(out, "    nodes", names, count < plan->node_count ? count : 0);
    EACH_BIT (i, vip->candidates) {
        if (plan->nodes[i].priority != 0)
            continue;
        if (plan_is_per_host(plan))
            (void)fprintf(out, "    priority = %d\n", vip->priorities[i]);
        else
            (void)fprintf(out, "    node \"%s\" { priority = %d }\n", plan->nodes[i].name,
                          vip->priorities[i]);
    }
}

static void write_preemption(const struct plan *plan, FILE *out, const struct plan_vip *vip)
{
    (void)fprintf(out, "    %s = false\n", vip->preempt ? "preempt_equal" : "preempt");
    if (plan_preempts(vip)) {
        write_comment(out, "    ",
                      "A returning node waits before it preempts, as keepalived does.");
        write_duration(plan, out, "    preempt_delay", vip->preempt_delay_ms);
    } else if (vip->failback == FAILBACK_NEVER) {
        (void)fprintf(out, "    preempt_delay = never\n");
    } else if (vip->preempt && vip->failback == FAILBACK_AS_CONFIGURED) {
        (void)fprintf(out, "    preempt_delay = never  # nopreempt, for this node\n");
    }
}

static void write_notify(FILE *out, const struct plan_notify *notify)
{
    (void)fprintf(out, "    notify \"%s\" { ", notify->when);
    write_values(out, "exec", notify->exec);
    if (notify->user != nullptr)
        (void)fprintf(out, "  user = \"%s\"", notify->user);
    (void)fprintf(out, " }\n");
}

static void write_setting(FILE *out, const char *key, const char *text)
{
    if (text == nullptr)
        return;
    (void)fprintf(out, "    %s = ", key);
    write_string(out, text);
    (void)fputc('\n', out);
}

static void write_vip(const struct plan *plan, FILE *out, const struct plan_vip *vip)
{
    const char *addresses[CONF_ADDRESSES_MAX];

    for (unsigned i = 0; i < vip->address_count; i++)
        addresses[i] = vip->addresses[i].text;
    (void)fputc('\n', out);
    if (plan_is_per_host(plan))
        write_comment(out, "",
                      arena_format(plan->arena, "vrrp_instance %s",
                                   plan_name(plan->arena, vip->instances[0]->unit.name)));
    (void)fprintf(out, "vip \"%s\" {\n", vip->name);
    write_list(out, "    address", addresses, vip->address_count);
    write_setting(out, "interface", vip->interface);
    write_setting(out, "mac", vip->mac);
    write_setting(out, "group", vip->group);
    write_setting(out, "source", vip->source ? "true" : nullptr);
    write_list(out, "    route", vip->routes, vip->route_count);
    write_priorities(plan, out, vip);
    write_preemption(plan, out, vip);
    if (vip->refresh_s > 0)
        write_duration(plan, out, "    announce_refresh", vip->refresh_s * 1000);
    for (unsigned i = 0; i < plan->notify_count; i++)
        if (&plan->vips[plan->notifies[i].vip] == vip)
            write_notify(out, &plan->notifies[i]);
    write_notes(plan, out, vip);
    (void)fprintf(out, "}\n");
}

/* With a rise above 1, keepalived stayed failed through the single successes of such a service. */
#define CRASH_LOOP_HINT                                                                           \
    " Also lower it if the service may fail and recover by turns, because each success restarts " \
    "the count."

static void write_counts(const struct plan *plan, FILE *out, const struct plan_check *check)
{
    if (check->added_rise > 0)
        write_comment(
            out, "    ",
            arena_format(plan->arena,
                         "Raised from %d, because keepalived did not move the VIP as soon "
                         "as a run succeeded, for example when a shared backend returned.",
                         check->rise - check->added_rise));
    (void)fprintf(out, "    rise = %d\n", check->rise);
    if (check->added_fall > 0)
        write_comment(out, "    ",
                      arena_format(plan->arena,
                                   "Raised from %d, because keepalived's backup waited before it "
                                   "preempted, so a brief failure did not move the VIP. Lower it "
                                   "for a faster failover, or if you delete the weight.%s",
                                   check->fall - check->added_fall,
                                   check->rise - check->added_rise > 1 ? CRASH_LOOP_HINT : ""));
    (void)fprintf(out, "    fall = %d\n", check->fall);
}

static void write_timeout(const struct plan *plan, FILE *out, const struct plan_check *check)
{
    if (check->sleep_ms > 0)
        write_comment(out, "    ",
                      arena_format(plan->arena,
                                   "Raised from %s for the script's sleeps, because without a "
                                   "weight a run that times out moves the VIP. A script that hangs "
                                   "now takes this long to fail.",
                                   value_duration(plan->arena, check->timeout_ms)));
    if (check->timeout_ms > 0)
        write_duration(plan, out, "    timeout", check->timeout_ms + check->sleep_ms);
}

static void write_check(const struct plan *plan, FILE *out, const struct plan_check *check)
{
    const char *names[VIPS_MAX];
    unsigned count = 0;

    (void)fprintf(out, "\ncheck \"%s\" {\n    ", check->name);
    write_values(out, check->key, check->values);
    (void)fputc('\n', out);
    write_setting(out, "status", check->accepts_any_status ? "100-599" : nullptr);
    write_setting(out, "insecure", check->is_insecure ? "true" : nullptr);
    write_setting(out, "user", check->user);
    if (check->interval != nullptr)
        (void)fprintf(out, "    interval = \"%ss\"\n", check->interval);
    else
        write_duration(plan, out, "    interval", check->interval_ms);
    write_timeout(plan, out, check);
    write_counts(plan, out, check);
    if (check->rise > 1 && !check->rises_at_start)
        (void)fprintf(out, "    rise_at_start = false\n");
    if (check->weight != 0)
        (void)fprintf(out, "    weight = %d\n", check->weight);
    EACH_BIT (i, check->vips)
        names[count++] = plan->vips[i].name;
    write_list(out, "    vip", names, count < plan->vip_count ? count : 0);
    (void)fprintf(out, "}\n");
}

/* Returns how the result's failover time compares with keepalived's, as the end of a sentence. */
static const char *compare_failover(const struct plan *plan, int64_t failover_ms)
{
    if (failover_ms < plan->down_ms)
        return "; keepalived tolerated more, but this is the limit";
    if (failover_ms > plan->down_ms)
        return ", which is the minimum at this interval";
    if (failover_ms < plan->longest_down_ms)
        return "; keepalived tolerated more in other instances, or because it rounded advert_int";
    return ", as with keepalived";
}

/* Writes the interval, and a tolerance with which the standbys wait as long as VRRP's did.
 * keepalived's default interval is omitted: most files merely repeat it, and a shorter one
 * tolerates longer pauses at the same failover time. */
static void write_timing(const struct plan *plan, FILE *out)
{
    const bool is_default = plan->interval_ms == ADVERT_DEFAULT_MS;
    const int64_t interval_ms =
        is_default ? span_parse_ms(conf_keyword(CONF_SECTION_TOP, "interval")->preset)
                   : plan->interval_ms;
    const int64_t least_ms =
        (int64_t)(conf_pause_least_ns((uint64_t)interval_ms * NS_PER_MS) / NS_PER_MS);
    const int64_t tolerance_ms = value_clamp(plan->down_ms - interval_ms, least_ms,
                                             (int64_t)(CONF_PAUSE_MAX_NS / NS_PER_MS));

    if (!is_default)
        write_duration(plan, out, "interval", interval_ms);
    write_comment(out, "",
                  arena_format(plan->arena,
                               "A holder that pauses this long, as for a snapshot, keeps its "
                               "VIPs%s. Without this line, a dead host is replaced within %" PRId64
                               " ms instead of %" PRId64 " ms.",
                               compare_failover(plan, interval_ms + tolerance_ms),
                               interval_ms + least_ms, interval_ms + tolerance_ms));
    write_duration(plan, out, "pause_tolerance", tolerance_ms);
}

static void write_top(const struct plan *plan, FILE *out)
{
    const bool is_per_host = plan_is_per_host(plan);
    const char *files = "Converted by 'vipgossip import' from";

    for (unsigned i = 0; i < plan->host_count; i++)
        if (i == 0 || strcmp(plan->hosts[i].file, plan->hosts[i - 1].file) != 0)
            files = arena_format(plan->arena, "%s %s", files, plan->hosts[i].file);
    (void)fprintf(out, "# vipgossip.conf for %s. See vipgossip.conf(5).\n",
                  is_per_host ? "this host; convert the file of each other host too"
                              : "every node");
    write_comment(out, "", files);
    (void)fprintf(out, "\ncluster = \"%s\"\n",
                  is_per_host ? CONF_CLUSTER_IMPORTED : plan->vips[0].name);
    (void)fprintf(out, "key_file = \"/etc/vipgossip/cluster.key\"  # the same key on every node\n");
    write_list(out, "join", plan->join, plan->join_count);
    write_list(out, "heartbeat_interface", plan->heartbeat_interfaces,
               plan->heartbeat_interface_count);
    if (is_per_host && plan->nodes[0].priority > 0)
        (void)fprintf(out, "priority = %d\n", plan->nodes[0].priority);
    write_timing(plan, out);
    if (plan_startup_delay_ms(plan) > 0)
        write_duration(plan, out, "startup_delay", plan_startup_delay_ms(plan));
    (void)fprintf(
        out, "fail_open = false  # as with keepalived, a node whose check fails never holds\n");
    if (plan->notify_count > 0)
        (void)fprintf(
            out,
            "hook_timeout = 10m  # notify scripts run one at a time, each at most this long\n");
}

void plan_write(const struct plan *plan, FILE *out)
{
    write_top(plan, out);
    for (unsigned i = 0; i < plan->node_count && !plan_is_per_host(plan); i++)
        write_node(plan, out, &plan->nodes[i]);
    for (unsigned i = 0; i < plan->vip_count; i++)
        write_vip(plan, out, &plan->vips[i]);
    for (unsigned i = 0; i < plan->check_count; i++)
        write_check(plan, out, &plan->checks[i]);
    (void)fputc('\n', out);
    write_notes(plan, out, nullptr);
}
