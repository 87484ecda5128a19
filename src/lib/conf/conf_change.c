// SPDX-License-Identifier: MIT
#include "conf/change.h"

#include "conf/members.h"

#include <stdio.h>
#include <string.h>

bool conf_change_is_same_vip(const struct conf_reload *reload, unsigned before, unsigned after)
{
    return strcmp(reload->before->vips[before].name, reload->after->vips[after].name) == 0 &&
           strncmp(reload->interfaces_before[before], reload->interfaces_after[after],
                   sizeof(reload->interfaces_after[0])) == 0;
}

static bool words_equal(const struct conf_reload *reload, const struct conf_words *before,
                        const struct conf_words *after)
{
    if (before->count != after->count)
        return false;
    for (unsigned i = 0; i < before->count; i++)
        if (strcmp(conf_word(reload->before, before, i), conf_word(reload->after, after, i)) != 0)
            return false;
    return true;
}

bool conf_change_is_same_check(const struct conf_reload *reload, unsigned before, unsigned after)
{
    const struct conf_check *was = &reload->before->checks[before];
    const struct conf_check *now = &reload->after->checks[after];

    return strcmp(was->name, now->name) == 0 && was->kind == now->kind &&
           was->status_min == now->status_min && was->status_max == now->status_max &&
           words_equal(reload, &was->target, &now->target) &&
           words_equal(reload, &was->user, &now->user) &&
           words_equal(reload, &was->socket, &now->socket) &&
           words_equal(reload, &was->contains, &now->contains) &&
           words_equal(reload, &was->headers, &now->headers) && was->insecure == now->insecure &&
           words_equal(reload, &was->server, &now->server) &&
           words_equal(reload, &was->ca_file, &now->ca_file) &&
           words_equal(reload, &was->cert_file, &now->cert_file) &&
           words_equal(reload, &was->cert_key_file, &now->cert_key_file);
}

void conf_change_find(const struct conf_reload *reload, struct conf_change *ret)
{
    const struct conf *before = reload->before;
    const struct conf *after = reload->after;

    *ret = (struct conf_change){.nodes = conf_nodes(before) | conf_nodes(after),
                                .vips = conf_vips(before) | conf_vips(after),
                                .checks = conf_checks(before) | conf_checks(after)};
    for (unsigned i = 0; i < before->node_count && i < after->node_count; i++)
        if (strcmp(before->nodes[i].name, after->nodes[i].name) == 0)
            ret->nodes &= ~(UINT64_C(1) << i);
    /* Under another name this node keeps its slot, and meets all others anew. */
    if ((ret->nodes >> reload->self & 1) != 0 && before->nodes[reload->self].joined)
        ret->nodes = (conf_nodes(before) | conf_nodes(after)) & ~(UINT64_C(1) << reload->self);
    for (unsigned i = 0; i < before->vip_count && i < after->vip_count; i++)
        if (conf_change_is_same_vip(reload, i, i))
            ret->vips &= ~(UINT32_C(1) << i);
    for (unsigned i = 0; i < before->check_count && i < after->check_count; i++)
        if (conf_change_is_same_check(reload, i, i))
            ret->checks &= ~(UINT32_C(1) << i);
}

static int refuse(struct conf_error *error, const char *what)
{
    (void)snprintf(error->text, sizeof(error->text), "%s; this change requires a restart", what);
    return -1;
}

static bool address_is_equal(const struct conf_address *a, const struct conf_address *b)
{
    return a->prefix == b->prefix && conf_address_equal(a, b);
}

static bool paths_are_equal(const struct conf_node *a, const struct conf_node *b)
{
    if (a->address_count != b->address_count)
        return false;
    for (unsigned i = 0; i < a->address_count; i++)
        if (!address_is_equal(&a->addresses[i], &b->addresses[i]))
            return false;
    return true;
}

static int self_is_allowed(const struct conf_reload *reload, unsigned self,
                           struct conf_error *error)
{
    const struct conf_node *before = &reload->before->nodes[reload->self];
    const struct conf_node *after = &reload->after->nodes[self];

    if (conf_stays_witness(reload->before, reload->self) != conf_stays_witness(reload->after, self))
        return refuse(error, "\"witness\" of this node has changed");
    if (before->has_public_key != after->has_public_key ||
        memcmp(before->public_key, after->public_key, sizeof(before->public_key)) != 0)
        return refuse(error, "\"public_key\" of this node has changed");
    return 0;
}

/* The first VIP in mode quorum, or NULL. */
static const char *quorum_name(const struct conf *conf)
{
    for (unsigned i = 0; i < conf->vip_count; i++)
        if (conf->vips[i].mode == CONF_QUORUM)
            return conf->vips[i].name;
    return NULL;
}

/* How many nodes came, and how many went. */
static unsigned count_new(const struct conf *before, const struct conf *after)
{
    unsigned count = 0;

    for (unsigned i = 0; i < after->node_count; i++)
        if (after->nodes[i].name[0] != '\0' && conf_node_index(before, after->nodes[i].name) < 0)
            count++;
    return count;
}

static int refuse_quorum(struct conf_error *error, const char *what)
{
    (void)snprintf(error->text, sizeof(error->text),
                   "%s, and a VIP is in mode quorum, where voters must remember their votes; stop "
                   "all nodes, then start them again",
                   what);
    return -1;
}

/* Was the VIP there with a lease at least as long? Only then the promise that is kept over a
 * restart covers it. */
static bool lease_was_there(const struct conf_reload *reload, unsigned vip)
{
    for (unsigned was = 0; was < reload->before->vip_count; was++)
        if (conf_change_is_same_vip(reload, was, vip))
            return reload->before->vips[was].lease_ns >= reload->after->vips[vip].lease_ns;
    return false;
}

/* Every node votes, and no two sets of voters that are in use may differ by more than one [SPEC
 * R103]. */
static int set_is_allowed(const struct conf_reload *reload, struct conf_error *error)
{
    const unsigned added = count_new(reload->before, reload->after);
    const unsigned removed = count_new(reload->after, reload->before);
    const char *vip = quorum_name(reload->after);

    if (vip == NULL)
        vip = quorum_name(reload->before);
    if (added + removed > 1) {
        (void)snprintf(
            error->text, sizeof(error->text),
            "vip \"%.63s\" is in mode quorum, which allows only one voter to be added or removed "
            "at a time (%u added, %u removed); apply one change on every node, and wait until "
            "'vipgossip status' reports no configuration mismatch before the next",
            vip, added, removed);
        return -1;
    }
    if (removed > 0 && __builtin_popcountll(conf_nodes(reload->after)) == 1) {
        (void)snprintf(
            error->text, sizeof(error->text),
            "vip \"%.63s\" is in mode quorum, where one of two voters is not a majority and cannot "
            "remove the other by a reload; stop both nodes, then start the remaining one",
            vip);
        return -1;
    }
    return 0;
}

static int voters_are_allowed(const struct conf_reload *reload, struct conf_error *error)
{
    const struct conf *after = reload->after;

    if (quorum_name(reload->before) == NULL && quorum_name(after) == NULL)
        return 0;
    if (set_is_allowed(reload, error) < 0)
        return -1;
    for (unsigned i = 0; i < after->vip_count; i++)
        if (after->vips[i].mode == CONF_QUORUM && !lease_was_there(reload, i))
            return refuse_quorum(error, "a VIP in mode quorum was added, moved to another "
                                        "interface or given a longer lease");
    return 0;
}

static int modes_are_allowed(const struct conf *before, const struct conf *after,
                             struct conf_error *error)
{
    for (unsigned i = 0; i < after->vip_count; i++)
        for (unsigned was = 0; was < before->vip_count; was++)
            if (strcmp(after->vips[i].name, before->vips[was].name) == 0 &&
                after->vips[i].mode != before->vips[was].mode) {
                (void)snprintf(
                    error->text, sizeof(error->text),
                    "\"mode\" of vip \"%.63s\" has changed, and nodes in different modes could "
                    "both hold the VIP; stop all nodes, then start them again",
                    after->vips[i].name);
                return -1;
            }
    return 0;
}

/* Votes name a VIP. A node with the former file may hold the address under its former name while
 * another node gets the votes for the new name. */
static int move_is_allowed(const struct conf *before, const struct conf_vip *now,
                           const struct conf_address *address, struct conf_error *error)
{
    const struct conf_vip *was = conf_find_vip(before, address, now->interface);
    char text[CONF_ADDRESS_TEXT];

    if (was == NULL || strcmp(now->name, was->name) == 0 ||
        (now->mode != CONF_QUORUM && was->mode != CONF_QUORUM) ||
        (conf_address_is_link_local_v6(address) && strcmp(now->interface, was->interface) != 0))
        return 0;
    (void)snprintf(error->text, sizeof(error->text),
                   "%s moves from vip \"%.63s\" to vip \"%.63s\", and mode quorum cannot "
                   "guarantee a single holder during the change; remove it from the first on "
                   "every node, wait 10s, then add it to the second",
                   conf_address_text(address, false, text), was->name, now->name);
    return -1;
}

static int addresses_are_allowed(const struct conf *before, const struct conf *after,
                                 struct conf_error *error)
{
    for (unsigned i = 0; i < after->address_count; i++)
        for (const struct conf_vip *vip = after->vips; vip < after->vips + after->vip_count; vip++)
            if (i >= vip->address_first && i - vip->address_first < vip->address_count &&
                move_is_allowed(before, vip, &after->addresses[i], error) < 0)
                return -1;
    return 0;
}

int conf_change_is_allowed(const struct conf_reload *reload, struct conf_error *error)
{
    const struct conf *before = reload->before;
    const struct conf *after = reload->after;
    const int self = conf_node_index(after, before->nodes[reload->self].name);

    if (strcmp(before->cluster, after->cluster) != 0)
        return refuse(error, "\"cluster\" has changed");
    if (self < 0)
        return refuse(error, "this node is no longer in the configuration");
    if (before->port != after->port)
        return refuse(error, "\"port\" has changed");
    if (strcmp(before->control_socket, after->control_socket) != 0)
        return refuse(error, "\"control_socket\" has changed");
    if (strcmp(before->state_dir, after->state_dir) != 0)
        return refuse(error, "\"state_dir\" has changed");
    if (before->realtime != after->realtime)
        return refuse(error, "\"realtime\" has changed");
    if (!before->is_open && !after->is_open &&
        !paths_are_equal(&before->nodes[reload->self], &after->nodes[self]))
        return refuse(error, "the addresses of this node have changed");
    if (self_is_allowed(reload, (unsigned)self, error) < 0)
        return -1;
    if (modes_are_allowed(before, after, error) < 0 || voters_are_allowed(reload, error) < 0)
        return -1;
    return addresses_are_allowed(before, after, error);
}

struct words {
    char *text;
    size_t size;
    size_t length;
};

static void add_count(struct words *words, unsigned count, const char *thing, const char *what)
{
    if (count == 0 || words->length >= words->size)
        return;
    words->length +=
        (size_t)snprintf(words->text + words->length, words->size - words->length, "%s%u %s%s %s",
                         words->length > 0 ? ", " : "", count, thing, count == 1 ? "" : "s", what);
}

static void add_things(struct words *words, uint64_t came, uint64_t went, const char *thing)
{
    add_count(words, (unsigned)__builtin_popcountll(came), thing, "added");
    add_count(words, (unsigned)__builtin_popcountll(went), thing, "removed");
}

void conf_change_text(const struct conf_reload *reload, const struct conf_change *change,
                      char *text, size_t size)
{
    const struct conf *before = reload->before;
    const struct conf *after = reload->after;
    struct words words = {.text = text, .size = size};
    unsigned moved = 0;

    text[0] = '\0';
    add_things(&words, change->nodes & conf_nodes(after), change->nodes & conf_nodes(before),
               "node");
    add_things(&words, change->vips & conf_vips(after), change->vips & conf_vips(before), "VIP");
    for (int i = 0; i < after->vip_count; i++)
        if ((change->vips >> i & 1) == 0 &&
            conf_vip_addresses_hash(after, i) != conf_vip_addresses_hash(before, i))
            moved++;
    add_count(&words, moved, "VIP", "with changed addresses");
    add_things(&words, change->checks & conf_checks(after), change->checks & conf_checks(before),
               "check");
    if (words.length == 0)
        (void)snprintf(text, size, "same nodes, VIPs and checks");
}

static bool is_ended(const char *text, size_t size)
{
    return memchr(text, '\0', size) != NULL;
}

#define IS_ENDED(field) is_ended(field, sizeof(field))

/* So many strings begin and end there. */
static bool words_are_sound(const struct conf *conf, const struct conf_words *words)
{
    unsigned ends = 0;

    if (words->first > conf->words_length)
        return false;
    for (unsigned i = words->first; i < conf->words_length && ends < words->count; i++)
        ends += conf->words[i] == '\0' ? 1 : 0;
    return ends == words->count;
}

static bool vip_is_sound(const struct conf *conf, const struct conf_vip *vip)
{
    return IS_ENDED(vip->name) && IS_ENDED(vip->interface) && IS_ENDED(vip->group) &&
           (vip->address_count > 0 || vip->name[0] == '\0') &&
           (unsigned)vip->address_first + vip->address_count <= conf->address_count &&
           vip->route_first + vip->route_count <= conf->route_count &&
           vip->notify_first + vip->notify_count <= conf->notify_count &&
           words_are_sound(conf, &vip->services);
}

static bool check_is_sound(const struct conf *conf, const struct conf_check *check)
{
    return IS_ENDED(check->name) && check->kind < CONF_CHECK_KIND_COUNT &&
           words_are_sound(conf, &check->user) && words_are_sound(conf, &check->target) &&
           words_are_sound(conf, &check->socket) && words_are_sound(conf, &check->contains) &&
           words_are_sound(conf, &check->headers) && words_are_sound(conf, &check->server) &&
           words_are_sound(conf, &check->ca_file) && words_are_sound(conf, &check->cert_file) &&
           words_are_sound(conf, &check->cert_key_file);
}

static bool counts_are_sound(const struct conf *conf)
{
    return conf->node_count > 0 && conf->node_count <= CONF_NODES_MAX &&
           conf->vip_count <= CONF_VIPS_MAX && conf->address_count <= CONF_ADDRESSES_MAX &&
           conf->route_count <= CONF_ROUTES_MAX && conf->check_count <= CONF_CHECKS_MAX &&
           conf->notify_count <= CONF_NOTIFIES_MAX && conf->words_length <= CONF_WORDS_BYTES &&
           conf->settings_count <= CONF_NODES_MAX;
}

bool conf_is_sound(const struct conf *conf)
{
    if (!IS_ENDED(conf->cluster) || !IS_ENDED(conf->key_file) || !IS_ENDED(conf->node_key_file) ||
        !IS_ENDED(conf->control_socket) || !IS_ENDED(conf->state_dir) || !IS_ENDED(conf->file) ||
        !IS_ENDED(conf->self_name) || !IS_ENDED(conf->identity.name) || !counts_are_sound(conf) ||
        !words_are_sound(conf, &conf->hook) || !words_are_sound(conf, &conf->join) ||
        !words_are_sound(conf, &conf->heartbeat_interfaces))
        return false;
    for (unsigned i = 0; i < conf->settings_count; i++)
        if (!IS_ENDED(conf->settings[i].name))
            return false;
    for (unsigned i = 0; i < conf->node_count; i++)
        if (!IS_ENDED(conf->nodes[i].name) || conf->nodes[i].address_count > CONF_PATHS_MAX)
            return false;
    for (unsigned i = 0; i < conf->vip_count; i++)
        if (!vip_is_sound(conf, &conf->vips[i]))
            return false;
    for (unsigned i = 0; i < conf->notify_count; i++)
        if (!words_are_sound(conf, &conf->notifies[i].exec) ||
            !words_are_sound(conf, &conf->notifies[i].user))
            return false;
    for (unsigned i = 0; i < conf->route_count; i++)
        if (!IS_ENDED(conf->routes[i].interface))
            return false;
    for (unsigned i = 0; i < conf->check_count; i++)
        if (!check_is_sound(conf, &conf->checks[i]))
            return false;
    return true;
}
