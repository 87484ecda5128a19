// SPDX-License-Identifier: MIT
#include "hooks/assignment.h"

#include "common/span.h"

#include <string.h>

/* After a move, and between retries, the delay doubles from 1 s to 32 s. */
#define RETRY_DOUBLINGS 5U
#define ROUTINE_CALL_NS (NS_PER_S << RETRY_DOUBLINGS)

/* The tightest API limits are Hetzner's 3600 requests an hour and DigitalOcean's 250 a minute,
 * shared with other programs. Each call looks up every address, so these delays per address limit
 * routine calls to 720 lookups an hour, and confirmations to 120 a minute. */
#define ROUTINE_PER_ADDRESS_NS (5 * NS_PER_S)
#define LEAST_PER_ADDRESS_NS   (NS_PER_S / 2)

/* Limits calls while peers flap: a burst of this many, then two per routine interval. */
#define CALL_BURST 16U

/* If another node keeps taking the addresses, a holder doubles the interval of its routine calls up
 * to BACKOFF_DOUBLINGS times. A holder for which should_back_off() is false first takes them back
 * LOSSES_BEFORE_BACKOFF times without backing off. */
#define LOSSES_BEFORE_BACKOFF 3U
#define BACKOFF_DOUBLINGS     3U

#define FAILURES_TO_REPORT RETRY_DOUBLINGS /* consecutive failed lookups: 15 s or more */
#define UNDO_WITHIN_NS     (64 * NS_PER_S) /* a former holder's API request may take this long */
#define CALL_TIMEOUT_NS    (60 * NS_PER_S) /* timeout of a call, in case the checker has died */

struct assignment_subject assignment_subject(const struct conf *conf,
                                             const struct core_config *config, uint8_t vip)
{
    return (struct assignment_subject){.vip = config->vips[vip].id,
                                       .addresses = config->vips[vip].addresses,
                                       .hook = conf->hook_id,
                                       .is_cloud = conf->hook_is_cloud};
}

static bool has_subject(const struct assignment *assignment, struct assignment_subject subject)
{
    return assignment->subject.vip == subject.vip && assignment->subject.hook == subject.hook;
}

/* Clears the state that applies only while this node holds the VIP. */
static void reset(struct assignment *assignment, struct assignment_subject subject)
{
    const bool is_same = has_subject(assignment, subject);

    *assignment = (struct assignment){.subject = subject,
                                      .hook_moves = is_same && assignment->hook_moves,
                                      .hook_locates = is_same && assignment->hook_locates};
}

/* Starts tracking a VIP that this node holds. The first hook call is due at once. */
static void restart(struct assignment *assignment, struct assignment_subject subject)
{
    reset(assignment, subject);
    assignment->hook_moves |= subject.is_cloud;
    assignment->is_held = true;
    assignment->state = ASSIGNED_PENDING;
}

static void await_result(struct assignment *assignment, struct mono now)
{
    assignment->is_calling = true;
    assignment->due = mono_add(now, CALL_TIMEOUT_NS);
}

void assignment_begin(struct assignment *assignment, struct assignment_subject subject,
                      struct mono now)
{
    restart(assignment, subject);
    await_result(assignment, now);
}

void assignment_reassert(struct assignment *assignment, struct mono now)
{
    if (!assignment->is_held || !assignment->hook_moves)
        return;
    if (assignment->state == ASSIGNED_YES)
        assignment->state = ASSIGNED_PENDING;
    assignment->confirmations = assignment->losses = 0;
    await_result(assignment, now);
}

void assignment_update(struct assignment *assignment, struct assignment_subject subject, bool holds,
                       struct mono now)
{
    const bool is_same = has_subject(assignment, subject);
    const bool is_reloaded = !is_same || assignment->subject.addresses != subject.addresses;

    if (holds && is_reloaded && (subject.is_cloud || (is_same && assignment->hook_moves))) {
        restart(assignment, subject);
    } else if (!holds || !is_same) {
        reset(assignment, subject);
    } else if (assignment->is_calling && mono_reached(now, assignment->due)) {
        assignment->is_calling = false;
        assignment->state = assignment->hook_moves ? assignment->state : ASSIGNED_UNKNOWN;
    }
}

static uint64_t routine_interval_ns(const struct assignment_cluster *cluster)
{
    return span_max(ROUTINE_CALL_NS, cluster->address_count * ROUTINE_PER_ADDRESS_NS);
}

/* Returns the next delay of an exponential backoff that ends at `last_ns`, and advances `count`. */
static uint64_t next_backoff_ns(uint8_t *count, uint64_t last_ns)
{
    return *count < RETRY_DOUBLINGS ? NS_PER_S << (*count)++ : last_ns;
}

/* Returns true if this holder should call the hook less often during a partition, where each move
 * interrupts the clients. The side with more nodes wins; on a tie, the side that held the VIP
 * before. The loser must keep calling, or it would not notice that the winner has died. */
static bool should_back_off(const struct assignment *assignment,
                            const struct assignment_cluster *cluster)
{
    return cluster->live < cluster->silent ||
           (cluster->live == cluster->silent && !assignment->is_incumbent);
}

/* Records a successful call, and returns when the next one is due. */
static struct mono note_success(struct assignment *assignment, const struct ipc_hook_result *result,
                                const struct assignment_cluster *cluster, struct mono now)
{
    const unsigned tolerated = should_back_off(assignment, cluster) ? 0 : LOSSES_BEFORE_BACKOFF;

    if (assignment->state != ASSIGNED_YES)
        assignment->final_at = mono_add(now, UNDO_WITHIN_NS);
    else if (result->found != IPC_HOOK_FOUND_ELSEWHERE)
        assignment->losses = 0;
    else if (assignment->losses < tolerated + BACKOFF_DOUBLINGS)
        assignment->losses++;
    assignment->state = ASSIGNED_YES;
    assignment->failures = 0;
    /* If the hook does not report where it found the addresses, the holder cannot tell when to back
     * off. The calls that confirm the move must then stop, or the holders on both sides of a
     * partition would take the addresses from each other forever. */
    if (!assignment->hook_locates) {
        return assignment->confirmations <= RETRY_DOUBLINGS
                   ? mono_add(now, NS_PER_S << assignment->confirmations++)
                   : MONO_NEVER;
    }
    if (assignment->losses > tolerated) {
        const unsigned excess = assignment->losses - tolerated;

        assignment->confirmations = RETRY_DOUBLINGS;
        return mono_add(now, routine_interval_ns(cluster)
                                 << (excess < BACKOFF_DOUBLINGS ? excess : BACKOFF_DOUBLINGS));
    }
    return mono_add(now, next_backoff_ns(&assignment->confirmations, routine_interval_ns(cluster)));
}

/* Returns true if a failed call means that the addresses are not assigned to this node. That is
 * assumed within UNDO_WITHIN_NS of a move, if the hook did not say where the addresses are. */
static bool is_misplaced(const struct assignment *assignment, const struct ipc_hook_result *result,
                         struct mono now)
{
    return assignment->state != ASSIGNED_YES || !assignment->hook_moves ||
           !assignment->hook_locates || result->found == IPC_HOOK_FOUND_ELSEWHERE ||
           (result->found == IPC_HOOK_FOUND_UNSPECIFIED && mono_before(now, assignment->final_at));
}

static void schedule_call(struct assignment *assignment, const struct ipc_hook_result *result,
                          const struct assignment_cluster *cluster, struct mono now)
{
    const uint64_t cost_ns = routine_interval_ns(cluster) / 2;

    assignment->earliest = mono_add(now, result->wait_s * NS_PER_S);
    /* While clients are not served, only the provider's rate limit may delay a retry. */
    if (assignment->state != ASSIGNED_YES || !assignment->hook_locates)
        return;
    assignment->earliest = mono_max(assignment->earliest,
                                    mono_add(now, cluster->address_count * LEAST_PER_ADDRESS_NS));
    if (result->end == IPC_HOOK_END_MOVED) {
        assignment->budget_until = mono_add(mono_max(assignment->budget_until, now), cost_ns);
        assignment->earliest = mono_max(assignment->earliest,
                                        mono_sub(assignment->budget_until, CALL_BURST * cost_ns));
    }
}

void assignment_note_result(struct assignment *assignment, const struct ipc_hook_result *result,
                            const struct assignment_cluster *cluster, struct mono now)
{
    if (result->end == IPC_HOOK_END_DONE ||
        (result->end == IPC_HOOK_END_FAILED && !assignment->hook_moves)) {
        if (assignment->is_held) {
            *assignment = (struct assignment){
                .subject = assignment->subject,
                .is_held = true,
                .state = result->end == IPC_HOOK_END_DONE ? ASSIGNED_YES : ASSIGNED_UNKNOWN};
        }
        return;
    }
    assignment->hook_locates |= result->found != IPC_HOOK_FOUND_UNSPECIFIED;
    if (!assignment->is_held) {
        assignment->hook_moves = true;
        return;
    }
    if (result->end == IPC_HOOK_END_MOVED) {
        assignment->due = note_success(assignment, result, cluster, now);
    } else if (is_misplaced(assignment, result, now)) {
        assignment->state = ASSIGNED_NO;
        assignment->due = mono_add(now, next_backoff_ns(&assignment->failures, ROUTINE_CALL_NS));
    } else {
        assignment->due =
            mono_add(now, next_backoff_ns(&assignment->failures, routine_interval_ns(cluster)));
    }
    assignment->hook_moves = true;
    assignment->is_calling = false;
    schedule_call(assignment, result, cluster, now);
    memcpy(assignment->detail, result->detail, sizeof assignment->detail);
}

void assignment_recheck(struct assignment *assignment, bool has_died)
{
    assignment->is_incumbent |= has_died && assignment->state == ASSIGNED_YES;
    if (!assignment->hook_locates)
        return;
    assignment->confirmations = assignment->losses = 0;
    if (!assignment->is_calling && assignment->state == ASSIGNED_YES)
        assignment->due = (struct mono){};
}

bool assignment_is_unused(const struct assignment *assignment)
{
    return assignment->state == ASSIGNED_YES && !assignment->hook_moves;
}

struct mono assignment_due(const struct assignment *assignment)
{
    if (!assignment->is_held || !assignment->hook_moves || assignment->is_calling)
        return MONO_NEVER;
    return mono_max(assignment->due, assignment->earliest);
}

const char *assignment_begin_call(struct assignment *assignment, struct mono now)
{
    await_result(assignment, now);
    return assignment->state == ASSIGNED_NO ? "the last call did not move the addresses"
                                            : "confirming the move";
}

static const char *detail_of(const struct assignment *assignment)
{
    return assignment->detail[0] != '\0' ? assignment->detail : "no reason given";
}

const char *assignment_move_error(const struct assignment *assignment)
{
    return assignment->state == ASSIGNED_NO ? detail_of(assignment) : nullptr;
}

const char *assignment_lookup_error(const struct assignment *assignment)
{
    return assignment->state == ASSIGNED_YES && assignment->failures >= FAILURES_TO_REPORT
               ? detail_of(assignment)
               : nullptr;
}

const char *assignment_status(const struct assignment *assignment, const struct vip_view *view)
{
    const enum assigned state = view->state == VIP_HOLDING ? assignment->state : view->assigned;
    const bool is_needed = assignment->hook_moves || state == ASSIGNED_NO ||
                           (assignment->subject.is_cloud && state != ASSIGNED_UNKNOWN);

    if (view->holder == NODE_NONE || !is_needed)
        return nullptr;
    /* A trimmed record does not report the assignment, but a reply to a ping proves the move. */
    return assigned_name(state == ASSIGNED_UNKNOWN && view->verified != 0 ? ASSIGNED_YES : state);
}
