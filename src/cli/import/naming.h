// SPDX-License-Identifier: MIT
/* naming: what people call the host of a file. */
#ifndef IMPORT_NAMING_H
#define IMPORT_NAMING_H

#include "plan.h"

/* Name number `index` that the host may have, the best one first; "" if it has not that one. NULL:
 * there are no more. */
const char *naming_next(struct plan *plan, const struct host *host, unsigned index);

/* Names the VIPs of one host after their addresses, on which the files of all hosts agree. */
void naming_vips(struct plan *plan);

#endif
