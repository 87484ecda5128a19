// SPDX-License-Identifier: MIT
/* The exec check passes if a program exits with 0. Its first line of output is shown with the
 * result. */
#include "base/spawn.h"
#include "checks/task.h"

#include <stdio.h>
#include <string.h>

#define NAME_TEXT (CONF_NAME_MAX + 32)

static const char search_path[] = "PATH=" SCRIPT_PATH;

static void on_ended(void *arg, enum spawn_end end, int number, const char *line)
{
    struct task *task = arg;
    const char *colon = line[0] != '\0' ? ": " : "";

    switch (end) {
    case SPAWN_EXITED:
        if (number == 0)
            task_done(task, IPC_OUTCOME_OK, "%s", line[0] != '\0' ? line : "exit code 0");
        else
            task_done(task, IPC_OUTCOME_FAILED, "exit code %d%s%s%s", number,
                      task->check->user.count > 0 && !delegate_is_enabled() ? DELEGATE_HINT : "",
                      colon, line);
        break;
    case SPAWN_SIGNALED:
        task_done(task, IPC_OUTCOME_FAILED, "killed by signal %d (%s)%s%s", number,
                  strsignal(number), colon, line);
        break;
    case SPAWN_FLOODED:
        task_done(task, IPC_OUTCOME_FAILED, "killed after printing more than %d KiB",
                  SPAWN_OUTPUT_MAX / 1024);
        break;
    }
}

static void start(struct task *task)
{
    struct script_request request = {.user = conf_word(task->conf, &task->check->user, 0),
                                     .node = task->node};
    char node[NAME_TEXT];
    char check[NAME_TEXT];
    const char *const environment[] = {search_path, node, check, NULL};
    struct spawn_plan plan = {
        .environment = environment, .lingering = &task->lingering, .ended = on_ended, .arg = task};
    struct spawn *spawn = NULL;

    if (task->lingering >= SPAWN_LINGERING_MAX) {
        task_done(
            task, IPC_OUTCOME_FAILED,
            "%d killed runs have not exited; they may be stuck on an unresponsive file system",
            SPAWN_LINGERING_MAX);
        return;
    }
    (void)spawn_arguments(task->conf, &task->check->target, request.arguments);
    delegate_prepare(&request, &plan);
    (void)snprintf(node, sizeof(node), "VIPGOSSIP_NODE=%s", task->node);
    (void)snprintf(check, sizeof(check), "VIPGOSSIP_CHECK=%s", task->check->name);
    const int error = spawn_start(task->loop, &plan, &spawn);
    if (error == 0)
        task->run = spawn;
    else
        task_done(task, IPC_OUTCOME_ERROR, "cannot run the command: %s", strerror(-error));
}

static void stop(struct task *task)
{
    spawn_kill(task->run);
}

const struct task_kind check_exec = {.start = start, .stop = stop};
