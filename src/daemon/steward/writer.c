// SPDX-License-Identifier: MIT
#include "steward/writer.h"

#include "ipc/checker.h"
#include "launch/launch.h"

#include <errno.h>
#include <signal.h>
#include <sys/pidfd.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

/* In the child: while it hangs it must not keep other descriptors open, or keeper and supervisor
 * would not see the end of the steward. */
static _Noreturn void write_order(const struct writer *writer, const struct writer_order *order)
{
    for (int fd = LAUNCH_FD_FIRST; fd < LAUNCH_FDS_OPEN_MAX; fd++)
        if (fd != writer->directory)
            (void)close(fd);
    _exit(-drain_write(writer->directory, order->text, order->length)); /* an errno fits in it */
}

static void answer(struct writer *writer, int error)
{
    const struct writer_answer answer = {.sequence = writer->sequence, .error = error};

    if (writer->fd >= 0)
        (void)send(writer->fd, &answer, sizeof(answer), MSG_NOSIGNAL | MSG_DONTWAIT);
}

static void begin(struct writer *writer)
{
    const pid_t steward = getpid();
    struct writer_order order;

    if (ipc_packet_receive(writer->fd, &order, sizeof(order)) != (long)sizeof(order) ||
        order.length > DRAIN_TEXT_MAX) {
        (void)close(writer->fd);
        writer->fd = -1;
        return;
    }
    writer->sequence = order.sequence;
    writer->pid = fork();
    if (writer->pid == 0) {
        if (launch_die_with(steward) < 0)
            _exit(EIO);
        write_order(writer, &order);
    }
    writer->pidfd = writer->pid < 0 ? -1 : pidfd_open(writer->pid, 0);
    if (writer->pidfd >= 0)
        return;
    answer(writer, -errno);
    if (writer->pid > 0) {
        (void)kill(writer->pid, SIGKILL);
        (void)waitpid(writer->pid, NULL, WNOHANG);
    }
    writer->pid = 0;
}

static void finish(struct writer *writer)
{
    siginfo_t info = {0};

    if (waitid(P_PIDFD, (id_t)writer->pidfd, &info, WEXITED | WNOHANG) < 0 || info.si_pid == 0)
        return;
    (void)close(writer->pidfd);
    writer->pid = 0;
    answer(writer, info.si_code == CLD_EXITED ? -info.si_status : -EIO);
}

struct pollfd writer_source(const struct writer *writer)
{
    return (struct pollfd){.fd = writer->pid != 0 ? writer->pidfd : writer->fd, .events = POLLIN};
}

void writer_serve(struct writer *writer)
{
    if (writer->pid != 0)
        finish(writer);
    else if (writer->fd >= 0)
        begin(writer);
}

void writer_stop(struct writer *writer, int patience_ms)
{
    struct pollfd ended = {.fd = writer->pidfd, .events = POLLIN};

    if (writer->pid == 0)
        return;
    /* A process that hangs in a disk ends when the disk goes on. */
    if (poll(&ended, 1, patience_ms) != 1)
        (void)pidfd_send_signal(writer->pidfd, SIGKILL, NULL, 0);
    finish(writer);
}
