// SPDX-License-Identifier: MIT
#include "token.h"

#include "http.h"

#include "conf/key.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

static enum outcome refuse(struct call *call, const char *why)
{
    return http_fail(call, OUTCOME_REFUSED, "%s: %s", call->token_file, why);
}

/* Unlike a key file, an exposed token file is used: a refusal would show only in a failover, and
 * leave the address on a dead node. */
static void warn_if_exposed(struct call *call, FILE *file)
{
    struct stat status;

    if (fstat(fileno(file), &status) == 0 && S_ISREG(status.st_mode) &&
        conf_key_is_exposed(call->token_file, status.st_mode))
        (void)snprintf(call->warning, sizeof(call->warning),
                       "; warning: token file permissions %04o are too open",
                       (unsigned)(status.st_mode & 07777));
}

/* "NAME=VALUE" is a line of an environment file; only the padding of a token has a "=". */
static bool is_assignment(const char *word)
{
    const char *equals = word + strcspn(word, "=");

    return equals[strspn(equals, "=")] != '\0';
}

static enum outcome take(struct call *call, const char *text, size_t size)
{
    size_t length;
    size_t more;
    int line = 1;
    const char *word;

    if (conf_is_utf16(text, size))
        return refuse(call, "encoded in UTF-16; save it as UTF-8");
    word = conf_key_next(text, &length, &line);
    (void)conf_key_next(word + length, &more, &line);
    memcpy(call->token, word, length);
    call->token[length] = '\0';
    if (strlen(text) == size && more == 0 && http_is_word(call->token) &&
        !is_assignment(call->token))
        return OUTCOME_DONE;
    call->token[0] = '\0'; /* or a message that happens to contain this word is hidden */
    return http_fail(call, OUTCOME_REFUSED, "%s must contain the API token and nothing else",
                     call->token_file);
}

enum outcome token_read(struct call *call)
{
    char text[sizeof(call->token)];
    FILE *file = fopen(call->token_file, "re");
    enum outcome outcome;
    size_t size;

    if (file == NULL)
        return refuse(call, strerror(errno));
    size = fread(text, 1, sizeof(text) - 1, file);
    text[size] = '\0';
    if (ferror(file) != 0)
        outcome = refuse(call, strerror(errno));
    else if (size == sizeof(text) - 1)
        outcome = refuse(call, "too large for a token file");
    else
        outcome = take(call, text, size);
    warn_if_exposed(call, file);
    (void)fclose(file);
    return outcome;
}
