// SPDX-License-Identifier: MIT
/* Describes what a reload changes. */
#pragma once

#include "conf/change.h"

/* Writes a summary, such as "2 nodes added, lease of VIP web changed". */
void conf_change_text(const struct conf_reload *reload, const struct conf_change *change,
                      char *text, size_t size);
