// SPDX-License-Identifier: MIT
#include "container.h"

#include <string.h>

static const char prefix[] = "KEEPALIVED_";

/* The variables that say something about the VIPs, and where that stands in a keepalived.conf. */
static const struct {
    const char *name; /* a number may follow */
    const char *before;
    const char *after;
} variables[] = {
    {"INTERFACE", "interface ", "\n"},
    {"STATE", "state ", "\n"},
    {"PRIORITY", "priority ", "\n"},
    {"ROUTER_ID", "virtual_router_id ", "\n"},
    {"VIRTUAL_ROUTER_ID", "virtual_router_id ", "\n"},
    {"ADVERT_INT", "advert_int ", "\n"},
    {"UNICAST_SRC_IP", "unicast_src_ip ", "\n"},
    {"UNICAST_PEERS", "unicast_peer {\n", "\n}\n"},
    {"UNICAST_PEER", "unicast_peer {\n", "\n}\n"},
    {"VIRTUAL_IPS", "virtual_ipaddress {\n", "\n}\n"},
    {"VIRTUAL_IP", "virtual_ipaddress {\n", "\n}\n"},
    {"VIRTUAL_IPADDRESS", "virtual_ipaddress {\n", "\n}\n"},
    {"VIRTUAL_IPADDRESS_EXCLUDED", "virtual_ipaddress {\n", "\n}\n"},
    {"TRACK_INTERFACE", "track_interface {\n", "\n}\n"},
    {"NOTIFY", "notify \"", "\"\n"},
    {"NOTIFY_SCRIPT", "notify \"", "\"\n"},
};
#define VARIABLE_COUNT (sizeof(variables) / sizeof(variables[0]))

bool container_is(const char *text)
{
    return strstr(text, "vrrp_instance") == NULL && strstr(text, "KEEPALIVED_VIRTUAL_IP") != NULL;
}

bool container_mounts(const char *text)
{
    return strstr(text, "vrrp_instance") == NULL && strstr(text, "keepalived.conf") != NULL &&
           (strstr(text, "services:") != NULL || strstr(text, "docker run") != NULL ||
            strstr(text, "podman run") != NULL);
}

static const char *skip_number(const char *at)
{
    const size_t digits = *at == '_' ? strspn(at + 1, "0123456789") : 0;

    return digits > 0 ? at + 1 + digits : at;
}

/* The variable at `at`, which is behind the prefix; VARIABLE_COUNT: it says nothing here. */
static size_t find(const char *at)
{
    for (size_t i = 0; i < VARIABLE_COUNT; i++) {
        const size_t length = strlen(variables[i].name);
        if (strncmp(at, variables[i].name, length) == 0 &&
            strchr("=:\"' \t", *skip_number(at + length)) != NULL)
            return i;
    }
    return VARIABLE_COUNT;
}

/* Does the variable at `name` stand behind -e or --env, so that a blank ends its value? */
static bool is_argument(const char *text, const char *name)
{
    while (name > text && strchr("\"' =", name[-1]) != NULL)
        name--;
    return name - text >= 2 && (memcmp(name - 2, "-e", 2) == 0 || memcmp(name - 2, "nv", 2) == 0);
}

/* A value: in quotes, in the brackets of a list, or up to the end of the line or argument. */
static size_t value_length(const char *value, bool is_argument)
{
    const char *ends = is_argument ? " \t\n\"'" : "\n\"'";
    const char quote = *value;

    if (quote == '"' || quote == '\'')
        return 1 + strcspn(value + 1, quote == '"' ? "\"\n" : "'\n");
    if (value[strcspn(value, "[ \t\n")] == '[')
        return strcspn(value, "]\n");
    return strcspn(value, ends);
}

/* Without what lists have around their members: quotes, brackets, commas, #PYTHON2BASH: */
static const char *clean(struct pool *pool, const char *value, size_t length)
{
    static const char mark[] = "#PYTHON2BASH:";
    char *ret = pool_take(pool, length + 1);

    if (ret == NULL)
        return "";
    memcpy(ret, value, length);
    char *list = strstr(ret, mark);
    if (list != NULL)
        memset(list, ' ', strlen(mark));
    for (char *at = ret; *at != '\0'; at++) {
        if (strchr("\"'[],{}", *at) != NULL)
            *at = ' ';
    }
    return ret + strspn(ret, " ");
}

/* Does the variable of that length at `name` stand in the text before it, too? */
static bool is_repeated(const char *text, const char *name, size_t length)
{
    for (const char *at = strstr(text, prefix); at < name; at = strstr(at + 1, prefix)) {
        if (strncmp(at, name, length) == 0 && strchr("=:\"' \t", at[length]) != NULL)
            return true;
    }
    return false;
}

const char *container_next(struct pool *pool, const char **at)
{
    const char *text = *at;
    const char *ret = "";
    const char *name;

    while ((name = strstr(*at, prefix)) != NULL) {
        const size_t variable = find(name + strlen(prefix));
        const size_t length = strcspn(name, "=:\"' \t\n");
        if (is_repeated(text, name, length))
            break; /* that of another container */
        *at = name + length;
        *at += strspn(*at, "=: \t");
        const size_t size = value_length(*at, is_argument(text, name));
        if (variable < VARIABLE_COUNT)
            ret = pool_format(pool, "%s%s%s%s", ret, variables[variable].before,
                              clean(pool, *at, size), variables[variable].after);
        *at += size;
    }
    return ret[0] != '\0' ? pool_format(pool, "vrrp_instance vip {\n%s}\n", ret) : NULL;
}
