// SPDX-License-Identifier: MIT
/*
 * The process check passes if a process of the given name, or the one in a pidfile, is running and
 * is not a zombie. The name is matched against the base name of argv[0], and against the process
 * name, which the kernel truncates to 15 bytes.
 *
 * The lookup runs in a child, because reading a disk or the /proc entry of a hung process may
 * block. The child is forked from a threaded program, so it calls only async-signal-safe functions.
 */
#include "checks/task.h"

#include "host/proc.h"
#include "text/textfile.h"

#include <inttypes.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define COMM_MAX      15
#define PID_TEXT_MAX  24
#define PATH_TEXT_MAX 64

enum presence {
    RUNNING = 0, /* the child's exit codes */
    NOT_RUNNING = 1,
};

/* Prints the concatenated words, and returns `presence`. */
static enum presence print_result(enum presence presence, const char *const words[])
{
    for (size_t i = 0; words[i] != nullptr; i++)
        (void)!write(STDOUT_FILENO, words[i], strlen(words[i]));
    return presence;
}

#define RESULT(presence, ...) print_result(presence, (const char *const[]){__VA_ARGS__, nullptr})

/* Reads /proc/PID/NAME. Returns false if the process is gone or hidden. */
static bool read_proc(const char *pid, const char *name, char *ret, size_t size)
{
    char path[PATH_TEXT_MAX];

    if (strlen(pid) + strlen(name) + sizeof("/proc//") > sizeof(path))
        return false;
    (void)stpcpy(stpcpy(stpcpy(stpcpy(path, "/proc/"), pid), "/"), name);
    return textfile_read(path, 0, ret, size) > 0;
}

/* Parses /proc/PID/stat, "PID (NAME) STATE ...", where NAME may contain any character. */
static bool is_running(const char *pid, char name[static COMM_MAX + 1])
{
    char stat[512];
    const char *begin, *end;

    if (!read_proc(pid, "stat", stat, sizeof(stat)))
        return false;
    begin = strchr(stat, '(');
    end = strrchr(stat, ')');
    if (begin == nullptr || end == nullptr || end < begin || end[1] == '\0')
        return false;
    size_t length = (size_t)(end - begin - 1);
    length = length < COMM_MAX ? length : COMM_MAX;
    memcpy(name, begin + 1, length);
    name[length] = '\0';
    return end[2] != 'Z' && end[2] != 'X';
}

static bool has_name(const char *pid, const char *comm, const char *wanted)
{
    char command[4096];

    if (strlen(wanted) <= COMM_MAX && strcmp(comm, wanted) == 0)
        return true;
    if (!read_proc(pid, "cmdline", command, sizeof(command)))
        return false;
    const char *slash = strrchr(command, '/');
    return strcmp(slash != nullptr ? slash + 1 : command, wanted) == 0;
}

struct search {
    const char *wanted;
    enum presence presence;
};

static bool visit_process(void *arg, const char *pid)
{
    struct search *search = arg;
    char comm[COMM_MAX + 1];

    if (is_running(pid, comm) && has_name(pid, comm, search->wanted))
        search->presence = RESULT(RUNNING, search->wanted, " is running as process ", pid);
    return search->presence != RUNNING;
}

static enum presence find_by_name(const char *wanted)
{
    struct search search = {wanted, NOT_RUNNING};
    const int result = proc_walk("/proc", visit_process, &search);

    if (result < 0)
        return RESULT(NOT_RUNNING, "/proc: ", strerrordesc_np(-result));
    return search.presence == RUNNING ? RUNNING : RESULT(NOT_RUNNING, "no process named ", wanted);
}

/* Truncates `text` after its leading number and returns the digits, or "" if the number is missing
 * or 0. */
static const char *cut_leading_number(char *text)
{
    char *begin = text + strspn(text, " \t\n0");

    begin[strspn(begin, "0123456789")] = '\0';
    return begin;
}

static enum presence find_by_pidfile(const char *path)
{
    char text[PID_TEXT_MAX];
    char comm[COMM_MAX + 1];
    struct stat status;

    if (stat(path, &status) == 0 && !S_ISREG(status.st_mode))
        return RESULT(NOT_RUNNING, path, " is not a regular file");
    const ssize_t length = textfile_read(path, 0, text, sizeof(text));
    if (length < 0)
        return RESULT(NOT_RUNNING, path, ": ", strerrordesc_np((int)-length));
    const char *pid = cut_leading_number(text);
    if (pid[0] == '\0')
        return RESULT(NOT_RUNNING, path, " contains no process ID");
    if (is_running(pid, comm))
        return RESULT(RUNNING, "process ", pid, ", ", comm);
    return RESULT(NOT_RUNNING, "process ", pid, " from ", path, " is not running");
}

/* Runs in the child. */
static int find_process(const void *arg)
{
    const char *target = arg;

    return (int)(target[0] == '/' ? find_by_pidfile(target) : find_by_name(target));
}

static void on_ended(void *arg, enum spawn_end end, int number, const char *line)
{
    struct task *task = arg;

    if (end == SPAWN_EXITED && (number == RUNNING || number == NOT_RUNNING))
        task_done(task, number == RUNNING ? IPC_OUTCOME_OK : IPC_OUTCOME_FAILED, "%s", line);
    else
        task_done(task, IPC_OUTCOME_FAILED, "the process lookup failed with %s %d",
                  end == SPAWN_EXITED ? "exit code" : "signal", number);
}

static void start(struct task *task)
{
    const char *target = task_target(task);
    struct spawn_plan plan = {.work = find_process, .work_arg = target, .ended = on_ended};

    if (task->lingering >= SPAWN_LINGERING_MAX) {
        task_done(task, IPC_OUTCOME_FAILED,
                  "%s: %d killed lookups have not exited; a disk may be unresponsive", target,
                  SPAWN_LINGERING_MAX);
        return;
    }
    task_set_timeout_result(task, IPC_OUTCOME_FAILED, "%s: lookup timed out after %" PRIu64 " ms%s",
                            target, task_timeout_ms(task),
                            target[0] == '/' ? "; the disk may be unresponsive" : "");
    const int error = task_spawn(task, &plan);
    if (error != 0)
        task_done(task, IPC_OUTCOME_FAILED, "cannot start the process lookup: %s",
                  strerror(-error));
}

const struct task_kind check_process = {.start = start, .stop = task_kill};
