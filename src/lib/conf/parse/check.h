// SPDX-License-Identifier: MIT
/* Parsers for the values of check keys. */
#pragma once

#include "parse/draft.h"

bool conf_is_dns_name(const char *text);
/* Returns the parser for a type of check key, or nullptr for any other type. */
conf_parser *conf_check_parser(enum conf_type type);
