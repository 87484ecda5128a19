// SPDX-License-Identifier: MIT
/* The words of programs, checks and units. */
#include "conf/conf.h"
#include "conf/routed.h"

#include <arpa/inet.h>
#include <stdlib.h>
#include <string.h>

static const char *const kind_names[] = {
    [CONF_CHECK_NONE] = "none",           [CONF_CHECK_DOCKER] = "docker",
    [CONF_CHECK_HTTP] = "http",           [CONF_CHECK_TCP] = "tcp",
    [CONF_CHECK_EXEC] = "exec",           [CONF_CHECK_PROCESS] = "process",
    [CONF_CHECK_INTERFACE] = "interface", [CONF_CHECK_GATEWAY] = "gateway",
    [CONF_CHECK_CONTAINER] = "container", [CONF_CHECK_DNS] = "dns",
};
_Static_assert(sizeof(kind_names) / sizeof(kind_names[0]) == CONF_CHECK_KIND_COUNT, "a name each");

const char *conf_word(const struct conf *conf, const struct conf_words *words, unsigned index)
{
    unsigned at = words->first;
    if (index >= words->count)
        return "";
    for (; index > 0; index--)
        at += (unsigned)strnlen(conf->words + at, CONF_WORDS_BYTES - at) + 1;
    return conf->words + at;
}

/* 1 to 65535 without a leading 0; 0 if it is none. */
static uint16_t port_of(const char *text)
{
    size_t length = strspn(text, "0123456789");
    if (length == 0 || length > 5 || text[length] != '\0' || text[0] == '0')
        return 0;
    unsigned long port = strtoul(text, NULL, 10);
    return port > 65535 ? 0 : (uint16_t)port;
}

bool conf_split_host_port(const char *text, char ret_host[static CONF_HOST_MAX + 1],
                          uint16_t *ret_port)
{
    bool bracketed = text[0] == '[';
    const char *host = bracketed ? text + 1 : text;
    size_t length = strcspn(host, bracketed ? "]" : ":");
    const char *rest = host + length;
    if (length == 0 || length > CONF_HOST_MAX || (bracketed && *rest++ != ']') || *rest != ':')
        return false;
    if (strcspn(host, " /@\t\n") < length || port_of(rest + 1) == 0)
        return false;
    memcpy(ret_host, host, length);
    ret_host[length] = '\0';
    *ret_port = port_of(rest + 1);
    return true;
}

const char *conf_check_socket(const struct conf *conf, unsigned check)
{
    const struct conf_check *one = &conf->checks[check];
    const char *text =
        conf_word(conf, one->kind == CONF_CHECK_DOCKER ? &one->target : &one->socket, 0);

    return strncmp(text, CONF_DOCKER_TCP, strlen(CONF_DOCKER_TCP)) == 0 ? "" : text;
}

bool conf_check_gateway(const struct conf *conf, unsigned check, struct conf_address *ret)
{
    const char *text = conf_word(conf, &conf->checks[check].target, 0);

    *ret = (struct conf_address){.family = strchr(text, ':') != NULL ? AF_INET6 : AF_INET};
    return conf->checks[check].kind == CONF_CHECK_GATEWAY &&
           inet_pton(ret->family, text, ret->bytes) == 1;
}

const char *conf_check_kind_name(enum conf_check_kind kind)
{
    return kind_names[kind];
}

const char *conf_notify_state_name(enum conf_notify_when state)
{
    static const char *const names[] = {"", "MASTER", "BACKUP", "FAULT", "STOP"};

    return names[state];
}

bool conf_notify_is_for(const struct conf_notify *notify, enum conf_notify_when state)
{
    return notify->when == state || notify->when > CONF_NOTIFY_STOP;
}

bool conf_needs_checker(const struct conf *conf)
{
    bool follows = false;

    for (unsigned i = 0; i < conf->vip_count; i++)
        follows = follows || conf->vips[i].services.count > 0;
    return conf->check_count > 0 || conf->notify_count > 0 || conf->hook.count > 0 || follows;
}

bool conf_is_in_cloud(const struct conf *conf, const struct conf_vip *vip)
{
    bool names_vips = false;

    for (unsigned i = 1; conf->hook_is_cloud && i < conf->hook.count; i++) {
        const char *word = conf_word(conf, &conf->hook, i);
        const char *equals = strchr(word, '=');
        const char *next = i + 1 < conf->hook.count ? conf_word(conf, &conf->hook, i + 1) : "";

        if (strncmp(word, "--v", 3) != 0) /* getopt_long() accepts abbreviations */
            continue;
        if (strcmp(equals != NULL ? equals + 1 : next, vip->name) == 0)
            return true;
        names_vips = true;
    }
    return conf->hook_is_cloud && !names_vips;
}
