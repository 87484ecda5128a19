// SPDX-License-Identifier: MIT
#include "environment/keepalived_notify.h"

#include "model/fail.h"
#include "parse/section.h"
#include "parse/setting.h"

#include "common/array.h"
#include "text/buffer.h"

#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define WORD_BYTES 1024

struct call {
    struct image_notify notify; /* its command is what follows the script */
    char script[WORD_BYTES];
    bool can_run;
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
    for (; at < end && (quote != '\0' || strchr(" \t", *at) == nullptr); at++)
        if (*at == quote || (quote == '\0' && strchr("\"'", *at) != nullptr))
            quote = (char)(*at == quote ? '\0' : *at);
        else if (length + 1 < WORD_BYTES)
            ret[length++] = *at;
    ret[length] = '\0';
    notify->command = at;
    notify->length = (size_t)(end - at);
    return true;
}

static bool is_program(const char *path)
{
    struct stat status;

    return strlen(path) <= CONF_PATH_MAX && stat(path, &status) == 0 && S_ISREG(status.st_mode) &&
           access(path, X_OK) == 0;
}

/* Moves past the first word that is an absolute path, or the path of a program relative to /, where
 * the images run. That skips an interpreter without a path, as in "sh /notify.sh". */
static bool find_script(struct call *call)
{
    char word[WORD_BYTES];

    while (next_word(&call->notify, word)) {
        if (strchr(word, '/') == nullptr)
            continue;
        call->script[0] = '\0';
        (void)buffer_append(call->script, sizeof(call->script), "%s%s", word[0] == '/' ? "" : "/",
                            word + (strncmp(word, "./", 2) == 0 ? 2 : 0));
        if (word[0] == '/' || is_program(call->script))
            return is_program(call->script);
    }
    return false;
}

/* The script may be missing, because the keepalived images' default script, which only prints a
 * line, is not shipped with vipgossip. */
static void read_call(const char *text, struct call *ret)
{
    *ret = (struct call){.notify = image_notify(text)};
    ret->can_run = find_script(ret);
}

static int add_section(struct conf_target *target, const struct conf_place *place,
                       struct call *call)
{
    const struct conf_keyword *key = conf_keyword(CONF_SECTION_NOTIFY, "exec");
    const char *suffix = strchr(call->notify.keyword, '_'); /* as in notify_master */
    /* The shell runs a script that has no "#!" line, as keepalived does. */
    const char *const words[] = {"/bin/sh", "-c", "exec \"$0\" \"$@\"", call->script};
    char argument[WORD_BYTES];

    if (conf_section_begin(target, place, CONF_SECTION_NOTIFY,
                           suffix != nullptr ? suffix + 1 : "any") < 0)
        return -1;
    for (size_t i = 0; i < ARRAY_SIZE(words); i++)
        if (conf_set(target, place, key, words[i]) < 0)
            return -1;
    while (next_word(&call->notify, argument))
        if (conf_set(target, place, key, argument) < 0)
            return -1;
    if (suffix != nullptr)
        return 0;
    if (conf_set(target, place, key, "INSTANCE") < 0)
        return -1;
    return conf_set(target, place, key, IMAGE_INSTANCE);
}

/* The script sees all VIPs as one instance, so only the first has the section. If there is only a
 * pool, whose addresses move separately, they all share it. */
static int add_to_vips(struct conf_target *target, const struct conf_place *place,
                       struct call *call)
{
    struct conf *conf = &target->draft->conf;
    const uint32_t plain = conf_vips(conf) & ~conf_pool_vips(conf);

    target->vip = plain != 0 ? __builtin_ctz(plain) : 0;
    if (add_section(target, place, call) < 0)
        return -1;
    for (unsigned i = 1; plain == 0 && i < conf->vip_count; i++) {
        conf->vips[i].notify_first = conf->vips[0].notify_first;
        conf->vips[i].notify_count = conf->vips[0].notify_count;
    }
    return 0;
}

/* Returns the variable whose script can run, or nullptr. It may be set under both of its names. */
static const struct image_variable *find_call(const struct image_variable *all, struct call *ret)
{
    EACH_VARIABLE (one, all, IMAGE_NOTIFY) {
        read_call(one->text, ret);
        if (ret->can_run)
            return one;
    }
    return nullptr;
}

bool keepalived_notify_runs(const struct image_variable *all)
{
    struct call call;

    return find_call(all, &call) != nullptr;
}

int keepalived_notify_add(const struct image_variable *all, struct conf_target *target)
{
    struct call call;
    const struct image_variable *one = find_call(all, &call);

    if (one == nullptr)
        return 0;
    return add_to_vips(target, &(struct conf_place){nullptr, 0, one->name, target->draft->error},
                       &call);
}

static bool is_images_default(const char *script)
{
    return strncmp(script, IMAGE_OWN_FILES, strlen(IMAGE_OWN_FILES)) == 0 &&
           access(script, F_OK) < 0;
}

bool keepalived_notify_find_dropped(const struct image_variable *all,
                                    struct conf_dropped_script *ret)
{
    struct call call;
    bool is_dropped = false;

    EACH_VARIABLE (one, all, IMAGE_NOTIFY) {
        read_call(one->text, &call);
        if (call.can_run)
            return false;
        if (one->text[0] == '\0' || is_images_default(call.script))
            continue;
        (void)snprintf(ret->variable, sizeof(ret->variable), "%s", one->name);
        (void)snprintf(ret->path, sizeof(ret->path), "%.*s", CONF_PATH_MAX, call.script);
        is_dropped = true;
    }
    return is_dropped;
}

void keepalived_notify_notes(const struct image_variable *all, const struct notes *notes)
{
    struct call call;

    EACH_VARIABLE (one, all, IMAGE_NOTIFY) {
        read_call(one->text, &call);
        if (call.can_run)
            conf_note(notes, "%s: %s runs without privileges%s", one->name, call.script,
                      call.notify.has_more ? "; the further notify lines are ignored" : "");
        else if (call.script[0] == '\0')
            conf_note(notes, "%s is ignored: give the full path of its script", one->name);
        else
            conf_note(notes, "%s is ignored: %s is missing or not executable", one->name,
                      call.script);
    }
}
