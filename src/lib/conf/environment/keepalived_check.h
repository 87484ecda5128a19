// SPDX-License-Identifier: MIT
/* The checks of KEEPALIVED_CHECK_* and KEEPALIVED_TRACK_INTERFACE_*. */
#pragma once

#include "conf/environment.h"
#include "conf/image.h"
#include "parse/draft.h"

/* Adds the checks. Call it once the VIPs have their interfaces. */
int keepalived_check_add(const struct image_variable *all, struct conf_target *target);
/* Chooses the address of the port's check again, from the addresses that this host has now. */
void keepalived_check_adapt(const struct image_variable *all, struct conf *conf);
/* Reports where the checks differ from what the variables seem to say. */
void keepalived_check_notes(const struct image_variable *all, const struct notes *notes);
