// SPDX-License-Identifier: MIT
#include "redact.h"

#include "common/array.h"
#include "conf/character.h"
#include "conf/keywords.h"
#include "text/utf8.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define SECRET_MIN    5
#define DIGITS        "0123456789"
#define KEYWORD_BYTES "abcdefghijklmnopqrstuvwxyz_"
#define PATH_BYTES    KEYWORD_BYTES DIGITS "ABCDEFGHIJKLMNOPQRSTUVWXYZ/.+-"

/* The token that the grammar expects next. Any other text is hidden, because after a typo it could
 * be a secret value. */
enum expected {
    EXPECTED_KEY,
    EXPECTED_EQUALS,
    EXPECTED_NAME, /* of a section */
    EXPECTED_VALUE,
    EXPECTED_ITEM, /* an item of a list */
    EXPECTED_COMMA,
};

struct printer {
    const char *at;
    FILE *out;
    json_t *secrets;
    enum expected expected;
    unsigned flags; /* flags of the current key; 0 hides its value */
    bool has_error; /* this line had a syntax error */
};

/* Adds `text` to the list, unless it is an address or too short to be a secret. */
static void redact_add(json_t *secrets, const char *text, size_t length)
{
    json_t *item = length >= SECRET_MIN ? json_stringn_nocheck(text, length) : nullptr;
    struct conf_address address;

    if (item == nullptr)
        return;
    if (conf_address_parse(json_string_value(item), &address))
        json_decref(item);
    else
        (void)json_array_append_new(secrets, item);
}

void redact_add_environment(json_t *secrets)
{
    static const char *const words[] = {"KEY", "PASS", "TOKEN", "SECRET", "WEBHOOK"};

    for (char **entry = environ; *entry != nullptr; entry++) {
        const char *value = strchr(*entry, '=');

        for (size_t i = 0; value != nullptr && i < ARRAY_SIZE(words); i++) {
            const char *found = strstr(*entry, words[i]);

            /* A path is not a secret. */
            if (found != nullptr && found < value && value[1] != '/')
                redact_add(secrets, value + 1, strlen(value + 1));
        }
    }
}

/* Returns the length of the longest secret that starts at `text`, or 0. */
static size_t secret_at(const json_t *secrets, const char *text)
{
    size_t longest = 0;
    const json_t *item;
    size_t i;

    json_array_foreach (secrets, i, item) {
        const size_t length = json_string_length(item);

        if (length > longest && strncmp(text, json_string_value(item), length) == 0)
            longest = length;
    }
    return longest;
}

char *redact_secrets(const json_t *secrets, const char *text)
{
    char *ret = nullptr;
    size_t size = 0;
    FILE *out = open_memstream(&ret, &size);

    if (out == nullptr)
        return nullptr;
    while (*text != '\0') {
        const size_t length = secret_at(secrets, text);

        if (length > 0)
            (void)fputs(SECRET_HIDDEN, out);
        else
            (void)fputc(*text, out);
        text += length > 0 ? length : 1;
    }
    if (fclose(out) != 0) {
        free(ret);
        return nullptr;
    }
    secret_hide(ret);
    return ret;
}

/* Returns the length of a blank or invisible character at `text`, or 0. */
static size_t blank_length(const char *text)
{
    uint32_t code = 0;
    const size_t length = utf8_decode(text, &code);

    if (strchr(" \t\r\n", *text) != nullptr)
        return 1;
    return length > 0 && (conf_is_blank(code) || conf_is_invisible(code)) ? length : 0;
}

static bool is_followed_by(const struct printer *printer, char sign)
{
    const char *at = printer->at;

    while (*at != '\0' && blank_length(at) > 0)
        at += blank_length(at);
    return *at == sign;
}

static bool is_name(const char *name, const char *word, size_t length)
{
    return strlen(name) == length && memcmp(name, word, length) == 0;
}

static bool is_section(const char *word, size_t length)
{
    for (unsigned i = CONF_SECTION_TOP + 1; i < CONF_SECTION_COUNT; i++)
        if (is_name(conf_sections[i].name, word, length))
            return true;
    return false;
}

/* Finds a key in any section. A test ensures that keys of one name are redacted the same way. */
static const struct conf_keyword *find_key(const char *word, size_t length)
{
    for (const struct conf_keyword *key = conf_keywords; key->name != nullptr; key++)
        if (is_name(key->name, word, length))
            return key;
    return nullptr;
}

static void show(const struct printer *printer, const char *text, size_t length)
{
    (void)fwrite(text, 1, length, printer->out);
}

/* Hides `length` bytes, and records them as a secret. For "Name: value" and "--name=value", also
 * records the value on its own. */
static void hide(struct printer *printer, const char *text, size_t length)
{
    const char *colon = memchr(text, ':', length);
    const char *equals = memchr(text, '=', length);
    const char *value = colon != nullptr ? colon : equals;

    if (length == 0)
        return;
    redact_add(printer->secrets, text, length);
    if (value != nullptr) {
        value += 1 + strspn(value + 1, " ");
        if (value < text + length)
            redact_add(printer->secrets, value, (size_t)(text + length - value));
    }
    (void)fputs(SECRET_HIDDEN, printer->out);
}

/* Prints "HOST/PATH?" without the path, which may be a token. Without a host, it is a socket's. */
static void print_location(struct printer *printer, const char *text, size_t length)
{
    const bool has_mark = length > 0 && strchr("?#", text[length - 1]) != nullptr;
    const char *end = text + length - (has_mark ? 1 : 0);
    const char *slash = memchr(text, '/', (size_t)(end - text));

    if (slash == nullptr || slash == text || slash + 1 == end) {
        show(printer, text, length);
        return;
    }
    show(printer, text, (size_t)(slash - text));
    /* With its slash, or a path such as /health would hide that word in the whole report. */
    redact_add(printer->secrets, slash, (size_t)(end - slash));
    (void)fputs("/" SECRET_HIDDEN, printer->out);
    show(printer, end, (size_t)(text + length - end));
}

/* Prints only the scheme, host and port of a URL. A password may contain any byte, so everything up
 * to the line's last @ is hidden. If that @ may be in the path or the query, or is after the URL,
 * only the scheme is shown. */
static void print_url(struct printer *printer, const char *text, size_t length)
{
    const char *end = text + length;
    const size_t scheme = strspn(text, KEYWORD_BYTES);
    const char *rest = strncmp(text + scheme, "://", 3) == 0 ? text + scheme + 3 : text;
    const char *at = memrchr(rest, '@', strcspn(rest, "\n"));
    const char *host = at != nullptr ? at : rest;
    const char *mark = rest + strcspn(rest, "?#");
    const char *query = mark < end ? mark + 1 : end;

    show(printer, text, (size_t)(rest - text));
    if (host >= query || memchr(rest, '/', (size_t)(host - rest)) != nullptr) {
        hide(printer, rest, (size_t)(end - rest));
        return;
    }
    hide(printer, rest, (size_t)(host - rest));
    print_location(printer, host, (size_t)(query - host));
    hide(printer, query, (size_t)(end - query));
}

/* Prints a program without its arguments. A shell command may start with NAME=value, which is
 * hidden. */
static void print_program(struct printer *printer, const char *text, size_t length)
{
    size_t shown = strspn(text, PATH_BYTES);

    if (shown < length)
        shown = text[shown] == ' ' ? shown + 1 : 0;
    show(printer, text, shown);
    hide(printer, text + shown, length - shown);
    printer->flags = 0;
}

/* Returns true if a value is safe to show. One with = or a quote may include the next setting by
 * mistake, and a URL may contain a password. */
static bool is_plain(const char *text, size_t length)
{
    return strcspn(text, "=\"'") >= length && memmem(text, length, "://", 3) == nullptr;
}

static void print_value(struct printer *printer, const char *text, size_t length)
{
    const unsigned flags = printer->has_error ? 0 : printer->flags;

    if ((flags & CONF_SHOW) != 0 && is_plain(text, length))
        show(printer, text, length);
    else if ((flags & CONF_SHOW_URL) != 0)
        print_url(printer, text, length);
    else if ((flags & CONF_SHOW_PROGRAM) != 0)
        print_program(printer, text, length);
    else
        hide(printer, text, length);
    printer->expected = printer->expected == EXPECTED_ITEM ? EXPECTED_COMMA : EXPECTED_KEY;
}

static void note_syntax_error(struct printer *printer)
{
    printer->has_error = true;
    printer->expected = EXPECTED_KEY;
}

/* Prints a key. A misspelt key is shown too, because it may be the reason for the report. */
static void print_key(struct printer *printer, const char *text, size_t length)
{
    const bool has_value = is_followed_by(printer, '=');
    const struct conf_keyword *key = find_key(text, length);

    printer->flags = key != nullptr ? key->flags : 0;
    if (!has_value && is_section(text, length)) {
        show(printer, text, length);
        printer->expected = EXPECTED_NAME;
    } else if (key != nullptr ||
               (has_value && !printer->has_error && strspn(text, KEYWORD_BYTES) == length)) {
        show(printer, text, length);
        printer->expected = EXPECTED_EQUALS;
    } else {
        hide(printer, text, length);
        note_syntax_error(printer);
    }
}

static bool expects_value(const struct printer *printer)
{
    return printer->expected == EXPECTED_VALUE || printer->expected == EXPECTED_ITEM;
}

/* Prints a word or the contents of a string. printer->at is already past it. */
static void print_text(struct printer *printer, const char *text, size_t length)
{
    if (expects_value(printer)) {
        print_value(printer, text, length);
    } else if (printer->expected == EXPECTED_NAME && is_followed_by(printer, '{')) {
        show(printer, text, length);
        printer->expected = EXPECTED_KEY;
    } else {
        print_key(printer, text, length);
    }
}

static void print_string(struct printer *printer)
{
    const char quote = *printer->at;
    const char *begin = printer->at + 1;
    const char *end = begin;

    while (*end != '\0' && *end != quote && *end != '\n')
        end += *end == '\\' && end[1] != '\0' && end[1] != '\n' ? 2 : 1;
    printer->at = *end == quote ? end + 1 : end;
    if (*end != quote)
        note_syntax_error(printer);
    (void)fputc(quote, printer->out);
    print_text(printer, begin, (size_t)(end - begin));
    show(printer, end, (size_t)(printer->at - end));
}

/* In a value, = does not end the word, as it may be part of a URL. */
static void print_word(struct printer *printer)
{
    const char *begin = printer->at;

    while (*printer->at != '\0' && blank_length(printer->at) == 0 &&
           strchr(expects_value(printer) ? "{},\"'" : "{}=,\"'", *printer->at) == nullptr)
        printer->at++;
    print_text(printer, begin, (size_t)(printer->at - begin));
}

static void print_punctuation(struct printer *printer)
{
    const char sign = *printer->at++;
    const enum expected expected = printer->expected;

    (void)fputc(sign, printer->out);
    if (sign == '=' && expected == EXPECTED_EQUALS)
        printer->expected = EXPECTED_VALUE;
    else if ((sign == '{' && expected == EXPECTED_VALUE) ||
             (sign == ',' && expected == EXPECTED_COMMA))
        printer->expected = EXPECTED_ITEM;
    else if (sign == '}' || (sign == '{' && expected == EXPECTED_KEY))
        printer->expected = EXPECTED_KEY;
    else
        note_syntax_error(printer);
}

/* Skips a comment, if any, but prints its newlines, because errors refer to line numbers. */
static bool skip_comment(struct printer *printer)
{
    const char *end;

    if (strncmp(printer->at, "/*", 2) == 0) {
        end = strstr(printer->at + 2, "*/");
        end = end != nullptr ? end + 2 : printer->at + strlen(printer->at);
        for (; printer->at < end; printer->at++)
            if (*printer->at == '\n')
                (void)fputc('\n', printer->out);
        return true;
    }
    if (*printer->at != '#' && strncmp(printer->at, "//", 2) != 0)
        return false;
    printer->at += strcspn(printer->at, "\n");
    return true;
}

void redact_configuration(const char *text, json_t *secrets, FILE *out)
{
    struct printer printer = {.at = text, .out = out, .secrets = secrets};

    while (*printer.at != '\0') {
        if (skip_comment(&printer))
            continue;
        const size_t blank = blank_length(printer.at);

        if (blank > 0) {
            show(&printer, printer.at, blank);
            printer.has_error = printer.has_error && *printer.at != '\n';
            printer.at += blank;
        } else if (*printer.at == '"' || *printer.at == '\'') {
            print_string(&printer);
        } else if (strchr("{}=,", *printer.at) != nullptr) {
            print_punctuation(&printer);
        } else {
            print_word(&printer);
        }
    }
}

/* Returns the length of a leading "NAME:12: ", or 0. */
static size_t location_length(const char *text, const char *name)
{
    size_t length = strlen(name);

    if (strncmp(text, name, length) != 0 || text[length] != ':')
        return 0;
    const size_t digits = strspn(text + length + 1, DIGITS);
    length += 1 + digits;
    return digits > 0 && strncmp(text + length, ": ", 2) == 0 ? length + 2 : 0;
}

/* Returns how many leading bytes of an error may quote a secret. */
static size_t quoting_length(const char *error)
{
    static const char unknown[] = ": unknown key";
    const size_t key = strcspn(error, ":\n");
    const size_t line = strcspn(error, "\n");

    if (strncmp(error + key, unknown, sizeof(unknown) - 1) == 0)
        return key;
    /* Keep the closing quote of a JSON string. */
    if (line >= 2 && strncmp(error + line - 2, "\",", 2) == 0)
        return line - 2;
    return line >= 1 && error[line - 1] == '"' ? line - 1 : line;
}

char *redact_errors(const char *text, const char *path)
{
    const char *name = basename(path);
    char *ret = nullptr;
    size_t size = 0;
    FILE *out = open_memstream(&ret, &size);

    if (out == nullptr)
        return nullptr;
    while (*text != '\0') {
        size_t place = location_length(text, name);

        if (place == 0) /* the daemon may have read another file */
            place = location_length(text, ".conf");
        if (place == 0) {
            (void)fputc(*text++, out);
            continue;
        }
        (void)fprintf(out, "%.*s" SECRET_HIDDEN, (int)place, text);
        text += place + quoting_length(text + place);
    }
    if (fclose(out) == 0)
        return ret;
    free(ret);
    return nullptr;
}
