// SPDX-License-Identifier: MIT
/* privacy: the result repeats the arguments of scripts, which may be passwords. So it must be no
 * more readable than the input. The notes quote no argument. */
#pragma once

#include "import/command.h"
#include "plan/plan.h"

/* Unless all users can read the files and everything that they include, takes other users' access
 * to the output, if that is a file. */
void privacy_protect_output(const struct plan *plan, const struct import_file *files, size_t count,
                            const struct cli_streams *streams);
