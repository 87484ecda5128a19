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

/* "; drained for web, mail"; nothing for an empty list */
static void print_list(const char *label, const struct snapshot_list *names, FILE *out)
{
    if (names->count == 0)
        return;
    (void)fprintf(out, "; %s ", label);
    for (size_t i = 0; i < names->count; i++)
        (void)fprintf(out, "%s%s", i > 0 ? ", " : "", names->items[i]);
}

static void print_age(const struct snapshot_node *node, FILE *out)
{
    const char *state = snapshot_or(snapshot_node_states[node->state], "unknown");
    const struct duration_text age = duration_from_ms(node->last_heard_ms);

    (void)fprintf(out, "%s (%s), ", node->name, state);
    if (node->last_heard_ms < 0)
        (void)fprintf(out, "never heard by this node\n");
    else if (node->state == NODE_IS_ALIVE)
        (void)fprintf(out, "last heard %s ago, %s:\n", age.text, snapshot_or(node->path, "-"));
    else
        (void)fprintf(out, "last heard %s ago, so this may be out of date:\n", age.text);
}

static void print_node(const struct snapshot_node *node, FILE *out)
{
    const struct snapshot_list *unheard = &node->unheard;

    (void)fprintf(out, "  %s; %s", node->healthy == TRUTH_NO ? "unhealthy" : "healthy",
                  node->drained == TRUTH_YES ? "drained" : "not drained");
    print_list("unhealthy for", &node->unhealthy_vips, out);
    print_list("drained for", &node->drained_vips, out);
    if (unheard->count == 0)
        (void)fprintf(out, "; hears every live node");
    print_list("does not hear", unheard, out);
    (void)fprintf(out, "\n  configuration %s, %s", snapshot_or(node->config_hash, "-"),
                  node->config == CONFIG_IS_DIFFERS ? "differs from this node's"
                                                    : "same as on this node");
    print_list("differs in VIP", &node->config_vips, out);
    (void)fputc('\n', out);
}

static const char *part_of(const struct snapshot_vip *vip, const char *name)
{
    if (snapshot_has(&vip->faults, name))
        return "in fault";
    if (snapshot_has(&vip->holders, name))
        return "holder";
    if (snapshot_has(&vip->verified_by, name))
        return "not the holder, reaches the VIP";
    if (snapshot_has(&vip->unverified_by, name))
        return "not the holder, cannot reach the VIP";
    return "not the holder";
}

static void print_vip(const struct snapshot_node *node, const struct snapshot_vip *vip, FILE *out)
{
    const char *name = vip->name;
    const int64_t priority = snapshot_entry(&node->effective_priority, name).number;
    const char *elects = snapshot_entry(&node->elects, name).text;

    (void)fprintf(out, "  VIP %s: %s; ", name, part_of(vip, node->name));
    if (priority >= 0)
        (void)fprintf(out, "priority %" PRId64 "; ", priority);
    (void)fprintf(out, "elects %s\n", elects != NULL ? elects : "nobody");
}

static void print_facts(const struct snapshot *facts, FILE *out)
{
    EACH_NODE (node, facts) {
        if (node->self)
            continue;
        print_age(node, out);
        if (node->config_hash == NULL)
            continue;
        print_node(node, out);
        EACH_VIP (vip, facts) {
            if (peer_is_live(node))
                print_vip(node, vip, out);
        }
    }
}

void heard_print(const char *control_socket, FILE *out)
{
    struct client_error error = {.text = "vipgossipd closed the connection: see its log"};
    struct client client;
    struct snapshot *facts = NULL;
    json_t *json = NULL;

    if (client_open(control_socket, CONTROL_STATUS, false, &client, &error) == 0) {
        if (client_next(&client, &json, &error) == 1)
            facts = snapshot_parse(json);
        client_close(&client);
    }
    if (facts != NULL)
        print_facts(facts, out);
    else
        (void)fprintf(out, "%s\n", error.text);
    snapshot_free(facts);
    json_decref(json);
    (void)fprintf(out, "\nFor another node's checks, doctor results and events, run "
                       "'vipgossip report' on that node.\n");
}
