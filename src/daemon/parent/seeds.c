// SPDX-License-Identifier: MIT
/* seeds: turns `join` into addresses for the engine. A short-lived, confined child resolves each
 * DNS name, so that a slow resolver cannot delay the parent. */
#include "parent.h"

#include "common/array.h"
#include "common/clock.h"
#include "conf/endpoint.h"
#include "log/log.h"
#include "sandbox/sandbox.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/netlink.h>
#include <netdb.h>
#include <seccomp.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

/* The files that the C library and the usual NSS modules read. */
static const char *const readable[] = {
    "/etc/gai.conf",
    "/etc/host.conf",
    "/etc/hosts",
    "/etc/ld.so.cache",
    "/etc/mdns.allow",
    "/etc/nsswitch.conf",
    "/etc/resolv.conf",
    "/lib",
    "/lib64",
    "/usr/lib",
    "/usr/lib64",
    "/usr/local/lib",
    "/var/lib/libvirt/dnsmasq",
    nullptr,
};

#define WRITE_FLAGS (O_ACCMODE | O_CREAT | O_TRUNC)

static const struct sandbox_call calls[] = {
    /* Reading those files, and loading the modules. */
    {SCMP_SYS(open), {{1, WRITE_FLAGS, O_RDONLY}}},
    {SCMP_SYS(openat), {{2, WRITE_FLAGS, O_RDONLY}}},
    {SCMP_SYS(access), {}},
    {SCMP_SYS(faccessat), {}},
    {SCMP_SYS(stat), {}},
    {SCMP_SYS(stat64), {}},
    {SCMP_SYS(newfstatat), {}},
    {SCMP_SYS(fstatat64), {}},
    {SCMP_SYS(statx), {}},
    {SCMP_SYS(pread64), {}},
    {SCMP_SYS(getdents64), {}},
    {SCMP_SYS(mmap), {}},
    {SCMP_SYS(mmap2), {}},
    {SCMP_SYS(mprotect), {}},
    {SCMP_SYS(uname), {}},
    {SCMP_SYS(getuid), {}},
    {SCMP_SYS(getuid32), {}},
    {SCMP_SYS(geteuid), {}},
    {SCMP_SYS(geteuid32), {}},
    /* Reaching name servers, nscd, systemd-resolved and Avahi, and listing the host's addresses. */
    {SCMP_SYS(socket), {{0, SANDBOX_INT_MASK, AF_INET}}},
    {SCMP_SYS(socket), {{0, SANDBOX_INT_MASK, AF_INET6}}},
    {SCMP_SYS(socket), {{0, SANDBOX_INT_MASK, AF_UNIX}}},
    {SCMP_SYS(socket), {{0, SANDBOX_INT_MASK, AF_NETLINK}, {2, SANDBOX_INT_MASK, NETLINK_ROUTE}}},
    {SCMP_SYS(bind), {}},
    {SCMP_SYS(connect), {}},
    {SCMP_SYS(getsockname), {}},
    {SCMP_SYS(getsockopt), {}},
    {SCMP_SYS(sendmmsg), {}},
    {SCMP_SYS(ioctl), {{1, SANDBOX_INT_MASK, FIONREAD}}},
};

/* Missing Landlock support is not logged here, because other processes have already logged it. */
int resolver_confine(const struct privilege_user *user)
{
    const struct sandbox_list list = {calls, ARRAY_SIZE(calls), .uses_sockets = true};
    int result = privilege_drop_engine(user);

    if (result < 0)
        return result;
    (void)sandbox_read_only(readable);
    result = sandbox_limit_calls(&list);
    return result == -ENOSYS ? 0 : result;
}

/* The interval between rounds of lookups. It is shorter while this node knows no other node. */
#define ALONE_EVERY_NS  (2 * NS_PER_S)
#define JOINED_EVERY_NS NS_PER_M

#define LOOKUP_TIMEOUT_MS 20000

static void look_up(void *arg, void *ret)
{
    const struct parent *parent = arg;
    const struct conf *conf = &parent->setup->conf;
    const struct addrinfo hints = {.ai_socktype = SOCK_DGRAM};
    struct seeds_answer *answer = ret;
    struct addrinfo *list = nullptr;

    *answer = (struct seeds_answer){.error = EAI_SYSTEM};
    if (resolver_confine(&parent->user) < 0)
        return;
    answer->error =
        getaddrinfo(conf_word(conf, &conf->join, parent->seeds.join_index), nullptr, &hints, &list);
    if (answer->error != 0)
        return;
    for (const struct addrinfo *one = list; one != nullptr; one = one->ai_next)
        if (answer->count < SEEDS_PER_NAME &&
            endpoint_read(one->ai_addr, &answer->addresses[answer->count]))
            answer->count++;
    freeaddrinfo(list);
}

static void send_seeds(struct parent *parent)
{
    const struct conf *conf = &parent->setup->conf;
    struct ipc_seeds *message = &parent->seeds.all;

    /* The new `join` addresses may be reached through another interface. */
    if (conf->join.count > 0 || message->count > 0)
        parent->members.rescan_ns = 0;
    *message = (struct ipc_seeds){.type = IPC_PARENT_SEEDS};
    for (unsigned i = 0; i < conf->join.count; i++) {
        const struct seeds_answer *answer = &parent->seeds.known[i];

        if (answer->count == 0)
            message->unresolved++;
        for (unsigned k = 0; k < answer->count && message->count < IPC_SEEDS_MAX; k++)
            message->addresses[message->count++] = answer->addresses[k];
    }
    (void)ipc_send(parent->children[CHILD_ENGINE].fd, message);
}

void seeds_end(struct parent *parent)
{
    reader_cancel(&parent->seeds.reader);
    parent->seeds.is_resolving = false;
}

void seeds_begin(struct parent *parent)
{
    const struct conf *conf = &parent->setup->conf;
    struct seeds *seeds = &parent->seeds;

    seeds_end(parent);
    seeds->names = 0;
    seeds->join_index = 0;
    seeds->round_ns = 0;
    for (unsigned i = 0; i < conf->join.count; i++) {
        struct seeds_answer *answer = &seeds->known[i];

        *answer = (struct seeds_answer){.error = 0};
        answer->count =
            conf_address_parse(conf_word(conf, &conf->join, i), answer->addresses) ? 1 : 0;
        seeds->names |= (uint64_t)(answer->count == 0) << i;
    }
    if (conf->is_open)
        send_seeds(parent);
}

/* A name that fails to resolve keeps its previous addresses. The answer is untrusted input. */
static void store_answer(struct parent *parent, int error)
{
    const struct conf *conf = &parent->setup->conf;
    struct seeds *seeds = &parent->seeds;
    struct seeds_answer *known = &seeds->known[seeds->join_index];

    if (error != 0 && known->error == 0)
        log_warning("join: cannot resolve %s: %s; retrying",
                    conf_word(conf, &conf->join, seeds->join_index), gai_strerror(error));
    known->error = error;
    if (error == 0 && seeds->answer.count <= SEEDS_PER_NAME &&
        memcmp(known, &seeds->answer, sizeof(*known)) != 0) {
        *known = seeds->answer;
        send_seeds(parent);
    }
    seeds->is_resolving = false;
    seeds->join_index++;
}

static uint64_t next_lookup_ns(const struct parent *parent)
{
    const struct seeds *seeds = &parent->seeds;

    if (seeds->is_resolving || seeds->names == 0)
        return CLOCK_NEVER_NS;
    if (seeds->round_ns == 0)
        return 0;
    return seeds->round_ns +
           (parent->setup->conf.node_count == 1 ? ALONE_EVERY_NS : JOINED_EVERY_NS);
}

void seeds_watch(const struct parent *parent, struct loop *loop)
{
    child_watch_reader(&parent->seeds.reader, loop);
    loop_wake_at(loop, next_lookup_ns(parent));
}

void seeds_step(struct parent *parent)
{
    struct seeds *seeds = &parent->seeds;
    const struct reader_job job = {.work = look_up,
                                   .arg = parent,
                                   .report = &seeds->answer,
                                   .size = sizeof(seeds->answer),
                                   .input_name = "join",
                                   .timeout_ms = LOOKUP_TIMEOUT_MS,
                                   .closes_others = true};
    struct conf_error error;
    const enum reader_state state = reader_step(&seeds->reader, &error);

    if (state != READER_WAITS)
        store_answer(parent, state == READER_DONE ? seeds->answer.error : EAI_AGAIN);
    if (clock_now_ns() < next_lookup_ns(parent))
        return;
    while (seeds->join_index < CONF_JOIN_MAX && (seeds->names >> seeds->join_index & 1) == 0)
        seeds->join_index++;
    if (seeds->join_index == CONF_JOIN_MAX) {
        seeds->join_index = 0;
        seeds->round_ns = clock_now_ns();
    } else if (reader_begin(&seeds->reader, &job, &error) == 0) {
        seeds->is_resolving = true;
    } else {
        store_answer(parent, EAI_AGAIN);
    }
}
