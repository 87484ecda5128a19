// SPDX-License-Identifier: MIT
/*
 * Programs that the configuration names: the hook, and the units of a VIP. Their text has any
 * length, so it goes into the common pool conf.words.
 */
#include "conf_internal.h"

#include "common/name.h"
#include "text/secret.h"

#include <string.h>

static const struct conf_range hook_timeout_range = {100 * NS_PER_MS, 10 * NS_PER_M};

int conf_words_add(struct conf *conf, const struct conf_place *place, struct conf_words *words,
                   const char *text)
{
    size_t size = strlen(text) + 1;
    if (size > (size_t)(CONF_WORDS_BYTES - conf->words_length))
        return conf_fail(place,
                         "the checks and the hook together exceed the limit of %d bytes of text",
                         CONF_WORDS_BYTES);
    if (words->count == 0)
        words->first = conf->words_length;
    memcpy(conf->words + conf->words_length, text, size);
    conf->words_length = (uint16_t)(conf->words_length + size);
    words->count++;
    return 0;
}

/* A program is a path: there is no shell and no PATH. */
int conf_add_argument(struct conf_target *target, const struct conf_place *place,
                      struct conf_words *words, const char *text)
{
    const size_t length = strcspn(text, " \t");
    const int shown = length < 128 ? (int)length : 128; /* an argument may be a password */
    if (words->count == 0 && text[0] != '/')
        return conf_fail(place,
                         "\"%.*s\" is not an absolute path; programs run without a shell or PATH, "
                         "so list the full path first and then the arguments",
                         shown, text);
    if (words->count == 0 && secret_has_key(text))
        return conf_fail(place, "the value looks like a key, not like the path of a program");
    if (words->count == 0 && target->is_last && strpbrk(text, " \t") != NULL)
        return conf_fail(place,
                         "\"%.*s ...\" is a single string; list the program and each argument "
                         "separately: %s = {\"%.*s\", \"ARGUMENT\"}",
                         shown, text, place->key, shown, text);
    if (words->count == CONF_ARGUMENTS_MAX)
        return conf_fail(place, "too many arguments; the limit is %d, including the program",
                         CONF_ARGUMENTS_MAX);
    return conf_words_add(&target->draft->conf, place, words, text);
}

int conf_set_user(struct conf_target *target, const struct conf_place *place,
                  struct conf_words *user, const char *text)
{
    char name[CONF_NAME_MAX + 1];

    if (conf_value_name(place, text, name) < 0)
        return -1;
    return conf_words_add(&target->draft->conf, place, user, name);
}

int conf_set_hook(struct conf_target *target, const struct conf_place *place, const char *text)
{
    struct conf *conf = &target->draft->conf;
    const char *name = strrchr(text, '/');

    if (conf->hook.count == 0) {
        conf->hook_id = name_id(text);
        conf->hook_is_cloud = name != NULL && strcmp(name, "/vipgossip-cloud") == 0;
    }
    return conf_add_argument(target, place, &conf->hook, text);
}

/* What systemd allows in a name, and a type, without which systemctl assumes one. */
static bool is_unit(const char *text)
{
    static const char allowed[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
                                  "0123456789:_.\\@-";
    const char *type = strrchr(text, '.');
    const size_t length = strlen(text);

    return length < 256 && text[0] != '-' && strspn(text, allowed) == length && type != NULL &&
           type != text && type[1] != '\0';
}

int conf_set_vip_service(struct conf_target *target, const struct conf_place *place,
                         const char *text)
{
    struct conf *conf = &target->draft->conf;
    struct conf_words *services = &conf->vips[target->vip].services;
    if (!is_unit(text))
        return conf_fail(place,
                         "\"%.64s\" is not a systemd unit; expected a name such as haproxy.service",
                         text);
    if (strcmp(text, "vipgossipd.service") == 0)
        return conf_fail(place, "vipgossipd.service cannot follow a VIP, because it manages the "
                                "VIPs; remove it from the list");
    if (services->count == CONF_ARGUMENTS_MAX)
        return conf_fail(place, "too many units; the limit is %d", CONF_ARGUMENTS_MAX);
    return conf_words_add(conf, place, services, text);
}

int conf_set_vip_stop_timeout(struct conf_target *target, const struct conf_place *place,
                              const char *text)
{
    return conf_value_duration(place, text, (struct conf_range){0, 60 * NS_PER_M},
                               &target->draft->conf.vips[target->vip].service_stop_timeout_ns);
}

uint64_t conf_vip_stop_wait_ns(const struct conf_vip *vip)
{
    return vip->mode == CONF_QUORUM && vip->services.count > 0 ? vip->service_stop_timeout_ns : 0;
}

int conf_set_hook_timeout(struct conf_target *target, const struct conf_place *place,
                          const char *text)
{
    return conf_value_duration(place, text, hook_timeout_range,
                               &target->draft->conf.hook_timeout_ns);
}
