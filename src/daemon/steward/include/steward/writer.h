// SPDX-License-Identifier: MIT
/*
 * writer: the steward's part that writes the file "drained". Each order of the keeper is one text
 * for that file. A child writes it to the disk, so a disk that hangs holds up nobody else. There is
 * one child at a time, in the order of the orders; the answer is sent when it has ended.
 */
#ifndef STEWARD_WRITER_H
#define STEWARD_WRITER_H

#include "steward/drain.h"

#include <poll.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

/* Both cross a SOCK_SEQPACKET socketpair; both ends are the same program. */
struct writer_order {
    uint64_t sequence;
    uint32_t length; /* of `text`, at most DRAIN_TEXT_MAX */
    char text[DRAIN_TEXT_MAX + 2];
};

struct writer_answer {
    uint64_t sequence; /* of the order */
    int32_t error;     /* 0: it is on the disk; or -errno */
    uint32_t unused;
};

struct writer {
    int fd;        /* to the keeper; -1: it has ended */
    int directory; /* of struct drain */
    pid_t pid;     /* of the child that writes, 0: there is none */
    int pidfd;
    uint64_t sequence; /* of what it writes */
};

/* What to wait for. */
struct pollfd writer_source(const struct writer *writer);

/* Begins the next order, or answers the finished one. Does not wait. */
void writer_serve(struct writer *writer);

/* Waits at most that long for the child that writes, then kills it. */
void writer_stop(struct writer *writer, int patience_ms);

#endif
