// SPDX-License-Identifier: MIT
/*
 * groups: what the unit does before each start and reload, as root. The daemon runs there as a user
 * that cannot change its groups, and a check of a Docker engine needs that of its socket.
 */
#ifndef PARENT_GROUPS_H
#define PARENT_GROUPS_H

#include "conf/conf.h"

/* Puts the user of the unit into the groups that may write to the sockets of the checks, by
 * usermod(8). 0, or -1 after it has said why. */
int groups_join(const struct conf *conf);

/* Lets the group of that user read a configuration that is for root alone, as one that was written
 * with a strict umask. One that belongs to another group stays as it is. */
void groups_let_read(const char *path);

#endif
