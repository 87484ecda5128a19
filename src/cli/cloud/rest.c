// SPDX-License-Identifier: MIT
#include "rest.h"

#include "token.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define ID_DIGITS_MAX 18 /* fits in a json_int_t */

enum outcome rest_prepare(struct call *call, struct move *move, const char *path)
{
    char url[CLOUD_URL_MAX];
    char id[CLOUD_ID_MAX] = "";
    enum outcome outcome = token_read(call);

    (void)snprintf(url, sizeof(url), "%s%s", call->metadata, path);
    if (call->instance != NULL)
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

enum outcome rest_send(struct call *call, const char *path, const char *body,
                       struct rest_reply *ret)
{
    char url[CLOUD_URL_MAX];
    const struct http_request request = {
        .url = url,
        .body = body,
        .headers = {{"Authorization: Bearer", call->token},
                    {"Content-Type:", body != NULL ? "application/json" : NULL}},
    };
    enum outcome outcome;

    (void)snprintf(url, sizeof(url), "%s%s", call->api, path);
    outcome = http_send(call, &request, &ret->http);
    ret->json = outcome == OUTCOME_DONE ? json_loads(ret->http.body, 0, NULL) : NULL;
    free(ret->http.body);
    ret->http.body = NULL;
    return outcome;
}

void rest_set_place(struct move *move, const json_t *server)
{
    move->owner = json_integer_value(server);
    if (!json_is_integer(server))
        move->place = PLACE_NOWHERE;
    else if (json_integer_value(server) == strtoll(move->target, NULL, 10))
        move->place = PLACE_HERE;
    else
        move->place = PLACE_ELSEWHERE;
}

enum outcome rest_note_action(struct call *call, struct move *move, const json_t *reply)
{
    move->action = json_integer_value(json_object_get(json_object_get(reply, "action"), "id"));
    return move->action != 0
               ? OUTCOME_DONE
               : http_fail(call, OUTCOME_AGAIN, "the API's reply contains no action ID");
}
