// SPDX-License-Identifier: MIT
#include "conf/alike.h"

#include <inttypes.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

static void print_node(const struct conf_node *node, FILE *out)
{
    char text[CONF_ADDRESS_TEXT];
    char key[sodium_base64_ENCODED_LEN(CONF_KEY_BYTES, sodium_base64_VARIANT_ORIGINAL)];

    (void)fprintf(out, "node %s%s\n", node->name, node->witness ? ", witness" : "");
    for (unsigned i = 0; i < node->address_count; i++)
        (void)fprintf(out, "node %s: address %s\n", node->name,
                      conf_address_text(&node->addresses[i], false, text));
    if (node->has_public_key)
        (void)fprintf(out, "node %s: public_key %s\n", node->name,
                      sodium_bin2base64(key, sizeof(key), node->public_key,
                                        sizeof(node->public_key), sodium_base64_VARIANT_ORIGINAL));
}

static void print_vip(const struct conf *conf, const struct conf_vip *vip, FILE *out)
{
    char text[CONF_ADDRESS_TEXT];

    (void)fprintf(out, "vip %s: mode %s, lease %" PRIu64 "ms, preempt %s\n", vip->name,
                  vip->mode == CONF_QUORUM ? "quorum" : "available", vip->lease_ns / 1000000,
                  vip->preempt ? (vip->preempt_equal ? "yes" : "by a higher priority") : "no");
    for (unsigned i = 0; i < vip->address_count; i++)
        (void)fprintf(out, "vip %s: address %s\n", vip->name,
                      conf_address_text(&conf->addresses[vip->address_first + i], true, text));
    for (unsigned i = 0; i < conf->settings_count && conf->is_open && vip->is_restricted; i++)
        if ((vip->named_candidates >> i & 1) != 0)
            (void)fprintf(out, "vip %s: may be on node %s\n", vip->name, conf->settings[i].name);
    for (unsigned i = 0; i < conf->node_count && !conf->is_open; i++)
        if ((vip->candidates >> i & 1) != 0)
            (void)fprintf(out, "vip %s: may be on node %s\n", vip->name, conf->nodes[i].name);
    if (vip->group[0] != '\0')
        (void)fprintf(out, "vip %s: group %s\n", vip->name, vip->group);
    if (vip->has_mac)
        (void)fprintf(out, "vip %s: mac %s\n", vip->name, conf_mac_text(vip->mac, text));
}

static void print_all(const struct conf *conf, FILE *out)
{
    (void)fprintf(out, "cluster %s\n", conf->cluster);
    if (conf->is_open)
        (void)fprintf(out, "cluster is open: any host that has the key may join\n");
    for (unsigned i = 0; i < conf->node_count && !conf->is_open; i++)
        if ((conf_nodes(conf) >> i & 1) != 0)
            print_node(&conf->nodes[i], out);
    for (unsigned i = 0; i < conf->vip_count; i++)
        if ((conf_vips(conf) >> i & 1) != 0)
            print_vip(conf, &conf->vips[i], out);
}

static int compare(const void *a, const void *b)
{
    return strcmp(*(char *const *)a, *(char *const *)b);
}

static void print_sorted(char *text, size_t count, FILE *out)
{
    char **lines = calloc(count, sizeof(*lines));

    if (lines == NULL)
        return;
    for (size_t i = 0; i < count; i++)
        lines[i] = strsep(&text, "\n");
    qsort(lines, count, sizeof(*lines), compare);
    for (size_t i = 0; i < count; i++)
        (void)fprintf(out, "%s\n", lines[i]);
    free((void *)lines);
}

void conf_alike_print(const struct conf *conf, FILE *out)
{
    char *text = NULL;
    size_t size = 0;
    size_t count = 0;
    FILE *all = open_memstream(&text, &size);

    if (all == NULL)
        return;
    print_all(conf, all);
    if (fclose(all) == 0) {
        for (const char *end = text; (end = strchr(end, '\n')) != NULL; end++)
            count++;
        print_sorted(text, count, out);
    }
    free(text);
    if (conf->join.count > 0)
        (void)fprintf(out, "What may differ between nodes:\n");
    for (unsigned i = 0; i < conf->join.count; i++)
        (void)fprintf(out, "join %s\n", conf_word(conf, &conf->join, i));
}
