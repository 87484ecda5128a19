// SPDX-License-Identifier: MIT
/* own_file: the configuration of the keepalived that runs on this host. If none is found, the
 * result has pid 0, and the default options of the installed keepalived. */
#pragma once

#include "import/daemons.h"
#include "keepalived/expand.h"

#include <stdio.h>

/* Finds the file to convert if the command names none, and reports the choice to `err` unless it is
 * the usual one. Returns false, after asking for the file, in any doubt. */
bool own_file_find(FILE *err, struct daemon *ret);

/* Returns the likeliest choice of own_file_find(), without a message. */
void own_file_guess(struct daemon_options *ret);

/* Reads the configuration as a keepalived with these options sees it. Each path in the result
 * begins with options->root. */
void own_file_read(const struct daemon_options *options, struct notes *notes, struct expand *ret);

/* Refuses the conversion if keepalived sees other included files than `ours` has read. */
void own_file_compare_includes(const struct daemon *own, const struct expand *ours);
