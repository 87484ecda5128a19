// SPDX-License-Identifier: MIT
#include "heard.h"

#include "ipc/control.h"
#include "shared/client.h"
#include "shared/duration.h"
#include "shared/facts.h"
#include "status/peer.h"

#include <inttypes.h>
#include <stdbool.h>
#include <string.h>

/* "n1, n2" */
static void print_names(const json_t *names, FILE *out)
{
    const json_t *name;
    size_t i;

    json_array_foreach(names, i, name)
    {
        (void)fprintf(out, "%s%s", i > 0 ? ", " : "", json_string_value(name));
    }
}

/* "; drained for web, mail"; nothing for an empty list */
static void print_list(const char *label, const json_t *names, FILE *out)
{
    if (json_array_size(names) == 0)
        return;
    (void)fprintf(out, "; %s ", label);
    print_names(names, out);
}

static bool has(const json_t *names, const char *name)
{
    const json_t *item;
    size_t i;

    json_array_foreach(names, i, item)
    {
        if (json_is_string(item) && strcmp(json_string_value(item), name) == 0)
            return true;
    }
    return false;
}

static void print_age(const json_t *node, FILE *out)
{
    const char *state = facts_text_or(node, "state", "unknown");
    const struct duration_text age = duration_from_ms(facts_number(node, "last_heard_ms"));

    (void)fprintf(out, "%s (%s), ", facts_text_or(node, "name", "?"), state);
    if (facts_number(node, "last_heard_ms") < 0)
        (void)fprintf(out, "never heard by this node\n");
    else if (facts_is(node, "state", "alive"))
        (void)fprintf(out, "last heard %s ago, %s:\n", age.text, facts_text_or(node, "path", "-"));
    else
        (void)fprintf(out, "last heard %s ago, so this may be out of date:\n", age.text);
}

static void print_node(const json_t *node, FILE *out)
{
    const json_t *unheard = json_object_get(node, "unheard");

    (void)fprintf(out, "  %s; %s", facts_is_false(node, "healthy") ? "unhealthy" : "healthy",
                  facts_is_true(node, "drained") ? "drained" : "not drained");
    print_list("unhealthy for", json_object_get(node, "unhealthy_vips"), out);
    print_list("drained for", json_object_get(node, "drained_vips"), out);
    if (json_array_size(unheard) == 0)
        (void)fprintf(out, "; hears every live node");
    print_list("does not hear", unheard, out);
    (void)fprintf(out, "\n  configuration %s, %s", facts_text_or(node, "config_hash", "-"),
                  facts_is(node, "config", "differs") ? "differs from this node's"
                                                      : "same as on this node");
    print_list("differs in VIP", json_object_get(node, "config_vips"), out);
    (void)fputc('\n', out);
}

static const char *part_of(const json_t *vip, const char *name)
{
    if (has(json_object_get(vip, "faults"), name))
        return "in fault";
    if (has(json_object_get(vip, "holders"), name))
        return "holder";
    if (has(json_object_get(vip, "verified_by"), name))
        return "not the holder, reaches the VIP";
    if (has(json_object_get(vip, "unverified_by"), name))
        return "not the holder, cannot reach the VIP";
    return "not the holder";
}

static void print_vip(const json_t *node, const json_t *vip, FILE *out)
{
    const char *name = facts_text_or(vip, "name", "?");
    const int64_t priority = facts_number(json_object_get(node, "effective_priority"), name);
    const char *elects = facts_text(json_object_get(node, "elects"), name);

    (void)fprintf(out, "  VIP %s: %s; ", name, part_of(vip, facts_text_or(node, "name", "?")));
    if (priority >= 0)
        (void)fprintf(out, "priority %" PRId64 "; ", priority);
    (void)fprintf(out, "elects %s\n", elects != NULL ? elects : "nobody");
}

static void print_facts(const json_t *facts, FILE *out)
{
    const json_t *vips = json_object_get(facts, "vips");
    const json_t *node;
    const json_t *vip;
    size_t i;
    size_t j;

    json_array_foreach(json_object_get(facts, "nodes"), i, node)
    {
        if (facts_is_true(node, "self"))
            continue;
        print_age(node, out);
        if (facts_text(node, "config_hash") == NULL)
            continue;
        print_node(node, out);
        json_array_foreach(vips, j, vip)
        {
            if (peer_is_live(node))
                print_vip(node, vip, out);
        }
    }
}

void heard_print(const char *control_socket, FILE *out)
{
    struct client_error error = {.text = "vipgossipd closed the connection: see its log"};
    struct client client;
    json_t *facts = NULL;

    if (client_open(control_socket, CONTROL_STATUS, false, &client, &error) == 0) {
        if (client_next(&client, &facts, &error) == 1)
            print_facts(facts, out);
        client_close(&client);
    }
    if (facts == NULL)
        (void)fprintf(out, "%s\n", error.text);
    json_decref(facts);
    (void)fprintf(out, "\nFor another node's checks, doctor results and events, run "
                       "'vipgossip report' on that node.\n");
}
