// SPDX-License-Identifier: MIT
/*
 * channel: typed messages between the daemon's processes, over SOCK_SEQPACKET socketpairs.
 *
 * A message is one datagram holding a struct without pointers, whose first field is a uint16_t
 * type. The table in messages.c gives each type its direction, its exact length and a validator,
 * and a receiver sees only messages that match it. All processes come from the same build, so the
 * layout may change between releases. Only ipc_await() blocks.
 *
 * To add a message, declare its type and struct in the header of its link, and add a table row.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>
#include <sys/uio.h>

/* The first message type of each header. The types in ipc/ipc.h begin at 1. */
enum {
    IPC_TYPES_PARENT = 64,
    IPC_TYPES_CONNS = 96,
    IPC_TYPES_CHECKER = 104,
    IPC_TYPES_STATE = 120,
    IPC_TYPES_POOL = 136,
    IPC_TYPES_PORTS = 144,
    IPC_TYPES_WEBHOOK = 152,
};

enum ipc_direction {
    IPC_ENGINE_TO_KEEPER = 1U << 0,
    IPC_KEEPER_TO_ENGINE = 1U << 1,
    IPC_ENGINE_TO_CONNS = 1U << 2,
    IPC_CONNS_TO_ENGINE = 1U << 3,
    IPC_ENGINE_TO_CHECKER = 1U << 4,
    IPC_CHECKER_TO_ENGINE = 1U << 5,
    IPC_ENGINE_TO_STATE = 1U << 6,
    IPC_STATE_TO_ENGINE = 1U << 7,
    IPC_KEEPER_TO_CHECKER = 1U << 8,
    IPC_CHECKER_TO_KEEPER = 1U << 9,
    IPC_PARENT_TO_ENGINE = 1U << 10,
    IPC_ENGINE_TO_PARENT = 1U << 11,
    IPC_PARENT_TO_KEEPER = 1U << 12,
    IPC_KEEPER_TO_PARENT = 1U << 13,
    IPC_PARENT_TO_CHECKER = 1U << 14,
    IPC_PARENT_TO_HELPER = 1U << 15, /* to the conns, gateway or webhook process */
    IPC_AT_STARTUP = 1U << 16,       /* once, between the parent and a new child */
    IPC_EVENTS = 1U << 17,           /* between engine and state process, both ways */
    IPC_GATEWAY = 1U << 18,          /* between checker and gateway process, both ways */
    IPC_CHECKER_TO_CONNS = 1U << 19,
    IPC_CONNS_TO_CHECKER = 1U << 20,
    IPC_ENGINE_TO_WEBHOOK = 1U << 21,
    IPC_WEBHOOK_TO_ENGINE = 1U << 22,
};

/* Returns the length of a message that this process has built, or 0 if its type is unknown. */
size_t ipc_length(const void *message);

/* Checks the type, direction, length and fields of a received message. Limits that depend on the
 * configuration are left to the receiver. `message` must be aligned for its struct. */
bool ipc_is_valid(enum ipc_direction direction, const void *message, size_t length);

/* Sends a message. Returns 0, -EAGAIN if the socket is full, -EPIPE if the peer is gone, or another
 * -errno. */
[[nodiscard]] int ipc_send(int fd, const void *message);

/* Receives and validates a message. Returns its type, -EAGAIN if there is none, -EPIPE if the peer
 * is gone, -EBADMSG if the message is invalid or exceeds `size`, or another -errno. */
[[nodiscard]] int ipc_receive(int fd, enum ipc_direction direction, void *ret, size_t size);

/* Receives a datagram without validating it. Returns its real length, which may exceed `size`, 0 at
 * end of file, or -errno. */
long ipc_receive_raw(int fd, void *ret, size_t size);

/* Blocks until `fd` has a message, or its peer is gone. */
void ipc_await(int fd);

/* Keys or a descriptor that the parent sends along with a message. */
struct ipc_attachment {
    /* Keys follow the message in the same datagram, so they pass straight from one locked buffer to
     * another. A message has keys if and only if it fills the receiver's buffer. */
    struct iovec keys;
    int *fd; /* nullptr: pass no descriptor. Receives a close-on-exec descriptor, or -1 */
};

/* Like ipc_send() and ipc_receive(), with an attachment. */
[[nodiscard]] int ipc_send_with(int fd, const void *message, struct ipc_attachment attachment);
[[nodiscard]] int ipc_receive_with(int fd, enum ipc_direction direction, struct iovec ret,
                                   struct ipc_attachment attachment);
