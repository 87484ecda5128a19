// SPDX-License-Identifier: MIT
/*
 * netlink: requests to the kernel and its replies, for every process and netlink protocol. The
 * kernel has replied when send() returns, and continues a dump with each read, so nothing here
 * waits. The requests of rtnetlink that several modules need are in host/rtnetlink.h.
 */
#ifndef HOST_NETLINK_H
#define HOST_NETLINK_H

#include <linux/netlink.h>
#include <netlink/attr.h>
#include <netlink/msg.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* The largest batch: below the default limit of a socket buffer, which a container cannot raise. */
#define NETLINK_SEND_BYTES ((size_t)192 * 1024)

struct netlink {
    struct nl_sock *requests;
    struct nl_sock *dumps; /* a socket of their own, so that a visitor may send requests */
    int protocol;
    uint32_t sequence;
    uint32_t port;       /* of `requests`: the kernel's notifications name their cause by it */
    unsigned dump_tries; /* for a dump that changes keep interrupting; each takes about 1 ms */
};

/* Opens sockets of `protocol` (NETLINK_ROUTE...). 0 or -errno. Closing is safe in both cases. */
int netlink_open(struct netlink *netlink, int protocol);
void netlink_close(struct netlink *netlink);

/* Sets the size of a socket's receive buffer, as far as this process may. */
void netlink_set_buffer(struct nl_sock *socket, int bytes);

/*
 * Building a request needs no error handling: one that could not be built, NULL included, fails
 * with -ENOMEM when it is sent. `header` is the fixed header of the protocol, such as struct rtmsg.
 */
struct nl_msg *netlink_request(int type, int flags, const void *header, size_t length);
void netlink_put(struct nl_msg *request, int type, const void *value, size_t length);
void netlink_put_u8(struct nl_msg *request, int type, uint8_t value);
void netlink_put_u32(struct nl_msg *request, int type, uint32_t value);
void netlink_put_string(struct nl_msg *request, int type, const char *value);
/* Puts a nested attribute that contains one string. */
void netlink_put_nested_string(struct nl_msg *request, int outer, int type, const char *value);

typedef void netlink_visit(void *arg, struct nlmsghdr *message);

struct netlink_visitor {
    netlink_visit *visit;
    void *arg;
    void (*restart)(void *arg); /* before a dump is repeated; NULL if duplicates do no harm */
};

#define NETLINK_VISITOR(visit, arg) ((struct netlink_visitor){visit, arg, NULL})

/*
 * Sends the request, frees it, and visits each reply. A dump that a change has interrupted
 * (NLM_F_DUMP_INTR) is repeated. 0 or -errno; -EINTR: the last try was interrupted too.
 */
int netlink_query(struct netlink *netlink, struct nl_msg *request, struct netlink_visitor visitor);

/* Sends a request that changes something, and frees it. 0 or -errno. */
int netlink_command(struct netlink *netlink, struct nl_msg *request);

/* Requests that go to the kernel in one system call. The caller provides `bytes` and `size`. */
struct netlink_batch {
    char *bytes; /* aligned for struct nlmsghdr */
    size_t size;
    size_t length;
    int error; /* a request could not be built, or had no room */
};

/* Empties the batch. */
void netlink_batch_begin(struct netlink_batch *batch);
/* Appends the request, and frees it. */
void netlink_batch_add(struct netlink_batch *batch, struct nl_msg *request);
/* Carries out the requests in their order. Returns 0 or the first error. `ret_errors`, unless NULL,
 * gets 0 or -errno for each request. */
int netlink_batch_run(struct netlink *netlink, struct netlink_batch *batch, int *ret_errors);

/* Attributes by their type; NULL: there is none. */
#define NETLINK_ATTRIBUTES 32
struct netlink_attributes {
    struct nlattr *of[NETLINK_ATTRIBUTES];
};
/* Parses a message whose fixed header has `length` bytes. */
struct netlink_attributes netlink_parse(struct nlmsghdr *message, size_t length);
/* Parses a nested attribute, which may be NULL. */
struct netlink_attributes netlink_parse_nested(struct nlattr *outer);
/* Copies the value of an attribute. False: it is NULL, or has another length. */
bool netlink_get(const struct nlattr *attribute, void *ret, size_t length);
/* Returns the value of an attribute, or 0 if it is NULL or has another length. */
uint32_t netlink_get_u32(const struct nlattr *attribute);

#endif
