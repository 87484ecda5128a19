// SPDX-License-Identifier: MIT
/* url: splits and validates the URL of a webhook. */
#pragma once

#include <stddef.h>

#define CONF_URL_MAX 2047 /* bytes, without the NUL */

/* The parts point into the URL. */
struct conf_url {
    const char *host; /* with the brackets of an IPv6 address */
    size_t host_length;
    const char *path;
    size_t path_length;
    const char *query; /* from the "?" on, or "" */
};

/* Returns NULL and fills `ret`, or returns what is wrong with the URL, without quoting it. */
const char *conf_url_parse(const char *text, struct conf_url *ret);
