// SPDX-License-Identifier: MIT
#include "gateway/process.h"

#include "common/clock.h"
#include "host/host.h"
#include "host/neighbour_probe.h"
#include "host/packet.h"
#include "host/sender.h"

#include "ipc/checker.h"
#include "ipc/loop.h"
#include "log/log.h"
#include "sandbox/sandbox.h"

#include <errno.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

/* Limit per loop iteration, so that a flood cannot starve other work. */
#define READS_MAX 64

struct target {
    struct neighbour_probe probe;
    uint64_t search_ns; /* when to broadcast if a run's unicast stays unanswered; 0: never */
};

struct prober {
    const struct conf *conf;
    int checker_fd;
    int send_fd;
    int listen_fds[2]; /* IPv4, IPv6; any interface */
    struct target targets[CHECKS_MAX];
};

bool gateway_is_needed(const struct conf *conf)
{
    bool is_needed = false;

    for (unsigned i = 0; i < conf->check_count; i++)
        is_needed |= conf->checks[i].kind == CONF_CHECK_GATEWAY;
    return is_needed;
}

/* Probes the gateway at the MAC address `to`, or by broadcast. Returns 0 or -errno. */
[[nodiscard]] static int send_probe(const struct prober *prober, const struct conf_address *address,
                                    const uint8_t *to)
{
    struct host host;
    int result = host_read(&host);
    const struct kernel_link *link =
        host_find_link(&host, local_find_interface(address, host.routes, host.route_count));

    if (result < 0) {
        log_error("cannot list this host's interfaces, addresses and routes: %s",
                  strerror(-result));
    } else if (link != nullptr && link->ethernet) {
        const struct sender sender = sender_of_link(prober->conf, &host, link);
        struct sender_frames probe = sender_build_for_gateway(&sender, address, to);

        result = probe.count > 0
                     ? packet_send(prober->send_fd, link->ifindex, probe.frames, probe.count)
                     : -EADDRNOTAVAIL;
    } else {
        result = link == nullptr ? -ENETUNREACH : -EAFNOSUPPORT;
    }
    host_deinit(&host);
    return result;
}

/* Returns the state for the address, or nullptr unless a gateway check is configured for it. */
static struct target *find_target(struct prober *prober, const struct conf_address *address)
{
    struct conf_address gateway;

    for (unsigned i = 0; i < prober->conf->check_count; i++) {
        struct target *target = &prober->targets[i];

        if (!conf_check_gateway(prober->conf, i, &gateway) ||
            !conf_address_equal(&gateway, address))
            continue;
        if (!conf_address_equal(&target->probe.address, address))
            *target = (struct target){.probe.address = *address};
        return target;
    }
    return nullptr;
}

/* Broadcasts a probe, because another router may have taken over without announcing itself. */
static void search(const struct prober *prober, struct target *target)
{
    target->search_ns = 0;
    neighbour_probe_note_broadcast(&target->probe);
    (void)send_probe(prober, &target->probe.address, nullptr);
}

/* Starts one run of a check. Returns 0 or -errno. */
[[nodiscard]] static int start_check(struct prober *prober, const struct conf_address *address)
{
    struct target *target = find_target(prober, address);

    if (target == nullptr)
        return -EINVAL;
    const uint8_t *to = neighbour_probe_next_cautiously(&target->probe);

    target->search_ns = to != nullptr ? clock_now_ns() + NEIGHBOUR_PROBE_REPLY_NS : 0;
    return send_probe(prober, address, to);
}

/* Handles a received frame, and returns true if it passes a check. */
static bool handle_frame(struct prober *prober, const struct frame_binding *binding)
{
    struct target *target = find_target(prober, &binding->address);

    if (target == nullptr)
        return false;
    const bool counts = neighbour_probe_note(&target->probe, binding, clock_now_ns());

    target->search_ns = 0;
    if (target->probe.was_broadcast)
        (void)send_probe(prober, &binding->address,
                         neighbour_probe_confirm(&target->probe, clock_now_ns()));
    return counts;
}

static void read_requests(struct prober *prober)
{
    for (int n = 0; n < READS_MAX; n++) {
        struct ipc_neighbour request;
        int result;

        if (ipc_receive(prober->checker_fd, IPC_GATEWAY, &request, sizeof(request)) < 0)
            return;
        result = start_check(prober, &request.address);
        request.error = (int16_t)-result;
        if (result < 0)
            (void)ipc_send(prober->checker_fd, &request);
    }
}

static void read_replies(struct prober *prober, int frames)
{
    uint8_t bytes[256];

    for (int n = 0; n < READS_MAX; n++) {
        const long length = packet_receive(frames, 0, bytes, sizeof(bytes));
        struct ipc_neighbour answer = {.type = IPC_CHECKER_NEIGHBOUR};
        struct frame_binding binding;

        if (length == -EAGAIN || (length < 0 && length != -EINTR && length != -ENETDOWN))
            return;
        if (length <= 0 || !frame_parse(bytes, (size_t)length, &binding) ||
            !handle_frame(prober, &binding))
            continue;
        answer.address = binding.address;
        memcpy(answer.mac, binding.mac, sizeof(answer.mac));
        (void)ipc_send(prober->checker_fd, &answer);
    }
}

/* Searches for the gateways whose replies are overdue, and sets the timer for the others. */
static void search_overdue(struct prober *prober, struct loop *loop)
{
    for (unsigned i = 0; i < prober->conf->check_count; i++) {
        struct target *target = &prober->targets[i];

        if (target->search_ns > loop->now_ns)
            loop_wake_at(loop, target->search_ns);
        else if (target->search_ns != 0)
            search(prober, target);
    }
}

/* Runs one loop iteration. Returns false once the parent has closed its socket. */
static bool run_iteration(struct prober *prober, const struct gateway_setup *setup)
{
    struct loop loop;

    loop_begin(&loop, clock_now_ns());
    search_overdue(prober, &loop);
    loop_watch(&loop, setup->parent_fd, POLLIN);
    loop_watch(&loop, prober->checker_fd, POLLIN);
    loop_watch(&loop, prober->listen_fds[0], POLLIN);
    loop_watch(&loop, prober->listen_fds[1], POLLIN);
    loop_reset_watchdog(&loop, setup->alive_fd);
    (void)loop_wait(&loop);
    if (loop_events(&loop, setup->parent_fd) != 0 &&
        ipc_receive(setup->parent_fd, IPC_PARENT_TO_HELPER, setup->setup, sizeof(*setup->setup)) <
            0)
        return false;
    if (loop_events(&loop, prober->checker_fd) != 0)
        read_requests(prober);
    for (unsigned i = 0; i < 2; i++)
        if (loop_events(&loop, prober->listen_fds[i]) != 0)
            read_replies(prober, prober->listen_fds[i]);
    return true;
}

int gateway_main(const struct gateway_setup *setup)
{
    struct prober prober = {
        .conf = &setup->setup->conf,
        .checker_fd = setup->checker_fd,
        .send_fd = packet_open(),
        .listen_fds = {packet_listen(0, AF_INET, nullptr), packet_listen(0, AF_INET6, nullptr)}};
    int error = prober.send_fd < 0 ? prober.send_fd : prober.listen_fds[0];

    if (error >= 0)
        error = privilege_drop_engine(&setup->user);
    if (error < 0) {
        log_error("cannot probe gateways: %s", strerror(-error));
        return 1;
    }
    sandbox_forbid_dumps();
    sandbox_try_forbid_files(nullptr, "gateway process");
    while (run_iteration(&prober, setup)) {
    }
    return 0;
}
