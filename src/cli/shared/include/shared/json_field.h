// SPDX-License-Identifier: MIT
/*
 * json_field: reads keys of JSON objects, such as events and replies. A key that is missing, null
 * or of another type is unknown, not an error. For the status itself, use status/snapshot.h.
 */
#pragma once

#include <jansson.h>
#include <stdint.h>

#define NUMBER_UNKNOWN (-1)

/* Returns the string, which `map` owns, or nullptr. */
const char *json_field_text(const json_t *map, const char *key);
const char *json_field_text_or(const json_t *map, const char *key, const char *fallback);
/* Returns the integer, or NUMBER_UNKNOWN. */
int64_t json_field_number(const json_t *map, const char *key);
bool json_field_is(const json_t *map, const char *key, const char *text);
bool json_field_is_true(const json_t *map, const char *key);

/* Returns "at least " for a count of connections that has reached its limit, else "". */
const char *count_limit_prefix(int64_t connections);

/* Adds a missing `reason_code` to an event. */
void legacy_add_reason_code(json_t *value);
