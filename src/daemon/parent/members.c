// SPDX-License-Identifier: MIT
#include "members.h"

#include "reload.h"

#include "host/clock.h"
#include "host/identity.h"
#include "host/source.h"
#include "log/log.h"
#include "state/remembered.h"

#include <linux/sockios.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>

/* While a VIP's link lacks its address: DHCP may be quick, and a look reads all routes. */
#define LOOK_EAGER_NS (2 * NS_PER_M)
#define LOOK_FAST_NS  NS_PER_S
#define LOOK_SLOW_NS  (30 * NS_PER_S)
/* After a change of an address, until its routes are there. */
#define SETTLE_NS NS_PER_S
/* Looks for such changes take at most one part in so many of the time. */
#define REST_FACTOR 20

void members_recall(struct ipc_setup *setup)
{
    struct ipc_remembered remembered;

    if (!setup->conf.is_open)
        return;
    remembered_read(&setup->conf, &remembered);
    conf_members_set(&setup->conf, setup->self, &remembered.members);
    setup->forgotten = remembered.forgotten;
}

/* Does an interface without an address of this node lead to a new address of that member? */
static bool needs_path(const struct ipc_setup *setup, const struct conf_member *member)
{
    const struct conf *conf = &setup->conf;
    const int slot = conf_node_index(conf, member->name);

    for (unsigned i = 0; i < member->address_count; i++) {
        struct conf_address source;

        if ((slot < 0 || !local_has_node(&conf->nodes[slot], &member->addresses[i], 1)) &&
            source_find(&member->addresses[i], &source) &&
            !local_has_node(&conf->nodes[setup->self], &source, 1))
            return true;
    }
    return false;
}

bool members_take(struct parent *parent, const struct ipc_members *message, size_t length)
{
    if (length != sizeof(*message) || !conf_members_are_valid(&message->members))
        return false;
    parent->members.wanted = message->members;
    parent->members.is_wanted = true;
    for (unsigned i = 0; i < message->members.count && !parent->members.looks_around; i++)
        parent->members.looks_around = needs_path(parent->setup, &message->members.items[i]);
    return true;
}

static void plan_look(struct members *members, bool is_needed)
{
    const uint64_t now_ns = clock_now_ns();

    if (!is_needed) {
        members->look_ns = CLOCK_NEVER_NS;
        members->eager_until_ns = 0;
        return;
    }
    if (members->eager_until_ns == 0)
        members->eager_until_ns = now_ns + LOOK_EAGER_NS;
    members->look_ns = now_ns + (now_ns < members->eager_until_ns ? LOOK_FAST_NS : LOOK_SLOW_NS);
}

static void look_by(struct members *members, uint64_t at_ns)
{
    if (at_ns < members->rested_ns)
        at_ns = members->rested_ns;
    if (at_ns < members->look_ns)
        members->look_ns = at_ns;
}

/* A new address of the host may be better than one in use, and one in use may be gone. */
static void follow_addresses(struct parent *parent)
{
    struct members *members = &parent->members;

    if (members->address_changes == parent->places.address_changes)
        return;
    members->address_changes = parent->places.address_changes;
    if (parent->setup->conf.nodes[parent->setup->self].joined) {
        members->settled_ns = clock_now_ns() + SETTLE_NS;
        look_by(members, 0);
    }
}

/* Chooses this node's addresses again. Returns whether they have changed. */
static bool look_around(struct parent *parent, struct conf *conf)
{
    const struct conf *running = &parent->setup->conf;
    const unsigned self = parent->setup->self;
    const struct conf_node *node = &conf->nodes[self];
    const struct ipc_seeds *seeds = &parent->seeds.all;
    struct members *members = &parent->members;
    struct conf_error error;
    char text[CONF_PATHS_MAX * (CONF_ADDRESS_TEXT + 2)];
    const uint64_t began_ns = clock_now_ns();
    const int result = identity_update(
        conf, (struct own_seeds){seeds->addresses, seeds->count, seeds->unresolved == 0}, &error);

    if (result < 0)
        log_warning("%s", error.text);
    members->rested_ns = began_ns + REST_FACTOR * (clock_now_ns() - began_ns);
    plan_look(members, result != 0);
    if (began_ns < members->settled_ns)
        look_by(members, members->settled_ns);
    if (memcmp(node->addresses, running->nodes[self].addresses, sizeof(node->addresses)) == 0)
        return node->further_count != running->nodes[self].further_count ||
               memcmp(conf->own_links, running->own_links, sizeof(conf->own_links)) != 0;
    local_list_addresses(node->addresses, node->address_count, text, sizeof(text));
    log_notice("this node is now at %s", text);
    return true;
}

/* A child whose socket is full of configurations is killed, and nodes join faster than people
 * reload. So joins wait for a busy child, and leave room for a reload. */
static bool lags(const struct child *child)
{
    int bytes = 0;

    return child->fd >= 0 && ioctl(child->fd, SIOCOUTQ, &bytes) == 0 &&
           (size_t)bytes >= 2 * sizeof(struct ipc_setup);
}

void members_apply(struct parent *parent)
{
    const struct ipc_setup *setup = parent->setup;
    struct members *members = &parent->members;
    bool has_changed = members->is_wanted;
    struct conf *conf;

    follow_addresses(parent);
    if (clock_now_ns() >= members->look_ns) {
        members->looks_around = true;
        plan_look(members, setup->conf.is_open);
    }
    if ((!members->is_wanted && !members->looks_around) || reload_is_under_way(parent) ||
        lags(&parent->children[CHILD_CONNS]) || lags(&parent->children[CHILD_GATEWAY]))
        return;
    /* The engine asks again if nothing comes of it. */
    conf = setup->conf.is_open ? malloc(sizeof(*conf)) : NULL;
    if (conf != NULL) {
        *conf = setup->conf;
        if (members->is_wanted)
            conf_members_set(conf, setup->self, &members->wanted);
        if (members->looks_around && look_around(parent, conf))
            has_changed = true;
        if (has_changed)
            reload_members(parent, conf);
    }
    members->is_wanted = members->looks_around = false;
    free(conf);
}
