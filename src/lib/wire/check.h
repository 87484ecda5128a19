// SPDX-License-Identifier: MIT
/* check: conditions that only a bug of this program can break. On in every build: an engine with
 * wrong data must stop, and its addresses are removed by their deadline. */
#ifndef CHECK_H
#define CHECK_H

#include <stdlib.h>

#define CHECK(x) ((x) ? (void)0 : abort())

#endif
