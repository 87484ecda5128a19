// SPDX-License-Identifier: MIT
/* Parsers for names, paths, numbers, durations and addresses. */
#pragma once

#include "parse/draft.h"

int conf_value_name(const struct conf_place *place, const char *text,
                    char ret[static CONF_NAME_MAX + 1]);
int conf_value_path(const struct conf_place *place, const char *text, size_t length_max);
int conf_value_interface(const struct conf_place *place, const char *text, char ret[static 16]);
int conf_value_number(const struct conf_place *place, const char *text, struct conf_range range,
                      uint64_t *ret);
/* Parses a duration. `range` and `ret` are in nanoseconds. */
int conf_value_duration(const struct conf_place *place, const char *text, struct conf_range range,
                        uint64_t *ret);
int conf_value_node_address(const struct conf_place *place, const char *text,
                            struct conf_address *ret);
int conf_value_vip_address(const struct conf_place *place, const char *text,
                           struct conf_address *ret);
/* Parses an address, and appends it to the VIP being read. */
int conf_value_add_vip_address(const struct conf_input *in, const char *text);
