// SPDX-License-Identifier: MIT
/* Builds error messages and warnings, and finds suggestions for misspelt words. */
#include "model/fail.h"

#include "common/span.h"
#include "conf/character.h"
#include "text/buffer.h"
#include "text/secret.h"
#include "text/utf8.h"

#include <errno.h>
#include <pwd.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define LENGTH_MAX 31 /* every key and variable is shorter */
#define NOTE_BYTES 1280

/* Reduces the text to one line of UTF-8 without control characters. An invisible character is often
 * what is wrong with a value, so it is spelt out as <U+XXXX>. */
static void sanitize(struct conf_error *error)
{
    char plain[sizeof(error->text)] = "";
    size_t used = 0;
    error->advice_at = 0;
    for (const char *at = error->text; *at != '\0';) {
        char shown[16] = "?";
        uint32_t code;
        const size_t length = utf8_decode(at, &code);
        if (length > 1 && (conf_is_blank(code) || conf_is_invisible(code)))
            (void)snprintf(shown, sizeof(shown), "<U+%04X>", (unsigned)code);
        else if (length > 0 && code >= 0x20 && code != 0x7f)
            (void)snprintf(shown, sizeof(shown), "%.*s", (int)length, at);
        if (used + strlen(shown) >= sizeof(plain))
            break;
        if (strncmp(at, CONF_ADVICE, 2) == 0 && used + 3 < sizeof(plain) && at[2] != '\0') {
            error->advice_at = (uint16_t)used;
            shown[0] = ';';
        }
        memcpy(plain + used, shown, strlen(shown));
        used += strlen(shown);
        at += length > 0 ? length : 1;
    }
    memcpy(error->text, plain, used + 1);
}

/* Detects "user:password" whose "@host" did not fit into the message. */
static bool is_cut_password(const char *start, const char *end)
{
    const char *colon = memchr(start, ':', (size_t)(end - start));

    return start[0] != '[' && colon != nullptr && colon + strspn(colon, ":0123456789;,") < end;
}

/* Reduces each URL that a message quotes to its host, because the rest may be a webhook's password.
 * The examples in `format` stay. */
static void hide_urls(struct conf_error *error, const char *format)
{
    char shown[sizeof(error->text)] = "";
    const char *rest = error->text;

    for (const char *mark; (mark = strstr(rest, "://")) != nullptr;) {
        const char *start = mark + strlen("://");
        const size_t length = strcspn(start, " \"");
        const char *end = start + length;
        const char *host_end = start + strcspn(start, "/? \"");
        const bool has_user =
            memchr(start, '@', length) != nullptr || is_cut_password(start, host_end);

        if (memmem(format, strlen(format), mark, (size_t)(end - mark)) != nullptr ||
            (host_end == end && !has_user)) {
            (void)buffer_append_or_mark(shown, sizeof(shown), "%.*s", (int)(end - rest), rest);
        } else {
            (void)buffer_append_or_mark(shown, sizeof(shown), "%.*s" SECRET_HIDDEN "%s",
                                        (int)((has_user ? start : host_end + 1) - rest), rest,
                                        end[-1] == ';' ? ";" : "");
        }
        rest = end;
    }
    (void)buffer_append_or_mark(shown, sizeof(shown), "%s", rest);
    memcpy(error->text, shown, sizeof(shown));
}

int conf_fail(const struct conf_place *place, const char *format, ...)
{
    if (place == nullptr)
        return -1;

    char *text = place->error->text;
    size_t size = sizeof(place->error->text);
    text[0] = '\0';
    if (place->file == nullptr)
        (void)buffer_append_or_mark(text, size, "environment: ");
    else if (place->line == 0)
        (void)buffer_append_or_mark(text, size, "%.300s: ", place->file);
    else
        (void)buffer_append_or_mark(text, size, "%.300s:%d: ", place->file, place->line);
    if (place->key != nullptr)
        (void)buffer_append_or_mark(text, size, "%s: ", place->key);
    va_list arguments;
    va_start(arguments, format);
    (void)buffer_vappend(text, size, format, arguments);
    va_end(arguments);
    hide_urls(place->error, format);
    secret_hide(text);
    sanitize(place->error);
    return -1;
}

void conf_fail_hide(struct conf_error *error, const char *source)
{
    secret_hide_quoted(error->text + strcspn(error->text, ":"), source);
}

/* Only the daemon's own user should be given access. A person has just forgotten sudo. */
static int fail_access(const struct conf_place *place)
{
    const struct passwd *daemon = getpwnam(CONF_USER);

    if (daemon != nullptr && daemon->pw_uid == geteuid())
        return conf_fail(place,
                         "not readable by user " CONF_USER CONF_ADVICE
                         "run as root: chgrp " CONF_USER " %s && chmod g+r %s",
                         place->file, place->file);
    return conf_fail(place, "not readable by user %u" CONF_ADVICE "run this command with sudo",
                     (unsigned)geteuid());
}

int conf_fail_open(const struct conf_place *place, int reason)
{
    struct stat status;
    if (reason == EACCES && geteuid() != 0)
        return fail_access(place);
    /* A file that is mounted into a container keeps the owner and the mode of the host's file. */
    if (reason == EACCES && stat(place->file, &status) == 0 && status.st_uid != 0)
        return conf_fail(place,
                         "owned by user %u (mode %04o), so root cannot read it without "
                         "CAP_DAC_OVERRIDE, as in a container" CONF_ADVICE
                         "on the host, run: chown root FILE",
                         (unsigned)status.st_uid, (unsigned)(status.st_mode & 07777));
    return conf_fail(place, "cannot be opened: %s", strerror(reason));
}

int conf_error_set(struct conf_error *error, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    (void)vsnprintf(error->text, sizeof(error->text), format, arguments);
    va_end(arguments);
    error->advice_at = 0;
    return -1;
}

void conf_note(const struct notes *notes, const char *format, ...)
{
    char text[NOTE_BYTES];
    va_list arguments;

    va_start(arguments, format);
    (void)vsnprintf(text, sizeof(text), format, arguments);
    va_end(arguments);
    utf8_clean(text);
    notes->note(notes->arg, text);
}

int conf_fail_node(const struct conf_place *place, const struct conf *conf, const char *name)
{
    char names[256] = "";
    for (int i = 0; i < conf->node_count; i++)
        (void)buffer_append_or_mark(names, sizeof(names), "%s%s", i == 0 ? "" : ", ",
                                    conf->nodes[i].name);
    return conf_fail(place, "\"%.64s\" is not a configured node; the nodes are: %s", name, names);
}

/* Returns the Levenshtein distance. */
static unsigned edit_distance(const char *a, const char *b)
{
    unsigned row[LENGTH_MAX + 1];
    const size_t length = strlen(b);
    for (unsigned j = 0; j <= length; j++)
        row[j] = j;
    for (unsigned i = 0; a[i] != '\0'; i++) {
        unsigned diagonal = row[0];
        row[0] = i + 1;
        for (size_t j = 0; j < length; j++) {
            const unsigned changed = diagonal + (a[i] == b[j] ? 0 : 1);
            diagonal = row[j + 1];
            row[j + 1] = (unsigned)span_min(span_min(row[j], diagonal) + 1, changed);
        }
    }
    return row[length];
}

static unsigned count_errors(const char *word, const char *candidate)
{
    const size_t length = strlen(candidate);

    /* Suggest webhook for webhook_url, although the edit distance to webhook_file is smaller. */
    if (strncmp(word, candidate, length) == 0 &&
        (strcasecmp(word + length, "_url") == 0 || strcasecmp(word + length, "_uri") == 0))
        return 1;
    /* An abbreviation, such as "prio" for priority, counts as one error. */
    if (strlen(word) > 1 && strncmp(word, candidate, strlen(word)) == 0)
        return 1;
    return edit_distance(word, candidate);
}

void conf_nearest_try(struct conf_nearest *nearest, const char *word, const char *candidate)
{
    const size_t length = strlen(word);
    if (length > LENGTH_MAX || strlen(candidate) > LENGTH_MAX)
        return;
    const unsigned errors = count_errors(word, candidate);
    /* With a higher limit on typos, any short word would match any other. */
    if (errors > (length + 2) / 4 + 1 || errors >= length)
        return;
    if (nearest->word == nullptr || errors < nearest->errors)
        *nearest = (struct conf_nearest){candidate, errors};
}
