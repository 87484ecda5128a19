// SPDX-License-Identifier: MIT
/*
 * `vipgossip migrate`: switches from keepalived to vipgossip and back, with the same commands on
 * each host.
 *
 * If keepalived released an address, both another keepalived and vipgossip would claim it. So
 * `prepare` stops keepalived on a backup host. On a master it starts a watcher, which stops
 * keepalived as soon as any other keepalived releases a VIP, well within VRRP's skew time. Until
 * then each node is drained for the VIPs of other hosts, so that every VIP stays on its host and
 * its connections survive.
 *
 * Only the master's host can see that keepalived has a routed VIP. A backup therefore stays drained
 * for that VIP until a node of the cluster holds it. If vipgossip-cloud moves the VIP, even the
 * master's daemon ignores the address that keepalived has put on the uplink, so the master too is
 * drained until keepalived stops.
 *
 * The modules. Each calls only those below it.
 *   migrate     the command, and the steps of the switch
 *   rollback    the way back
 *   boot_order  keepalived's place in the boot, for vipgossipd
 *   watcher     the unit that runs the step `watch`
 *   unit_file   writes and deletes those two units
 *   migration   the state of a step, and what the steps share
 *   progress    the stage of the migration, from the daemon's status
 *   keepalived  whether this host's keepalived can be stopped and started, and its timers
 *   handover    whether vipgossipd would serve what the running keepalived serves
 *   presence    whether any host has one of the VIPs
 *   ties        dependencies between keepalived's unit and other units
 */
#include "shared/subcommands.h"

#include "boot_order.h"
#include "keepalived.h"
#include "migration.h"
#include "progress.h"
#include "rollback.h"
#include "watcher.h"

#include "common/array.h"
#include "common/clock.h"
#include "conf/key.h"
#include "conf/routed.h"
#include "doctor/command.h"
#include "host/host.h"
#include "import/daemons.h"
#include "import/stopper.h"
#include "ipc/control.h"
#include "shared/file_mode.h"
#include "shared/unit.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define POLL_MS      20
#define IDLE_POLL_MS 200
#define READY_MS     90000 /* exceeds the maximum timeout of a check */
#define TAKEOVER_MS  3000

#define RESTARTED                                                                               \
    "has started again.\nRemove what starts it (another unit, cron or monit), and repeat this " \
    "command"

static bool wait_until(struct migration *self, bool (*predicate)(const struct snapshot *facts),
                       int64_t limit_ms)
{
    const int64_t end_ms = clock_now_ms() + limit_ms;

    while (clock_now_ms() < end_ms) {
        if (migration_refresh_status(self) && predicate(self->facts))
            return true;
        (void)poll(nullptr, 0, POLL_MS);
    }
    return false;
}

static bool install_key(const struct migration *self)
{
    const char *path = self->conf.key_file;
    char line[2 * CONF_KEY_TEXT] = "";
    uint8_t key[KEY_BYTES];
    bool ret = false;

    if (access(path, F_OK) == 0)
        return true;
    if (isatty(fileno(self->in)) == 0 && fgets(line, sizeof(line), self->in) != nullptr &&
        conf_key_parse(line, strcspn(line, "\n"), key) == 0) {
        const int error = file_mode_write_private(path, line);

        ret =
            error == 0 || CLI_FAIL(false, self->err, "cannot write %s: %s", path, strerror(-error));
    } else {
        cli_error(self->err,
                  "%s does not exist.\nCreate one key for all hosts with 'vipgossip keygen "
                  "cluster.key', and run 'vipgossip migrate prepare <cluster.key'.",
                  path);
    }
    sodium_memzero(line, sizeof(line));
    sodium_memzero(key, sizeof(key));
    return ret;
}

/* Looks for harm while keepalived still serves. A notify script that cannot run, for example, would
 * otherwise show only at the first failover. */
static bool can_prepare(struct migration *self)
{
    (void)migration_refresh_status(self);
    const bool can_run = doctor_accept_programs(&self->conf, self->facts, self->err);
    const bool can_fail_over = stopper_accept(&self->conf, self->err);

    return (keepalived_can_stop(self->keepalived, &self->conf, self->err) && can_run &&
            can_fail_over) ||
           CLI_FAIL(false, self->err,
                    "nothing has been changed. Fix the above, and repeat this command.");
}

static bool is_complete(const struct snapshot *facts)
{
    return !progress_keepalived_holds(facts) && progress_has_holders(facts);
}

/* Returns true, after saying so, if the migration is complete, and keepalived was started again as
 * a load balancer. A repeated command leaves that keepalived alone. */
static bool keeps_balancer(struct migration *self)
{
    if (!migration_refresh_status(self) || !is_complete(self->facts) ||
        !keepalived_only_balances(&self->conf))
        return false;
    (void)fputs("vipgossip serves every VIP. keepalived only balances load, and keeps running.\n",
                self->out);
    return true;
}

/* Fills in `absent` and `copies` from the addresses of this host. */
static bool find_local_addresses(struct migration *self)
{
    struct host host;

    self->absent = self->copies = 0;
    if (!RUN(self, "systemctl", "--quiet", "is-active", self->keepalived))
        return true;
    const int result = host_read(&host);
    if (result < 0)
        return CLI_FAIL(false, self->err, "cannot list this host's addresses: %s",
                        strerror(-result));
    for (unsigned i = 0; i < self->conf.vip_count; i++) {
        const struct conf_vip *vip = &self->conf.vips[i];

        if (vip->pool != 0 || !conf_is_routed(vip->interface) || vip->address_count == 0)
            continue;
        const unsigned ifindex = host_link_of(&host, &self->conf.addresses[vip->address_first]);
        if (ifindex == 0)
            self->absent |= UINT32_C(1) << i;
        else if (ifindex != KERNEL_LOOPBACK && conf_is_in_cloud(&self->conf, vip))
            self->copies |= UINT32_C(1) << i;
    }
    host_deinit(&host);
    return true;
}

static bool is_master(const struct migration *self)
{
    return self->copies != 0 || progress_keepalived_holds_here(self->facts, nullptr);
}

/* Adds a VIP to the daemon's saved drain state. Links are refused, because the directory belongs to
 * an unprivileged user. */
static bool save_drain(const struct migration *self, const char *vip)
{
    char path[PATH_MAX];
    struct stat status;

    (void)snprintf(path, sizeof(path), DRAIN_FILE, self->conf.state_dir);
    (void)mkdir(self->conf.state_dir, 0755);
    const int fd =
        open(path, O_WRONLY | O_APPEND | O_CREAT | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC, 0644);
    const bool ret = fd >= 0 && fstat(fd, &status) == 0 && status.st_nlink == 1 &&
                     fchmod(fd, 0644) == 0 && dprintf(fd, "%s\n", vip) > 0;

    if (!ret)
        cli_error(self->err, "cannot write %s: %s", path, strerror(errno));
    if (fd >= 0)
        (void)close(fd);
    return ret;
}

/* If the daemon is not running yet, drains each routed VIP in advance for which the daemon would be
 * unable to tell whether keepalived has it. */
static bool drain_routed_vips(struct migration *self)
{
    if (!find_local_addresses(self))
        return false;
    if (migration_refresh_status(self))
        return true;
    for (unsigned i = 0; i < self->conf.vip_count; i++)
        if (((self->absent | self->copies) >> i & 1) != 0 &&
            !save_drain(self, self->conf.vips[i].name))
            return false;
    return true;
}

/* Ends the drains of the migration. The watcher then has no reason to start again. */
static void end_drains(const struct migration *self)
{
    migration_request_for_other_vips(self, CONTROL_UNDRAIN);
    watcher_retire(self);
}

static bool is_served(const struct snapshot *facts)
{
    return progress_keepalived_holds(facts) || progress_has_holders(facts);
}

static bool stop_keepalived(const struct migration *self)
{
    return migration_stop_keepalived(self) &&
           keepalived_confirm_stop(self->keepalived, &self->conf, self->err);
}

static void report_prepared(const struct migration *self)
{
    const char *state = "was a backup here and has stopped";

    if (is_master(self))
        state = "still serves on this host";
    else if (keepalived_is_up(self->keepalived))
        state = "was a backup here, but " RESTARTED;
    (void)fprintf(self->out,
                  "vipgossipd is running; keepalived %s.\n"
                  "When every host is prepared, run 'vipgossip migrate finish' on each.\n",
                  state);
}

/* After a rollback and a reboot, the daemon would count its start as a boot, and claim no VIP for
 * startup_delay. Without the note, it starts as after an installation. */
static bool start_daemon(const struct migration *self)
{
    const struct unit daemon = unit_show(UNIT_DAEMON);
    char note[PATH_MAX];

    (void)snprintf(note, sizeof(note), "%s/" CONF_BOOT_NOTE, self->conf.state_dir);
    if (!unit_is_up(&daemon))
        (void)unlink(note);
    unit_free(daemon);
    return RUN(self, "systemctl", "--quiet", "enable", "--now", "vipgossipd");
}

static bool prepare(struct migration *self)
{
    if (keeps_balancer(self))
        return true;
    if (!can_prepare(self))
        return false;
    keepalived_warn(self->keepalived, &self->conf, self->err);
    self->reports_migration = true;
    /* The daemon starts last, because it calls the VIPs down until it hears of the migration. */
    if (!install_key(self) || !drain_routed_vips(self) || !boot_order_keep(self) ||
        !start_daemon(self))
        return false;
    if (!wait_until(self, progress_is_ready, READY_MS))
        return CLI_FAIL(false, self->err,
                        "vipgossipd is not ready, and keepalived is still running.\n"
                        "See 'vipgossip doctor'.");
    (void)wait_until(self, is_served, TAKEOVER_MS); /* lets the first probe find another holder */
    if (!find_local_addresses(self) || !migration_disable_keepalived(self) ||
        (!is_master(self) && !stop_keepalived(self)))
        return false;
    migration_request_for_other_vips(self, CONTROL_DRAIN);
    if (!watcher_start(self)) {
        end_drains(self);
        return false;
    }
    report_prepared(self);
    return true;
}

/* Returns how long a VIP may be vacant before this node gives up its drain. After a loss, only the
 * keepalived of a host that is not prepared yet can still take the VIP, and it must come first. */
static int64_t vacancy_ms(const struct keepalived_timers *timers, enum progress_loss loss)
{
    if (loss == LOSS_NONE)
        return TAKEOVER_MS;
    return loss == LOSS_OF_HOST ? timers->master_down_ms : timers->advert_ms;
}

/* Returns true if no keepalived has a VIP, not even after `wait_ms`. That takes a second look: a
 * node in state fault retries periodically, and reports no conflict during a retry. */
static bool keepalived_has_gone(struct migration *self, int64_t wait_ms)
{
    if (progress_awaits_routed(self->facts) || progress_keepalived_holds(self->facts))
        return false;
    (void)wait_until(self, is_served, wait_ms);
    return self->facts->is_known && !progress_keepalived_holds(self->facts);
}

static bool has_address(const struct host *host, const struct conf *conf,
                        const struct conf_vip *vip)
{
    for (unsigned i = 0; i < vip->address_count; i++)
        if (host_link_of(host, &conf->addresses[vip->address_first + i]) != 0)
            return true;
    return false;
}

/* The status lists keepalived's addresses only for live nodes, and a daemon that is shutting down
 * no longer counts itself as live. That looks as if keepalived had released its VIPs on this host.
 * Only the kernel can tell the difference. */
static bool daemon_is_leaving(const struct migration *self, const struct snapshot *before)
{
    bool ret = false;

    for (unsigned i = 0; !ret && i < self->conf.vip_count; i++) {
        const struct conf_vip *vip = &self->conf.vips[i];
        struct host host;

        if (progress_has_vanished_here(before, self->facts, vip->name) && host_read(&host) == 0) {
            ret = has_address(&host, &self->conf, vip);
            host_deinit(&host);
        }
    }
    return ret;
}

/* Updates the status, and returns whether the watcher can rely on it. A restarted daemon has yet to
 * learn what its predecessor knew, so the earlier status in `*before` is then dropped. */
static bool observe(struct migration *self, struct snapshot **before)
{
    if (!migration_refresh_status(self))
        return false;
    if (*before != nullptr && self->facts->uptime_ms < (*before)->uptime_ms) {
        snapshot_free(*before);
        *before = nullptr;
    }
    return progress_is_ready(self->facts) &&
           (*before == nullptr || !daemon_is_leaving(self, *before));
}

static bool watch(struct migration *self)
{
    const struct keepalived_timers timers = keepalived_read_timers(&self->conf);
    struct snapshot *before = nullptr;
    enum progress_loss loss = LOSS_NONE;

    self->reports_migration = true;
    (void)find_local_addresses(self);
    for (;;) {
        if (observe(self, &before)) {
            if (before != nullptr && loss == LOSS_NONE)
                loss = progress_find_loss(before, self->facts);
            if (before != nullptr && progress_has_released(before, self->facts)) {
                /* keepalived may have moved a VIP meanwhile. */
                if (self->conf.hook.count > 0)
                    (void)find_local_addresses(self);
                (void)migration_stop_keepalived(self);
            }
            if (keepalived_has_gone(self, vacancy_ms(&timers, loss)))
                break;
            snapshot_free(before);
            before = snapshot_parse(self->facts->json);
        }
        (void)poll(nullptr, 0, is_master(self) ? POLL_MS : IDLE_POLL_MS);
    }
    snapshot_free(before);
    if (loss == LOSS_NONE)
        (void)wait_until(self, progress_has_holders, TAKEOVER_MS);
    end_drains(self);
    /* The notify scripts run once the migration has ended, so keepalived must be gone by then. */
    while (keepalived_is_stopping(self->keepalived))
        (void)poll(nullptr, 0, IDLE_POLL_MS);
    migration_notify(self, CONTROL_MIGRATED);
    return true;
}

/* Stops keepalived, and waits until the cluster holds every VIP. */
static bool take_over(struct migration *self)
{
    if (!migration_disable_keepalived(self) || !stop_keepalived(self))
        return false;
    (void)wait_until(self, is_complete, TAKEOVER_MS);
    /* The watcher does this too, but it may have been stopped. */
    if (!progress_awaits_routed(self->facts))
        end_drains(self);
    if (keepalived_is_up(self->keepalived))
        return CLI_FAIL(false, self->err, "keepalived " RESTARTED ".");
    return wait_until(self, is_complete, TAKEOVER_MS) ||
           CLI_FAIL(false, self->err,
                    "keepalived has stopped, but the cluster does not hold every VIP.\nSee "
                    "'vipgossip status'.");
}

static bool finish(struct migration *self)
{
    if (keeps_balancer(self))
        return true;
    if (!migration_refresh_status(self) || !progress_is_ready(self->facts))
        return CLI_FAIL(false, self->err,
                        "vipgossipd is not ready.\nRun 'vipgossip migrate prepare' first.");
    if (!progress_allows_finish(self->facts, self->err) || !find_local_addresses(self) ||
        !boot_order_keep(self))
        return false;
    /* A host on which keepalived has a routed VIP on the uplink skips this wait. Such hosts cannot
     * see each other's VIPs, and would wait for each other. */
    if (self->copies == 0 && !wait_until(self, progress_has_masters, TAKEOVER_MS))
        return CLI_FAIL(false, self->err,
                        "every node is drained for a VIP that keepalived may still have.\n"
                        "Run 'vipgossip migrate prepare' on every host, and 'vipgossip migrate "
                        "finish' on the master first.\n"
                        "If keepalived has stopped on every host, run 'vipgossip undrain'.");
    if ((progress_keepalived_holds(self->facts) || progress_awaits_routed(self->facts)) &&
        !is_master(self)) {
        /* Only the watcher can end this node's drains later. */
        if (!watcher_start(self))
            return false;
        (void)fprintf(self->out, "This host is done. keepalived still serves on another host: run "
                                 "'vipgossip migrate finish' there.\n");
        return true;
    }
    /* The notify scripts wait for this report to end, even if the watcher is gone. */
    if (is_master(self))
        migration_notify(self, CONTROL_MIGRATING);
    const bool is_done = take_over(self);

    migration_notify(self, CONTROL_MIGRATED);
    if (is_done)
        (void)fputs("keepalived has stopped, and vipgossip serves every VIP.\n"
                    "Test a failover as soon as a short outage is acceptable, and watch from a "
                    "client:\n"
                    "  1. Back up the service's data.\n"
                    "  2. On the holder, stop the service, and then start it again.\n"
                    "  3. On the holder, run 'vipgossip drain', and then 'vipgossip undrain'.\n"
                    "With a database, wait before each move until the hosts have the same data.\n",
                    self->out);
    return is_done;
}

/* Advises an import only if that would not overwrite a configuration. */
static void report_bad_configuration(const struct conf_error *error, FILE *err)
{
    struct stat status;

    if (stat(CONF_FILE_DEFAULT, &status) == 0 && status.st_size > 0)
        cli_error(err, "%s", error->text);
    else
        cli_error(err, "%s\nTo create it, run 'vipgossip import >" CONF_FILE_DEFAULT "'.",
                  error->text);
}

static int run_step(const struct invocation *invocation, bool (*step)(struct migration *self))
{
    struct conf_error error;
    bool is_done = false;

    /* A member of the daemon's group could drain and undrain, but not stop keepalived. */
    if (geteuid() != 0)
        return CLI_FAIL(CLI_REFUSED, invocation->streams.err,
                        "migrate starts and stops services; run it with sudo");
    struct migration *self = calloc(1, sizeof(*self));
    if (self == nullptr)
        return CLI_REFUSED;
    self->in = invocation->streams.in;
    self->out = invocation->streams.out;
    self->err = invocation->streams.err;
    self->socket = invocation->socket_is_given ? invocation->socket : self->conf.control_socket;
    self->keepalived = daemons_choose_unit("systemctl");
    self->has_unit = keepalived_has_unit(self->keepalived);
    self->facts = snapshot_parse(nullptr);
    if (conf_read_file(CONF_FILE_DEFAULT, nullptr, &self->conf, &error) == 0)
        is_done = self->facts != nullptr && step(self);
    else
        report_bad_configuration(&error, self->err);
    snapshot_free(self->facts);
    free(self);
    return is_done ? CLI_DONE : CLI_REFUSED;
}

int migrate_command(const struct invocation *invocation)
{
    static const struct {
        const char *name;
        bool (*run)(struct migration *self);
    } steps[] = {
        {"prepare", prepare}, {"watch", watch}, {"finish", finish}, {"back", rollback_run}};

    for (size_t i = 0; invocation->operand != nullptr && i < ARRAY_SIZE(steps); i++)
        if (strcmp(steps[i].name, invocation->operand) == 0)
            return run_step(invocation, steps[i].run);
    return CLI_FAIL(CLI_USAGE, invocation->streams.err,
                    "usage: vipgossip migrate prepare|finish|back");
}
