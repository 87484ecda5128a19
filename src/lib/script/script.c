// SPDX-License-Identifier: MIT
#include "script/script.h"

#include "common/name.h"
#include "common/number.h"

#include "common/array.h"

#include <string.h>

static bool append(char *bytes, size_t *length, const char *text)
{
    const size_t size = strlen(text) + 1;

    if (size > SCRIPT_REQUEST_BYTES - *length)
        return false;
    memcpy(bytes + *length, text, size);
    *length += size;
    return true;
}

size_t script_encode(const struct script_request *request, char ret[static SCRIPT_REQUEST_BYTES])
{
    size_t length = 0;
    bool fits = append(ret, &length, request->user) && append(ret, &length, request->node);

    for (unsigned i = 0; fits && request->arguments[i] != nullptr; i++)
        fits = append(ret, &length, request->arguments[i]);
    return fits ? length : 0;
}

bool script_decode(const char *bytes, size_t length, struct script_request *ret)
{
    unsigned count = 0;

    *ret = (struct script_request){};
    if (length == 0 || length > SCRIPT_REQUEST_BYTES || bytes[length - 1] != '\0')
        return false;
    for (size_t at = 0; at < length; at += strlen(bytes + at) + 1)
        if (ret->user == nullptr)
            ret->user = bytes + at;
        else if (ret->node == nullptr)
            ret->node = bytes + at;
        else if (count < SCRIPT_ARGUMENTS_MAX)
            ret->arguments[count++] = bytes + at;
        else
            return false;
    return count > 0 && name_is_valid(ret->node);
}

/* Returns the arguments that follow the listed command, or nullptr if the request does not match
 * it. */
static const char *const *match(const struct conf *conf, const struct conf_words *user,
                                const struct conf_words *command,
                                const struct script_request *request)
{
    if (user->count == 0 || strcmp(conf_word(conf, user, 0), request->user) != 0)
        return nullptr;
    for (unsigned i = 0; i < command->count; i++)
        if (request->arguments[i] == nullptr ||
            strcmp(conf_word(conf, command, i), request->arguments[i]) != 0)
            return nullptr;
    return request->arguments + command->count;
}

static bool is_state_and_priority(const char *const *rest)
{
    bool is_state = false;
    uint64_t priority;

    for (unsigned state = CONF_NOTIFY_MASTER; rest[0] != nullptr && state <= CONF_NOTIFY_STOP;
         state++)
        is_state |= strcmp(rest[0], conf_notify_state_name((enum conf_notify_when)state)) == 0;
    return is_state && rest[1] != nullptr && strlen(rest[1]) <= 3 &&
           number_parse(rest[1], UINT64_MAX, &priority) && rest[2] == nullptr;
}

bool script_is_check(const struct conf *conf, const struct script_request *request)
{
    for (unsigned i = 0; i < conf->check_count; i++) {
        const struct conf_check *check = &conf->checks[i];
        const char *const *rest = match(conf, &check->user, &check->target, request);

        if (rest != nullptr && rest[0] == nullptr)
            return true;
    }
    return false;
}

bool script_is_listed(const struct conf *conf, const struct script_request *request)
{
    for (unsigned i = 0; i < conf->notify_count; i++) {
        const struct conf_notify *notify = &conf->notifies[i];
        const char *const *rest = match(conf, &notify->user, &notify->exec, request);

        if (rest != nullptr &&
            (notify->when > CONF_NOTIFY_STOP ? is_state_and_priority(rest) : rest[0] == nullptr))
            return true;
    }
    return script_is_check(conf, request);
}

const char *script_find_hiding_setting(const char *path)
{
    static const struct {
        const char *directory;
        const char *setting;
    } hidden[] = {
        {"/home/", "ProtectHome"}, {"/root/", "ProtectHome"},   {"/run/user/", "ProtectHome"},
        {"/tmp/", "PrivateTmp"},   {"/var/tmp/", "PrivateTmp"},
    };

    for (size_t i = 0; i < ARRAY_SIZE(hidden); i++)
        if (strncmp(path, hidden[i].directory, strlen(hidden[i].directory)) == 0)
            return hidden[i].setting;
    return nullptr;
}
