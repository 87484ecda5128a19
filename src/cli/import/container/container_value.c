// SPDX-License-Identifier: MIT
/*
 * Import does not look variables up: its own environment need not be the one in which the container
 * was started.
 */
#include "container/container_value.h"

#include "base/input.h"
#include "base/value.h"

#include "common/array.h"

#include <limits.h>
#include <string.h>

#define VALUE_BYTES_MAX 8192 /* so that the words fit on a line of keepalived.conf */
#define NESTING_MAX     8    /* defaults within defaults */
#define UNKNOWN         "${...}"

struct words {
    struct containers *all;
    const char *name;
    bool is_command; /* quotes, blanks and punctuation are part of the value */
    bool has_unknown;
    size_t length; /* includes the bytes that did not fit into `text` */
    char text[VALUE_BYTES_MAX];
};

struct placeholder {
    size_t length;       /* 0: the text is not a placeholder */
    const char *initial; /* its default; nullptr: none */
    size_t initial_length;
    bool is_statement; /* a template's condition or loop, which yields no text */
};

size_t container_list_mark_length(const char *at)
{
    static const char *const marks[] = {"#PYTHON2BASH:", "#JSON2BASH:"};

    for (size_t i = 0; i < ARRAY_SIZE(marks); i++)
        if (strncmp(at, marks[i], strlen(marks[i])) == 0)
            return strlen(marks[i]);
    return 0;
}

/* Returns the length up to and including the bracket that matches the one at `at`. */
static size_t bracketed_length(const char *at, char closing)
{
    size_t ret = 1;

    for (unsigned open = 1; open > 0 && at[ret] != '\0'; ret++)
        if (at[ret] == closing)
            open--;
        else if (at[ret] == at[0])
            open++;
    return ret;
}

/* Parses $NAME, $(COMMAND) or ${NAME}, which may have a default after :- or -. */
static struct placeholder parse_variable(const char *at)
{
    if (at[1] == '(')
        return (struct placeholder){.length = 1 + bracketed_length(at + 1, ')')};
    if (at[1] != '{')
        return (struct placeholder){.length = 1 + value_name_length(at + 1)};
    struct placeholder ret = {.length = 1 + bracketed_length(at + 1, '}')};
    const char *sign = at + 2 + value_name_length(at + 2);
    const char *last = at + ret.length - 1;

    sign += *sign == ':' ? 1 : 0;
    if ((*sign == '-' || *sign == '=') && *last == '}') {
        ret.initial = sign + 1;
        ret.initial_length = (size_t)(last - ret.initial);
    }
    return ret;
}

/* Parses {% ... %} or {{ ... }}, which may have a constant as its default. */
static struct placeholder parse_template(struct arena *arena, const char *at)
{
    static const char filter[] = "default";
    struct placeholder ret = {.length = bracketed_length(at, '}')};
    const char *word = at + 2 + strspn(at + 2, "- ");
    const char *initial = memmem(at, ret.length, filter, strlen(filter));

    ret.is_statement =
        at[1] == '%' ||
        value_is_in("if else end range with ", arena_text(arena, word, value_name_length(word)));
    if (initial == nullptr || ret.is_statement)
        return ret;
    initial += strlen(filter);
    const size_t gap = strspn(initial, "( ");
    if (gap > 0 && strspn(initial + gap, "\"'[0123456789") > 0) {
        ret.initial = initial + gap;
        ret.initial_length = strcspn(ret.initial, ")|}");
    }
    return ret;
}

static struct placeholder parse_placeholder(struct arena *arena, const char *at, bool is_first)
{
    if (at[0] == '$')
        return parse_variable(at);
    if (at[0] == '{' && (at[1] == '{' || at[1] == '%'))
        return parse_template(arena, at);
    if (at[0] == '`' && strchr(at + 1, '`') != nullptr)
        return (struct placeholder){.length = bracketed_length(at, '`')};
    if (at[0] == '*' && is_first) /* an alias in YAML that was read as text */
        return (struct placeholder){.length = strcspn(at, " \n")};
    return (struct placeholder){};
}

static void put(struct words *words, const char *text, size_t length)
{
    if (words->length + length <= sizeof(words->text))
        memcpy(words->text + words->length, text, length);
    words->length += length;
}

static bool is_between_words(const struct words *words)
{
    return words->length == 0 || words->length > sizeof(words->text) ||
           words->text[words->length - 1] == ' ';
}

static void end_word(struct words *words)
{
    if (!is_between_words(words))
        put(words, " ", 1);
}

/* Adds the plain text at `at`. Returns the number of bytes consumed. */
static size_t add_literal(struct words *words, const char *at)
{
    /* The dash of a list, or the u of a Python 2 string. */
    const bool is_marker =
        is_between_words(words) && (strncmp(at, "- ", 2) == 0 || strncmp(at, "u'", 2) == 0);

    if (words->is_command) {
        put(words, at, 1);
        return 1;
    }
    if (container_list_mark_length(at) > 0)
        return container_list_mark_length(at);
    if (*at == '#' || *at == '!') {
        note_add(words->all->notes, REVIEW_AT(words->all->place),
                 "%.64s: the text after %c is skipped as a comment.", words->name, *at);
        return strcspn(at, "\n");
    }
    if (is_marker || strchr("\"'[],;{}\\ \n", *at) != nullptr)
        end_word(words);
    else
        put(words, at, 1);
    return 1;
}

static void add_text(struct words *words, const char *text, unsigned depth);

static void add_placeholder(struct words *words, const char *at, const struct placeholder *found,
                            unsigned depth)
{
    struct containers *all = words->all;
    const bool has_default = found->initial != nullptr && depth < NESTING_MAX;

    all->has_unresolved = true;
    note_add(all->notes, REVIEW_AT(all->place), "%.64s: %.*s is not resolved. %s.", words->name,
             (int)value_clamp((int64_t)found->length, 0, 100), at,
             has_default ? "The result uses its default" : "Put the value in its place");
    if (has_default) {
        add_text(words, arena_text(all->notes->arena, found->initial, found->initial_length),
                 depth + 1);
        return;
    }
    words->has_unknown = true;
    /* Keep the address even if its prefix length is an unresolved variable. */
    if (!is_between_words(words) && words->text[words->length - 1] == '/')
        words->text[words->length - 1] = ' ';
    else if (found->is_statement)
        end_word(words);
    else
        put(words, UNKNOWN, strlen(UNKNOWN));
}

static void add_text(struct words *words, const char *text, unsigned depth)
{
    for (const char *at = text; *at != '\0' && words->length <= sizeof(words->text);) {
        if (words->all->is_compose && strncmp(at, "$$", 2) == 0) {
            put(words, "$", 1);
            at += 2;
            continue;
        }
        const struct placeholder found =
            parse_placeholder(words->all->notes->arena, at, at == text);

        if (found.length > 0)
            add_placeholder(words, at, &found, depth);
        at += found.length > 0 ? found.length : add_literal(words, at);
    }
}

/* Removes the backslashes that protect a character between double quotes. */
static const char *unescape(struct arena *arena, const char *text)
{
    char *ret = arena_alloc(arena, strlen(text) + 1);

    for (char *end = ret; ret != nullptr && *text != '\0'; *end++ = *text++)
        if (text[0] == '\\' && (text[1] == '"' || text[1] == '\\'))
            text++;
    return ret != nullptr ? ret : "";
}

static void add_command(struct words *words, const char *value)
{
    struct arena *arena = words->all->notes->arena;
    const char *inner = value;
    const size_t length = image_trim(&inner);
    const char *text = arena_text(arena, inner, length);
    const char quote = (char)(inner > value ? inner[-1] : ' ');

    /* A shell expands nothing between single quotes. Compose does, and a template anywhere. */
    if (quote == '\'' && !words->all->is_compose && strstr(text, "{{") == nullptr)
        put(words, text, strlen(text));
    else
        add_text(words, quote == '"' ? unescape(arena, text) : text, 0);
}

const char *container_value(struct containers *all, const struct container_variable *variable,
                            enum image_role role)
{
    struct arena *arena = all->notes->arena;
    struct words words = {.all = all, .name = variable->name, .is_command = image_is_command(role)};
    const bool is_list = role == IMAGE_PEERS || role == IMAGE_ADDRESSES || role == IMAGE_TRACK;

    if (variable->value == nullptr) {
        all->has_unresolved = true;
        note_add(
            all->notes, REVIEW_AT(all->place),
            "%.64s is not converted, because it has no value in this file. In YAML, a value that "
            "begins with # needs quotes.",
            variable->name);
        return "";
    }
    if (words.is_command)
        add_command(&words, source_clean(arena, variable->value));
    else
        add_text(&words, source_clean(arena, variable->value), 0);
    end_word(&words);
    if (words.length > sizeof(words.text)) {
        note_refuse(all->notes, &all->place, "%.64s is longer than 8 KiB", words.name);
        return "";
    }
    const char *ret = words.length > 0 ? arena_text(arena, words.text, words.length - 1) : "";
    /* The arguments of a command may be any text. */
    const char *misprint = source_find_misprint(arena, ret, words.is_command ? 1 : UINT_MAX);

    if (misprint != nullptr)
        note_refuse(all->notes, &all->place, "%.64s: %s", words.name, misprint);
    /* The known entries of a list are still useful, unlike half of any other value. */
    return !words.has_unknown || is_list ? ret : "";
}
