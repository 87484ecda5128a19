// SPDX-License-Identifier: MIT
/* fd: a variable that holds a descriptor, or a negative number while none is open. */
#pragma once

#include <unistd.h>

/* Closes the descriptor if it is open, and sets the variable to -1. */
static inline void fd_close(int *fd)
{
    if (*fd >= 0)
        (void)close(*fd);
    *fd = -1;
}
