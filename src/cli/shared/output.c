// SPDX-License-Identifier: MIT
#include "shared/output.h"

#include "launch/launch.h"

#include <fcntl.h>
#include <sys/wait.h>
#include <unistd.h>

struct output output_filter(const char *const arguments[], int input, int errors)
{
    struct output ret = {};
    int ends[2];

    if (pipe2(ends, O_CLOEXEC) < 0)
        return ret;
    ret.pid = launch_spawn(arguments, (int[]){input, ends[1], errors});
    (void)close(ends[1]);
    ret.stream = ret.pid > 0 ? fdopen(ends[0], "r") : nullptr;
    if (ret.stream == nullptr)
        (void)close(ends[0]);
    return ret;
}

struct output output_open(const char *const arguments[])
{
    const int null = open("/dev/null", O_WRONLY | O_CLOEXEC);
    const struct output ret = output_filter(arguments, -1, null);

    if (null >= 0)
        (void)close(null);
    return ret;
}

bool output_close(struct output output)
{
    int status = -1;

    if (output.stream != nullptr)
        (void)fclose(output.stream);
    return output.pid > 0 && waitpid(output.pid, &status, 0) == output.pid && status == 0;
}
