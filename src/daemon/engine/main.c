// SPDX-License-Identifier: MIT
/* vipgossip-engine: started by vipgossipd, with the descriptors listed in ipc/ipc.h. It inherits
 * SIGINT, SIGTERM, SIGHUP and SIGPIPE as ignored, so that only the parent stops it. */
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "engine/engine.h"
#include "ipc/ipc.h"
#include "log/log.h"
#include "sandbox/sandbox.h"

#define EXIT_USAGE 2

/* Checks for the descriptors that only the parent passes: a SOCK_SEQPACKET socket, a listening
 * socket and a sealed file. */
static bool was_started_by_parent(void)
{
    int type = 0;
    int listening = 0;
    socklen_t length = sizeof type;

    if (getsockopt(IPC_FD_KEEPER, SOL_SOCKET, SO_TYPE, &type, &length) != 0 ||
        type != SOCK_SEQPACKET)
        return false;
    length = sizeof listening;
    if (getsockopt(IPC_FD_CONTROL, SOL_SOCKET, SO_ACCEPTCONN, &listening, &length) != 0 ||
        listening == 0)
        return false;
    return fcntl(IPC_FD_CONF, F_GET_SEALS) >= 0;
}

static struct ipc_setup *read_setup(void)
{
    struct ipc_setup *setup = calloc(1, sizeof *setup);

    if (setup == nullptr) {
        log_error("out of memory");
        return nullptr;
    }
    const int error = ipc_setup_read(IPC_FD_CONF, setup);
    (void)close(IPC_FD_CONF);
    if (error != 0) {
        log_error("the engine cannot read its configuration: %s; make sure that vipgossipd and "
                  "vipgossip-engine are the same version",
                  strerrordesc_np(-error));
        free(setup);
        return nullptr;
    }
    return setup;
}

int main(void)
{
    struct engine_descriptors descriptors = {IPC_FD_KEEPER,
                                             IPC_FD_CONTROL,
                                             IPC_FD_DEADLINE,
                                             IPC_FD_ALIVE,
                                             -1,
                                             -1,
                                             -1,
                                             -1,
                                             -1,
                                             -1,
                                             -1,
                                             -1,
                                             -1};

    log_open("vipgossip-engine", LOG_LEVEL_INFO);
    log_open_journal(LOG_JOURNAL_SOCKET);
    if (!was_started_by_parent()) {
        log_error("vipgossip-engine is an internal program; run vipgossipd instead");
        return EXIT_USAGE;
    }
    sandbox_forbid_dumps(); /* execve() has made the process dumpable again */
    struct ipc_setup *setup = read_setup();
    if (setup == nullptr)
        return 1;
    log_set_level(setup->verbose != 0 ? LOG_LEVEL_DEBUG : setup->conf.log_level);
    if (setup->waits == 0) {
        descriptors.events = IPC_FD_EVENTS;
        descriptors.connections = IPC_FD_CONNECTIONS;
        descriptors.checker = IPC_FD_CHECKER;
        descriptors.drained = IPC_FD_STATE;
        descriptors.parent = IPC_FD_PARENT;
        descriptors.own_alive = IPC_FD_OWN_ALIVE;
        descriptors.webhook = IPC_FD_WEBHOOK;
        descriptors.checker_alive = IPC_FD_CHECKER_ALIVE;
        descriptors.expiry = IPC_FD_EXPIRY;
    }
    const int exit_code = engine_run(setup, &descriptors);
    free(setup);
    return exit_code;
}
