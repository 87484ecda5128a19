// SPDX-License-Identifier: MIT
#include "conf/url.h"

#include "model/typo.h"

#include "common/number.h"
#include "conf/character.h"
#include "text/utf8.h"

#include <stdio.h>
#include <string.h>

struct conf_url conf_url_split(const char *text)
{
    const char *slash = text + strcspn(text, "/?#");
    const bool has_scheme = slash > text && strncmp(slash - 1, "://", strlen("://")) == 0;
    const char *authority = has_scheme ? slash + strlen("//") : text;
    const char *path = authority + strcspn(authority, "/?#");
    const char *path_end = path + strcspn(path, "?#");
    const char *at_sign = memrchr(authority, '@', (size_t)(path - authority));
    const char *host = at_sign != nullptr ? at_sign + 1 : authority;
    const char *bracket = host[0] == '[' ? host + strcspn(host, "]/?#") : host;
    const char *port = bracket + strcspn(bracket, ":/?#");

    return (struct conf_url){.authority = authority,
                             .host = host,
                             .host_length = (size_t)(port - host),
                             .port = port,
                             .path = path,
                             .path_length = (size_t)(path_end - path),
                             .query = path_end[0] == '?' ? path_end : "",
                             .fragment = path_end + strcspn(path_end, "#")};
}

static bool is_http(const char *text)
{
    return strncasecmp(text, "http://", strlen("http://")) == 0 ||
           strncasecmp(text, "https://", strlen("https://")) == 0;
}

static bool has_blank(const char *text)
{
    if (text[utf8_printable_length(text)] != '\0')
        return true;
    while (*text != '\0') {
        uint32_t code;

        text += utf8_decode(text, &code);
        if (code == ' ' || conf_is_blank(code) || conf_is_invisible(code))
            return true;
    }
    return false;
}

/* Returns true if the text is a list of URLs. A URL in the query, or after "=" or "/", does not
 * count, because it is a parameter. */
static bool has_second_url(const struct conf_url *url)
{
    for (const char *at = url->authority; at < url->path + url->path_length; at++)
        if (is_http(at) && at[-1] != '=' && at[-1] != '/')
            return true;
    return false;
}

static bool is_ascii(char byte)
{
    return (unsigned char)byte < 0x80;
}

static bool has_valid_host(const struct conf_url *url)
{
    const char *host = url->host;

    if (host[0] == '[') {
        char inside[CONF_ADDRESS_TEXT];
        struct conf_address address;

        (void)snprintf(inside, sizeof(inside), "%.*s", (int)strcspn(host + 1, "%]"), host + 1);
        return strchr(host, ']') == url->port - 1 && conf_address_parse(inside, &address);
    }
    for (size_t i = 0; i < url->host_length; i++)
        if (is_ascii(host[i]) && strchr(CONF_ALPHANUMERIC "._-", host[i]) == nullptr)
            return false;
    return url->host_length > 0 && host[0] != '.' &&
           memmem(host, url->host_length, "..", 2) == nullptr;
}

static bool has_valid_port(const struct conf_url *url)
{
    if (url->port == url->path)
        return true;
    const char *digits = url->port + 1;
    uint64_t port;

    return digits + number_scan(digits, 10, &port) == url->path && port >= 1 && port <= UINT16_MAX;
}

const char *conf_url_parse(const char *text, struct conf_url *ret)
{
    const struct conf_url url = conf_url_split(text);

    if (!is_http(text))
        return "does not begin with http:// or https://";
    if (strlen(text) > CONF_URL_MAX)
        return "is longer than 2047 bytes";
    if (has_second_url(&url))
        return "contains a second URL";
    if (has_blank(text))
        return "contains a space, a line break or an invisible character";
    if (!has_valid_host(&url))
        return "has no valid host name";
    if (!has_valid_port(&url))
        return strchr(url.path, '@') != nullptr ? "has no valid port " CONF_PASSWORD_HINT
                                                : "has no valid port";
    *ret = url;
    return nullptr;
}

const char *conf_url_warning(const char *text)
{
    const struct conf_url url = conf_url_split(text);

    if (url.host > url.authority && strchr(url.authority, '@') != url.host - 1)
        return "has a second @, so requests fail; write an @ in the user name or password as %40";
    if (url.fragment[0] != '\0')
        return "is sent only up to its #; write the # as %23, or remove it and what follows";
    if (url.host[0] == '[' && memchr(url.host, ':', url.host_length) == nullptr)
        return "has brackets around a host that is not an IPv6 address; remove them";
    /* libcurl converts such a name only in a UTF-8 locale, which a host or image may lack. */
    for (size_t i = 0; i < url.host_length; i++)
        if (!is_ascii(url.host[i]))
            return "has an international host name, so requests fail; write the name in Punycode "
                   "(xn--...), as 'idn2 NAME' prints it";
    return nullptr;
}
