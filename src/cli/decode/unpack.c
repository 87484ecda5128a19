// SPDX-License-Identifier: MIT
#include "unpack.h"

#include <errno.h>
#include <fcntl.h>
#include <spawn.h>
#include <stdint.h>
#include <sys/wait.h>
#include <unistd.h>

static int spawn(const char *program, int in, int out, pid_t *ret_pid)
{
    char *arguments[] = {(char *)(uintptr_t)program, NULL};
    posix_spawn_file_actions_t actions;
    int result = posix_spawn_file_actions_init(&actions);

    if (result != 0)
        return -result;
    result = posix_spawn_file_actions_adddup2(&actions, in, STDIN_FILENO);
    if (result == 0)
        result = posix_spawn_file_actions_adddup2(&actions, out, STDOUT_FILENO);
    if (result == 0)
        result = posix_spawnp(ret_pid, program, &actions, NULL, arguments, environ);
    (void)posix_spawn_file_actions_destroy(&actions);
    return -result;
}

int unpack_start(struct unpack *unpack, const char *program, FILE *packed)
{
    int ends[2];
    int result;

    if (lseek(fileno(packed), 0, SEEK_SET) < 0 || pipe2(ends, O_CLOEXEC) < 0)
        return -errno;
    result = spawn(program, fileno(packed), ends[1], &unpack->pid);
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
