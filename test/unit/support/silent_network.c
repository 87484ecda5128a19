// SPDX-License-Identifier: MIT
#include "silent_network.h"
#include "namespace.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <linux/if_tun.h>
#include <net/if.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cmocka.h>

static void set_up(int fd, const char *interface)
{
    struct ifreq request = {.ifr_flags = IFF_UP};

    (void)snprintf(request.ifr_name, sizeof request.ifr_name, "%s", interface);
    assert_int_equal(ioctl(fd, SIOCSIFFLAGS, &request), 0);
}

int silent_network_open(void)
{
    struct ifreq request = {.ifr_name = "silent", .ifr_flags = IFF_TAP | IFF_NO_PI};
    struct sockaddr_in address = {.sin_family = AF_INET};
    int tap;
    int fd;

    if (!namespace_enter()) {
        return -1;
    }
    tap = open("/dev/net/tun", O_RDWR | O_CLOEXEC);
    if (tap < 0 || ioctl(tap, TUNSETIFF, &request) != 0) {
        (void)close(tap);
        return -1;
    }
    fd = socket(AF_INET, SOCK_DGRAM, 0);
    assert_int_equal(inet_pton(AF_INET, "10.9.0.1", &address.sin_addr), 1);
    memcpy(&request.ifr_addr, &address, sizeof address);
    assert_int_equal(ioctl(fd, SIOCSIFADDR, &request), 0);
    set_up(fd, "silent");
    set_up(fd, "lo");
    (void)close(fd);
    return tap;
}
