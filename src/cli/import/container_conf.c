// SPDX-License-Identifier: MIT
#include "container.h"

#include <string.h>

enum part {
    PART_INSTANCE,
    PART_LISTS,
    PART_CHECK_PORT,
    PART_CHECK_HOST,
    PART_CHECK,
    PART_COUNT,
};

/* The variables that are converted, with the keepalived.conf text that surrounds their value. */
static const struct {
    const char *name; /* may be followed by _NUMBER */
    const char *before;
    const char *after;
    enum part part;
} variables[] = {
    {"INTERFACE", "interface ", "\n", PART_INSTANCE},
    {"STATE", "state ", "\n", PART_INSTANCE},
    {"PRIORITY", "priority ", "\n", PART_INSTANCE},
    {"ROUTER_ID", "virtual_router_id ", "\n", PART_INSTANCE},
    {"VIRTUAL_ROUTER_ID", "virtual_router_id ", "\n", PART_INSTANCE},
    {"VRID", "virtual_router_id ", "\n", PART_INSTANCE},
    {"ADVERT_INT", "advert_int ", "\n", PART_INSTANCE},
    {"UNICAST_SRC_IP", "unicast_src_ip ", "\n", PART_INSTANCE},
    {"UNICAST_PEERS", "unicast_peer { ", " }\n", PART_LISTS},
    {"UNICAST_PEER", "unicast_peer { ", " }\n", PART_LISTS},
    {"VIRTUAL_IPS", "virtual_ipaddress { ", " }\n", PART_LISTS},
    {"VIRTUAL_IP", "virtual_ipaddress { ", " }\n", PART_LISTS},
    {"VIRTUAL_IPADDRESS", "virtual_ipaddress { ", " }\n", PART_LISTS},
    {"VIRTUAL_IPADDRESS_EXCLUDED", "virtual_ipaddress { ", " }\n", PART_LISTS},
    {"TRACK_INTERFACE", "track_interface { ", " }\n", PART_LISTS},
    {"NOTIFY", "notify \"", "\"\n", PART_INSTANCE},
    {"NOTIFY_SCRIPT", "notify \"", "\"\n", PART_INSTANCE},
    {"CHECK_PORT", "", "", PART_CHECK_PORT},
    {"CHECK_IP", "", "", PART_CHECK_HOST},
    {"CHECK_INTERVAL", "interval ", "\n", PART_CHECK},
    {"CHECK_TIMEOUT", "timeout ", "\n", PART_CHECK},
    {"CHECK_RISE", "rise ", "\n", PART_CHECK},
    {"CHECK_FALL", "fall ", "\n", PART_CHECK},
    {"CHECK_WEIGHT", "weight ", "\n", PART_CHECK},
};
#define VARIABLE_COUNT (sizeof(variables) / sizeof(variables[0]))

static const char *skip_number(const char *at)
{
    const size_t digits = *at == '_' ? strspn(at + 1, "0123456789") : 0;

    return digits > 0 ? at + 1 + digits : at;
}

/* Returns the index of the variable, or VARIABLE_COUNT. */
static size_t find_variable(const char *name)
{
    if (strncmp(name, CONTAINER_PREFIX, strlen(CONTAINER_PREFIX)) != 0)
        return VARIABLE_COUNT;
    name += strlen(CONTAINER_PREFIX);
    for (size_t i = 0; i < VARIABLE_COUNT; i++) {
        const size_t length = strlen(variables[i].name);

        if (strncmp(name, variables[i].name, length) == 0 && *skip_number(name + length) == '\0')
            return i;
    }
    return VARIABLE_COUNT;
}

static void add_to_part(struct containers *all, const struct container_variable *variable,
                        const char *parts[static PART_COUNT])
{
    const size_t i = find_variable(variable->name);
    const char *words;

    if (i == VARIABLE_COUNT)
        return;
    const enum part part = variables[i].part;
    /* The known entries of a list are still of use; half of any other value is not. */
    if ((container_value(all, variable, &words) || part == PART_LISTS) && words[0] != '\0')
        parts[part] = arena_format(all->notes->arena, "%s%s%s%s", parts[part], variables[i].before,
                                   words, variables[i].after);
}

static const char *join_parts(struct arena *arena, const char *const parts[static PART_COUNT])
{
    const char *instance = arena_format(arena, "%s%s", parts[PART_INSTANCE], parts[PART_LISTS]);
    const char *host = parts[PART_CHECK_HOST];

    if (parts[PART_CHECK_PORT][0] == '\0')
        return arena_format(arena, "vrrp_instance vip {\n%s}\n", instance);
    if (host[0] == '\0' || strncasecmp(host, "any", 3) == 0)
        host = "127.0.0.1";
    return arena_format(arena,
                        "vrrp_script port {\nscript \"nc -z %s %s\"\n%s}\n"
                        "vrrp_instance vip {\n%strack_script {\nport\n}\n}\n",
                        host, parts[PART_CHECK_PORT], parts[PART_CHECK], instance);
}

const char *container_conf(struct containers *all, const struct container *container)
{
    const char *parts[PART_COUNT] = {"", "", "", "", ""};
    const struct container_variable *one;

    if (!container_has_address(container)) {
        for (one = container->variables; one != NULL; one = one->next)
            note_add(all->notes, REVIEW_AT(all->place),
                     "%.64s is not converted for a container without a virtual address.",
                     one->name);
        return NULL;
    }
    for (one = container->variables; one != NULL; one = one->next)
        add_to_part(all, one, parts);
    for (one = container->variables; one != NULL; one = one->next) {
        const size_t i = find_variable(one->name);

        /* The other settings of the check have no effect without its port. */
        if (i == VARIABLE_COUNT ||
            (variables[i].part > PART_CHECK_PORT && parts[PART_CHECK_PORT][0] == '\0'))
            note_add(all->notes, REVIEW_AT(all->place), "%.64s is not converted.", one->name);
    }
    return join_parts(all->notes->arena, parts);
}
