// SPDX-License-Identifier: MIT
#include "newest.h"

#include "ipc/control.h"
#include "shared/client.h"

size_t newest_skip(const struct invocation *invocation)
{
    size_t count = 0;
    struct client_error error;
    struct client client;
    json_t *event;

    if (client_open(invocation->socket, CONTROL_EVENTS, false, &client, &error) == 0) {
        while (client_next(&client, &event, &error) == 1) {
            count++;
            json_decref(event);
        }
        client_close(&client);
    }
    return count > NEWEST_COUNT ? count - NEWEST_COUNT : 0;
}
