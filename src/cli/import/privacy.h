// SPDX-License-Identifier: MIT
/* privacy: the result and the notes repeat the arguments of scripts, which may be passwords. So
 * they must be no more readable than the input. */
#pragma once

#include "import/command.h"
#include "plan/plan.h"

/* Unless all users can read the files and everything that they include, takes other users' access
 * to each of the streams that is a file. */
void privacy_protect_output(const struct plan *plan, const struct import_file *files, size_t count,
                            const struct cli_streams *streams);
