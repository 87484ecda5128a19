// SPDX-License-Identifier: MIT
/* Finds checks that connect to their own VIP. Unlike `vipgossipd -t`, it resolves host names. */
#include "facts/model.h"

#include "conf/circular.h"
#include "conf/endpoint.h"

#include <ctype.h>
#include <netdb.h>

static bool resolves_to_own_vip(const struct conf *conf, const struct conf_check *check,
                                struct conf_circular *ret)
{
    const struct addrinfo hints = {.ai_socktype = SOCK_STREAM};
    char host[CONF_HOST_MAX + 1];
    struct addrinfo *all;
    bool is_found = false;

    if (!conf_circular_host(conf, check, host) || getaddrinfo(host, nullptr, &hints, &all) != 0)
        return false;
    for (const struct addrinfo *one = all; one != nullptr && !is_found; one = one->ai_next) {
        struct conf_address address;

        is_found = endpoint_read(one->ai_addr, &address) &&
                   conf_circular_match(conf, check, &address, ret);
    }
    freeaddrinfo(all);
    return is_found;
}

void doctor_targets(const struct doctor *doctor, struct doctor_line *line)
{
    const struct conf *conf = &doctor->conf;

    for (unsigned i = 0; i < conf->check_count; i++) {
        struct conf_circular circular;

        if (!conf_circular_find(conf, &conf->checks[i], &circular) &&
            !resolves_to_own_vip(conf, &conf->checks[i], &circular))
            continue;
        circular.remedy[0] = (char)toupper((unsigned char)circular.remedy[0]);
        doctor_say(line, DOCTOR_WARN, "%s", circular.problem);
        doctor_remedy(line, "%s", circular.remedy);
    }
    doctor_say(line, DOCTOR_OK, "no check connects to its own VIP");
}
