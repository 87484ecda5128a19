// SPDX-License-Identifier: MIT
/* container_text: finds the variables in scripts, env files and templates. */
#pragma once

#include "container/container.h"

void container_read_text(struct containers *all, const char *text);

/* Returns a copy of `text` with blanks in place of its comments. */
const char *container_strip_comments(struct arena *arena, const char *text);
