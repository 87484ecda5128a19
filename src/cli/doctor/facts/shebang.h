// SPDX-License-Identifier: MIT
/* shebang: finds the interpreter that a script without a leading #! line was written for. */
#pragma once

#include "facts/files.h"

struct shebang {
    unsigned line; /* of a #! line below comments or after blanks; 0: there is none */
    char interpreter[DOCTOR_PATH_MAX]; /* the one on that line, or else a shell that suits it */
    bool is_installed;
};

struct shebang shebang_choose(const char *script);
