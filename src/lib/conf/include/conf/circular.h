// SPDX-License-Identifier: MIT
/*
 * circular: recognizes a check that connects to a VIP which depends on that check. Every node then
 * tests the holder's service, so all fail together and no standby takes over.
 */
#pragma once

#include "conf/conf.h"

struct conf_circular {
    char problem[256];
    char remedy[224]; /* a clause in lower case, without a full stop */
};

/* Copies the name or address that the check connects to. Returns false if there is none, or if the
 * check runs a program. */
bool conf_circular_host(const struct conf *conf, const struct conf_check *check,
                        char ret[static CONF_HOST_MAX + 1]);

/* Returns true, and fills `ret`, if the check would be circular by connecting to `address`. */
bool conf_circular_match(const struct conf *conf, const struct conf_check *check,
                         const struct conf_address *address, struct conf_circular *ret);

/* Returns true, and fills `ret`, if the check is circular. Host names are not resolved. */
bool conf_circular_find(const struct conf *conf, const struct conf_check *check,
                        struct conf_circular *ret);
