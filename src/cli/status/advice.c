// SPDX-License-Identifier: MIT
#include "status/advice.h"

#include "common/span.h"
#include "ipc/control.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Finds the daemon's container by its image and health check, so its name does not matter. */
#define DOCKER_EXEC                                                                  \
    "docker exec $(docker ps -qf label=org.opencontainers.image.title=vipgossip -f " \
    "health=healthy -f health=starting) "

static struct advice_text advise_on_node(const struct snapshot *facts, const char *on_host,
                                         const char *in_container, const char *node)
{
    struct advice_text ret;

    (void)snprintf(ret.text, sizeof(ret.text), "%s on %s",
                   facts->container ? in_container : on_host, node);
    return ret;
}

struct advice_text advice_restart(const struct snapshot *facts, const char *node)
{
    return advise_on_node(facts, "run 'systemctl restart vipgossipd'",
                          "restart the vipgossip container", node);
}

struct advice_text advice_start(const struct snapshot *facts, const char *node)
{
    return advise_on_node(facts, "run 'systemctl start vipgossipd'",
                          "start the vipgossip container", node);
}

struct advice_text advice_disable(const struct snapshot *facts, const char *node)
{
    return advise_on_node(facts, "run 'systemctl disable --now vipgossipd'",
                          "remove the vipgossip container", node);
}

struct advice_text advice_log(const struct snapshot *facts, const char *node)
{
    return advise_on_node(facts, "read 'journalctl -u vipgossipd'",
                          "read the container's log (docker logs, or docker service logs)", node);
}

struct advice_text advice_apply(const struct snapshot *facts, const char *node)
{
    if (facts->environment)
        return advise_on_node(facts, "run 'systemctl restart vipgossipd'",
                              "recreate the vipgossip container", node);
    if (facts->waits_for != NULL) /* cannot reload during startup */
        return advice_restart(facts, node);
    return advise_on_node(facts, "run 'vipgossip reload'", "run 'vipgossip reload'", node);
}

const char *advice_configuration(const struct snapshot *facts)
{
    if (facts->environment)
        return "the VIPGOSSIP_ variables";
    return snapshot_equals(facts->config_file, CONF_FILE_DEFAULT)
               ? "vipgossip.conf"
               : snapshot_text_or(facts->config_file, "vipgossip.conf");
}

/* Prefers a VIP that has the default lease. */
static const struct snapshot_vip *find_quorum(const struct snapshot *facts)
{
    const struct snapshot_vip *ret = NULL;

    EACH_CONFIGURED_VIP (vip, facts)
        if (snapshot_equals(vip->mode, "quorum") &&
            (ret == NULL || ret->votes.default_lease_ms <= 0))
            ret = vip;
    return ret;
}

int advice_interval_s(const struct snapshot *facts, int64_t rtt_us)
{
    const int seconds = (int)(rtt_us / 500000 + 1);
    const int most = (int)(CONF_LEASE_MAX_NS / 4 / NS_PER_S); /* the default lease is 4 intervals */

    return find_quorum(facts) != NULL && seconds > most ? most : seconds;
}

/* In mode quorum a longer interval means a longer lease, which a reload refuses. */
struct advice_text advice_apply_interval(const struct snapshot *facts)
{
    if (find_quorum(facts) != NULL)
        return (struct advice_text){"remove any `lease` shorter than three intervals; then check "
                                    "with 'vipgossipd -t', stop all daemons, and start them"};
    return advice_apply(facts, ADVICE_EACH);
}

/* No variable sets `realtime` or `lease`. A holder requests only part of the default lease, but all
 * of one that is set, and setting that same length needs only a reload [SPEC R140]. */
struct advice_text advice_for_stalls(const struct snapshot *facts)
{
    const struct snapshot_vip *quorum = find_quorum(facts);
    struct advice_text ret = {"consider `realtime = true` or a longer `pause_tolerance`"};

    if (facts->environment)
        (void)snprintf(ret.text, sizeof(ret.text), "consider a longer %s",
                       quorum != NULL
                           ? "VIPGOSSIP_INTERVAL, for which all daemons must be stopped at once"
                           : "VIPGOSSIP_PAUSE_TOLERANCE");
    else if (quorum != NULL && quorum->votes.default_lease_ms > 0)
        (void)snprintf(ret.text, sizeof(ret.text),
                       "consider `realtime = true`, or `lease = \"%dms\"` in %s %s on every node, "
                       "which needs only a reload",
                       (int)quorum->votes.default_lease_ms, quorum->pool != NULL ? "pool" : "VIP",
                       snapshot_text_or(quorum->pool, quorum->name));
    else if (quorum != NULL)
        ret = (struct advice_text){"consider `realtime = true`, or a longer `lease`, for which all "
                                   "daemons must be stopped at once"};
    return ret;
}

static bool starts_with(const char *text, const char *start)
{
    return strncmp(text, start, strlen(start)) == 0;
}

/* Returns whether `text` begins with the whole name of `node`. */
static bool names_node(const char *text, const char *node)
{
    if (!starts_with(text, node))
        return false;
    text += strlen(node);
    return !isalnum((unsigned char)text[strspn(text, ".-_")]);
}

/* Returns whether a command is for another node: the first one named in `after`, the rest of its
 * clause. */
static bool is_for_peer(const struct snapshot *facts, const char *after)
{
    const char *end = after + strcspn(after, "',;\n");

    for (; after < end; after++) {
        if (starts_with(after, ADVICE_EACH))
            return true;
        EACH_NODE (node, facts)
            if (after[0] == ' ' && names_node(after + 1, node->name))
                return !snapshot_equals(node->name, facts->node);
    }
    return false;
}

/* Returns whether a suggested command needs an option for `path`, because that is not the `usual`
 * one. Peers are assumed to use the same path, unless it contains this node's name. */
static bool needs_option(const struct snapshot *facts, const char *path, const char *usual,
                         const char *after)
{
    if (path == NULL || strcmp(path, usual) == 0)
        return false;
    return facts->node == NULL || strstr(path, facts->node) == NULL || !is_for_peer(facts, after);
}

static void print_option(const char *option, const char *path, FILE *out)
{
    const char *quote = strchr(path, ' ') != NULL ? "\"" : "";

    (void)fprintf(out, " %s %s%s%s", option, quote, path, quote);
}

/* Prints a command, adapted to the deployment. If several are joined by &&, only the last is
 * adapted. */
static void print_command(const struct snapshot *facts, const char *command, const char *after,
                          FILE *out)
{
    const char *last = strrchr(command, '&') != NULL ? strrchr(command, '&') + 1 : command;
    const char *ours = last + strspn(last, " ");

    /* A command with sudo runs on the host, so it needs no `docker exec`. */
    const bool is_sudo = starts_with(ours, "sudo ");

    ours += is_sudo ? strlen("sudo ") : 0;
    const bool is_tool = starts_with(ours, "vipgossip ") && !starts_with(ours, "vipgossip keygen");
    const bool is_daemon = starts_with(ours, "vipgossipd -t") || strcmp(ours, "vipgossipd") == 0;
    const bool takes_file = is_daemon || starts_with(ours, "vipgossip doctor");

    (void)fprintf(out, "%.*s%s%s", (int)(ours - command), command,
                  facts->container && !is_sudo && (is_tool || is_daemon) ? DOCKER_EXEC : "", ours);
    if (strstr(ours, " -c ") != NULL)
        return;
    if (takes_file && needs_option(facts, facts->config_file, CONF_FILE_DEFAULT, after))
        print_option("-c", facts->config_file, out);
    else if (is_tool && needs_option(facts, facts->socket, CONTROL_SOCKET_DEFAULT, after))
        print_option("--socket", facts->socket, out);
}

char *advice_adapt(const struct snapshot *facts, const char *text)
{
    char *ret = NULL;
    size_t size = 0;
    FILE *out = open_memstream(&ret, &size);

    for (const char *at = text; out != NULL && *at != '\0'; at++) {
        const bool opens = *at == '\'' && (at == text || !isalnum((unsigned char)at[-1]));
        const char *end = opens ? strchr(at + 1, '\'') : NULL;
        char *command = end != NULL ? strndup(at + 1, (size_t)(end - at - 1)) : NULL;

        if (command != NULL) {
            (void)fputc('\'', out);
            print_command(facts, command, end + 1, out);
            at = end;
        }
        (void)fputc(*at, out);
        free(command);
    }
    if (out != NULL)
        (void)fclose(out);
    return ret;
}

#define ADVICE_FORGET "run 'vipgossip forget NODE' on %s for a node that is gone"
#define ADVICE_RENAME \
    "if %.63s is a copy, give it a host name of its own, or set VIPGOSSIP_NODE, and restart it"

/* Advises adding a node section for `host`. It must replace any section of that name, because the
 * daemon does not start with duplicates. */
static void advise_section(const struct snapshot *facts, const struct snapshot_refusal *host,
                           struct diagnosis *ret)
{
    const size_t count = host->addresses.count;
    char addresses[256] = "";
    size_t length = 0;

    for (size_t i = 0; i < count && length < sizeof(addresses); i++)
        length += (size_t)snprintf(addresses + length, sizeof(addresses) - length, "%s\"%s\"",
                                   i > 0 ? ", " : "", host->addresses.items[i]);
    (void)snprintf(ret->remedy, sizeof(ret->remedy),
                   "add this to %.255s on every node that lacks it, in place of any other section "
                   "for %.63s, and run 'vipgossip reload' there: "
                   "node \"%.63s\" { address = %s%s%s priority = %d }",
                   advice_configuration(facts), host->name, host->name, count > 1 ? "{" : "",
                   addresses, count > 1 ? "}" : "", (int)host->priority);
}

static void advise_listing(const struct snapshot *facts, const struct snapshot_refusal *host,
                           struct diagnosis *ret)
{
    if (facts->environment)
        (void)snprintf(ret->remedy, sizeof(ret->remedy),
                       "add %.63s=%d to VIPGOSSIP_PEERS on every node that lacks it, and %.100s",
                       snapshot_first(&host->addresses), (int)host->priority,
                       advice_apply(facts, ADVICE_EACH).text);
    else
        advise_section(facts, host, ret);
}

/* Advises renaming a host. The advice is conditional, because only the operator knows which of the
 * two hosts is the original. */
static void advise_renaming(const struct snapshot *facts, const char *host, const char *name,
                            struct diagnosis *ret)
{
    const size_t length = (size_t)snprintf(ret->remedy, sizeof(ret->remedy), ADVICE_RENAME, host);

    if (facts->open)
        (void)snprintf(ret->remedy + length, sizeof(ret->remedy) - length,
                       "; otherwise stop vipgossipd on the other host, and run 'vipgossip forget "
                       "%.63s' on a third node",
                       name);
}

struct diagnosis refusal_of_self(const struct snapshot *facts)
{
    const struct snapshot_refusal *refusal = &facts->refused_by;
    const char *self = snapshot_text_or(facts->node, "this node");
    const char *other = refusal->name;
    struct diagnosis ret;

    if (refusal->why == REFUSED_IS_UNLISTED) {
        (void)snprintf(ret.problem, sizeof(ret.problem),
                       "%s has the cluster key, but is not listed on %s", self, other);
        const struct snapshot_node *node = snapshot_self(facts);
        const struct snapshot_refusal host = {
            .name = node->name, .addresses = node->addresses, .priority = node->priority};

        advise_listing(facts, &host, &ret);
    } else if (refusal->why == REFUSED_IS_FULL) {
        (void)snprintf(ret.problem, sizeof(ret.problem),
                       "%s cannot join: the cluster is full, with 64 nodes", self);
        (void)snprintf(ret.remedy, sizeof(ret.remedy), ADVICE_FORGET, other);
    } else {
        if (refusal->name_used_at != NULL)
            (void)snprintf(ret.problem, sizeof(ret.problem),
                           "this host cannot join as %s: the host at %s has the same name", self,
                           refusal->name_used_at);
        else
            (void)snprintf(ret.problem, sizeof(ret.problem),
                           "this host cannot join as %s: it gave that name up to another host, "
                           "which does not answer now",
                           self);
        advise_renaming(facts, "this host", self, &ret);
        if (facts->open && facts->state_dir != NULL)
            (void)snprintf(ret.remedy + strlen(ret.remedy), sizeof(ret.remedy) - strlen(ret.remedy),
                           "; without a third node, delete %s/" CONF_IDENTITY_FILE
                           " here and restart",
                           facts->state_dir);
    }
    return ret;
}

struct diagnosis refusal_of_other(const struct snapshot *facts,
                                  const struct snapshot_refusal *refusal)
{
    const char *self = snapshot_text_or(facts->node, "this node");
    const char *other = refusal->name;
    const char *address = snapshot_first(&refusal->addresses);
    struct diagnosis ret;

    if (refusal->why == REFUSED_IS_UNLISTED) {
        (void)snprintf(ret.problem, sizeof(ret.problem),
                       "%s at %s has the cluster key, but is not listed on %s", other, address,
                       self);
        if (facts->is_file_newer)
            (void)snprintf(ret.remedy, sizeof(ret.remedy),
                           "%.255s has changed since vipgossipd read it: %s", facts->config_file,
                           advice_apply(facts, self).text);
        else
            advise_listing(facts, refusal, &ret);
    } else if (refusal->why == REFUSED_IS_FULL) {
        (void)snprintf(ret.problem, sizeof(ret.problem),
                       "%s at %s cannot join: the cluster is full, with 64 nodes", other, address);
        (void)snprintf(ret.remedy, sizeof(ret.remedy), ADVICE_FORGET, self);
    } else {
        (void)snprintf(ret.problem, sizeof(ret.problem),
                       "the host at %s cannot join as %s: the host at %s has the same name",
                       address, other, snapshot_text_or(refusal->name_used_at, "?"));
        advise_renaming(facts, address, other, &ret);
    }
    return ret;
}
