// SPDX-License-Identifier: MIT
#include "stream.h"

#include <stdio.h>
#include <string.h>

#define BLOCK_BYTES     16384
#define EVENT_BYTES_MAX (BOARD_EVENT_BYTES + 16)
#define BEFORE          "data: "
#define AFTER           "\n\n"
/* A comment: browsers say "open" when something has come, and a connection that is gone is seen
 * when something is sent. After its end a browser comes back in a second. */
#define SIGN "retry: 1000\n:\n\n"

/* Copies as much of the guest's next line as fits. */
static void copy_event(struct guest *guest, size_t *used, char *buffer, size_t size)
{
    char text[EVENT_BYTES_MAX];
    const int length = snprintf(text, sizeof(text), BEFORE "%s" AFTER,
                                board_event(&guest->server->board, guest->event));
    const size_t rest = (size_t)length - guest->offset;
    const size_t count = rest < size - *used ? rest : size - *used;

    memcpy(buffer + *used, text + guest->offset, count);
    *used += count;
    guest->offset += count;
    if (count == rest) {
        guest->event++;
        guest->offset = 0;
    }
}

static ssize_t read_events(void *arg, uint64_t position, char *buffer, size_t size)
{
    struct guest *guest = arg;
    const struct board *board = &guest->server->board;
    const uint64_t now_ms = uv_now(guest->server->loop);
    size_t used = 0;

    (void)position;
    /* One that reads too slowly may begin anew. */
    if (guest->leaves || guest->event < board_first_event(board))
        return MHD_CONTENT_READER_END_OF_STREAM;
    if (guest->offset == 0 && now_ms - guest->sign_ms >= SIGN_OF_LIFE_MS) {
        memcpy(buffer, SIGN, strlen(SIGN));
        used = strlen(SIGN);
    }
    while (used < size && board_event(board, guest->event) != NULL)
        copy_event(guest, &used, buffer, size);
    if (used == 0)
        guest_suspend(guest);
    else
        guest->sign_ms = now_ms;
    return (ssize_t)used;
}

struct MHD_Response *stream_events(struct guest *guest)
{
    guest->follows = true;
    guest->sign_ms = uv_now(guest->server->loop) - SIGN_OF_LIFE_MS; /* the first is due */
    guest->event = board_first_event(&guest->server->board);
    return MHD_create_response_from_callback(MHD_SIZE_UNKNOWN, BLOCK_BYTES, read_events, guest,
                                             NULL);
}
