// SPDX-License-Identifier: MIT
#include "rest.h"

#include "common/number.h"
#include "conf/key.h"
#include "text/buffer.h"
#include "text/textfile.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static enum outcome refuse_token_file(struct call *call, const char *why)
{
    return http_fail(call, OUTCOME_REFUSED, "%s: %s", call->token_file, why);
}

/* Warns about a token file that others can read. Unlike a key file, it is still used: a refusal
 * would surface only during a failover, and leave the address on a dead node. */
static void warn_if_exposed(struct call *call, int fd)
{
    struct stat status;

    if (fstat(fd, &status) == 0 && S_ISREG(status.st_mode) &&
        conf_key_is_exposed(call->token_file, status.st_mode))
        (void)snprintf(call->warning, sizeof(call->warning),
                       "; warning: token file permissions %04o are too open",
                       (unsigned)(status.st_mode & 07777));
}

/* Detects NAME=VALUE from an environment file. A token contains "=" only as trailing padding. */
static bool is_assignment(const char *word)
{
    const char *equals = word + strcspn(word, "=");

    return equals[strspn(equals, "=")] != '\0';
}

static enum outcome parse_token(struct call *call, const char *text, size_t size)
{
    size_t length;
    size_t more;
    int line = 1;

    if (conf_is_utf16(text, size))
        return refuse_token_file(call, "encoded in UTF-16; save it as UTF-8");
    const char *word = conf_key_next(text, &length, &line);
    (void)conf_key_next(word + length, &more, &line);
    memcpy(call->token, word, length);
    call->token[length] = '\0';
    if (strlen(text) == size && more == 0 && http_is_word(call->token) &&
        !is_assignment(call->token))
        return OUTCOME_DONE;
    call->token[0] = '\0'; /* or http_fail() would suppress messages containing this word */
    return http_fail(call, OUTCOME_REFUSED, "%s must contain the API token and nothing else",
                     call->token_file);
}

/* Sets call->token, and call->warning if other users have access to the file. */
static enum outcome read_token(struct call *call)
{
    char text[sizeof(call->token)];
    const int fd = open(call->token_file, O_RDONLY | O_CLOEXEC);
    enum outcome outcome;

    if (fd < 0)
        return refuse_token_file(call, strerror(errno));
    const ssize_t size = textfile_read_fd(fd, text, sizeof(text));
    if (size < 0)
        outcome = refuse_token_file(call, strerror((int)-size));
    else if ((size_t)size == sizeof(text) - 1)
        outcome = refuse_token_file(call, "too large for a token file");
    else
        outcome = parse_token(call, text, (size_t)size);
    warn_if_exposed(call, fd);
    (void)close(fd);
    return outcome;
}

#define ID_DIGITS_MAX 18 /* fits in a json_int_t */

enum outcome rest_prepare(struct call *call, struct move *move)
{
    char url[CLOUD_URL_MAX];
    char id[CLOUD_ID_MAX] = "";
    enum outcome outcome = read_token(call);

    (void)snprintf(url, sizeof(url), "%s%s", call->metadata, call->provider->id_path);
    if (call->instance != nullptr)
        (void)snprintf(id, sizeof(id), "%s", call->instance);
    else if (outcome == OUTCOME_DONE)
        outcome = http_read_text(call, &(struct http_request){.url = url}, id, sizeof(id));
    if (outcome != OUTCOME_DONE)
        return outcome;
    if (id[0] < '1' || id[strspn(id, "0123456789")] != '\0' || strlen(id) > ID_DIGITS_MAX)
        return http_fail(call, OUTCOME_REFUSED, "the instance id '%s' is not a number", id);
    memcpy(move->target, id, sizeof(id));
    return OUTCOME_DONE;
}

enum outcome rest_send(struct call *call, const char *body, struct rest_reply *ret,
                       const char *path, ...)
{
    char url[CLOUD_URL_MAX];
    va_list arguments;
    const struct http_request request = {
        .url = url,
        .body = body,
        .headers = {{"Authorization: Bearer", call->token},
                    {"Content-Type:", body != nullptr ? "application/json" : nullptr}},
    };

    (void)snprintf(url, sizeof(url), "%s", call->api);
    va_start(arguments, path);
    (void)buffer_vappend(url, sizeof(url), path, arguments);
    va_end(arguments);
    const enum outcome outcome = http_send(call, &request, &ret->http);
    ret->json = outcome == OUTCOME_DONE ? json_loads(ret->http.body, 0, nullptr) : nullptr;
    free(ret->http.body);
    ret->http.body = nullptr;
    if (outcome != OUTCOME_DONE || ret->http.status / 100 == 2)
        return outcome;
    return call->provider->reject(call, ret);
}

void rest_set_place(struct move *move, const json_t *server)
{
    move->owner = json_integer_value(server);
    if (!json_is_integer(server))
        move->place = PLACE_NOWHERE;
    else if (json_integer_value(server) == number_leading(move->target, 10))
        move->place = PLACE_HERE;
    else
        move->place = PLACE_ELSEWHERE;
}

enum outcome rest_note_action(struct call *call, struct move *move, const json_t *reply)
{
    move->action = json_integer_value(json_object_get(json_object_get(reply, "action"), "id"));
    return move->action != 0
               ? OUTCOME_DONE
               : http_fail(call, OUTCOME_RETRY, "the API's reply contains no action ID");
}
