// SPDX-License-Identifier: MIT
#include "delegate.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

static int fail(const char *why)
{
    static const char who[] = "vipgossip-scripts: ";

    (void)!write(STDERR_FILENO, who, strlen(who));
    (void)!write(STDERR_FILENO, why, strlen(why));
    return SCRIPT_NOT_RUN;
}

/* Runs in a fork of a program with threads, so it calls only async-signal-safe functions. */
static int stand_in(const void *request)
{
    static const struct sockaddr_un address = {.sun_family = AF_UNIX, .sun_path = SCRIPT_SOCKET};
    char bytes[SCRIPT_REQUEST_BYTES];
    const size_t length = script_encode(request, bytes);
    const int fd = socket(AF_UNIX, SOCK_SEQPACKET, 0);
    uint8_t code;

    if (fd < 0 || connect(fd, (const struct sockaddr *)&address, sizeof(address)) < 0 ||
        send(fd, bytes, length, MSG_NOSIGNAL) < 0)
        return fail(strerrordesc_np(errno));
    if (recv(fd, &code, sizeof(code), 0) != sizeof(code) || code == SCRIPT_NOT_RUN)
        return fail("the program was not run; see 'journalctl -u vipgossip-scripts'");
    return code;
}

bool delegate_is_enabled(void)
{
    return access(SCRIPT_SOCKET, F_OK) == 0;
}

void delegate_plan(const struct script_request *request, struct spawn_plan *plan)
{
    plan->arguments = request->arguments;
    if (request->user[0] != '\0' && delegate_is_enabled()) {
        plan->work = stand_in;
        plan->work_arg = request;
    }
}
