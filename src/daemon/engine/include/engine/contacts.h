// SPDX-License-Identifier: MIT
/* contacts: the nodes of the configuration in the terms of core/discovery.h, and back. */
#ifndef ENGINE_CONTACTS_H
#define ENGINE_CONTACTS_H

#include "conf/members.h"
#include "core/discovery.h"

struct ip_address contacts_ip(const struct conf_address *address);
struct conf_address contacts_address(const struct ip_address *address);

void contacts_configure(const struct conf *conf, uint8_t self, struct discovery_config *ret);

/* The members that `discovery` wants. */
void contacts_members(const struct discovery *discovery, struct conf_members *ret);

#endif
