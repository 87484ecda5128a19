// SPDX-License-Identifier: MIT
#include "systemd.h"

#include "common/number.h"
#include "common/span.h"
#include "conf/url.h"
#include "launch/launch.h"
#include "launch/privilege.h"
#include "log/log.h"

#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <grp.h>
#include <pwd.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

void notify_send(const char *text)
{
    const char *path = getenv("NOTIFY_SOCKET");
    struct sockaddr_un to = {.sun_family = AF_UNIX};

    if (path == nullptr || (path[0] != '/' && path[0] != '@'))
        return;
    const size_t length = strlen(path);
    if (length > sizeof(to.sun_path))
        return;
    memcpy(to.sun_path, path, length);
    if (path[0] == '@')
        to.sun_path[0] = '\0'; /* an abstract name, which is not NUL-terminated */
    const int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    if (fd < 0)
        return;
    (void)sendto(fd, text, strlen(text), MSG_NOSIGNAL | MSG_DONTWAIT, (struct sockaddr *)&to,
                 (socklen_t)(offsetof(struct sockaddr_un, sun_path) + length));
    (void)close(fd);
}

/* Returns the variable's value, or 0 unless it is a valid number. */
static uint64_t environment_number(const char *name)
{
    const char *text = getenv(name);
    uint64_t number;

    return text != nullptr && number_parse(text, UINT64_MAX / NS_PER_US, &number) ? number : 0;
}

uint64_t notify_watchdog_ns(void)
{
    const uint64_t pid = environment_number("WATCHDOG_PID");

    if (getenv("WATCHDOG_PID") != nullptr && pid != (uint64_t)getpid())
        return 0; /* the variables were inherited from another service */
    return environment_number("WATCHDOG_USEC") * NS_PER_US / 2;
}

static int join_group(const char *user, const char *group)
{
    const char *const arguments[] = {"usermod", "-a", "-G", group, user, nullptr};
    const int result = launch_run(arguments);

    if (result < 0) {
        log_error("cannot run usermod: %s; add user %s to group %s manually",
                  strerrordesc_np(-result), user, group);
        return -1;
    }
    if (result > 0) {
        log_error("usermod failed to add user %s to group %s; this needs root", user, group);
        return -1;
    }
    log_notice("added user %s to group %s, which a check needs for its socket", user, group);
    return 0;
}

int groups_join(const struct conf *conf)
{
    const struct passwd *user = getpwnam(PRIVILEGE_USER);
    gid_t groups[CONF_CLIENTS_MAX];
    int result = 0;

    if (user == nullptr) {
        log_error("user " PRIVILEGE_USER " does not exist");
        return -1;
    }
    const size_t count = privilege_socket_groups(conf, user->pw_gid, groups);
    for (size_t i = 0; i < count; i++) {
        /* Never add the daemon to root's group. */
        const struct group *group = groups[i] != 0 && !privilege_is_member(user, groups[i], false)
                                        ? getgrgid(groups[i])
                                        : nullptr;

        if (group != nullptr && join_group(PRIVILEGE_USER, group->gr_name) < 0)
            result = -1;
    }
    return result;
}

/* Tells whether a file's permissions need a change. */
typedef bool mode_test(const struct stat *status);

/* If the test says so, makes a file readable only by its owner and by the unit's user. */
static bool give_to_group(const char *path, mode_test *needs_change)
{
    const struct passwd *user = getpwnam(PRIVILEGE_USER);
    const int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    struct stat status;
    bool ret = false;

    if (user != nullptr && fd >= 0 && fstat(fd, &status) == 0 && S_ISREG(status.st_mode) &&
        needs_change(&status)) {
        ret = fchown(fd, (uid_t)-1, user->pw_gid) == 0 &&
              fchmod(fd, (status.st_mode & S_IRWXU) | S_IRGRP) == 0;
        if (!ret)
            log_warning("cannot set %s to group " PRIVILEGE_GROUP " and mode 0640: %s", path,
                        strerror(errno));
    }
    if (fd >= 0)
        (void)close(fd);
    return ret;
}

static bool is_public(const struct stat *status)
{
    return (status->st_mode & S_IROTH) != 0;
}

static bool is_private(const struct stat *status)
{
    return !is_public(status) && (status->st_gid == 0 || (status->st_mode & S_IRGRP) == 0);
}

void groups_grant_read(const char *path)
{
    if (give_to_group(path, is_private))
        log_notice("made %s readable by user " PRIVILEGE_USER, path);
}

/* A path of plain words, such as /api/health, is taken for no token. */
static bool may_url_have_secret(const char *text)
{
    const char *path = conf_url_split(text).path;

    return strchr(text, '@') != nullptr ||
           path[strspn(path, "abcdefghijklmnopqrstuvwxyz/._-")] != '\0';
}

/* Any argument of a program may be a password. The Ansible role's __vipgossip_secret_form
 * must match each of these cases, or the role would make the file public again. */
static bool may_have_secret(const struct conf *conf)
{
    bool ret = (conf->webhook.count > 0 && conf->webhook_file[0] == '\0') ||
               conf->webhook_is_hook || conf->hook.count > 1 ||
               may_url_have_secret(conf_word(conf, &conf->webhook_proxy, 0));

    for (unsigned i = 0; i < conf->notify_count; i++)
        ret = ret || conf->notifies[i].exec.count > 1;
    for (const struct conf_check *one = conf->checks; one < conf->checks + conf->check_count; one++)
        ret =
            ret || one->headers.count > 0 ||
            (one->kind == CONF_CHECK_EXEC && one->target.count > 1) ||
            (one->kind == CONF_CHECK_HTTP && may_url_have_secret(conf_word(conf, &one->target, 0)));
    return ret;
}

/* A webhook that is commented out still works for whoever reads it. The example's URL does not. */
static bool has_webhook_text(const char *path)
{
    FILE *file = fopen(path, "re");
    char line[4096];
    bool ret = false;

    if (file == nullptr)
        return false;
    while (!ret && fgets(line, sizeof(line), file) != nullptr)
        ret = fnmatch("*webhook*([ \t])=*://*", line, FNM_EXTMATCH) == 0 &&
              strstr(line, "YOUR-TOPIC") == nullptr;
    (void)fclose(file);
    return ret;
}

void groups_hide_secrets(const char *path, const struct conf *conf)
{
    if ((conf == nullptr || may_have_secret(conf) || has_webhook_text(path)) &&
        give_to_group(path, is_public))
        log_notice("%s may contain a password, so other users can no longer read it", path);
}
