// SPDX-License-Identifier: MIT
/* Applies the parser's rules to values that do not come from a configuration. */
#pragma once

#include "conf/members.h"

/* Parses yes, no or one of their synonyms. For other text, stores and returns false. */
bool conf_boolean_parse(const char *text, bool *ret);
/* Returns true if a configuration file would allow these names, addresses and priorities. */
bool conf_members_are_valid(const struct conf_members *members);
