// SPDX-License-Identifier: MIT
/* write: a plan as vipgossip.conf, with each note at its place. */
#ifndef IMPORT_WRITE_H
#define IMPORT_WRITE_H

#include "plan.h"

#include <stdio.h>

void write_plan(const struct plan *plan, FILE *out);

#endif
