// SPDX-License-Identifier: MIT
#include "checks/programs.h"

#include "conf/key.h"
#include "facts/access.h"
#include "findings/commands.h"
#include "findings/denial.h"
#include "shared/file_mode.h"

#include <errno.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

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

static void check_socket(const struct doctor *doctor, const char *subject, const char *path,
                         struct doctor_line *line)
{
    struct doctor_barrier barrier;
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
    } else if (doctor_is_hidden(doctor, path, &barrier)) {
        doctor_say(line, doctor->status->is_known ? DOCTOR_WARN : DOCTOR_FAIL,
                   "%s: vipgossipd cannot reach %s: %s", subject, path,
                   doctor_describe_barrier(&barrier).text);
        if (strncmp(path, "/run/", strlen("/run/")) == 0)
            doctor_remedy(line, "Give that directory mode 711 whenever the socket is created; "
                                "docs/DOCKER.md shows how for Podman");
        else
            doctor_remedy(line, "Move the socket below /run");
    } else if (!doctor->status->is_known && doctor_unit_user(doctor, &user) &&
               !file_mode_allows(&status, &user, 2) && !doctor_group_grants_access(&status)) {
        doctor_say_denied(doctor, subject, path, line);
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
    struct doctor_barrier barrier;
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
    const bool is_hidden = doctor_is_hidden(doctor, path, &barrier);

    if (!is_hidden && (!doctor_unit_user(doctor, &user) || file_mode_allows(&status, &user, 4)))
        return;
    doctor_say(line, DOCTOR_FAIL, CANNOT_READ, subject, path,
               is_hidden ? doctor_describe_barrier(&barrier).text
                         : "permission denied for user " DOCTOR_UNIT_USER);
    if (!is_in_configuration_directory(path))
        doctor_remedy(line,
                      "Run 'install -m 640 -g " DOCTOR_UNIT_USER " %s " CONFIGURATION_DIRECTORY
                      "', and configure that copy",
                      path);
    else if (is_hidden)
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
