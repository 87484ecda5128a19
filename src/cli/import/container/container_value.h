// SPDX-License-Identifier: MIT
/* container_value: resolves a variable's value, and reports its placeholders. */
#pragma once

#include "container/container.h"

/* Sets `*ret` to the words of the value, without quotes and list syntax. Each placeholder gets a
 * note, and is replaced by its default. Returns false if a part of the value remains unknown. */
bool container_value(struct containers *all, const struct container_variable *variable,
                     const char **ret);

/* Like container_value(), but for a command, which keeps its inner quotes and punctuation. */
bool container_command(struct containers *all, const struct container_variable *variable,
                       const char **ret);

/* Returns the length of the "#PYTHON2BASH:" or "#JSON2BASH:" at `at`, or 0. */
size_t container_list_mark_length(const char *at);
