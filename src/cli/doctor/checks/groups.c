// SPDX-License-Identifier: MIT
#include "checks/groups.h"

#include "common/array.h"
#include "facts/files.h"
#include "findings/remedy.h"
#include "launch/privilege.h"

#include <grp.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

/* Whether the daemon's user needs a group, in increasing order of certainty. */
enum need {
    NEED_NONE,
    NEED_UNKNOWN, /* a program, or a socket that does not exist now, may need it */
    NEED_CERTAIN,
};

static enum need max_need(enum need a, enum need b)
{
    return a > b ? a : b;
}

static bool is_docker(const struct group *group)
{
    return strcmp(group->gr_name, PRIVILEGE_DOCKER_GROUP) == 0;
}

/* Returns the value to assume if it is unclear whether the group is needed. The docker group is
 * equivalent to root, so it never gets the benefit of the doubt. */
static enum need need_if_unknown(const struct group *group)
{
    return is_docker(group) ? NEED_NONE : NEED_UNKNOWN;
}

static enum need need_of_file(const char *path, const struct group *group)
{
    struct stat status;

    return stat(path, &status) == 0 && status.st_gid == group->gr_gid ? NEED_CERTAIN : NEED_NONE;
}

static enum need need_of_socket(const struct conf *conf, unsigned client, const struct group *group)
{
    const char *path = conf_client_socket(conf, client);
    struct stat status;

    if (path[0] == '\0')
        return NEED_NONE;
    if (stat(path, &status) == 0)
        return privilege_needs_group(&status) ? need_of_file(path, group) : NEED_NONE;
    if (privilege_is_for_docker(conf, client))
        return is_docker(group) ? NEED_CERTAIN : NEED_NONE;
    return need_if_unknown(group);
}

static enum need need_of_command(const struct conf *conf, const struct conf_words *command,
                                 const struct group *group)
{
    const char *name = strrchr(conf_word(conf, command, 0), '/');

    if (name == nullptr)
        return NEED_NONE;
    return is_docker(group) && strcmp(name, "/docker") == 0 ? NEED_CERTAIN : need_if_unknown(group);
}

static enum need need_of_check(const struct conf *conf, unsigned index, const struct group *group)
{
    const struct conf_check *check = &conf->checks[index];
    const struct conf_words *files[] = {&check->ca_file, &check->cert_file, &check->cert_key_file};
    enum need need = need_of_socket(conf, index, group);

    if (check->kind == CONF_CHECK_EXEC)
        return need_of_command(conf, &check->target, group);
    if (check->kind == CONF_CHECK_PROCESS && conf_word(conf, &check->target, 0)[0] == '/')
        return need_if_unknown(group); /* the PID file's directory may need the group */
    for (size_t i = 0; i < ARRAY_SIZE(files); i++)
        need = max_need(need, need_of_file(conf_word(conf, files[i], 0), group));
    return need;
}

static enum need need_of(const struct doctor *doctor, const struct group *group)
{
    const struct conf *conf = &doctor->conf;
    const char *const files[] = {doctor->file != nullptr ? doctor->file : "", conf->key_file,
                                 conf->node_key_file, conf->state_dir};
    enum need need = need_of_command(conf, &conf->hook, group);

    /* Most files belong to root's group, so that does not show that the group is needed. */
    for (size_t i = 0; group->gr_gid != 0 && i < ARRAY_SIZE(files); i++)
        need = max_need(need, need_of_file(files[i], group));
    for (unsigned i = 0; i < conf->check_count; i++)
        need = max_need(need, need_of_check(conf, i, group));
    for (unsigned i = conf->check_count; i < conf_client_count(conf); i++)
        need = max_need(need, need_of_socket(conf, i, group));
    for (unsigned i = 0; i < conf->notify_count; i++)
        need = max_need(need, need_of_command(conf, &conf->notifies[i].exec, group));
    return need;
}

static bool runs_programs(const struct conf *conf)
{
    bool found = conf->hook.count > 0 || conf->notify_count > 0;

    for (unsigned i = 0; i < conf->check_count; i++)
        found = found || conf->checks[i].kind == CONF_CHECK_EXEC;
    return found;
}

static bool lists_user(const struct group *group)
{
    for (char *const *member = group->gr_mem; *member != nullptr; member++)
        if (strcmp(*member, PRIVILEGE_USER) == 0)
            return true;
    return false;
}

static void say_group(const struct doctor *doctor, const struct group *group,
                      struct doctor_line *line)
{
    const enum need need = need_of(doctor, group);

    if (need != NEED_NONE) {
        doctor_say(line, DOCTOR_OK, "user " PRIVILEGE_USER " %s group %s",
                   need == NEED_CERTAIN ? "needs" : "may need", group->gr_name);
        return;
    }
    doctor_say(line, DOCTOR_WARN,
               "user " PRIVILEGE_USER " is in group %s, which the configuration does not need%s",
               group->gr_name, is_docker(group) ? " and which is equivalent to root" : "");
    doctor_remedy(line, "%s 'gpasswd -d " PRIVILEGE_USER " %s', then %s",
                  runs_programs(&doctor->conf) ? "Unless one of your scripts uses Docker, run"
                                               : "Run",
                  group->gr_name, doctor_advise_restart(doctor).text);
}

void doctor_groups(const struct doctor *doctor, struct doctor_line *line)
{
    FILE *file = fopen(doctor_locate(doctor, "/etc/group").text, "re");
    const struct group *group;

    while (file != nullptr && (group = fgetgrent(file)) != nullptr)
        if (lists_user(group) && strcmp(group->gr_name, PRIVILEGE_GROUP) != 0)
            say_group(doctor, group, line);
    if (file != nullptr)
        (void)fclose(file);
    if (line->detail[0] == '\0')
        doctor_say(line, DOCTOR_OK, "user " PRIVILEGE_USER " is in no other group");
}
