// SPDX-License-Identifier: MIT
#include "serve/request.h"

#include <arpa/inet.h>
#include <netdb.h>
#include <netinet/in.h>
#include <resolv.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

static void add_name(struct request_names *names, const char *host, const char *domain)
{
    if (names->count >= REQUEST_NAMES_MAX)
        return;
    char *name = names->names[names->count];
    const int length = snprintf(name, sizeof(names->names[0]), "%s%s%s", host,
                                domain[0] != '\0' ? "." : "", domain);
    if (length > 0 && (size_t)length < sizeof(names->names[0]))
        names->count++;
}

bool request_names_allow(struct request_names *names, const char *list)
{
    static const char letters[] =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-_";

    for (list += strspn(list, ","); *list != '\0'; list += strspn(list, ",")) {
        const size_t length = strcspn(list, ",");

        if (strspn(list, letters) < length || length >= sizeof(names->names[0]) ||
            names->count >= REQUEST_NAMES_MAX / 2)
            return false;
        (void)snprintf(names->names[names->count++], sizeof(names->names[0]), "%.*s", (int)length,
                       list);
        list += length;
    }
    return true;
}

/* "swarm-1" and "swarm-1.example.net" both name the host "swarm-1". */
static bool is_name_of_host(const char *name, const char *host)
{
    return strcspn(name, ".") == strlen(host) && strncasecmp(name, host, strlen(host)) == 0;
}

/* The fully qualified name is usually only in /etc/hosts, where `hostname -f` finds it. */
static void add_aliases(struct request_names *names, const char *host)
{
    const struct hostent *entry;

    while ((entry = gethostent()) != nullptr) {
        bool is_ours = is_name_of_host(entry->h_name, host);

        for (char **alias = entry->h_aliases; *alias != nullptr; alias++)
            is_ours = is_ours || is_name_of_host(*alias, host);
        if (!is_ours)
            continue;
        add_name(names, entry->h_name, "");
        for (char **alias = entry->h_aliases; *alias != nullptr; alias++)
            add_name(names, *alias, "");
    }
    endhostent();
}

void request_names_find(struct request_names *ret)
{
    struct __res_state resolver = {};
    char host[256] = "";

    if (gethostname(host, sizeof(host) - 1) != 0 || host[0] == '\0')
        return;
    add_name(ret, host, "");
    host[strcspn(host, ".")] = '\0';
    add_name(ret, host, "");
    add_aliases(ret, host);
    if (res_ninit(&resolver) != 0)
        return;
    for (size_t i = 0; i < MAXDNSRCH && resolver.dnsrch[i] != nullptr; i++)
        add_name(ret, host, resolver.dnsrch[i]);
    res_nclose(&resolver);
}

/* Returns the length of the name or address, without the port. */
static size_t name_length(const char *host)
{
    const char *end = host[0] == '[' ? strchr(host, ']') : nullptr;

    return end != nullptr ? (size_t)(end - host) + 1 : strcspn(host, ":");
}

static bool is_port(const char *text)
{
    return text[0] == '\0' ||
           (text[0] == ':' && strspn(text + 1, "0123456789") == strlen(text + 1));
}

bool request_host_is_allowed(const char *host, const struct request_names *names)
{
    struct in6_addr bytes;
    char name[256];

    if (host == nullptr)
        return true;
    const size_t length = name_length(host);
    if (length == 0 || length >= sizeof(name) || !is_port(host + length))
        return false;
    memcpy(name, host, length);
    name[length] = '\0';
    if (name[0] == '[' && name[length - 1] == ']') {
        name[length - 1] = '\0';
        return inet_pton(AF_INET6, name + 1, &bytes) == 1;
    }
    if (inet_pton(AF_INET, name, &bytes) == 1 || strcasecmp(name, "localhost") == 0)
        return true;
    for (size_t i = 0; i < names->count; i++)
        if (strcasecmp(name, names->names[i]) == 0)
            return true;
    return false;
}

bool request_is_same_origin(const char *origin, const char *host)
{
    if (origin == nullptr)
        return true;
    const char *rest = strstr(origin, "://");
    return rest != nullptr && host != nullptr && strcasecmp(rest + 3, host) == 0;
}

/* Returns the weight ("q=0.5") of a media type in the header, or -1 if it is not listed. */
static double weight_of(const char *accept, const char *type)
{
    while (accept[0] != '\0') {
        const char *q;

        accept += strspn(accept, " \t");
        if (strncasecmp(accept, type, strlen(type)) == 0) {
            q = strstr(accept, "q=");
            return q != nullptr && q < accept + strcspn(accept, ",") ? strtod(q + 2, nullptr) : 1;
        }
        accept += strcspn(accept, ",");
        accept += accept[0] == ',' ? 1 : 0;
    }
    return -1;
}

enum metrics_format request_format(const char *accept)
{
    if (accept == nullptr)
        return METRICS_PROMETHEUS;
    const double open = weight_of(accept, "application/openmetrics-text");
    return open > 0 && open >= weight_of(accept, "text/plain") ? METRICS_OPENMETRICS
                                                               : METRICS_PROMETHEUS;
}
