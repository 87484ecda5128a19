// SPDX-License-Identifier: MIT
/*
 * privilege: the rights of each process. The keeper and the connections process have CAP_NET_ADMIN
 * and CAP_NET_RAW. Engine and checker have none, and a user of their own where the host has one and
 * the parent may change to it.
 */
#ifndef LAUNCH_PRIVILEGE_H
#define LAUNCH_PRIVILEGE_H

#include "conf/conf.h"

#include <stdbool.h>
#include <sys/stat.h>
#include <sys/types.h>

#define PRIVILEGE_USER         "vipgossip"
#define PRIVILEGE_GROUP        "vipgossip"
#define PRIVILEGE_DOCKER_GROUP "docker"

struct privilege_user {
    bool change; /* else: the same user as the parent, with empty capability sets */
    uid_t uid;
    gid_t gid;
};

/* The name of a capability that is missing ("CAP_NET_ADMIN"), or NULL. */
const char *privilege_missing(void);

/* The engine's user. */
struct privilege_user privilege_find_user(void);

/* Drops every capability, and becomes `user`: for the engine and the like. 0 or -errno. */
int privilege_drop_engine(const struct privilege_user *user);

/* Returns true for a socket that its group may write to, but not every user. */
bool privilege_needs_group(const struct stat *status);

/* Returns true if the socket of this check is that of Docker's engine, even while it is missing. */
bool privilege_is_for_docker(const struct conf *conf, unsigned check);

/* The groups that may write to the Unix sockets of the checks, `none` in the place of one that is
 * not needed. Their number. */
size_t privilege_socket_groups(const struct conf *conf, gid_t none,
                               gid_t ret_groups[static CONF_CHECKS_MAX]);

/*
 * In the checker's process, before it is executed: as the engine, but with the groups
 * that may write to the Unix sockets of the checks. 0 or -errno. A member of group docker can
 * become root, and so can a check with that socket.
 */
int privilege_drop_checker(const struct privilege_user *user, const struct conf *conf);

/*
 * In the parent, once keeper and connections process run. It retains what it takes to read the
 * files that it read at start, to open the sockets of the gateway process, and, where the engine's
 * user is another one, to start children as that user and to kill them. 0 or -errno.
 */
int privilege_drop_parent(const struct privilege_user *user);

/* In the connections process: CAP_NET_ADMIN and CAP_NET_RAW, as the engine's user where there is
 * one. 0 or -errno. */
int privilege_retain_network(const struct privilege_user *user);

/* In the keeper. `holds`: it adds addresses; a witness does not. `may_kill`:
 * the engine has another user, and without CAP_KILL the keeper could not end it. 0 or -errno. */
int privilege_drop_keeper(bool holds, bool may_kill);

#endif
