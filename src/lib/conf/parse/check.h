// SPDX-License-Identifier: MIT
/* Parsers for the values of check keys. */
#pragma once

#include "parse/draft.h"

/* Returns the parser for a type of check key, or NULL for any other type. */
conf_parser *conf_check_parser(enum conf_type type);
