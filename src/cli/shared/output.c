// SPDX-License-Identifier: MIT
#include "shared/output.h"

#include "launch/launch.h"

#include <fcntl.h>
#include <sys/wait.h>
#include <unistd.h>

struct output output_open(const char *const arguments[])
{
    struct output ret = {0};
    int ends[2];

    if (pipe2(ends, O_CLOEXEC) < 0)
        return ret;
    const int null = open("/dev/null", O_WRONLY | O_CLOEXEC);

    ret.pid = launch_spawn(arguments, (int[]){-1, ends[1], null});
    if (null >= 0)
        (void)close(null);
    (void)close(ends[1]);
    ret.stream = fdopen(ends[0], "r");
    if (ret.stream == NULL)
        (void)close(ends[0]);
    return ret;
}

bool output_close(struct output output)
{
    int status = -1;

    if (output.stream != NULL)
        (void)fclose(output.stream);
    return output.pid > 0 && waitpid(output.pid, &status, 0) == output.pid && status == 0;
}
