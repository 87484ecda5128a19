// SPDX-License-Identifier: MIT
/* payload: a message in the form that the service behind a URL expects. */
#pragma once

#include "webhook/bulletin.h"

struct payload {
    const char *const *headers; /* ends with nullptr */
    char *body;                 /* the caller frees it; nullptr if out of memory */
};

/* `conf` supplies the cluster's name and the VIP's addresses. */
struct payload payload_make(const char *url, const struct conf *conf,
                            const struct bulletin *bulletin);

/* Returns false if the URL is known to be a chat's. */
bool payload_is_for_program(const char *url);
