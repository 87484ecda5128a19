// SPDX-License-Identifier: MIT
/*
 * request: what the headers of a request say: is it for this host, and what does its reader take?
 * Pure functions; a header that was not sent is NULL.
 */
#ifndef SERVE_REQUEST_H
#define SERVE_REQUEST_H

#include "status/metrics.h"

#include <stdbool.h>
#include <stddef.h>

#define REQUEST_NAMES_MAX 8

/* The names that this host has on its network: "swarm-1", "swarm-1.example.net". */
struct request_names {
    size_t count;
    char names[REQUEST_NAMES_MAX][256];
};

/* The host's name, alone and with each search domain of its resolver. Asks no name server. */
void request_names_find(struct request_names *ret);

/*
 * A page of another site can make a browser ask this server, by a name of its own that it lets
 * point here. Such a request has that name in its Host header: only an IP address, "localhost" and
 * the names of this host are taken. Without a Host header it was no browser.
 */
bool request_names_us(const char *host, const struct request_names *names);

/* Does the page that asks come from here? `origin` is "http://HOST", or there is none. */
bool request_is_from_here(const char *origin, const char *host);

/* The format that the Accept header prefers; Prometheus' text format, if it says nothing. */
enum metrics_format request_format(const char *accept);

#endif
