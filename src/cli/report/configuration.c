// SPDX-License-Identifier: MIT
#include "configuration.h"

#include "secrets.h"

#include "conf/character.h"
#include "text/utf8.h"

#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#define DIGITS     "0123456789"
#define KEY_BYTES  "abcdefghijklmnopqrstuvwxyz_"
#define PATH_BYTES KEY_BYTES DIGITS "ABCDEFGHIJKLMNOPQRSTUVWXYZ/.+-"

enum shown {
    SHOWN_NOT,
    SHOWN_WHOLE,
    SHOWN_URL,
    SHOWN_PROGRAM, /* without its arguments */
};

/* What the grammar allows next. Anything else is hidden: behind a typo nobody knows what it is. */
enum expected {
    EXPECTED_KEY,
    EXPECTED_EQUALS,
    EXPECTED_NAME, /* of a section */
    EXPECTED_VALUE,
    EXPECTED_ITEM, /* of a list */
    EXPECTED_COMMA,
};

struct printer {
    const char *at;
    FILE *out;
    json_t *secrets;
    enum expected expected;
    enum shown shown; /* of the next value */
    bool is_lost;     /* this line has had something unexpected */
};

/* Each list has a blank behind each word. The value of a key that is in none of them is hidden. */
static const char sections[] = "check node notify vip ";
static const char secret_keys[] = "contains header ";
static const char url_keys[] = "docker docker_socket http tcp ";
static const char program_keys[] = "exec hook process ";
static const char harmless_keys[] =
    "address allow_two_servers announce_refresh ca_file cert_file cert_key_file cluster container "
    "control_socket dns fail_open fall forget_after gateway grace group heartbeat_interface "
    "hook_timeout insecure interface interval join keep_connections kernel_lease key_file lease "
    "log_level mac min_nodes mode node_key_file nodes port preempt preempt_delay preempt_equal "
    "priority public_key realtime rise rise_at_start role route server service "
    "service_stop_timeout source state_dir status tickle timeout unix_socket user vip weight "
    "witness ";

/* Bytes of what the daemon takes for a blank, too; 0: it is none. */
static size_t blank_length(const char *text)
{
    uint32_t code = 0;
    const size_t length = utf8_decode(text, &code);

    if (strchr(" \t\r\n", *text) != NULL)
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

static bool is_in(const char *list, const char *word, size_t length)
{
    for (; *list != '\0'; list += strcspn(list, " ") + 1)
        if (strcspn(list, " ") == length && memcmp(list, word, length) == 0)
            return true;
    return false;
}

static enum shown shown_of(const char *key, size_t length)
{
    if (is_in(harmless_keys, key, length))
        return SHOWN_WHOLE;
    if (is_in(url_keys, key, length))
        return SHOWN_URL;
    return is_in(program_keys, key, length) ? SHOWN_PROGRAM : SHOWN_NOT;
}

static void show(const struct printer *printer, const char *text, size_t length)
{
    (void)fwrite(text, 1, length, printer->out);
}

/* Hides `length` bytes. Of "Name: value" and "--name=value" the value alone is secret too. */
static void hide(struct printer *printer, const char *text, size_t length)
{
    const char *colon = memchr(text, ':', length);
    const char *equals = memchr(text, '=', length);
    const char *value = colon != NULL ? colon : equals;

    if (length == 0)
        return;
    secrets_add(printer->secrets, text, length);
    if (value != NULL) {
        value += 1 + strspn(value + 1, " ");
        if (value < text + length)
            secrets_add(printer->secrets, value, (size_t)(text + length - value));
    }
    (void)fputs(SECRET_SHOWN, printer->out);
}

/* Without "user:password@" and without what is behind ? or #. A password may have any byte in it,
 * so it ends at the last @ of the line; where that may as well be part of something else, only the
 * scheme is shown. */
static void print_url(struct printer *printer, const char *text, size_t length)
{
    const char *end = text + length;
    const size_t scheme = strspn(text, KEY_BYTES);
    const char *rest = strncmp(text + scheme, "://", 3) == 0 ? text + scheme + 3 : text;
    const char *at = memrchr(rest, '@', strcspn(rest, "\n"));
    const char *host = at != NULL ? at : rest;
    const char *mark = rest + strcspn(rest, "?#");
    const char *query = mark < end ? mark + 1 : end;

    show(printer, text, (size_t)(rest - text));
    if (host >= query) {
        hide(printer, rest, (size_t)(end - rest));
        return;
    }
    hide(printer, rest, (size_t)(host - rest));
    show(printer, host, (size_t)(query - host));
    hide(printer, query, (size_t)(end - query));
}

/* A line for a shell may begin with NAME=value in the place of a program. */
static void print_program(struct printer *printer, const char *text, size_t length)
{
    size_t shown = strspn(text, PATH_BYTES);

    if (shown < length)
        shown = text[shown] == ' ' ? shown + 1 : 0;
    show(printer, text, shown);
    hide(printer, text + shown, length - shown);
    printer->shown = SHOWN_NOT;
}

/* With = or a quote in it, a value has swallowed the next key. */
static bool is_plain(const char *text, size_t length)
{
    return strcspn(text, "=\"'") >= length && memmem(text, length, "://", 3) == NULL;
}

static void print_value(struct printer *printer, const char *text, size_t length)
{
    const enum shown shown = printer->is_lost ? SHOWN_NOT : printer->shown;

    if (shown == SHOWN_WHOLE && is_plain(text, length))
        show(printer, text, length);
    else if (shown == SHOWN_URL)
        print_url(printer, text, length);
    else if (shown == SHOWN_PROGRAM)
        print_program(printer, text, length);
    else
        hide(printer, text, length);
    printer->expected = printer->expected == EXPECTED_ITEM ? EXPECTED_COMMA : EXPECTED_KEY;
}

static void lose(struct printer *printer)
{
    printer->is_lost = true;
    printer->expected = EXPECTED_KEY;
}

/* A misspelt key is shown too, because it may be what the report is about. */
static void print_key(struct printer *printer, const char *text, size_t length)
{
    const bool has_value = is_followed_by(printer, '=');

    printer->shown = shown_of(text, length);
    if (!has_value && is_in(sections, text, length)) {
        show(printer, text, length);
        printer->expected = EXPECTED_NAME;
    } else if (printer->shown != SHOWN_NOT || is_in(secret_keys, text, length) ||
               (has_value && !printer->is_lost && strspn(text, KEY_BYTES) == length)) {
        show(printer, text, length);
        printer->expected = EXPECTED_EQUALS;
    } else {
        hide(printer, text, length);
        lose(printer);
    }
}

static bool expects_value(const struct printer *printer)
{
    return printer->expected == EXPECTED_VALUE || printer->expected == EXPECTED_ITEM;
}

/* A word or the inside of a string, behind which the printer stands. */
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

static void take_string(struct printer *printer)
{
    const char quote = *printer->at;
    const char *begin = printer->at + 1;
    const char *end = begin;

    while (*end != '\0' && *end != quote && *end != '\n')
        end += *end == '\\' && end[1] != '\0' && end[1] != '\n' ? 2 : 1;
    printer->at = *end == quote ? end + 1 : end;
    if (*end != quote)
        lose(printer);
    (void)fputc(quote, printer->out);
    print_text(printer, begin, (size_t)(end - begin));
    show(printer, end, (size_t)(printer->at - end));
}

/* The = of a URL belongs to it. */
static void take_word(struct printer *printer)
{
    const char *begin = printer->at;

    while (*printer->at != '\0' && blank_length(printer->at) == 0 &&
           strchr(expects_value(printer) ? "{},\"'" : "{}=,\"'", *printer->at) == NULL)
        printer->at++;
    print_text(printer, begin, (size_t)(printer->at - begin));
}

static void take_sign(struct printer *printer)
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
        lose(printer);
}

/* Its lines stay, because errors name lines by their numbers. True if there was one. */
static bool skip_comment(struct printer *printer)
{
    const char *end;

    if (strncmp(printer->at, "/*", 2) == 0) {
        end = strstr(printer->at + 2, "*/");
        end = end != NULL ? end + 2 : printer->at + strlen(printer->at);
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

void configuration_print(const char *text, json_t *secrets, FILE *out)
{
    struct printer printer = {.at = text, .out = out, .secrets = secrets};

    while (*printer.at != '\0') {
        if (skip_comment(&printer))
            continue;
        const size_t blank = blank_length(printer.at);

        if (blank > 0) {
            show(&printer, printer.at, blank);
            printer.is_lost = printer.is_lost && *printer.at != '\n';
            printer.at += blank;
        } else if (*printer.at == '"' || *printer.at == '\'') {
            take_string(&printer);
        } else if (strchr("{}=,", *printer.at) != NULL) {
            take_sign(&printer);
        } else {
            take_word(&printer);
        }
    }
}

/* Length of "NAME:12: " if `text` begins so, else 0. */
static size_t place_length(const char *text, const char *name)
{
    size_t length = strlen(name);
    size_t digits;

    if (strncmp(text, name, length) != 0 || text[length] != ':')
        return 0;
    digits = strspn(text + length + 1, DIGITS);
    length += 1 + digits;
    return digits > 0 && strncmp(text + length, ": ", 2) == 0 ? length + 2 : 0;
}

/* How many bytes at the beginning of an error may quote a secret. */
static size_t quoting_length(const char *error)
{
    static const char unknown[] = ": unknown key";
    const size_t key = strcspn(error, ":\n");
    const size_t line = strcspn(error, "\n");

    if (strncmp(error + key, unknown, sizeof(unknown) - 1) == 0)
        return key;
    /* In JSON the end of the string has to stay. */
    if (line >= 2 && strncmp(error + line - 2, "\",", 2) == 0)
        return line - 2;
    return line >= 1 && error[line - 1] == '"' ? line - 1 : line;
}

char *configuration_hide_errors(const char *text, const char *path)
{
    const char *slash = strrchr(path, '/');
    const char *name = slash != NULL ? slash + 1 : path;
    char *ret = NULL;
    size_t size = 0;
    FILE *out = open_memstream(&ret, &size);

    if (out == NULL)
        return NULL;
    while (*text != '\0') {
        size_t place = place_length(text, name);

        if (place == 0) /* the daemon may have read another file */
            place = place_length(text, ".conf");
        if (place == 0) {
            (void)fputc(*text++, out);
            continue;
        }
        (void)fprintf(out, "%.*s" SECRET_SHOWN, (int)place, text);
        text += place + quoting_length(text + place);
    }
    if (fclose(out) == 0)
        return ret;
    free(ret);
    return NULL;
}
