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

#define REQUEST_NAMES_MAX 32

/* The names that this host has on its network: "swarm-1", "swarm-1.example.net". */
struct request_names {
    size_t count;
    char names[REQUEST_NAMES_MAX][256];
};

/* Adds the names between the commas of `list`. False if one is no host name, or there are too many.
 */
bool request_names_allow(struct request_names *names, const char *list);

/* Adds the host's name, its aliases in /etc/hosts, and the name with each search domain of the
 * resolver. Asks no name server. */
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
