// SPDX-License-Identifier: MIT
#include "shared/json_field.h"

#include "ipc/connections.h"

#include <stddef.h>
#include <string.h>

const char *json_field_text(const json_t *map, const char *key)
{
    return json_string_value(json_object_get(map, key));
}

const char *json_field_text_or(const json_t *map, const char *key, const char *fallback)
{
    const char *text = json_field_text(map, key);

    return text != nullptr ? text : fallback;
}

int64_t json_field_number(const json_t *map, const char *key)
{
    const json_t *value = json_object_get(map, key);

    return json_is_integer(value) ? (int64_t)json_integer_value(value) : NUMBER_UNKNOWN;
}

bool json_field_is(const json_t *map, const char *key, const char *text)
{
    const char *value = json_field_text(map, key);

    return value != nullptr && strcmp(value, text) == 0;
}

const char *count_limit_prefix(int64_t connections)
{
    return connections >= IPC_COUNT_CAPPED ? "at least " : "";
}

bool json_field_is_true(const json_t *map, const char *key)
{
    return json_is_true(json_object_get(map, key));
}
