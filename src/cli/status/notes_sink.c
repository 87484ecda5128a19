// SPDX-License-Identifier: MIT
#include "notes_sink.h"

#include "shared/marks.h"
#include "shared/table.h"

#include <stdarg.h>
#include <stdlib.h>

static json_t *add_entry(json_t *list, const struct snapshot_list *vips)
{
    json_t *names = json_array();

    for (size_t i = 0; i < vips->count; i++)
        (void)json_array_append_new(names, json_string(vips->items[i]));
    json_t *entry = json_pack("{s:o, s:[], s:[]}", "vips", names, "note", "remedy");

    return json_array_append_new(list, entry) == 0 ? entry : nullptr;
}

/* A sentence of a note. */
struct field {
    const char *label; /* in the text */
    const char *key;   /* in the JSON */
};

[[gnu::format(printf, 3, 0)]]
static void write_field(const struct notes_sink *sink, struct field field, const char *format,
                        va_list arguments)
{
    char *text = nullptr;

    if ((sink->out == nullptr && sink->newest == nullptr) ||
        vasprintf(&text, format, arguments) < 0)
        return;
    if (sink->out != nullptr)
        wrap_print(sink->out, "%s%s", field.label, text);
    else
        (void)json_object_set_new(sink->newest, field.key, marks_to_parts(text));
    free(text);
}

[[gnu::format(printf, 3, 0)]]
static void add(struct notes_sink *sink, const struct snapshot_list *vips, const char *format,
                va_list arguments)
{
    sink->newest = sink->list != nullptr && vips->count > 0 ? add_entry(sink->list, vips) : nullptr;
    write_field(sink, (struct field){"Note: ", "note"}, format, arguments);
}

void notes_add(struct notes_sink *sink, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    add(sink, &(struct snapshot_list){}, format, arguments);
    va_end(arguments);
}

void notes_add_vip(struct notes_sink *sink, const char *vip, const char *format, ...)
{
    struct snapshot_list vips = {};
    va_list arguments;

    if (vip != nullptr)
        snapshot_append(&vips, vip);
    va_start(arguments, format);
    add(sink, &vips, format, arguments);
    va_end(arguments);
}

void notes_add_vips(struct notes_sink *sink, const struct snapshot_list *vips, const char *format,
                    ...)
{
    va_list arguments;

    va_start(arguments, format);
    add(sink, vips, format, arguments);
    va_end(arguments);
}

void notes_remedy(struct notes_sink *sink, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    write_field(sink, (struct field){"  Fix: ", "remedy"}, format, arguments);
    va_end(arguments);
}
