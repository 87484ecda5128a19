// SPDX-License-Identifier: MIT
/* A configuration while it is read: its defaults, and its nodes. */
#include "conf_internal.h"
#include "log/log.h"

#include <stdio.h>
#include <string.h>

void conf_draft_init(struct conf_draft *draft, const char *file, struct conf_error *error)
{
    memset(draft, 0, sizeof(*draft));
    draft->file = file;
    draft->error = error;
    struct conf *conf = &draft->conf;
    (void)snprintf(conf->key_file, sizeof(conf->key_file), "/etc/vipgossip/cluster.key");
    (void)snprintf(conf->control_socket, sizeof(conf->control_socket),
                   "/run/vipgossip/control.sock");
    (void)snprintf(conf->state_dir, sizeof(conf->state_dir), CONF_STATE_DIR);
    conf->port = 7112;
    conf->interval_ns = UINT64_C(200000000);
    conf->fail_open = true;
    conf->forget_after_ns = 24 * 60 * NS_PER_M;
    conf->min_nodes = 2;
    conf->hook_timeout_ns = UINT64_C(10000000000);
    conf->log_level = LOG_LEVEL_INFO;
}

int conf_node_add(struct conf_draft *draft, const struct conf_place *place, const char *name)
{
    struct conf *conf = &draft->conf;
    if (conf->node_count == CONF_NODES_MAX)
        return conf_fail(place, "too many nodes; the limit is %d", CONF_NODES_MAX);
    struct conf_node *node = &conf->nodes[conf->node_count];
    if (conf_value_name(place, name, node->name) < 0)
        return -1;
    node->priority = 100;
    draft->node_line[conf->node_count] = place->line;
    return conf->node_count++;
}

int conf_fail_node(const struct conf_place *place, const struct conf *conf, const char *name)
{
    char names[256] = "";
    for (int i = 0; i < conf->node_count; i++)
        conf_append(names, sizeof(names), "%s%s", i == 0 ? "" : ", ", conf->nodes[i].name);
    return conf_fail(place, "\"%.64s\" is not a configured node; the nodes are: %s", name, names);
}
