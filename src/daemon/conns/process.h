// SPDX-License-Identifier: MIT
#ifndef CONNECTIONS_PROCESS_H
#define CONNECTIONS_PROCESS_H

#include "conns/connections.h"

/* A new configuration, as it crosses the socketpair. */
struct process_setup {
    uint32_t self;
    struct conf conf;
};

/* The life of the process, which ends with that of its keeper. `fd` is its end of the socketpair.
 * It says first whether it can work at all: an int32_t, 0 or -errno. */
_Noreturn void process_main(const struct connections_begin *begin, int fd);

#endif
