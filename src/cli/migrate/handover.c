// SPDX-License-Identifier: MIT
#include "handover.h"

#include "presence.h"

#include "common/number.h"
#include "common/span.h"
#include "import/daemons.h"
#include "import/survey.h"
#include "servers/running.h"
#include "shared/invocation.h"
#include "shared/unit.h"

#include <sys/stat.h>

#define WAIT_LEAST_MS 5000
#define WAIT_MAX_MS   20000

/* The keepalived that vipgossip is to replace. A unit without a keepalived of its own may have
 * started one in a container. Among equals, one that may have a VIP comes first. */
struct predecessor {
    const struct conf *conf;
    int score;
    struct daemon daemon;
    struct survey survey;
};

static void consider(void *arg, const struct daemon *daemon)
{
    struct predecessor *best = arg;

    if (daemon->rank == 0)
        return;
    const struct survey survey = survey_keepalived(&daemon->options, best->conf);
    const int score = 3 * daemon->rank + (survey.may_hold_vip ? 2 : survey.has_others ? 1 : 0);

    if (score > best->score)
        *best = (struct predecessor){best->conf, score, *daemon, survey};
}

/* Finds the network namespace that vipgossipd runs in, or would start in. */
static void find_our_network(char ret[static PATH_MAX])
{
    const struct unit unit = unit_show(UNIT_DAEMON);
    const char *pid = unit_get(&unit, "MainPID");
    const char *path = unit_get(&unit, "NetworkNamespacePath");

    if (number_leading(pid, 10) != 0)
        (void)snprintf(ret, PATH_MAX, "/proc/%s/ns/net", pid);
    else
        (void)snprintf(ret, PATH_MAX, "%s", path[0] != '\0' ? path : "/proc/1/ns/net");
    unit_free(unit);
}

static bool accept_network(long pid, const char *network, FILE *err)
{
    char path[PATH_MAX];
    struct stat ours, theirs;

    find_our_network(path);
    if (stat(network, &theirs) < 0 || (stat(path, &ours) == 0 && ours.st_ino == theirs.st_ino))
        return true;
    return CLI_FAIL(false, err,
                    "keepalived (pid %ld) runs in another network namespace than vipgossipd, so "
                    "the VIPs would move to the wrong interfaces.\n"
                    "Run 'ip netns identify %ld' for its name. Then set "
                    "NetworkNamespacePath=/run/netns/NAME with 'systemctl edit vipgossipd', or "
                    "remove that setting if there is no name. Stop vipgossipd if it is running.",
                    pid, pid);
}

static bool accept_options(const struct predecessor *old, FILE *err)
{
    return !old->daemon.options.keeps_addresses ||
           CLI_FAIL(false, err,
                    "keepalived (pid %ld) runs with --dont-release-vrrp (-V), so its addresses "
                    "would stay on this host and never fail over.\n"
                    "Remove that option, usually from /etc/default/keepalived or "
                    "/etc/sysconfig/keepalived, and restart keepalived. Do that on the backups "
                    "first, because a master's restart interrupts its clients for a few seconds.\n"
                    "That restart also moves the VIPs. For a database, stop keepalived on the "
                    "backups before it, and leave it stopped.",
                    old->daemon.pid);
}

static bool accept_file(const struct predecessor *old, FILE *err)
{
    return !old->survey.has_others ||
           CLI_FAIL(false, err,
                    "keepalived (pid %ld) reads %s, and none of its addresses is in %s. Stopping "
                    "keepalived would leave them unserved.\n"
                    "If the wrong file was converted, save a copy of your edits, and run "
                    "'vipgossip import >%s'.\n"
                    "If keepalived is to keep its addresses, do not migrate, but set up vipgossip "
                    "as on a new host.\n"
                    "If no client uses those addresses, stop keepalived yourself, on the backups "
                    "first.",
                    old->daemon.pid, old->daemon.options.file, CONF_FILE_DEFAULT,
                    CONF_FILE_DEFAULT);
}

/* keepalived's file may have an edit that keepalived has not loaded, so only the network can show
 * what it serves. The wait outlasts an election, in case keepalived has just started. */
static bool accept_presence(const struct predecessor *old, const char *network, FILE *err)
{
    const int64_t wait_ms = span_max_ms(old->survey.master_down_ms, WAIT_LEAST_MS);

    return !presence_is_missing(old->conf, network,
                                wait_ms < WAIT_MAX_MS ? wait_ms : WAIT_MAX_MS) ||
           CLI_FAIL(false, err,
                    "keepalived is running, but no host answers for any address in %s. It may "
                    "serve other addresses, which would be lost.\n"
                    "If %s has an edit that keepalived has not loaded, undo the edit or reload "
                    "keepalived, and import again.\n"
                    "If keepalived has no master, repair the service first.\n"
                    "If keepalived serves nothing on this host, you can stop it yourself.",
                    CONF_FILE_DEFAULT, old->daemon.options.file);
}

bool handover_is_safe(const struct conf *conf, bool is_unit_up, FILE *err)
{
    struct predecessor old = {.conf = conf};

    daemons_visit(consider, &old);
    if (!old.survey.may_hold_vip)
        return !is_unit_up || accept_file(&old, err);
    const struct proc_path network = running_path("", old.daemon.pid, "ns/net");
    const bool is_near = accept_network(old.daemon.pid, network.text, err);

    return accept_options(&old, err) && is_near &&
           (!is_unit_up || accept_presence(&old, network.text, err));
}
