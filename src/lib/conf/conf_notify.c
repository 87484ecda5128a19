// SPDX-License-Identifier: MIT
/* Section notify within a vip: a program that is called as keepalived calls its notify scripts. */
#include "conf_internal.h"

#include <string.h>

static conf_setter set_exec, set_user;

const struct conf_keyword conf_keywords_notify[] = {
    {"exec", true, set_exec},  /* program and arguments; required */
    {"user", false, set_user}, /* whom vipgossip-scripts runs it as */
    {NULL, false, NULL},
};

int conf_notify_begin(struct conf_target *target, const struct conf_place *place, const char *name)
{
    static const char *const names[] = {
        [CONF_NOTIFY_MASTER] = "master", [CONF_NOTIFY_BACKUP] = "backup",
        [CONF_NOTIFY_FAULT] = "fault",   [CONF_NOTIFY_STOP] = "stop",
        [CONF_NOTIFY_ANY] = "any",       [CONF_NOTIFY_GROUP] = "group",
    };
    struct conf *conf = &target->draft->conf;
    struct conf_vip *vip = &conf->vips[target->vip];
    uint8_t when = CONF_NOTIFY_MASTER;

    while (when <= CONF_NOTIFY_GROUP && strcmp(names[when], name) != 0)
        when++;
    if (when > CONF_NOTIFY_GROUP)
        return conf_fail(
            place, "\"%.64s\" is not a state; use master, backup, fault, stop, any or group", name);
    if (conf->notify_count == CONF_NOTIFIES_MAX)
        return conf_fail(place, "too many notify sections; the limit is %d", CONF_NOTIFIES_MAX);
    if (vip->notify_count++ == 0)
        vip->notify_first = conf->notify_count;
    conf->notifies[conf->notify_count++].when = when;
    return 0;
}

static struct conf_notify *notify_of(const struct conf_target *target)
{
    struct conf *conf = &target->draft->conf;

    return &conf->notifies[conf->notify_count - 1];
}

static int set_exec(struct conf_target *target, const struct conf_place *place, const char *text)
{
    return conf_add_argument(target, place, &notify_of(target)->exec, text);
}

static int set_user(struct conf_target *target, const struct conf_place *place, const char *text)
{
    return conf_set_user(target, place, &notify_of(target)->user, text);
}
