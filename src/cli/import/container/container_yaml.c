// SPDX-License-Identifier: MIT
/*
 * In a Compose file, each service is a container. Any other YAML is searched as a whole, which
 * covers an env.yaml, an Ansible task, a Kubernetes manifest and the output of `docker inspect`.
 */
#include "container/container_yaml.h"

#include "base/value.h"
#include "container/container_text.h"
#include "container/document.h"

#include <string.h>

/* Returns the member of a map, or a null node. */
static const struct document_node *member(const struct document_node *map, const char *key)
{
    static const struct document_node none = {.kind = DOCUMENT_NULL, .key = "", .text = ""};

    for (const struct document_node *one = map->child; one != nullptr; one = one->next)
        if (strcmp(one->key, key) == 0)
            return one;
    return &none;
}

/* Writes each scalar below `node` as a line, unless `ret` is nullptr. Returns the length. */
static size_t write_scalars(const struct document_node *node, char *ret)
{
    size_t length = strlen(node->text);

    if (ret != nullptr)
        memcpy(ret, node->text, length);
    for (const struct document_node *one = node->child; one != nullptr; one = one->next) {
        if (length > 0 && ret != nullptr)
            ret[length] = '\n';
        length += length > 0 ? 1 : 0;
        length += write_scalars(one, ret != nullptr ? ret + length : nullptr);
    }
    return length;
}

static const char *join_scalars(struct containers *all, const struct document_node *node)
{
    char *ret = arena_alloc(all->notes->arena, write_scalars(node, nullptr) + 1);

    if (ret == nullptr)
        return "";
    (void)write_scalars(node, ret);
    return ret;
}

static bool has_map(const struct document_node *node)
{
    for (const struct document_node *one = node->child; one != nullptr; one = one->next)
        if (has_map(one))
            return true;
    return node->kind == DOCUMENT_MAP;
}

static void set_to_node(struct containers *all, const char *name, const struct document_node *value)
{
    if (has_map(value))
        note_add(all->notes, REVIEW_AT(all->place),
                 "%.64s is not converted, because its value is a map. Put it in quotes.", name);
    else
        container_set(all, name, value->kind != DOCUMENT_NULL ? join_scalars(all, value) : nullptr);
}

/* Returns true if `text` begins with the name of a variable, followed by `end`. */
static bool is_name(const char *text, char end)
{
    return strncmp(text, IMAGE_PREFIX, strlen(IMAGE_PREFIX)) == 0 &&
           text[value_name_length(text)] == end;
}

/* Returns true if a member of a map, or an item of a list, was a variable. */
static bool read_variable(struct containers *all, const struct document_node *node)
{
    const bool is_item = node->key[0] == '\0';
    const size_t length = value_name_length(node->text);

    if (is_name(node->key, '\0'))
        set_to_node(all, node->key, node);
    else if (is_name(node->key, '=')) /* NAME=VALUE, which YAML has split at a colon and a blank */
        set_to_node(all, arena_text(all->notes->arena, node->key, strcspn(node->key, "=")),
                    &(struct document_node){.kind = DOCUMENT_MAP, .text = ""});
    else if (is_item && is_name(node->text, '\0'))
        container_set(all, node->text, nullptr);
    else if (is_item && is_name(node->text, '=') &&
             strstr(node->text, "\n" IMAGE_PREFIX) == nullptr)
        container_set(all, arena_text(all->notes->arena, node->text, length),
                      node->text + length + 1);
    else if (is_item && is_name(member(node, "name")->text, '\0'))
        set_to_node(all, member(node, "name")->text, member(node, "value"));
    else
        return false;
    return true;
}

/* A file of variables for a template may give the names a prefix, as in LB_KEEPALIVED_PRIORITY.
 * Returns true if a member of the map was such a variable. */
static bool read_prefixed(struct containers *all, const struct document_node *map,
                          const struct document_node *node)
{
    const char *name = strstr(node->key, IMAGE_PREFIX);

    if (all->is_compose || name == nullptr || !is_name(name, '\0'))
        return false;
    /* Each costs a search of the map, so even one that is not used counts towards the limit. */
    if (all->variable_count > CONTAINER_VARIABLES_MAX || member(map, name)->kind != DOCUMENT_NULL) {
        all->variable_count++;
        return false;
    }
    set_to_node(all, name, node);
    return true;
}

static void note_reference(struct containers *all, const char *kind,
                           const struct document_node *node)
{
    const struct document_node *path = member(node, "path");

    if (node->kind == DOCUMENT_LIST)
        for (const struct document_node *one = node->child; one != nullptr; one = one->next)
            note_reference(all, kind, one);
    else if (node->kind != DOCUMENT_NULL)
        container_note_unread(all, kind,
                              join_scalars(all, path->kind != DOCUMENT_NULL ? path : node));
}

/* Reads the variables anywhere below `node`, even in a command or an embedded file. Those of one
 * list or map are a group. */
static void search(struct containers *all, const struct document_node *node)
{
    const struct container outer = all->group;

    all->group = (struct container){};
    if (strstr(node->text, IMAGE_PREFIX) != nullptr)
        container_read_text(all, node->text);
    if (!all->is_compose && value_is_in("env_file envFrom extends ", node->key))
        note_reference(all, node->key, node);
    for (const struct document_node *one = node->child; one != nullptr; one = one->next)
        if (!read_variable(all, one) && !read_prefixed(all, node, one))
            search(all, one);
    container_end_group(all);
    all->group = outer;
}

/* Returns true for one of Compose's x- keys, whose content counts only where an alias uses it. */
static bool is_extension(const struct document_node *node)
{
    return strncmp(node->key, "x-", 2) == 0;
}

static void note_sources(struct containers *all, const struct document_node *service)
{
    note_reference(all, "env_file", member(service, "env_file"));
    note_reference(all, "extends", member(service, "extends"));
}

static void read_service(struct containers *all, const struct document_node *service)
{
    const struct container *previous = all->last;
    const unsigned count = all->variable_count;

    container_resume(all, service->key); /* an override file may follow the main one */
    for (const struct document_node *one = service->child; one != nullptr; one = one->next)
        if (strcmp(one->key, "environment") == 0)
            search(all, one);
    /* A Swarm service may start the real container with a command. */
    if (all->last == previous || !container_has_address(all->last))
        for (const struct document_node *one = service->child; one != nullptr; one = one->next)
            if (!value_is_in("environment labels deploy healthcheck ", one->key) &&
                !is_extension(one) && !read_variable(all, one))
                search(all, one);
    container_end_group(all);
    if (all->last != previous)
        all->last->service = service->key;
    if (all->variable_count > count ||
        strstr(member(service, "image")->text, "keepalived") != nullptr)
        note_sources(all, service);
}

static bool has_any_address(const struct containers *all)
{
    for (const struct container *one = all->first; one != nullptr; one = one->next)
        if (container_has_address(one))
            return true;
    return false;
}

static void read_services(struct containers *all, const struct document_node *services)
{
    for (const struct document_node *one = services->child; one != nullptr; one = one->next) {
        container_end(all);
        read_service(all, one);
    }
    /* If no service has a virtual address, any of them may be the one that runs keepalived. */
    if (!has_any_address(all))
        for (const struct document_node *one = services->child; one != nullptr; one = one->next)
            note_sources(all, one);
}

void container_read_yaml(struct containers *all, const struct document_node *root)
{
    if (member(root, "services")->kind != DOCUMENT_MAP) {
        search(all, root);
        return;
    }
    all->is_compose = true;
    note_reference(all, "include", member(root, "include"));
    for (const struct document_node *one = root->child; one != nullptr; one = one->next)
        if (strcmp(one->key, "services") == 0)
            read_services(all, one);
    if (has_any_address(all))
        return;
    /* `configs` may embed an env.yaml. */
    if (all->last != nullptr)
        all->last->is_complete = false;
    for (const struct document_node *one = root->child; one != nullptr; one = one->next)
        if (strcmp(one->key, "services") != 0 && !is_extension(one) && !read_variable(all, one))
            search(all, one);
    container_end(all);
}
