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

bool problems_is_unserved(const struct view *view, const struct snapshot_vip *vip)
{
    return vip->holder == NULL &&
           (vip->next == NULL || problems_is_vacant_too_long(view, vip->since_ms));
}
