// SPDX-License-Identifier: MIT
#include "keepalived/tree.h"
#include "base/value.h"

#include "common/array.h"

#include <string.h>

#define WORDS_MAX 1024 /* words per statement */

/* The state of the tokenizer within a line. */
struct line {
    const char *at;
    const char *begin; /* start of the current statement */
    const char *words[WORDS_MAX];
    unsigned count;
    char text[LINE_BYTES_MAX + WORDS_MAX];
    size_t used;
};

void tree_init(struct tree *tree, struct arena *arena)
{
    *tree = (struct tree){.arena = arena};
    tree->open = &tree->root;
}

const char *tree_word(const struct statement *statement, unsigned index)
{
    return index < statement->word_count ? statement->words[index] : "";
}

const char *tree_quote(struct arena *arena, const char *text)
{
    return arena_text(arena, text, strcspn(text, " ="));
}

const struct statement *tree_find(const struct statement *first, const char *keyword)
{
    while (first != nullptr && strcmp(first->words[0], keyword) != 0)
        first = first->next;
    return first;
}

static const struct statement *section_of(const struct statement *statement)
{
    while (statement->parent->parent != nullptr)
        statement = statement->parent;
    return statement;
}

bool tree_comes_after(const struct statement *statement, const struct statement *other)
{
    const struct statement *wanted = section_of(statement);
    const struct statement *one = section_of(other)->next;

    while (one != nullptr && one != wanted)
        one = one->next;
    return one != nullptr;
}

/* Returns true for keywords that are valid only at top level. Inside a block they reveal a missing
 * brace. */
static bool is_section(const char *word)
{
    return value_is_in("global_defs vrrp_instance vrrp_sync_group vrrp_script vrrp_track_process "
                       "virtual_server virtual_server_group ",
                       word);
}

static struct statement *statement_new(struct arena *arena, const struct line *line)
{
    const char **words = arena_alloc(arena, (line->count + 1) * sizeof(*words));
    struct statement *ret = arena_alloc(arena, sizeof(*ret));
    size_t length = (size_t)(line->at - line->begin);

    if (words == nullptr || ret == nullptr)
        return nullptr;
    for (unsigned i = 0; i < line->count; i++)
        words[i] = arena_text(arena, line->words[i], strlen(line->words[i]));
    while (length > 0 && strchr(" \t", line->begin[length - 1]) != nullptr)
        length--;
    ret->words = words;
    ret->word_count = line->count;
    ret->text = arena_text(arena, line->begin, length);
    return ret;
}

/* Appends the words read so far to the open block, as one statement. */
static void end_statement(struct tree *tree, const struct place *place, struct line *line)
{
    struct statement *one = line->count > 0 ? statement_new(tree->arena, line) : nullptr;

    line->count = 0;
    line->used = 0;
    if (one == nullptr)
        return;
    if (tree->depth > 0 && is_section(one->words[0])) {
        tree->missing_brace = tree->missing_brace.line == 0 ? *place : tree->missing_brace;
        tree->open = &tree->root;
        tree->depth = 0;
    }
    one->place = *place;
    one->parent = tree->open;
    if (tree->open->child == nullptr)
        tree->open->child = one;
    else
        tree->open->last_child->next = one;
    tree->open->last_child = one;
}

/* Opens a block for the preceding statement, which may be on an earlier line. */
static void open_block(struct tree *tree)
{
    if (tree->open->last_child == nullptr) {
        tree->ignored_depth++;
        return;
    }
    tree->open = tree->open->last_child;
    tree->depth++;
}

static void close_block(struct tree *tree, const struct place *place)
{
    if (tree->ignored_depth > 0) {
        tree->ignored_depth--;
    } else if (tree->depth > 0) {
        tree->open = tree->open->parent;
        tree->depth--;
    } else if (tree->extra_brace.line == 0) {
        tree->extra_brace = *place;
    }
}

static void copy(struct line *line, size_t length)
{
    memcpy(line->text + line->used, line->at, length);
    line->used += length;
    line->at += length;
}

/* Returns the length of the placeholder at `at` (${NAME}, {{ name }}, {% if %}), or 0. */
static size_t variable_length(const char *at)
{
    static const char *const kinds[][2] = {{"${", "}"}, {"{{", "}}"}, {"{%", "%}"}};

    for (size_t i = 0; i < ARRAY_SIZE(kinds); i++) {
        const char *end = strncmp(at, kinds[i][0], 2) == 0 ? strstr(at, kinds[i][1]) : nullptr;
        if (end != nullptr)
            return (size_t)(end - at) + strlen(kinds[i][1]);
    }
    return 0;
}

/* Returns the length of the quoted string at `at`, including the quotes; 0 if it is
 * unterminated. */
static size_t quoted_length(const char *at)
{
    const char quote = *at;
    size_t length = 1;

    while (at[length] != '\0' && at[length] != quote)
        length += at[length] == '\\' && at[length + 1] != '\0' ? 2 : 1;
    return at[length] == quote ? length + 1 : 0;
}

static void read_word(struct line *line)
{
    line->words[line->count++] = line->text + line->used;
    while (*line->at != '\0' && strchr(" \t\n", *line->at) == nullptr) {
        const size_t variable = variable_length(line->at);
        const size_t quoted = strchr("\"'", *line->at) != nullptr ? quoted_length(line->at) : 0;
        if (quoted > 0) {
            line->at++;
            copy(line, quoted - 2);
            line->at++;
        } else if (variable > 0) {
            copy(line, variable);
        } else if (strchr("{}", *line->at) != nullptr) {
            break;
        } else if (*line->at == '"') {
            line->at++; /* drop an unmatched quote */
        } else {
            copy(line, 1);
        }
    }
    line->text[line->used++] = '\0';
}

bool tree_add_line(struct tree *tree, const struct place *place, const char *text)
{
    struct line line; /* not initialised: clearing its arrays for every line is slow */

    line.at = line.begin = text;
    line.count = 0;
    line.used = 0;
    if (strlen(text) >= LINE_BYTES_MAX)
        return true;
    while (*line.at != '\0') {
        if (strchr(" \t\n", *line.at) != nullptr) {
            line.at++;
        } else if (variable_length(line.at) == 0 && strchr("{}", *line.at) != nullptr) {
            end_statement(tree, place, &line);
            if (*line.at++ == '}')
                close_block(tree, place);
            else if (tree->depth + tree->ignored_depth < TREE_DEPTH_MAX)
                open_block(tree);
            else
                return false;
        } else {
            line.begin = line.count == 0 ? line.at : line.begin;
            read_word(&line);
            if (line.count == WORDS_MAX)
                end_statement(tree, place, &line);
        }
    }
    end_statement(tree, place, &line);
    return true;
}
