// SPDX-License-Identifier: MIT
/*
 * open_cluster: the parent's part in an open cluster, one that nodes join by discovery. The engine
 * finds nodes and sends a list of them; the parent validates the list, derives the nodes' keys and
 * applies it as a reload. The parent also chooses this node's addresses and name [SPEC J21].
 */
#include "parent.h"

#include "common/bytes.h"
#include "common/clock.h"
#include "common/name.h"
#include "conf/endpoint.h"
#include "host/host.h"
#include "host/identity.h"
#include "log/log.h"
#include "state/state.h"

#include <linux/sockios.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>

/* While this host has no address on a VIP's link, rescan often at first, as DHCP may be quick. Then
 * slow down, because a scan reads all routes. */
#define RESCAN_EAGER_NS (2 * NS_PER_M)
#define RESCAN_FAST_NS  NS_PER_S
#define RESCAN_SLOW_NS  (30 * NS_PER_S)
/* How long the routes of a new address may take to appear. */
#define ROUTES_WAIT_NS NS_PER_S
/* Rescans caused by address changes take at most 1/RESCAN_PAUSE_FACTOR of the time. */
#define RESCAN_PAUSE_FACTOR 20

void members_load(struct ipc_setup *setup)
{
    struct ipc_saved_members remembered;

    if (!setup->conf.is_open)
        return;
    members_file_read(&setup->conf, &remembered);
    conf_members_set(&setup->conf, setup->self, &remembered.members);
    setup->forgotten = remembered.forgotten;
}

/* Returns true if reaching a new address of the member needs a local address that is not yet one of
 * this node's addresses. */
static bool needs_path(const struct ipc_setup *setup, const struct conf_member *member)
{
    const struct conf *conf = &setup->conf;
    const int slot = conf_node_index(conf, member->name);

    for (unsigned i = 0; i < member->address_count; i++) {
        struct conf_address source;

        if ((slot < 0 || !conf_node_has_address(&conf->nodes[slot], &member->addresses[i])) &&
            endpoint_find_source(&member->addresses[i], &source) &&
            !conf_node_has_address(&conf->nodes[setup->self], &source))
            return true;
    }
    return false;
}

void members_store(struct parent *parent, const struct ipc_members *message)
{
    parent->members.wanted = message->members;
    parent->members.is_wanted = true;
    for (unsigned i = 0; i < message->members.count && !parent->members.wants_rescan; i++)
        parent->members.wants_rescan = needs_path(parent->setup, &message->members.items[i]);
}

static void plan_rescan(struct members *members, bool is_needed)
{
    const uint64_t now_ns = clock_now_ns();

    if (!is_needed) {
        members->rescan_ns = CLOCK_NEVER_NS;
        members->fast_until_ns = 0;
        return;
    }
    if (members->fast_until_ns == 0)
        members->fast_until_ns = now_ns + RESCAN_EAGER_NS;
    members->rescan_ns =
        now_ns + (now_ns < members->fast_until_ns ? RESCAN_FAST_NS : RESCAN_SLOW_NS);
}

static void rescan_by(struct members *members, uint64_t at_ns)
{
    members->rescan_ns = span_min(members->rescan_ns, span_max(at_ns, members->earliest_rescan_ns));
}

/* Schedules a rescan when the host's addresses change: a better one may have appeared, or one in
 * use may be gone. */
static void follow_addresses(struct parent *parent)
{
    struct members *members = &parent->members;

    if (members->address_changes == parent->keeper_state.address_changes)
        return;
    members->address_changes = parent->keeper_state.address_changes;
    if (parent->setup->conf.nodes[parent->setup->self].joined) {
        members->settled_ns = clock_now_ns() + ROUTES_WAIT_NS;
        rescan_by(members, 0);
    }
}

/* Chooses this node's addresses again. Returns whether they have changed. */
static bool rescan_addresses(struct parent *parent, struct conf *conf)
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
    members->earliest_rescan_ns = began_ns + RESCAN_PAUSE_FACTOR * (clock_now_ns() - began_ns);
    plan_rescan(members, result != 0);
    if (began_ns < members->settled_ns)
        rescan_by(members, members->settled_ns);
    if (memcmp(node->addresses, running->nodes[self].addresses, sizeof(node->addresses)) == 0)
        return node->unicast_only_count != running->nodes[self].unicast_only_count ||
               memcmp(conf->own_links, running->own_links, sizeof(conf->own_links)) != 0;
    local_list_addresses(node->addresses, node->address_count, text, sizeof(text));
    log_notice("this node is now at %s", text);
    return true;
}

/* Returns true if the child has several unread configurations. Joins wait for such a child, leaving
 * room for a reload: nodes can join in quick succession, and a child is killed if its socket fills
 * up. */
static bool is_lagging(const struct child *child)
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
    if (clock_now_ns() >= members->rescan_ns) {
        members->wants_rescan = true;
        plan_rescan(members, setup->conf.is_open);
    }
    if ((!members->is_wanted && !members->wants_rescan) || reload_is_under_way(parent) ||
        is_lagging(&parent->children[CHILD_CONNS]) || is_lagging(&parent->children[CHILD_GATEWAY]))
        return;
    /* If this fails, the engine repeats its request. */
    conf = setup->conf.is_open ? malloc(sizeof(*conf)) : nullptr;
    if (conf != nullptr) {
        *conf = setup->conf;
        if (members->is_wanted)
            conf_members_set(conf, setup->self, &members->wanted);
        if (members->wants_rescan && rescan_addresses(parent, conf))
            has_changed = true;
        if (has_changed)
            reload_members(parent, conf);
    }
    members->is_wanted = members->wants_rescan = false;
    free(conf);
}

/* DHCP or cloud-init may set the host name up to this long after startup. A later change takes
 * effect only on restart, unless the node has no usable name. */
#define NAME_FOLLOW_NS (2 * NS_PER_M)
#define NAME_POLL_NS   NS_PER_S

/* Identifies the machine by a MAC address, because hosts cloned from one image share
 * /etc/machine-id. Returns `stored` as long as any interface has it. */
static uint64_t find_machine(const struct conf *conf, unsigned self, uint64_t stored)
{
    struct host host;
    uint64_t ret = 0;

    if (host_read(&host) == 0) {
        for (size_t i = 0; i < host.link_count && (ret == 0 || ret != stored); i++) {
            const uint64_t mac =
                host.links[i].ethernet ? bytes_get(host.links[i].mac, KERNEL_MAC_BYTES) : 0;

            if (mac != 0 && (mac == stored || host.links[i].ifindex == conf->own_links[0]))
                ret = mac;
        }
        host_deinit(&host);
    }
    return ret != 0 ? ret : name_id(CONF_ADDRESS_STRING(conf->nodes[self].addresses));
}

static bool has_new_host_name(const struct conf *conf, char ret[static CONF_NAME_MAX + 1])
{
    return conf->identity.is_host_name && identity_host_name(ret) &&
           strcmp(ret, conf->identity.name) != 0;
}

/* Renames this node to `name`. Returns false if a configured node already has that name. */
static bool adopt_host_name(struct conf *conf, unsigned self,
                            const char name[static CONF_NAME_MAX + 1])
{
    conf->identity.name_status = CONF_NAME_OWN;
    conf->identity.is_cloned = false;
    if (!conf_members_rename(conf, self, name))
        return false;
    memcpy(conf->identity.name, name, sizeof(conf->identity.name));
    return true;
}

static bool adopt_alias(struct conf *conf, unsigned self)
{
    char alias[CONF_NAME_MAX + 1];

    name_alias(conf->identity.name, conf->identity.machine, alias, sizeof(alias));
    conf->identity.name_status = CONF_NAME_ALIAS;
    conf->identity.is_cloned = false;
    return conf_members_rename(conf, self, alias);
}

static bool has_saved_member_of_own_name(const struct conf *conf)
{
    struct ipc_saved_members remembered;

    members_file_read(conf, &remembered);
    return conf_members_have(&remembered.members, conf->identity.name);
}

void naming_start(struct parent *parent)
{
    struct conf *conf = &parent->setup->conf;
    struct conf_identity *identity = &conf->identity;
    const unsigned self = parent->setup->self;
    struct conf_identity stored;
    char name[CONF_NAME_MAX + 1];

    if (!conf->nodes[self].joined) {
        memset(identity, 0, sizeof(*identity));
        return;
    }
    parent->naming.follows_until_ns = clock_now_ns() + NAME_FOLLOW_NS;
    memcpy(identity->name, conf->nodes[self].name, sizeof(identity->name));
    if (has_new_host_name(conf, name) && !conf_rename_loses_settings(conf, self, name, CONF_IDLE))
        (void)adopt_host_name(conf, self, name);
    identity_file_read(conf, &stored);
    identity->machine = find_machine(conf, self, stored.machine);
    if (strcmp(stored.name, identity->name) != 0)
        return;
    if (stored.name_status != CONF_NAME_ALIAS) {
        identity->name_status = stored.name_status;
        identity->is_cloned = stored.machine != identity->machine;
    } else if (identity->is_host_name && has_saved_member_of_own_name(conf) &&
               !adopt_alias(conf, self)) {
        identity->name_status = CONF_NAME_OWN;
    }
}

/* A witness cannot be renamed: under another name it might need processes that were not started. */
static bool may_rename(const struct ipc_setup *setup)
{
    return setup->conf.identity.is_host_name && setup->conf.nodes[setup->self].joined &&
           !conf_stays_witness(&setup->conf, setup->self);
}

static uint64_t naming_next_ns(const struct parent *parent)
{
    const struct naming *naming = &parent->naming;
    const bool follows = naming->yields || naming->activity == CONF_REFUSED ||
                         naming->check_ns < naming->follows_until_ns ||
                         name_is_placeholder(parent->setup->conf.identity.name);

    return follows && may_rename(parent->setup) ? naming->check_ns : CLOCK_NEVER_NS;
}

void open_cluster_watch(const struct parent *parent, struct loop *loop)
{
    loop_wake_at(loop, parent->members.rescan_ns);
    loop_wake_at(loop, naming_next_ns(parent));
}

void naming_step(struct parent *parent)
{
    struct naming *naming = &parent->naming;
    const struct ipc_setup *setup = parent->setup;
    const bool yields = naming->yields;
    char name[CONF_NAME_MAX + 1];
    struct conf *conf;

    if (!may_rename(setup) || (!yields && clock_now_ns() < naming_next_ns(parent)))
        return;
    naming->yields = false; /* the engine repeats its request if necessary */
    naming->check_ns = clock_now_ns() + NAME_POLL_NS;
    conf = reload_is_under_way(parent) ? nullptr : malloc(sizeof(*conf));
    if (conf == nullptr)
        return;
    *conf = setup->conf;
    if (has_new_host_name(conf, name) &&
        conf_name_is_better(conf, setup->self, name, naming->activity) &&
        adopt_host_name(conf, setup->self, name)) {
        log_notice("the host name has changed; node %s is now called %s", setup->conf.self_name,
                   conf->self_name);
        reload_members(parent, conf);
    } else if (yields && conf_may_use_alias(&setup->conf, setup->self) &&
               adopt_alias(conf, setup->self)) {
        log_notice("another host is called %s too; this host joins as %s", conf->identity.name,
                   conf->self_name);
        reload_members(parent, conf);
    }
    free(conf);
}
