// SPDX-License-Identifier: MIT
/*
 * channel: a netlink socket. The kernel has answered when send() returns, so nothing is waited for;
 * a dump goes on with each piece that is read.
 */
#ifndef CONNECTIONS_CHANNEL_H
#define CONNECTIONS_CHANNEL_H

#include <libmnl/libmnl.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* A message of a batch has room for so much. */
#define BATCH_MESSAGE_MAX ((size_t)64 * 1024)

struct channel {
    int fd;
    int bus;
    uint32_t sequence;
};

/* Messages that the kernel carries out one after the other; those of nftables all or none. */
struct batch {
    char *bytes;
    size_t size;
    size_t length;
    uint32_t first; /* sequence */
    uint32_t next;
    struct nlmsghdr *last;
};

/* What every request to the kernel goes through. */
struct channels {
    struct channel netfilter;
    struct channel route;
    struct channel diag;
    struct batch batch;
};

/* Opens all of them. 0 or -errno; channels_close() is due in both cases. */
int channels_open(struct channels *channels);
void channels_close(struct channels *channels);

/* Room for a request, which begins with a header of `length` bytes after that of netlink. */
struct nlmsghdr *channel_request(char buffer[static 256], int type, int flags, const void *header,
                                 size_t length);

/* Sends the request and calls `visit` for each answer. 0 or -errno. */
int channel_ask(struct channel *channel, struct nlmsghdr *request, mnl_cb_t visit, void *arg);

/* Sends a request that has no answer but its result. 0 or -errno. */
int channel_order(struct channel *channel, struct nlmsghdr *request);

/* Attributes by their type; NULL: there is none. */
#define CHANNEL_ATTRIBUTES 32
struct channel_nest {
    const struct nlattr *items[CHANNEL_ATTRIBUTES];
};
/* Those of a message with a header of so many bytes, and those within another one, or none. */
struct channel_nest channel_attributes(const struct nlmsghdr *message, size_t header);
struct channel_nest channel_open_nest(const struct nlattr *outer);

void batch_begin(struct batch *batch, const struct channel *channel);
/* The next message of the batch; `header` as above. The one before it is complete. */
struct nlmsghdr *batch_add(struct batch *batch, int type, int flags, const void *header,
                           size_t length);
/* 0, or the first error that the kernel found, as -errno. */
int batch_run(struct batch *batch, struct channel *channel);
/* The same for nftables, of which the kernel keeps nothing: it takes back what has no end. */
int batch_try(struct batch *batch, struct channel *channel);

#endif
