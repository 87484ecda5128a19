// SPDX-License-Identifier: MIT
/* problems_webhook: the rule about messages that cannot be delivered. */
#pragma once

#include "problems/problems_view.h"

void problems_find_webhook(const struct view *view);
