// SPDX-License-Identifier: MIT
#include "plan.h"

#include <ctype.h>
#include <string.h>

#define PRIORITY_DEFAULT 100

bool plan_is_per_host(const struct plan *plan)
{
    return plan->node_count == 1;
}

static bool is_of_node(const struct host *host, unsigned node)
{
    return host->node == (int)node || host->node < 0;
}

bool plan_is_local(const struct plan *plan, unsigned node)
{
    for (unsigned i = 0; i < plan->host_count; i++) {
        if (plan->hosts[i].node == (int)node && plan->hosts[i].is_local)
            return true;
    }
    return false;
}

bool plan_sees(const struct plan *plan, unsigned node, const char *interface)
{
    return plan_is_local(plan, node) && local_has_interface(value_plain(plan->pool, interface));
}

/* Returns true for an address on `interface` that is not a VIP. keepalived may be master here while
 * import runs. */
static bool is_own(const struct plan *plan, const struct local_address *address,
                   const char *interface)
{
    if (interface != NULL && strcmp(address->interface, interface) != 0)
        return false;
    for (const struct plan_vip *vip = plan->vips; vip < plan->vips + plan->vip_count; vip++) {
        for (unsigned i = 0; i < vip->address_count; i++) {
            if (strcmp(vip->addresses[i].value.text, address->value.text) == 0)
                return false;
        }
    }
    return true;
}

bool plan_has_own(const struct plan *plan, const char *interface, int family)
{
    interface = value_plain(plan->pool, interface);
    for (const struct local_address *one = plan->local_addresses; one != NULL; one = one->next) {
        if ((family == AF_UNSPEC || one->value.family == family) && is_own(plan, one, interface))
            return true;
    }
    return false;
}

bool plan_is_on_link(const struct plan *plan, const char *interface,
                     const struct value_address *address)
{
    interface = interface != NULL ? value_plain(plan->pool, interface) : NULL;
    for (const struct local_address *one = plan->local_addresses; one != NULL; one = one->next) {
        if (value_is_in_network(address, &one->value, one->value.prefix) &&
            is_own(plan, one, interface))
            return true;
    }
    return false;
}

static size_t count_of(const char *const *list)
{
    size_t count = 0;

    while (list != NULL && list[count] != NULL)
        count++;
    return count;
}

const char **plan_list(struct plan *plan, const char *const *first, const char *const *second)
{
    const size_t head = count_of(first);
    const size_t count = head + count_of(second);
    const char **ret = pool_take(plan->pool, (count + 1) * sizeof(*ret));

    for (size_t i = 0; ret != NULL && i < count; i++)
        ret[i] = i < head ? first[i] : second[i - head];
    return ret;
}

bool plan_lists_equal(const char *const *a, const char *const *b)
{
    while (*a != NULL && *b != NULL && strcmp(*a, *b) == 0) {
        a++;
        b++;
    }
    return *a == NULL && *b == NULL;
}

const char *plan_name(struct pool *pool, const char *text)
{
    char name[CONF_NAME_MAX + 1];
    size_t length = 0;

    text = value_plain(pool, text);
    for (; *text != '\0' && length < CONF_NAME_MAX; text++) {
        const bool is_allowed = isalnum((unsigned char)*text) != 0 || strchr("._:-", *text) != NULL;
        if (is_allowed)
            name[length++] = *text;
        else if (length > 0 && name[length - 1] != '-')
            name[length++] = '-';
    }
    while (length > 0 && name[length - 1] == '-')
        length--;
    return pool_text(pool, name, length);
}

const struct statement *plan_next_section(const struct host *host, const char *keyword,
                                          const struct statement *before)
{
    const struct statement *one = before != NULL ? before->next : host->root->child;

    while (one != NULL && strcmp(one->words[0], keyword) != 0)
        one = one->next;
    return one;
}

static const struct statement *find_in(const struct host *host, const char *keyword,
                                       const char *name)
{
    const struct statement *one = NULL;

    while ((one = plan_next_section(host, keyword, one)) != NULL) {
        if (strcmp(tree_word(one, 1), name) == 0)
            return one;
    }
    return NULL;
}

const struct statement *plan_find_section(const struct plan *plan, unsigned node,
                                          const char *keyword, const char *name)
{
    const struct statement *ret = NULL;

    for (unsigned i = 0; i < plan->host_count && ret == NULL; i++) {
        if (is_of_node(&plan->hosts[i], node))
            ret = find_in(&plan->hosts[i], keyword, name);
    }
    return ret;
}

const struct statement *plan_global(const struct plan *plan, unsigned node, const char *keyword)
{
    const struct statement *ret = NULL;

    for (unsigned i = 0; i < plan->host_count; i++) {
        const struct statement *globals = NULL;

        while (is_of_node(&plan->hosts[i], node) &&
               (globals = plan_next_section(&plan->hosts[i], "global_defs", globals)) != NULL)
            ret = value_find(globals, keyword) != NULL ? value_find(globals, keyword) : ret;
    }
    return ret;
}

bool plan_move_together(const struct plan_vip *a, const struct plan_vip *b)
{
    return a == b || (a->group != NULL && b->group != NULL && strcmp(a->group, b->group) == 0 &&
                      a->candidates == b->candidates);
}

int plan_router_id(const struct plan *plan, const struct statement *instance)
{
    return value_number(plan->pool, value_text(instance, "virtual_router_id"), 0);
}

int plan_base_priority(const struct plan *plan, const struct statement *instance)
{
    const char *text = value_text(instance, "priority");
    const char *state = value_text(instance, "state");
    const int priority = value_number(plan->pool, text, 0);

    if (text == NULL && state != NULL && strcmp(state, "MASTER") == 0)
        return PRIORITY_OWNER;
    return priority >= 1 && priority <= PRIORITY_OWNER ? priority : PRIORITY_DEFAULT;
}

static bool has_member(const struct statement *group, const char *name)
{
    const struct statement *members = value_find(group, "group");

    for (const struct statement *one = members != NULL ? members->child : NULL; one != NULL;
         one = one->next) {
        for (unsigned i = 0; i < one->word_count; i++) {
            if (strcmp(one->words[i], name) == 0)
                return true;
        }
    }
    return false;
}

const struct statement *plan_group_of(const struct plan *plan, unsigned node,
                                      const struct statement *instance)
{
    for (unsigned i = 0; i < plan->host_count; i++) {
        const struct host *host = &plan->hosts[i];
        const struct statement *group = NULL;
        while (is_of_node(host, node) &&
               (group = plan_next_section(host, "vrrp_sync_group", group)) != NULL) {
            if (has_member(group, tree_word(instance, 1)))
                return group;
        }
    }
    return NULL;
}

const char *plan_interface(const struct plan *plan, unsigned node, const struct statement *instance)
{
    const struct statement *found = value_find(instance, "interface");

    if (found == NULL)
        found = plan_global(plan, node, "default_interface");
    return found != NULL ? tree_word(found, 1) : "";
}

/* Returns true if keepalived creates an interface of that name for the instance. */
static bool makes_device(struct pool *pool, const struct statement *instance, const char *name)
{
    const struct statement *made = value_find(instance, "use_vmac");
    const int id = value_number(pool, value_text(instance, "virtual_router_id"), 0);

    if (made == NULL)
        made = value_find(instance, "use_ipvlan");
    return made != NULL && (strcmp(name, tree_word(made, 1)) == 0 ||
                            strcmp(name, pool_format(pool, "vrrp.%d", id)) == 0);
}

const char *plan_device(const struct plan *plan, unsigned node, const char *name)
{
    for (unsigned i = 0; i < plan->host_count; i++) {
        const struct statement *instance = NULL;
        while (is_of_node(&plan->hosts[i], node) &&
               (instance = plan_next_section(&plan->hosts[i], "vrrp_instance", instance)) != NULL) {
            if (makes_device(plan->pool, instance, name))
                return plan_interface(plan, node, instance);
        }
    }
    return name;
}
