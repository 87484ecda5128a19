// SPDX-License-Identifier: MIT
#include "channel.h"

#include <arpa/inet.h>
#include <errno.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netlink.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

/* The kernel makes its answers as large as the reader allows, up to this. */
#define ANSWER_BYTES 32768

/* A batch stays below the default limit of a socket buffer, which a container cannot raise. */
#define BATCH_BYTES ((size_t)192 * 1024)

static int channel_open(struct channel *channel, int bus)
{
    const int on = 1;
    const int fd = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, bus);

    if (fd < 0)
        return -errno;
    *channel = (struct channel){.fd = fd, .bus = bus};
    /* None of them is needed for correctness: an older kernel repeats the request in its answers,
     * and filters no dump. */
    (void)setsockopt(fd, SOL_NETLINK, NETLINK_CAP_ACK, &on, sizeof(on));
    if (bus == NETLINK_ROUTE)
        (void)setsockopt(fd, SOL_NETLINK, NETLINK_GET_STRICT_CHK, &on, sizeof(on));
    return 0;
}

struct nlmsghdr *channel_request(char buffer[static 256], int type, int flags, const void *header,
                                 size_t length)
{
    struct nlmsghdr *request = mnl_nlmsg_put_header(buffer);

    request->nlmsg_type = (uint16_t)type;
    request->nlmsg_flags = (uint16_t)(NLM_F_REQUEST | flags);
    memcpy(mnl_nlmsg_put_extra_header(request, length), header, length);
    return request;
}

static int send_all(const struct channel *channel, const void *bytes, size_t length)
{
    const struct sockaddr_nl kernel = {.nl_family = AF_NETLINK};

    return sendto(channel->fd, bytes, length, 0, (const struct sockaddr *)&kernel, sizeof(kernel)) <
                   0
               ? -errno
               : 0;
}

static int begin(struct channel *channel, struct nlmsghdr *request)
{
    request->nlmsg_seq = ++channel->sequence;
    return send_all(channel, request, request->nlmsg_len);
}

/* What the kernel says at the end of its answers. */
static int read_end(const struct nlmsghdr *message)
{
    int32_t error = 0;

    if (mnl_nlmsg_get_payload_len(message) >= sizeof(error))
        memcpy(&error, mnl_nlmsg_get_payload(message), sizeof(error));
    return error < 0 ? error : 0;
}

/* Reads a piece of the answer. 1: more will come, 0: that was all, or -errno. */
static int go_on(struct channel *channel, mnl_cb_t visit, void *arg)
{
    _Alignas(struct nlmsghdr) char answer[ANSWER_BYTES];
    const ssize_t length = recv(channel->fd, answer, sizeof(answer), MSG_DONTWAIT);
    const struct nlmsghdr *message = (const struct nlmsghdr *)(const void *)answer;
    int left = (int)length;

    if (length < 0)
        return errno == EAGAIN ? -EIO : -errno;
    for (; mnl_nlmsg_ok(message, left); message = mnl_nlmsg_next(message, &left)) {
        if (message->nlmsg_seq != channel->sequence)
            continue; /* to a question of before */
        if (message->nlmsg_type == NLMSG_ERROR || message->nlmsg_type == NLMSG_DONE)
            return read_end(message);
        if (visit != NULL)
            (void)visit(message, arg);
    }
    return 1;
}

int channel_ask(struct channel *channel, struct nlmsghdr *request, mnl_cb_t visit, void *arg)
{
    const bool is_dump = (request->nlmsg_flags & NLM_F_DUMP) == NLM_F_DUMP;
    int result = begin(channel, request);

    if (result < 0)
        return result;
    do {
        result = go_on(channel, visit, arg);
    } while (result > 0 && is_dump);
    return result < 0 ? result : 0;
}

int channel_order(struct channel *channel, struct nlmsghdr *request)
{
    request->nlmsg_flags |= NLM_F_ACK;
    return channel_ask(channel, request, NULL, NULL);
}

static int visit_attribute(const struct nlattr *attribute, void *arg)
{
    struct channel_nest *nest = arg;
    const uint16_t type = mnl_attr_get_type(attribute);

    if (type < CHANNEL_ATTRIBUTES)
        nest->items[type] = attribute;
    return MNL_CB_OK;
}

struct channel_nest channel_attributes(const struct nlmsghdr *message, size_t header)
{
    struct channel_nest nest = {{NULL}};

    (void)mnl_attr_parse(message, (unsigned)header, visit_attribute, &nest);
    return nest;
}

struct channel_nest channel_open_nest(const struct nlattr *outer)
{
    struct channel_nest nest = {{NULL}};

    if (outer != NULL)
        (void)mnl_attr_parse_nested(outer, visit_attribute, &nest);
    return nest;
}

int channels_open(struct channels *channels)
{
    int result;

    *channels = (struct channels){.netfilter.fd = -1,
                                  .route.fd = -1,
                                  .diag.fd = -1,
                                  .batch = {.bytes = malloc(BATCH_BYTES), .size = BATCH_BYTES}};
    result = channels->batch.bytes == NULL ? -ENOMEM : 0;
    if (result == 0)
        result = channel_open(&channels->route, NETLINK_ROUTE);
    if (result == 0)
        result = channel_open(&channels->netfilter, NETLINK_NETFILTER);
    return result == 0 ? channel_open(&channels->diag, NETLINK_SOCK_DIAG) : result;
}

void channels_close(struct channels *channels)
{
    const int fds[] = {channels->netfilter.fd, channels->route.fd, channels->diag.fd};

    for (size_t i = 0; i < sizeof(fds) / sizeof(fds[0]); i++)
        if (fds[i] >= 0)
            (void)close(fds[i]);
    free(channels->batch.bytes);
}

static void complete_last(struct batch *batch)
{
    if (batch->last != NULL)
        batch->length += NLMSG_ALIGN(batch->last->nlmsg_len);
    batch->last = NULL;
}

struct nlmsghdr *batch_add(struct batch *batch, int type, int flags, const void *header,
                           size_t length)
{
    complete_last(batch);
    /* A message that has no room overwrites the one before it: batch_run() refuses all of them. */
    if (batch->length + BATCH_MESSAGE_MAX > batch->size)
        batch->length = batch->size - BATCH_MESSAGE_MAX;
    batch->last = channel_request(batch->bytes + batch->length, type, flags, header, length);
    batch->last->nlmsg_seq = batch->next++;
    return batch->last;
}

static void add_mark(struct batch *batch, int type)
{
    const struct nfgenmsg header = {.version = NFNETLINK_V0, .res_id = htons(NFNL_SUBSYS_NFTABLES)};

    (void)batch_add(batch, type, 0, &header, sizeof(header));
}

void batch_begin(struct batch *batch, const struct channel *channel)
{
    batch->length = 0;
    batch->last = NULL;
    /* One number is left for a dump whose answers fill the batch. */
    batch->first = batch->next = channel->sequence + 2;
    if (channel->bus == NETLINK_NETFILTER)
        add_mark(batch, NFNL_MSG_BATCH_BEGIN);
}

/* Reads what is there. The last message has an answer in any case, and so has each failure; what is
 * refused as a whole has one answer, to the first message. */
static int read_errors(const struct batch *batch, const struct channel *channel, uint32_t last)
{
    _Alignas(struct nlmsghdr) char answer[ANSWER_BYTES];
    int result = 0;

    for (;;) {
        const ssize_t length = recv(channel->fd, answer, sizeof(answer), MSG_DONTWAIT);
        const struct nlmsghdr *message = (const struct nlmsghdr *)(const void *)answer;
        int left = (int)length;

        if (length < 0)
            return errno == EAGAIN && result < 0 ? result : -EIO;
        for (; mnl_nlmsg_ok(message, left); message = mnl_nlmsg_next(message, &left)) {
            const struct nlmsgerr *error = mnl_nlmsg_get_payload(message);

            if (message->nlmsg_type != NLMSG_ERROR || message->nlmsg_seq < batch->first)
                continue;
            result = result < 0 ? result : error->error;
            if (message->nlmsg_seq == last)
                return result;
        }
    }
}

static int run(struct batch *batch, struct channel *channel, bool ends)
{
    const uint32_t last = batch->next - 1;
    int result;

    if (batch->last == NULL || batch->next - batch->first == (channel->bus == NETLINK_NETFILTER))
        return 0;
    batch->last->nlmsg_flags |= NLM_F_ACK;
    if (ends)
        add_mark(batch, NFNL_MSG_BATCH_END);
    complete_last(batch);
    channel->sequence = batch->next;
    if (batch->length + BATCH_MESSAGE_MAX > batch->size)
        return -EMSGSIZE;
    result = send_all(channel, batch->bytes, batch->length);
    return result < 0 ? result : read_errors(batch, channel, last);
}

int batch_run(struct batch *batch, struct channel *channel)
{
    return run(batch, channel, channel->bus == NETLINK_NETFILTER);
}

int batch_try(struct batch *batch, struct channel *channel)
{
    return run(batch, channel, false);
}
