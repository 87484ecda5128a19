// SPDX-License-Identifier: MIT
/*
 * The names come from the headers of the build system (src/lib/sandbox/CMakeLists.txt): libseccomp
 * knows them too, but allocates, which a signal handler must not do.
 */
#include "sandbox/sandbox.h"

#include <sys/syscall.h>

static const struct {
    int number;
    const char *name;
} names[] = {
#include "syscall_names.h"
};

const char *sandbox_call_name(int number)
{
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
        if (names[i].number == number)
            return names[i].name;
    return NULL;
}
