// SPDX-License-Identifier: MIT
/*
 * Recognizes values that would be silently misread. A configuration that worked must keep loading,
 * so each test is narrow; a value that may be intended only causes a warning (notes.c).
 */
#include "model/typo.h"

#include "parse/scan.h"

#include "common/array.h"
#include "common/number.h"

#include <ctype.h>
#include <string.h>

#define DIGITS "0123456789"

bool conf_is_one_of(const char *text, const char *const *words)
{
    while (*words != nullptr && strcasecmp(text, *words) != 0)
        words++;
    return *words != nullptr;
}

bool conf_typo_is_off(const char *text)
{
    return conf_is_one_of(
        text, (const char *const[]){"no", "false", "off", "none", "never", "disabled", nullptr});
}

bool conf_typo_is_on(const char *text)
{
    return conf_is_one_of(text, (const char *const[]){"yes", "true", "on", nullptr});
}

bool conf_typo_is_mistyped_address(const char *host)
{
    unsigned numbers = 0;
    unsigned others = 0;
    const char *last = host;

    for (const char *label = host; *label != '\0'; label += strspn(label, ".")) {
        const size_t length = strcspn(label, ".");

        *(strspn(label, DIGITS) == length ? &numbers : &others) += 1;
        last = label;
        label += length;
    }
    if (isalpha((unsigned char)*last) != 0 &&
        (numbers >= 4 || last[1 + strspn(last + 1, DIGITS)] != '\0'))
        return false; /* a domain name, such as 10.0.1.lan (but not 10.0.1.l2) */
    return numbers >= 3 && others == 1;
}

bool conf_typo_is_octal(const char *host, size_t length)
{
    if (strspn(host, DIGITS ".") < length)
        return false;
    for (size_t at = 0; at < length; at += strspn(host + at, DIGITS) + 1) {
        const size_t zeros = strspn(host + at, "0");

        if (zeros > 0 && strspn(host + at + zeros, DIGITS) > 1)
            return true;
    }
    return false;
}

/* Returns true if the word ends with a host: "::1" and "http://a" do, "a:53" and "a/b" do not. */
static bool ends_with_host(const char *word, size_t length)
{
    const char *scheme = memmem(word, length, "://", 3);
    const char *host = scheme != nullptr ? scheme + 3 : word;
    const size_t left = length - (size_t)(host - word);
    const char *colon = memchr(host, ':', left);

    return memchr(host, '/', left) == nullptr &&
           (colon == nullptr || colon != memrchr(host, ':', left));
}

/* Returns true if `text`, which follows "#NUMBER", ends the value rather than continuing a comment
 * such as "#2 on the list". */
static bool is_end_of_value(const char *text)
{
    const char *next = text + strspn(text, " \t\r");
    const char *after_key = next + strspn(next, "abcdefghijklmnopqrstuvwxyz_");

    return *next == '\0' || strchr("\n#/}", *next) != nullptr ||
           (next > text && after_key[strspn(after_key, " \t")] == '=');
}

bool conf_typo_is_other_port(const char *url, const char *text)
{
    const size_t length = text[0] == '#' ? strspn(text + 1, DIGITS) : 0;

    return length > 0 && is_end_of_value(text + 1 + length) &&
           number_leading(text + 1, 10) != (strncmp(url, "https:", 6) == 0 ? 443 : 80);
}

size_t conf_typo_port_length(const char *key, const struct conf_token *value)
{
    static const struct {
        const char *key;
        int64_t harmless; /* the default port: harmless if read as a comment */
    } keys[] = {
        {"server", 53}, {"dns", 53}, {"join", 7112}, {"docker", 2375}, {"docker_socket", 2375},
    };
    const char *after = value->begin + value->length;
    const size_t length = after[0] == '#' ? 1 + strspn(after + 1, DIGITS) : 0;

    if (length <= 1 || !is_end_of_value(after + length) ||
        !ends_with_host(value->begin, value->length))
        return 0;
    if (strcmp(key, "http") == 0)
        return conf_typo_is_other_port(value->begin, after) ? length : 0;
    for (size_t i = 0; i < ARRAY_SIZE(keys); i++)
        if (strcmp(key, keys[i].key) == 0)
            return number_leading(after + 1, 10) == keys[i].harmless ? 0 : length;
    return 0;
}
