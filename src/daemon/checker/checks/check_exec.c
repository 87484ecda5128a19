// SPDX-License-Identifier: MIT
/* The exec check passes if a program exits with 0. Its first line of output is shown with the
 * result. */
#include "checks/task.h"

#include "base/delegate.h"

#include "script/ping.h"

#include <errno.h>
#include <linux/capability.h>
#include <netinet/in.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/xattr.h>
#include <unistd.h>

#define NAME_TEXT (CONF_NAME_MAX + 32)

static const char search_path[] = "PATH=" SCRIPT_PATH;

struct exec_check {
    int exit_code; /* of the last run that failed, like `line` */
    char line[IPC_DETAIL_MAX];
    bool *has_started;      /* see spawn_plan; only for a role check */
    bool is_ping_ruled_out; /* since the last reload, by a search or by a success */
};

static bool is_delegated(const struct task *task)
{
    return task->check->user.count > 0 && delegate_is_enabled();
}

/* The hint leaves little room for the program's message, and a container cannot follow it. */
static bool needs_hint(const struct task *task)
{
    return task->check->user.count > 0 && (task->setup->deployment & IPC_IN_CONTAINER) == 0 &&
           !delegate_is_enabled();
}

/* A role check normally fails on most nodes, so a broken one must not pass for that. 126 and 127
 * are the shell's codes for a command that did not start, but an interpreter has its own for a
 * missing script. A failure as the wrong user says nothing about the service either. */
static bool could_not_run(const struct task *task)
{
    const struct exec_check *state = task->state;

    return state->exit_code == SCRIPT_NOT_RUN || state->exit_code == SPAWN_NOT_STARTED ||
           (state->has_started != nullptr && !*state->has_started) ||
           (task->check->role && needs_hint(task));
}

static void report_exit(struct task *task, bool is_ping)
{
    const struct exec_check *state = task->state;
    const char *colon = state->line[0] != '\0' ? ": " : "";
    const enum ipc_outcome outcome = could_not_run(task) ? IPC_OUTCOME_ERROR : IPC_OUTCOME_FAILED;

    if (is_ping)
        task_done(task, IPC_OUTCOME_ERROR, IPC_DETAIL_PING "; exit code %d%s%s", state->exit_code,
                  colon, state->line);
    else if (is_delegated(task) && state->line[0] == '\0') /* its errors have gone to the journal */
        task_done(task, outcome, "exit code %d; " DELEGATE_SEE_LOG, state->exit_code);
    else
        task_done(task, outcome, "exit code %d%s%s%s", state->exit_code,
                  needs_hint(task) ? DELEGATE_HINT : "", colon, state->line);
}

/* --- failures that ping causes --- */

struct failed_run {
    const char *arguments[CONF_ARGUMENTS_MAX + 1];
    const char *line;
};

/* Without CAP_NET_RAW, ping needs an ICMP socket, which net.ipv4.ping_group_range may allow. Even
 * then, ping exits if the unit's system call filter refuses its setuid(). The kernel also refuses
 * to run a ping that has a file capability which the bounding set lacks. */
static bool is_ping_denied(void)
{
    const int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, IPPROTO_ICMP);

    if (fd < 0)
        return errno == EACCES;
    (void)close(fd);
    if (setuid(getuid()) < 0)
        return errno == EPERM;
    return prctl(PR_CAPBSET_READ, CAP_NET_RAW, 0, 0, 0) == 0 &&
           getxattr("/bin/ping", "security.capability", nullptr, 0) > 0;
}

/* Runs in a child, because reading a script may block. Returns 0 if ping is the cause. */
static int search_for_ping(const void *arg)
{
    const struct failed_run *run = arg;

    return is_ping_denied() && (ping_is_in_text(run->line) || ping_is_run_by(run->arguments)) ? 0
                                                                                              : 1;
}

static void on_searched(void *arg, enum spawn_end end, int number, const char *)
{
    struct task *task = arg;
    struct exec_check *state = task->state;

    state->is_ping_ruled_out = end != SPAWN_EXITED || number != 0;
    report_exit(task, !state->is_ping_ruled_out);
}

/* Reports a failed run, after finding out whether it could not ping. Scripts usually discard ping's
 * message, and the operator would then look for the fault in the service. */
static void diagnose_exit(struct task *task, int code, const char *line)
{
    struct exec_check *state = task->state;
    struct failed_run run = {.line = line};
    struct spawn_plan plan = {.work = search_for_ping, .work_arg = &run, .ended = on_searched};

    state->exit_code = code;
    ipc_text_set(state->line, sizeof(state->line), line);
    (void)conf_arguments(task->conf, &task->check->target, run.arguments);
    if (state->is_ping_ruled_out || is_delegated(task) || task->is_overdue ||
        task_spawn(task, &plan) < 0)
        report_exit(task, false);
}

static void forget_search(struct task *task)
{
    struct exec_check *state = task->state;

    state->is_ping_ruled_out = false;
}

/* --- the run --- */

static void on_ended(void *arg, enum spawn_end end, int number, const char *line)
{
    struct task *task = arg;
    struct exec_check *state = task->state;
    const char *colon = line[0] != '\0' ? ": " : "";

    switch (end) {
    case SPAWN_EXITED:
        if (number == 0) {
            state->is_ping_ruled_out = true;
            task_done(task, IPC_OUTCOME_OK, "%s", line[0] != '\0' ? line : "exit code 0");
        } else {
            diagnose_exit(task, number, line);
        }
        break;
    case SPAWN_SIGNALED:
        task_done(task, IPC_OUTCOME_FAILED, "killed by signal %d (%s)%s%s", number,
                  strsignal(number), colon, line);
        break;
    case SPAWN_FLOODED:
        task_done(task, IPC_OUTCOME_FAILED, "killed after printing more than %d MiB",
                  SPAWN_PRINTED_MIB_MAX);
        break;
    }
}

/* Without the shared flag, only the exit code shows that the script did not start. */
static bool *watch_start(struct task *task)
{
    struct exec_check *state = task->state;

    if (state->has_started == nullptr && task->check->role)
        state->has_started = spawn_flag_new();
    if (state->has_started != nullptr)
        *state->has_started = false;
    return state->has_started;
}

static void start(struct task *task)
{
    struct script_request request = {.user = conf_word(task->conf, &task->check->user, 0),
                                     .node = task->conf->nodes[task->setup->self].name};
    char node[NAME_TEXT];
    char check[NAME_TEXT];
    const char *const environment[] = {search_path, node, check, nullptr};
    struct spawn_plan plan = {
        .environment = environment, .secrets = ARGUMENTS_ALL, .ended = on_ended};

    if (task->lingering >= SPAWN_LINGERING_MAX) {
        task_done(
            task, IPC_OUTCOME_FAILED,
            "%d killed runs have not exited; they may be stuck on an unresponsive file system",
            SPAWN_LINGERING_MAX);
        return;
    }
    (void)conf_arguments(task->conf, &task->check->target, request.arguments);
    plan.has_started = watch_start(task);
    delegate_prepare(&request, &plan);
    (void)snprintf(node, sizeof(node), "VIPGOSSIP_NODE=%s", request.node);
    (void)snprintf(check, sizeof(check), "VIPGOSSIP_CHECK=%s", task->check->name);
    const int error = task_spawn(task, &plan);
    if (error != 0)
        task_done(task, IPC_OUTCOME_ERROR, "cannot run the command: %s", strerror(-error));
}

static void end(struct task *task)
{
    const struct exec_check *state = task->state;

    spawn_flag_free(state->has_started);
}

const struct task_kind check_exec = {.state_size = sizeof(struct exec_check),
                                     .configure = forget_search,
                                     .start = start,
                                     .stop = task_kill,
                                     .end = end};
