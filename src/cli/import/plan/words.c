// SPDX-License-Identifier: MIT
#include "plan/words.h"

#include "common/number.h"

#include <ctype.h>
#include <string.h>

#define BLANKS " \t\r"

/* Reads the escape that follows a backslash. Returns 0 for anything but printable ASCII. */
static char parse_escape(const char **at)
{
    const bool is_hexadecimal = **at == 'x' && isxdigit((unsigned char)(*at)[1]) != 0;
    char octal[4] = "";
    uint64_t code;

    if (is_hexadecimal) {
        (*at)++;
        (void)number_next(at, 16, &code);
    } else if (**at >= '0' && **at <= '7') {
        memcpy(octal, *at, strnlen(*at, sizeof(octal) - 1));
        *at += number_scan(octal, 8, &code);
    } else {
        code = strchr("abcEfnrtv", **at) != nullptr ? 0 : (unsigned char)*(*at)++;
    }
    return (char)(code >= ' ' && code < 0x7f ? code : 0);
}

/* Writes the next word to `ret`, which has room for the rest of the line. */
static bool split_word(const char **at, char *ret)
{
    char quote = '\0';

    while (**at != '\0' && (quote != '\0' || strchr(BLANKS, **at) == nullptr)) {
        char byte = *(*at)++;

        if (byte == quote || (quote == '\0' && (byte == '"' || byte == '\''))) {
            quote = (char)(byte == quote ? '\0' : byte);
            continue;
        }
        if (byte == '\\')
            byte = parse_escape(at);
        if (iscntrl((unsigned char)byte) != 0)
            return false;
        *ret++ = byte;
    }
    return quote == '\0';
}

bool words_split(struct arena *arena, const char *line, struct words *ret)
{
    char *text = arena_alloc(arena, strlen(line) + 1);

    *ret = (struct words){};
    for (line += strspn(line, BLANKS); *line != '\0'; line += strspn(line, BLANKS)) {
        if (text == nullptr || ret->count == WORDS_MAX || !split_word(&line, text))
            return false;
        ret->all[ret->count++] = text;
        text += strlen(text) + 1;
    }
    return true;
}

const char *words_at(const struct words *words, unsigned index)
{
    return index < words->count ? words->all[index] : "";
}
