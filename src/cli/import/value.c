// SPDX-License-Identifier: MIT
#include "value.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <string.h>

#include "conf/conf.h"

#define DIGITS_MAX 7 /* longer numbers are out of range and could overflow */

bool value_is_in(const char *list, const char *word)
{
    const size_t length = strlen(word);

    for (; *list != '\0'; list += strcspn(list, " ") + 1) {
        if (strcspn(list, " ") == length && memcmp(list, word, length) == 0)
            return true;
    }
    return false;
}

bool value_is_among(const char *const *texts, unsigned count, const char *text)
{
    for (unsigned i = 0; i < count; i++) {
        if (strcmp(texts[i], text) == 0)
            return true;
    }
    return false;
}

const char *value_base_name(const char *path)
{
    const char *slash = strrchr(path, '/');

    return slash != NULL ? slash + 1 : path;
}

int64_t value_within(int64_t value, int64_t min, int64_t max)
{
    return value < min ? min : value > max ? max : value;
}

bool value_is_template(const char *text)
{
    const char *percent = strchr(text, '%');

    return strstr(text, "${") != NULL || strstr(text, "{{") != NULL ||
           (percent != NULL && strchr(percent + 1, '%') != NULL);
}

bool value_variable(const char *at, struct value_variable *ret)
{
    size_t name = 2;

    if (strncmp(at, "${", 2) != 0)
        return false;
    while (isalnum((unsigned char)at[name]) != 0 || at[name] == '_')
        name++;
    ret->word = at + name + 2;
    if (name == 2 || name - 2 > CONF_VARIABLE_MAX || strncmp(at + name, ":-", 2) != 0)
        return false;
    ret->word_length = strcspn(ret->word, "}\\");
    ret->length = name + 2 + ret->word_length + 1;
    return ret->word[ret->word_length] == '}';
}

const char *value_plain(struct pool *pool, const char *text)
{
    struct value_variable variable;
    char *ret = strstr(text, "${") != NULL ? pool_take(pool, strlen(text) + 1) : NULL;
    size_t length = 0;

    if (ret == NULL)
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

static int64_t digits(const char *text, size_t length)
{
    int64_t ret = 0;

    for (size_t i = 0; i < length; i++)
        ret = ret * 10 + (text[i] - '0');
    return ret;
}

int value_number(struct pool *pool, const char *text, int otherwise)
{
    const char *plain = text != NULL ? value_plain(pool, text) : "";
    const bool is_negative = plain[0] == '-';
    const char *begin = plain + (is_negative || plain[0] == '+' ? 1 : 0);
    const size_t length = strspn(begin, "0123456789");

    if (length == 0 || length > DIGITS_MAX)
        return otherwise;
    return (int)(is_negative ? -digits(begin, length) : digits(begin, length));
}

int64_t value_ms(struct pool *pool, const char *text, int64_t otherwise)
{
    const char *plain = text != NULL ? value_plain(pool, text) : "";
    const size_t whole = strspn(plain, "0123456789");
    const char *fraction = plain[whole] == '.' ? plain + whole + 1 : "";
    size_t places = strspn(fraction, "0123456789");
    int64_t ms = 0;

    if (whole > DIGITS_MAX || whole + places == 0)
        return otherwise;
    places = places < 3 ? places : 3;
    ms = digits(fraction, places);
    for (size_t i = places; i < 3; i++)
        ms *= 10;
    return digits(plain, whole) * 1000 + ms;
}

/* Applies the same rule as vipgossip.conf: no unspecified, loopback, multicast, broadcast or
 * IPv4-mapped address. */
static bool is_unicast(const struct value_address *address)
{
    static const uint8_t zero[16] = {0};
    static const uint8_t loopback[16] = {[15] = 1};
    static const uint8_t mapped[12] = {[10] = 0xff, [11] = 0xff};
    const uint8_t *bytes = address->bytes;

    if (address->family == AF_INET)
        return bytes[0] != 0 && bytes[0] != 127 && (bytes[0] < 224 || bytes[0] > 239) &&
               (bytes[0] & bytes[1] & bytes[2] & bytes[3]) != 0xff;
    return memcmp(bytes, zero, 16) != 0 && memcmp(bytes, loopback, 16) != 0 && bytes[0] != 0xff &&
           memcmp(bytes, mapped, 12) != 0;
}

bool value_address(struct pool *pool, const char *text, struct value_address *ret)
{
    const char *plain = value_plain(pool, text);
    const size_t length = strcspn(plain, "/");
    char host[INET6_ADDRSTRLEN] = "";

    *ret = (struct value_address){0};
    if (length >= sizeof(host))
        return false;
    memcpy(host, plain, length);
    ret->family = strchr(host, ':') != NULL ? AF_INET6 : AF_INET;
    if (inet_pton(ret->family, host, ret->bytes) != 1 || !is_unicast(ret))
        return false;
    (void)inet_ntop(ret->family, ret->bytes, ret->text, sizeof(ret->text));
    const int prefix = plain[length] == '/' ? value_number(pool, plain + length + 1, 0) : 0;
    if (prefix > 0 && prefix <= (ret->family == AF_INET ? 32 : 128))
        ret->prefix = (unsigned)prefix;
    return true;
}

bool value_is_interface(struct pool *pool, const char *name)
{
    const char *plain = value_plain(pool, name);
    const size_t length = strlen(plain);

    for (size_t i = 0; i < length; i++) {
        if (iscntrl((unsigned char)plain[i]) != 0)
            return false; /* plan_write() would replace it with a space */
    }
    return length > 0 && length <= 15 && strcspn(plain, "/: ") == length &&
           !value_is_template(plain) && strcmp(plain, ".") != 0 && strcmp(plain, "..") != 0;
}

bool value_is_link_local(const struct value_address *address)
{
    return address->family == AF_INET6 && address->bytes[0] == 0xfe &&
           (address->bytes[1] & 0xc0) == 0x80;
}

bool value_has_network(const struct value_address *address)
{
    return address->prefix != 0 && address->prefix != (address->family == AF_INET ? 32U : 128U);
}

bool value_is_in_network(const struct value_address *a, const struct value_address *b,
                         unsigned prefix)
{
    const unsigned whole = prefix / 8;
    const unsigned mask = 0xff00U >> prefix % 8 & 0xffU;

    return a->family == b->family && memcmp(a->bytes, b->bytes, whole) == 0 &&
           (mask == 0 || ((a->bytes[whole] ^ b->bytes[whole]) & mask) == 0);
}

bool value_is_edge(const struct value_address *address)
{
    uint32_t bits;

    if (address->family != AF_INET || address->prefix == 0 || address->prefix > 30)
        return false;
    memcpy(&bits, address->bytes, sizeof(bits));
    const uint32_t host_mask = UINT32_MAX >> address->prefix;
    const uint32_t host = ntohl(bits) & host_mask;

    return host == 0 || host == host_mask;
}
