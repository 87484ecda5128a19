// SPDX-License-Identifier: MIT
#include "conf/circular.h"
#include "common/array.h"
#include "conf/url.h"

#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

/* Copies the host of [SCHEME://][USER@]HOST[:PORT][/PATH], or a bare IPv6 address. */
static void copy_host(const char *text, char ret[static CONF_HOST_MAX + 1])
{
    const struct conf_url url = conf_url_split(text);
    const char *host = url.host;
    size_t length = url.host_length;
    struct conf_address address;
    if (host[0] == '[') {
        host++;
        length = strcspn(host, "]%");
    } else if (conf_address_parse(host, &address)) {
        length = strlen(host);
    }
    (void)snprintf(ret, CONF_HOST_MAX + 1, "%.*s", (int)length, host);
}

bool conf_circular_host(const struct conf *conf, const struct conf_check *check,
                        char ret[static CONF_HOST_MAX + 1])
{
    const bool is_http_over_tcp = check->kind == CONF_CHECK_HTTP && check->socket.count == 0;
    ret[0] = '\0';
    if (check->kind == CONF_CHECK_DNS)
        copy_host(conf_word(conf, &check->server, 0), ret);
    else if (check->kind == CONF_CHECK_TCP || check->kind == CONF_CHECK_GATEWAY || is_http_over_tcp)
        copy_host(conf_word(conf, &check->target, 0), ret);
    return ret[0] != '\0';
}

/* Returns true if the VIP depends on the check, and a node that lacks the VIP runs it. */
static bool is_run_by_standbys(const struct conf *conf, const struct conf_vip *vip,
                               const struct conf_check *check)
{
    const uint32_t group = conf_vip_group(conf, (unsigned)(vip - conf->vips));
    const uint32_t checked = conf_check_vips(conf, check);
    return (checked & group) != 0 && (!check->holder_only || (checked & ~group) != 0);
}

static void write_remedy(const struct conf *conf, const struct conf_check *check, uint8_t family,
                         struct conf_circular *ret)
{
    const char *target = conf_word(conf, &check->target, 0);
    const bool verifies = !check->insecure && strncmp(target, "https:", strlen("https:")) == 0;
    if (check->kind == CONF_CHECK_GATEWAY)
        (void)snprintf(ret->remedy, sizeof(ret->remedy), "check the upstream router instead");
    else
        (void)snprintf(ret->remedy, sizeof(ret->remedy),
                       "let the service answer on %s on every node, then check that address "
                       "instead%s",
                       family == AF_INET ? "127.0.0.1" : "[::1]",
                       verifies ? ", with insecure = true unless the certificate covers it" : "");
}

bool conf_circular_match(const struct conf *conf, const struct conf_check *check,
                         const struct conf_address *address, struct conf_circular *ret)
{
    const struct conf_vip *vip = conf_find_vip(conf, address, "");
    if (vip == nullptr || !is_run_by_standbys(conf, vip, check))
        return false;
    (void)snprintf(ret->problem, sizeof(ret->problem),
                   "check \"%s\" connects to the VIP %s, so every node tests the holder, and no "
                   "standby takes over when it fails",
                   check->name, CONF_ADDRESS_STRING(address));
    write_remedy(conf, check, address->family, ret);
    return true;
}

/* Returns true for a program that connects to the host in its arguments. Any other may get the VIP
 * for a good reason, such as to find out whether this node holds it. */
static bool is_network_client(const char *path)
{
    static const char *const names[] = {"curl", "wget",       "nc",         "ncat",     "ping",
                                        "dig",  "pg_isready", "mysqladmin", "redis-cli"};
    for (size_t i = 0; i < ARRAY_SIZE(names); i++)
        if (strcmp(basename(path), names[i]) == 0)
            return true;
    return false;
}

bool conf_circular_find(const struct conf *conf, const struct conf_check *check,
                        struct conf_circular *ret)
{
    char host[CONF_HOST_MAX + 1];
    struct conf_address address;
    if (conf_circular_host(conf, check, host))
        return conf_address_parse(host, &address) &&
               conf_circular_match(conf, check, &address, ret);
    if (check->kind != CONF_CHECK_EXEC || !is_network_client(conf_word(conf, &check->target, 0)))
        return false;
    for (unsigned i = 1; i < check->target.count; i++) {
        copy_host(conf_word(conf, &check->target, i), host);
        if (conf_address_parse(host, &address) && conf_circular_match(conf, check, &address, ret))
            return true;
    }
    return false;
}
