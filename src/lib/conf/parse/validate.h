// SPDX-License-Identifier: MIT
/* Rules that involve several keys or sections. */
#pragma once

#include "parse/draft.h"

int conf_validate(struct conf_draft *draft);
