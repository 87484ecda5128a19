// SPDX-License-Identifier: MIT
/* The keeper's side. */
#include "conns/connections.h"

#include "legacy.h"
#include "parking.h"
#include "process.h"

#include "ipc/checker.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/pidfd.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

static void collect(struct connections *connections)
{
    siginfo_t info;

    if (connections->fd >= 0)
        (void)close(connections->fd);
    if (connections->pidfd >= 0) {
        while (waitid(P_PIDFD, (id_t)connections->pidfd, &info, WEXITED) < 0 && errno == EINTR)
            ;
        (void)close(connections->pidfd);
    }
    *connections = (struct connections){0};
}

/* What it says first. */
static int read_start(const struct connections *connections)
{
    int32_t result = 0;
    ssize_t length;

    do {
        length = recv(connections->fd, &result, sizeof(result), 0);
    } while (length < 0 && errno == EINTR);
    return length == (ssize_t)sizeof(result) ? result : -EPIPE;
}

static int start(const struct connections_begin *begin, struct connections *ret)
{
    int ends[2];

    if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) < 0)
        return -errno;
    ret->pid = fork();
    if (ret->pid == 0)
        process_main(begin, ends[1]);
    (void)close(ends[1]);
    ret->fd = ends[0];
    if (ret->pid < 0)
        return -errno;
    ret->pidfd = pidfd_open(ret->pid, 0);
    return ret->pidfd < 0 ? -errno : read_start(ret);
}

int connections_start(const struct connections_begin *begin, struct connections *ret)
{
    int result;

    *ret = (struct connections){.pidfd = -1, .fd = -1};
    result = start(begin, ret);
    if (result < 0)
        collect(ret);
    return result;
}

int connections_configure(const struct connections *connections, const struct conf *conf,
                          unsigned self)
{
    struct process_setup *setup = calloc(1, sizeof(*setup));
    int result;

    if (setup == NULL)
        return -ENOMEM;
    setup->self = self;
    setup->conf = *conf;
    memset(setup->conf.words, 0, sizeof(setup->conf.words)); /* of checks and hook */
    result = ipc_packet_send(connections->fd, setup, sizeof(*setup));
    free(setup);
    return result;
}

void connections_stop(struct connections *connections, int patience_ms)
{
    struct pollfd end = {.fd = connections->pidfd, .events = POLLIN};

    if (connections->pid == 0)
        return;
    (void)close(connections->fd); /* it ends when it has read everything */
    connections->fd = -1;
    if (poll(&end, 1, patience_ms) != 1)
        (void)pidfd_send_signal(connections->pidfd, SIGKILL, NULL, 0);
    collect(connections);
}

int connections_clean_up(void)
{
    struct channels kernel;
    int result = channels_open(&kernel);

    if (result == 0) {
        legacy_remove(&kernel, NULL);
        result = parking_sweep(&kernel, true);
    }
    /* What a second sweep still finds could not be removed. */
    if (result == 0)
        result = parking_sweep(&kernel, false);
    channels_close(&kernel);
    return result > 0 ? -EPERM : result;
}
