// SPDX-License-Identifier: MIT
/* url: splits and validates the URLs of checks and of the webhook. libcurl's own parser would load
 * TLS libraries into the privileged parent, so a test compares the two instead. */
#pragma once

#include <stddef.h>

#define CONF_URL_MAX       2047 /* bytes, without the NUL */
#define CONF_PASSWORD_HINT "(in a password, write # as %23, / as %2F and ? as %3F)"

/* The parts point into the URL. */
struct conf_url {
    const char *authority; /* after "://"; equals `host` if there are no credentials */
    const char *host;      /* with the brackets of an IPv6 address */
    size_t host_length;
    const char *port; /* from the ":" up to `path`; equals `path` if there is none */
    const char *path;
    size_t path_length;
    const char *query;    /* from the "?" on, or "" */
    const char *fragment; /* from the "#" on, or "" */
};

/* Splits any text as [SCHEME://][CREDENTIALS@]HOST[:PORT][/PATH][?QUERY][#FRAGMENT]. */
struct conf_url conf_url_split(const char *text);

/* Splits and validates an HTTP or HTTPS URL. Returns nullptr and fills `ret`, or returns what is
 * wrong with the URL, without quoting it. */
const char *conf_url_parse(const char *text, struct conf_url *ret);

/* Returns why libcurl would refuse the URL or send only a part of it, with the remedy and without
 * quoting it; or nullptr. Such a URL must still load, so that an upgrade never stops a daemon. */
const char *conf_url_warning(const char *text);
