// SPDX-License-Identifier: MIT
/* The parser for routes. */
#pragma once

#include "parse/draft.h"

/* Parses a route in the syntax of `ip route`. */
int conf_value_route(const struct conf_place *place, const char *text, struct conf_route *ret);
/* Validates a route against the addresses of its VIP, and fills in its family and source. */
int conf_route_check(const struct conf_place *place, const struct conf *conf,
                     const struct conf_vip *vip, struct conf_route *route);
