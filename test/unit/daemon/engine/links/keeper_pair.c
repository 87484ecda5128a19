// SPDX-License-Identifier: MIT
#include "keeper_pair.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

static void on_message(void *arg, const struct ipc_message *message)
{
    struct pair *pair = arg;

    pair->messages++;
    pair->last = *message;
}

static void on_gone(void *arg, const char *why)
{
    struct pair *pair = arg;

    assert_non_null(why);
    pair->losses++;
}

static void on_will(void *arg, uint8_t node, struct ipc_will *ret)
{
    struct pair *pair = arg;

    pair->wills++;
    ret->length = 1;
    ret->bytes[0] = node;
}

void open_pair(struct pair *pair)
{
    const struct keeper_link_handlers handlers = {
        .message = on_message, .gone = on_gone, .will = on_will, .arg = pair};
    int fds[2];

    memset(pair, 0, sizeof *pair);
    assert_int_equal(socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_NONBLOCK, 0, fds), 0);
    pair->engine = fds[0];
    pair->keeper = fds[1];
    assert_int_equal(uv_loop_init(&pair->loop), 0);
    pair->link.due_fd = -1;
    pair->link.vip_count = VIPS;
    pair->link.address_count = ADDRESSES;
    assert_int_equal(keeper_link_open(&pair->link, &pair->loop, pair->engine, &handlers), 0);
}

void close_pair(struct pair *pair)
{
    channel_close(&pair->link.channel);
    (void)uv_run(&pair->loop, UV_RUN_NOWAIT);
    assert_int_equal(uv_loop_close(&pair->loop), 0);
    (void)close(pair->engine);
    (void)close(pair->link.due_fd);
    (void)close(pair->keeper);
}

struct ipc_message read_message(struct pair *pair)
{
    struct ipc_message message;
    long length = ipc_receive_raw(pair->keeper, &message, sizeof(message));

    assert_int_equal(length, sizeof message);
    assert_true(ipc_valid_from_engine(&message, (size_t)length, VIPS));
    return message;
}
