// SPDX-License-Identifier: MIT
#pragma once

#include "state.h"

void dispatch_event(struct core *core, const struct event *event);
