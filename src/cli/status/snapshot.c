// SPDX-License-Identifier: MIT
#include "status/snapshot.h"

#include "ipc/control.h"
#include "shared/facts.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

enum kind {
    KIND_TEXT,
    KIND_NAME,
    KIND_NUMBER,
    KIND_SIGNED,
    KIND_REAL,
    KIND_FLAG,
    KIND_TRUTH,
    KIND_ENUM,
    KIND_LIST,
    KIND_MAP,
    KIND_OBJECT,
    KIND_ARRAY,
};

/* A key of the status, and the member that it is read into. */
struct field {
    const char *key;
    enum kind kind;
    size_t offset;
    size_t count;               /* length of `words`, or capacity of an array */
    const char *const *words;   /* indexed by the member's enum */
    const struct field *fields; /* fields of an object, or of each array element */
    size_t element_size;
    size_t count_offset;
};

/* clang-format off */
#define COUNT(array)   (sizeof(array) / sizeof((array)[0]))
#define MEMBER(member) (((OWNER *)NULL)->member)
#define ROW(member)    .key = #member, .offset = offsetof(OWNER, member)

/* The member's type decides how its key is read. */
#define KIND(member) _Generic(MEMBER(member),                                            \
    const char *: KIND_TEXT, int64_t: KIND_NUMBER, int: KIND_SIGNED, double: KIND_REAL, \
    bool: KIND_FLAG, enum truth: KIND_TRUTH, struct snapshot_list: KIND_LIST,           \
    struct snapshot_map: KIND_MAP)
#define FIELD(member)         {ROW(member), .kind = KIND(member)}
#define ALIAS(member, name)   {.key = (name), .offset = offsetof(OWNER, member), \
    .kind = KIND(member)}
#define NAME(member)          {ROW(member), .kind = KIND_NAME}
#define ENUM(member, table)   {ROW(member), .kind = KIND_ENUM, .words = (table), \
    .count = COUNT(table)}
#define OBJECT(member, table) {ROW(member), .kind = KIND_OBJECT, .fields = (table)}
#define ARRAY(member, table)  {ROW(member), .kind = KIND_ARRAY, .fields = (table), \
    .count = COUNT(MEMBER(member)), .element_size = sizeof(MEMBER(member)[0]),     \
    .count_offset = offsetof(OWNER, member##_count)}
#define END {.key = NULL}
/* clang-format on */

const char *const snapshot_vip_states[VIP_STATES] = {[VIP_IS_STANDBY] = "standby",
                                                     [VIP_IS_CLAIMING] = "claiming",
                                                     [VIP_IS_HOLDING] = "holding",
                                                     [VIP_IS_RELEASING] = "releasing",
                                                     [VIP_IS_FAULT] = "fault"};
const char *const snapshot_node_states[NODE_STATES] = {[NODE_IS_ALIVE] = "alive",
                                                       [NODE_IS_SUSPECT] = "suspect",
                                                       [NODE_IS_DEAD] = "dead",
                                                       [NODE_IS_LEFT] = "left",
                                                       [NODE_IS_UNKNOWN] = "unknown"};
static const char *const links[] = {
    [LINK_IS_UP] = "up",           [LINK_IS_DOWN] = "down", [LINK_IS_NO_CARRIER] = "no carrier",
    [LINK_IS_MISSING] = "missing", [LINK_IS_PORT] = "port", [LINK_IS_NO_NETWORK] = "no network"};
static const char *const mac_faults[] = {[MAC_IS_REFUSED] = "refused",
                                         [MAC_IS_INTERFACE] = "interface",
                                         [MAC_IS_FLOODED] = "flooded",
                                         [MAC_IS_UNGUARDED] = "unguarded"};
static const char *const bounces[] = {[BOUNCE_IS_PORT_CLOSED] = "port closed",
                                      [BOUNCE_IS_NO_HOST] = "no host",
                                      [BOUNCE_IS_FIREWALL] = "firewall"};
static const char *const availabilities[] = {
    [SWARM_IS_PAUSE] = "pause", [SWARM_IS_DRAIN] = "drain"};
static const char *const configs[] = {[CONFIG_IS_SAME] = "same", [CONFIG_IS_DIFFERS] = "differs"};
static const char *const whys[] = {[REFUSED_IS_UNLISTED] = "unlisted", [REFUSED_IS_FULL] = "full"};
static const char *const mistake_kinds[] = {[MISTAKE_IS_DOCKER] = "docker",
                                            [MISTAKE_IS_OUTSIDE] = "outside",
                                            [MISTAKE_IS_BAD_ADDRESS] = "bad_address",
                                            [MISTAKE_IS_BAD_PORTS] = "bad_ports",
                                            [MISTAKE_IS_UNPUBLISHED] = "unpublished",
                                            [MISTAKE_IS_MISSPELT] = "misspelt",
                                            [MISTAKE_IS_DEPLOY_LABELS] = "deploy_labels",
                                            [MISTAKE_IS_INHERITED] = "inherited",
                                            [MISTAKE_IS_NO_ADDRESS] = "no_address",
                                            [MISTAKE_IS_NOT_MAPPED] = "not_mapped",
                                            [MISTAKE_IS_PROXIED] = "proxied",
                                            [MISTAKE_IS_NETWORK] = "network",
                                            [MISTAKE_IS_LOOKUP] = "lookup"};

#define OWNER struct snapshot_service
static const struct field service_fields[] = {FIELD(state), FIELD(detail), END};
#undef OWNER

#define OWNER struct snapshot_route
static const struct field route_fields[] = {NAME(route), FIELD(error), END};
#undef OWNER

#define OWNER struct snapshot_votes
static const struct field votes_fields[] = {FIELD(needed), FIELD(former_needed), FIELD(former),
                                            END};
#undef OWNER

#define OWNER struct snapshot_conflict
static const struct field conflict_fields[] = {FIELD(gateway), NAME(mac),      FIELD(node),
                                               FIELD(count),   FIELD(last_ms), END};
#undef OWNER

#define OWNER struct snapshot_kept
static const struct field kept_fields[] = {
    FIELD(counting),  FIELD(here), FIELD(ends_ms), FIELD(error), FIELD(elsewhere),
    FIELD(obstacles), END};
#undef OWNER

#define OWNER struct snapshot_silence
static const struct field silence_fields[] = {FIELD(node), FIELD(count), FIELD(last_ms), END};
#undef OWNER

#define OWNER struct snapshot_tenant
static const struct field tenant_fields[] = {FIELD(ready), FIELD(starting), FIELD(competes),
                                             NAME(node),   NAME(service),   END};
#undef OWNER

#define OWNER struct snapshot_mistake
static const struct field mistake_fields[] = {ENUM(kind, mistake_kinds), FIELD(service),
                                              FIELD(subject), FIELD(nodes), END};
#undef OWNER

#define OWNER struct snapshot_vip
static const struct field vip_fields[] = {NAME(name),
                                          FIELD(addresses),
                                          FIELD(interface),
                                          ENUM(link, links),
                                          FIELD(port_of),
                                          FIELD(group),
                                          FIELD(mode),
                                          ENUM(state, snapshot_vip_states),
                                          FIELD(in_kernel),
                                          FIELD(holder),
                                          FIELD(next),
                                          FIELD(taken_by),
                                          FIELD(holders),
                                          FIELD(faults),
                                          FIELD(taken_on),
                                          FIELD(other_addresses_on),
                                          FIELD(since_ms),
                                          FIELD(tier),
                                          FIELD(standbys),
                                          FIELD(no_standby_ms),
                                          FIELD(reason),
                                          FIELD(reason_code),
                                          FIELD(error),
                                          FIELD(move_error),
                                          FIELD(lookup_error),
                                          FIELD(assignment),
                                          FIELD(mac_error),
                                          ENUM(mac_fault, mac_faults),
                                          FIELD(sees_majority),
                                          FIELD(foreign_removals),
                                          FIELD(answered_by),
                                          FIELD(verified_by),
                                          FIELD(unverified_by),
                                          FIELD(verified_ms),
                                          FIELD(moves),
                                          FIELD(moves_ms),
                                          OBJECT(service, service_fields),
                                          OBJECT(votes, votes_fields),
                                          OBJECT(conflict, conflict_fields),
                                          OBJECT(kept_connections, kept_fields),
                                          OBJECT(fell_silent, silence_fields),
                                          ARRAY(routes, route_fields),
                                          FIELD(pool),
                                          ALIAS(pool_service, "service"),
                                          FIELD(service_ms),
                                          FIELD(ports),
                                          ARRAY(tenants, tenant_fields),
                                          END};
#undef OWNER

#define OWNER struct snapshot_node
static const struct field node_fields[] = {NAME(name),
                                           FIELD(addresses),
                                           FIELD(self),
                                           FIELD(witness),
                                           FIELD(joined),
                                           FIELD(crashed),
                                           ALIAS(duplicate, "doubled"),
                                           ENUM(state, snapshot_node_states),
                                           FIELD(priority),
                                           FIELD(effective_priority),
                                           FIELD(elects),
                                           FIELD(healthy),
                                           FIELD(failed_check),
                                           FIELD(unhealthy_vips),
                                           FIELD(drained),
                                           FIELD(drained_vips),
                                           FIELD(drained_ms),
                                           FIELD(drained_by),
                                           ENUM(availability, availabilities),
                                           FIELD(availability_by),
                                           FIELD(last_heard_ms),
                                           FIELD(rtt_us),
                                           FIELD(loss_percent),
                                           FIELD(lapses),
                                           FIELD(path),
                                           FIELD(hears_me),
                                           FIELD(unheard),
                                           ENUM(refusal, bounces),
                                           FIELD(wrong_key_ms),
                                           FIELD(other_cluster_ms),
                                           ENUM(config, configs),
                                           FIELD(config_hash),
                                           FIELD(config_vips),
                                           END};
#undef OWNER

#define OWNER struct snapshot_check
static const struct field check_fields[] = {NAME(name),        FIELD(kind),
                                            FIELD(ok),         FIELD(detail),
                                            FIELD(role),       FIELD(error),
                                            FIELD(since_ms),   FIELD(heard_ms),
                                            FIELD(streak),     FIELD(interval_ms),
                                            FIELD(timeout_ms), FIELD(weight),
                                            FIELD(vips),       END};
#undef OWNER

#define OWNER struct snapshot_refusal
static const struct field refusal_fields[] = {
    ENUM(why, whys), NAME(name), FIELD(addresses), FIELD(priority), FIELD(name_used_at), END};
#undef OWNER

#define OWNER struct snapshot_missing
static const struct field missing_fields[] = {FIELD(has_task), NAME(name), FIELD(since_ms), END};
#undef OWNER

#define OWNER struct snapshot_join
static const struct field join_fields[] = {FIELD(silent), FIELD(self), FIELD(silent_ms),
                                           FIELD(needed_for), END};
#undef OWNER

#define OWNER struct snapshot_reload
static const struct field reload_fields[] = {FIELD(number), FIELD(applied), FIELD(error), END};
#undef OWNER

#define OWNER struct snapshot_drain
static const struct field drain_fields[] = {ALIAS(saved, "kept"), FIELD(error), END};
#undef OWNER

#define OWNER struct snapshot_counters
static const struct field counters_fields[] = {FIELD(takeovers), FIELD(deaths),
                                               FIELD(beacons_dropped), FIELD(drops), END};
#undef OWNER

#define OWNER struct snapshot
static const struct field top_fields[] = {FIELD(version),
                                          FIELD(cluster),
                                          FIELD(node),
                                          FIELD(open),
                                          FIELD(environment),
                                          FIELD(container),
                                          FIELD(key_file),
                                          FIELD(config_file),
                                          FIELD(config_mtime_ms),
                                          FIELD(port),
                                          FIELD(interval_ms),
                                          FIELD(uptime_ms),
                                          FIELD(waits_for),
                                          FIELD(retry_ms),
                                          FIELD(starting),
                                          FIELD(mute),
                                          FIELD(abstains_ms),
                                          ALIAS(unlisted_ms, "stranger_ms"),
                                          ALIAS(recent_stalls, "stalls_lately"),
                                          FIELD(state_dir),
                                          FIELD(alias_of),
                                          FIELD(unmatched_names),
                                          FIELD(ambiguous_names),
                                          FIELD(swarm_split),
                                          FIELD(spread_waits_for),
                                          FIELD(min_nodes),
                                          ARRAY(swarm_missing, missing_fields),
                                          OBJECT(reload, reload_fields),
                                          OBJECT(drain, drain_fields),
                                          OBJECT(counters, counters_fields),
                                          OBJECT(join, join_fields),
                                          OBJECT(refused_by, refusal_fields),
                                          ARRAY(refuses, refusal_fields),
                                          ARRAY(vips, vip_fields),
                                          ARRAY(nodes, node_fields),
                                          ARRAY(checks, check_fields),
                                          ARRAY(label_mistakes, mistake_fields),
                                          END};
#undef OWNER

static void read_object(const json_t *json, const struct field *fields, void *ret);

static int64_t read_number(const json_t *json)
{
    return json_is_integer(json) ? (int64_t)json_integer_value(json) : FACTS_UNKNOWN;
}

static unsigned read_enum(const json_t *json, const struct field *field)
{
    for (unsigned i = 0; i < field->count; i++)
        if (snapshot_is(json_string_value(json), field->words[i]))
            return i;
    return 0;
}

static void read_list(const json_t *json, struct snapshot_list *ret)
{
    ret->is_known = json_is_array(json);
    for (size_t i = 0; i < json_array_size(json); i++)
        if (json_is_string(json_array_get(json, i)))
            snapshot_append(ret, json_string_value(json_array_get(json, i)));
}

static void read_map(json_t *json, struct snapshot_map *ret)
{
    const char *name;
    json_t *value;

    json_object_foreach(json, name, value)
    {
        if (ret->count < SNAPSHOT_LIST_MAX)
            ret->entries[ret->count++] =
                (struct snapshot_entry){name, json_string_value(value), read_number(value)};
    }
}

static void read_array(const json_t *json, const struct field *field, char *owner)
{
    size_t count = 0;

    for (; count < json_array_size(json) && count < field->count; count++)
        read_object(json_array_get(json, count), field->fields,
                    owner + field->offset + count * field->element_size);
    memcpy(owner + field->count_offset, &count, sizeof(count));
}

static void read_field(json_t *json, const struct field *field, char *owner)
{
    void *member = owner + field->offset;

    switch (field->kind) {
    case KIND_TEXT:
        *(const char **)member = json_string_value(json);
        break;
    case KIND_NAME:
        *(const char **)member = snapshot_or(json_string_value(json), "?");
        break;
    case KIND_NUMBER:
        *(int64_t *)member = read_number(json);
        break;
    case KIND_SIGNED:
        *(int *)member = (int)json_integer_value(json);
        break;
    case KIND_REAL:
        *(double *)member = json_is_number(json) ? json_number_value(json) : FACTS_UNKNOWN;
        break;
    case KIND_FLAG:
        *(bool *)member = json_is_true(json);
        break;
    case KIND_TRUTH:
        if (json_is_boolean(json))
            *(enum truth *)member = json_is_true(json) ? TRUTH_YES : TRUTH_NO;
        break;
    case KIND_ENUM:
        *(unsigned *)member = read_enum(json, field);
        break;
    case KIND_LIST:
        read_list(json, member);
        break;
    case KIND_MAP:
        read_map(json, member);
        break;
    case KIND_OBJECT:
        read_object(json, field->fields, member);
        break;
    case KIND_ARRAY:
    default:
        read_array(json, field, owner);
        break;
    }
}

/* Reads an object into `ret`, which must be zeroed and must begin with `is_known`. */
static void read_object(const json_t *json, const struct field *fields, void *ret)
{
    *(bool *)ret = json_is_object(json);
    for (const struct field *field = fields; field->key != NULL; field++)
        read_field(json_object_get(json, field->key), field, ret);
}

/* Derives the keys that a daemon of an earlier release does not report. */
static void complete(const json_t *json, struct snapshot *ret)
{
    /* An old daemon that is configured by variables names the nodes by their addresses. */
    if (json_object_get(json, "environment") == NULL)
        ret->environment = snapshot_is(ret->nodes[0].name, ret->nodes[0].addresses.items[0]);
    if (json_object_get(json, "container") == NULL)
        ret->container = ret->environment;
    /* An old daemon reports only a count of authentication failures. That proves a wrong key only
     * if no valid packet from the node has ever arrived. */
    for (size_t i = 0; i < ret->nodes_count; i++) {
        const json_t *node = json_array_get(json_object_get(json, "nodes"), i);

        if (json_object_get(node, "wrong_key_ms") == NULL &&
            ret->nodes[i].state == NODE_IS_UNKNOWN && facts_number(node, "mac_failures") > 0)
            ret->nodes[i].wrong_key_ms = 0;
    }
}

/* A pool's address lacks a holder only from the moment at which a service needs one. */
static void shorten_vacancies(struct snapshot *ret)
{
    for (struct snapshot_vip *vip = ret->vips; vip < ret->vips + ret->vips_count; vip++)
        if (vip->holder == NULL && vip->service_ms >= 0 && vip->service_ms < vip->since_ms)
            vip->since_ms = vip->service_ms;
}

struct snapshot *snapshot_parse(const json_t *json)
{
    struct snapshot *ret = calloc(1, sizeof(*ret));

    if (ret == NULL)
        return NULL;
    ret->json = json_deep_copy(json);
    if (json != NULL && ret->json == NULL) {
        free(ret);
        return NULL;
    }
    read_object(ret->json, top_fields, ret);
    read_object(NULL, vip_fields, &ret->no_vip);
    read_object(NULL, node_fields, &ret->no_node);
    complete(json, ret);
    shorten_vacancies(ret);
    return ret;
}

static int fetch(const char *socket, struct snapshot **ret, struct client_error *error)
{
    json_t *json = NULL;
    const int code = client_query(socket, CONTROL_STATUS, &json, error);

    *ret = code == CLI_DONE ? snapshot_parse(json) : NULL;
    json_decref(json);
    if (code != CLI_DONE)
        return code;
    if (*ret == NULL) {
        *error = (struct client_error){"out of memory"};
        return CLI_REFUSED;
    }
    (*ret)->socket = socket;
    return CLI_DONE;
}

struct snapshot *snapshot_fetch(const char *socket, struct client_error *error)
{
    struct snapshot *ret;

    (void)fetch(socket, &ret, error);
    return ret;
}

int snapshot_query(const struct invocation *invocation, struct snapshot **ret)
{
    struct client_error error = {CLIENT_CLOSED};
    const int code = fetch(invocation->socket, ret, &error);

    if (code != CLI_DONE)
        (void)fprintf(invocation->streams.err, "vipgossip: %s\n", error.text);
    return code;
}

void snapshot_free(struct snapshot *snapshot)
{
    if (snapshot != NULL)
        json_decref(snapshot->json);
    free(snapshot);
}

/* Any change of the modification time counts: the clock may have been set, or an older file copied
 * into place. */
void snapshot_check_file(struct snapshot *snapshot)
{
    struct stat status;

    snapshot->is_file_newer =
        snapshot->reload.error == NULL && snapshot->config_file != NULL &&
        stat(snapshot->config_file, &status) == 0 &&
        (int64_t)status.st_mtim.tv_sec * 1000 + status.st_mtim.tv_nsec / 1000000 !=
            snapshot->config_mtime_ms;
}
