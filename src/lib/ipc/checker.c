// SPDX-License-Identifier: MIT
#include "ipc/checker.h"

#include "text/utf8.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>

/* Printable up to the first NUL, which is there, and nothing but NULs from there on. */
static bool text_is_valid(const char *text, size_t size)
{
    if (text[size - 1] != '\0')
        return false;
    for (size_t i = utf8_printable(text); i < size; i++)
        if (text[i] != '\0')
            return false;
    return true;
}

static bool name_is_valid(const char name[static CONF_NAME_MAX + 1])
{
    return name[0] != '\0' && text_is_valid(name, CONF_NAME_MAX + 1);
}

bool ipc_result_is_valid(const void *bytes, size_t length)
{
    struct ipc_result result;

    if (length != sizeof(result))
        return false;
    memcpy(&result, bytes, sizeof(result));
    return name_is_valid(result.check) && result.outcome >= IPC_OUTCOME_OK &&
           result.outcome <= IPC_OUTCOME_UNKNOWN &&
           text_is_valid(result.detail, sizeof(result.detail));
}

bool ipc_service_is_valid(const void *bytes, size_t length)
{
    struct ipc_service service;

    if (length != sizeof(service))
        return false;
    memcpy(&service, bytes, sizeof(service));
    return name_is_valid(service.vip) && service.state > IPC_SERVICE_UNKNOWN &&
           service.state < IPC_SERVICE_STATE_COUNT &&
           text_is_valid(service.detail, sizeof(service.detail));
}

bool ipc_hook_result_is_valid(const void *bytes, size_t length)
{
    struct ipc_hook_result result;

    if (length != sizeof(result))
        return false;
    memcpy(&result, bytes, sizeof(result));
    return name_is_valid(result.vip) && result.end >= IPC_HOOK_END_DONE &&
           result.end <= IPC_HOOK_END_FAILED && result.found <= IPC_HOOK_FOUND_ELSEWHERE &&
           result.wait_s <= IPC_HOOK_WAIT_MAX_S &&
           text_is_valid(result.detail, sizeof(result.detail));
}

#define KEY_MASK (~UINT64_C(3))

static bool stack_is_valid(const struct ipc_stack *stack)
{
    if (stack->count > CONF_NODES_MAX || stack->is_assumed > 1)
        return false;
    for (unsigned i = 0; i < stack->count; i++)
        if (!name_is_valid(stack->nodes[i].name))
            return false;
    return true;
}

bool ipc_swarm_is_valid(const void *bytes, size_t length)
{
    struct ipc_swarm swarm;
    uint64_t last = 0;

    if (length != sizeof(swarm))
        return false;
    memcpy(&swarm, bytes, sizeof(swarm));
    if (!name_is_valid(swarm.check) || swarm.knows > 1 || (swarm.own & ~KEY_MASK) != 0 ||
        swarm.count > IPC_EXCEPTIONS_MAX || swarm.key_count > IPC_EXCEPTIONS_MAX ||
        swarm.manager_count > IPC_MANAGERS_MAX || !stack_is_valid(&swarm.stack))
        return false;
    if (swarm.knows == 0 && (swarm.count != 0 || swarm.index != 0))
        return false;
    for (unsigned i = 0; i < IPC_EXCEPTIONS_MAX; i++) {
        const uint64_t key = swarm.exceptions[i] & KEY_MASK;

        if (i >= swarm.count ? swarm.exceptions[i] != 0
                             : key <= last || (swarm.exceptions[i] & ~KEY_MASK) < 2)
            return false;
        last = key;
    }
    return true;
}

void ipc_text_set(char *ret, size_t size, const char *text)
{
    size_t length = strnlen(text, size - 1);

    memmove(ret, text, length);
    ret[length] = '\0';
    utf8_clean(ret);
    length = strlen(ret);
    memset(ret + length, 0, size - length);
}

static const char *const event_names[] = {
    [IPC_NEWS_HOLDING] = "holding",     [IPC_NEWS_STANDBY] = "standby",
    [IPC_NEWS_FAULT] = "fault",         [IPC_NEWS_CONFLICT] = "conflict",
    [IPC_NEWS_REASSERT] = "reassert",   [IPC_NEWS_HEALTH] = "health",
    [IPC_NEWS_NODE_LOST] = "node_lost", [IPC_NEWS_NODE_BACK] = "node_back",
    [IPC_NEWS_NOTIFY] = "notify",
};

const char *ipc_news_event_name(enum ipc_news_event event)
{
    return event_names[event];
}

size_t ipc_news_size(unsigned address_count)
{
    return sizeof(struct ipc_news) + address_count * sizeof(struct conf_address);
}

static bool addresses_are_valid(const struct ipc_news *news)
{
    for (unsigned i = 0; i < news->address_count; i++)
        if (news->addresses[i].family != AF_INET && news->addresses[i].family != AF_INET6)
            return false;
    return true;
}

bool ipc_news_are_valid(const void *bytes, size_t length)
{
    const struct ipc_news *news = bytes;
    const bool is_health = length >= sizeof(*news) && news->event >= IPC_NEWS_HEALTH;

    if (length < sizeof(*news) || news->event < IPC_NEWS_HOLDING ||
        news->event > IPC_NEWS_RECHECK || news->address_count > CONF_ADDRESSES_MAX ||
        length != ipc_news_size(news->address_count))
        return false;
    if (news->event == IPC_NEWS_NOTIFY &&
        (news->notify.state < CONF_NOTIFY_MASTER || news->notify.state > CONF_NOTIFY_STOP))
        return false;
    return text_is_valid(news->state, sizeof(news->state)) &&
           text_is_valid(news->reason, sizeof(news->reason)) &&
           text_is_valid(news->vip, sizeof(news->vip)) && (news->vip[0] == '\0') == is_health &&
           text_is_valid(news->holder, sizeof(news->holder)) &&
           text_is_valid(news->peer, sizeof(news->peer)) &&
           text_is_valid(news->check, sizeof(news->check)) &&
           (news->check[0] != '\0') == is_health && addresses_are_valid(news);
}

int ipc_packet_send(int fd, const void *bytes, size_t size)
{
    if (send(fd, bytes, size, MSG_NOSIGNAL | MSG_DONTWAIT) >= 0)
        return 0;
    return errno == ECONNRESET || errno == ENOTCONN ? -EPIPE : -errno;
}

long ipc_packet_receive(int fd, void *ret, size_t size)
{
    /* MSG_TRUNC makes recv() return the real length: a datagram that is too long is not valid. */
    ssize_t length = recv(fd, ret, size, MSG_DONTWAIT | MSG_TRUNC);

    /* The peer died without reading everything. The kernel reports that once, before the last
     * messages of the peer. */
    if (length < 0 && errno == ECONNRESET)
        length = recv(fd, ret, size, MSG_DONTWAIT | MSG_TRUNC);
    return length < 0 ? -errno : length;
}

/* Room for one descriptor beside a message. */
union beside {
    struct cmsghdr header;
    char bytes[CMSG_SPACE(sizeof(int))];
};

int ipc_packet_send_fd(int fd, int passed)
{
    struct iovec byte = {.iov_base = &(char){0}, .iov_len = 1};
    union beside beside = {{0}};
    const struct msghdr message = {.msg_iov = &byte,
                                   .msg_iovlen = 1,
                                   .msg_control = &beside,
                                   .msg_controllen = sizeof(beside)};

    beside.header = (struct cmsghdr){
        .cmsg_len = CMSG_LEN(sizeof(passed)), .cmsg_level = SOL_SOCKET, .cmsg_type = SCM_RIGHTS};
    memcpy(CMSG_DATA(&beside.header), &passed, sizeof(passed));
    return sendmsg(fd, &message, MSG_NOSIGNAL | MSG_DONTWAIT) < 0 ? -errno : 0;
}

long ipc_packet_receive_with(int fd, void *ret, size_t size, int *ret_fd)
{
    struct iovec part = {.iov_base = ret, .iov_len = size};
    union beside beside = {{0}};
    struct msghdr message = {.msg_iov = &part,
                             .msg_iovlen = 1,
                             .msg_control = &beside,
                             .msg_controllen = sizeof(beside)};
    const ssize_t length = recvmsg(fd, &message, MSG_DONTWAIT | MSG_TRUNC | MSG_CMSG_CLOEXEC);
    const struct cmsghdr *header = length < 0 ? NULL : CMSG_FIRSTHDR(&message);

    *ret_fd = -1;
    if (header != NULL && header->cmsg_type == SCM_RIGHTS)
        memcpy(ret_fd, CMSG_DATA(header), sizeof(*ret_fd));
    return length < 0 ? -errno : length;
}
