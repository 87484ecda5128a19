// SPDX-License-Identifier: MIT
#include "status/advice.h"

#include "common/array.h"
#include "common/span.h"
#include "ipc/control.h"
#include "text/buffer.h"
#include "text/utf8.h"

#include <stdarg.h>
#include <string.h>

/* Finds the daemon's container by its image and health check, so its name does not matter. During
 * an update there are two containers, and both reach the running daemon. */
#define DOCKER_EXEC_HEAD \
    "docker exec $(docker ps -qf label=org.opencontainers.image.title=vipgossip"
#define DOCKER_EXEC_TAIL "-f health=healthy -f health=starting | head -n 1)"

struct advice_text advice_format(const char *format, ...)
{
    struct advice_text ret;
    va_list arguments;

    va_start(arguments, format);
    (void)vsnprintf(ret.text, sizeof(ret.text), format, arguments);
    va_end(arguments);
    return ret;
}

/* Returns whether a command on `node` needs an option for `path`, because that is not the `usual`
 * one. Peers are assumed to use the same path, unless it contains this node's name. */
static bool needs_option(const struct snapshot *facts, const char *path, const char *usual,
                         const char *node)
{
    if (path == nullptr || strcmp(path, usual) == 0)
        return false;
    if (snapshot_equals(node, ADVICE_HERE) || snapshot_equals(node, facts->node))
        return true;
    return facts->node == nullptr || strstr(path, facts->node) == nullptr;
}

static struct advice_text format_option(const char *option, const char *path)
{
    const char *quote = strchr(path, ' ') != nullptr ? "\"" : "";
    struct advice_text ret = advice_format(" %s %s%s%s", option, quote, path, quote);

    utf8_clean(ret.text);
    return ret;
}

/* The file names the socket, so no command needs both. */
static struct advice_text choose_option(const struct snapshot *facts, struct advice_command command,
                                        const char *node)
{
    if (command.file != nullptr)
        return format_option("-c", command.file);
    if (command.reads_file && needs_option(facts, facts->config_file, CONF_FILE_DEFAULT, node))
        return format_option("-c", facts->config_file);
    if (command.uses_socket && needs_option(facts, facts->socket, CONTROL_SOCKET_DEFAULT, node))
        return format_option("--socket", facts->socket);
    return (struct advice_text){""};
}

/* A command with sudo runs on the host, so it needs no `docker exec`. */
static const char *choose_prefix(const struct snapshot *facts, struct advice_command command)
{
    if (command.needs_sudo)
        return "sudo ";
    if (!facts->container)
        return "";
    if (facts->footnote == nullptr)
        return DOCKER_EXEC_HEAD " " DOCKER_EXEC_TAIL " ";
    facts->footnote->is_needed = true;
    return "";
}

struct advice_text advice_quote(const struct snapshot *facts, struct advice_command command,
                                const char *node)
{
    struct advice_text line = advice_format("%s%s", choose_prefix(facts, command), command.program);

    if (command.arguments != nullptr)
        line = advice_format("%s %s", line.text, command.arguments);
    if (command.after != nullptr)
        line = advice_format("%s && %s", command.after, line.text);
    return advice_format(COMMAND("%s%s"), line.text, choose_option(facts, command, node).text);
}

struct advice_text advice_run(const struct snapshot *facts, struct advice_command command,
                              const char *node)
{
    return advice_format("run %s on %s", advice_quote(facts, command, node).text, node);
}

void advice_print_footnote(const struct snapshot *facts, FILE *out)
{
    if (facts->footnote != nullptr && facts->footnote->is_needed)
        (void)fputs("Run vipgossip's commands in its container. On a host, put this before them:\n"
                    "  " DOCKER_EXEC_HEAD " \\\n"
                    "    " DOCKER_EXEC_TAIL "\n",
                    out);
}

/* A shell would remove the backslash of an escaped character. */
struct advice_text advice_quote_unit(const char *unit)
{
    const char *quote = strchr(unit, '\\') != nullptr ? "\"" : "";

    return advice_format("%s%s%s", quote, unit, quote);
}

struct advice_text advice_undrain(const struct snapshot *facts, const struct snapshot_node *node,
                                  const char *vip)
{
    if (node->availability == SWARM_IS_DRAIN)
        return advice_format("run " COMMAND("docker node update --availability active %s"),
                             node->name);
    if (node->drained == TRUTH_YES || !snapshot_has(&node->drained_vips, vip))
        return advice_run(facts, RUN_TOOL("undrain"), node->name);
    return advice_run(facts, RUN_TOOL(advice_format("undrain --vip %s", vip).text), node->name);
}

/* `migrate prepare` drains every node for the VIP, except that of keepalived's master. */
static bool has_prepared_master(const struct snapshot *facts, const struct snapshot_vip *vip)
{
    EACH_NODE (node, facts)
        if (!snapshot_has(&node->drained_vips, vip->name))
            return true;
    return vip->taken_on.count > 0;
}

/* Returns whether the cluster shows no sign of a host that has yet to be prepared. */
static bool seems_prepared(const struct snapshot *facts)
{
    EACH_NODE (node, facts)
        if (node->state != NODE_IS_ALIVE)
            return false;
    EACH_VIP (vip, facts)
        if (snapshot_is_migrating(facts, vip) && !has_prepared_master(facts, vip))
            return false;
    return facts->nodes_count > 1;
}

struct advice_text advice_clear_failure(const struct snapshot *facts,
                                        const struct snapshot_check *check, const char *node)
{
    const struct snapshot_node *named = snapshot_node(facts, node);
    const bool is_drained = named->drained == TRUTH_YES || named->drained_vips.count > 0;
    const bool may_retry = check->weight == 0 && !is_drained;

    return advice_format(
        "repair the checked service on %s, but leave it stopped; then%s %s. The check "
        "runs only on the holder, so it cannot detect the repair%s",
        node, is_drained ? ", once the node's drain may end too," : "",
        advice_run(facts, RUN_TOOL("undrain"), node).text,
        may_retry ? ". With fail_open, which is the default, a standby also tries again by itself "
                    "while no node is healthy"
                  : "");
}

struct advice_text advice_migrate(const struct snapshot *facts)
{
    const struct advice_text prepare =
        advice_quote(facts, RUN_TOOL("migrate prepare"), ADVICE_EACH);
    const struct advice_text finish = advice_quote(facts, RUN_TOOL("migrate finish"), ADVICE_EACH);

    if (!snapshot_is_migrating(facts, nullptr))
        return advice_format("run %s on every host, then %s on each", prepare.text, finish.text);
    if (seems_prepared(facts))
        return advice_format("if every host is prepared, run %s on each", finish.text);
    return advice_format("run %s on the remaining hosts, then %s on each", prepare.text,
                         finish.text);
}

/* Advises one step, in the wording that fits the deployment. */
static struct advice_text advise_on_node(const struct snapshot *facts, const char *node,
                                         const char *with_unit, const char *without_unit,
                                         const char *in_container)
{
    if (facts == nullptr)
        return advice_format("%s or %s", with_unit, in_container);
    const char *on_host = facts->lacks_units ? without_unit : with_unit;

    return advice_format("%s on %s", facts->container ? in_container : on_host, node);
}

struct advice_text advice_restart(const struct snapshot *facts, const char *node)
{
    return advise_on_node(facts, node,
                          "run " COMMAND("systemctl restart vipgossipd"),
                          "restart vipgossipd", "restart the vipgossip container");
}

struct advice_text advice_start(const struct snapshot *facts, const char *node)
{
    return advise_on_node(facts, node,
                          "run " COMMAND("systemctl start vipgossipd"),
                          "start vipgossipd", "start the vipgossip container");
}

/* A host that receives nothing cannot be logged into over the network. Swarm would replace a
 * stopped container, whose daemon would then hear nobody and claim the VIP. */
struct advice_text advice_stop_deaf(const struct snapshot *facts, const char *node)
{
    const struct advice_text stop =
        advise_on_node(facts, node,
                       "run " COMMAND("systemctl stop vipgossipd"),
                       "stop vipgossipd", "stop the vipgossip container (on a swarm, stop Docker)");

    return advice_format("%s from its console, or disconnect that host", stop.text);
}

struct advice_text advice_disable(const struct snapshot *facts, const char *node)
{
    return advise_on_node(facts, node,
                          "run " COMMAND("systemctl disable --now vipgossipd"),
                          "stop and disable vipgossipd", "remove the vipgossip container");
}

struct advice_text advice_log(const struct snapshot *facts, const char *node)
{
    return advise_on_node(facts, node,
                          "read " COMMAND("journalctl -u vipgossipd"),
                          "read the log of vipgossipd",
                          "read the container's log (docker logs, or docker service logs)");
}

/* The status does not list the units, because the engine is not given their names. */
struct advice_text advice_unit_log(const char *error, const char *node)
{
    static const char *const openings[] = {"Job for ", "A dependency job for ", "Failed to start ",
                                           "Failed to stop "};

    for (size_t i = 0; i < ARRAY_SIZE(openings); i++) {
        if (strncmp(error, openings[i], strlen(openings[i])) != 0)
            continue;
        const char *start = error + strlen(openings[i]);
        const char *end = strchr(start, ' ');

        if (end == nullptr) /* the name was truncated */
            break;
        const int length = (int)(end - start) - (end[-1] == ':' ? 1 : 0);
        const struct advice_text unit = advice_format("%.*s", length, start);

        return advice_format("read " COMMAND("journalctl -u %s")
                             " on %s",
                             advice_quote_unit(unit.text).text, node);
    }
    return advice_format("read " COMMAND("journalctl -u UNIT")
                         " on %s for each unit of the VIP",
                         node);
}

struct advice_text advice_apply(const struct snapshot *facts, const char *node)
{
    if (facts->environment && facts->container)
        return advice_format("recreate the vipgossip container on %s", node);
    if (facts->environment || facts->waits_for != nullptr) /* cannot reload during startup */
        return advice_restart(facts, node);
    return advice_run(facts, RUN_TOOL("reload"), node);
}

struct advice_text advice_apply_changed(const struct snapshot *facts, const char *file)
{
    return advice_format("%s has changed since vipgossipd read it: %s", file,
                         advice_apply(facts, snapshot_text_or(facts->node, ADVICE_HERE)).text);
}

struct advice_text advice_for_key(const struct snapshot *facts, const char *remedy)
{
    if (!snapshot_has(&facts->changed_secrets, facts->key_file))
        return advice_format("%s", remedy);
    return advice_format("%s. If that does not help: %s",
                         advice_apply_changed(facts, facts->key_file).text, remedy);
}

const char *advice_configuration(const struct snapshot *facts)
{
    if (facts->environment)
        return "the VIPGOSSIP_ variables";
    return snapshot_equals(facts->config_file, CONF_FILE_DEFAULT)
               ? "vipgossip.conf"
               : snapshot_text_or(facts->config_file, "vipgossip.conf");
}

const struct snapshot_vip *advice_find_quorum(const struct snapshot *facts)
{
    const struct snapshot_vip *ret = nullptr;

    EACH_CONFIGURED_VIP (vip, facts)
        if (snapshot_equals(vip->mode, "quorum") &&
            (ret == nullptr || ret->votes.default_lease_ms <= 0))
            ret = vip;
    return ret;
}

int advice_interval_s(const struct snapshot *facts, int64_t rtt_us)
{
    const int seconds = (int)(rtt_us / 500000 + 1);
    const int most = (int)(CONF_LEASE_MAX_NS / 4 / NS_PER_S); /* the default lease is 4 intervals */

    return advice_find_quorum(facts) != nullptr && seconds > most ? most : seconds;
}

/* In mode quorum a longer interval means a longer lease, which a reload refuses. */
struct advice_text advice_apply_interval(const struct snapshot *facts)
{
    if (advice_find_quorum(facts) != nullptr)
        return advice_format(
            "remove any " SETTING("lease")
            " shorter than three intervals; then check with %s, stop all daemons, and start them",
            advice_quote(facts, RUN_DAEMON("-t"), ADVICE_HERE).text);
    return advice_apply(facts, ADVICE_EACH);
}

/* No variable sets `realtime` or `lease`. A holder requests only part of the default lease, but all
 * of one that is set, and setting that same length needs only a reload [SPEC R140]. */
struct advice_text advice_for_stalls(const struct snapshot *facts)
{
    const struct snapshot_vip *quorum = advice_find_quorum(facts);

    if (facts->environment)
        return advice_format(
            "consider a longer %s",
            quorum != nullptr ? "VIPGOSSIP_INTERVAL, for which all daemons must be stopped at once"
                              : "VIPGOSSIP_PAUSE_TOLERANCE");
    if (quorum != nullptr && quorum->votes.default_lease_ms > 0)
        return advice_format("consider " SETTING("realtime = true")
                             ", or " SETTING("lease = \"%dms\"")
                             " in %s %s on every node, which needs only a reload",
                             (int)quorum->votes.default_lease_ms,
                             quorum->pool != nullptr ? "pool" : "VIP",
                             snapshot_text_or(quorum->pool, quorum->name));
    if (quorum != nullptr)
        return (struct advice_text){"consider " SETTING("realtime = true")
                                    ", or a longer " SETTING("lease")
                                    ", for which all daemons must be stopped at once"};
    return (struct advice_text){"consider " SETTING("realtime = true")
                                " or a longer " SETTING("pause_tolerance")};
}

static struct advice_text advise_making_room(const struct snapshot *facts, const char *node)
{
    return advice_format("%s for a node that is gone",
                         advice_run(facts, RUN_TOOL("forget NODE"), node).text);
}

/* Advises listing `host`. Its node section must replace any other of that name, because the daemon
 * does not start with duplicates. */
static struct advice_text advise_listing(const struct snapshot *facts,
                                         const struct snapshot_refusal *host)
{
    const size_t count = host->addresses.count;
    char addresses[256] = "";

    if (facts->environment)
        return advice_format("add %s=%d to VIPGOSSIP_PEERS on every node that lacks it, and %s",
                             snapshot_first(&host->addresses), (int)host->priority,
                             advice_apply(facts, ADVICE_EACH).text);
    for (size_t i = 0; i < count; i++)
        (void)buffer_append(addresses, sizeof(addresses), "%s\"%s\"", i > 0 ? ", " : "",
                            host->addresses.items[i]);
    return advice_format(
        "add this to %s on every node that lacks it, in place of any other section "
        "for %s, and run %s there: "
        "node \"%s\" { address = %s%s%s priority = %d }",
        advice_configuration(facts), host->name,
        advice_quote(facts, RUN_TOOL("reload"), ADVICE_EACH).text, host->name, count > 1 ? "{" : "",
        addresses, count > 1 ? "}" : "", (int)host->priority);
}

/* Advises renaming a host. The advice is conditional, because only the operator knows which of the
 * two hosts is the original. */
static void advise_renaming(const struct snapshot *facts, const char *host, const char *name,
                            struct diagnosis *ret)
{
    const struct advice_text forget = advice_format("forget %s", name);

    ret->remedy = advice_format(
        "if %s is a copy, give it a host name of its own, or set VIPGOSSIP_NODE, and restart it",
        host);
    if (facts->open)
        ret->remedy = advice_format("%s; otherwise stop vipgossipd on the other host, and %s",
                                    ret->remedy.text,
                                    advice_run(facts, RUN_TOOL(forget.text), "a third node").text);
}

struct diagnosis refusal_of_self(const struct snapshot *facts)
{
    const struct snapshot_refusal *refusal = &facts->refused_by;
    const char *self = snapshot_own_name(facts);
    const char *other = refusal->name;
    struct diagnosis ret;

    if (refusal->why == REFUSED_IS_UNLISTED) {
        ret.problem = advice_format("%s has the cluster key, but is not listed on %s", self, other);
        const struct snapshot_node *node = snapshot_self(facts);
        const struct snapshot_refusal host = {
            .name = node->name, .addresses = node->addresses, .priority = node->priority};

        ret.remedy = advise_listing(facts, &host);
    } else if (refusal->why == REFUSED_IS_FULL) {
        ret.problem = advice_format("%s cannot join: the cluster is full, with 64 nodes", self);
        ret.remedy = advise_making_room(facts, other);
    } else {
        if (refusal->name_used_at != nullptr)
            ret.problem =
                advice_format("this host cannot join as %s: the host at %s has the same name", self,
                              refusal->name_used_at);
        else
            ret.problem =
                advice_format("this host cannot join as %s: it gave that name up to another host, "
                              "which does not answer now",
                              self);
        advise_renaming(facts, "this host", self, &ret);
        if (facts->open && facts->state_dir != nullptr)
            ret.remedy =
                advice_format("%s; if no third node lists that name, delete %s/" CONF_IDENTITY_FILE
                              " here and restart",
                              ret.remedy.text, facts->state_dir);
    }
    return ret;
}

struct diagnosis refusal_of_other(const struct snapshot *facts,
                                  const struct snapshot_refusal *refusal)
{
    const char *self = snapshot_own_name(facts);
    const char *other = refusal->name;
    const char *address = snapshot_first(&refusal->addresses);
    struct diagnosis ret;

    if (refusal->why == REFUSED_IS_UNLISTED) {
        ret.problem = advice_format("%s at %s has the cluster key, but is not listed on %s", other,
                                    address, self);
        ret.remedy = facts->is_file_newer ? advice_apply_changed(facts, facts->config_file)
                                          : advise_listing(facts, refusal);
    } else if (refusal->why == REFUSED_IS_FULL) {
        ret.problem = advice_format("%s at %s cannot join: the cluster is full, with 64 nodes",
                                    other, address);
        ret.remedy = advise_making_room(facts, self);
    } else {
        ret.problem =
            advice_format("the host at %s cannot join as %s: the host at %s has the same name",
                          address, other, snapshot_text_or(refusal->name_used_at, "?"));
        advise_renaming(facts, address, other, &ret);
    }
    return ret;
}
