// SPDX-License-Identifier: MIT
/* programs: runs the hook and the notify scripts, and starts and stops the VIPs' systemd units. */
#pragma once

#include "programs/hook.h"
#include "programs/services.h"

struct programs {
    struct hook hook;
    struct services services;
};
