// SPDX-License-Identifier: MIT
#include "text/arguments.h"

#include "text/secret.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define DIGITS       "0123456789"
#define LETTERS      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
#define ALPHANUMERIC LETTERS DIGITS
#define NAME_BYTES   ALPHANUMERIC "._-"
#define DELIMITERS   " \t\n\"'/?&#=:@,;" /* between the parts of a URL, a header or a list */
#define GAPS         " \t<>"             /* between the words of a command */
#define OPERATORS    "\n;|&()`"          /* a command follows */

constexpr size_t SECRET_MIN = 4;     /* shorter text would match by chance */
constexpr size_t NUMBER_MAX = 5;     /* the digits of a port */
constexpr size_t WORD_MAX = 12;      /* few real words are longer */
constexpr size_t TOKEN_MIN = 6;      /* of a mix of letters and digits */
constexpr size_t TELLING_LENGTH = 8; /* this much of a secret's beginning gives it away */

/* A part of a string. */
struct slice {
    const char *text;
    size_t length;
};

/* Returns the length of the slice's beginning that consists of these bytes, or of any others. */
static size_t count_in(struct slice slice, const char *bytes)
{
    size_t count = 0;

    while (count < slice.length && strchr(bytes, slice.text[count]) != nullptr)
        count++;
    return count;
}

static size_t count_until(struct slice slice, const char *bytes)
{
    size_t count = 0;

    while (count < slice.length && strchr(bytes, slice.text[count]) == nullptr)
        count++;
    return count;
}

static bool consists_of(struct slice slice, const char *bytes)
{
    return count_in(slice, bytes) == slice.length;
}

static bool contains(struct slice slice, const char *bytes)
{
    return count_until(slice, bytes) < slice.length;
}

static bool starts_with(struct slice slice, const char *prefix)
{
    return slice.length >= strlen(prefix) && strncmp(slice.text, prefix, strlen(prefix)) == 0;
}

static bool equals(struct slice slice, const char *word)
{
    return slice.length == strlen(word) && strncasecmp(slice.text, word, slice.length) == 0;
}

static struct slice skip(struct slice slice, size_t count)
{
    count = count < slice.length ? count : slice.length;
    return (struct slice){slice.text + count, slice.length - count};
}

/* --- listing --- */

/* Recognizes a small number, or an IPv4 address with or without its port. */
static bool is_numeric(struct slice slice)
{
    for (size_t i = 0; i < slice.length; i++)
        if (count_in(skip(slice, i), DIGITS) > NUMBER_MAX)
            return false;
    return consists_of(slice, DIGITS ".:/");
}

/* Recognizes the words that results need. The last five belong to a hook's reply to the daemon. */
static bool is_common(struct slice slice)
{
    static const char *const words[] = {"localhost", "ping",      "master",  "backup",
                                        "primary",   "replica",   "wait",    "found",
                                        "here",      "elsewhere", "unknown", nullptr};

    for (size_t i = 0; words[i] != nullptr; i++)
        if (equals(slice, words[i]))
            return true;
    return false;
}

static void list(struct slice secret, FILE *out)
{
    if (secret.length >= SECRET_MIN && !is_numeric(secret) && !is_common(secret) &&
        !contains(secret, "\n"))
        (void)fprintf(out, "%.*s\n", (int)secret.length, secret.text);
}

/* Lists the runs of letters and digits that are no words: long ones, and those of at least
 * `mixed_min` bytes that have a digit. A program may decode the %XX before a run. */
static void list_tokens(struct slice rest, size_t mixed_min, FILE *out)
{
    while (rest.length > 0) {
        const struct slice run = {rest.text, count_in(rest, ALPHANUMERIC)};

        if (run.length > WORD_MAX || (run.length >= mixed_min && contains(run, DIGITS)))
            list(run, out);
        rest = skip(rest, run.length);
        rest = skip(rest, starts_with(rest, "%") ? strlen("%XX") : 1);
    }
}

/* Lists a value and its parts, except for each NAME of "NAME=value". */
static void list_value(struct slice value, FILE *out)
{
    list(value, out);
    list_tokens(value, TOKEN_MIN, out);
    for (struct slice rest = value; rest.length > 0;) {
        const struct slice part = {rest.text, count_until(rest, DELIMITERS)};

        rest = skip(rest, part.length);
        if (count_in(rest, "=") != 1 || rest.length == 1) /* base64 ends with = */
            list(part, out);
        rest = skip(rest, 1);
    }
}

/* Lists all of a URL but its scheme, host and port. Returns false if the argument has no URL. */
static bool list_url(struct slice argument, FILE *out)
{
    const char *mark = memmem(argument.text, argument.length, "://", strlen("://"));

    if (mark == nullptr)
        return false;
    struct slice rest = skip(argument, (size_t)(mark - argument.text) + strlen("://"));
    const char *at = memrchr(rest.text, '@', rest.length); /* a password may contain any byte */

    list_tokens((struct slice){argument.text, (size_t)(mark - argument.text)}, TOKEN_MIN, out);
    if (at != nullptr) {
        list_value((struct slice){rest.text, (size_t)(at - rest.text)}, out);
        rest = skip(rest, (size_t)(at - rest.text) + 1);
    }
    list_value(skip(rest, count_until(rest, "/?#;") + 1), out);
    return true;
}

/* Returns the value in "--name=value", "-nvalue" or "NAME=value", or else the whole argument. */
static struct slice find_value(struct slice argument)
{
    const struct slice rest = skip(argument, count_in(argument, NAME_BYTES));

    if (starts_with(argument, "--"))
        return skip(rest, 1);
    if (starts_with(argument, "-"))
        return skip(argument, strlen("-n"));
    return count_in(rest, "=") == 1 && rest.length > 1 ? skip(rest, 1) : argument;
}

static void list_argument(struct slice argument, enum arguments_scope scope, FILE *out)
{
    const struct slice value = find_value(argument);

    if (list_url(argument, out) || scope == ARGUMENTS_URLS)
        return;
    if (starts_with(value, "/") && consists_of(value, NAME_BYTES "/"))
        list_tokens(value, WORD_MAX, out);
    else
        list_value(value, out);
}

/* Removes the next word from a shell script. Returns it without surrounding quotes. */
static struct slice take_word(struct slice *script)
{
    struct slice word = {script->text, 0};
    char quote = '\0';

    for (; word.length < script->length; word.length++) {
        const char byte = word.text[word.length];

        if (quote == '\0' && strchr(GAPS OPERATORS, byte) != nullptr)
            break;
        if (byte == quote)
            quote = '\0';
        else if (quote == '\0' && strchr("\"'", byte) != nullptr)
            quote = byte;
    }
    *script = skip(*script, word.length);
    if (word.length >= 2 && count_in(word, "\"'") > 0 && word.text[word.length - 1] == word.text[0])
        return (struct slice){word.text + 1, word.length - 2};
    return word;
}

/* Recognizes a signal's number, as in "killall -0 nginx". */
static bool is_signal(struct slice word)
{
    return starts_with(word, "-") && word.length > 1 && consists_of(skip(word, 1), DIGITS);
}

static bool may_take_value(struct slice word)
{
    return starts_with(word, "-") && !is_signal(word);
}

static bool is_plain_name(struct slice word)
{
    return consists_of(word, NAME_BYTES) && !starts_with(word, "-");
}

/* Other programs have options such as -6, after which a password may follow. `kills` says that the
 * command names killall or pkill. */
static bool is_process_name(struct slice previous, struct slice word, bool kills)
{
    return (kills ? is_signal(previous) : equals(previous, "-0")) && is_plain_name(word);
}

/* A script's own messages often repeat the names in it, as in "pidof nginx || echo no nginx". */
static void list_script(struct slice rest, enum arguments_scope scope, FILE *out)
{
    struct slice previous = {}; /* in the same command */
    bool is_message = false;
    bool kills = false;

    while (rest.length > 0) {
        const struct slice gap = {rest.text, count_in(rest, GAPS OPERATORS)};

        rest = skip(rest, gap.length);
        const bool is_first = previous.text == nullptr || contains(gap, OPERATORS);
        const struct slice word = take_word(&rest);
        const bool is_name = is_plain_name(word) && (is_first || !may_take_value(previous));

        is_message = is_message && !is_first;
        if (!is_message && !is_name)
            list_argument(word, scope, out);
        else if (!is_first && scope == ARGUMENTS_ALL && !is_process_name(previous, word, kills))
            list_tokens(word, TOKEN_MIN, out);
        is_message = is_message || equals(word, "echo") || equals(word, "printf");
        kills = (kills && !is_first) || memmem(word.text, word.length, "kill", 4) != nullptr;
        previous = word;
    }
}

/* Recognizes -c, also after other options as in -ec, with a script of several words. */
static bool is_script(const char *option, struct slice argument)
{
    return option[0] == '-' && option[1] != '-' && option[strlen(option) - 1] == 'c' &&
           contains(argument, " \t\n");
}

char *arguments_list_secrets(const char *const *command, enum arguments_scope scope)
{
    char *ret = nullptr;
    size_t size = 0;
    FILE *out = open_memstream(&ret, &size);

    if (out == nullptr)
        return nullptr;
    bool kills = false;
    for (size_t i = 1; command != nullptr && command[i] != nullptr; i++) {
        const struct slice argument = {command[i], strlen(command[i])};
        const struct slice previous = {command[i - 1], strlen(command[i - 1])};

        kills = kills || strstr(previous.text, "kill") != nullptr;
        if (is_script(command[i - 1], argument))
            list_script(argument, scope, out);
        else if (!is_process_name(previous, argument, kills))
            list_argument(argument, scope, out);
    }
    if (fclose(out) == 0)
        return ret;
    free(ret);
    return nullptr;
}

/* --- hiding --- */

static bool is_letter(char byte)
{
    return byte != '\0' && strchr(LETTERS, byte) != nullptr;
}

/* Returns how many bytes at text[at] give the secret away, or 0. A secret that could be a word
 * matches only a whole word, so that "health" leaves "unhealthy" alone. */
static size_t match(struct slice secret, const char *text, size_t at)
{
    size_t same = 0;

    while (same < secret.length && text[at + same] == secret.text[same])
        same++;
    if (same < secret.length)
        return same >= TELLING_LENGTH ? same : 0;
    const bool is_inside = (at > 0 && is_letter(text[at - 1])) || is_letter(text[at + same]);

    return is_inside && same < TELLING_LENGTH && consists_of(secret, LETTERS) ? 0 : same;
}

static size_t match_longest(const char *secrets, const char *text, size_t at)
{
    size_t longest = 0;

    while (*secrets != '\0') {
        const struct slice secret = {secrets, strcspn(secrets, "\n")};
        const size_t length = match(secret, text, at);

        longest = length > longest ? length : longest;
        secrets += secret.length + strspn(secrets + secret.length, "\n");
    }
    return longest;
}

void arguments_hide_secrets(const char *secrets, const char *text, char *ret, size_t size)
{
    size_t used = 0;

    for (size_t at = 0; text[at] != '\0';) {
        const size_t hidden = match_longest(secrets, text, at);
        const size_t length = hidden > 0 ? strlen(SECRET_HIDDEN) : 1;

        if (used + length >= size)
            break;
        memcpy(ret + used, hidden > 0 ? SECRET_HIDDEN : text + at, length);
        used += length;
        at += hidden > 0 ? hidden : 1;
    }
    ret[used] = '\0';
}
