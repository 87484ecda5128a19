// SPDX-License-Identifier: MIT
/* The grammar of a configuration file. */
#pragma once

#include "parse/draft.h"

/* Parses a configuration. text[length] must be NUL. */
int conf_file_parse(struct conf_draft *draft, const char *text, size_t length);
