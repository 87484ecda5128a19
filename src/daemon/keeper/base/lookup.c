// SPDX-License-Identifier: MIT
#include "base/lookup.h"

#include <stdlib.h>
#include <string.h>

static int compare_entries(const void *left, const void *right)
{
    const struct lookup_entry *a = left;
    const struct lookup_entry *b = right;

    if (a->address.family != b->address.family)
        return a->address.family < b->address.family ? -1 : 1;
    return memcmp(a->address.bytes, b->address.bytes, sizeof(a->address.bytes));
}

void lookup_build(const struct conf *conf, struct lookup *ret)
{
    ret->count = 0;
    for (unsigned vip = 0; vip < conf->vip_count; vip++) {
        const struct conf_vip *section = &conf->vips[vip];

        for (unsigned i = 0; i < section->address_count; i++) {
            const unsigned index = section->address_first + i;

            ret->entries[ret->count++] = (struct lookup_entry){
                .address = conf->addresses[index], .index = (uint16_t)index, .vip = (uint8_t)vip};
        }
    }
    qsort(ret->entries, ret->count, sizeof(ret->entries[0]), compare_entries);
}

const struct lookup_entry *lookup_find(const struct lookup *lookup,
                                       const struct conf_address *address)
{
    const struct lookup_entry key = {.address = *address};
    const struct lookup_entry *ret =
        bsearch(&key, lookup->entries, lookup->count, sizeof(lookup->entries[0]), compare_entries);

    while (ret != nullptr && ret > lookup->entries && compare_entries(ret - 1, ret) == 0)
        ret--;
    return ret;
}

const struct lookup_entry *lookup_next(const struct lookup *lookup,
                                       const struct lookup_entry *entry)
{
    const struct lookup_entry *next = entry + 1;

    return next < lookup->entries + lookup->count && compare_entries(entry, next) == 0 ? next
                                                                                       : nullptr;
}

int lookup_in_vip(const struct conf *conf, unsigned vip, const struct conf_address *address)
{
    const struct conf_vip *section = &conf->vips[vip];

    for (int i = section->address_first; i < section->address_first + section->address_count; i++)
        if (conf_address_equal(&conf->addresses[i], address))
            return i;
    return -1;
}

const struct conf_address *lookup_node_address(const struct conf_node *node, uint8_t family)
{
    for (unsigned i = 0; i < node->address_count; i++)
        if (node->addresses[i].family == family)
            return &node->addresses[i];
    return nullptr;
}
