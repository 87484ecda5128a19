// SPDX-License-Identifier: MIT
#include "conf/url.h"
#include "conf_internal.h"

#include "text/utf8.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Returns the length of "http://" or "https://" at the start of `text`, or 0. */
static size_t scheme_length(const char *text)
{
    if (strncasecmp(text, "http://", strlen("http://")) == 0)
        return strlen("http://");
    return strncasecmp(text, "https://", strlen("https://")) == 0 ? strlen("https://") : 0;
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

/* Detects a list. A URL after "=" or "/" is a parameter, as relays take it. */
static bool has_second_url(const char *text)
{
    for (const char *at = text + 1; *at != '\0'; at++)
        if (scheme_length(at) > 0 && at[-1] != '=' && at[-1] != '/')
            return true;
    return false;
}

/* Returns the length of the host name or bracketed IPv6 address that starts `text`, or 0. */
static size_t host_length(const char *text)
{
    char inside[CONF_ADDRESS_TEXT];
    struct conf_address address;
    size_t length = 0;

    if (text[0] == '[') {
        length = strcspn(text, "]/?");
        (void)snprintf(inside, sizeof(inside), "%.*s", (int)strcspn(text + 1, "%]"), text + 1);
        return text[length] == ']' && conf_address_parse(inside, &address) ? length + 1 : 0;
    }
    /* libcurl converts an international name. */
    while ((unsigned char)text[length] >= 0x80 ||
           (text[length] != '\0' && strchr(CONF_ALPHANUMERIC "._-", text[length]) != NULL))
        length++;
    return text[0] != '.' && memmem(text, length, "..", 2) == NULL ? length : 0;
}

static bool is_port(const char *text, const char *end)
{
    const unsigned long port = strtoul(text, NULL, 10);

    return text + strspn(text, "0123456789") == end && port >= 1 && port <= UINT16_MAX;
}

const char *conf_url_parse(const char *text, struct conf_url *ret)
{
    const char *authority = text + scheme_length(text);
    const char *path = authority + strcspn(authority, "/?#");
    const char *at_sign = memrchr(authority, '@', (size_t)(path - authority));
    const char *host = at_sign != NULL ? at_sign + 1 : authority;
    const char *host_end = host + host_length(host);

    if (authority == text)
        return "does not begin with http:// or https://";
    if (strlen(text) > CONF_URL_MAX)
        return "is longer than 2047 bytes";
    if (has_second_url(text))
        return "contains a second URL";
    if (has_blank(text))
        return "contains a space, a line break or an invisible character";
    if (host_end == host || (host_end != path && *host_end != ':'))
        return "has no valid host name";
    if (host_end != path && !is_port(host_end + 1, path))
        return "has no valid port";
    *ret = (struct conf_url){.host = host,
                             .host_length = (size_t)(host_end - host),
                             .path = path,
                             .path_length = strcspn(path, "?#"),
                             .query = path + strcspn(path, "?")};
    return NULL;
}
