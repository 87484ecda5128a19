// SPDX-License-Identifier: MIT
/* Keys in a variable. conf/key.h has the public functions. */
#pragma once

#include "conf/key.h"
#include "model/fail.h"

/* Parses one or two cluster keys into ret->cluster and ret->cluster_count. */
int conf_keys_read_text(const struct conf_place *place, const char *text, struct conf_keys *ret);
