// SPDX-License-Identifier: MIT
/*
 * privilege: the privileges of each process. The keeper and the conns process have CAP_NET_ADMIN
 * and CAP_NET_RAW. The engine and the checker have no capabilities, and run as a separate user if
 * that user exists and the parent may switch to it. Functions that drop privileges return 0 or
 * -errno.
 */
#pragma once

#include "conf/conf.h"

#include <pwd.h>
#include <sys/stat.h>
#include <sys/types.h>

#define PRIVILEGE_USER         CONF_USER
#define PRIVILEGE_GROUP        "vipgossip"
#define PRIVILEGE_DOCKER_GROUP "docker"

struct privilege_user {
    bool change; /* if false, children keep the parent's user */
    uid_t uid;
    gid_t gid;
};

/* Returns the name of a missing capability, such as "CAP_NET_ADMIN", or nullptr. */
const char *privilege_missing(void);

/* Returns the user for the unprivileged processes. */
struct privilege_user privilege_find_user(void);

/* Drops every capability and changes to `user`. */
[[nodiscard]] int privilege_drop_engine(const struct privilege_user *user);

/* Returns true if the user is in the group, or `if_unknown` if the user has too many to tell. */
bool privilege_is_member(const struct passwd *user, gid_t group, bool if_unknown);

/* Returns true for a socket that its group may write to, but not every user. */
bool privilege_needs_group(const struct stat *status);

/* Returns true if a check or pool uses Docker's standard socket, whether or not it exists. */
bool privilege_is_for_docker(const struct conf *conf, unsigned client);

/* Lists the group needed to write to the Unix socket of each check and pool, or `none` if no group
 * is needed. Returns the number of entries. */
size_t privilege_socket_groups(const struct conf *conf, gid_t none,
                               gid_t ret_groups[static CONF_CLIENTS_MAX]);

/* Like privilege_drop_engine(), but joins the groups that may write to the Unix sockets of checks
 * and pools. Note that access to Docker's socket is equivalent to root. */
[[nodiscard]] int privilege_drop_checker(const struct privilege_user *user,
                                         const struct conf *conf);

/* Drops the parent's privileges after startup. It keeps only what it needs to reread its files, to
 * open the gateway process's sockets, and to start and kill children that run as another user. */
[[nodiscard]] int privilege_drop_parent(const struct privilege_user *user);

/* Keeps only CAP_NET_ADMIN and CAP_NET_RAW, and changes to `user`. For the conns process. */
[[nodiscard]] int privilege_retain_network(const struct privilege_user *user);

/* Drops the keeper's privileges. With `holds`, it retains the network capabilities, which a witness
 * does not need. With `may_kill`, it retains CAP_KILL, to kill an engine that runs as another
 * user. */
[[nodiscard]] int privilege_drop_keeper(bool holds, bool may_kill);
