// SPDX-License-Identifier: MIT
#include "members.h"

#include "reload.h"

#include "host/clock.h"
#include "host/identity.h"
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

void members_recall(struct ipc_setup *setup)
{
    struct ipc_remembered remembered;

    if (!setup->conf.is_open)
        return;
    remembered_read(&setup->conf, &remembered);
    conf_members_set(&setup->conf, setup->self, &remembered.members);
    setup->forgotten = remembered.forgotten;
}

bool members_take(struct parent *parent, const struct ipc_members *message, size_t length)
{
    if (length != sizeof(*message) || !conf_members_are_valid(&message->members))
        return false;
    parent->members.wanted = message->members;
    parent->members.is_wanted = true;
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

/* Chooses this node's addresses again. Returns whether they have changed. */
static bool look_around(struct parent *parent, struct conf *conf)
{
    const struct conf *running = &parent->setup->conf;
    const unsigned self = parent->setup->self;
    const struct conf_node *node = &conf->nodes[self];
    struct conf_error error;
    char text[CONF_ADDRESS_TEXT];
    const int result = identity_find(conf, NULL, &error);

    if (result < 0)
        log_warning("%s", error.text);
    plan_look(&parent->members, result != 0);
    if (memcmp(node->addresses, running->nodes[self].addresses, sizeof(node->addresses)) == 0)
        return memcmp(conf->own_links, running->own_links, sizeof(conf->own_links)) != 0;
    log_notice("this node is now at %s", conf_address_text(&node->addresses[0], false, text));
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
