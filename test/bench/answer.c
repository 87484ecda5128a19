// SPDX-License-Identifier: MIT
/*
 * vg-answer NAME PORT...: a service for containers. Listens on each port, with TCP and UDP over
 * both families, and replies to every request with "NAME HOSTNAME CLIENT_ADDRESS PORT". Exits at
 * SIGTERM, or a second after it if the variable LINGER is set. With ON_TERM=ignore it goes on as
 * before, and with ON_TERM=close it serves only its open connections, as nginx does.
 */
#include <arpa/inet.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define SOCKETS_MAX 512
#define LINE_BYTES  256

struct server {
    const char *name;
    char hostname[LINE_BYTES / 2];
    struct pollfd sockets[SOCKETS_MAX]; /* TCP and UDP of each port in turn, then connections */
    nfds_t listeners;
    nfds_t count;
};

static volatile sig_atomic_t is_closing;

static void leave(int)
{
    _exit(0);
}

static void linger(int)
{
    (void)alarm(1);
}

static void begin_closing(int)
{
    is_closing = 1;
}

static sighandler_t choose_handler(void)
{
    const char *action = getenv("ON_TERM");

    if (action != nullptr) {
        return strcmp(action, "close") == 0 ? begin_closing : SIG_IGN;
    }
    return getenv("LINGER") != nullptr ? linger : leave;
}

static void close_ports(struct server *server)
{
    for (nfds_t i = 0; i < server->listeners; i++) {
        (void)close(server->sockets[i].fd);
        server->sockets[i].fd = -1;
    }
    is_closing = 0;
}

static void add(struct server *server, int fd)
{
    if (server->count == SOCKETS_MAX) {
        (void)close(fd);
        return;
    }
    server->sockets[server->count++] = (struct pollfd){.fd = fd, .events = POLLIN};
}

static int open_port(int type, const char *port)
{
    const struct sockaddr_in6 any = {.sin6_family = AF_INET6,
                                     .sin6_port = htons((uint16_t)strtoul(port, nullptr, 10))};
    const int fd = socket(AF_INET6, type | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);

    if (fd < 0 || bind(fd, (const struct sockaddr *)&any, sizeof any) < 0 ||
        (type == SOCK_STREAM && listen(fd, SOCKETS_MAX) < 0)) {
        perror("vg-answer: socket");
        _exit(1);
    }
    return fd;
}

/* Replies to one request. Returns false if there was none. */
static bool reply(const struct server *server, int fd)
{
    char line[LINE_BYTES];
    char client[INET6_ADDRSTRLEN] = "";
    struct sockaddr_in6 peer = {};
    struct sockaddr_in6 own = {};
    socklen_t size = sizeof peer;

    if (recvfrom(fd, line, sizeof line, 0, (struct sockaddr *)&peer, &size) <= 0) {
        return false;
    }
    size = sizeof peer;
    (void)getpeername(fd, (struct sockaddr *)&peer, &size); /* recvfrom() omits it for TCP */
    (void)getsockname(fd, (struct sockaddr *)&own, &size);
    (void)inet_ntop(AF_INET6, &peer.sin6_addr, client, sizeof client);
    (void)snprintf(line, sizeof line, "%.32s %s %s %u\n", server->name, server->hostname, client,
                   ntohs(own.sin6_port));
    (void)sendto(fd, line, strlen(line), MSG_NOSIGNAL, (const struct sockaddr *)&peer, sizeof peer);
    return true;
}

static void serve(struct server *server)
{
    for (nfds_t i = server->count; i-- > 0;) {
        const int fd = server->sockets[i].fd;

        if (server->sockets[i].revents == 0) {
            continue;
        }
        if (i < server->listeners && i % 2 == 0) {
            const int connection = accept4(fd, nullptr, nullptr, SOCK_CLOEXEC);

            if (connection >= 0) {
                add(server, connection);
            }
        } else if (!reply(server, fd) && i >= server->listeners) {
            (void)close(fd);
            server->sockets[i] = server->sockets[--server->count];
        }
    }
}

int main(int argc, char **argv)
{
    static struct server server;

    if (argc < 3) {
        (void)fprintf(stderr, "usage: vg-answer NAME PORT...\n");
        return 2;
    }
    (void)signal(SIGALRM, leave);
    (void)signal(SIGTERM, choose_handler());
    server.name = argv[1];
    (void)gethostname(server.hostname, sizeof server.hostname - 1);
    for (int i = 2; i < argc; i++) {
        add(&server, open_port(SOCK_STREAM, argv[i]));
        add(&server, open_port(SOCK_DGRAM, argv[i]));
    }
    server.listeners = server.count;
    for (;;) {
        if (poll(server.sockets, server.count, -1) > 0) {
            serve(&server);
        }
        if (is_closing != 0) {
            close_ports(&server);
        }
    }
}
