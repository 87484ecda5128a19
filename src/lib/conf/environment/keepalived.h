// SPDX-License-Identifier: MIT
/*
 * Applies KEEPALIVED_*, the variables of the common keepalived images, in place of the VIPGOSSIP_*
 * variables that are not set. conf/image.h says what they mean.
 */
#pragma once

#include "conf/environment.h"
#include "conf/image.h"
#include "parse/draft.h"

/* Returns true if KEEPALIVED_* variables are in use, that is, if they list peers or addresses. */
bool conf_keepalived_is_set(void);
/* Applies the KEEPALIVED_* variables, if any, that provide the setting `role`. */
int conf_keepalived_apply(enum image_role role, struct conf_target *target);
/* Adds the hook and the checks. Call it after all other variables have been applied. */
int conf_keepalived_finish(struct conf_target *target);
/* Updates the settings that depend on this host's addresses. */
void conf_keepalived_adapt(struct conf *conf);
/* Overwrites and unsets the variables that hold a password. */
void conf_keepalived_wipe_password(void);
/* Returns the path of an existing keepalived.conf or its template, or nullptr. */
const char *conf_keepalived_file(void);
/* Reports each variable that is not used, or not as its name suggests. */
void conf_keepalived_notes(const struct notes *notes);
/* Finds the script that has no section because it cannot run. */
bool conf_keepalived_dropped_script(struct conf_dropped_script *ret);
