// SPDX-License-Identifier: MIT
/*
 * rest: what the APIs of Hetzner Cloud and DigitalOcean have in common: JSON, a bearer token,
 * numeric ids, and changes that run as asynchronous actions.
 */
#pragma once

#include "http.h"

#include <jansson.h>

/* Reads the token, and sets move->target from the arguments or the metadata service. */
enum outcome rest_prepare(struct call *call, struct move *move);

struct rest_reply {
    struct http_reply http; /* without its body */
    json_t *json;           /* nullptr unless the body is JSON; the caller releases it */
};

/* Sends a GET, or a POST if there is a `body`. Returns OUTCOME_DONE for a status of 2xx. */
[[gnu::format(printf, 4, 5)]]
enum outcome rest_send(struct call *call, const char *body, struct rest_reply *ret,
                       const char *path, ...);

/* Sets move->place and move->owner from the id of the server that has the address, which may be
 * null. */
void rest_set_place(struct move *move, const json_t *server);

/* Stores the id of the reply's action in move->action. */
enum outcome rest_note_action(struct call *call, struct move *move, const json_t *reply);
