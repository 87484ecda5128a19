// SPDX-License-Identifier: MIT
/* vipgossip-webhook is started by vipgossipd, with the descriptors listed in ipc/webhook.h. */
#include "ipc/webhook.h"
#include "log/log.h"
#include "sandbox/sandbox.h"
#include "webhook/webhook.h"

#include <fcntl.h>
#include <signal.h>
#include <sys/prctl.h>

#define EXIT_USAGE 2

int main(void)
{
    log_open("vipgossip-webhook", LOG_LEVEL_INFO);
    (void)prctl(PR_SET_NAME, "vipgossip-webhook"); /* execveat() does not set this name */
    if (fcntl(IPC_WEBHOOK_FD_CONF, F_GET_SEALS) < 0) {
        log_error("vipgossip-webhook is an internal program; run vipgossipd instead");
        return EXIT_USAGE;
    }
    sandbox_forbid_dumps();
    (void)signal(SIGPIPE, SIG_IGN);
    return webhook_run();
}
