// SPDX-License-Identifier: MIT
/*
 * Checks the programs, sockets and files that the checks and scripts need, and explains failed
 * checks.
 */
#include "conf/key.h"
#include "facts/model.h"
#include "ipc/checker.h"
#include "status/problems.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#define NOT_PERMITTED     "Operation not permitted"
#define PROCESS_NAME_TEXT 16 /* as in /proc/PID/comm */

#define CONFIGURATION_DIRECTORY "/etc/vipgossip/"
#define CANNOT_READ             "%s: vipgossipd cannot read %s: %s"

/* Returns true, after reporting it, if the file is in a directory that is closed to this user. The
 * daemon may still have access. */
static bool skip_if_invisible(const struct doctor *doctor, const char *subject, const char *path,
                              struct doctor_line *line)
{
    if (!doctor->lacks_root || access(path, F_OK) == 0 || errno != EACCES)
        return false;
    doctor_say(line, DOCTOR_SKIP, "%s: only root can examine %s", subject, path);
    return true;
}

/* Returns whether the socket's group grants access. Before each start, the unit adds its user to
 * that group, unless it is root's. */
static bool group_grants_access(const struct stat *status)
{
    return (status->st_mode & S_IWGRP) != 0 && status->st_gid != 0;
}

static void say_denied(const struct doctor *doctor, const char *subject, const char *path,
                       struct doctor_line *line)
{
    struct stat status;

    doctor_say(line, DOCTOR_FAIL, "%s: " IPC_DETAIL_DENIED "%s", subject, path);
    if (doctor->status->container)
        doctor_remedy(
            line,
            "Recreate the container with '--group-add GID', where GID is the group of the socket");
    else if (stat(path, &status) == 0 && group_grants_access(&status))
        doctor_remedy(line, "To add the daemon's user to the socket's group, %s",
                      doctor_advise_restart(doctor).text);
    else
        doctor_remedy(line,
                      "Run 'chgrp " DOCTOR_UNIT_USER
                      " %s && chmod 660 %s', and configure the socket's server to keep it so",
                      path, path);
}

static void check_socket(const struct doctor *doctor, const char *subject, const char *path,
                         struct doctor_line *line)
{
    char text[DOCTOR_WHY_MAX];
    const char *why = doctor_why_hidden(doctor, path, text);
    struct passwd user;
    struct stat status;

    if (skip_if_invisible(doctor, subject, path, line))
        return;
    if (stat(path, &status) < 0 || !S_ISSOCK(status.st_mode)) {
        doctor_say(line, DOCTOR_WARN, "%s: there is no socket at %s", subject, path);
        if (doctor->status->container)
            doctor_remedy(line, "Recreate the container with '-v %s:%s'", path, path);
        else
            doctor_remedy(line, "Start the service that provides it, or correct the path");
    } else if (why != nullptr) {
        doctor_say(line, doctor->status->is_known ? DOCTOR_WARN : DOCTOR_FAIL,
                   "%s: vipgossipd cannot reach %s: %s", subject, path, why);
        if (strncmp(path, "/run/", strlen("/run/")) == 0)
            doctor_remedy(line, "Give that directory mode 711 whenever the socket is created; "
                                "docs/DOCKER.md shows how for Podman");
        else
            doctor_remedy(line, "Move the socket below /run");
    } else if (!doctor->status->is_known && doctor_unit_user(doctor, &user) &&
               !file_mode_allows(&status, &user, 2) && !group_grants_access(&status)) {
        say_denied(doctor, subject, path, line);
    }
}

/* Returns true for a file that `install` would copy onto itself. */
static bool is_in_configuration_directory(const char *path)
{
    return strncmp(path, CONFIGURATION_DIRECTORY, strlen(CONFIGURATION_DIRECTORY)) == 0 &&
           strchr(path + strlen(CONFIGURATION_DIRECTORY), '/') == nullptr;
}

static void check_certificate(const struct doctor *doctor, const char *subject, const char *path,
                              struct doctor_line *line)
{
    char text[DOCTOR_WHY_MAX];
    struct passwd user;
    struct stat status;

    if (path[0] == '\0' || skip_if_invisible(doctor, subject, path, line))
        return;
    if (stat(path, &status) < 0) {
        doctor_say(line, DOCTOR_FAIL, CANNOT_READ, subject, path, strerror(errno));
        doctor_remedy(line, "%s, or correct the path",
                      doctor->status->container ? "Mount that file into the container"
                                                : "Create that file");
        return;
    }
    const char *hidden = doctor_why_hidden(doctor, path, text);

    if (hidden == nullptr &&
        (!doctor_unit_user(doctor, &user) || file_mode_allows(&status, &user, 4)))
        return;
    doctor_say(line, DOCTOR_FAIL, CANNOT_READ, subject, path,
               hidden != nullptr ? hidden : "permission denied for user " DOCTOR_UNIT_USER);
    if (!is_in_configuration_directory(path))
        doctor_remedy(line,
                      "Run 'install -m 640 -g " DOCTOR_UNIT_USER " %s " CONFIGURATION_DIRECTORY
                      "', and configure that copy",
                      path);
    else if (hidden != nullptr)
        doctor_remedy(line, "Put the file itself there, not a link, and let user " DOCTOR_UNIT_USER
                            " enter " CONFIGURATION_DIRECTORY);
    else
        doctor_remedy(line, "Run 'chgrp " DOCTOR_UNIT_USER " %s && chmod 640 %s'", path, path);
}

/* Warns if other users can read the token file. vipgossip-cloud uses such a file regardless. */
static void check_token_file(const struct conf *conf, struct doctor_line *line)
{
    static const char option[] = "--token-file";

    for (unsigned i = 1; i < conf->hook.count; i++) {
        const char *word = conf_word(conf, &conf->hook, i);
        const char *path;
        struct stat status;

        if (strncmp(word, option, strlen(option)) != 0)
            continue;
        path = word[strlen(option)] == '=' ? word + strlen(option) + 1
                                           : conf_word(conf, &conf->hook, i + 1);
        if (stat(path, &status) < 0 || !conf_key_is_exposed(path, status.st_mode))
            continue;
        doctor_say(line, DOCTOR_WARN, "hook: permissions %04o of the token file %s are too open",
                   (unsigned)(status.st_mode & 07777), path);
        doctor_remedy(line, "Run 'chgrp " DOCTOR_UNIT_USER " %s && chmod 640 %s'", path, path);
    }
}

void doctor_programs(const struct doctor *doctor, struct doctor_line *line)
{
    const struct conf *conf = &doctor->conf;

    doctor_say(line, DOCTOR_OK, "%u check%s%s", (unsigned)conf->check_count,
               doctor_plural(conf->check_count),
               conf->hook.count > 0 ? " and a hook" : ", no hook");
    for (unsigned i = 0; i < conf_client_count(conf); i++) {
        char text[CONF_CLIENT_TEXT];
        const char *subject = conf_client_text(conf, i, text);

        if (conf_client_socket(conf, i)[0] != '\0')
            check_socket(doctor, subject, conf_client_socket(conf, i), line);
        if (i >= conf->check_count)
            continue;
        check_certificate(doctor, subject, conf_word(conf, &conf->checks[i].ca_file, 0), line);
        check_certificate(doctor, subject, conf_word(conf, &conf->checks[i].cert_file, 0), line);
        check_certificate(doctor, subject, conf_word(conf, &conf->checks[i].cert_key_file, 0),
                          line);
    }
    check_token_file(conf, line);
    (void)doctor_say_commands(doctor, line);
}

static const struct conf_check *find_check(const struct doctor *doctor, const char *name)
{
    const int check = doctor->has_conf ? conf_check_index(&doctor->conf, name) : -1;

    return check >= 0 ? &doctor->conf.checks[check] : nullptr;
}

/* Returns whether the checked process runs, although the daemon cannot see it. */
static bool is_hidden_process(const struct doctor *doctor, const struct conf_check *check)
{
    const char *name = check != nullptr && check->kind == CONF_CHECK_PROCESS
                           ? conf_word(&doctor->conf, &check->target, 0)
                           : "/";

    return name[0] != '/' && doctor_find_process(doctor, name) != 0;
}

/* Returns NAME from "killall -0 NAME" or "pkill -0 NAME", and nullptr for any other command. */
static const char *find_target_in_command(const struct conf *conf, const struct conf_words *words)
{
    const char *program = basename(conf_word(conf, words, 0));

    if (words->count < 3 || (strcmp(program, "killall") != 0 && strcmp(program, "pkill") != 0))
        return nullptr;
    return conf_word(conf, words, words->count - 1U);
}

/* Copies NAME from killall's message "NAME(PID): Operation not permitted". That process must exist,
 * because other programs report a failed system call in the same form, such as "socket(2)". */
static bool find_target_in_message(const struct doctor *doctor, const char *detail,
                                   char ret[static PROCESS_NAME_TEXT])
{
    const char *end = strstr(detail, "): " NOT_PERMITTED);
    const char *pid = end != nullptr ? memrchr(detail, '(', (size_t)(end - detail)) : nullptr;
    const char *blank = pid != nullptr ? memrchr(detail, ' ', (size_t)(pid - detail)) : nullptr;

    if (blank == nullptr)
        return false;
    (void)snprintf(ret, PROCESS_NAME_TEXT, "%.*s", (int)(pid - blank - 1), blank + 1);
    return ret[0] != '\0' && doctor_find_process(doctor, ret) != 0;
}

/* Returns the name of the process that the check was not allowed to signal, or "NAME" if that name
 * is unknown. Returns nullptr if the check has failed for another reason. The result may be `text`.
 */
static const char *find_signalled_process(const struct doctor *doctor,
                                          const struct conf_check *check, const char *detail,
                                          char text[static PROCESS_NAME_TEXT])
{
    if (check == nullptr || check->kind != CONF_CHECK_EXEC ||
        strstr(detail, NOT_PERMITTED) == nullptr)
        return nullptr;
    const char *target = find_target_in_command(&doctor->conf, &check->target);

    if (target != nullptr)
        return target;
    if (find_target_in_message(doctor, detail, text))
        return text;
    /* The messages of kill, pkill and BusyBox's killall have a PID, but no name. */
    return strstr(detail, "kill: ") != nullptr || strstr(detail, "killall: ") != nullptr ? "NAME"
                                                                                         : nullptr;
}

/* Adds causes of a failed check that are visible only on this host. The status reports the failure
 * itself. */
static void say_failed(const struct doctor *doctor, const struct snapshot_check *item,
                       struct doctor_line *line)
{
    const char *detail = snapshot_text_or(item->detail, "it has not run yet");
    const struct conf_check *check = find_check(doctor, item->name);
    char text[PROCESS_NAME_TEXT];
    const char *signalled = find_signalled_process(doctor, check, detail, text);
    char subject[CONF_NAME_MAX + 8];

    (void)snprintf(subject, sizeof(subject), "check %s", item->name);
    if (check != nullptr && strncmp(detail, IPC_DETAIL_DENIED, strlen(IPC_DETAIL_DENIED)) == 0) {
        const struct conf_words *socket =
            check->kind == CONF_CHECK_DOCKER ? &check->target : &check->socket;

        say_denied(doctor, subject, conf_word(&doctor->conf, socket, 0), line);
    } else if (signalled != nullptr) {
        doctor_say(
            line, DOCTOR_FAIL,
            "%s failed: %s: checks run unprivileged, and cannot signal other users' processes",
            subject, detail);
        doctor_remedy(line, "Replace 'exec' with 'process = \"%s\"'", signalled);
    } else if (is_hidden_process(doctor, check)) {
        doctor_say(line, DOCTOR_FAIL, "%s: %s for vipgossipd, although the process is running",
                   subject, detail);
        if (doctor->status->container)
            doctor_remedy(line, "Recreate the container with '--pid host'");
        else if (doctor->status->lacks_units)
            doctor_remedy(line, "Let vipgossipd see other users' processes, which the option "
                                "hidepid of /proc prevents");
        else
            doctor_remedy(line,
                          "Remove ProtectProc= from the drop-ins that 'systemctl cat vipgossipd' "
                          "shows, then %s",
                          doctor_advise_restart(doctor).text);
    }
}

void doctor_checks(const struct doctor *doctor, struct doctor_line *line)
{
    unsigned ok = 0;
    unsigned waiting = 0;

    EACH_CHECK (item, doctor->status)
        if (item->ok == TRUTH_YES && (item->running == TRUTH_NO || item->starting))
            waiting++;
        else if (item->ok == TRUTH_YES || problems_is_normal_failure(item))
            ok++;
        else if (item->ok == TRUTH_NO)
            say_failed(doctor, item, line);
    if (waiting > 0)
        doctor_say(line, DOCTOR_OK, "%u of %u passing, %u not running or starting (holder_only)",
                   ok, (unsigned)doctor->status->checks_count, waiting);
    else
        doctor_say(line, DOCTOR_OK, "%u of %u passing", ok, (unsigned)doctor->status->checks_count);
    EACH_CHECK (item, doctor->status)
        if (item->weight > 0)
            doctor_say(line, DOCTOR_OK,
                       "check %s has weight = %d, which draws the VIP to a node where it fails; "
                       "keepalived's positive weight corresponds to weight = -%d",
                       item->name, (int)item->weight, (int)item->weight);
}
