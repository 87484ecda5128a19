// SPDX-License-Identifier: MIT
#include "unpack.h"
#include "launch/launch.h"

#include <errno.h>
#include <fcntl.h>
#include <stdint.h>
#include <sys/wait.h>
#include <unistd.h>

int unpack_start(struct unpack *unpack, const char *program, FILE *packed)
{
    int ends[2];
    int result;

    if (lseek(fileno(packed), 0, SEEK_SET) < 0 || pipe2(ends, O_CLOEXEC) < 0)
        return -errno;
    unpack->pid =
        launch_spawn((const char *[]){program, NULL}, (int[]){fileno(packed), ends[1], -1});
    result = unpack->pid < 0 ? unpack->pid : 0;
    (void)close(ends[1]);
    unpack->file = result == 0 ? fdopen(ends[0], "r") : NULL;
    if (result == 0 && unpack->file == NULL)
        result = -ENOMEM;
    if (unpack->file == NULL)
        (void)close(ends[0]);
    return result;
}

/* A program that has more to write ends as its pipe is closed. */
void unpack_stop(struct unpack *unpack)
{
    (void)fclose(unpack->file);
    while (waitpid(unpack->pid, NULL, 0) < 0 && errno == EINTR)
        ;
}
