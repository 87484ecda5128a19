// SPDX-License-Identifier: MIT
/* container_conf: writes what a container's variables mean as a part of a keepalived.conf. */
#pragma once

#include "container/container_setup.h"

/* Returns a vrrp_instance and its vrrp_script sections, whose names all end in `suffix`. `is_local`
 * says that the container may run on this host. */
const char *container_conf(struct containers *all, const struct container_setup *setup,
                           const char *suffix, bool is_local);
