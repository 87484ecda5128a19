// SPDX-License-Identifier: MIT
#include "status/pool.h"

#include "text/buffer.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

bool pool_lacks_container(const struct snapshot_vip *vip)
{
    EACH_TENANT (tenant, vip)
        if (tenant->ready && !tenant->competes)
            return false;
    return vip->pool != nullptr && vip->holder == nullptr;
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
    (void)buffer_append(whole->text, sizeof(whole->text), "%s%s",
                        buffer_separator(whole->text, separator), text);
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

static bool has_egress(const struct snapshot_vip *vip)
{
    return snapshot_equals(vip->egress_state, "active");
}

bool pool_has_egress_here(const struct snapshot *facts)
{
    EACH_VIP (vip, facts)
        if (has_egress(vip) && snapshot_equals(vip->holder, facts->node))
            return true;
    return false;
}

static int ip_version(const struct snapshot_vip *vip)
{
    return strchr(vip->name, ':') != nullptr ? 6 : 4;
}

static bool covers_both_families(const struct snapshot *facts, const struct snapshot_vip *vip)
{
    EACH_VIP (other, facts)
        if (has_egress(other) && ip_version(other) != ip_version(vip) &&
            snapshot_equals(other->pool_service, snapshot_text_or(vip->pool_service, "")) &&
            snapshot_equals(other->holder, snapshot_text_or(vip->holder, "")))
            return true;
    return false;
}

static void print_bypassing(const struct snapshot *facts, const struct snapshot_vip *vip, FILE *out)
{
    if (vip->egress_bypassing >= 0)
        (void)fprintf(out, "; %" PRId64 " %s it\n", vip->egress_bypassing,
                      vip->egress_bypassing == 1 ? "connection bypasses" : "connections bypass");
    else if (snapshot_equals(vip->holder, facts->node))
        (void)fputs("; older connections may bypass it\n", out);
    else
        (void)fprintf(out, "; the status of %s counts connections from other addresses\n",
                      snapshot_text_or(vip->holder, "?"));
}

static void print_egress(const struct snapshot *facts, const struct snapshot_vip *vip, FILE *out)
{
    const char *service = snapshot_text_or(vip->pool_service, "?");
    const char *holder = snapshot_text_or(vip->holder, "?");

    if (has_egress(vip)) {
        (void)fprintf(out, "Egress: %s connects out from %s on %s (IPv%d%s)", service, vip->name,
                      holder, ip_version(vip), covers_both_families(facts, vip) ? "" : " only");
        print_bypassing(facts, vip, out);
    } else if (snapshot_equals(vip->egress_state, "no_holder")) {
        (void)fprintf(out, "Egress is inactive for %s: no node holds %s\n", service, vip->name);
    } else if (snapshot_equals(vip->egress_state, "no_label")) {
        (void)fprintf(
            out, "Egress is inactive for %s: the service lacks the label on %s, which holds %s\n",
            service, holder, vip->name);
    } else if (snapshot_equals(vip->egress_state, "unavailable")) {
        (void)fprintf(
            out, "Egress is inactive for %s over IPv%d: the service cannot send from %s on %s\n",
            service, ip_version(vip), vip->name, holder);
    } else {
        (void)fprintf(
            out,
            "The state of egress for %s is unknown: %s holds %s, but does not report that state\n",
            service, holder, vip->name);
    }
}

void pool_print_egress(const struct snapshot *facts, FILE *out)
{
    EACH_VIP (vip, facts)
        if (vip->egress_state != nullptr || (vip->egress && vip->holder != nullptr))
            print_egress(facts, vip, out);
}
