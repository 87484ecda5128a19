// SPDX-License-Identifier: MIT
/* programs: runs the hook and the notify scripts, and starts and stops the VIPs' systemd units. */
#pragma once

#include "programs/hook.h"
#include "programs/services.h"
#include "programs/unit_watch.h"

struct programs {
    struct hook hook;
    struct services services;
    struct unit_watch unit_watch;
};
