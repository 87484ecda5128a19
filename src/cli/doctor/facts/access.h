// SPDX-License-Identifier: MIT
/*
 * Finds out which files the daemon, or a script's user, may access. The doctor usually runs as
 * root; they do not.
 */
#pragma once

#include "facts/model.h"

#include <pwd.h>
#include <sys/stat.h>

#define DOCTOR_UNIT_USER "vipgossip"

/* What keeps a user from a file. */
struct doctor_barrier {
    enum {
        BARRIER_SETTING,   /* the unit's setting `name` hides the file */
        BARRIER_DIRECTORY, /* `user` cannot enter the directory `name` */
        BARRIER_MODE,      /* the file's own permissions exclude `user` */
        BARRIER_NOEXEC,
    } kind;
    char name[101];
    char user[33];
};

/* Looks up the user that the unit runs as. Returns false if the unit or the user does not exist, or
 * if the user is root. */
bool doctor_unit_user(const struct doctor *doctor, struct passwd *ret);
/* Looks up the user of the programs that have no `user`: the unit's, or the one to which a daemon
 * that root starts switches. Returns false if that user's rights are not known. */
bool doctor_checker_user(const struct doctor *doctor, struct passwd *ret);
/* Returns true only if neither the mode, nor another group of the user, nor an ACL may grant `bit`:
 * R_OK, W_OK or X_OK. */
bool doctor_is_denied(const char *path, const struct passwd *user, unsigned bit);

/* Returns whether a setting of the unit or its drop-ins hides `path` or the target of its links. */
bool doctor_is_hidden_by_unit(const struct doctor *doctor, const char *path,
                              struct doctor_barrier *ret);
/* Returns whether the user cannot enter a directory that leads to `path` or to the target of its
 * links. */
bool doctor_is_closed(const char *path, const struct passwd *user, struct doctor_barrier *ret);
/* Returns whether either of those two keeps the unit's user from `path`. */
bool doctor_is_hidden(const struct doctor *doctor, const char *path, struct doctor_barrier *ret);

/* Returns whether the socket's group grants access. Before each start, the unit adds its user to
 * that group, unless it is root's. */
bool doctor_group_grants_access(const struct stat *status);
