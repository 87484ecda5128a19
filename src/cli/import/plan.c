// SPDX-License-Identifier: MIT
#include "plan.h"

#include <ctype.h>
#include <string.h>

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

const struct statement *plan_find_section(const struct plan *plan, int node, const char *keyword,
                                          const char *name)
{
    const struct statement *ret = NULL;

    for (unsigned i = 0; i < plan->host_count && ret == NULL; i++) {
        if (plan->hosts[i].node == node)
            ret = find_in(&plan->hosts[i], keyword, name);
    }
    for (unsigned i = 0; i < plan->host_count && ret == NULL; i++)
        ret = find_in(&plan->hosts[i], keyword, name);
    return ret;
}

const struct statement *plan_instance(const struct plan_vip *vip, unsigned node, unsigned number)
{
    return number == 0 ? vip->instances[node] : number == 1 ? vip->partners[node] : NULL;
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

const struct statement *plan_group_of(const struct plan *plan, int node,
                                      const struct statement *instance)
{
    for (unsigned i = 0; i < plan->host_count; i++) {
        const struct host *host = &plan->hosts[i];
        const struct statement *group = NULL;
        while ((host->node == node || host->node < 0) &&
               (group = plan_next_section(host, "vrrp_sync_group", group)) != NULL) {
            if (has_member(group, tree_word(instance, 1)))
                return group;
        }
    }
    return NULL;
}

const char *plan_interface(const struct plan *plan, int node, const struct statement *instance)
{
    const char *ret = value_text(instance, "interface");

    for (unsigned i = 0; i < plan->host_count && ret == NULL; i++) {
        const struct statement *globals = plan_next_section(&plan->hosts[i], "global_defs", NULL);
        if (plan->hosts[i].node == node && globals != NULL)
            ret = value_text(globals, "default_interface");
    }
    return ret != NULL ? ret : "";
}

/* Does keepalived make an interface of that name for the instance? */
static bool makes_device(struct pool *pool, const struct statement *instance, const char *name)
{
    const struct statement *made = value_find(instance, "use_vmac");
    const int id = value_number(pool, value_text(instance, "virtual_router_id"), 0);

    if (made == NULL)
        made = value_find(instance, "use_ipvlan");
    return made != NULL && (strcmp(name, tree_word(made, 1)) == 0 ||
                            strcmp(name, pool_format(pool, "vrrp.%d", id)) == 0);
}

const char *plan_device(const struct plan *plan, int node, const char *name)
{
    for (unsigned i = 0; i < plan->host_count; i++) {
        const struct statement *instance = NULL;
        while (plan->hosts[i].node == node &&
               (instance = plan_next_section(&plan->hosts[i], "vrrp_instance", instance)) != NULL) {
            if (makes_device(plan->pool, instance, name))
                return plan_interface(plan, node, instance);
        }
    }
    return name;
}
