// SPDX-License-Identifier: MIT
#include "base/probes.h"

#include "common/span.h"

#include <stdlib.h>
#include <string.h>

#define TIMEOUT_MS     500
#define CONNECTING_MAX 64
/* Regular rounds begin on a whole second, so that many probes share one wake-up. A round tests one
 * port of each container, and they share a budget for more. That bounds the cost of many ports. */
#define ROUND_EVERY_MS    10000
#define ROUND_GRID_MS     1000
#define ROUND_PORTS_MAX   4
#define ROUND_EXTRA_PORTS 32
/* Retries of a container that accepts on no port, and of one that accepts on some. */
#define RETRY_MIN_MS         20
#define RETRY_MAX_MS         2000
#define PARTIAL_RETRY_MIN_MS 100
/* A service that has worked, or an address that has only just moved, may fail for this long. */
#define FAILURE_GRACE_MS 2000

/* What the ports of a target have replied, with one bit per port. */
struct replies {
    uint32_t accepted;
    uint32_t refused;
    uint32_t silent;
};

struct probe {
    uv_timer_t timer; /* for the next attempt, or the end of this one */
    struct probes *all;
    struct probe *next;
    struct probe_target target;
    struct probe_result result;
    struct replies reported; /* the basis of `result` */
    struct replies latest;
    uint32_t due;        /* one bit per port that this round has yet to test; the lowest is next */
    unsigned turn;       /* index of the port with which the next regular round begins */
    int fd;              /* the socket of the attempt, or -1 */
    uv_poll_t *poll;     /* nullptr unless the attempt has to wait */
    uint64_t began_ms;   /* when the attempt began */
    uint64_t round_ms;   /* when the next regular round is due */
    uint64_t changed_ms; /* when the target last started or changed, or 0 */
    uint64_t failing_ms; /* since when `latest` has been worse than `reported`, or 0 */
    bool is_wanted;
};

static void on_timer(uv_timer_t *timer);

/* The handle is the first member of what was allocated. */
static void on_closed(uv_handle_t *handle)
{
    free(handle);
}

static uint32_t all_ports(const struct probe *probe)
{
    return (uint32_t)((UINT64_C(1) << probe->target.port_count) - 1);
}

/* --- results --- */

static struct probe_result summarize(const struct probe *probe)
{
    const struct replies *latest = &probe->latest;
    struct probe_result ret = {PROBE_IMPOSSIBLE, probe->target.ports[0], latest->refused};

    if (latest->accepted != 0) {
        ret.outcome = PROBE_ACCEPTED;
    } else if (latest->refused == all_ports(probe)) {
        ret.outcome = PROBE_REFUSED;
    } else if (latest->silent != 0) {
        ret.outcome = PROBE_SILENT;
        ret.port = probe->target.ports[__builtin_ctz(latest->silent)];
    }
    return ret;
}

/* A port that falls silent after a refusal has to stay so too, or a container would look better
 * while it exits. */
static bool needs_confirmation(const struct probe *probe)
{
    const struct replies *before = &probe->reported;
    const struct replies *latest = &probe->latest;

    if (probe->target.is_remote != 0)
        return latest->accepted == 0 &&
               (before->accepted != 0 || probe->result.outcome == PROBE_PENDING);
    return (before->accepted & ~latest->accepted) != 0 ||
           (before->refused & ~(latest->refused | latest->accepted)) != 0;
}

static void update_result(struct probe *probe)
{
    const uint64_t now_ms = uv_now(probe->all->loop);
    const struct probe_result result = summarize(probe);

    if (needs_confirmation(probe)) {
        probe->failing_ms = probe->failing_ms != 0 ? probe->failing_ms : now_ms;
        if (now_ms - probe->failing_ms < FAILURE_GRACE_MS)
            return;
    }
    probe->failing_ms = 0;
    probe->reported = probe->latest;
    if (result.outcome == probe->result.outcome && result.refused == probe->result.refused)
        return;
    if (probe->result.outcome != PROBE_PENDING || probe->target.is_new != 0)
        probe->changed_ms = now_ms;
    probe->result = result;
    probe->all->changed(probe->all->arg);
}

/* --- rounds --- */

/* Returns the pause before the ports that do not accept are tried again. It grows from the last
 * change on, until only the regular rounds are left. */
static uint64_t retry_pause_ms(const struct probe *probe, uint64_t now_ms)
{
    const struct replies *latest = &probe->latest;
    const uint64_t age_ms = probe->changed_ms != 0 ? now_ms - probe->changed_ms : UINT32_MAX;

    if (probe->failing_ms != 0)
        return TIMEOUT_MS;
    if (probe->target.is_stopping != 0)
        return RETRY_MAX_MS;
    if (probe->target.is_remote != 0) /* a firewall may log each probe from another node */
        return latest->accepted == 0 ? age_ms / 16 + TIMEOUT_MS : ROUND_EVERY_MS;
    if (latest->accepted != 0)
        return latest->refused != 0 ? age_ms / 4 + PARTIAL_RETRY_MIN_MS : ROUND_EVERY_MS;
    if (latest->refused == 0 && age_ms > FAILURE_GRACE_MS)
        return ROUND_EVERY_MS;
    return span_min(age_ms / 16 + RETRY_MIN_MS, RETRY_MAX_MS);
}

static uint32_t take_regular_ports(struct probe *probe)
{
    const unsigned share = 1 + ROUND_EXTRA_PORTS / probe->all->local_count;
    uint32_t ret = 0;

    for (unsigned i = 0; i < share && i < ROUND_PORTS_MAX; i++) {
        ret |= 1U << probe->turn;
        probe->turn = (probe->turn + 1) % probe->target.port_count;
    }
    return ret;
}

/* Chooses the ports of a round. Another node's address needs only one port that accepts, because
 * that node tests the others itself. */
static void begin_round(struct probe *probe)
{
    const uint64_t now_ms = uv_now(probe->all->loop);
    const bool is_regular = now_ms >= probe->round_ms;

    if (is_regular)
        probe->round_ms = now_ms - now_ms % ROUND_GRID_MS + ROUND_EVERY_MS;
    if (probe->failing_ms != 0 || probe->latest.accepted == 0 || probe->target.is_stopping != 0)
        probe->due = all_ports(probe);
    else if (probe->target.is_remote != 0)
        probe->due = probe->latest.accepted;
    else
        probe->due = is_regular ? take_regular_ports(probe) : probe->latest.refused;
}

static void end_round(struct probe *probe)
{
    const uint64_t now_ms = uv_now(probe->all->loop);
    const uint64_t left_ms = probe->round_ms > now_ms ? probe->round_ms - now_ms : TIMEOUT_MS;

    update_result(probe);
    (void)uv_timer_start(&probe->timer, on_timer, span_min(retry_pause_ms(probe, now_ms), left_ms),
                         0);
}

/* --- attempts --- */

static void hang_up(struct probe *probe)
{
    if (probe->fd < 0)
        return;
    if (probe->poll != nullptr) {
        uv_close((uv_handle_t *)probe->poll, on_closed);
        probe->poll = nullptr;
        probe->all->connecting--;
    }
    uv_update_time(probe->all->loop);
    handshake_end(probe->fd, uv_now(probe->all->loop) - probe->began_ms);
    probe->fd = -1;
}

static void set_port(uint32_t *ports, uint32_t port, bool is_set)
{
    *ports = is_set ? *ports | port : *ports & ~port;
}

/* PROBE_PENDING stands for a timeout. More of those may follow, so the result does not wait. */
static void end_attempt(struct probe *probe, enum probe_outcome outcome)
{
    const uint32_t port = 1U << __builtin_ctz(probe->due);
    const bool has_timed_out = outcome == PROBE_PENDING;

    hang_up(probe);
    set_port(&probe->latest.accepted, port, outcome == PROBE_ACCEPTED);
    set_port(&probe->latest.refused, port, outcome == PROBE_REFUSED);
    set_port(&probe->latest.silent, port, outcome == PROBE_SILENT || has_timed_out);
    probe->due &= ~port;
    if (probe->target.is_remote != 0 && (outcome == PROBE_ACCEPTED || has_timed_out))
        probe->due = 0;
    if (has_timed_out)
        update_result(probe);
}

static void on_connected(uv_poll_t *poll, int, int)
{
    struct probe *probe = poll->data;

    on_timer(&probe->timer);
}

static bool await_reply(struct probe *probe)
{
    uv_poll_t *poll = malloc(sizeof(*poll));

    if (poll == nullptr || uv_poll_init(probe->all->loop, poll, probe->fd) != 0) {
        free(poll);
        return false;
    }
    poll->data = probe;
    probe->poll = poll;
    probe->all->connecting++;
    (void)uv_poll_start(poll, UV_WRITABLE, on_connected);
    (void)uv_timer_start(&probe->timer, on_timer, TIMEOUT_MS, 0);
    return true;
}

/* A container on this host has usually replied by the time that connect() returns. */
static enum probe_outcome begin_attempt(struct probe *probe)
{
    const struct probe_target *target = &probe->target;

    uv_update_time(probe->all->loop);
    probe->began_ms = uv_now(probe->all->loop);
    probe->fd = handshake_begin(&target->address, target->ports[__builtin_ctz(probe->due)],
                                target->is_remote == 0);
    if (probe->fd < 0)
        return PROBE_IMPOSSIBLE;
    const enum probe_outcome outcome = handshake_outcome(probe->fd);

    return outcome != PROBE_PENDING || await_reply(probe) ? outcome : PROBE_IMPOSSIBLE;
}

static void on_timer(uv_timer_t *timer)
{
    struct probe *probe = timer->data;

    if (probe->fd >= 0)
        end_attempt(probe, handshake_outcome(probe->fd));
    else if (probe->due == 0)
        begin_round(probe);
    while (probe->due != 0) {
        if (probe->all->connecting >= CONNECTING_MAX) {
            (void)uv_timer_start(timer, on_timer, RETRY_MIN_MS, 0);
            return;
        }
        const enum probe_outcome outcome = begin_attempt(probe);

        if (outcome == PROBE_PENDING)
            return;
        end_attempt(probe, outcome);
    }
    end_round(probe);
}

struct probe_result probes_request(struct probes *probes, const struct probe_target *target)
{
    struct probe *probe = probes->first;

    while (probe != nullptr &&
           (probe->target.id != target->id || memcmp(&probe->target, target, sizeof(*target)) != 0))
        probe = probe->next;
    if (probe == nullptr) {
        probe = target->port_count > 0 ? calloc(1, sizeof(*probe)) : nullptr;
        if (probe == nullptr)
            return (struct probe_result){.outcome = PROBE_IMPOSSIBLE};
        probe->all = probes;
        probe->fd = -1;
        probe->next = probes->first;
        probe->target = *target;
        probes->first = probe;
        probes->local_count += target->is_remote == 0 ? 1 : 0;
        (void)uv_timer_init(probes->loop, &probe->timer);
        probe->timer.data = probe;
        (void)uv_timer_start(&probe->timer, on_timer, target->is_remote ? TIMEOUT_MS : 0, 0);
    }
    probe->is_wanted = true;
    return probe->result;
}

void probes_end_unused(struct probes *probes)
{
    struct probe **at = &probes->first;

    while (*at != nullptr) {
        struct probe *probe = *at;

        if (probe->is_wanted) {
            probe->is_wanted = false;
            at = &probe->next;
            continue;
        }
        *at = probe->next;
        probes->local_count -= probe->target.is_remote == 0 ? 1 : 0;
        hang_up(probe);
        uv_close((uv_handle_t *)&probe->timer, on_closed);
    }
}
