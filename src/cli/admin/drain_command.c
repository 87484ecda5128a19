// SPDX-License-Identifier: MIT
/*
 * `vipgossip drain` and `vipgossip undrain`. A drained node hands over its VIPs, and takes none
 * while another candidate is alive. The state process saves the drain, so it survives a restart.
 */
#include "admin/command.h"
#include "operation.h"

#include "ipc/connections.h"
#include "ipc/control.h"
#include "shared/duration.h"
#include "shared/json_field.h"
#include "status/pool.h"

#include <inttypes.h>
#include <stdbool.h>
#include <unistd.h>

/* Saving the drain writes one small file. If that takes longer than this, the disk is hung. */
#define SAVE_WAIT_MS 5000
#define SLOW_POLL_MS 500 /* poll interval while waiting for connections to end */

/* If the new holder does not report the cloud provider's move, a ping may confirm it. This is how
 * long to wait for that. */
#define PING_WAIT_MS 30000

/* Connections are preserved this much longer than --wait, so that the final report can count them.
 */
#define PRESERVE_MARGIN_MS 250
#define PRESERVE_MAX_MS    (INT64_C(24) * 60 * 60 * 1000)

#define UNHEALTHY 1 /* snapshot_vip.tier */

/* Returns how long the daemon should preserve connections on VIPs that do not set keep_connections.
 */
static int64_t preserve_ms(int64_t wait_ms)
{
    if (wait_ms == 0)
        return 0;
    return (wait_ms < PRESERVE_MAX_MS ? wait_ms : PRESERVE_MAX_MS) + PRESERVE_MARGIN_MS;
}

/* A pool's address without a ready container is on no node, and cannot come to this one. */
static bool is_selected(const struct operation *operation, const struct snapshot_vip *vip)
{
    return (operation->invocation->vip == NULL ||
            snapshot_vip_is(vip, operation->invocation->vip)) &&
           !pool_lacks_container(vip) && !snapshot_is_free(vip);
}

/* Returns true if another node holds the VIP, and this node has removed its addresses. */
static bool is_elsewhere(const struct snapshot *facts, const struct snapshot_vip *vip)
{
    return vip->holder != NULL && !snapshot_equals(facts->node, vip->holder) &&
           vip->state == VIP_IS_STANDBY && !vip->in_kernel;
}

/* In a cloud, clients reach the new holder only once the provider has moved the addresses. */
static bool has_moved(const struct snapshot *facts, const struct snapshot_vip *vip)
{
    return is_elsewhere(facts, vip) &&
           (vip->assignment == NULL || snapshot_equals(vip->assignment, "done"));
}

/* Returns true if the VIP has moved, or nothing suggests otherwise. Older versions do not report
 * the cloud provider's move, and a ping may never confirm it: ICMP may be filtered, or this host
 * may also have the address. */
static bool may_have_moved(const struct snapshot *facts, const struct snapshot_vip *vip)
{
    return has_moved(facts, vip) ||
           (is_elsewhere(facts, vip) && snapshot_equals(vip->assignment, "unknown") &&
            vip->unverified_by.count == 0);
}

static bool cloud_has_not_failed(const struct snapshot *facts, const struct snapshot_vip *vip)
{
    return !is_elsewhere(facts, vip) || !snapshot_equals(vip->assignment, "failed");
}

/* A node whose check has failed takes a VIP if no better one is up (fail_open). The drain is to
 * blame only if nothing else keeps this node from serving it. */
static bool is_served(const struct snapshot *facts, const struct snapshot_vip *vip)
{
    const struct snapshot_node *self = snapshot_self(facts);

    return !is_elsewhere(facts, vip) || vip->tier != UNHEALTHY ||
           !snapshot_equals(vip->stands_back, "drained") || self->healthy == TRUTH_NO ||
           snapshot_has(&self->unhealthy_vips, vip->name);
}

static int64_t kept_connections(const struct snapshot_vip *vip)
{
    return vip->kept_connections.here > 0 ? vip->kept_connections.here : 0;
}

/* Returns true if neither the VIP nor any of its connections remain on this node. */
static bool has_left_entirely(const struct snapshot *facts, const struct snapshot_vip *vip)
{
    return may_have_moved(facts, vip) && !vip->kept_connections.counting &&
           kept_connections(vip) == 0;
}

static int64_t count_preserved(const struct operation *operation, const struct snapshot *facts)
{
    int64_t ret = 0;

    EACH_VIP (vip, facts)
        ret += is_selected(operation, vip) ? kept_connections(vip) : 0;
    return ret;
}

static void print_unmoved(const struct snapshot_vip *vip, FILE *out)
{
    (void)fprintf(out, "%s: held by %s, but ", vip->name, vip->holder);
    if (snapshot_equals(vip->assignment, "pending"))
        (void)fputs("the provider has not moved its addresses yet\n", out);
    else if (snapshot_equals(vip->assignment, "failed"))
        (void)fprintf(
            out, "the hook there has failed to move its addresses; see 'vipgossip status' on %s\n",
            vip->holder);
    else
        (void)fprintf(out,
                      "neither that node nor a ping confirms that its addresses have moved; see "
                      "'vipgossip status' on %s\n",
                      vip->holder);
}

/* Prints one line about the VIP, such as "ingress: held by swarm-2". */
static void print_vip(const struct snapshot *facts, const struct snapshot_vip *vip, FILE *out)
{
    const char *name = vip->name;
    const char *holder = vip->holder;

    if (!is_served(facts, vip))
        (void)fprintf(out, "%s: held by %s, which is unhealthy; see 'vipgossip status' on %s\n",
                      name, holder, holder);
    else if (is_elsewhere(facts, vip) && !has_moved(facts, vip))
        print_unmoved(vip, out);
    else if (is_elsewhere(facts, vip) && kept_connections(vip) > 0)
        (void)fprintf(out,
                      "%s: held by %s; connections still open on this node: %s%" PRId64
                      " (for at most %s)\n",
                      name, holder, count_limit_prefix(kept_connections(vip)),
                      kept_connections(vip), duration_from_ms(vip->kept_connections.ends_ms).text);
    else if (is_elsewhere(facts, vip) && vip->kept_connections.counting)
        (void)fprintf(out, "%s: held by %s; still counting its connections on this node\n", name,
                      holder);
    else if (is_elsewhere(facts, vip))
        (void)fprintf(out, "%s: held by %s\n", name, holder);
    else if (holder == NULL)
        (void)fprintf(out, "%s: no holder at the moment; see 'vipgossip status'\n", name);
    else if (vip->next != NULL)
        (void)fprintf(out, "%s: still here, moving to %s\n", name, vip->next);
    else
        (void)fprintf(
            out, "%s: stays here until another node can take over; see 'vipgossip status'\n", name);
}

static void print_state(const struct operation *operation, const struct snapshot *facts)
{
    FILE *out = operation->invocation->streams.out;
    const char *vip = operation->invocation->vip;

    (void)fprintf(out, "%s is %s%s%s\n", snapshot_text_or(facts->node, "this node"),
                  operation->undoes ? "no longer drained" : "drained", vip != NULL ? " for " : "",
                  vip != NULL ? vip : "");
    if (operation->undoes)
        return;
    EACH_VIP (item, facts)
        if (is_selected(operation, item))
            print_vip(facts, item, out);
}

static json_t *vip_to_json(const struct snapshot_vip *vip)
{
    return json_pack("{s:s, s:s?, s:I, s:b, s:o*, s:s*}", "name", vip->name, "holder", vip->holder,
                     "connections_left", (json_int_t)kept_connections(vip), "counting",
                     vip->kept_connections.counting, "capped",
                     kept_connections(vip) >= IPC_COUNT_CAPPED ? json_true() : NULL, "assignment",
                     vip->assignment);
}

static bool is_wait_over(const struct operation *operation, const struct snapshot *facts)
{
    const int64_t waited_ms = clock_now_ms() - operation->begin_ms;
    const int64_t wait_ms = operation->invocation->wait_ms;

    if (facts->drain.is_known && facts->drain.saved == TRUTH_UNKNOWN && waited_ms < SAVE_WAIT_MS)
        return false;
    /* If no client is served after the move, report that at once. */
    if (wait_ms < 0 || waited_ms >= wait_ms ||
        !operation_every_vip(operation, facts, cloud_has_not_failed) ||
        !operation_every_vip(operation, facts, is_served))
        return true;
    return operation_every_vip(operation, facts, has_left_entirely) &&
           (waited_ms >= PING_WAIT_MS || operation_every_vip(operation, facts, has_moved));
}

static int print_result(const struct operation *operation, const struct snapshot *facts)
{
    FILE *err = operation->invocation->streams.err;
    int code = CLI_DONE;

    if ((operation->invocation->flags & FLAG_JSON) != 0)
        operation_print_json(operation, facts, "drained", vip_to_json);
    else
        print_state(operation, facts);
    if (facts->drain.saved != TRUTH_YES) {
        cli_error(err,
                  "the change cannot be saved (%s) and lasts only until the daemon restarts: make "
                  "state_dir writable for vipgossipd",
                  snapshot_text_or(facts->drain.error, "the disk does not respond"));
        code = CLI_REFUSED;
    }
    if (operation->invocation->wait_ms < 0)
        return code;
    if (!operation_every_vip(operation, facts, is_served)) {
        cli_error(err, "a VIP has moved to an unhealthy node, because no healthy one is up; "
                       "'vipgossip undrain' brings it back");
        code = CLI_REFUSED;
    } else if (!operation_every_vip(operation, facts, cloud_has_not_failed)) {
        cli_error(err, "the provider has not moved every VIP; this node stays drained until you "
                       "run 'vipgossip undrain'");
        code = CLI_REFUSED;
    } else if (!operation_every_vip(operation, facts, may_have_moved)) {
        cli_error(err, "not every VIP has moved to another node after %" PRId64 " ms",
                  operation->invocation->wait_ms);
        code = CLI_REFUSED;
    } else if (!operation_every_vip(operation, facts, has_moved)) {
        cli_error(err, "note: nothing shows whether the provider has moved every VIP; check that "
                       "clients are served");
    }
    return code;
}

/* On a terminal, updates one line with the remaining connections and time. */
static void print_progress(const struct operation *operation, const struct snapshot *facts)
{
    FILE *out = operation->invocation->streams.out;
    const int64_t count = count_preserved(operation, facts);

    if (count == 0 || (operation->invocation->flags & FLAG_JSON) != 0 || isatty(fileno(out)) != 1)
        return;
    (void)fprintf(
        out, "\r\033[K%s%" PRId64 " connection%s left, waiting for %s more",
        count_limit_prefix(count), count, count == 1 ? "" : "s",
        duration_from_ms(operation->begin_ms + operation->invocation->wait_ms - clock_now_ms())
            .text);
    (void)fflush(out);
}

static void end_progress(const struct operation *operation)
{
    FILE *out = operation->invocation->streams.out;

    if ((operation->invocation->flags & FLAG_JSON) == 0 && isatty(fileno(out)) == 1)
        (void)fputs("\r\033[K", out);
}

static long pause_ms(const struct operation *operation, const struct snapshot *facts)
{
    const int64_t left_ms = operation->begin_ms + operation->invocation->wait_ms - clock_now_ms();

    if (is_wait_over(operation, facts)) {
        end_progress(operation);
        return 0;
    }
    print_progress(operation, facts);
    if (count_preserved(operation, facts) == 0 || left_ms < QUERY_POLL_MS)
        return QUERY_POLL_MS;
    return left_ms < SLOW_POLL_MS ? (long)left_ms : SLOW_POLL_MS;
}

int drain_command(const struct invocation *invocation)
{
    struct operation operation = {invocation, false, is_selected, pause_ms,
                                  .print_result = print_result};
    char timed[CONTROL_REQUEST_MAX];

    if (invocation->wait_ms < 0)
        return operation_run(&operation, CONTROL_DRAIN, NULL);
    (void)snprintf(timed, sizeof(timed), CONTROL_DRAIN_FOR " %" PRId64,
                   preserve_ms(invocation->wait_ms));
    return operation_run(&operation, timed, CONTROL_DRAIN);
}

int undrain_command(const struct invocation *invocation)
{
    struct operation operation = {invocation, true, is_selected, pause_ms,
                                  .print_result = print_result};

    return operation_run(&operation, CONTROL_UNDRAIN, NULL);
}
