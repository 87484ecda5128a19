// SPDX-License-Identifier: MIT
/* Finds out how keepalived is set up on this host, for the checks that have to allow for it. */
#pragma once

#include "facts/files.h"

/* Returns a VIP's address that a file of keepalived contains, or nullptr. */
const struct conf_address *doctor_find_keepalived_file(const struct doctor *doctor,
                                                       char ret_path[static DOCTOR_PATH_MAX]);
/* Returns whether keepalived is configured with a VIP here, and `vipgossip migrate` can replace it.
 * That command, not the operator, should then enable and start vipgossipd. */
bool doctor_has_keepalived_setup(const struct doctor *doctor);
/* Returns true if keepalived's configuration has a virtual_server, and no instance with a VIP. */
bool doctor_keepalived_only_balances(const struct doctor *doctor);
