// SPDX-License-Identifier: MIT
#include "expand.h"

#include "include.h"
#include "sequence.h"

#include <string.h>

#define LINES_MAX       20000 /* that definitions and sequences make */
#define DEPTH_MAX       24    /* of definitions within definitions, and of files within files */
#define QUOTE_LINES_MAX 50    /* that a string in quotes may go on for */

/* A text that is read line by line. */
struct text {
    const char *file;
    const char *at;
    int line;
};

/* A line with those that continue it. */
struct logical {
    struct place place;
    char text[LINE_BYTES_MAX];
    size_t length;
    bool has_open_quote;
};

static void read_line(struct expand *expand, const struct place *place, const char *line);

void expand_init(struct expand *expand, struct notes *notes, const char *id)
{
    *expand = (struct expand){.notes = notes, .id = id};
    tree_init(&expand->tree, notes->pool);
    define_set(&expand->definitions, "_INSTANCE", id);
    define_set(&expand->definitions, "_HASH", "#");
    define_set(&expand->definitions, "_BANG", "!");
    define_set(&expand->definitions, "_RANDOM", "0");
}

/* The length of `line` before its comment and the blanks there. */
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
        if (strchr(" \t", line[i]) == NULL)
            end = i + 1;
    }
    return end;
}

/* Takes the next line of the text and appends it, without its comment. What does not fit is cut. */
static void append_line(struct text *text, struct logical *ret)
{
    const size_t length = strcspn(text->at, "\n");
    const char *begin = text->at + strspn(text->at, " \t");
    const size_t indent = (size_t)(begin - text->at);
    size_t content =
        length > indent ? content_length(begin, length - indent, &ret->has_open_quote) : 0;

    if (content > sizeof(ret->text) - 1 - ret->length)
        content = sizeof(ret->text) - 1 - ret->length;
    memcpy(ret->text + ret->length, begin, content);
    ret->length += content;
    ret->text[ret->length] = '\0';
    text->at += length + (text->at[length] == '\n' ? 1 : 0);
    text->line++;
}

static void append_separator(struct logical *line, char separator)
{
    if (line->length + 1 >= sizeof(line->text))
        return;
    line->text[line->length++] = separator;
    line->text[line->length] = '\0';
}

/*
 * Does the string that is open end in one of the next lines? Only if nothing follows it there: else
 * the quote begins another string, and the first one has no end because of a typing error.
 */
static bool quote_ends(const struct text *text)
{
    const char *end = strchr(text->at, '"');
    unsigned lines = 0;

    if (end == NULL)
        return false;
    for (const char *at = text->at; at < end; at++)
        lines += *at == '\n' ? 1 : 0;
    return lines < QUOTE_LINES_MAX && strchr("\n#!", end[1 + strspn(end + 1, " \t")]) != NULL;
}

/* A backslash at the end joins the next line: one of a definition stays a line of its own. */
static bool is_continued(struct logical *line)
{
    if (line->length == 0 || line->text[line->length - 1] != '\\')
        return false;
    line->length--;
    while (line->length > 0 && strchr(" \t", line->text[line->length - 1]) != NULL)
        line->length--;
    line->text[line->length] = '\0';
    return true;
}

/* False at the end of the text. */
static bool next_line(struct text *text, struct logical *ret)
{
    if (*text->at == '\0')
        return false;
    ret->place = (struct place){text->file, text->line + 1};
    ret->length = 0;
    ret->has_open_quote = false;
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
    for (unsigned i = 0; i < expand->id_count; i++) {
        if (strlen(expand->ids[i]) == length && memcmp(expand->ids[i], id, length) == 0)
            return;
    }
    if (expand->id_count < IDS_MAX)
        expand->ids[expand->id_count++] = pool_text(expand->notes->pool, id, length);
}

/* What follows @ID or @^ID, or NULL if the line is not for this host. */
static const char *take_condition(struct expand *expand, const char *line)
{
    const bool is_reverse = line[1] == '^';
    const char *id = line + (is_reverse ? 2 : 1);
    const size_t length = strcspn(id, " \t\n");
    const bool is_ours = strlen(expand->id) == length && memcmp(expand->id, id, length) == 0;

    remember_id(expand, id, length);
    return is_ours != is_reverse ? id + length + strspn(id + length, " \t") : NULL;
}

static void read_sequence(struct expand *expand, const struct place *place, const char *line)
{
    struct pool *pool = expand->notes->pool;
    struct sequence sequence;

    if (!sequence_begin(&sequence, &expand->definitions, pool, line)) {
        note_add(
            expand->notes, &(struct note){.weight = NOTE_REVIEW, .place = *place},
            "%.80s: skipped. Expected ~SEQ(NAME, FIRST, STEP, LAST) or ~LST(NAME, VALUE, ...).",
            line);
        return;
    }
    while (!expand->is_too_long && sequence_next(&sequence, &expand->definitions, pool))
        read_line(expand, place, sequence.rest);
}

static void read_file(struct expand *expand, const char *path)
{
    const char *error;
    const char *text = source_read(expand->notes->pool, path, &error);
    struct included *entry = pool_take(expand->notes->pool, sizeof(*entry));

    if (entry != NULL) {
        *entry = (struct included){path, expand->included};
        expand->included = entry;
    }
    if (text != NULL)
        expand_read(expand, path, text);
    else
        note_add(expand->notes, &(struct note){.weight = NOTE_REVIEW, .place = {path, 0}}, "%s",
                 error);
}

/* A file that is read anyway is not read here too, unless it is a part of a section. */
static void read_include(struct expand *expand, const struct place *place, const char *pattern)
{
    const bool is_part = expand->tree.open != &expand->tree.root;
    struct include_files files;

    include_find(expand->notes->pool, expand->directory, pattern, &files);
    for (unsigned i = 0; i < files.count; i++) {
        if (is_part || !include_is_same(files.paths[i], expand->given, expand->given_count))
            read_file(expand, files.paths[i]);
    }
    /* On its own host a pattern without a match is an empty directory, as for keepalived. */
    if (files.count > 0 || (expand->is_local && strchr(pattern, '*') != NULL))
        return;
    if (is_part)
        note_add(expand->notes, &(struct note){.weight = NOTE_REVIEW, .place = *place},
                 "include %.200s: no such file. Put a copy next to %s.", pattern, place->file);
    else if (!include_is_given(pattern, place->file, expand->given, expand->given_count))
        note_add(expand->notes, &(struct note){.weight = NOTE_REVIEW, .place = *place},
                 "include %.200s: no such file. Pass it too: vipgossip import %s FILE", pattern,
                 place->file);
}

/* Lines that a definition has put in the place of one. */
static void read_lines(struct expand *expand, const struct place *place, const char *text)
{
    while (*text != '\0') {
        const size_t length = strcspn(text, "\n");
        read_line(expand, place, pool_text(expand->notes->pool, text, length));
        text += length + (text[length] == '\n' ? 1 : 0);
    }
}

static void read_deeper(struct expand *expand, const struct place *place, const char *line)
{
    struct pool *pool = expand->notes->pool;

    if (line[0] == '@') {
        line = take_condition(expand, line);
        if (line != NULL)
            read_line(expand, place, line);
        return;
    }
    if (define_take(&expand->definitions, pool, line))
        return;
    if (strncmp(line, "~SEQ", 4) == 0 || strncmp(line, "~LST", 4) == 0) {
        read_sequence(expand, place, line);
        return;
    }
    const char *replaced = define_replace(&expand->definitions, pool, line);
    if (replaced != line && (strchr(replaced, '\n') != NULL || strchr("@~", replaced[0]) != NULL))
        read_lines(expand, place, replaced);
    else if (include_pattern(replaced) != NULL)
        read_include(expand, place, include_pattern(replaced));
    else
        tree_add_line(&expand->tree, place, replaced);
}

static void read_line(struct expand *expand, const struct place *place, const char *line)
{
    line += strspn(line, " \t");
    expand->line_count += expand->depth > 0 ? 1 : 0;
    if (expand->line_count > LINES_MAX || expand->depth > DEPTH_MAX || expand->notes->pool->is_full)
        expand->is_too_long = true;
    if (expand->is_too_long || *line == '\0')
        return;
    expand->depth++;
    read_deeper(expand, place, line);
    expand->depth--;
}

void expand_read(struct expand *expand, const char *name, const char *text)
{
    const char *directory_before = expand->directory;
    struct text source = {.file = name, .at = text};
    struct logical line;

    expand->directory = include_directory(expand->notes->pool, name);
    define_set(&expand->definitions, "_PWD",
               expand->directory != NULL ? expand->directory : "/etc/keepalived");
    while (!expand->is_too_long && next_line(&source, &line)) {
        line.place.line = expand->has_no_lines ? 0 : line.place.line;
        read_line(expand, &line.place, line.text);
    }
    expand->directory = directory_before;
}
