// SPDX-License-Identifier: MIT
/*
 * The settings that must match on all nodes, as a hash and as text. The hash does not depend on
 * byte order or on the order in the file: each part (a section, address or name) is hashed on its
 * own, and the parts of a set are combined by XOR.
 */
#include "conf/hash.h"
#include "common/bytes.h"
#include "conf/key.h"
#include "conf/keywords.h"

#include <assert.h>
#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#define DIGEST_BYTES 32

struct digest {
    uint8_t bytes[DIGEST_BYTES];
};

static void hash_begin(crypto_generichash_state *part)
{
    (void)crypto_generichash_init(part, nullptr, 0, DIGEST_BYTES);
}

static void hash_bytes(crypto_generichash_state *part, const void *bytes, size_t length)
{
    (void)crypto_generichash_update(part, bytes, length);
}

static void hash_string(crypto_generichash_state *part, const char *text)
{
    hash_bytes(part, text, strlen(text) + 1);
}

static void hash_number(crypto_generichash_state *part, uint64_t number)
{
    uint8_t bytes[8];
    bytes_put(bytes, sizeof(bytes), number);
    hash_bytes(part, bytes, sizeof(bytes));
}

static void hash_set(crypto_generichash_state *part, struct digest set)
{
    hash_bytes(part, set.bytes, sizeof(set.bytes));
}

/* Finishes a part and adds its digest to a set. */
static void add_to_set(struct digest *set, crypto_generichash_state *part)
{
    uint8_t element[DIGEST_BYTES];
    (void)crypto_generichash_final(part, element, sizeof(element));
    for (size_t i = 0; i < DIGEST_BYTES; i++)
        set->bytes[i] ^= element[i];
}

static struct digest addresses_digest(const struct conf_address *addresses, size_t count)
{
    struct digest set = {};
    crypto_generichash_state part;
    for (size_t i = 0; i < count; i++) {
        hash_begin(&part);
        hash_number(&part, addresses[i].prefix);
        hash_number(&part, addresses[i].family == AF_INET ? 4 : 6); /* AF_* is not portable */
        hash_bytes(&part, addresses[i].bytes, sizeof(addresses[i].bytes));
        add_to_set(&set, &part);
    }
    return set;
}

/* Returns the name of candidate `index`, or nullptr. In an open cluster, returns only the names
 * listed in the VIP's `nodes` key. */
static const char *candidate_name(const struct conf *conf, const struct conf_vip *vip,
                                  unsigned index)
{
    if (!conf->is_open)
        return (vip->candidates >> index & 1) != 0 ? conf->nodes[index].name : nullptr;
    return vip->is_restricted && (vip->named_candidates >> index & 1) != 0
               ? conf->settings[index].name
               : nullptr;
}

static struct digest candidates_digest(const struct conf *conf, const struct conf_vip *vip)
{
    struct digest set = {};
    crypto_generichash_state part;
    for (unsigned i = 0; i < NODES_MAX; i++) {
        const char *name = candidate_name(conf, vip, i);
        if (name == nullptr)
            continue;
        hash_begin(&part);
        hash_string(&part, name);
        add_to_set(&set, &part);
    }
    return set;
}

static uint64_t number_of(const struct conf_keyword *key, const void *record)
{
    const void *field = conf_field(key, record);
    if (key->size == sizeof(uint8_t))
        return *(const uint8_t *)field;
    if (key->size == sizeof(uint16_t))
        return *(const uint16_t *)field;
    return key->size == sizeof(uint32_t) ? *(const uint32_t *)field : *(const uint64_t *)field;
}

/* Returns true if the key has CONF_HASH_IF_SET, and its value is not zero or empty. */
static bool is_set_option(const struct conf_keyword *key, const void *record)
{
    const size_t size = key->storage == CONF_STORED_STRING ? 1 : key->size;
    return (key->flags & CONF_HASH_IF_SET) != 0 &&
           sodium_is_zero(conf_field(key, record), size) == 0;
}

static void hash_value(crypto_generichash_state *part, const struct conf *conf,
                       const struct conf_keyword *key, const void *record)
{
    const struct conf_node *node = record;
    const struct conf_vip *vip = record;

    assert(key->storage != CONF_STORED_WORDS);
    if (key->storage == CONF_STORED_STRING) {
        hash_string(part, conf_field(key, record));
    } else if (key->type == CONF_TYPE_NODE_ADDRESS) {
        hash_set(part, addresses_digest(node->addresses, node->address_count));
    } else if (key->type == CONF_TYPE_PUBLIC_KEY) {
        hash_number(part, node->has_public_key);
        hash_bytes(part, node->public_key, node->has_public_key ? key->size : 0);
    } else if (key->type == CONF_TYPE_VIP_ADDRESS) {
        hash_set(part, addresses_digest(&conf->addresses[vip->address_first], vip->address_count));
    } else if (key->type == CONF_TYPE_CANDIDATE) {
        hash_set(part, candidates_digest(conf, vip));
    } else if (key->type == CONF_TYPE_PREEMPT) {
        hash_number(part, vip->preempt ? (vip->preempt_equal ? 1 : 2) : 0);
    } else if (key->type == CONF_TYPE_MAC) {
        hash_bytes(part, vip->mac, key->size);
    } else {
        if ((key->flags & CONF_HASH_IF_SET) != 0)
            hash_string(part, key->name); /* distinguishes optional keys of equal value */
        hash_number(part, number_of(key, record));
    }
}

/* Returns the first key whose `hash` is `position`, or nullptr. The two preempt keys share one. */
static const struct conf_keyword *key_at(enum conf_section section, unsigned position)
{
    for (const struct conf_keyword *key = conf_keywords; key->name != nullptr; key++)
        if (key->section == section && key->hash == position)
            return key;
    return nullptr;
}

static void hash_section(crypto_generichash_state *part, const struct conf *conf,
                         enum conf_section section, const void *record)
{
    const struct conf_keyword *key;
    for (unsigned position = 1; (key = key_at(section, position)) != nullptr; position++)
        if ((key->flags & CONF_HASH_IF_SET) == 0 || is_set_option(key, record))
            hash_value(part, conf, key, record);
}

uint32_t conf_hash(const struct conf *conf)
{
    struct digest nodes = {}, vips = {}, whole = {};
    crypto_generichash_state part;
    EACH_BIT (slot, conf->is_open ? 0 : conf_nodes(conf)) {
        const struct conf_node *node = &conf->nodes[slot];
        hash_begin(&part);
        hash_string(&part, node->name);
        hash_section(&part, conf, CONF_SECTION_NODE, node);
        add_to_set(&nodes, &part);
    }
    EACH_BIT (slot, conf_vips(conf)) {
        const struct conf_vip *vip = &conf->vips[slot];
        hash_begin(&part);
        hash_string(&part, vip->name);
        hash_section(&part, conf, CONF_SECTION_VIP, vip);
        if (vip->pool != 0)
            hash_string(&part, "pool"); /* its name may differ between nodes */
        add_to_set(&vips, &part);
    }
    hash_begin(&part);
    hash_section(&part, conf, CONF_SECTION_TOP, conf);
    hash_set(&part, nodes);
    hash_set(&part, vips);
    add_to_set(&whole, &part);
    return bytes_get32(whole.bytes);
}

uint32_t conf_vip_addresses_hash(const struct conf *conf, int vip)
{
    const struct conf_vip *section = &conf->vips[vip];
    return bytes_get32(
        addresses_digest(&conf->addresses[section->address_first], section->address_count).bytes);
}

/* Prints the keys with CONF_HASH_IF_SET that are set. `title` is nullptr for the top level. */
static void print_options(enum conf_section section, const char *title, const void *record,
                          FILE *out)
{
    for (const struct conf_keyword *key = conf_keywords; key->name != nullptr; key++) {
        if (key->section != section || !is_set_option(key, record))
            continue;
        if (title != nullptr)
            (void)fprintf(out, "%s %s: ", conf_sections[section].name, title);
        if (key->storage == CONF_STORED_STRING)
            (void)fprintf(out, "%s %s\n", key->name, (const char *)conf_field(key, record));
        else if (key->type == CONF_TYPE_MAC)
            (void)fprintf(out, "%s %s\n", key->name, CONF_MAC_STRING(conf_field(key, record)));
        else if (key->type == CONF_TYPE_BOOLEAN)
            (void)fprintf(out, "%s yes\n", key->name);
        else
            (void)fprintf(out, "%s %" PRIu64 "%s\n", key->name, number_of(key, record),
                          key->type == CONF_TYPE_DURATION ? "ns" : "");
    }
}

static void print_node(const struct conf_node *node, FILE *out)
{
    char key[CONF_KEY_TEXT];

    (void)fprintf(out, "node %s%s\n", node->name, node->witness ? ", witness" : "");
    for (unsigned i = 0; i < node->address_count; i++)
        (void)fprintf(out, "node %s: address %s\n", node->name,
                      CONF_ADDRESS_STRING(&node->addresses[i]));
    conf_key_text(node->public_key, key);
    if (node->has_public_key)
        (void)fprintf(out, "node %s: public_key %s\n", node->name, key);
    print_options(CONF_SECTION_NODE, node->name, node, out);
}

static void print_vip(const struct conf *conf, const struct conf_vip *vip, FILE *out)
{
    (void)fprintf(out, "vip %s: mode %s, lease %" PRIu64 "ms, preempt %s\n", vip->name,
                  vip->mode == CONF_QUORUM ? "quorum" : "available", vip->lease_ns / 1000000,
                  vip->preempt ? (vip->preempt_equal ? "yes" : "by a higher priority") : "no");
    for (unsigned i = 0; i < vip->address_count; i++)
        (void)fprintf(out, "vip %s: address %s\n", vip->name,
                      CONF_NETWORK_STRING(&conf->addresses[vip->address_first + i]));
    for (unsigned i = 0; i < NODES_MAX; i++) {
        const char *name = candidate_name(conf, vip, i);
        if (name != nullptr)
            (void)fprintf(out, "vip %s: may be on node %s\n", vip->name, name);
    }
    if (vip->pool != 0)
        (void)fprintf(out, "vip %s: in a pool\n", vip->name);
    print_options(CONF_SECTION_VIP, vip->name, vip, out);
}

static void print_all(const struct conf *conf, FILE *out)
{
    (void)fprintf(out, "cluster %s\n", conf->cluster);
    print_options(CONF_SECTION_TOP, nullptr, conf, out);
    if (conf->is_open)
        (void)fprintf(out, "cluster is open: any host that has the key may join\n");
    EACH_BIT (i, conf->is_open ? 0 : conf_nodes(conf))
        print_node(&conf->nodes[i], out);
    EACH_BIT (i, conf_vips(conf))
        print_vip(conf, &conf->vips[i], out);
}

static int compare(const void *a, const void *b)
{
    return strcmp(*(char *const *)a, *(char *const *)b);
}

static void print_sorted(char *text, size_t count, FILE *out)
{
    char **lines = calloc(count, sizeof(*lines));

    if (lines == nullptr)
        return;
    for (size_t i = 0; i < count; i++)
        lines[i] = strsep(&text, "\n");
    qsort(lines, count, sizeof(*lines), compare);
    for (size_t i = 0; i < count; i++)
        (void)fprintf(out, "%s\n", lines[i]);
    free((void *)lines);
}

void conf_print_hashed(const struct conf *conf, FILE *out)
{
    char *text = nullptr;
    size_t size = 0;
    size_t count = 0;
    FILE *all = open_memstream(&text, &size);

    if (all == nullptr)
        return;
    print_all(conf, all);
    if (fclose(all) == 0) {
        for (const char *end = text; (end = strchr(end, '\n')) != nullptr; end++)
            count++;
        print_sorted(text, count, out);
    }
    free(text);
    if (conf->join.count > 0)
        (void)fprintf(out, "What may differ between nodes:\n");
    for (unsigned i = 0; i < conf->join.count; i++)
        (void)fprintf(out, "join %s\n", conf_word(conf, &conf->join, i));
}
