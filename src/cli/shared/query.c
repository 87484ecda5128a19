// SPDX-License-Identifier: MIT
#include "shared/query.h"

#include "ipc/control.h"
#include "shared/client.h"

#include <string.h>
#include <time.h>

int64_t query_now_ms(void)
{
    struct timespec now;

    (void)clock_gettime(CLOCK_BOOTTIME, &now);
    return (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

void query_pause_ms(long ms)
{
    const struct timespec span = {.tv_nsec = ms * 1000000};

    (void)nanosleep(&span, NULL);
}

static int query(const char *socket, const char *request, json_t **ret, struct client_error *error)
{
    struct client client;
    int result;

    *error = (struct client_error){.text = "vipgossipd closed the connection: see its log"};
    if (client_open(socket, request, false, &client, error) != 0)
        return CLI_NO_DAEMON;
    result = client_next(&client, ret, error);
    client_close(&client);
    return result == 1 ? CLI_DONE : CLI_REFUSED;
}

int query_daemon_or(const struct invocation *invocation, const char *request, const char *fallback,
                    json_t **ret)
{
    struct client_error error;
    int code = query(invocation->socket, request, ret, &error);

    if (code == CLI_REFUSED && fallback != NULL &&
        strstr(error.text, CONTROL_NO_SUCH_REQUEST) != NULL)
        code = query(invocation->socket, fallback, ret, &error);
    if (code != CLI_DONE)
        (void)fprintf(invocation->streams.err, "vipgossip: %s\n", error.text);
    return code;
}

int query_daemon(const struct invocation *invocation, const char *request, json_t **ret)
{
    return query_daemon_or(invocation, request, NULL, ret);
}
