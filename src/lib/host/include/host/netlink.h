// SPDX-License-Identifier: MIT
/*
 * netlink: synchronous requests to the kernel, for any netlink protocol. Nothing here blocks: the
 * kernel has replied when send() returns, and continues a dump on each read. Common rtnetlink
 * requests are in host/rtnetlink.h.
 */
#pragma once

#include <linux/netlink.h>
#include <netlink/attr.h>
#include <netlink/msg.h>
#include <stddef.h>
#include <stdint.h>

/* Maximum batch size. Stays below the default socket buffer limit, which containers cannot
 * raise. */
constexpr size_t NETLINK_SEND_BYTES = 192 * 1024;

struct netlink {
    struct nl_sock *requests;
    struct nl_sock *dumps; /* separate, so that a visitor can send requests during a dump */
    int protocol;
    uint32_t sequence;
    uint32_t port;       /* port ID of `requests`, which appears in the notifications it causes */
    unsigned dump_tries; /* limit for repeating an interrupted dump; each takes about 1 ms */
};

/* Opens the sockets. Returns 0 or -errno; netlink_close() is safe in either case. */
[[nodiscard]] int netlink_open(struct netlink *netlink, int protocol);
void netlink_close(struct netlink *netlink);

/*
 * Starts a request. `header` is the protocol's fixed header, such as struct rtmsg. Callers need not
 * check for errors while building: a broken or nullptr request fails with -ENOMEM when it is sent.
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
    void (*restart)(void *arg); /* called before a dump is repeated; may be nullptr */
};

#define NETLINK_VISITOR(visit, arg) ((struct netlink_visitor){visit, arg, nullptr})

/* Sends the request, frees it, and visits each reply. Repeats an interrupted dump
 * (NLM_F_DUMP_INTR). Returns 0, -EINTR if every attempt was interrupted, or another -errno. */
[[nodiscard]] int netlink_query(struct netlink *netlink, struct nl_msg *request,
                                struct netlink_visitor visitor);

/* Sends a request that returns no data, and frees it. Returns 0 or -errno. */
[[nodiscard]] int netlink_command(struct netlink *netlink, struct nl_msg *request);

/* Visits the notifications pending on a socket. Returns 0, or -ENOBUFS if some were lost. */
[[nodiscard]] int netlink_read_notifications(int fd, struct netlink_visitor visitor, int reads_max);

/* Requests that go to the kernel in one system call. The caller provides `bytes` and `size`. */
struct netlink_batch {
    char *bytes; /* aligned for struct nlmsghdr */
    size_t size;
    size_t length;
    int error; /* -errno if a request was broken or did not fit */
};

void netlink_batch_begin(struct netlink_batch *batch);
/* Appends the request, and frees it. */
void netlink_batch_add(struct netlink_batch *batch, struct nl_msg *request);
/* Runs the requests in order. Returns 0 or the first error. `ret_errors`, unless nullptr, receives
 * 0 or -errno for each request. */
[[nodiscard]] int netlink_batch_run(struct netlink *netlink, struct netlink_batch *batch,
                                    int *ret_errors);

/* A message's attributes, indexed by type. Missing ones are nullptr. */
#define NETLINK_ATTRIBUTES 32
struct netlink_attributes {
    struct nlattr *by_type[NETLINK_ATTRIBUTES];
};
/* Parses a message whose fixed header has `length` bytes. */
struct netlink_attributes netlink_parse(struct nlmsghdr *message, size_t length);
/* Parses a nested attribute, which may be nullptr. */
struct netlink_attributes netlink_parse_nested(struct nlattr *outer);
/* Copies the value of an attribute. Returns false if it is nullptr or has another length. */
bool netlink_get(const struct nlattr *attribute, void *ret, size_t length);
/* Returns the value of an attribute, or 0 if it is nullptr or has another length. */
uint32_t netlink_get_u32(const struct nlattr *attribute);
