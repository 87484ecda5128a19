// SPDX-License-Identifier: MIT
#include "environment/keepalived_hook.h"

#include "model/fail.h"
#include "parse/setting.h"

#include "common/array.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

#define WORD_BYTES 1024

/* Each line gets the script as $0, the priority as $1, and then the script's own arguments. The
 * script sees all VIPs as one instance, so it is called only for the first. */
#define FOR_EVENT(event)                                         \
    "case $VIPGOSSIP_VIP/$VIPGOSSIP_EVENT in vip-*) ;; */" event \
    ") shift; \"$0\" \"$@\" </dev/null ;; esac"

static const struct {
    const char *keyword;
    const char *line;
} lines[] = {
    /* keepalived appends the type, the name, the state and the priority. */
    {"notify",
     "case $VIPGOSSIP_VIP/$VIPGOSSIP_EVENT in vip-*) state= ;; */holding) state=MASTER ;; "
     "*/standby) state=BACKUP ;; */fault) state=FAULT ;; *) state= ;; esac; priority=$1; shift; "
     "[ -z \"$state\" ] || \"$0\" \"$@\" INSTANCE " IMAGE_INSTANCE
     " \"$state\" \"$priority\" </dev/null"},
    {"notify_master", FOR_EVENT("holding")},
    {"notify_backup", FOR_EVENT("standby")},
    {"notify_fault", FOR_EVENT("fault")},
};

struct call {
    struct image_notify notify; /* its command is what follows the script */
    const char *line;           /* NULL: the hook has no event for the keyword */
    char script[WORD_BYTES];
};

/* Moves the next word of the command to `ret`, without its quotes. Returns false at the end. */
static bool next_word(struct image_notify *notify, char ret[static WORD_BYTES])
{
    const char *end = notify->command + notify->length;
    const char *at = notify->command + strspn(notify->command, " \t");
    size_t length = 0;
    char quote = '\0';

    ret[0] = '\0';
    if (at >= end)
        return false;
    for (; at < end && (quote != '\0' || strchr(" \t", *at) == NULL); at++)
        if (*at == quote || (quote == '\0' && strchr("\"'", *at) != NULL))
            quote = (char)(*at == quote ? '\0' : *at);
        else if (length + 1 < WORD_BYTES)
            ret[length++] = *at;
    ret[length] = '\0';
    notify->command = at;
    notify->length = (size_t)(end - at);
    return true;
}

static void read_call(const char *text, struct call *ret)
{
    *ret = (struct call){.notify = image_notify(text)};
    for (size_t i = 0; i < ARRAY_SIZE(lines); i++)
        if (strcmp(lines[i].keyword, ret->notify.keyword) == 0)
            ret->line = lines[i].line;
    /* Skip an interpreter without a path, as in "sh /notify.sh": the hook has no PATH. */
    while (next_word(&ret->notify, ret->script) && ret->script[0] != '/')
        continue;
}

/* The script may be missing, because the keepalived images' default script, which only prints a
 * line, is not shipped with vipgossip. */
static bool can_run(const struct call *call)
{
    return call->line != NULL && strlen(call->script) <= CONF_PATH_MAX &&
           access(call->script, X_OK) == 0;
}

static int set_hook(struct conf_target *target, const struct conf_place *place, struct call *call)
{
    const struct conf_keyword *key = conf_keyword(CONF_SECTION_TOP, "hook");
    char priority[8], argument[WORD_BYTES];
    const char *const words[] = {"/bin/sh", "-c", call->line, call->script, priority};

    (void)snprintf(priority, sizeof(priority), "%u", target->draft->conf.self_priority);
    target->draft->conf.hook.count = 0;
    for (size_t i = 0; i < ARRAY_SIZE(words); i++)
        if (conf_set(target, place, key, words[i]) < 0)
            return -1;
    while (next_word(&call->notify, argument))
        if (conf_set(target, place, key, argument) < 0)
            return -1;
    return 0;
}

int keepalived_hook_add(const struct image_variable *all, struct conf_target *target)
{
    struct call call;

    /* The variable may be set under both of its names. */
    EACH_VARIABLE (one, all, IMAGE_NOTIFY) {
        read_call(one->text, &call);
        if (can_run(&call))
            return set_hook(target, &(struct conf_place){NULL, 0, one->name, target->draft->error},
                            &call);
    }
    return 0;
}

void keepalived_hook_notes(const struct image_variable *all, conf_noter *note, void *arg)
{
    char text[WORD_BYTES + 256];
    struct call call;

    EACH_VARIABLE (one, all, IMAGE_NOTIFY) {
        read_call(one->text, &call);
        if (call.line == NULL)
            (void)snprintf(text, sizeof(text),
                           "%s is ignored: %s needs a configuration file, which 'vipgossip import' "
                           "writes",
                           one->name, call.notify.keyword);
        else if (can_run(&call))
            (void)snprintf(text, sizeof(text),
                           "%s: %s runs as user vipgossip, without root privileges%s", one->name,
                           call.script,
                           call.notify.has_more ? "; the further notify lines are ignored" : "");
        else
            (void)snprintf(text, sizeof(text), "%s is ignored: %s is missing or not executable",
                           one->name, call.script);
        note(arg, text);
    }
}
