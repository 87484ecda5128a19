// SPDX-License-Identifier: MIT
/*
 * container_hosts: assigns the containers of one file to hosts. Two containers that share a VIP are
 * two nodes; any others run side by side, as the instances of one keepalived.conf do.
 */
#pragma once

#include "container/container.h"

#define CONTAINERS_MAX 128 /* with an address, per file; each is compared with all others */

struct container_hosts {
    const char *confs[CONTAINERS_MAX]; /* a keepalived.conf for each host */
    unsigned count;
};

/* `is_only_file` says that no other file is imported, so a single host may be this one. */
void container_hosts_find(struct containers *all, bool is_only_file, struct container_hosts *ret);
