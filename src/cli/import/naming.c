// SPDX-License-Identifier: MIT
#include "naming.h"

#include "local.h"

#include <string.h>

/* What is left of a part of a path without the words that every host has in it. */
static const char *own_part(struct plan *plan, const char *part, size_t length)
{
    static const char *const common[] = {"keepalived", "etc", "conf", "cfg", "-", "_", "."};
    size_t before = 0;

    while (before != length) {
        before = length;
        for (size_t i = 0; i < sizeof(common) / sizeof(common[0]); i++) {
            const size_t size = strlen(common[i]);
            if (length >= size && strncmp(part, common[i], size) == 0) {
                part += size;
                length -= size;
            }
            if (length >= size && memcmp(part + length - size, common[i], size) == 0)
                length -= size;
        }
    }
    return plan_name(plan->pool, pool_text(plan->pool, part, length));
}

/* The last part of a path by which people tell the files of their hosts apart. */
static const char *name_of_file(struct plan *plan, const char *file)
{
    const char *ret = "";

    if (strncmp(file, "/dev/", strlen("/dev/")) == 0) /* a pipe of the shell */
        return ret;
    for (size_t end = strlen(file); end > 0 && ret[0] == '\0';) {
        size_t begin = end;
        while (begin > 0 && file[begin - 1] != '/')
            begin--;
        ret = own_part(plan, file + begin, end - begin);
        end = begin > 0 ? begin - 1 : 0;
    }
    return ret;
}

/* What the host calls itself, if that says anything: samples are copied with their names. */
static const char *router_id_of(struct plan *plan, const struct host *host)
{
    const char *id = NULL;

    for (unsigned i = 0; i < plan->host_count; i++) {
        const struct host *one = &plan->hosts[i];
        const struct statement *globals = NULL;
        /* The instances may be in a file of their own. */
        const bool is_ours = one == host || (one->node < 0 && plan->node_count == 1);
        while (is_ours && (globals = plan_next_section(one, "global_defs", globals)) != NULL)
            id = value_text(globals, "router_id") != NULL ? value_text(globals, "router_id") : id;
    }
    return id != NULL && strncmp(id, "LVS", 3) != 0 && !value_is_template(id)
               ? plan_name(plan->pool, id)
               : "";
}

/* Does the file say of one host only what it is? */
static bool is_alone_in_file(const struct plan *plan, const struct host *host)
{
    for (unsigned i = 0; i < plan->host_count; i++) {
        const struct host *other = &plan->hosts[i];
        if (other != host && other->node != host->node && strcmp(other->file, host->file) == 0)
            return false;
    }
    return true;
}

const char *naming_next(struct plan *plan, const struct host *host, unsigned index)
{
    switch (index) {
    case 0:
        return plan_name(plan->pool, host->id);
    case 1:
        return router_id_of(plan, host);
    case 2:
        return host->is_local ? plan_name(plan->pool, local_name(plan->pool)) : "";
    case 3:
        return plan->node_count > 1 && is_alone_in_file(plan, host) ? name_of_file(plan, host->file)
                                                                    : "";
    default:
        return NULL;
    }
}

static const char *lowest_address(const struct plan_vip *vip)
{
    const char *ret = vip->addresses[0].value.text;

    for (unsigned i = 1; i < vip->address_count; i++) {
        if (strcmp(vip->addresses[i].value.text, ret) < 0)
            ret = vip->addresses[i].value.text;
    }
    return ret;
}

/*
 * VIPs on several links may have the same link-local address. No name depends on their order. A
 * host with only one of them names it after the address, as 1.0.0 did, and no file shows such a
 * host.
 */
static const char *name_of_vip(struct plan *plan, const struct plan_vip *vip)
{
    const char *address = lowest_address(vip);
    const int id = plan_router_id(plan, vip->instances[0]);
    bool is_first = true, has_same_id = false;

    for (const struct plan_vip *other = plan->vips; other < plan->vips + plan->vip_count; other++) {
        if (other == vip || strcmp(lowest_address(other), address) != 0)
            continue;
        const int other_id = plan_router_id(plan, other->instances[0]);
        has_same_id |= other_id == id;
        is_first &=
            id < other_id || (id == other_id && strcmp(vip->devices[0], other->devices[0]) < 0);
    }
    if (is_first)
        return address;
    const char *ret =
        has_same_id
            ? plan_name(plan->pool, pool_format(plan->pool, "%s-%s", address, vip->devices[0]))
            : pool_format(plan->pool, "%s-%d", address, id);
    note_add(
        plan->notes, &(struct note){.weight = NOTE_REVIEW, .subject = vip},
        "%s is a VIP on several interfaces, and the one on %.32s is named %s. Hosts match VIPs "
        "by name, and a host with other instances or interfaces gets other names. Compare the "
        "results, and give the VIP of each network the same name on every host.",
        address, vip->devices[0], ret);
    return ret;
}

void naming_vips(struct plan *plan)
{
    for (struct plan_vip *vip = plan->vips; vip < plan->vips + plan->vip_count; vip++)
        vip->name = name_of_vip(plan, vip);
}
