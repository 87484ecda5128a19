// SPDX-License-Identifier: MIT
/*
 * The system call names are generated from the build host's headers (see CMakeLists.txt).
 * libseccomp knows them too, but allocates memory, which a signal handler must not do.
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
