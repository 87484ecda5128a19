// SPDX-License-Identifier: MIT
#include "local.h"

#include "value.h"

#include <arpa/inet.h>
#include <ifaddrs.h>
#include <limits.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

bool local_is_own(const char *path)
{
    static const char home[] = "/etc/keepalived/";
    char *real = realpath(path, NULL);
    const bool ret = real != NULL && strncmp(real, home, strlen(home)) == 0;

    free(real);
    return ret;
}

const char *local_name(struct pool *pool)
{
    char name[HOST_NAME_MAX + 1] = "";

    if (gethostname(name, sizeof(name) - 1) < 0)
        return "";
    return pool_text(pool, name, strcspn(name, "."));
}

static const char *address_of(struct pool *pool, const struct ifaddrs *one, int family)
{
    char text[INET6_ADDRSTRLEN] = "";
    struct value_address address;
    const char *bytes = (const char *)one->ifa_addr +
                        (family == AF_INET ? offsetof(struct sockaddr_in, sin_addr)
                                           : offsetof(struct sockaddr_in6, sin6_addr));

    (void)inet_ntop(family, bytes, text, sizeof(text));
    return value_address(pool, text, &address) && !value_is_link_local(&address)
               ? pool_text(pool, text, strlen(text))
               : NULL;
}

const char *local_address(struct pool *pool, const char *interface, unsigned index)
{
    static const int families[] = {AF_INET, AF_INET6};
    struct ifaddrs *all = NULL;
    const char *ret = NULL;

    if (getifaddrs(&all) < 0)
        return NULL;
    for (size_t i = 0; i < 2 && ret == NULL; i++) {
        for (const struct ifaddrs *one = all; one != NULL && ret == NULL; one = one->ifa_next) {
            if (one->ifa_addr == NULL || one->ifa_addr->sa_family != families[i] ||
                strcmp(one->ifa_name, interface) != 0)
                continue;
            const char *address = address_of(pool, one, families[i]);
            if (address != NULL && index-- == 0)
                ret = address;
        }
    }
    freeifaddrs(all);
    return ret;
}
