// SPDX-License-Identifier: MIT
#include "base/flows.h"

#include <stdlib.h>
#include <string.h>

int vip_ref_find(struct vip_ref vip, uint8_t family, const uint8_t *bytes)
{
    for (unsigned i = 0; i < vip_ref_count(vip); i++) {
        const struct conf_address *address = vip_ref_address(vip, i);

        if (address->family == family &&
            memcmp(address->bytes, bytes, conf_family_bytes(family)) == 0)
            return (int)i;
    }
    return -1;
}

struct conf_address flow_address(const struct flow *flow, const uint8_t *end)
{
    struct conf_address ret = {.family = flow->family};

    memcpy(ret.bytes, end, conf_family_bytes(flow->family));
    return ret;
}

bool flows_add(struct flows *flows, const struct flow *flow)
{
    if (flows->count == flows->size) {
        const size_t size = flows->size == 0 ? 256 : 2 * flows->size;
        struct flow *items =
            size > FLOWS_MAX ? nullptr : reallocarray(flows->items, size, sizeof(*items));

        if (items == nullptr)
            return false;
        flows->items = items;
        flows->size = size;
    }
    flows->items[flows->count++] = *flow;
    return true;
}

static int compare_flows(const void *a, const void *b)
{
    return memcmp(a, b, offsetof(struct flow, owner));
}

void flows_sort(struct flows *flows)
{
    size_t count = 1;

    if (flows->count == 0)
        return;
    qsort(flows->items, flows->count, sizeof(*flows->items), compare_flows);
    for (size_t i = 1; i < flows->count; i++)
        if (compare_flows(&flows->items[i], &flows->items[count - 1]) != 0)
            flows->items[count++] = flows->items[i];
    flows->count = count;
}

bool flows_contain(const struct flows *flows, const struct flow *flow)
{
    return flows->count > 0 &&
           bsearch(flow, flows->items, flows->count, sizeof(*flow), compare_flows) != nullptr;
}

void flows_clear(struct flows *flows)
{
    free(flows->items);
    *flows = (struct flows){};
}
