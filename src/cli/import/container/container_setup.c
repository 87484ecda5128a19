// SPDX-License-Identifier: MIT
#include "container/container_setup.h"

#include "base/value.h"
#include "container/container_value.h"

#include <ctype.h>
#include <string.h>

static const struct image_row *find_exact(const char *name)
{
    return image_find(name, strlen(name));
}

/* Finds the row of a name that has a number too many or too few, as in KEEPALIVED_VIRTUAL_IP_2. The
 * daemon ignores these, as the images do. */
static const struct image_row *find_similar(struct arena *arena, const char *name)
{
    size_t length = strlen(name);

    while (length > 0 && isdigit((unsigned char)name[length - 1]) != 0)
        length--;
    if (length > 0 && name[length] != '\0' && name[length - 1] == '_')
        return image_find(name, length - 1);
    return find_exact(arena_format(arena, "%.64s_0", name));
}

static void note_unconverted(struct containers *all, const char *name)
{
    note_add(all->notes, REVIEW_AT(all->place), "%.64s is not converted.", name);
}

static struct image_variable *read_variable(struct containers *all,
                                            const struct container_variable *variable)
{
    struct arena *arena = all->notes->arena;
    const struct image_row *exact = find_exact(variable->name);
    const struct image_row *row =
        exact->name != nullptr ? exact : find_similar(arena, variable->name);

    /* The value of a password is never read, so that no note can quote a part of it. */
    if (row->role == IMAGE_UNUSED || row->role == IMAGE_PASSWORD) {
        note_unconverted(all, variable->name);
        return nullptr;
    }
    if (row != exact)
        note_add(all->notes, REVIEW_AT(all->place),
                 "%.64s is converted, but the vipgossip image ignores this spelling.",
                 variable->name);
    struct image_variable *ret = arena_alloc(arena, sizeof(*ret));
    if (ret == nullptr)
        return nullptr;
    *ret = (struct image_variable){
        .row = row, .name = variable->name, .text = container_value(all, variable, row->role)};
    return ret->text[0] != '\0' ? ret : nullptr;
}

/* Returns the word after "dev" among the options at `text`, or `otherwise`. */
static const char *find_device(struct arena *arena, const char *text, const char *otherwise)
{
    char item[IMAGE_ITEM_MAX + 1];

    while (image_next_item(&text, item) && strchr(item, ':') == nullptr)
        if (strcmp(item, "dev") == 0 && image_next_item(&text, item))
            return arena_text(arena, item, strlen(item));
    return otherwise;
}

static void add_vips(struct arena *arena, const char *text, struct container_setup *ret)
{
    const char *interface = image_text(ret->variables, IMAGE_INTERFACE, "");
    char item[IMAGE_ITEM_MAX + 1];
    struct value_address address;

    while (ret->vip_count < SETUP_VIPS_MAX && image_next_item(&text, item))
        if (strcmp(item, "brd") == 0 || strcmp(item, "broadcast") == 0 || strcmp(item, "peer") == 0)
            (void)image_next_item(&text, item);
        else if (value_address(arena, item, &address))
            ret->vips[ret->vip_count++] =
                conf_address_is_link_local_v6(&address.ip)
                    ? arena_format(arena, "%s-%s", address.text,
                                   find_device(arena, text, interface))
                    : arena_text(arena, address.text, strlen(address.text));
}

const struct container_setup *container_setup_read(struct containers *all,
                                                   const struct container *container)
{
    const struct container_variable *variable;

    if (!container_has_address(container)) {
        for (variable = container->variables; variable != nullptr; variable = variable->next)
            note_add(all->notes, REVIEW_AT(all->place),
                     "%.64s is not converted for a container without a virtual address.",
                     variable->name);
        return nullptr;
    }
    struct container_setup *ret = arena_alloc(all->notes->arena, sizeof(*ret));
    if (ret == nullptr)
        return nullptr;
    struct image_variable **end = &ret->variables;
    for (variable = container->variables; variable != nullptr; variable = variable->next) {
        *end = read_variable(all, variable);
        end = *end != nullptr ? &(*end)->next : end;
    }
    for (const struct image_variable *one = ret->variables; one != nullptr; one = one->next)
        if (one->row->role == IMAGE_ADDRESSES)
            add_vips(all->notes->arena, one->text, ret);
        else if (one->row->role == IMAGE_MASK || image_is_idle(ret->variables, one))
            note_unconverted(all, one->name);
    return ret;
}
