// SPDX-License-Identifier: MIT
/*
 * What the daemon can see: the doctor mostly runs as root, the daemon under systemd does not.
 */
#include "doctor.h"

#include <stdio.h>
#include <string.h>

bool doctor_may(const struct stat *status, const struct passwd *user, unsigned bit)
{
    if (status->st_uid == user->pw_uid)
        return (status->st_mode & (bit << 6)) != 0;
    if (status->st_gid == user->pw_gid)
        return (status->st_mode & (bit << 3)) != 0;
    return (status->st_mode & bit) != 0;
}

bool doctor_unit_user(const struct doctor *doctor, struct passwd *ret)
{
    char unit[DOCTOR_FILE_MAX];
    char path[DOCTOR_PATH_MAX];
    char name[64] = "";
    const struct passwd *entry;
    FILE *file;

    if (doctor_read_unit(doctor, unit, sizeof(unit)))
        doctor_find_value(unit, "User", name, sizeof(name));
    (void)snprintf(path, sizeof(path), "%s/etc/passwd", doctor->root);
    file = name[0] != '\0' ? fopen(path, "re") : NULL;
    if (file == NULL)
        return false;
    do {
        entry = fgetpwent(file);
    } while (entry != NULL && strcmp(entry->pw_name, name) != 0);
    if (entry != NULL)
        *ret = *entry;
    (void)fclose(file);
    return entry != NULL && entry->pw_uid != 0;
}

/* The setting of the unit that hides this path from the daemon, or NULL. */
static const char *hiding_setting(const struct doctor *doctor, const char *path)
{
    static const struct {
        const char *directory;
        const char *setting;
    } hidden[] = {
        {"/home/", "ProtectHome"}, {"/root/", "ProtectHome"},   {"/run/user/", "ProtectHome"},
        {"/tmp/", "PrivateTmp"},   {"/var/tmp/", "PrivateTmp"},
    };
    char unit[DOCTOR_FILE_MAX];
    char value[16];

    for (size_t i = 0; i < sizeof(hidden) / sizeof(hidden[0]); i++) {
        if (strncmp(path, hidden[i].directory, strlen(hidden[i].directory)) != 0 ||
            !doctor_read_unit(doctor, unit, sizeof(unit)))
            continue;
        doctor_find_value(unit, hidden[i].setting, value, sizeof(value));
        return doctor_is_yes(value) ? hidden[i].setting : NULL;
    }
    return NULL;
}

const char *doctor_unseen(const struct doctor *doctor, const char *path,
                          char why[static DOCTOR_WHY_MAX])
{
    const char *setting = hiding_setting(doctor, path);
    char parent[CONF_PATH_MAX + 1];
    struct passwd user;
    struct stat status;

    if (!doctor_unit_user(doctor, &user))
        return NULL;
    if (setting != NULL) {
        (void)snprintf(why, DOCTOR_WHY_MAX, "%s= of vipgossipd.service hides it", setting);
        return why;
    }
    for (const char *slash = strchr(path + 1, '/'); slash != NULL; slash = strchr(slash + 1, '/')) {
        (void)snprintf(parent, sizeof(parent), "%.*s", (int)(slash - path), path);
        if (stat(parent, &status) == 0 && !doctor_may(&status, &user, 1)) {
            (void)snprintf(why, DOCTOR_WHY_MAX,
                           "%.100s is not accessible to user " DOCTOR_UNIT_USER, parent);
            return why;
        }
    }
    return NULL;
}
