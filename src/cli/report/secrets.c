// SPDX-License-Identifier: MIT
#include "secrets.h"

#include <arpa/inet.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define SECRET_MIN 5

extern char **environ;

static bool is_address(const char *text)
{
    unsigned char bytes[16];

    return inet_pton(AF_INET, text, bytes) == 1 || inet_pton(AF_INET6, text, bytes) == 1;
}

void secrets_add(json_t *secrets, const char *text, size_t length)
{
    json_t *item = length >= SECRET_MIN ? json_stringn_nocheck(text, length) : NULL;

    if (item == NULL)
        return;
    if (is_address(json_string_value(item)))
        json_decref(item);
    else
        (void)json_array_append_new(secrets, item);
}

void secrets_add_environment(json_t *secrets)
{
    static const char *const words[] = {"KEY", "PASS", "TOKEN", "SECRET"};

    for (char **entry = environ; *entry != NULL; entry++) {
        const char *value = strchr(*entry, '=');

        for (size_t i = 0; value != NULL && i < sizeof(words) / sizeof(words[0]); i++) {
            const char *found = strstr(*entry, words[i]);

            /* The name of a file is none. */
            if (found != NULL && found < value && value[1] != '/')
                secrets_add(secrets, value + 1, strlen(value + 1));
        }
    }
}

/* Length of the longest secret that begins here, or 0. */
static size_t secret_at(const json_t *secrets, const char *text)
{
    size_t longest = 0;
    const json_t *item;
    size_t i;

    json_array_foreach(secrets, i, item)
    {
        const size_t length = json_string_length(item);

        if (length > longest && strncmp(text, json_string_value(item), length) == 0)
            longest = length;
    }
    return longest;
}

char *secrets_hide(const json_t *secrets, const char *text)
{
    char *ret = NULL;
    size_t size = 0;
    FILE *out = open_memstream(&ret, &size);

    if (out == NULL)
        return NULL;
    while (*text != '\0') {
        const size_t length = secret_at(secrets, text);

        if (length > 0)
            (void)fputs(SECRET_SHOWN, out);
        else
            (void)fputc(*text, out);
        text += length > 0 ? length : 1;
    }
    if (fclose(out) != 0) {
        free(ret);
        return NULL;
    }
    secret_hide(ret);
    return ret;
}
