// SPDX-License-Identifier: MIT
/*
 * Finds assignments in text of an unknown language: a shell script, an env file, a unit, a Nomad
 * job or a template. It relies only on what those have in common.
 */
#include "container/container_text.h"

#include "base/value.h"
#include "container/container_value.h"

#include "common/array.h"

#include <ctype.h>
#include <string.h>

/* --- comments --- */

/* Returns the length of the comment at `at`, or 0. `previous` is the character before it. */
static size_t comment_length(const char *at, char previous, bool is_first_word)
{
    static const char *const blocks[][2] = {{"{#", "#}"}, {"{{/*", "}}"}, {"{{- /*", "}}"},
                                            {"`#", "`"},  {"/* ", "*/"},  {"/*\n", "*/"}};

    if (previous != ' ' && previous != '\n')
        return 0;
    for (size_t i = 0; i < ARRAY_SIZE(blocks); i++) {
        if (strncmp(at, blocks[i][0], strlen(blocks[i][0])) != 0 || (*at == '/' && !is_first_word))
            continue;
        const char *end = strstr(at + 1, blocks[i][1]);

        return end != nullptr ? (size_t)(end - at) + strlen(blocks[i][1]) : strlen(at);
    }
    if ((*at == '#' && container_list_mark_length(at) == 0) || strncmp(at, "//", 2) == 0 ||
        (*at == ';' && is_first_word))
        return strcspn(at, "\n");
    return 0;
}

/* Returns the length of the string at `at` if it ends on the same line, and otherwise 1. */
static size_t token_length(const char *at)
{
    if (*at != '"' && *at != '\'')
        return 1;
    const size_t length = 1 + strcspn(at + 1, *at == '"' ? "\"\n" : "'\n");

    return at[length] == *at ? length + 1 : 1;
}

const char *container_strip_comments(struct arena *arena, const char *text)
{
    char *ret = arena_alloc(arena, strlen(text) + 1);
    bool is_first_word = true;

    if (ret == nullptr)
        return "";
    for (size_t at = 0, length; text[at] != '\0'; at += length) {
        length = comment_length(text + at, at > 0 ? text[at - 1] : '\n', is_first_word);
        if (length > 0) {
            memset(ret + at, ' ', length);
        } else {
            length = token_length(text + at);
            memcpy(ret + at, text + at, length);
            is_first_word = text[at] == '\n' || (is_first_word && text[at] == ' ');
        }
    }
    return ret;
}

/* --- values --- */

/* Returns true if `word` precedes `at`, apart from blanks, quotes and =. */
static bool follows(const char *text, const char *at, const char *word)
{
    const size_t length = strlen(word);

    while (at > text && strchr("\"' =\\", at[-1]) != nullptr)
        at--;
    return (size_t)(at - text) >= length && memcmp(at - length, word, length) == 0;
}

/* Skips one character, or the whole string, list or placeholder that it opens. Returns nullptr if
 * the closing mark is missing. */
static const char *skip_token(const char *at)
{
    static const char *const pairs[][2] = {{"\"", "\""}, {"'", "'"},   {"`", "`"},
                                           {"[", "]"},   {"${", "}"},  {"$(", ")"},
                                           {"{{", "}}"}, {"{%", "%}"}, {"\\\"", "\\\""}};

    for (size_t i = 0; i < ARRAY_SIZE(pairs); i++) {
        if (strncmp(at, pairs[i][0], strlen(pairs[i][0])) != 0)
            continue;
        const char *end = strstr(at + 1, pairs[i][1]);

        while (end != nullptr && *at == '"' && end[-1] == '\\')
            end = strchr(end + 1, '"');
        return end != nullptr ? end + strlen(pairs[i][1]) : nullptr;
    }
    return at + (at[0] == '\\' && at[1] != '\0' ? 2 : 1);
}

static bool begins_with_address(const char *at)
{
    struct conf_address unused;

    return value_parse_ip(at, strspn(at, "0123456789abcdefABCDEF.:"), &unused);
}

/* Returns true if the next statement, assignment or entry of a table may begin at `at`. */
static bool is_boundary(const char *at, bool is_after_string)
{
    if (*at == '\n' || *at == ';' || (is_after_string && (*at == ' ' || *at == ',')))
        return true;
    return *at == ' ' && isupper((unsigned char)at[1]) != 0 &&
           at[1 + value_name_length(at + 1)] == '=';
}

/* Returns the end of the value. A list of addresses is read whole, whatever separates them. */
static const char *skip_value(const char *value, bool is_argument)
{
    const char *at = value;

    while (*at != '\0' && !(is_argument && (*at == ' ' || *at == '\n'))) {
        if (is_boundary(at, at > value && (at[-1] == '"' || at[-1] == '\''))) {
            const char *word = at + strspn(at, " ,;\n");

            if (!begins_with_address(word + strspn(word, "\"'")))
                break;
            at = word;
        }
        const char *next = skip_token(at);
        if (next == nullptr)
            return at + strcspn(at, "\n");
        at = next;
    }
    return at;
}

/* Skips the lines after `at` that continue a value in a YAML template: those that are indented by
 * more than `column`, and in a list its items and the template's loops. */
static const char *skip_continuation(const char *at, size_t column, bool is_list)
{
    const char *ret = at;

    at += strspn(at, " ,");
    while (*at == '\n') {
        const size_t indent = strspn(at + 1, " ");
        const char *word = at + 1 + indent;
        const bool is_entry =
            (indent == column && word[0] == '-' && word[1] == ' ') || *word == '{';

        at = word + strcspn(word, "\n");
        if (at == word)
            continue;
        if (indent <= column && !(is_list && is_entry))
            break;
        ret = at;
    }
    return ret;
}

/* The text around the name of a variable. */
struct assignment {
    const char *text; /* from the name, or a quote before it, up to the next variable */
    const char *rest; /* what follows the name */
    size_t column;
    bool is_argument; /* the name follows -e or --env */
    bool is_command;  /* the value is a command, in which ; and quotes end nothing */
    bool is_item;     /* the name follows the dash of a list */
};

/* Returns the value, or nullptr if the variable has none. */
static const char *read_value(struct arena *arena, const struct assignment *found)
{
    const bool has_quote = found->text[0] == '"' || found->text[0] == '\'';
    const bool is_name_quoted = has_quote && found->rest[0] == found->text[0];
    const char *sign = found->rest + (is_name_quoted ? 1 : 0);

    sign += found->is_argument ? 0 : strspn(sign, " ");
    if (found->is_argument && *sign != '=')
        return nullptr;
    const char *value = sign + strspn(sign, found->is_argument ? "=" : "=: ");
    if (*sign == ':' && *value != '\0' && strchr("|>&", *value) != nullptr)
        value += strcspn(value, " \n"); /* skip YAML's block indicator or anchor */
    const char *end =
        skip_value(has_quote && !is_name_quoted ? found->text : value, found->is_argument);

    if (found->is_command && !found->is_argument && !has_quote && strchr("\"'", *value) == nullptr)
        end = value + strcspn(value, "\n");
    if (*sign == ':')
        end = skip_continuation(end, found->column, end == value);
    else if (found->is_item)
        end = skip_continuation(end, found->column - 1, false);
    if (end <= value)
        return *sign == '=' ? "" : nullptr;
    const char *ret = arena_text(arena, value, (size_t)(end - value));
    /* In "NAME=VALUE", the opening quote belongs to the value too. */
    return found->is_command && has_quote && !is_name_quoted && end[-1] == found->text[0]
               ? arena_format(arena, "%c%s", found->text[0], ret)
               : ret;
}

/* --- variables --- */

/* Returns the next name of a variable from `at` on, or the end of the text. Skips references such
 * as $NAME. */
static const char *find_name(const char *text, const char *at)
{
    const char *name;

    while ((name = strstr(at, IMAGE_PREFIX)) != nullptr) {
        at = name + value_name_length(name);
        while (name > text && value_name_length((char[]){name[-1], '\0'}) > 0)
            name--;
        const bool is_use = (name > text && (name[-1] == '$' || name[-1] == '.')) ||
                            follows(text, name, "${") || follows(text, name, "{{");

        if (!is_use || *at == '=' || strncmp(at, ":=", 2) == 0)
            return strstr(name, IMAGE_PREFIX);
    }
    return at + strlen(at);
}

static void add_variable(struct containers *all, const char *name, const char *value)
{
    const bool is_repeated = container_has(&all->group, name);
    const bool is_known = is_repeated || (all->last != nullptr && !all->last->is_complete &&
                                          container_has(all->last, name));

    /* A script may set a variable first, and then pass it on with -e NAME or -e NAME=$NAME. */
    if (is_known && (value == nullptr || strstr(value, name) != nullptr))
        return;
    /* One env file with an outdated line looks like the files of two hosts. */
    if (is_repeated && strstr(name, CONTAINER_ADDRESS_PREFIX) == name)
        note_add(all->notes, REVIEW_AT(all->place),
                 "%.64s is set more than once, so each value counts as a container. If this is "
                 "one container, keep only the last value and import again.",
                 name);
    if (is_repeated)
        container_end_group(all);
    container_set(all, name, value);
}

static void note_env_files(struct containers *all, const char *text)
{
    static const char *const words[] = {"--env-file", "env_file", "EnvironmentFile"};

    for (size_t i = 0; i < ARRAY_SIZE(words); i++) {
        for (const char *at = text; (at = strstr(at, words[i])) != nullptr;) {
            at += strlen(words[i]);
            at += strspn(at, "=: \n-[\"'\\");
            const size_t length = strcspn(at, " \n,]\"'");

            container_note_unread(all, words[i], arena_text(all->notes->arena, at, length));
            at += length;
        }
    }
}

void container_read_text(struct containers *all, const char *text)
{
    struct arena *arena = all->notes->arena;
    const char *code = container_strip_comments(arena, text);
    const char *line = code;
    const char *previous = code;

    note_env_files(all, code);
    for (const char *name = find_name(code, code), *next; *name != '\0'; name = next) {
        const size_t length = value_name_length(name);
        const char *begin = name > code && strchr("\"'", name[-1]) != nullptr ? name - 1 : name;
        const char *newline = memrchr(previous, '\n', (size_t)(name - previous));

        next = find_name(code, name + length);
        line = newline != nullptr ? newline + 1 : line;
        const enum image_role role = image_find(name, length)->role;
        struct assignment found = {
            .text = arena_text(arena, begin, (size_t)(next - begin)),
            .column = (size_t)(begin - line),
            .is_argument = follows(code, name, "-e") ||
                           (follows(code, name, "env") && !follows(code, name, "setenv")),
            .is_command = image_is_command(role),
            .is_item = follows(code, name, "-")};

        if (arena->is_full || all->variable_count > CONTAINER_VARIABLES_MAX)
            break;
        found.rest = found.text + (name - begin) + length;
        add_variable(all, arena_text(arena, name, length), read_value(arena, &found));
        if (strstr(found.text, "docker run") != nullptr ||
            strstr(found.text, "podman run") != nullptr)
            container_end_group(all);
        previous = name;
    }
    container_end_group(all);
}
