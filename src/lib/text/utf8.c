// SPDX-License-Identifier: MIT
#include "text/utf8.h"

/* Returns the length of a character that starts with this byte, or 0 if the byte is invalid. */
static size_t announced_length(unsigned char first)
{
    if (first < 0x80)
        return 1;
    if (first < 0xc2 || first > 0xf4)
        return 0;
    return first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
}

static bool is_continuation(char byte)
{
    return ((unsigned char)byte & 0xc0U) == 0x80;
}

size_t utf8_decode(const char *text, uint32_t *ret)
{
    /* The smallest code point for each length, to reject overlong encodings. */
    static const uint32_t least[] = {0, 0, 0x80, 0x800, 0x10000};
    const size_t length = announced_length((unsigned char)text[0]);
    uint32_t code = (unsigned char)text[0];

    *ret = code;
    if (length <= 1)
        return length;
    code &= 0x7fU >> length;
    for (size_t i = 1; i < length; i++) {
        if (!is_continuation(text[i]))
            return 0;
        code = code << 6 | ((unsigned char)text[i] & 0x3fU);
    }
    *ret = code;
    if (code < least[length] || code > 0x10ffff || (code >= 0xd800 && code < 0xe000))
        return 0;
    return length;
}

size_t utf8_bom_length(const char *text)
{
    uint32_t code;
    const size_t length = utf8_decode(text, &code);

    return code == 0xfeff ? length : 0;
}

static bool is_control(uint32_t code)
{
    return code < 0x20 || (code >= 0x7f && code < 0xa0) || (code >= 0x2028 && code <= 0x202e) ||
           (code >= 0x2066 && code <= 0x2069);
}

size_t utf8_printable_length(const char *text)
{
    for (size_t used = 0;;) {
        uint32_t code;
        const size_t length = utf8_decode(text + used, &code);

        if (length == 0 || is_control(code))
            return used;
        used += length;
    }
}

static bool is_truncated(const char *text)
{
    size_t length = 1;

    while (is_continuation(text[length]))
        length++;
    return length < announced_length((unsigned char)text[0]) && text[length] == '\0';
}

void utf8_clean(char *text)
{
    for (text += utf8_printable_length(text); *text != '\0'; text += utf8_printable_length(text))
        *text = is_truncated(text) ? '\0' : '?';
}
