// SPDX-License-Identifier: MIT
/* The hook that runs the script of KEEPALIVED_NOTIFY. */
#pragma once

#include "conf/environment.h"
#include "conf/image.h"
#include "parse/draft.h"

/* Sets the hook, if a variable names a script that can run. Call it once the priority is set. */
int keepalived_hook_add(const struct image_variable *all, struct conf_target *target);
/* Reports for each such variable whether its script will run. */
void keepalived_hook_notes(const struct image_variable *all, conf_noter *note, void *arg);
