// SPDX-License-Identifier: MIT
#include "rollback.h"

#include "boot_order.h"
#include "keepalived.h"
#include "progress.h"
#include "watcher.h"

#include "ipc/control.h"
#include "shared/duration.h"
#include "shared/invocation.h"

#include <limits.h>
#include <poll.h>
#include <unistd.h>

#define START_MS 1000 /* keepalived exits within this time if its configuration is unusable */

/* Returns true if keepalived may start while vipgossip still holds the VIPs. Scripts, services and
 * virtual MAC addresses would collide. */
static bool can_overlap(const struct conf *conf)
{
    for (unsigned i = 0; i < conf->vip_count; i++)
        if (conf->vips[i].services.count > 0 || conf->vips[i].has_mac)
            return false;
    return conf->notify_count == 0;
}

/* Waits, and then returns whether keepalived still runs. */
static bool keepalived_survives(const struct migration *self, int64_t wait_ms)
{
    (void)poll(nullptr, 0, wait_ms < INT_MAX ? (int)wait_ms : INT_MAX);
    return !keepalived_has_failed(self->keepalived, &self->conf);
}

/* Starts keepalived, and returns whether it keeps running. If vipgossipd still serves, also waits
 * until keepalived is master. */
static bool start_keepalived(const struct migration *self, bool overlaps)
{
    const char *verb = keepalived_balances(&self->conf) ? "reload-or-restart" : "start";

    if (!RUN(self, "systemctl", verb, self->keepalived) || !keepalived_survives(self, START_MS))
        return false;
    const struct keepalived_timers timers = keepalived_read_timers(&self->conf);
    const int64_t master_ms = timers.start_delay_ms + timers.master_down_ms;

    if (timers.start_delay_ms > 0) {
        (void)fprintf(self->out,
                      "keepalived has a startup delay, and needs up to %s to become master. Until "
                      "then, %s.\n",
                      duration_from_ms(master_ms).text,
                      overlaps ? "vipgossipd keeps serving" : "no host serves the VIPs");
        (void)fflush(self->out);
    }
    return !overlaps || keepalived_survives(self, master_ms);
}

static bool stop_daemon(const struct migration *self)
{
    return RUN(self, "systemctl", "--quiet", "disable", "--now", "vipgossipd");
}

static bool report_no_rollback(const struct migration *self)
{
    return CLI_FAIL(false, self->err,
                    "vipgossipd keeps serving on this host. Fix the above, and repeat this "
                    "command.\nUntil then, run 'systemctl enable --now vipgossipd' on the other "
                    "hosts, or there is no failover.\nIf you abandon the rollback, also run "
                    "'vipgossip migrate prepare' on those hosts, to restore their boot order.");
}

/* Replaces the last vipgossipd with keepalived. If keepalived fails, vipgossipd serves again. */
static bool hand_back(const struct migration *self)
{
    const bool overlaps = can_overlap(&self->conf);

    /* With an init script, `enable --now` would start nothing. */
    if (!RUN(self, "systemctl", "--quiet", "enable", self->keepalived))
        return report_no_rollback(self);
    if (!overlaps && !stop_daemon(self))
        return false;
    if (start_keepalived(self, overlaps))
        return !overlaps || stop_daemon(self);
    cli_error(self->err, "keepalived has failed, or has none of the VIPs.\nSee 'journalctl -u %s'.",
              self->keepalived);
    (void)migration_disable_keepalived(self);
    (void)migration_stop_keepalived(self);
    return RUN(self, "systemctl", "--quiet", "enable", "--now", "vipgossipd") &&
           report_no_rollback(self);
}

/* `migrate prepare` derives the boot order from keepalived's unit and configuration. While those
 * are unusable, a deleted boot order could not be restored. */
static bool remove_boot_order(const struct migration *self, bool keepalived_is_usable)
{
    if (keepalived_is_usable || !boot_order_exists())
        return boot_order_remove(self->err);
    (void)fputs("The boot order stays, in case you abandon the rollback. To delete it, repeat this "
                "command once keepalived can start on this host.\n",
                self->out);
    return true;
}

bool rollback_run(struct migration *self)
{
    const bool is_last = migration_refresh_status(self) && !progress_has_peer(self->facts) &&
                         !progress_keepalived_holds(self->facts);
    const bool is_watched = watcher_exists(self);
    /* keepalived on another host may still have a routed VIP. */
    const bool stays_drained = is_watched && progress_awaits_routed(self->facts);
    const struct advice_text start = keepalived_start_command(self->keepalived, &self->conf);
    char path[PATH_MAX];
    const bool can_start = keepalived_can_start(self->keepalived, &self->conf, self->err);

    /* Only the last host refuses. The others print the message and go on, because a node that was
     * added later may never have had keepalived. */
    if (!can_start && is_last)
        return report_no_rollback(self);
    if (is_watched)
        watcher_stop(self);
    if (is_watched && !stays_drained)
        migration_request_for_other_vips(self, CONTROL_UNDRAIN);
    if (!(is_last ? hand_back(self) : stop_daemon(self)))
        return false;
    (void)snprintf(path, sizeof(path), DRAIN_FILE, self->conf.state_dir);
    if (stays_drained)
        (void)unlink(path);
    (void)fprintf(
        self->out,
        "vipgossipd has stopped%s.\nWhen it has stopped on every host, run '%s' on each.\n",
        is_last ? ", and keepalived takes over on this host" : "", start.text);
    return remove_boot_order(self, can_start);
}
