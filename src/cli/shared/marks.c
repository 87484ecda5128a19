// SPDX-License-Identifier: MIT
#include "shared/marks.h"

#include "text/utf8.h"

#include <stdlib.h>
#include <string.h>

constexpr size_t MARK_LENGTH = 2;

static bool is_quote(char character)
{
    return character == '\'' || character == '`';
}

void marks_strip(char *sentence)
{
    char *to = sentence;

    for (const char *from = sentence; *from != '\0'; from++)
        if ((*from != MARK_BEGIN[0] && *from != MARK_END[0]) || !is_quote(from[1]))
            *to++ = *from;
    *to = '\0';
}

static json_t *make_string(const char *text, size_t length)
{
    char *copy = strndup(text, length);

    if (copy == nullptr)
        return nullptr;
    marks_strip(copy);
    json_t *ret = json_string(copy);

    if (ret == nullptr) { /* truncated within a character or a mark */
        utf8_clean(copy);
        ret = json_string(copy);
    }
    free(copy);
    return ret;
}

json_t *marks_to_string(const char *sentence)
{
    return make_string(sentence, strlen(sentence));
}

static void add_part(json_t *parts, const char *kind, const char *begin, const char *end)
{
    if (begin < end)
        (void)json_array_append_new(parts, json_pack("{s:s, s:o}", "kind", kind, "text",
                                                     make_string(begin, (size_t)(end - begin))));
}

json_t *marks_to_parts(const char *sentence)
{
    json_t *ret = json_array();
    const char *rest = sentence;

    for (const char *begin = strchr(sentence, MARK_BEGIN[0]); begin != nullptr;
         begin = strchr(begin + 1, MARK_BEGIN[0])) {
        const char quote = begin[1];
        const char *end = strpbrk(begin + 1, MARK_BEGIN MARK_END);

        if (!is_quote(quote) || end == nullptr || end[0] != MARK_END[0] || end[1] != quote)
            continue;
        add_part(ret, "text", rest, begin);
        add_part(ret, quote == '`' ? "setting" : "command", begin + MARK_LENGTH, end);
        rest = end + MARK_LENGTH;
    }
    add_part(ret, "text", rest, rest + strlen(rest));
    return ret;
}
