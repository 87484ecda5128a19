// SPDX-License-Identifier: MIT
#include "base/delegate.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

static int print_failure(const char *why)
{
    static const char who[] = "vipgossip-scripts: ";

    (void)!write(STDERR_FILENO, who, strlen(who));
    (void)!write(STDERR_FILENO, why, strlen(why));
    return SCRIPT_NOT_RUN;
}

/* Acts as a local proxy for a program that vipgossip-scripts runs: it exits with the program's
 * code, and killing it kills the program. As a fork of the checker, it may call only
 * async-signal-safe functions. */
static int run_as_proxy(const void *arg)
{
    static const struct sockaddr_un address = {.sun_family = AF_UNIX, .sun_path = SCRIPT_SOCKET};
    const struct spawn_plan *plan = arg;
    char bytes[SCRIPT_REQUEST_BYTES];
    const size_t length = script_encode(plan->request, bytes);
    const int fd = socket(AF_UNIX, SOCK_SEQPACKET, 0);
    struct script_reply reply = {.code = SCRIPT_NOT_RUN};

    if (fd < 0 || connect(fd, (const struct sockaddr *)&address, sizeof(address)) < 0 ||
        send(fd, bytes, length, MSG_NOSIGNAL) < 0)
        return print_failure(strerrordesc_np(errno));
    spawn_note_start(plan, true); /* a script that times out gets no reply */
    (void)!recv(fd, &reply, sizeof(reply), 0);
    spawn_note_start(plan, reply.has_started != 0);
    if (reply.has_started == 0 && reply.code != 0)
        (void)print_failure("the program was not run; " DELEGATE_SEE_LOG);
    return reply.code;
}

bool delegate_is_enabled(void)
{
    return access(SCRIPT_SOCKET, F_OK) == 0;
}

void delegate_prepare(const struct script_request *request, struct spawn_plan *plan)
{
    plan->arguments = request->arguments;
    if (request->user[0] != '\0' && delegate_is_enabled()) {
        plan->work = run_as_proxy;
        plan->work_arg = plan;
        plan->request = request;
    }
}
