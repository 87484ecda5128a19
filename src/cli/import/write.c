// SPDX-License-Identifier: MIT
#include "write.h"

#include <inttypes.h>
#include <string.h>

#define COLUMNS_MAX 96

/* Does vipgossip.conf take each ${ in it as a variable with a default? */
static bool has_variables_only(const char *text)
{
    struct value_variable variable;

    for (const char *at = strstr(text, "${"); at != NULL; at = strstr(at, "${")) {
        if (!value_variable(at, &variable))
            return false;
        at += variable.length;
    }
    return true;
}

/* In double quotes variables count, in single ones they do not. */
static void write_string(FILE *out, const char *text)
{
    const char quote = has_variables_only(text) ? '"' : '\'';

    (void)fputc(quote, out);
    for (; *text != '\0'; text++) {
        if (*text == quote || *text == '\\')
            (void)fputc('\\', out);
        (void)fputc((unsigned char)*text < ' ' ? ' ' : *text, out);
    }
    (void)fputc(quote, out);
}

/* A comment of as many lines as it needs. */
static void write_comment(FILE *out, const char *indent, const char *text)
{
    static const char blanks[] = " \t\n\r\v\f";
    size_t column = 0;

    while (*text != '\0') {
        const size_t length = strcspn(text, blanks);
        if (column == 0 || column + 1 + length > COLUMNS_MAX) {
            (void)fprintf(out, "%s%s#", column > 0 ? "\n" : "", indent);
            column = strlen(indent) + 1;
        }
        (void)fprintf(out, " %.*s", (int)length, text);
        column += 1 + length;
        text += length + strspn(text + length, blanks);
    }
    if (column > 0)
        (void)fputc('\n', out);
}

static void write_notes(const struct plan *plan, FILE *out, const void *subject)
{
    for (const struct note *one = plan->notes->first; one != NULL; one = one->next) {
        if (one->subject != subject)
            continue;
        if (subject == NULL && one->place.file != NULL && one->place.line == 0)
            write_comment(out, "", pool_format(plan->pool, "%s: %s", one->place.file, one->text));
        else if (subject == NULL && one->place.file != NULL)
            write_comment(
                out, "",
                pool_format(plan->pool, "%s:%d: %s", one->place.file, one->place.line, one->text));
        else
            write_comment(out, subject != NULL && subject != &plan->hook ? "    " : "", one->text);
    }
}

/* 90s, 500ms */
static void write_duration(FILE *out, const char *indent, const char *key, int64_t ms)
{
    if (ms % 1000 == 0)
        (void)fprintf(out, "%s%s = %" PRId64 "s\n", indent, key, ms / 1000);
    else
        (void)fprintf(out, "%s%s = %" PRId64 "ms\n", indent, key, ms);
}

static void write_node(const struct plan *plan, FILE *out, const struct plan_node *node)
{
    (void)fprintf(out, "node \"%s\" {\n    address = ", node->name);
    if (node->address_count > 1)
        (void)fputc('{', out);
    for (unsigned i = 0; i < node->address_count; i++)
        (void)fprintf(out, "%s\"%s\"", i > 0 ? ", " : "", node->addresses[i]);
    (void)fprintf(out, "%s\n", node->address_count > 1 ? "}" : "");
    if (node->priority > 0)
        (void)fprintf(out, "    priority = %d\n", node->priority);
    write_notes(plan, out, node);
    (void)fprintf(out, "}\n");
}

static void write_addresses(FILE *out, const struct plan_vip *vip)
{
    (void)fprintf(out, "    address = {");
    for (unsigned i = 0; i < vip->address_count; i++) {
        (void)fprintf(out, "%s", i == 0 ? "" : i % 4 == 0 ? ",\n               " : ", ");
        write_string(out, vip->addresses[i].text);
    }
    (void)fprintf(out, "}\n");
}

static void write_candidates(const struct plan *plan, FILE *out, const struct plan_vip *vip)
{
    const uint64_t all =
        plan->node_count == 64 ? UINT64_MAX : (UINT64_C(1) << plan->node_count) - 1;
    const char *separator = "";

    if (vip->candidates != all) {
        (void)fprintf(out, "    nodes = {");
        for (unsigned i = 0; i < plan->node_count; i++) {
            if ((vip->candidates >> i & 1) == 0)
                continue;
            (void)fprintf(out, "%s\"%s\"", separator, plan->nodes[i].name);
            separator = ", ";
        }
        (void)fprintf(out, "}\n");
    }
    for (unsigned i = 0; i < plan->node_count; i++) {
        if ((vip->candidates >> i & 1) != 0 && plan->nodes[i].priority == 0)
            (void)fprintf(out, "    node \"%s\" { priority = %d }\n", plan->nodes[i].name,
                          vip->priorities[i]);
    }
}

static void write_vip(const struct plan *plan, FILE *out, const struct plan_vip *vip)
{
    (void)fprintf(out, "\nvip \"%s\" {\n", vip->name);
    write_addresses(out, vip);
    if (vip->interface != NULL) {
        (void)fprintf(out, "    interface = ");
        write_string(out, vip->interface);
        (void)fputc('\n', out);
    }
    if (vip->group != NULL)
        (void)fprintf(out, "    group = \"%s\"\n", vip->group);
    for (unsigned i = 0; i < vip->services.count; i++)
        (void)fprintf(out, "%s\"%s\"%s", i == 0 ? "    service = {" : ", ", vip->services.names[i],
                      i + 1 == vip->services.count ? "}\n" : "");
    if (vip->source)
        (void)fprintf(out, "    source = true\n");
    for (unsigned i = 0; i < vip->route_count; i++)
        (void)fprintf(out, "%s\"%s\"%s", i == 0 ? "    route = {" : ",\n             ",
                      vip->routes[i], i + 1 == vip->route_count ? "}\n" : "");
    if (!vip->preempt)
        (void)fprintf(out, "    preempt = false\n");
    if (vip->preempt && vip->preempt_delay_ms > 0)
        write_duration(out, "    ", "preempt_delay", vip->preempt_delay_ms);
    if (vip->refresh_s > 0)
        write_duration(out, "    ", "announce_refresh", vip->refresh_s * 1000);
    write_candidates(plan, out, vip);
    write_notes(plan, out, vip);
    (void)fprintf(out, "}\n");
}

/* A list, or the plain value. A path with a blank has to be in a list, with a comma behind it. */
static void write_values(FILE *out, const struct plan_check *check)
{
    const bool is_list = check->values[1] != NULL || strpbrk(check->values[0], " \t") != NULL;

    (void)fprintf(out, "    %s = %s", check->key, is_list ? "{" : "");
    for (unsigned i = 0; check->values[i] != NULL; i++) {
        (void)fprintf(out, "%s", i > 0 ? ", " : "");
        write_string(out, check->values[i]);
    }
    (void)fprintf(out, "%s\n", !is_list ? "" : check->values[1] == NULL ? ",}" : "}");
}

static void write_check(const struct plan *plan, FILE *out, const struct plan_check *check)
{
    const uint32_t all = (uint32_t)((UINT64_C(1) << plan->vip_count) - 1);
    const char *separator = "";

    (void)fprintf(out, "\ncheck \"%s\" {\n", check->name);
    write_values(out, check);
    if (check->interval != NULL)
        (void)fprintf(out, "    interval = \"%ss\"\n", check->interval);
    else
        write_duration(out, "    ", "interval", check->interval_ms);
    if (check->timeout_ms > 0)
        write_duration(out, "    ", "timeout", check->timeout_ms);
    (void)fprintf(out, "    rise = %d\n    fall = %d\n", check->rise, check->fall);
    if (check->weight != 0)
        (void)fprintf(out, "    weight = %d\n", check->weight);
    if (check->vips != all) {
        (void)fprintf(out, "    vip = {");
        for (unsigned i = 0; i < plan->vip_count; i++) {
            if ((check->vips >> i & 1) == 0)
                continue;
            (void)fprintf(out, "%s\"%s\"", separator, plan->vips[i].name);
            separator = ", ";
        }
        (void)fprintf(out, "}\n");
    }
    write_notes(plan, out, check);
    (void)fprintf(out, "}\n");
}

static void write_top(const struct plan *plan, FILE *out)
{
    const char *files = "Made by 'vipgossip import' from";

    for (unsigned i = 0; i < plan->host_count; i++) {
        if (i == 0 || strcmp(plan->hosts[i].file, plan->hosts[i - 1].file) != 0)
            files = pool_format(plan->pool, "%s %s", files, plan->hosts[i].file);
    }
    (void)fprintf(out, "# vipgossip.conf: the same file on every node. See vipgossip.conf(5).\n");
    write_comment(out, "", files);
    (void)fprintf(out, "\ncluster = \"%s\"\n", plan->vips[0].name);
    (void)fprintf(out, "key_file = \"/etc/vipgossip/cluster.key\"  # 'vipgossip keygen FILE' makes "
                       "it, once for all nodes\n");
    if (plan->interval_ms > 0)
        write_duration(out, "", "interval", plan->interval_ms);
    if (plan->hook != NULL) {
        (void)fprintf(out, "hook = {\"/bin/sh\", \"-c\", ");
        write_string(out, plan->hook);
        (void)fprintf(out, "}\n");
    }
    write_notes(plan, out, &plan->hook);
}

void write_plan(const struct plan *plan, FILE *out)
{
    write_top(plan, out);
    (void)fputc('\n', out);
    for (unsigned i = 0; i < plan->node_count; i++)
        write_node(plan, out, &plan->nodes[i]);
    for (unsigned i = 0; i < plan->vip_count; i++)
        write_vip(plan, out, &plan->vips[i]);
    for (unsigned i = 0; i < plan->check_count; i++) {
        if (plan->checks[i].vips != 0)
            write_check(plan, out, &plan->checks[i]);
    }
    (void)fputc('\n', out);
    write_notes(plan, out, NULL);
}
