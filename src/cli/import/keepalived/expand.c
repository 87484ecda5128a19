// SPDX-License-Identifier: MIT
#include "keepalived/expand.h"

#include "base/value.h"

#include <ctype.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>

#define SEQUENCE_NAMES_MAX 8

struct sequence {
    const char *names[SEQUENCE_NAMES_MAX];
    unsigned name_count;
    const char *rest;   /* the remainder of the line */
    const char *values; /* the remaining values of ~LST; nullptr for ~SEQ */
    bool is_hexadecimal;
    long next;
    long step;
    long last;
};

#define REPLACED_MAX 1000 /* substitutions per line, since a definition may be recursive */

/* $NAME, ${NAME} or ${NAME PARAMETERS} in a line. */
struct reference {
    const char *name;
    size_t name_length;
    const char *parameters;
    size_t parameters_length;
    size_t length; /* length of the whole reference, including $ */
};

static size_t name_length(const char *text)
{
    return isdigit((unsigned char)text[0]) != 0 ? 0 : value_name_length(text);
}

static const struct definition *find_definition(const struct definitions *definitions,
                                                const char *name, size_t length)
{
    for (unsigned i = 0; i < definitions->count; i++) {
        const struct definition *one = &definitions->all[i];
        if (strlen(one->name) == length && memcmp(one->name, name, length) == 0)
            return one;
    }
    return nullptr;
}

static void set_definition(struct definitions *definitions, const char *name, const char *value)
{
    const struct definition *known = find_definition(definitions, name, strlen(name));

    if (known != nullptr)
        definitions->all[known - definitions->all].value = value;
    else if (definitions->count < DEFINITIONS_MAX)
        definitions->all[definitions->count++] = (struct definition){name, value};
    else
        definitions->is_full = true;
}

/* Stores the definition and returns true if `line` has the form $NAME=VALUE. */
static bool parse_definition(struct definitions *definitions, struct arena *arena, const char *line)
{
    const size_t length = line[0] == '$' ? name_length(line + 1) : 0;
    const char *value = line + 1 + length;

    if (length == 0)
        return false;
    value += strspn(value, " \t");
    if (*value != '=')
        return false;
    value += 1 + strspn(value + 1, " \t");
    set_definition(definitions, arena_text(arena, line + 1, length),
                   arena_text(arena, value, strlen(value)));
    return true;
}

/* Parses the reference that begins with the $ at `at`. Returns false if there is none. */
static bool reference_at(const char *at, struct reference *ret)
{
    const bool has_braces = at[1] == '{';

    ret->name = at + (has_braces ? 2 : 1);
    ret->name_length = name_length(ret->name);
    const char *end = ret->name + ret->name_length;
    ret->parameters = end + (has_braces ? strspn(end, " \t") : 0);
    ret->parameters_length = has_braces ? strspn(ret->parameters, VALUE_ALPHANUMERICS "_ ") : 0;
    end = ret->parameters + ret->parameters_length;
    ret->length = (size_t)(end - at) + (has_braces ? 1 : 0);
    return ret->name_length > 0 && (!has_braces || *end == '}');
}

/* Returns the value of a reference, or nullptr if it is undefined. ${_ENV NAME} becomes ${NAME}. */
static const char *value_of(const struct definitions *definitions, struct arena *arena,
                            const struct reference *reference)
{
    const struct definition *known =
        find_definition(definitions, reference->name, reference->name_length);

    if (reference->name_length == 4 && memcmp(reference->name, "_ENV", 4) == 0)
        return arena_format(arena, "${%.*s}", (int)reference->parameters_length,
                            reference->parameters);
    return known != nullptr ? known->value : nullptr;
}

/* Replaces `length` bytes at `at` with `value`. Returns false if the line would be too long. */
static bool replace(char *line, size_t at, size_t length, const char *value)
{
    const size_t rest = strlen(line + at + length) + 1;
    const size_t added = strlen(value);

    if (at + added + rest > LINE_BYTES_MAX)
        return false;
    memmove(line + at + added, line + at + length, rest);
    memcpy(line + at, value, added);
    return true;
}

/* Substitutes definitions repeatedly, up to the first newline; the caller reads any further lines
 * one by one. Returns `line` itself if nothing was substituted, and nullptr past a limit. */
static const char *replace_definitions(const struct definitions *definitions, struct arena *arena,
                                       const char *line)
{
    char text[LINE_BYTES_MAX];
    const size_t length = strlen(line);
    unsigned replaced = 0;

    if (strchr(line, '$') == nullptr || length >= sizeof(text))
        return line;
    memcpy(text, line, length + 1);
    for (size_t at = strcspn(text, "$\n"); text[at] == '$'; at += strcspn(text + at, "$\n")) {
        struct reference reference;
        const char *value = reference_at(text + at, &reference)
                                ? value_of(definitions, arena, &reference)
                                : nullptr;
        if (value == nullptr) {
            at++;
            continue;
        }
        if (replaced++ == REPLACED_MAX || !replace(text, at, reference.length, value))
            return nullptr;
        /* ${_ENV NAME} was replaced by ${NAME}, an environment variable; do not expand it again. */
        at += reference.parameters_length > 0 ? strlen(value) : 0;
    }
    return replaced > 0 ? arena_text(arena, text, strlen(text)) : line;
}

#define NUMBERS_MAX 3
#define NUMBER_MAX  1000000000L /* so that the sum of two fits in a 32-bit long */

static const char *skip_blanks(const char *at)
{
    return at + strspn(at, " \t");
}

/* Reads one word, up to a blank, comma or bracket. */
static const char *parse_word(struct arena *arena, const char **at)
{
    const char *begin = skip_blanks(*at);
    const size_t length = strcspn(begin, " \t,{})");

    *at = skip_blanks(begin + length);
    return arena_text(arena, begin, length);
}

/* Reads one name, or several in braces. */
static bool parse_names(struct sequence *ret, struct arena *arena, const char **at)
{
    const bool has_braces = *skip_blanks(*at) == '{';

    *at = skip_blanks(*at) + (has_braces ? 1 : 0);
    do {
        *at += ret->name_count > 0 ? 1 : 0;
        ret->names[ret->name_count++] = parse_word(arena, at);
    } while (has_braces && **at == ',' && ret->name_count < SEQUENCE_NAMES_MAX);
    if (has_braces && **at != '}')
        return false;
    *at = skip_blanks(*at + (has_braces ? 1 : 0));
    return *(*at)++ == ',';
}

/* Reads "LAST", "FIRST, LAST" or "FIRST, STEP, LAST". */
static bool parse_numbers(struct sequence *ret, const char *at)
{
    long numbers[NUMBERS_MAX] = {};
    unsigned count = 0;
    char *end = nullptr;

    for (;; at = skip_blanks(end) + 1) {
        numbers[count] = strtol(at, &end, 0);
        if (numbers[count] > NUMBER_MAX || numbers[count] < -NUMBER_MAX)
            return false;
        count++;
        if (end == at || *skip_blanks(end) != ',')
            break;
        if (count == NUMBERS_MAX)
            return false;
    }
    ret->last = numbers[count - 1];
    ret->next = count > 1 ? numbers[0] : ret->last < 0 ? -1 : 1;
    ret->step = count == NUMBERS_MAX ? numbers[1] : ret->next <= ret->last ? 1 : -1;
    return end != at && *skip_blanks(end) == ')' && ret->step != 0;
}

/* Parses the ~SEQ(...) or ~LST(...) that begins `line`. Returns false if it is malformed. */
static bool sequence_begin(struct sequence *ret, const struct definitions *definitions,
                           struct arena *arena, const char *line)
{
    const bool is_list = strncmp(line, "~LST", 4) == 0;
    const char *end = strchr(line, ')');
    const char *at = line + 4;

    *ret = (struct sequence){};
    if ((!is_list && strncmp(line, "~SEQ", 4) != 0) || end == nullptr)
        return false;
    ret->is_hexadecimal = !is_list && *at == 'x';
    at = skip_blanks(at + (ret->is_hexadecimal ? 1 : 0));
    if (*at++ != '(' || !parse_names(ret, arena, &at) || at > end)
        return false;
    at = replace_definitions(definitions, arena, arena_text(arena, at, (size_t)(end - at) + 1));
    ret->rest = skip_blanks(end + 1);
    ret->values = is_list ? at : nullptr;
    return at != nullptr && (is_list || parse_numbers(ret, at));
}

static bool next_number(struct sequence *sequence, struct definitions *definitions,
                        struct arena *arena)
{
    const long now = sequence->next;

    if (sequence->step > 0 ? now > sequence->last : now < sequence->last)
        return false;
    set_definition(definitions, sequence->names[0],
                   sequence->is_hexadecimal ? arena_format(arena, "%lx", (unsigned long)now)
                                            : arena_format(arena, "%ld", now));
    sequence->next += sequence->step;
    return true;
}

/* Assigns the next VALUE or {VALUE, VALUE} to the names. Missing values are empty. */
static bool next_values(struct sequence *sequence, struct definitions *definitions,
                        struct arena *arena)
{
    const char *at = skip_blanks(sequence->values);
    const bool has_braces = *at == '{';

    if (*at == ')' || *at == '\0')
        return false;
    if (!has_braces) {
        set_definition(definitions, sequence->names[0], parse_word(arena, &at));
    } else {
        for (unsigned i = 0; i < sequence->name_count; i++) {
            const bool is_there = *at == '{' || *at == ',';
            at += is_there ? 1 : 0;
            set_definition(definitions, sequence->names[i], is_there ? parse_word(arena, &at) : "");
        }
        at += strcspn(at, "}");
        at = skip_blanks(at + (*at == '}' ? 1 : 0));
    }
    sequence->values = *at == ',' ? at + 1 : "";
    return true;
}

/* Defines the variables for the next iteration. Returns false after the last one. */
static bool sequence_next(struct sequence *sequence, struct definitions *definitions,
                          struct arena *arena)
{
    return sequence->values != nullptr ? next_values(sequence, definitions, arena)
                                       : next_number(sequence, definitions, arena);
}

#define LINES_MAX       20000 /* lines produced by expansion */
#define DEPTH_MAX       24    /* nesting of definitions and includes */
#define QUOTE_LINES_MAX 50    /* lines in one quoted string */

/* A text that is read line by line. */
struct text {
    const char *file;
    const char *at;
    int line;
};

/* A line, joined with its continuation lines. */
struct logical_line {
    struct place place;
    char text[LINE_BYTES_MAX];
    size_t length;
    bool has_open_quote;
    bool is_truncated;
};

static void read_line(struct expand *expand, const struct place *place, const char *line);

static bool is_refused(const struct expand *expand)
{
    return note_find_refusal(expand->notes) != nullptr;
}

void expand_init(struct expand *expand, struct notes *notes, const char *id)
{
    *expand = (struct expand){.notes = notes, .id = id};
    tree_init(&expand->tree, notes->arena);
    set_definition(&expand->definitions, "_INSTANCE", id);
    set_definition(&expand->definitions, "_HASH", "#");
    set_definition(&expand->definitions, "_BANG", "!");
    set_definition(&expand->definitions, "_RANDOM", "0");
}

/* Returns the length of `line` without its comment and trailing blanks. */
static size_t content_length(const char *line, size_t length, bool *is_quoted)
{
    size_t end = 0;

    for (size_t i = 0; i < length; i++) {
        if (line[i] == '"')
            *is_quoted = !*is_quoted;
        else if (line[i] == '\\' && i + 1 < length)
            i++;
        else if (!*is_quoted && (line[i] == '!' || line[i] == '#'))
            break;
        if (strchr(" \t", line[i]) == nullptr)
            end = i + 1;
    }
    return end;
}

/* Appends the next line of the text without its comment, truncating it if necessary. */
static void append_line(struct text *text, struct logical_line *ret)
{
    const size_t length = strcspn(text->at, "\n");
    const char *begin = text->at + strspn(text->at, " \t");
    const size_t indent = (size_t)(begin - text->at);
    size_t content =
        length > indent ? content_length(begin, length - indent, &ret->has_open_quote) : 0;

    if (content > sizeof(ret->text) - 1 - ret->length) {
        content = sizeof(ret->text) - 1 - ret->length;
        ret->is_truncated = true;
    }
    memcpy(ret->text + ret->length, begin, content);
    ret->length += content;
    ret->text[ret->length] = '\0';
    text->at += length + (text->at[length] == '\n' ? 1 : 0);
    text->line++;
}

static void append_separator(struct logical_line *line, char separator)
{
    if (line->length + 1 >= sizeof(line->text))
        return;
    line->text[line->length++] = separator;
    line->text[line->length] = '\0';
}

/* Returns true if the open string ends on one of the next lines. A quote followed by more text
 * starts another string instead, so the open quote is then treated as a typo. */
static bool quote_ends(const struct text *text)
{
    const char *end = strchr(text->at, '"');
    unsigned lines = 0;

    if (end == nullptr)
        return false;
    for (const char *at = text->at; at < end; at++)
        lines += *at == '\n' ? 1 : 0;
    return lines < QUOTE_LINES_MAX && strchr("\n#!", end[1 + strspn(end + 1, " \t")]) != nullptr;
}

/* Removes a trailing backslash, and returns true if there was one. */
static bool is_continued(struct logical_line *line)
{
    if (line->length == 0 || line->text[line->length - 1] != '\\')
        return false;
    line->length--;
    while (line->length > 0 && strchr(" \t", line->text[line->length - 1]) != nullptr)
        line->length--;
    line->text[line->length] = '\0';
    return true;
}

/* Reads the next logical line. Returns false at the end of the text. */
static bool next_line(struct text *text, struct logical_line *ret)
{
    if (*text->at == '\0')
        return false;
    ret->place = (struct place){text->file, text->line + 1};
    ret->length = 0;
    ret->has_open_quote = false;
    ret->is_truncated = false;
    append_line(text, ret);
    while (ret->has_open_quote && quote_ends(text)) {
        append_separator(ret, '\r'); /* a newline within a string */
        append_line(text, ret);
    }
    while (is_continued(ret) && *text->at != '\0') {
        append_separator(ret, ret->text[0] == '$' || ret->text[0] == '@' ? '\n' : ' ');
        append_line(text, ret);
    }
    return true;
}

static void remember_id(struct expand *expand, const char *id, size_t length)
{
    for (unsigned i = 0; i < expand->id_count; i++)
        if (strlen(expand->ids[i]) == length && memcmp(expand->ids[i], id, length) == 0)
            return;
    if (expand->id_count < IDS_MAX)
        expand->ids[expand->id_count++] = arena_text(expand->notes->arena, id, length);
    else if (!expand->is_local)
        note_refuse(expand->notes, nullptr, "the @ID lines name more than %d hosts", IDS_MAX);
}

/* Returns the text after @ID or @^ID, or nullptr if the line is not for this host. */
static const char *apply_condition(struct expand *expand, const char *line)
{
    const bool is_reverse = line[1] == '^';
    const char *id = line + (is_reverse ? 2 : 1);
    const size_t length = strcspn(id, " \t\n");
    const bool is_ours = strlen(expand->id) == length && memcmp(expand->id, id, length) == 0;

    remember_id(expand, id, length);
    return is_ours != is_reverse ? id + length + strspn(id + length, " \t") : nullptr;
}

static void read_sequence(struct expand *expand, const struct place *place, const char *line)
{
    struct arena *arena = expand->notes->arena;
    struct sequence sequence;

    if (!sequence_begin(&sequence, &expand->definitions, arena, line)) {
        note_add(expand->notes, REVIEW_AT(*place),
                 "%.4s: skipped. Expected ~SEQ(NAME, FIRST, STEP, LAST) or ~LST(NAME, VALUE, ...).",
                 line);
        return;
    }
    while (!is_refused(expand) && sequence_next(&sequence, &expand->definitions, arena))
        read_line(expand, place, sequence.rest);
}

void expand_read_file(struct expand *expand, const char *path)
{
    const char *error = "";
    const char *text = source_read(expand->notes->arena, path, &error);
    struct included *entry = arena_alloc(expand->notes->arena, sizeof(*entry));

    if (entry != nullptr) {
        *entry = (struct included){path, expand->included};
        expand->included = entry;
    }
    if (text != nullptr)
        expand_read(expand, path, source_clean(expand->notes->arena, text));
    else if (strcmp(error, SOURCE_TOO_LARGE) == 0)
        note_refuse(expand->notes, &(struct place){path, 0}, "%s", error);
    else
        note_add(expand->notes, REVIEW_AT({path, 0}), "%s", error);
}

static void limit_include(struct expand *expand, const struct place *place, const char *pattern,
                          const struct include_files *files)
{
    expand->include_visits += files->visits;
    if (files->is_too_many)
        note_refuse(expand->notes, place, "include %.200s stands for more than %u files", pattern,
                    INCLUDE_FILES_MAX);
    else if (files->is_too_deep)
        note_refuse(expand->notes, place,
                    "the include has more than %u levels of braces and wildcard directories",
                    INCLUDE_LEVELS_MAX);
    else if (expand->include_visits > INCLUDE_VISITS_MAX)
        note_refuse(expand->notes, place,
                    "the includes add up to more than %u patterns, directories and files",
                    INCLUDE_VISITS_MAX);
}

/* Reads included files. A file that is also on the command line is skipped, unless it is included
 * inside a section. */
static void read_include(struct expand *expand, const struct place *place, const char *pattern)
{
    const bool is_part = expand->tree.open != &expand->tree.root;
    struct include_files files;

    include_find(expand->notes->arena, &expand->base, pattern, &files);
    limit_include(expand, place, pattern, &files);
    for (unsigned i = 0; i < files.count && !is_refused(expand); i++)
        if (is_part || !include_is_same(files.paths[i], expand->given, expand->given_count))
            expand_read_file(expand, files.paths[i]);
    /* In this host's own file, a wildcard without matches just means an empty directory. */
    if (files.count > 0 || (expand->is_local && strchr(pattern, '*') != nullptr))
        return;
    if (is_part)
        note_add(expand->notes, REVIEW_AT(*place),
                 "include %.200s: no such file. Put a copy next to %s.", pattern, place->file);
    else if (!include_is_given(pattern, place->file, expand->given, expand->given_count))
        note_add(expand->notes, REVIEW_AT(*place),
                 "include %.200s: no such file. Pass it too: vipgossip import %s FILE", pattern,
                 place->file);
}

/* Reads the lines that a definition has expanded to. */
static void read_lines(struct expand *expand, const struct place *place, const char *text)
{
    while (*text != '\0') {
        const size_t length = strcspn(text, "\n");
        read_line(expand, place, arena_text(expand->notes->arena, text, length));
        text += length + (text[length] == '\n' ? 1 : 0);
    }
}

static void read_statement(struct expand *expand, const struct place *place, const char *line)
{
    if (include_pattern(line) == nullptr) {
        if (!tree_add_line(&expand->tree, place, line))
            note_refuse(expand->notes, place, "braces are nested more than %u levels deep",
                        TREE_DEPTH_MAX);
        return;
    }
    const char *misprint = source_find_misprint(expand->notes->arena, line, 2);

    if (misprint != nullptr)
        note_refuse(expand->notes, place, "%s", misprint);
    else
        read_include(expand, place, include_pattern(line));
}

static void read_expanded(struct expand *expand, const struct place *place, const char *line)
{
    struct arena *arena = expand->notes->arena;

    if (line[0] == '@') {
        line = apply_condition(expand, line);
        if (line != nullptr)
            read_line(expand, place, line);
        return;
    }
    if (parse_definition(&expand->definitions, arena, line))
        return;
    if (strncmp(line, "~SEQ", 4) == 0 || strncmp(line, "~LST", 4) == 0) {
        read_sequence(expand, place, line);
        return;
    }
    const char *replaced = replace_definitions(&expand->definitions, arena, line);
    if (replaced == nullptr)
        note_refuse(expand->notes, place,
                    "the line needs more than %d substitutions, or grows beyond 16 KiB",
                    REPLACED_MAX);
    else if (replaced != line &&
             (strchr(replaced, '\n') != nullptr || strchr("@~", replaced[0]) != nullptr))
        read_lines(expand, place, replaced);
    else
        read_statement(expand, place, replaced);
}

static void read_line(struct expand *expand, const struct place *place, const char *line)
{
    line += strspn(line, " \t");
    expand->line_count += expand->depth > 0 ? 1 : 0;
    if (expand->line_count > LINES_MAX)
        note_refuse(expand->notes, place,
                    "includes, definitions and sequences expand to more than %d lines", LINES_MAX);
    if (expand->depth > DEPTH_MAX)
        note_refuse(expand->notes, place,
                    "includes or definitions are nested more than %d levels deep", DEPTH_MAX);
    if (is_refused(expand) || *line == '\0')
        return;
    expand->depth++;
    read_expanded(expand, place, line);
    expand->depth--;
    if (expand->definitions.is_full)
        note_refuse(expand->notes, place, "there are more than %d definitions", DEFINITIONS_MAX);
}

/* Defines ${_PWD} as keepalived sees it. The path is absolute, and does not lead through /proc. */
static void define_directory(struct expand *expand)
{
    const struct include_base *base = &expand->base;
    const char *directory = "/etc/keepalived";
    char real[PATH_MAX];

    if (base->directory != nullptr && base->root != nullptr && base->root[0] != '\0')
        directory = base->directory + strnlen(base->directory, strlen(base->root));
    else if (base->directory != nullptr && realpath(base->directory, real) != nullptr)
        directory = arena_text(expand->notes->arena, real, strlen(real));
    set_definition(&expand->definitions, "_PWD", directory);
}

void expand_read(struct expand *expand, const char *name, const char *text)
{
    const char *directory_before = expand->base.directory;
    struct text source = {.file = name, .at = text};
    struct logical_line line;

    expand->base.directory = include_directory(expand->notes->arena, name);
    define_directory(expand);
    while (!is_refused(expand) && next_line(&source, &line)) {
        line.place.line = expand->has_no_lines ? 0 : line.place.line;
        if (line.is_truncated)
            note_refuse(expand->notes, &line.place, "the line is longer than 16 KiB");
        read_line(expand, &line.place, line.text);
    }
    expand->base.directory = directory_before;
    define_directory(expand);
}
