// SPDX-License-Identifier: MIT
#include "plan/plan.h"

#include "common/name.h"
#include "common/span.h"

#include <net/if.h>
#include <string.h>

bool plan_is_per_host(const struct plan *plan)
{
    return plan->node_count == 1;
}

static bool file_applies_to(const struct host *host, unsigned node)
{
    return host->node == (int)node || host->node < 0;
}

bool plan_is_local(const struct plan *plan, unsigned node)
{
    for (unsigned i = 0; i < plan->host_count; i++)
        if (plan->hosts[i].node == (int)node && plan->hosts[i].is_local)
            return true;
    return false;
}

bool plan_sees_interface(const struct plan *plan, unsigned node, const char *interface)
{
    return plan_is_local(plan, node) &&
           if_nametoindex(value_with_defaults(plan->arena, interface)) != 0;
}

/* Returns true if the address is on `interface` and is not a VIP. VIPs may be present, because
 * keepalived may be master while import runs. */
static bool is_host_address(const struct plan *plan, const struct local_address *address,
                            const char *interface)
{
    if (interface != nullptr && strcmp(address->interface, interface) != 0)
        return false;
    for (const struct plan_vip *vip = plan->vips; vip < plan->vips + plan->vip_count; vip++)
        if (plan_vip_has(vip, address->value.text))
            return false;
    return true;
}

bool plan_has_host_address(const struct plan *plan, const char *interface, int family)
{
    interface = value_with_defaults(plan->arena, interface);
    for (const struct local_address *one = plan->local_addresses; one != nullptr; one = one->next)
        if ((family == AF_UNSPEC || one->value.ip.family == family) &&
            is_host_address(plan, one, interface))
            return true;
    return false;
}

bool plan_is_on_link(const struct plan *plan, const char *interface,
                     const struct value_address *address)
{
    interface = interface != nullptr ? value_with_defaults(plan->arena, interface) : nullptr;
    for (const struct local_address *one = plan->local_addresses; one != nullptr; one = one->next)
        if (conf_same_network(&address->ip, &one->value.ip, one->value.prefix) &&
            is_host_address(plan, one, interface))
            return true;
    return false;
}

static size_t count_of(const char *const *list)
{
    size_t count = 0;

    while (list != nullptr && list[count] != nullptr)
        count++;
    return count;
}

const char **plan_concat(struct plan *plan, const char *const *first, const char *const *second)
{
    const size_t head = count_of(first);
    const size_t count = head + count_of(second);
    const char **ret = arena_alloc(plan->arena, (count + 1) * sizeof(*ret));

    for (size_t i = 0; ret != nullptr && i < count; i++)
        ret[i] = i < head ? first[i] : second[i - head];
    return ret;
}

bool plan_lists_equal(const char *const *a, const char *const *b)
{
    while (*a != nullptr && *b != nullptr && strcmp(*a, *b) == 0) {
        a++;
        b++;
    }
    return *a == nullptr && *b == nullptr;
}

const char *plan_name(struct arena *arena, const char *text)
{
    char name[CONF_NAME_MAX + 1];
    size_t length = 0;

    text = value_with_defaults(arena, text);
    for (; *text != '\0' && length < CONF_NAME_MAX; text++)
        if (strchr(NAME_CHARACTERS, *text) != nullptr)
            name[length++] = *text;
        else if (length > 0 && name[length - 1] != '-')
            name[length++] = '-';
    while (length > 0 && name[length - 1] == '-')
        length--;
    return arena_text(arena, name, length);
}

const struct tracked *plan_find_tracked(const struct plan *plan, unsigned node,
                                        enum track_kind kind, const char *name)
{
    const struct tracked *ret = nullptr;

    for (const struct host *host = plan->hosts; host < plan->hosts + plan->host_count; host++) {
        for (const struct tracked *one = host->tracked; one != nullptr; one = one->next)
            if (file_applies_to(host, node) && one->kind == kind && strcmp(one->name, name) == 0 &&
                (ret == nullptr || (ret->has_old_keyword && !one->has_old_keyword)))
                ret = one;
    }
    return ret;
}

struct globals plan_globals(const struct plan *plan, unsigned node)
{
    struct globals ret = {.default_interface = ""};

    for (const struct host *host = plan->hosts; host < plan->hosts + plan->host_count; host++) {
        if (!file_applies_to(host, node))
            continue;
        if (host->globals.default_interface != nullptr)
            ret.default_interface = host->globals.default_interface;
        if (host->globals.refresh != nullptr)
            ret.refresh = host->globals.refresh;
        if (host->globals.script_user != nullptr)
            ret.script_user = host->globals.script_user;
        /* vrrp_down_timer_adverts applies only to the instances below it. For a file that has
         * instances, model_read() has seen to that. */
        if (host->globals.down_adverts != 0 && host->instances == nullptr)
            ret.down_adverts = host->globals.down_adverts;
        if (host->globals.version != 0)
            ret.version = host->globals.version;
        ret.is_strict |= host->globals.is_strict;
    }
    return ret;
}

int64_t plan_startup_delay_ms(const struct plan *plan)
{
    int64_t ret = 0;

    for (const struct host *host = plan->hosts; host < plan->hosts + plan->host_count; host++) {
        ret = span_max_ms(ret, host->globals.startup_delay_ms);
        ret = span_max_ms(ret, host->globals.delay_after_boot_ms);
    }
    return value_clamp(ret, 0, DELAY_MAX_MS);
}

struct timers plan_timers(const struct plan *plan, unsigned node, const struct instance *instance)
{
    const struct globals globals = plan_globals(plan, node);

    return timers_compute(instance, &globals);
}

bool plan_vip_has(const struct plan_vip *vip, const char *address)
{
    for (unsigned i = 0; i < vip->address_count; i++)
        if (strcmp(vip->addresses[i].value.text, address) == 0)
            return true;
    return false;
}

int plan_find_node(const struct plan *plan, const char *address)
{
    for (unsigned i = 0; i < plan->node_count; i++)
        if (value_is_among(plan->nodes[i].addresses, plan->nodes[i].address_count, address))
            return (int)i;
    return -1;
}

bool plan_has_node_in(const struct plan *plan, const struct value_address *address, unsigned prefix)
{
    struct value_address own;

    for (unsigned i = 0; i < plan->node_count; i++) {
        for (unsigned j = 0; j < plan->nodes[i].address_count; j++)
            if (value_address(plan->arena, plan->nodes[i].addresses[j], &own) &&
                conf_same_network(&own.ip, &address->ip, prefix))
                return true;
    }
    return false;
}

uint32_t plan_find_companions(const struct plan *plan, const struct plan_vip *vip)
{
    uint32_t ret = UINT32_C(1) << (vip - plan->vips);

    for (unsigned i = 0; i < plan->vip_count && vip->group != nullptr; i++)
        if (plan->vips[i].group != nullptr && strcmp(plan->vips[i].group, vip->group) == 0 &&
            plan->vips[i].candidates == vip->candidates)
            ret |= UINT32_C(1) << i;
    return ret;
}

static bool has_member(const struct sync_group *group, const char *name)
{
    for (const struct statement *one = group->members; one != nullptr; one = one->next)
        if (value_is_among(one->words, one->word_count, name))
            return true;
    return false;
}

const struct sync_group *plan_group_of(const struct plan *plan, unsigned node,
                                       const struct instance *instance)
{
    for (unsigned i = 0; i < plan->host_count; i++) {
        const struct host *host = &plan->hosts[i];
        for (const struct sync_group *group = host->groups;
             file_applies_to(host, node) && group != nullptr; group = group->next)
            if (has_member(group, instance->unit.name))
                return group;
    }
    return nullptr;
}

const char *plan_interface(const struct plan *plan, unsigned node, const struct instance *instance)
{
    const char *own = instance->interface;

    return own != nullptr ? own : plan_globals(plan, node).default_interface;
}

/* Returns true if keepalived creates an interface of that name for the instance. */
static bool makes_device(struct arena *arena, const struct instance *instance, const char *name)
{
    return instance->virtual_device != nullptr &&
           (strcmp(name, instance->virtual_device) == 0 ||
            strcmp(name, arena_format(arena, "vrrp.%d", instance->router_id)) == 0);
}

const char *plan_device(const struct plan *plan, unsigned node, const char *name)
{
    for (const struct host *host = plan->hosts; host < plan->hosts + plan->host_count; host++) {
        for (const struct instance *one = host->instances; one != nullptr; one = one->next)
            if (file_applies_to(host, node) && makes_device(plan->arena, one, name))
                return plan_interface(plan, node, one);
    }
    return name;
}

bool plan_preempts(const struct plan_vip *vip)
{
    return vip->preempt && vip->preempt_delay_ms != DELAY_NEVER &&
           vip->failback == FAILBACK_AS_CONFIGURED;
}
