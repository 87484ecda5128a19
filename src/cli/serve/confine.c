// SPDX-License-Identifier: MIT
/*
 * What somebody who has broken into the server could still do: answer its guests, and talk to Unix
 * sockets that its user may talk to. The control socket is one of these.
 */
#include "confine.h"

#include "launch/privilege.h"
#include "log/log.h"
#include "sandbox/sandbox.h"

#include <errno.h>
#include <netinet/in.h>
#include <seccomp.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#define NICE 10

static const struct sandbox_call calls[] = {
    /* the daemon */
    {SCMP_SYS(socket),
     {{0, SANDBOX_WHOLE, AF_UNIX}, {1, SANDBOX_SOCKET_TYPE, SOCK_STREAM}, {2, SANDBOX_WHOLE, 0}}},
    {SCMP_SYS(connect), {{2, SANDBOX_WHOLE, sizeof(struct sockaddr_un)}}},
    /* the guests */
    {SCMP_SYS(accept), {{0}}},
    {SCMP_SYS(accept4), {{0}}},
    {SCMP_SYS(getsockname), {{0}}},
    {SCMP_SYS(getsockopt), {{0}}},
    {SCMP_SYS(setsockopt), {{0}}},
    {SCMP_SYS(shutdown), {{0}}},
    {SCMP_SYS(recv), {{0}}},
    {SCMP_SYS(recvfrom), {{0}}},
    {SCMP_SYS(recvmsg), {{0}}},
    {SCMP_SYS(send), {{0}}},
    {SCMP_SYS(sendto), {{0}}},
    {SCMP_SYS(sendmsg), {{0}}},
    /* the loop, and that of libmicrohttpd */
    {SCMP_SYS(epoll_ctl), {{0}}},
    {SCMP_SYS(epoll_wait), {{0}}},
    {SCMP_SYS(epoll_pwait), {{0}}},
    {SCMP_SYS(epoll_pwait2), {{0}}},
    {SCMP_SYS(ioctl), {{1, SANDBOX_WHOLE, FIONBIO}}},
    {SCMP_SYS(ioctl), {{1, SANDBOX_WHOLE, FIOCLEX}}},
    {SCMP_SYS(ioctl), {{1, SANDBOX_WHOLE, FIONREAD}}},
};

/* access() asks for the real user. A socket that is not there yet is no reason against it. */
static bool may_ask(const struct privilege_user *user, const char *socket)
{
    bool may = false;

    if (setresgid(user->gid, (gid_t)-1, (gid_t)-1) == 0 &&
        setresuid(user->uid, (uid_t)-1, (uid_t)-1) == 0)
        may = access(socket, R_OK | W_OK) == 0 || errno == ENOENT;
    if (setresuid(geteuid(), (uid_t)-1, (uid_t)-1) != 0 ||
        setresgid(getegid(), (gid_t)-1, (gid_t)-1) != 0)
        return false;
    return may;
}

int confine_user(const char *socket)
{
    struct privilege_user user = privilege_find_user();

    (void)!nice(NICE);
    user.change = user.change && may_ask(&user, socket);
    return privilege_drop_engine(&user);
}

int confine_server(void)
{
    const struct sandbox_list list = {calls, sizeof(calls) / sizeof(calls[0])};
    int result;

    sandbox_hide();
    sandbox_shut_files(NULL, "server");
    result = sandbox_filter_calls(&list);
    return result == -ENOSYS ? 0 : result;
}
