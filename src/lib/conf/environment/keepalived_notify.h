// SPDX-License-Identifier: MIT
/* Converts KEEPALIVED_NOTIFY into a notify section. */
#pragma once

#include "conf/environment.h"
#include "conf/image.h"
#include "parse/draft.h"

/* Returns true if a variable names a script that can run. */
bool keepalived_notify_runs(const struct image_variable *all);
/* Adds the section, if a variable names a script that can run. Call it once the VIPs are known. */
int keepalived_notify_add(const struct image_variable *all, struct conf_target *target);
/* Finds the script that has no section because it cannot run. */
bool keepalived_notify_find_dropped(const struct image_variable *all,
                                    struct conf_dropped_script *ret);
/* Reports for each such variable whether its script will run. */
void keepalived_notify_notes(const struct image_variable *all, const struct notes *notes);
