// SPDX-License-Identifier: MIT
/* The start and end of each kind of section, and the defaults that depend on other keys. */
#include "parse/section.h"

#include "model/fail.h"
#include "parse/pool.h"
#include "parse/setting.h"
#include "parse/value.h"

#include "conf/pause.h"

#include <string.h>

void conf_draft_init(struct conf_draft *draft, const char *file, struct conf_error *error)
{
    memset(draft, 0, sizeof(*draft));
    draft->file = file;
    draft->error = error;
    conf_set_defaults(&(struct conf_target){.draft = draft}, CONF_SECTION_TOP);
}

void conf_draft_finish(struct conf_draft *draft)
{
    struct conf *conf = &draft->conf;
    const unsigned count = conf->node_count;
    for (unsigned i = 0; i < count; i++) {
        memcpy(conf->settings[i].name, conf->nodes[i].name, sizeof(conf->settings[i].name));
        conf->settings[i].witness = conf->nodes[i].witness;
    }
    conf->settings_count = (uint8_t)count;
    conf_pool_scope_checks(conf);
    conf_pause_set_lifetimes(conf);
    for (unsigned i = 0; i < conf->vip_count; i++) {
        conf->vips[i].named_candidates = conf->vips[i].candidates;
        conf->vips[i].candidates = 0;
        memset(conf->vips[i].priority, 0, sizeof(conf->vips[i].priority));
    }
    conf->node_count = 0;
    for (unsigned i = 0; i < count; i++) {
        const struct conf_node node = conf->nodes[i];
        conf->nodes[i] = (struct conf_node){.address_count = 0};
        if (node.address_count > 0)
            (void)conf_members_add(conf, &node);
    }
}

static int begin_node(struct conf_target *target, const struct conf_place *place, const char *name)
{
    *target = (struct conf_target){.draft = target->draft};
    target->node = conf_node_add(target->draft, place, name);
    return target->node < 0 ? -1 : 0;
}

static int begin_vip(struct conf_target *target, const struct conf_place *place, const char *name)
{
    struct conf_draft *draft = target->draft;
    struct conf *conf = &draft->conf;
    if (conf->vip_count == VIPS_MAX)
        return conf_fail(place, "too many VIPs; the limit is %d", VIPS_MAX);
    struct conf_vip *vip = &conf->vips[conf->vip_count];
    if (conf_value_name(place, name, vip->name) < 0)
        return -1;
    *target = (struct conf_target){.draft = draft, .vip = conf->vip_count++};
    conf_set_defaults(target, CONF_SECTION_VIP);
    vip->address_first = conf->address_count;
    vip->route_first = conf->route_count;
    /* The election's default, which is part of the hash. Unless the key is set, no node takes a VIP
     * from an equal holder either way [SPEC R53]. */
    vip->preempt_equal = !conf_draft_is_open(draft);
    vip->fail_open = conf->fail_open;
    vip->lease_ns = 4 * conf->interval_ns;
    vip->keep_connections_ns = conf_keyword(CONF_SECTION_VIP, "keep_connections")->range.max;
    vip->keep_connections_unset = true;
    for (int i = 0; i < conf->node_count; i++)
        if (!conf->nodes[i].witness)
            vip->candidates |= UINT64_C(1) << i;
    draft->vip_line[target->vip] = place->line;
    for (size_t i = 0; i < CONF_KEYWORDS_MAX; i++)
        draft->vip_key_line[target->vip][i] = place->line;
    return 0;
}

static int begin_vip_node(struct conf_target *target, const struct conf_place *place,
                          const char *name)
{
    target->node = conf_node_named(target->draft, place, name);
    if (target->node < 0)
        return -1;
    const uint64_t bit = UINT64_C(1) << target->node;
    if ((target->node_sections & bit) != 0)
        return conf_fail(place, "\"%s\" is defined twice; names must be unique", name);
    target->node_sections |= bit;
    return 0;
}

static int begin_notify(struct conf_target *target, const struct conf_place *place,
                        const char *name)
{
    static const char *const names[] = {
        [CONF_NOTIFY_MASTER] = "master", [CONF_NOTIFY_BACKUP] = "backup",
        [CONF_NOTIFY_FAULT] = "fault",   [CONF_NOTIFY_STOP] = "stop",
        [CONF_NOTIFY_ANY] = "any",       [CONF_NOTIFY_GROUP] = "group",
    };
    struct conf *conf = &target->draft->conf;
    struct conf_vip *vip = &conf->vips[target->vip];
    uint8_t when = CONF_NOTIFY_MASTER;

    while (when <= CONF_NOTIFY_GROUP && strcmp(names[when], name) != 0)
        when++;
    if (when > CONF_NOTIFY_GROUP)
        return conf_fail(
            place, "\"%.64s\" is not a state; use master, backup, fault, stop, any or group", name);
    if (conf->notify_count == CONF_NOTIFIES_MAX)
        return conf_fail(place, "too many notify sections; the limit is %d", CONF_NOTIFIES_MAX);
    if (vip->notify_count++ == 0)
        vip->notify_first = conf->notify_count;
    conf->notifies[conf->notify_count++].when = when;
    conf_set_defaults(target, CONF_SECTION_NOTIFY);
    return 0;
}

static int begin_pool(struct conf_target *target, const struct conf_place *place, const char *name)
{
    struct conf *conf = &target->draft->conf;
    if (conf->pool_count == CONF_POOLS_MAX)
        return conf_fail(place, "too many pools; the limit is %d", CONF_POOLS_MAX);
    bool is_in_use = conf_vip_index(conf, name) >= 0;
    for (unsigned i = 0; i < conf->pool_count; i++)
        is_in_use = is_in_use || strcmp(conf->pools[i].name, name) == 0;
    if (is_in_use)
        return conf_fail(place, "\"%s\" is defined twice; names of pools and VIPs must be unique",
                         name);
    if (begin_vip(target, place, name) < 0)
        return -1;
    struct conf_vip *vip = &conf->vips[target->vip];
    memcpy(conf->pools[conf->pool_count++].name, vip->name, sizeof(vip->name));
    vip->pool = conf->pool_count;
    return 0;
}

static int end_pool(struct conf_target *target, const struct conf_place *place)
{
    const struct conf_keyword *socket = conf_keyword(CONF_SECTION_POOL, "docker_socket");
    conf_pool_split(target->draft, target->vip);
    return target->is_set[socket - conf_keywords] ? 0 : conf_set_default(target, place, socket);
}

static int begin_check(struct conf_target *target, const struct conf_place *place, const char *name)
{
    struct conf *conf = &target->draft->conf;
    struct conf_check *check = &conf->checks[conf->check_count];
    if (conf->check_count == CHECKS_MAX)
        return conf_fail(place, "too many checks; the limit is %d", CHECKS_MAX);
    if (conf_value_name(place, name, check->name) < 0)
        return -1;
    if (conf_check_index(conf, name) >= 0)
        return conf_fail(place, "\"%s\" is defined twice; names must be unique", name);
    target->draft->check_line[conf->check_count] = place->line;
    *target = (struct conf_target){.draft = target->draft, .check = conf->check_count++};
    conf_set_defaults(target, CONF_SECTION_CHECK);
    return 0;
}

static int check_tls(const struct conf_target *target, const struct conf_place *place)
{
    const struct conf *conf = &target->draft->conf;
    const struct conf_check *check = &conf->checks[target->check];
    if (target->https_key != nullptr &&
        strncmp(conf_word(conf, &check->target, 0), "https:", 6) != 0)
        return conf_fail(place, "\"%s\" has %s, which applies only to an https URL", check->name,
                         target->https_key);
    if (check->cert_key_file.count > 0 && check->cert_file.count == 0)
        return conf_fail(place, "\"%s\" has cert_key_file, but no cert_file", check->name);
    if (check->insecure && check->ca_file.count > 0)
        return conf_fail(place,
                         "\"%s\" has ca_file, which insecure would ignore; remove one of them",
                         check->name);
    return 0;
}

/* Returns the setting that contradicts holder_only, with the reason, or nullptr. */
static const char *find_holder_only_conflict(const struct conf_check *check)
{
    if (check->role)
        return "role, but a role check must run on every node to find the one with the role";
    if (check->kind == CONF_CHECK_DOCKER)
        return "docker, but a standby needs that check too, to follow the swarm's drains";
    if (check->weight > 0)
        return "a positive weight, which would keep the VIP on the node whose service has failed";
    if (!check->rise_at_start)
        return "rise_at_start, but such a check does not run at startup";
    return nullptr;
}

static int check_holder_only(const struct conf_target *target, const struct conf_place *place)
{
    const struct conf_check *check = &target->draft->conf.checks[target->check];
    const char *conflict = find_holder_only_conflict(check);
    if (check->holder_only && conflict != nullptr)
        return conf_fail(place, "\"%s\" has both holder_only and %s; remove one of them",
                         check->name, conflict);
    if (!check->holder_only &&
        target->is_set[conf_keyword(CONF_SECTION_CHECK, "start_period") - conf_keywords])
        return conf_fail(place,
                         "\"%s\" has start_period, which applies only with holder_only = yes",
                         check->name);
    return 0;
}

static int set_kind_defaults(struct conf_target *target, const struct conf_place *place)
{
    struct conf_check *check = &target->draft->conf.checks[target->check];
    /* Docker reports only once that a container is started or healthy, so one success is enough. */
    if (check->kind == CONF_CHECK_CONTAINER &&
        !target->is_set[conf_keyword(CONF_SECTION_CHECK, "rise") - conf_keywords])
        check->rise = 1;
    for (const struct conf_keyword *key = conf_keywords; key->name != nullptr; key++)
        if (key->kind == check->kind && !target->is_set[key - conf_keywords] &&
            conf_set_default(target, place, key) < 0)
            return -1;
    return 0;
}

static int end_check(struct conf_target *target, const struct conf_place *place)
{
    struct conf_check *check = &target->draft->conf.checks[target->check];
    if (check->kind == CONF_CHECK_NONE)
        return conf_fail(place,
                         "\"%s\" has nothing to check; set one of docker, container, http, dns, "
                         "tcp, exec, process, interface or gateway",
                         check->name);
    for (unsigned kind = 0; kind < CONF_CHECK_KIND_COUNT; kind++)
        if (kind != check->kind && target->key_of_kind[kind] != nullptr)
            return conf_fail(place, "\"%s\" has %s, which applies only to %s checks", check->name,
                             target->key_of_kind[kind],
                             conf_check_kind_name((enum conf_check_kind)kind));
    if (check->role && check->weight != 0)
        return conf_fail(place,
                         "\"%s\" has both role and weight, but a node without the role never holds "
                         "the VIP; remove one of them",
                         check->name);
    if (check_holder_only(target, place) < 0 || check_tls(target, place) < 0)
        return -1;
    return set_kind_defaults(target, place);
}

int conf_section_begin(struct conf_target *target, const struct conf_place *place,
                       enum conf_section section, const char *name)
{
    static conf_setter *const begin[CONF_SECTION_COUNT] = {
        [CONF_SECTION_NODE] = begin_node,         [CONF_SECTION_VIP] = begin_vip,
        [CONF_SECTION_VIP_NODE] = begin_vip_node, [CONF_SECTION_NOTIFY] = begin_notify,
        [CONF_SECTION_POOL] = begin_pool,         [CONF_SECTION_CHECK] = begin_check,
    };
    return begin[section](target, place, name);
}

int conf_section_end(struct conf_target *target, const struct conf_place *place,
                     enum conf_section section)
{
    if (section == CONF_SECTION_NODE)
        target->draft->node_end_line[target->node] = place->line;
    if (section == CONF_SECTION_POOL)
        return end_pool(target, place);
    return section == CONF_SECTION_CHECK ? end_check(target, place) : 0;
}
