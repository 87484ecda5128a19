// SPDX-License-Identifier: MIT
/*
 * The problems of pools: mistakes in labels, and services that do not get their address. A mistake
 * is only a warning, because it affects one service and the cluster works. The text of a label
 * comes from whoever started the container, so no remedy puts it into a command.
 */
#include "problems_view.h"

#include "shared/facts.h"
#include "status/peer.h"
#include "status/pool.h"

#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

#define ADDRESS_LABEL "vipgossip.address"
#define PORTS_LABEL   "vipgossip.ports"
#define REDEPLOY      ", and deploy it again"

static bool is_ipv6(const char *text)
{
    struct conf_address address;

    return conf_address_parse(text, &address) && address.family == AF_INET6;
}

/* Returns true if an earlier remedy offers the address. Two services must not be sent to one. */
static bool is_offered(const struct view *view, const char *address)
{
    const json_t *warnings = view->problems->warnings;
    char label[CONF_NAME_MAX + sizeof(ADDRESS_LABEL ": '")];

    (void)snprintf(label, sizeof(label), ADDRESS_LABEL ": %s'", address);
    for (size_t i = 0; i < json_array_size(warnings); i++) {
        if (strstr(facts_text_or(json_array_get(warnings, i), "remedy", ""), label) != NULL)
            return true;
    }
    return false;
}

/* Returns a free address in the family of `like`, or of any family if that is no address. */
static const char *find_free(const struct view *view, const char *like)
{
    struct conf_address unused;

    EACH_CONFIGURED_VIP (vip, view->facts) {
        if (snapshot_is_free(vip) && !is_offered(view, vip->name) &&
            (!conf_address_parse(like, &unused) || is_ipv6(vip->name) == is_ipv6(like)))
            return vip->name;
    }
    return NULL;
}

static void advise_address(const struct view *view, const char *service, const char *like)
{
    const char *address = find_free(view, like);

    if (address != NULL)
        problems_remedy(view, "give %s a free address, such as '" ADDRESS_LABEL ": %s'" REDEPLOY,
                        service, address);
    else
        problems_remedy(view,
                        "no IPv%d address is left: add one to %s on every node and %s; then put it "
                        "into the label " ADDRESS_LABEL " of %s",
                        is_ipv6(like) ? 6 : 4,
                        view->facts->environment ? "VIPGOSSIP_POOL" : "the pool",
                        advice_apply(view->facts, "each").text, service);
}

/* Reports each other service that requests the address once, however many containers it has. */
static void judge_competitors(const struct view *view, const struct snapshot_vip *vip)
{
    struct snapshot_list reported = {0};

    EACH_TENANT (tenant, vip) {
        if (!tenant->competes || snapshot_has(&reported, tenant->service))
            continue;
        snapshot_append(&reported, tenant->service);
        if (snapshot_is(vip->pool_service, tenant->service)) {
            problems_add(view, WARNING("address_requested_twice"),
                         "a second service %s on %s, probably of another Compose project, does not "
                         "get %s: the first has that address",
                         tenant->service, tenant->node, vip->name);
            advise_address(view, "one of the two", vip->name);
            continue;
        }
        problems_add(view, WARNING("address_requested_twice"),
                     "service %s does not get %s: service %s has that address", tenant->service,
                     vip->name, snapshot_or(vip->pool_service, "?"));
        advise_address(view, tenant->service, vip->name);
    }
}

/* Returns true if the service is not ready because a node cannot map its ports. A container with
 * any other mistake is no tenant, and may belong to another service of the same name. */
static bool is_explained(const struct view *view, const char *service)
{
    EACH_MISTAKE (mistake, view->facts) {
        if (snapshot_is(mistake->service, service) && mistake->kind == MISTAKE_IS_NOT_MAPPED)
            return true;
    }
    return false;
}

static void report_unhealthy(const struct view *view, const struct snapshot_vip *vip)
{
    const char *service = snapshot_or(vip->pool_service, "?");
    struct snapshot_list nodes = {0};

    EACH_TENANT (tenant, vip) {
        if (!tenant->competes)
            snapshot_append(&nodes, tenant->node);
    }
    problems_add(view, CRITICAL("no_healthy_container"),
                 "%s has no holder: no container of service %s is healthy", vip->name, service);
    problems_remedy(view,
                    "run 'docker ps --filter label=" ADDRESS_LABEL "' on %s to find them, then "
                    "read their logs; the address returns once one is healthy",
                    problems_join(&nodes).text);
}

bool problems_find_tenants(const struct view *view, const struct snapshot_vip *vip)
{
    judge_competitors(view, vip);
    if (!pool_lacks_container(vip))
        return false;
    if (!pool_is_starting(vip) && !is_explained(view, vip->pool_service) &&
        problems_is_vacant_too_long(view, vip->since_ms))
        report_unhealthy(view, vip);
    return true;
}

/* A witness holds no address, and so does not need Docker. */
static void report_docker(const struct view *view, const struct snapshot_mistake *mistake)
{
    struct snapshot_list nodes = {0};
    size_t candidates = 0;

    EACH_NODE (node, view->facts) {
        if (node->witness || !peer_is_live(node))
            continue;
        candidates++;
        if (snapshot_has(&mistake->nodes, node->name))
            snapshot_append(&nodes, node->name);
    }
    if (nodes.count == 0)
        return;
    const enum status status = nodes.count == candidates ? STATUS_CRITICAL : STATUS_WARNING;

    problems_add(
        view, PROBLEM(status, "docker_unreadable"),
        "%s cannot read Docker, so containers there get no pool address or soon lose it: %s",
        problems_join(&nodes).text, snapshot_or(mistake->subject, "no reason given"));
    problems_remedy(view,
                    "check that Docker and its socket proxy, if any, are running, and that %s is "
                    "their socket; run 'vipgossip doctor' on %s",
                    view->facts->environment ? "VIPGOSSIP_DOCKER" : "docker_socket of the pool",
                    nodes.items[0]);
}

static void report_not_mapped(const struct view *view, const struct snapshot_mistake *mistake)
{
    const char *service = snapshot_or(mistake->service, "?");
    enum status status = STATUS_WARNING;

    EACH_VIP (vip, view->facts) {
        if (snapshot_is(vip->pool_service, service) && pool_lacks_container(vip))
            status = STATUS_CRITICAL;
    }
    problems_add(view, PROBLEM(status, "ports_not_mapped"),
                 "the ports of service %s cannot be mapped on %s: %s", service,
                 problems_join(&mistake->nodes).text,
                 snapshot_or(mistake->subject, "no reason given"));
    problems_remedy(view, "%s", advice_log(view->facts, snapshot_first(&mistake->nodes)).text);
}

/* A second network does not help a macvlan container: its replies to the LAN would bypass the host,
 * and so the address translation. */
static void report_network(const struct view *view, const char *service, const char *kind)
{
    problems_add(view, WARNING("label_wrong_network"),
                 "service %s has " PORTS_LABEL
                 ", but Docker publishes no ports on its network (%s)",
                 service, kind[0] != '\0' ? kind : "no bridge");
    if (strcmp(kind, "host") == 0)
        problems_remedy(view,
                        "remove the label " PORTS_LABEL " from %s" REDEPLOY
                        "; all ports of the host then answer on the address",
                        service);
    else if (strcmp(kind, "container") == 0)
        problems_remedy(view,
                        "move the labels and ports of %s to the container whose network it shares, "
                        "and deploy both again",
                        service);
    else
        problems_remedy(view,
                        "move %s from that network to a bridge or overlay network that is not "
                        "internal, publish its ports" REDEPLOY,
                        service);
}

/* `port` is "443" or "53/udp". */
static void report_unpublished(const struct view *view, const char *service, const char *port)
{
    const int digits = (int)strspn(port, "0123456789");

    problems_add(view, WARNING("label_port_unpublished"),
                 "service %s has port %s in " PORTS_LABEL ", but does not publish it on the host",
                 service, port);
    problems_remedy(view,
                    "add '{target: %.*s, %smode: host}' to the ports of %s (docker run: '-p "
                    "%.*s%s')" REDEPLOY,
                    digits, port, strstr(port, "/udp") != NULL ? "protocol: udp, " : "", service,
                    digits, port, strstr(port, "/udp") != NULL ? "/udp" : "");
}

static void report_bad_value(const struct view *view, enum snapshot_mistake_kind kind,
                             const char *service, const char *value)
{
    if (kind == MISTAKE_IS_OUTSIDE) {
        problems_add(view, WARNING("label_outside_pool"),
                     "service %s requests %s, which is in no pool", service, value);
        advise_address(view, service, value);
    } else if (kind == MISTAKE_IS_BAD_ADDRESS) {
        problems_add(view, WARNING("label_bad_address"),
                     "service %s has \"%s\" in " ADDRESS_LABEL
                     ": expected one address, or one of each family",
                     service, value);
        advise_address(view, service, value);
    } else {
        problems_add(view, WARNING("label_bad_ports"),
                     "service %s has an invalid or repeated entry \"%s\" in " PORTS_LABEL, service,
                     value);
        problems_remedy(
            view, "list the ports of %s as in '" PORTS_LABEL ": \"80,53/udp,443:8443\"'" REDEPLOY,
            service);
    }
}

static void report_ignored_label(const struct view *view, enum snapshot_mistake_kind kind,
                                 const char *service, const char *key)
{
    if (kind == MISTAKE_IS_MISSPELT) {
        problems_add(view, WARNING("label_misspelt"), "service %s has the unknown label %s",
                     service, key);
        problems_remedy(view, "rename the label of %s to '%s'" REDEPLOY, service,
                        strcasestr(key, "por") != NULL ? PORTS_LABEL : ADDRESS_LABEL);
    } else if (kind == MISTAKE_IS_DEPLOY_LABELS) {
        problems_add(view, WARNING("label_under_deploy"),
                     "service %s has %s under deploy.labels, where workers cannot see it", service,
                     key);
        problems_remedy(view,
                        "move the label from deploy.labels to the labels of %s itself (docker "
                        "service: --container-label, not --label)" REDEPLOY,
                        service);
    } else {
        problems_add(view, WARNING("label_inherited"),
                     "service %s inherits %s from its image, so %s", service, key,
                     strcmp(key, PORTS_LABEL) == 0 ? "it gets no address" : "the label is ignored");
        problems_remedy(view,
                        "build the image without that label; if %s needs the label, set it on the "
                        "service instead",
                        service);
    }
}

static void report_mistake(const struct view *view, const struct snapshot_mistake *mistake)
{
    const char *service = snapshot_or(mistake->service, "?");
    const char *subject = snapshot_or(mistake->subject, "");

    switch (mistake->kind) {
    case MISTAKE_IS_DOCKER:
        report_docker(view, mistake);
        break;
    case MISTAKE_IS_OUTSIDE:
    case MISTAKE_IS_BAD_ADDRESS:
    case MISTAKE_IS_BAD_PORTS:
        report_bad_value(view, mistake->kind, service, subject);
        break;
    case MISTAKE_IS_UNPUBLISHED:
        report_unpublished(view, service, subject);
        break;
    case MISTAKE_IS_MISSPELT:
    case MISTAKE_IS_DEPLOY_LABELS:
    case MISTAKE_IS_INHERITED:
        report_ignored_label(view, mistake->kind, service, subject);
        break;
    case MISTAKE_IS_NO_ADDRESS:
        problems_add(view, WARNING("label_no_address"),
                     "service %s has " PORTS_LABEL ", but no " ADDRESS_LABEL, service);
        advise_address(view, service, "");
        break;
    case MISTAKE_IS_NOT_MAPPED:
        report_not_mapped(view, mistake);
        break;
    case MISTAKE_IS_NETWORK:
        report_network(view, service, subject);
        break;
    case MISTAKE_IS_LOOKUP:
        problems_add(view, WARNING("docker_lookup_failed"), "service %s gets no address on %s: %s",
                     service, problems_join(&mistake->nodes).text, subject);
        problems_remedy(view, "read Docker's log on %s; if the image is damaged, pull it again",
                        snapshot_first(&mistake->nodes));
        break;
    case MISTAKE_IS_PROXIED: /* only a note, because the service works */
        break;
    case MISTAKE_IS_UNKNOWN:
        problems_add(view, WARNING("label_mistake"),
                     "a later release reports a mistake in the labels of service %s", service);
        problems_remedy(view, "run 'vipgossip status' on %s", snapshot_first(&mistake->nodes));
        break;
    }
}

void problems_find_mistakes(const struct view *view)
{
    EACH_MISTAKE (mistake, view->facts)
        report_mistake(view, mistake);
}
