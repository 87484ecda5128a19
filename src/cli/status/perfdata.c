// SPDX-License-Identifier: MIT
#include "perfdata.h"

#include "shared/json_field.h"

#include <string.h>

/* Prints a label such as 'swarm-1 rtt'=, replacing characters that would end it early. */
static void print_perf_label(FILE *out, const char *name, const char *what)
{
    (void)fputs(" '", out);
    for (const char *at = name; *at != '\0'; at++)
        (void)fputc(strchr("'=|", *at) != nullptr || (unsigned char)*at < 0x20 ? '_' : *at, out);
    (void)fprintf(out, "%s%s'=", *name != '\0' ? " " : "", what);
}

static void print_perf_count(FILE *out, const char *what, size_t count, size_t all)
{
    print_perf_label(out, "", what);
    (void)fprintf(out, "%zu;;;0;%zu", count, all);
}

static void print_perf_node(FILE *out, const struct snapshot_node *node)
{
    if (node->rtt_us != NUMBER_UNKNOWN) {
        print_perf_label(out, node->name, "rtt");
        (void)fprintf(out, "%gs;;;0", (double)node->rtt_us / 1e6);
    }
    if (node->loss_percent >= 0) {
        print_perf_label(out, node->name, "loss");
        (void)fprintf(out, "%g%%;;;0;100", node->loss_percent);
    }
}

void perfdata_print_text(const char *text, FILE *out)
{
    for (; *text != '\0'; text++)
        (void)(*text == '|' ? fputs("\u00a6", out) : fputc(*text, out));
}

void perfdata_print(const struct snapshot *facts, FILE *out)
{
    const int64_t takeovers = facts->counters.takeovers;
    size_t held = 0;
    size_t alive = 0;

    EACH_VIP (vip, facts)
        held += vip->holder != nullptr;
    EACH_NODE (node, facts)
        alive += node->state == NODE_IS_ALIVE;
    (void)fputc('|', out);
    print_perf_count(out, "VIPs held", held, snapshot_count_vips(facts));
    print_perf_count(out, "nodes alive", alive, facts->nodes_count);
    if (takeovers != NUMBER_UNKNOWN) {
        print_perf_label(out, "", "takeovers");
        (void)fprintf(out, "%lldc", (long long)takeovers);
    }
    EACH_NODE (node, facts)
        print_perf_node(out, node);
    (void)fputc('\n', out);
}
