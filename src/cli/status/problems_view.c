// SPDX-License-Identifier: MIT
#include "problems_view.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#define NAMES_SHOWN_MAX 4

struct names problems_join(const struct snapshot_list *list)
{
    struct names ret = {.text = ""};
    const size_t count = list->count;
    const size_t shown = count > NAMES_SHOWN_MAX ? NAMES_SHOWN_MAX - 1 : count;
    size_t used = 0;

    for (size_t i = 0; i < shown && used < sizeof(ret.text); i++) {

        const char *before = i == 0 ? "" : i + 1 == count ? " and " : ", ";
        used += (size_t)snprintf(ret.text + used, sizeof(ret.text) - used, "%s%s", before,
                                 list->items[i]);
    }
    if (shown < count && used < sizeof(ret.text))
        (void)snprintf(ret.text + used, sizeof(ret.text) - used, " and %zu more", count - shown);
    return ret;
}

void problems_add(const struct view *view, struct problem_kind kind, const char *format, ...)
{
    struct problems *problems = view->problems;
    json_t *list = kind.status == STATUS_CRITICAL ? problems->critical : problems->warnings;
    va_list arguments;
    json_t *problem;

    va_start(arguments, format);
    problem = json_pack("{s:s, s:o, s:s}", "code", kind.code, "text",
                        json_vsprintf(format, arguments), "remedy", "");
    va_end(arguments);
    problems->newest = json_array_append_new(list, problem) == 0 ? problem : NULL;
    if (kind.status > problems->status)
        problems->status = kind.status;
}

void problems_remedy(const struct view *view, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    (void)json_object_set_new(view->problems->newest, "remedy", json_vsprintf(format, arguments));
    va_end(arguments);
}

bool problems_is_majority(const struct view *view, size_t count)
{
    return 2 * count > view->facts->nodes_count;
}

const char *problems_key_file(const struct view *view)
{
    return snapshot_or(view->facts->key_file, "/etc/vipgossip/cluster.key");
}

struct copy_text problems_copy(const struct view *view, const struct copy *copy)
{
    const struct snapshot_node *node = snapshot_node(view->facts, copy->from);
    const char *address = node->addresses.items[0];
    const char *from = copy->from != NULL ? copy->from : "?";
    const char *host = address != NULL ? address : from;
    const bool is_ipv6 = strchr(host, ':') != NULL;
    const char *path = copy->is_key ? problems_key_file(view) : PROBLEMS_CONFIG_FILE;
    /* These may differ on purpose, and no node knows whether they do. */
    const char *own = copy->is_key ? ""
                                   : "; if it had priorities, checks or a hook of its own, copy "
                                     "them back from vipgossip.conf.old";
    struct copy_text ret;

    if (view->facts->container || view->facts->environment)
        (void)snprintf(ret.text, sizeof(ret.text), "give %s the same %s as %s, then %s", copy->to,
                       copy->is_key               ? "key"
                       : view->facts->environment ? "VIPGOSSIP_ variables"
                                                  : "vipgossip.conf",
                       from,
                       view->facts->environment ? advice_apply(view->facts, copy->to).text
                                                : advice_restart(view->facts, copy->to).text);
    else
        (void)snprintf(ret.text, sizeof(ret.text),
                       "run 'cp -p --backup=numbered %s %s.old && scp %s%s%s:%s %s && %s' on %s%s",
                       path, path, is_ipv6 ? "[" : "", host, is_ipv6 ? "]" : "", path, path,
                       copy->then, copy->to, own);
    return ret;
}
