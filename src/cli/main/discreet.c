// SPDX-License-Identifier: MIT
#include "discreet.h"

#include "text/secret.h"

#include <stdlib.h>
#include <string.h>

static ssize_t write_lines(void *arg, const char *bytes, size_t size)
{
    const struct discreet *discreet = arg;
    char *text = strndup(bytes, size);

    if (text == NULL)
        return 0;
    for (int i = 1; i < discreet->argc; i++)
        secret_hide_quoted(text, discreet->argv[i]);
    const bool is_written = fputs(text, discreet->target) >= 0;

    free(text);
    return is_written ? (ssize_t)size : 0;
}

FILE *discreet_open(struct discreet *discreet)
{
    bool has_secret = false;

    for (int i = 1; i < discreet->argc; i++)
        has_secret = has_secret || secret_is_in(discreet->argv[i]);
    FILE *stream = has_secret
                       ? fopencookie(discreet, "w", (cookie_io_functions_t){.write = write_lines})
                       : NULL;

    if (stream == NULL)
        return discreet->target;
    setlinebuf(stream); /* so that a token is written in one piece */
    return stream;
}
