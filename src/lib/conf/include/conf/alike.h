// SPDX-License-Identifier: MIT
/*
 * alike: what has to be the same on every node, for people to compare; conf_hash() is the same for
 * nodes.
 */
#ifndef CONF_ALIKE_H
#define CONF_ALIKE_H

#include "conf/conf.h"

#include <stdio.h>

/* One fact a line, in alphabetical order. */
void conf_alike_print(const struct conf *conf, FILE *out);

#endif
