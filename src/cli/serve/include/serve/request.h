// SPDX-License-Identifier: MIT
/*
 * Evaluates the Host, Origin and Accept headers of a request. A missing header is passed as
 * nullptr.
 */
#pragma once

#include "metrics/metrics.h"

#include <stddef.h>

#define REQUEST_NAMES_MAX 32

/* The names accepted in a Host header, such as "swarm-1" and "swarm-1.example.net". */
struct request_names {
    size_t count;
    char names[REQUEST_NAMES_MAX][256];
};

/* Adds a comma-separated list of names. Returns false if one is invalid or there are too many. */
bool request_names_allow(struct request_names *names, const char *list);

/* Adds the host name, its aliases in /etc/hosts, and the host name in each of the resolver's search
 * domains. Sends no DNS query. */
void request_names_find(struct request_names *ret);

/*
 * Guards against DNS rebinding, where another site points its own name at this server. Accepts only
 * an IP address, "localhost" or one of `names`. A request without a Host header is not from a
 * browser, and is accepted too.
 */
bool request_host_is_allowed(const char *host, const struct request_names *names);

/* Returns true if the Origin header is missing or names the same host as the Host header. */
bool request_is_same_origin(const char *origin, const char *host);

/* Returns the format that the Accept header prefers. The default is Prometheus text. */
enum metrics_format request_format(const char *accept);
