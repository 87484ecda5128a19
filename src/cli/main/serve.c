// SPDX-License-Identifier: MIT
/*
 * `vipgossip serve`: becomes the program that speaks HTTP (src/cli/serve).
 */
#include "launch/launch.h"
#include "table.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

#define SERVE_PROGRAM "vipgossip-serve"
#define SERVE_LISTEN  "127.0.0.1:9712"

int serve_command(const struct invocation *invocation)
{
    const char *listen = invocation->listen != NULL ? invocation->listen : SERVE_LISTEN;
    const char *hosts = invocation->allowed_hosts != NULL ? invocation->allowed_hosts : "";
    char path[4096];

    launch_find(SERVE_PROGRAM, path, sizeof(path));
    (void)execl(path, SERVE_PROGRAM, listen, invocation->socket, hosts, (char *)NULL);
    (void)fprintf(invocation->streams.err,
                  "vipgossip: cannot start %s: %s; check that vipgossip is fully installed\n", path,
                  strerror(errno));
    return CLI_REFUSED;
}
