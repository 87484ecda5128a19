// SPDX-License-Identifier: MIT
#include "status/pool.h"

#include <stdio.h>
#include <string.h>

bool pool_lacks_container(const struct snapshot_vip *vip)
{
    EACH_TENANT (tenant, vip)
        if (tenant->ready && !tenant->competes)
            return false;
    return vip->pool != NULL && vip->holder == NULL;
}

bool pool_is_starting(const struct snapshot_vip *vip)
{
    EACH_TENANT (tenant, vip)
        if (tenant->starting && !tenant->competes)
            return pool_lacks_container(vip);
    return false;
}

bool pool_is_available(const struct snapshot_vip *vip)
{
    return snapshot_is_free(vip) && !vip->reserved;
}

static void append(struct pool_text *whole, const char *separator, const char *text)
{
    const size_t used = strlen(whole->text);

    (void)snprintf(whole->text + used, sizeof(whole->text) - used, "%s%s",
                   used > 0 ? separator : "", text);
}

/* Returns true if both are free, and the second address directly follows the first. */
static bool are_one_range(const struct snapshot_vip *first, const struct snapshot_vip *second)
{
    struct conf_address address, next;

    if (!pool_is_available(first) || !pool_is_available(second) ||
        !conf_address_parse(first->name, &address) || !conf_address_parse(second->name, &next))
        return false;
    conf_address_increment(&address);
    return conf_address_equal(&address, &next);
}

struct pool_text pool_free_ranges(const struct snapshot *facts)
{
    const struct snapshot_vip *last = facts->vips + facts->vips_count;
    struct pool_text ret = {""};

    EACH_CONFIGURED_VIP (vip, facts) {
        if (!pool_is_available(vip))
            continue;
        if (vip == facts->vips || !are_one_range(vip - 1, vip))
            append(&ret, ", ", vip->name);
        else if (vip + 1 == last || !are_one_range(vip, vip + 1))
            append(&ret, "-", vip->name);
    }
    return ret;
}

struct pool_text pool_ports(const struct snapshot_vip *vip)
{
    struct pool_text ret = {""};

    for (size_t i = 0; i < vip->ports.count; i++)
        append(&ret, ",", vip->ports.items[i]);
    return ret;
}

void pool_print_egress(const struct snapshot *facts, FILE *out)
{
    EACH_VIP (vip, facts)
        if (vip->egress && vip->holder != NULL)
            (void)fprintf(out, "Egress: %s connects out from %s\n",
                          snapshot_text_or(vip->pool_service, "?"), vip->name);
}
