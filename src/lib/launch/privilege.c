// SPDX-License-Identifier: MIT
#include "launch/privilege.h"

#include "common/array.h"

#include <cap-ng.h>
#include <errno.h>
#include <grp.h>
#include <pwd.h>
#include <stddef.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <unistd.h>

const char *privilege_missing(void)
{
    if (capng_get_caps_process() < 0)
        return nullptr; /* no /proc; a missing capability causes an error later */
    if (!capng_have_capability(CAPNG_EFFECTIVE, CAP_NET_ADMIN))
        return "CAP_NET_ADMIN";
    return capng_have_capability(CAPNG_EFFECTIVE, CAP_NET_RAW) ? nullptr : "CAP_NET_RAW";
}

struct privilege_user privilege_find_user(void)
{
    struct privilege_user none = {.change = false};
    const struct passwd *entry = getpwnam(PRIVILEGE_USER);

    if (entry == nullptr || entry->pw_uid == geteuid() || capng_get_caps_process() < 0 ||
        !capng_have_capability(CAPNG_EFFECTIVE, CAP_SETUID) ||
        !capng_have_capability(CAPNG_EFFECTIVE, CAP_SETGID))
        return none;
    return (struct privilege_user){.change = true, .uid = entry->pw_uid, .gid = entry->pw_gid};
}

/*
 * Applies the capability sets chosen with libcap-ng. The bounding set is applied first, while
 * changing it is still allowed, and only if `bounds` is set (libcap-ng logs to syslog if the change
 * is not permitted). It is merely a second safeguard, because no_new_privs already rules out new
 * capabilities.
 */
[[nodiscard]] static int apply_sets(bool bounds)
{
    if (bounds)
        (void)!capng_apply(CAPNG_SELECT_BOUNDS);
    if (capng_apply(CAPNG_SELECT_CAPS) < 0)
        return -EPERM;
    (void)!capng_apply(CAPNG_SELECT_AMBIENT); /* already emptied with the permitted set */
    return prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) < 0 ? -errno : 0;
}

[[nodiscard]] static int change_user(const struct privilege_user *user, bool drop_groups)
{
    const bool bounds = capng_have_capability(CAPNG_EFFECTIVE, CAP_SETPCAP) != 0;
    const unsigned flags = (drop_groups ? (unsigned)CAPNG_DROP_SUPP_GRP : 0U) |
                           (bounds ? (unsigned)CAPNG_CLEAR_BOUNDING : 0U);

    capng_clear(CAPNG_SELECT_BOTH);
    if (capng_change_id((int)user->uid, (int)user->gid, (capng_flags_t)flags) < 0)
        return -EPERM;
    return prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) < 0 ? -errno : 0;
}

int privilege_drop_engine(const struct privilege_user *user)
{
    if (capng_get_caps_process() < 0)
        return -EPERM;
    const bool bounds = capng_have_capability(CAPNG_EFFECTIVE, CAP_SETPCAP) != 0;
    if (user->change)
        return change_user(user, true);
    capng_clear(CAPNG_SELECT_BOTH);
    return apply_sets(bounds);
}

/* Only the standard paths count: the socket of a proxy or of rootless Docker does not belong to the
 * docker group. */
bool privilege_is_for_docker(const struct conf *conf, unsigned client)
{
    const char *path = conf_client_socket(conf, client);

    return strcmp(path, "/run/docker.sock") == 0 || strcmp(path, "/var/run/docker.sock") == 0;
}

/* Returns the group that a check or pool needs to write to its socket, or `none`. If the socket is
 * missing, its group is known only for Docker. */
static gid_t group_of(const struct conf *conf, unsigned client, gid_t none)
{
    struct stat status;

    if (stat(conf_client_socket(conf, client), &status) == 0)
        return privilege_needs_group(&status) ? status.st_gid : none;
    const struct group *docker =
        privilege_is_for_docker(conf, client) ? getgrnam(PRIVILEGE_DOCKER_GROUP) : nullptr;
    return docker != nullptr ? docker->gr_gid : none;
}

bool privilege_is_member(const struct passwd *user, gid_t group, bool if_unknown)
{
    gid_t groups[256];
    int count = ARRAY_SIZE(groups);
    const bool is_whole = getgrouplist(user->pw_name, user->pw_gid, groups, &count) >= 0;

    for (size_t i = 0; i < (is_whole ? (size_t)count : ARRAY_SIZE(groups)); i++)
        if (groups[i] == group)
            return true;
    return !is_whole && if_unknown;
}

bool privilege_needs_group(const struct stat *status)
{
    return S_ISSOCK(status->st_mode) && (status->st_mode & (S_IWGRP | S_IWOTH)) == S_IWGRP;
}

size_t privilege_socket_groups(const struct conf *conf, gid_t none,
                               gid_t ret_groups[static CONF_CLIENTS_MAX])
{
    size_t count = 0;

    for (unsigned i = 0; i < conf_client_count(conf); i++)
        if (conf_client_socket(conf, i)[0] != '\0')
            ret_groups[count++] = group_of(conf, i, none);
    return count;
}

int privilege_drop_checker(const struct privilege_user *user, const struct conf *conf)
{
    gid_t groups[CONF_CLIENTS_MAX + 1];

    if (!user->change)
        return privilege_drop_engine(user);
    groups[0] = user->gid;
    const size_t count = 1 + privilege_socket_groups(conf, user->gid, groups + 1);
    if (capng_get_caps_process() < 0 || setgroups(count, groups) < 0)
        return -EPERM;
    return change_user(user, false);
}

int privilege_drop_parent(const struct privilege_user *user)
{
    const capng_type_t sets = (capng_type_t)(CAPNG_EFFECTIVE | CAPNG_PERMITTED);

    if (capng_get_caps_process() < 0)
        return -EPERM;
    const bool probes = capng_have_capability(CAPNG_PERMITTED, CAP_NET_RAW) != 0;
    const bool reads = capng_have_capability(CAPNG_PERMITTED, CAP_DAC_READ_SEARCH) != 0;
    capng_clear(CAPNG_SELECT_CAPS);
    if (probes)
        (void)capng_update(CAPNG_ADD, sets, CAP_NET_RAW);
    if (reads)
        (void)capng_update(CAPNG_ADD, sets, CAP_DAC_READ_SEARCH);
    if (user->change)
        (void)capng_updatev(CAPNG_ADD, sets, CAP_SETUID, CAP_SETGID, CAP_SETPCAP, CAP_KILL, -1);
    return apply_sets(false);
}

int privilege_retain_network(const struct privilege_user *user)
{
    const capng_type_t sets = (capng_type_t)(CAPNG_EFFECTIVE | CAPNG_PERMITTED);
    const bool bounds =
        capng_get_caps_process() == 0 && capng_have_capability(CAPNG_EFFECTIVE, CAP_SETPCAP) != 0;

    capng_clear(CAPNG_SELECT_BOTH);
    (void)capng_updatev(CAPNG_ADD, sets, CAP_NET_ADMIN, CAP_NET_RAW, -1);
    if (user->change &&
        capng_change_id((int)user->uid, (int)user->gid,
                        (capng_flags_t)(CAPNG_DROP_SUPP_GRP |
                                        (bounds ? CAPNG_CLEAR_BOUNDING : CAPNG_NO_FLAG))) < 0)
        return -EPERM;
    return apply_sets(!user->change && bounds);
}

int privilege_drop_keeper(bool holds, bool may_kill)
{
    const capng_type_t sets = (capng_type_t)(CAPNG_EFFECTIVE | CAPNG_PERMITTED);
    const bool bounds =
        capng_get_caps_process() == 0 && capng_have_capability(CAPNG_EFFECTIVE, CAP_SETPCAP) != 0;

    capng_clear(CAPNG_SELECT_BOTH);
    if (holds)
        (void)capng_updatev(CAPNG_ADD, sets, CAP_NET_ADMIN, CAP_NET_RAW, -1);
    if (may_kill)
        (void)capng_update(CAPNG_ADD, sets, CAP_KILL);
    return apply_sets(bounds);
}
