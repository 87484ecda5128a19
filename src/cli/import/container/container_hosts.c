// SPDX-License-Identifier: MIT
#include "container/container_hosts.h"

#include "base/value.h"
#include "container/container_conf.h"

#include <string.h>

struct placement {
    const struct container_setup *setups[CONTAINERS_MAX];
    unsigned hosts[CONTAINERS_MAX]; /* the host of each container */
    unsigned count;
    unsigned host_count;
    bool has_shared_vip;
};

static bool shares_vip(const struct container_setup *a, const struct container_setup *b)
{
    for (unsigned i = 0; i < a->vip_count; i++)
        if (value_is_among(b->vips, b->vip_count, a->vips[i]))
            return true;
    return false;
}

static const char *source_of(const struct container_setup *setup)
{
    return image_text(setup->variables, IMAGE_SOURCE, "");
}

static bool has_same_source(const struct container_setup *a, const struct container_setup *b)
{
    return source_of(a)[0] != '\0' && strcmp(source_of(a), source_of(b)) == 0;
}

/* Returns true if `a` has a source address of its own, and lists that of `b` as a peer. */
static bool lists_as_peer(const struct container_setup *a, const struct container_setup *b)
{
    char item[IMAGE_ITEM_MAX + 1];

    if (source_of(a)[0] == '\0' || has_same_source(a, b))
        return false;
    EACH_VARIABLE (one, a->variables, IMAGE_PEERS)
        for (const char *text = one->text; image_next_item(&text, item);)
            if (strcmp(item, source_of(b)) == 0)
                return true;
    return false;
}

/* Returns true if a container with the source address of `a` shares a VIP with `b`. That container
 * may come later in the file. */
static bool has_sibling_that_shares(const struct placement *all, const struct container_setup *a,
                                    const struct container_setup *b)
{
    for (unsigned i = 0; i < all->count; i++)
        if (has_same_source(a, all->setups[i]) && shares_vip(all->setups[i], b))
            return true;
    return false;
}

static bool needs_other_host(const struct placement *all, const struct container_setup *a,
                             const struct container_setup *b)
{
    if (shares_vip(a, b))
        return true;
    if (!all->has_shared_vip || has_same_source(a, b))
        return false;
    return lists_as_peer(a, b) || has_sibling_that_shares(all, a, b) ||
           has_sibling_that_shares(all, b, a);
}

enum fit {
    FIT_NEVER,
    FIT_POSSIBLE,
    FIT_CERTAIN,
};

/* Rates a host for the container at `index`, by the containers before it. In a file that has
 * several nodes, the source addresses show which containers belong together. */
static enum fit rate_host(const struct placement *all, unsigned index, unsigned host)
{
    const struct container_setup *own = all->setups[index];
    enum fit ret = FIT_POSSIBLE;

    for (unsigned i = 0; i < index; i++) {
        const struct container_setup *other = all->setups[i];

        if (all->hosts[i] != host)
            continue;
        if (needs_other_host(all, own, other))
            return FIT_NEVER;
        if (has_same_source(own, other))
            ret = FIT_CERTAIN;
    }
    return ret;
}

static void place(struct placement *all, unsigned index)
{
    enum fit best = FIT_NEVER;

    for (unsigned host = 0; host < all->host_count; host++) {
        const enum fit fit = rate_host(all, index, host);

        if (fit > best) {
            best = fit;
            all->hosts[index] = host;
        }
    }
    if (best == FIT_NEVER)
        all->hosts[index] = all->host_count++;
}

static void read_setups(struct containers *all, struct placement *ret)
{
    for (const struct container *one = all->first; one != nullptr; one = one->next) {
        const struct container_setup *setup = container_setup_read(all, one);

        if (setup == nullptr)
            continue;
        if (ret->count == CONTAINERS_MAX) {
            note_refuse(all->notes, &all->place, "the file has more than %d containers",
                        CONTAINERS_MAX);
            return;
        }
        for (unsigned i = 0; i < ret->count && !ret->has_shared_vip; i++)
            ret->has_shared_vip = shares_vip(setup, ret->setups[i]);
        ret->setups[ret->count++] = setup;
    }
}

/* Returns what distinguishes the names of a container's instance and checks. It follows from the
 * VIP, so that all nodes agree whatever the order of their containers. */
static const char *suffix_of(struct arena *arena, const struct placement *all, unsigned index)
{
    const struct container_setup *setup = all->setups[index];
    const char *lowest = nullptr;

    if (all->count == all->host_count)
        return "";
    for (unsigned i = 0; i < setup->vip_count; i++)
        if (lowest == nullptr || strcmp(setup->vips[i], lowest) < 0)
            lowest = setup->vips[i];
    return lowest != nullptr ? arena_format(arena, "-%s", lowest)
                             : arena_format(arena, "-%u", index + 1);
}

void container_hosts_find(struct containers *all, bool is_only_file, struct container_hosts *ret)
{
    struct arena *arena = all->notes->arena;
    struct placement placement = {.count = 0};

    read_setups(all, &placement);
    for (unsigned i = 0; i < placement.count; i++)
        place(&placement, i);
    *ret = (struct container_hosts){.count = placement.host_count};
    for (unsigned i = 0; i < placement.count; i++) {
        const char **conf = &ret->confs[placement.hosts[i]];
        const char *part = container_conf(all, placement.setups[i], suffix_of(arena, &placement, i),
                                          is_only_file && placement.host_count == 1);

        *conf = *conf != nullptr ? arena_format(arena, "%s%s", *conf, part) : part;
    }
}
