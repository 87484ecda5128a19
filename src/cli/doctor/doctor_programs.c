// SPDX-License-Identifier: MIT
/*
 * Of the doctor: what checks and hook need, and what the daemon's checks have found.
 */
#include "doctor.h"
#include "shared/facts.h"
#include "status/problems.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#define DENIED "permission denied on "

/* Finds programs that exist and that the daemon cannot run. For those that run, `checks` shows the
 * result. */
static void look_as_daemon(const struct doctor *doctor, const char *subject, const char *path,
                           struct doctor_line *line)
{
    char text[DOCTOR_WHY_MAX];
    const char *why = doctor_unseen(doctor, path, text);
    struct passwd user;
    struct stat status;

    if (why == NULL && stat(path, &status) == 0 && doctor_unit_user(doctor, &user) &&
        !doctor_may(&status, &user, 1))
        why = "it is closed to user " DOCTOR_UNIT_USER;
    if (why == NULL)
        return;
    doctor_say(line, doctor->facts != NULL ? DOCTOR_WARN : DOCTOR_FAIL,
               "%s: vipgossipd cannot run %s: %s", subject, path, why);
    doctor_remedy(line, "Put it where everybody may run it: 'install -m 755 %s /usr/local/bin/'",
                  path);
}

static void look_at_program(const struct doctor *doctor, const char *subject, const char *program,
                            struct doctor_line *line)
{
    struct stat status;

    if (program[0] != '/')
        return;
    if (stat(program, &status) == 0 && S_ISREG(status.st_mode) && (status.st_mode & 0111) != 0) {
        look_as_daemon(doctor, subject, program, line);
        return;
    }
    doctor_say(line, DOCTOR_FAIL, "%s: %s is no program that can be run", subject, program);
    doctor_remedy(line, "Install %s, or type 'chmod 755 %s'", program, program);
}

/* The unit puts its user into the group of a socket before each start, but not into root's. */
static bool is_for_a_group(const struct stat *status)
{
    return (status->st_mode & S_IWGRP) != 0 && status->st_gid != 0;
}

static void say_denied(const char *subject, const char *path, struct doctor_line *line)
{
    struct stat status;

    doctor_say(line, DOCTOR_FAIL, "%s: " DENIED "%s", subject, path);
    if (stat(path, &status) == 0 && is_for_a_group(&status))
        doctor_remedy(line, "Type 'systemctl restart vipgossipd': that puts its user into the "
                            "group of the socket");
    else
        doctor_remedy(line,
                      "Type 'chgrp " DOCTOR_UNIT_USER " %s && chmod 660 %s', and have what "
                      "makes it do so",
                      path, path);
}

static void look_at_socket(const struct doctor *doctor, const char *subject, const char *path,
                           struct doctor_line *line)
{
    char text[DOCTOR_WHY_MAX];
    const char *why = doctor_unseen(doctor, path, text);
    struct passwd user;
    struct stat status;

    if (stat(path, &status) < 0 || !S_ISSOCK(status.st_mode)) {
        doctor_say(line, DOCTOR_WARN, "%s: nobody has a socket at %s", subject, path);
        doctor_remedy(line, "Start what listens there ('systemctl start docker'), or mount it into "
                            "this container");
    } else if (why != NULL) {
        doctor_say(line, doctor->facts != NULL ? DOCTOR_WARN : DOCTOR_FAIL,
                   "%s: vipgossipd cannot reach %s: %s", subject, path, why);
        doctor_remedy(line, "Have it made below /run");
    } else if (doctor->facts == NULL && doctor_unit_user(doctor, &user) &&
               !doctor_may(&status, &user, 2) && !is_for_a_group(&status)) {
        say_denied(subject, path, line);
    }
}

static void look_at_certificate(const struct doctor *doctor, const char *subject, const char *path,
                                struct doctor_line *line)
{
    char text[DOCTOR_WHY_MAX];
    struct passwd user;
    struct stat status;

    if (path[0] == '\0')
        return;
    const char *why = stat(path, &status) < 0 ? strerror(errno) : doctor_unseen(doctor, path, text);

    if (why == NULL && doctor_unit_user(doctor, &user) && !doctor_may(&status, &user, 4))
        why = "it is closed to user " DOCTOR_UNIT_USER;
    if (why == NULL)
        return;
    doctor_say(line, DOCTOR_FAIL, "%s: vipgossipd cannot read %s: %s", subject, path, why);
    doctor_remedy(line,
                  "Name a copy that it may read: 'install -m 640 -g " DOCTOR_UNIT_USER
                  " %s /etc/vipgossip/'",
                  path);
}

void doctor_programs(const struct doctor *doctor, struct doctor_line *line)
{
    const struct conf *conf = &doctor->conf;

    doctor_say(line, DOCTOR_OK, "%u check%s%s", (unsigned)conf->check_count,
               doctor_plural(conf->check_count),
               conf->hook.count > 0 ? " and a hook" : ", no hook");
    for (unsigned i = 0; i < conf->check_count; i++) {
        const struct conf_check *check = &conf->checks[i];
        char subject[CONF_NAME_MAX + 8];

        (void)snprintf(subject, sizeof(subject), "check %s", check->name);
        if (check->kind == CONF_CHECK_EXEC)
            look_at_program(doctor, subject, conf_word(conf, &check->target, 0), line);
        else if (check->kind == CONF_CHECK_DOCKER)
            look_at_socket(doctor, subject, conf_word(conf, &check->target, 0), line);
        else if (check->socket.count > 0)
            look_at_socket(doctor, subject, conf_word(conf, &check->socket, 0), line);
        look_at_certificate(doctor, subject, conf_word(conf, &check->ca_file, 0), line);
        look_at_certificate(doctor, subject, conf_word(conf, &check->cert_file, 0), line);
        look_at_certificate(doctor, subject, conf_word(conf, &check->cert_key_file, 0), line);
    }
    if (conf->hook.count > 0)
        look_at_program(doctor, "hook", conf_word(conf, &conf->hook, 0), line);
}

/* --- what the daemon has found --- */

static const struct conf_check *find_check(const struct doctor *doctor, const char *name)
{
    for (unsigned i = 0; doctor->has_conf && i < doctor->conf.check_count; i++)
        if (strcmp(doctor->conf.checks[i].name, name) == 0)
            return &doctor->conf.checks[i];
    return NULL;
}

/* Does it run, and only the daemon cannot see it? */
static bool is_hidden_process(const struct doctor *doctor, const struct conf_check *check)
{
    const char *name = check != NULL && check->kind == CONF_CHECK_PROCESS
                           ? conf_word(&doctor->conf, &check->target, 0)
                           : "/";

    return name[0] != '/' && doctor_find_process(doctor, name) != 0;
}

/* "killall -0 NAME", which keepalived runs as root: the process that it looks for. */
static const char *signalled(const struct doctor *doctor, const struct conf_check *check)
{
    const struct conf_words *words = &check->target;

    return words->count > 2 ? conf_word(&doctor->conf, words, words->count - 1U) : "NAME";
}

static void say_failed(const struct doctor *doctor, const json_t *item, struct doctor_line *line)
{
    const char *name = facts_text_or(item, "name", "?");
    const char *detail = facts_text_or(item, "detail", "it has not run yet");
    const struct conf_check *check = find_check(doctor, name);
    char subject[CONF_NAME_MAX + 8];

    (void)snprintf(subject, sizeof(subject), "check %s", name);
    if (check != NULL && strncmp(detail, DENIED, strlen(DENIED)) == 0) {
        const struct conf_words *socket =
            check->kind == CONF_CHECK_DOCKER ? &check->target : &check->socket;

        say_denied(subject, conf_word(&doctor->conf, socket, 0), line);
    } else if (check != NULL && check->kind == CONF_CHECK_EXEC &&
               strstr(detail, "Operation not permitted") != NULL) {
        doctor_say(line, DOCTOR_FAIL,
                   "%s fails: %s: a check has no rights of root, and may not signal processes of "
                   "other users",
                   subject, detail);
        doctor_remedy(line, "To see whether it runs, write 'process = \"%s\"' instead of 'exec'",
                      signalled(doctor, check));
    } else if (is_hidden_process(doctor, check)) {
        doctor_say(line, DOCTOR_FAIL, "%s: %s for vipgossipd, but it runs", subject, detail);
        doctor_remedy(line, "Is ProtectProc= set in a drop-in ('systemctl cat vipgossipd')? Take "
                            "it out and type 'systemctl restart vipgossipd'");
    } else {
        doctor_say(line, DOCTOR_WARN, "%s fails: %s", subject, detail);
        doctor_remedy(line, "Mend what it looks at; 'vipgossip status' says when it is ok");
    }
}

void doctor_checks(const struct doctor *doctor, struct doctor_line *line)
{
    const json_t *checks = json_object_get(doctor->facts, "checks");
    const json_t *item;
    unsigned ok = 0;
    size_t i;

    json_array_foreach(checks, i, item)
    {
        if (facts_is_true(item, "ok") || problems_is_idle_role(item))
            ok++;
        else if (json_is_false(json_object_get(item, "ok")))
            say_failed(doctor, item, line);
    }
    doctor_say(line, DOCTOR_OK, "%u of %u ok", ok, (unsigned)json_array_size(checks));
}
