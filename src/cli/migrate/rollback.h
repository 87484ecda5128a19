// SPDX-License-Identifier: MIT
/* rollback: `vipgossip migrate back`. */
#pragma once

#include "migration.h"

bool rollback_run(struct migration *self);
