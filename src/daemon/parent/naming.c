// SPDX-License-Identifier: MIT
#include "naming.h"

#include "reload.h"

#include "common/name.h"
#include "host/clock.h"
#include "host/host.h"
#include "host/identity.h"
#include "log/log.h"
#include "state/identity_file.h"
#include "state/remembered.h"

#include <stdlib.h>
#include <string.h>

/* DHCP or cloud-init may name the host this long after the start. A later change waits for a
 * restart, unless the node has no usable name. */
#define FOLLOW_NS (2 * NS_PER_M)
#define LOOK_NS   NS_PER_S

static uint64_t mac_number(const struct host_link *link)
{
    uint64_t ret = 0;

    for (unsigned i = 0; link->ethernet && i < KERNEL_MAC_BYTES; i++)
        ret = ret << 8 | link->mac[i];
    return ret;
}

/* Hosts from one image share /etc/machine-id, but no MAC address. Returns `stored` while any
 * interface has it. */
static uint64_t find_machine(const struct conf *conf, unsigned self, uint64_t stored)
{
    char text[CONF_ADDRESS_TEXT];
    struct host host;
    uint64_t ret = 0;

    if (host_read(&host) == 0) {
        for (size_t i = 0; i < host.link_count && (ret == 0 || ret != stored); i++) {
            const uint64_t mac = mac_number(&host.links[i]);

            if (mac != 0 && (mac == stored || host.links[i].ifindex == conf->own_links[0]))
                ret = mac;
        }
        host_deinit(&host);
    }
    return ret != 0 ? ret : name_id(conf_address_text(conf->nodes[self].addresses, false, text));
}

static bool has_new_host_name(const struct conf *conf, char ret[static CONF_NAME_MAX + 1])
{
    return conf->identity.is_host_name && identity_host_name(ret) &&
           strcmp(ret, conf->identity.name) != 0;
}

/* False: a listed node has that name. */
static bool take_host_name(struct conf *conf, unsigned self,
                           const char name[static CONF_NAME_MAX + 1])
{
    conf->identity.standing = CONF_NAME_OWN;
    conf->identity.is_copy = false;
    if (!conf_members_rename(conf, self, name))
        return false;
    memcpy(conf->identity.name, name, sizeof(conf->identity.name));
    return true;
}

static bool take_alias(struct conf *conf, unsigned self)
{
    char alias[CONF_NAME_MAX + 1];

    name_alias(conf->identity.name, conf->identity.machine, alias, sizeof(alias));
    conf->identity.standing = CONF_NAME_ALIAS;
    conf->identity.is_copy = false;
    return conf_members_rename(conf, self, alias);
}

static bool remembers_namesake(const struct conf *conf)
{
    struct ipc_remembered remembered;

    remembered_read(conf, &remembered);
    for (unsigned i = 0; i < remembered.members.count; i++)
        if (strcmp(remembered.members.items[i].name, conf->identity.name) == 0)
            return true;
    return false;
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
    parent->naming.follows_until_ns = clock_now_ns() + FOLLOW_NS;
    memcpy(identity->name, conf->nodes[self].name, sizeof(identity->name));
    if (has_new_host_name(conf, name) && !conf_name_loses(conf, self, name, CONF_IDLE))
        (void)take_host_name(conf, self, name);
    identity_file_read(conf, &stored);
    identity->machine = find_machine(conf, self, stored.machine);
    if (strcmp(stored.name, identity->name) != 0)
        return;
    if (stored.standing != CONF_NAME_ALIAS) {
        identity->standing = stored.standing;
        identity->is_copy = stored.machine != identity->machine;
    } else if (identity->is_host_name && remembers_namesake(conf) && !take_alias(conf, self)) {
        identity->standing = CONF_NAME_OWN;
    }
}

/* A witness has not started the processes that it might need under another name. */
static bool may_rename(const struct ipc_setup *setup)
{
    return setup->conf.identity.is_host_name && setup->conf.nodes[setup->self].joined &&
           !conf_stays_witness(&setup->conf, setup->self);
}

uint64_t naming_next_ns(const struct parent *parent)
{
    const struct naming *naming = &parent->naming;
    const bool follows = naming->yields || naming->activity == CONF_REFUSED ||
                         naming->look_ns < naming->follows_until_ns ||
                         name_is_placeholder(parent->setup->conf.identity.name);

    return follows && may_rename(parent->setup) ? naming->look_ns : CLOCK_NEVER_NS;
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
    naming->yields = false; /* the engine says it again */
    naming->look_ns = clock_now_ns() + LOOK_NS;
    conf = reload_is_under_way(parent) ? NULL : malloc(sizeof(*conf));
    if (conf == NULL)
        return;
    *conf = setup->conf;
    if (has_new_host_name(conf, name) &&
        conf_name_is_better(conf, setup->self, name, (enum conf_activity)naming->activity) &&
        take_host_name(conf, setup->self, name)) {
        log_notice("the host name has changed; node %s is now called %s", setup->conf.self_name,
                   conf->self_name);
        reload_members(parent, conf);
    } else if (yields && conf_may_take_alias(&setup->conf, setup->self) &&
               take_alias(conf, setup->self)) {
        log_notice("another host is called %s too; this host joins as %s", conf->identity.name,
                   conf->self_name);
        reload_members(parent, conf);
    }
    free(conf);
}
