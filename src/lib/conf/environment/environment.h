// SPDX-License-Identifier: MIT
/* The reader of VIPGOSSIP_* variables. conf/environment.h has the public functions. */
#pragma once

#include "parse/draft.h"

int conf_environment_read(struct conf_draft *draft);
