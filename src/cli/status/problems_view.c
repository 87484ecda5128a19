// SPDX-License-Identifier: MIT
#include "problems_view.h"

#include "shared/facts.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#define NAMES_SHOWN_MAX 4

struct names problems_join(const json_t *list)
{
    struct names ret = {.text = ""};
    const size_t count = json_array_size(list);
    const size_t shown = count > NAMES_SHOWN_MAX ? NAMES_SHOWN_MAX - 1 : count;
    size_t used = 0;

    for (size_t i = 0; i < shown && used < sizeof(ret.text); i++) {
        const char *name = json_string_value(json_array_get(list, i));
        const char *before = i == 0 ? "" : i + 1 == count ? " and " : ", ";
        used += (size_t)snprintf(ret.text + used, sizeof(ret.text) - used, "%s%s", before,
                                 name != NULL ? name : "?");
    }
    if (shown < count && used < sizeof(ret.text))
        (void)snprintf(ret.text + used, sizeof(ret.text) - used, " and %zu more", count - shown);
    return ret;
}

void problems_add(const struct view *view, enum status status, const char *format, ...)
{
    json_t *list = status == STATUS_CRITICAL ? view->problems->critical : view->problems->warnings;
    va_list arguments;

    va_start(arguments, format);
    (void)json_array_append_new(list, json_vsprintf(format, arguments));
    va_end(arguments);
    if (status > view->problems->status)
        view->problems->status = status;
}

const json_t *problems_node(const struct view *view, const char *name)
{
    const json_t *node;
    size_t i;

    json_array_foreach(json_object_get(view->facts, "nodes"), i, node)
    {
        if (name != NULL && facts_is(node, "name", name))
            return node;
    }
    return NULL;
}

bool problems_is_majority(const struct view *view, size_t count)
{
    return 2 * count > json_array_size(json_object_get(view->facts, "nodes"));
}

const char *problems_key_file(const struct view *view)
{
    return facts_text_or(view->facts, "key_file", "/etc/vipgossip/cluster.key");
}

/* Nodes of the environment are named by their addresses. */
static bool is_of_environment(const json_t *node, const char *name)
{
    const char *address = json_string_value(json_array_get(json_object_get(node, "addresses"), 0));

    return address != NULL && name != NULL && strcmp(address, name) == 0;
}

struct copy_text problems_copy(const struct view *view, const struct copy *copy)
{
    const json_t *node = problems_node(view, copy->from);
    const char *address = json_string_value(json_array_get(json_object_get(node, "addresses"), 0));
    const char *from = copy->from != NULL ? copy->from : "?";
    const char *host = address != NULL ? address : from;
    const bool is_ipv6 = strchr(host, ':') != NULL;
    const char *path = copy->is_key ? problems_key_file(view) : PROBLEMS_CONFIG_FILE;
    /* These may differ on purpose, and no node knows whether they do. */
    const char *own = copy->is_key ? ""
                                   : "; if it had priorities, checks or a hook of its own, take "
                                     "them over from vipgossip.conf.old";
    struct copy_text ret;

    if (is_of_environment(node, copy->from))
        (void)snprintf(
            ret.text, sizeof(ret.text),
            "start the container of %s again, with the same VIPGOSSIP_ variables as that "
            "of %s",
            copy->to, from);
    else
        (void)snprintf(ret.text, sizeof(ret.text),
                       "type 'cp -p --backup=numbered %s %s.old && scp %s%s%s:%s %s && %s' on %s%s",
                       path, path, is_ipv6 ? "[" : "", host, is_ipv6 ? "]" : "", path, path,
                       copy->then, copy->to, own);
    return ret;
}
