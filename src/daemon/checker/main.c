// SPDX-License-Identifier: MIT
/* vipgossip-checker is started by vipgossipd, with the descriptors listed in ipc/checker.h. */
#include "checker/checker.h"
#include "log/log.h"

#include <fcntl.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/socket.h>

#define EXIT_USAGE 2

/* Checks for a SOCK_SEQPACKET socket and a sealed memfd, which only vipgossipd passes. */
static bool was_started_by_parent(void)
{
    int type = 0;
    socklen_t length = sizeof(type);

    return getsockopt(IPC_CHECKER_FD_ENGINE, SOL_SOCKET, SO_TYPE, &type, &length) == 0 &&
           type == SOCK_SEQPACKET && fcntl(IPC_CHECKER_FD_CONF, F_GET_SEALS) >= 0;
}

int main(void)
{
    const struct checker_descriptors descriptors = {
        IPC_CHECKER_FD_ENGINE,  IPC_CHECKER_FD_CONF,  IPC_CHECKER_FD_PARENT, IPC_CHECKER_FD_KEEPER,
        IPC_CHECKER_FD_GATEWAY, IPC_CHECKER_FD_ALIVE, IPC_CHECKER_FD_CONNS};

    log_open("vipgossip-checker", LOG_LEVEL_INFO);
    (void)prctl(PR_SET_NAME, "vipgossip-checker"); /* execveat() does not set this name */
    if (!was_started_by_parent()) {
        log_error("vipgossip-checker is an internal program; run vipgossipd instead");
        return EXIT_USAGE;
    }
    (void)signal(SIGPIPE, SIG_IGN);
    for (int fd = IPC_CHECKER_FD_ENGINE; fd <= IPC_CHECKER_FD_CONNS; fd++)
        (void)fcntl(fd, F_SETFD, FD_CLOEXEC);
    return checker_run(&descriptors);
}
