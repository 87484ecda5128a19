// SPDX-License-Identifier: MIT
/* container_value: resolves a variable's value, and reports its placeholders. */
#pragma once

#include "container/container.h"

/* Returns the words of the value, without quotes and list syntax. A command keeps its inner quotes
 * and punctuation. Each placeholder gets a note, and is replaced by its default. Returns "" if too
 * little of the value is known. */
const char *container_value(struct containers *all, const struct container_variable *variable,
                            enum image_role role);

/* Returns the length of the "#PYTHON2BASH:" or "#JSON2BASH:" at `at`, or 0. */
size_t container_list_mark_length(const char *at);
