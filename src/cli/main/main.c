// SPDX-License-Identifier: MIT
#include "cli/cli.h"

int main(int argc, char *argv[])
{
    const struct cli_streams streams = {.in = stdin, .out = stdout, .err = stderr};

    return cli_run(argc, argv, &streams);
}
