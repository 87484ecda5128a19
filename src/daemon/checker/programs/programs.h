// SPDX-License-Identifier: MIT
/* programs: runs the hook and the notify scripts, and has systemd's units follow their VIPs. */
#pragma once

#include "programs/hook.h"
#include "programs/services.h"

struct programs {
    struct hook hook;
    struct services services;
};
