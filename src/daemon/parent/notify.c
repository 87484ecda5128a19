// SPDX-License-Identifier: MIT
#include "notify.h"

#include "common/number.h"
#include "common/span.h"

#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

void notify_send(const char *text)
{
    const char *path = getenv("NOTIFY_SOCKET");
    struct sockaddr_un to = {.sun_family = AF_UNIX};

    if (path == nullptr || (path[0] != '/' && path[0] != '@'))
        return;
    const size_t length = strlen(path);
    if (length > sizeof(to.sun_path))
        return;
    memcpy(to.sun_path, path, length);
    if (path[0] == '@')
        to.sun_path[0] = '\0'; /* an abstract name, which is not NUL-terminated */
    const int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    if (fd < 0)
        return;
    (void)sendto(fd, text, strlen(text), MSG_NOSIGNAL | MSG_DONTWAIT, (struct sockaddr *)&to,
                 (socklen_t)(offsetof(struct sockaddr_un, sun_path) + length));
    (void)close(fd);
}

/* Returns the variable's value, or 0 unless it is a valid number. */
static uint64_t environment_number(const char *name)
{
    const char *text = getenv(name);
    uint64_t number;

    return text != nullptr && number_parse(text, UINT64_MAX / NS_PER_US, &number) ? number : 0;
}

uint64_t notify_watchdog_ns(void)
{
    const uint64_t pid = environment_number("WATCHDOG_PID");

    if (getenv("WATCHDOG_PID") != nullptr && pid != (uint64_t)getpid())
        return 0; /* the variables were inherited from another service */
    return environment_number("WATCHDOG_USEC") * NS_PER_US / 2;
}
