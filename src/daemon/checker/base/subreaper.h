// SPDX-License-Identifier: MIT
/*
 * subreaper: the process under which a program runs (PR_SET_CHILD_SUBREAPER). It inherits the
 * program's orphans, even from other sessions or process groups, so none can escape being killed.
 * It reaps them all and then exits with the program's status.
 */
#pragma once

#include "base/spawn.h"

#include <signal.h>

constexpr int SUBREAPER_SIGNAL = SIGUSR1; /* kills the program and its descendants */

struct subreaper {
    const struct spawn_plan *plan;
    int input;
    int output; /* for both stdout and stderr */
};

/* Turns a fresh child of `parent` into the subreaper, and runs the plan's program under it. The
 * program is also killed if `parent` dies. */
[[noreturn]] void subreaper_run(const struct subreaper *subreaper, pid_t parent);
