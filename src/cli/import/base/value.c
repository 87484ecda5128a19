// SPDX-License-Identifier: MIT
#include "base/value.h"

#include "common/number.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define DIGITS_MAX 7 /* longer numbers are out of range and could overflow */

bool value_is_in(const char *list, const char *word)
{
    const size_t length = strlen(word);

    for (; *list != '\0'; list += strcspn(list, " ") + 1)
        if (strcspn(list, " ") == length && memcmp(list, word, length) == 0)
            return true;
    return false;
}

bool value_is_among(const char *const *texts, unsigned count, const char *text)
{
    for (unsigned i = 0; i < count; i++)
        if (strcmp(texts[i], text) == 0)
            return true;
    return false;
}

size_t value_name_length(const char *at)
{
    return strspn(at, VALUE_ALPHANUMERICS "_");
}

int64_t value_clamp(int64_t value, int64_t min, int64_t max)
{
    return value < min ? min : value > max ? max : value;
}

bool value_is_template(const char *text)
{
    const char *percent = strchr(text, '%');

    return strstr(text, "${") != nullptr || strstr(text, "{{") != nullptr ||
           (percent != nullptr && strchr(percent + 1, '%') != nullptr);
}

bool value_variable(const char *at, struct value_variable *ret)
{
    if (strncmp(at, "${", 2) != 0)
        return false;
    const size_t name = 2 + value_name_length(at + 2);

    ret->word = at + name + 2;
    if (name == 2 || name - 2 > CONF_VARIABLE_MAX || strncmp(at + name, ":-", 2) != 0)
        return false;
    ret->word_length = strcspn(ret->word, "}\\");
    ret->length = name + 2 + ret->word_length + 1;
    return ret->word[ret->word_length] == '}';
}

const char *value_with_defaults(struct arena *arena, const char *text)
{
    struct value_variable variable;
    char *ret = strstr(text, "${") != nullptr ? arena_alloc(arena, strlen(text) + 1) : nullptr;
    size_t length = 0;

    if (ret == nullptr)
        return text;
    while (*text != '\0') {
        if (value_variable(text, &variable)) {
            memcpy(ret + length, variable.word, variable.word_length);
            length += variable.word_length;
            text += variable.length;
        } else {
            ret[length++] = *text++;
        }
    }
    return ret;
}

int value_number(struct arena *arena, const char *text, int otherwise)
{
    const char *plain = text != nullptr ? value_with_defaults(arena, text) : "";
    const char *begin = plain + (plain[0] == '-' || plain[0] == '+' ? 1 : 0);
    const size_t length = strspn(begin, "0123456789");

    if (length == 0 || length > DIGITS_MAX)
        return otherwise;
    return (int)number_leading(plain, 10);
}

int64_t value_ms(struct arena *arena, const char *text, int64_t otherwise)
{
    const char *plain = text != nullptr ? value_with_defaults(arena, text) : "";
    const size_t whole = strspn(plain, "0123456789");
    const char *fraction = plain[whole] == '.' ? plain + whole + 1 : "";
    const size_t places = strspn(fraction, "0123456789");
    int64_t ms = 0;

    if (whole > DIGITS_MAX || whole + places == 0)
        return otherwise;
    for (size_t i = 0; i < 3; i++)
        ms = ms * 10 + (i < places ? fraction[i] - '0' : 0);
    return number_leading(plain, 10) * 1000 + ms;
}

const char *value_duration(struct arena *arena, int64_t ms)
{
    return ms % 1000 == 0 ? arena_format(arena, "%" PRId64 "s", ms / 1000)
                          : arena_format(arena, "%" PRId64 "ms", ms);
}

bool value_parse_ip(const char *text, size_t length, struct conf_address *ret)
{
    char host[CONF_ADDRESS_TEXT];

    return snprintf(host, sizeof(host), "%.*s", (int)length, text) < (int)sizeof(host) &&
           conf_address_parse(host, ret);
}

bool value_address(struct arena *arena, const char *text, struct value_address *ret)
{
    const char *plain = value_with_defaults(arena, text);
    const size_t length = strcspn(plain, "/");

    *ret = (struct value_address){};
    if (!value_parse_ip(plain, length, &ret->ip) ||
        conf_address_special_kind(&ret->ip) != nullptr || conf_address_is_loopback(&ret->ip))
        return false;
    (void)conf_address_text(&ret->ip, false, ret->text);
    const int prefix = plain[length] == '/' ? value_number(arena, plain + length + 1, 0) : 0;
    if (prefix > 0 && prefix <= conf_address_bits(&ret->ip))
        ret->prefix = (unsigned)prefix;
    return true;
}

bool value_is_interface(struct arena *arena, const char *name)
{
    const char *plain = value_with_defaults(arena, name);
    const size_t length = strlen(plain);

    for (size_t i = 0; i < length; i++)
        if (iscntrl((unsigned char)plain[i]) != 0)
            return false; /* plan_write() would replace it with a space */
    return length > 0 && length <= 15 && strcspn(plain, "/: ") == length &&
           !value_is_template(plain) && strcmp(plain, ".") != 0 && strcmp(plain, "..") != 0;
}

bool value_has_network(const struct value_address *address)
{
    return address->prefix != 0 && address->prefix != conf_address_bits(&address->ip);
}
