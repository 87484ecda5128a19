// SPDX-License-Identifier: MIT
/* The life of the connections process. Each file calls only those below it:
 *
 *   process                    start, confinement, the loop
 *   keep_dispatch              one VIP: orders, parcels, reports
 *   keep_former, keep_holder   the two roles
 *   keep_common                what both roles need
 *   the rest                   the kernel (parking, ruleset, listing, topology, packets), formats
 */
#include "conns/connections.h"

#include "keep.h"

#include "ipc/alive.h"
#include "ipc/checker.h"
#include "log/log.h"
#include "sandbox/sandbox.h"

#include <errno.h>
#include <netinet/in.h>
#include <poll.h>
#include <seccomp.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* How often expired leftovers of earlier runs are looked for, while there are any. */
#define SWEEP_NS (10 * NS_PER_S)

/* Messages of the engine in one turn. */
#define MESSAGES_MAX 32

enum source {
    SOURCE_PARENT,
    SOURCE_ENGINE,
    SOURCE_PROBES, /* one for each VIP */
    SOURCE_COUNT = SOURCE_PROBES + CONF_VIPS_MAX,
};

/* The only new sockets are those for probes and tickles. */
static const struct sandbox_call calls[] = {
    {SCMP_SYS(socket), {{0, SANDBOX_WHOLE, AF_PACKET}}},
    {SCMP_SYS(socket), {{0, SANDBOX_WHOLE, AF_INET}, {2, SANDBOX_WHOLE, IPPROTO_RAW}}},
    {SCMP_SYS(socket), {{0, SANDBOX_WHOLE, AF_INET6}, {2, SANDBOX_WHOLE, IPPROTO_RAW}}},
    {SCMP_SYS(bind), {{0}}},
    {SCMP_SYS(setsockopt), {{0}}},
    {SCMP_SYS(recv), {{0}}},
    {SCMP_SYS(recvfrom), {{0}}},
    {SCMP_SYS(recvmsg), {{0}}},
    {SCMP_SYS(send), {{0}}},
    {SCMP_SYS(sendto), {{0}}},
    {SCMP_SYS(sendmsg), {{0}}},
    {SCMP_SYS(sendmmsg), {{0}}},
};

static int confine(const struct privilege_user *user)
{
    const struct sandbox_list list = {calls, sizeof(calls) / sizeof(calls[0])};
    int result = privilege_retain_network(user);

    if (result < 0)
        return result;
    sandbox_hide(); /* a change of user may have undone it */
    sandbox_shut_files(NULL, "conns process");
    result = sandbox_filter_calls(&list);
    return result == -ENOSYS ? 0 : result;
}

/* Without its parent the process goes on: the engine is about to hand the VIPs over. False: a
 * configuration was lost, so the indexes may name other nodes and VIPs. */
static bool read_parent(struct process *process)
{
    struct ipc_setup *setup = malloc(sizeof(*setup));
    const long length =
        setup == NULL ? -ENOMEM : ipc_packet_receive(process->parent_fd, setup, sizeof(*setup));
    const bool is_valid = length == (long)sizeof(*setup) && ipc_setup_is_sound(setup);

    if (is_valid) {
        keep_reconfigure(process, &setup->conf);
        process->conf = setup->conf;
        process->self = setup->self;
    } else if (length == 0) {
        process->parent_fd = -1;
    }
    free(setup);
    return is_valid || length == 0 || length == -EAGAIN;
}

/* Without its engine the process cleans up. False: the engine sent an invalid message. */
static bool read_engine(struct process *process)
{
    for (unsigned i = 0; i < MESSAGES_MAX; i++) {
        union ipc_keep_message message;
        const long length = ipc_packet_receive(process->engine_fd, &message, sizeof(message));

        if (length == -EAGAIN)
            return true;
        if (length <= 0 || !ipc_keep_is_valid(&message, (size_t)length) ||
            message.type == IPC_KEEP_REPORT) {
            if (length > 0)
                log_error("the conns process received an invalid message from the engine");
            keep_end_all(process);
            (void)close(process->engine_fd);
            process->engine_fd = -1;
            return length <= 0;
        }
        process->now_ns = clock_now_ns();
        if (message.type == IPC_KEEP_ORDER)
            keep_order(process, &message.order);
        else
            keep_parcel(process, &message.parcel);
    }
    return true;
}

/* Returns the timeout for poll(). */
static int step(struct process *process)
{
    uint64_t now_ns = clock_now_ns();

    if (now_ns >= process->sweep_ns)
        process->sweep_ns =
            parking_sweep(&process->kernel, false) > 0 ? now_ns + SWEEP_NS : CLOCK_NEVER_NS;
    process->now_ns = clock_now_ns();
    process->wake_ns = process->sweep_ns;
    keep_step_all(process);
    now_ns = clock_now_ns();
    if (process->wake_ns >= now_ns + IPC_ALIVE_SLEEP_MS * NS_PER_MS)
        return IPC_ALIVE_SLEEP_MS;
    return process->wake_ns > now_ns ? (int)((process->wake_ns - now_ns) / NS_PER_MS) + 1 : 0;
}

/* The parent comes first, because an order may be about its new configuration. False: one of
 * the two was not understood. */
static bool run(struct process *process, int alive_fd)
{
    while (process->parent_fd >= 0 || process->engine_fd >= 0) {
        const int timeout_ms = step(process);
        struct pollfd sources[SOURCE_COUNT] = {{.fd = process->parent_fd, .events = POLLIN},
                                               {.fd = process->engine_fd, .events = POLLIN}};
        nfds_t count = SOURCE_PROBES;
        struct keep *probed[SOURCE_COUNT];

        for (unsigned vip = 0; vip < CONF_VIPS_MAX; vip++) {
            if (process->keeps[vip] == NULL || process->keeps[vip]->probe_fd < 0)
                continue;
            probed[count] = process->keeps[vip];
            sources[count++] = (struct pollfd){process->keeps[vip]->probe_fd, POLLIN, 0};
        }
        ipc_alive_give(alive_fd, IPC_ALIVE_SLEEP_S);
        if (poll(sources, count, timeout_ms) <= 0)
            continue;
        process->now_ns = clock_now_ns();
        for (nfds_t i = SOURCE_PROBES; i < count; i++)
            if (sources[i].revents != 0)
                keep_read_probes(probed[i]);
        if (sources[SOURCE_PARENT].revents != 0 && !read_parent(process))
            return false;
        if (sources[SOURCE_ENGINE].revents != 0 && !read_engine(process))
            return false;
    }
    return true;
}

/* No order will come for what an earlier run parked of a VIP that keeps nothing now, or
 * nothing beyond a drain. */
static void remove_leftovers(struct process *process)
{
    legacy_remove(&process->kernel, &process->conf);
    for (unsigned index = 0; index < process->conf.vip_count; index++) {
        const struct vip_ref vip = {&process->conf, index};
        const struct conf_vip *section = &process->conf.vips[index];

        if (vip_ref_count(vip) > 0 &&
            (section->keep_connections_ns == 0 || section->keep_only_on_drain))
            parking_remove(&process->kernel, parking_tag(vip));
    }
}

/* Does the kernel lack a kind of netlink socket, or does a policy of the host forbid it? Then a
 * restart would not help. */
static bool is_unsupported(int error)
{
    return error == -EPROTONOSUPPORT || error == -EAFNOSUPPORT || error == -EPERM ||
           error == -EACCES;
}

int connections_main(const struct connections_setup *setup)
{
    struct process *process = calloc(1, sizeof(*process));
    int result = -ENOMEM;

    if (process != NULL) {
        process->parent_fd = setup->parent_fd;
        process->engine_fd = setup->engine_fd;
        process->conf = setup->setup->conf;
        process->self = setup->setup->self;
        process->kernel_error = 1;
        process->serial = (uint32_t)(clock_now_ns() / 1000); /* not those of an earlier run */
        result = channels_open(&process->kernel);
    }
    if (is_unsupported(result)) {
        log_warning("connections will break when a VIP moves: cannot open a netlink socket for "
                    "nftables or sock_diag: %s",
                    strerror(-result));
        channels_close(&process->kernel);
        free(process);
        return 0;
    }
    if (result == 0) {
        remove_leftovers(process);
        result = confine(&setup->user);
    }
    if (result == 0) {
        (void)ipc_packet_send(setup->parent_fd, "", 1);
        result = run(process, setup->alive_fd) ? 0 : -EBADMSG;
    } else {
        log_error("cannot start the conns process: %s", strerror(-result));
    }
    free(process);
    return result == 0 ? 0 : 1;
}
