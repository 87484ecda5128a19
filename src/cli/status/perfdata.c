// SPDX-License-Identifier: MIT
#include "perfdata.h"

#include "shared/facts.h"

#include <stddef.h>
#include <string.h>

/* 'swarm-1 rtt'= ; a quote or '=' in a name would end it. */
static void print_label(FILE *out, const char *name, const char *what)
{
    (void)fputs(" '", out);
    for (const char *at = name; *at != '\0'; at++)
        (void)fputc(strchr("'=|", *at) != NULL || (unsigned char)*at < 0x20 ? '_' : *at, out);
    (void)fprintf(out, "%s%s'=", *name != '\0' ? " " : "", what);
}

static void print_count(FILE *out, const char *what, size_t count, size_t all)
{
    print_label(out, "", what);
    (void)fprintf(out, "%zu;;;0;%zu", count, all);
}

static void print_node(FILE *out, const json_t *node)
{
    const char *name = facts_text_or(node, "name", "?");
    const json_t *loss = json_object_get(node, "loss_percent");
    const int64_t rtt_us = facts_number(node, "rtt_us");

    if (rtt_us != FACTS_UNKNOWN) {
        print_label(out, name, "rtt");
        (void)fprintf(out, "%gs;;;0", (double)rtt_us / 1e6);
    }
    if (json_is_number(loss)) {
        print_label(out, name, "loss");
        (void)fprintf(out, "%g%%;;;0;100", json_number_value(loss));
    }
}

void perfdata_print_text(const char *text, FILE *out)
{
    for (; *text != '\0'; text++)
        (void)(*text == '|' ? fputs("\u00a6", out) : fputc(*text, out));
}

void perfdata_print(const json_t *facts, FILE *out)
{
    const json_t *vips = json_object_get(facts, "vips");
    const json_t *nodes = json_object_get(facts, "nodes");
    const int64_t takeovers = facts_number(json_object_get(facts, "counters"), "takeovers");
    const json_t *item;
    size_t held = 0;
    size_t alive = 0;
    size_t i;

    json_array_foreach(vips, i, item)
    {
        held += facts_text(item, "holder") != NULL;
    }
    json_array_foreach(nodes, i, item)
    {
        alive += facts_is(item, "state", "alive");
    }
    (void)fputc('|', out);
    print_count(out, "VIPs held", held, json_array_size(vips));
    print_count(out, "nodes alive", alive, json_array_size(nodes));
    if (takeovers != FACTS_UNKNOWN) {
        print_label(out, "", "takeovers");
        (void)fprintf(out, "%lldc", (long long)takeovers);
    }
    json_array_foreach(nodes, i, item)
    {
        print_node(out, item);
    }
    (void)fputc('\n', out);
}
