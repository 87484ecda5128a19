// SPDX-License-Identifier: MIT
/*
 * The tokenizer: words, strings and the characters { } = and comma. An unexpected character is
 * reported with advice on what to write instead.
 */
#include "parse/scan.h"

#include "model/fail.h"

#include "common/array.h"
#include "conf/character.h"
#include "text/secret.h"
#include "text/utf8.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

static size_t blank_length(const struct conf_scanner *scanner)
{
    uint32_t code;
    const size_t length = utf8_decode(scanner->at, &code);
    return length > 0 && conf_is_blank(code) ? length : 0;
}

/* Avoids strncmp(), as this runs for every character of a file. */
static bool is_pair(const char *at, const char pair[static 2])
{
    return at[0] == pair[0] && at[1] == pair[1];
}

static int skip_comment(struct conf_scanner *scanner)
{
    const struct conf_place begin = scanner->place;
    for (scanner->at += 2; scanner->at < scanner->end; scanner->at++) {
        if (is_pair(scanner->at, "*/")) {
            scanner->at += 2;
            return 0;
        }
        scanner->place.line += *scanner->at == '\n' ? 1 : 0;
    }
    return conf_fail(&begin, "unterminated comment; close it with */");
}

static int skip_blanks(struct conf_scanner *scanner)
{
    while (scanner->at < scanner->end) {
        const size_t length = blank_length(scanner);
        scanner->place.line += *scanner->at == '\n' ? 1 : 0;
        scanner->at += length;
        if (length > 0)
            continue;
        if (is_pair(scanner->at, "/*")) {
            if (skip_comment(scanner) < 0)
                return -1;
        } else if (*scanner->at == '#' || is_pair(scanner->at, "//")) {
            while (scanner->at < scanner->end && *scanner->at != '\n')
                scanner->at++;
        } else {
            break;
        }
    }
    return 0;
}

static int fail_string(const struct conf_scanner *scanner, char quote)
{
    static const char *const typographic[] = {"\u201c", "\u201d", "\u2018", "\u2019"};
    const char *line = scanner->at;
    while (line[-1] != quote)
        line--;
    for (size_t i = 0; i < ARRAY_SIZE(typographic); i++) {
        const char *found = strstr(line, typographic[i]);
        if (found != nullptr && found < scanner->at)
            return conf_fail(&scanner->place,
                             "a string opened with %c cannot be closed with %s; replace it with %c",
                             quote, typographic[i], quote);
    }
    return conf_fail(&scanner->place, "unterminated string; add the closing %c on the same line",
                     quote);
}

/* Reports a character that is not allowed outside quotes, with what to write instead. */
static int fail_character(const struct conf_scanner *scanner)
{
    static const struct {
        const char *characters;
        const char *advice;
    } known[] = {
        {";", "remove it; commas separate the values of a list, and # starts a comment"},
        {"[]()", "write a list as {\"a\", \"b\"} and a section as node \"a\" { }"},
        {"$", "a value that contains ${NAME} needs double quotes"},
        {"+", "quote a value that contains +; += is not supported, so put all values of a list in "
              "one { }"},
        {"\u201c\u201d\u201e\u00ab\u00bb\u2018\u2019\u201a`\u00b4", "replace it with \""},
        {"\u2010\u2011\u2012\u2013\u2014\u2212", "replace it with -"},
    };
    uint32_t code;
    char character[5] = "";
    const size_t length = utf8_decode(scanner->at, &code);
    if (length == 0 || code < 0x20 || code == 0x7f)
        return conf_fail(&scanner->place, "unexpected byte 0x%02x; %s",
                         (unsigned)(unsigned char)*scanner->at,
                         length == 0 ? "save the file as UTF-8" : "is this a text file?");
    memcpy(character, scanner->at, length);
    if (conf_is_invisible(code))
        return conf_fail(&scanner->place, "invisible character %s; delete it", character);
    for (size_t i = 0; i < ARRAY_SIZE(known); i++)
        if (strstr(known[i].characters, character) != nullptr)
            return conf_fail(&scanner->place, "unexpected %s: %s", character, known[i].advice);
    return conf_fail(&scanner->place, "unexpected %s; quote a value that contains this character",
                     character);
}

/* A string must end on the same line. Only the quote and the backslash can be escaped. */
static int scan_string(struct conf_scanner *scanner, struct conf_token *ret)
{
    const char quote = *scanner->at++;
    while (scanner->at < scanner->end && *scanner->at != quote) {
        if (*scanner->at == '\n')
            return fail_string(scanner, quote);
        if (*scanner->at == '\0')
            return fail_character(scanner);
        if (*scanner->at == '\\' && scanner->at[1] != '\\' && scanner->at[1] != quote)
            return conf_fail(
                &scanner->place,
                "invalid escape: \\ may only precede %c or \\; write \\\\ for one backslash",
                quote);
        scanner->at += *scanner->at == '\\' ? 2 : 1;
    }
    if (scanner->at >= scanner->end)
        return fail_string(scanner, quote);
    scanner->string_end = ++scanner->at;
    ret->kind = CONF_TOKEN_STRING;
    ret->length = (size_t)(scanner->at - ret->begin);
    return 0;
}

/* Returns true for the characters of unquoted keys, numbers, durations, addresses, names and
 * paths. */
static bool is_word_byte(char byte)
{
    return isalnum((unsigned char)byte) != 0 || (byte != '\0' && strchr("_.:/-", byte) != nullptr);
}

/* Directly after a word, a block comment must end on the same line. Otherwise the text is taken as
 * a path with a star in it. */
static bool begins_short_comment(const char *at)
{
    if (!is_pair(at, "/*"))
        return false;
    const char *end = strstr(at + 2, "*/");
    const char *line_end = strchr(at, '\n');
    return end != nullptr && (line_end == nullptr || end < line_end);
}

/* A // inside a word starts no comment, as it may be part of a URL or path. */
static void scan_word(struct conf_scanner *scanner, struct conf_token *ret)
{
    while (is_word_byte(*scanner->at) && !begins_short_comment(scanner->at))
        scanner->at++;
    ret->kind = CONF_TOKEN_WORD;
    ret->length = (size_t)(scanner->at - ret->begin);
}

int conf_scan(struct conf_scanner *scanner, struct conf_token *ret)
{
    if (skip_blanks(scanner) < 0)
        return -1;
    *ret = (struct conf_token){.kind = CONF_TOKEN_END,
                               .line = scanner->place.line,
                               .begin = scanner->at,
                               .is_attached = scanner->at == scanner->string_end};
    if (scanner->at == scanner->end)
        return 0;
    if (*scanner->at == '"' || *scanner->at == '\'')
        return scan_string(scanner, ret);
    /* Refuse an unquoted base64 key here: a + would split it into pieces that error messages would
     * not recognize as secret. */
    if (secret_starts_with_key(scanner->at))
        return conf_fail(&scanner->place,
                         "unexpected key; a public_key needs quotes, and the cluster key belongs "
                         "in the file that key_file names");
    if (is_word_byte(*scanner->at)) {
        scan_word(scanner, ret);
        return 0;
    }
    if (*scanner->at == '\0' || strchr("{}=,", *scanner->at) == nullptr)
        return fail_character(scanner);
    ret->kind = (enum conf_token_kind) * scanner->at++;
    ret->length = 1;
    return 0;
}

/* Truncates on overflow; conf_token_text() then refuses the value as too long. */
static void string_append(struct conf_string *string, const char *text, size_t length)
{
    const size_t room = CONF_STRING_MAX - string->length;
    memcpy(string->text + string->length, text, length < room ? length : room);
    string->length += length < room ? length : room;
}

/* Expands ${NAME} or ${NAME:-DEFAULT}. Returns the text after it, or nullptr after conf_fail(). */
static const char *expand(const struct conf_place *place, const char *at, const char *end,
                          struct conf_string *ret)
{
    char name[CONF_VARIABLE_MAX + 1] = "";
    const char *begin = at + 2;
    size_t length = 0;
    while (isalnum((unsigned char)begin[length]) != 0 || begin[length] == '_')
        length++;
    const char *rest = begin + length;
    const char *word = is_pair(rest, ":-") ? rest + 2 : nullptr;
    const char *close = word != nullptr ? word + strcspn(word, "}\\") : rest;
    if (length == 0 || length >= sizeof(name) || close >= end || *close != '}') {
        (void)conf_fail(place, "invalid variable reference; expected ${NAME} or ${NAME:-DEFAULT}, "
                               "with letters, digits and _ in NAME");
        return nullptr;
    }
    memcpy(name, begin, length);
    const char *value = getenv(name);
    if (value == nullptr && word == nullptr) {
        (void)conf_fail(place,
                        "${%.64s} is not set in the environment; set it, or write "
                        "${%.64s:-DEFAULT}",
                        name, name);
        return nullptr;
    }
    string_append(ret, value != nullptr ? value : word,
                  value != nullptr ? strlen(value) : (size_t)(close - word));
    return close + 1;
}

int conf_token_text(const struct conf_place *place, const struct conf_token *token,
                    struct conf_string *ret)
{
    const bool is_string = token->kind == CONF_TOKEN_STRING;
    const char *at = token->begin + (is_string ? 1 : 0);
    const char *end = token->begin + token->length - (is_string ? 1 : 0);
    ret->length = 0;
    while (at != nullptr && at < end && ret->length < CONF_STRING_MAX) {
        if (is_string && token->begin[0] == '"' && is_pair(at, "${")) {
            at = expand(place, at, end, ret);
        } else {
            at += is_string && *at == '\\' ? 1 : 0;
            string_append(ret, at++, 1);
        }
    }
    ret->text[ret->length] = '\0';
    if (at == nullptr)
        return -1;
    if (ret->length < CONF_STRING_MAX)
        return 0;
    return conf_fail(place, "the value is too long; the limit is %d bytes", CONF_STRING_MAX - 1);
}
