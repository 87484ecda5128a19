// SPDX-License-Identifier: MIT
/*
 * libnl provides sockets, messages and attributes. Replies are read into the stack rather than by
 * nl_recvmsgs(), which allocates for each message and merges error numbers that callers tell apart.
 */
#include "host/netlink.h"

#include "common/fd.h"

#include <errno.h>
#include <linux/netfilter/nfnetlink.h>
#include <netlink/netlink.h>
#include <netlink/socket.h>
#include <string.h>
#include <sys/socket.h>

/* Initial size of a request; netlink_put() grows it as needed. */
#define REQUEST_BYTES 256

/* The kernel sizes the parts of a dump to fit the reader's buffer, up to this limit. */
#define REPLY_BYTES 32768

/* Receive buffer for the errors of a whole batch, at about a kilobyte each. */
#define ERRORS_BYTES (1024 * 1024)

#define DUMP_TRIES 100

[[nodiscard]] static int open_socket(int protocol, struct nl_sock **ret)
{
    *ret = nl_socket_alloc();
    if (*ret == nullptr)
        return -ENOMEM;
    errno = 0;
    if (nl_connect(*ret, protocol) < 0)
        return errno != 0 ? -errno : -EIO;
    const int fd = nl_socket_get_fd(*ret);
    (void)fd_set_option(fd, SOL_SOCKET, SO_SNDBUF, (int)NETLINK_SEND_BYTES);
    /* Best effort: keep the request out of error replies, and let the kernel filter dumps. */
    (void)fd_set_option(fd, SOL_NETLINK, NETLINK_CAP_ACK, 1);
    (void)fd_set_option(fd, SOL_NETLINK, NETLINK_GET_STRICT_CHK, 1);
    fd_force_buffer(fd, SO_RCVBUF, ERRORS_BYTES);
    return 0;
}

int netlink_open(struct netlink *netlink, int protocol)
{
    *netlink = (struct netlink){.protocol = protocol, .dump_tries = DUMP_TRIES};
    int result = open_socket(protocol, &netlink->requests);
    if (result == 0)
        result = open_socket(protocol, &netlink->dumps);
    if (result < 0)
        netlink_close(netlink);
    else
        netlink->port = nl_socket_get_local_port(netlink->requests);
    return result;
}

void netlink_close(struct netlink *netlink)
{
    nl_socket_free(netlink->requests);
    nl_socket_free(netlink->dumps);
    *netlink = (struct netlink){};
}

/* --- requests --- */

static void mark_broken(struct nl_msg *request)
{
    nlmsg_hdr(request)->nlmsg_type = NLMSG_NOOP;
}

static bool is_broken(struct nl_msg *request)
{
    return request == nullptr || nlmsg_hdr(request)->nlmsg_type == NLMSG_NOOP;
}

struct nl_msg *netlink_request(int type, int flags, const void *header, size_t length)
{
    struct nl_msg *request = nlmsg_alloc_size(REQUEST_BYTES);

    if (request == nullptr)
        return nullptr;
    if (nlmsg_put(request, 0, 0, type, (int)length, NLM_F_REQUEST | flags) == nullptr)
        mark_broken(request);
    else
        memcpy(nlmsg_data(nlmsg_hdr(request)), header, length);
    return request;
}

void netlink_put(struct nl_msg *request, int type, const void *value, size_t length)
{
    if (is_broken(request) || nla_put(request, type, (int)length, value) == 0)
        return;
    if (nlmsg_expand(request, nlmsg_get_max_size(request) + length + REQUEST_BYTES) < 0 ||
        nla_put(request, type, (int)length, value) < 0)
        mark_broken(request);
}

void netlink_put_u8(struct nl_msg *request, int type, uint8_t value)
{
    netlink_put(request, type, &value, sizeof(value));
}

void netlink_put_u32(struct nl_msg *request, int type, uint32_t value)
{
    netlink_put(request, type, &value, sizeof(value));
}

void netlink_put_string(struct nl_msg *request, int type, const char *value)
{
    netlink_put(request, type, value, strlen(value) + 1);
}

void netlink_put_nested_string(struct nl_msg *request, int outer, int type, const char *value)
{
    if (is_broken(request))
        return;
    struct nlattr *nest = nla_nest_start(request, outer);
    if (nest == nullptr || nla_put_string(request, type, value) < 0 ||
        nla_nest_end(request, nest) < 0)
        mark_broken(request);
}

/* --- replies --- */

/* Collects the replies to `count` requests, numbered from `first`. */
struct replies {
    uint32_t first;
    uint32_t count;
    uint32_t last; /* index of the last request that gets a reply */
    struct netlink_visitor visitor;
    int *errors;
    int first_error;
    bool interrupted;
};

/* Returns true if the message was the last reply. */
static bool handle_reply(struct replies *replies, struct nlmsghdr *message)
{
    const uint32_t index = message->nlmsg_seq - replies->first;
    int32_t error = 0;

    if (index >= replies->count)
        return false; /* a stale reply to an earlier request */
    replies->interrupted |= (message->nlmsg_flags & NLM_F_DUMP_INTR) != 0;
    if (message->nlmsg_type != NLMSG_ERROR && message->nlmsg_type != NLMSG_DONE) {
        if (replies->visitor.visit != nullptr)
            replies->visitor.visit(replies->visitor.arg, message);
        return false;
    }
    if (nlmsg_datalen(message) >= (int)sizeof(error))
        memcpy(&error, nlmsg_data(message), sizeof(error));
    if (error < 0 && replies->errors != nullptr)
        replies->errors[index] = error;
    if (error < 0 && replies->first_error == 0)
        replies->first_error = error;
    return index == replies->last;
}

/* Sends requests and reads the replies. Returns 0, or -errno if their outcome is unknown. */
[[nodiscard]] static int exchange(struct nl_sock *socket, void *bytes, size_t length,
                                  struct replies *replies)
{
    alignas(struct nlmsghdr) char buffer[REPLY_BYTES];
    bool complete = false;

    errno = 0;
    if (nl_sendto(socket, bytes, length) < 0)
        return errno != 0 ? -errno : -EBADF;
    while (!complete) {
        int left = (int)recv(nl_socket_get_fd(socket), buffer, sizeof(buffer), MSG_DONTWAIT);
        struct nlmsghdr *message = (struct nlmsghdr *)(void *)buffer;

        if (left < 0 && errno != EAGAIN)
            return -errno;
        if (left <= 0) /* nfnetlink rejects a whole batch with a single reply */
            return replies->first_error < 0 ? replies->first_error : -EIO;
        for (; !complete && nlmsg_ok(message, left); message = nlmsg_next(message, &left))
            complete = handle_reply(replies, message);
    }
    return 0;
}

[[nodiscard]] static int query_once(struct netlink *netlink, struct nlmsghdr *request,
                                    struct netlink_visitor visitor)
{
    const bool is_dump = (request->nlmsg_flags & NLM_F_DUMP) == NLM_F_DUMP;
    struct replies replies = {.first = ++netlink->sequence, .count = 1, .visitor = visitor};

    request->nlmsg_seq = replies.first;
    if (!is_dump)
        request->nlmsg_flags |= NLM_F_ACK;
    int result = exchange(is_dump ? netlink->dumps : netlink->requests, request, request->nlmsg_len,
                          &replies);
    if (result == 0)
        result = replies.first_error;
    return result == 0 && replies.interrupted ? -EINTR : result;
}

int netlink_query(struct netlink *netlink, struct nl_msg *request, struct netlink_visitor visitor)
{
    int result = is_broken(request) ? -ENOMEM : query_once(netlink, nlmsg_hdr(request), visitor);

    for (unsigned tries = 1; result == -EINTR && tries < netlink->dump_tries; tries++) {
        if (visitor.restart != nullptr)
            visitor.restart(visitor.arg);
        result = query_once(netlink, nlmsg_hdr(request), visitor);
    }
    nlmsg_free(request);
    return result;
}

int netlink_command(struct netlink *netlink, struct nl_msg *request)
{
    return netlink_query(netlink, request, (struct netlink_visitor){});
}

int netlink_read_notifications(int fd, struct netlink_visitor visitor, int reads_max)
{
    alignas(struct nlmsghdr) char buffer[REPLY_BYTES];
    bool lost = false;

    for (int reads = 0; reads < reads_max; reads++) {
        struct sockaddr_nl sender = {};
        socklen_t sender_length = sizeof(sender);
        const ssize_t received = recvfrom(fd, buffer, sizeof(buffer), MSG_DONTWAIT,
                                          (struct sockaddr *)&sender, &sender_length);
        struct nlmsghdr *message = (struct nlmsghdr *)(void *)buffer;
        int left = (int)received;

        if (received < 0 && errno == ENOBUFS)
            lost = true; /* overrun; later messages are still readable */
        else if (received <= 0 && errno != EINTR)
            break;
        if (received <= 0 || sender.nl_pid != 0)
            continue; /* trust only the kernel */
        for (; nlmsg_ok(message, left); message = nlmsg_next(message, &left))
            visitor.visit(visitor.arg, message);
    }
    return lost ? -ENOBUFS : 0;
}

/* --- batches --- */

void netlink_batch_begin(struct netlink_batch *batch)
{
    batch->length = 0;
    batch->error = 0;
}

void netlink_batch_add(struct netlink_batch *batch, struct nl_msg *request)
{
    const size_t length = is_broken(request) ? 0 : NLMSG_ALIGN(nlmsg_hdr(request)->nlmsg_len);

    if (length == 0 || length > batch->size - batch->length) {
        batch->error = length == 0 ? -ENOMEM : -EMSGSIZE;
    } else {
        memcpy(batch->bytes + batch->length, nlmsg_hdr(request), length);
        batch->length += length;
    }
    nlmsg_free(request);
}

/* Assigns sequence numbers. Only failures and the last request get a reply; nfnetlink's end marker
 * never does. */
static void number_requests(struct netlink *netlink, struct netlink_batch *batch,
                            struct replies *replies)
{
    const bool has_marks = netlink->protocol == NETLINK_NETFILTER;
    struct nlmsghdr *request = (struct nlmsghdr *)(void *)batch->bytes;
    struct nlmsghdr *last = request;

    replies->first = netlink->sequence + 1;
    for (int left = (int)batch->length; nlmsg_ok(request, left);
         request = nlmsg_next(request, &left)) {
        request->nlmsg_seq = ++netlink->sequence;
        if (!has_marks || request->nlmsg_type != NFNL_MSG_BATCH_END) {
            last = request;
            replies->last = replies->count;
        }
        if (replies->errors != nullptr)
            replies->errors[replies->count] = 0;
        replies->count++;
    }
    last->nlmsg_flags |= NLM_F_ACK;
}

int netlink_batch_run(struct netlink *netlink, struct netlink_batch *batch, int *ret_errors)
{
    struct replies replies = {};
    int result = batch->error;

    if (batch->length == 0)
        return result;
    replies.errors = ret_errors;
    number_requests(netlink, batch, &replies);
    if (result == 0)
        result = exchange(netlink->requests, batch->bytes, batch->length, &replies);
    for (uint32_t i = 0; result < 0 && ret_errors != nullptr && i < replies.count; i++)
        ret_errors[i] = result;
    return result < 0 ? result : replies.first_error;
}

/* --- attributes --- */

struct netlink_attributes netlink_parse(struct nlmsghdr *message, size_t length)
{
    struct netlink_attributes all = {{nullptr}};

    (void)nlmsg_parse(message, (int)length, all.by_type, NETLINK_ATTRIBUTES - 1, nullptr);
    return all;
}

struct netlink_attributes netlink_parse_nested(struct nlattr *outer)
{
    struct netlink_attributes all = {{nullptr}};

    if (outer != nullptr)
        (void)nla_parse_nested(all.by_type, NETLINK_ATTRIBUTES - 1, outer, nullptr);
    return all;
}

bool netlink_get(const struct nlattr *attribute, void *ret, size_t length)
{
    if (attribute == nullptr || nla_len(attribute) != (int)length)
        return false;
    memcpy(ret, nla_data(attribute), length);
    return true;
}

uint32_t netlink_get_u32(const struct nlattr *attribute)
{
    uint32_t value = 0;

    (void)netlink_get(attribute, &value, sizeof(value));
    return value;
}
