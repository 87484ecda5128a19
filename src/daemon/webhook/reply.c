// SPDX-License-Identifier: MIT
#include "webhook/reply.h"

#include "common/array.h"
#include "ipc/checker.h"
#include "text/buffer.h"
#include "text/secret.h"

#include <ctype.h>
#include <string.h>

/* A word of the URL that is this long is hidden even inside another word, as after "%2F". */
#define TELLING_LENGTH 4
/* This much of it is enough, as the body may be cut off. */
#define PREFIX_LENGTH 6

bool reply_is_success(const struct reply *reply)
{
    return reply->status >= 200 && reply->status <= 299;
}

/* Other codes may pass: a proxy replies with 404 or a login page while its backend is away. */
bool reply_is_rejection(const struct reply *reply)
{
    return reply->status == 400 || reply->status == 413 || reply->status == 422;
}

static size_t word_length(const char *text)
{
    size_t length = 0;

    while (isalnum((unsigned char)text[length]) != 0 || (unsigned char)text[length] >= 0x80)
        length++;
    return length;
}

/* The services' own words are no secret, and their error messages need them. */
static bool is_common_word(const char *word, size_t length)
{
    static const char *const words[] = {"api",   "chat",     "hook",  "hooks",   "http",
                                        "https", "id",       "key",   "message", "messages",
                                        "ntfy",  "services", "token", "webhook", "webhooks"};

    for (size_t i = 0; i < ARRAY_SIZE(words); i++)
        if (strlen(words[i]) == length && strncmp(words[i], word, length) == 0)
            return true;
    return false;
}

/* Returns true if a word of the body gives away a word of the URL. */
static bool is_from_url(const char *word, size_t length, const char *url)
{
    while (*url != '\0') {
        const size_t own = word_length(url);
        const bool matches =
            own >= TELLING_LENGTH
                ? memmem(word, length, url, own < PREFIX_LENGTH ? own : PREFIX_LENGTH) != nullptr
                : own == length && memcmp(word, url, length) == 0;

        if (matches && !is_common_word(url, own))
            return true;
        url += own > 0 ? own : 1;
    }
    return false;
}

void reply_describe(const struct reply *reply, const char *url, const char *proxy,
                    char ret[static IPC_REPLY_MAX])
{
    char line[IPC_REPLY_MAX] = "";
    bool fits = buffer_append(line, sizeof line, "%s%s%s", reply->outcome,
                              reply->remedy != nullptr ? "; " : "",
                              reply->remedy != nullptr ? reply->remedy : "");
    const char *gap = ": ";
    const char *at = reply->body + strspn(reply->body, " \t\r\n");

    while (*at != '\0' && fits) {
        const size_t length = word_length(at) > 0 ? word_length(at) : 1;
        const size_t spaces = strspn(at + length, " \t\r\n");

        if (is_from_url(at, length, url) || is_from_url(at, length, proxy))
            fits = buffer_append(line, sizeof line, "%s" SECRET_HIDDEN, gap);
        else
            fits = buffer_append(line, sizeof line, "%s%.*s", gap, (int)length, at);
        gap = spaces > 0 ? " " : "";
        at += length + spaces;
    }
    ipc_text_set(ret, IPC_REPLY_MAX, line);
}

bool reply_is_from_ntfy(const struct reply *reply)
{
    return strstr(reply->body, "\"event\":\"message\",\"topic\":") != nullptr;
}
