// SPDX-License-Identifier: MIT
/* problems_notify: the rule about notify scripts that could not run as configured. */
#pragma once

#include "problems/problems_view.h"

void problems_find_notify(const struct view *view);
