// SPDX-License-Identifier: MIT
#include "member.h"

#include <string.h>

/* The options that may follow an entry, with their number of arguments. */
static const struct {
    const char *word;
    unsigned more;
} options[] = {
    {"dev", 1},      {"label", 1},         {"brd", 1},           {"broadcast", 1},
    {"scope", 1},    {"peer", 1},          {"preferred_lft", 1}, {"track_group", 1},
    {"home", 0},     {"-nodad", 0},        {"nodad", 0},         {"mngtmpaddr", 0},
    {"autojoin", 0}, {"noprefixroute", 0}, {"no_track", 0},      {"use_vmac", 0},
    {"weight", 1},   {"reverse", 0},       {"noreverse", 0},     {"min_ttl", 1},
    {"max_ttl", 1},
};

static bool is_option(const char *word, unsigned *ret_more)
{
    for (size_t i = 0; i < sizeof(options) / sizeof(options[0]); i++) {
        if (strcmp(options[i].word, word) == 0) {
            *ret_more = options[i].more;
            return true;
        }
    }
    return false;
}

static void take_option(const struct statement *line, unsigned word, struct member *ret)
{
    const char *name = line->words[word];
    const char *value = tree_word(line, word + 1);

    if (strcmp(name, "dev") == 0)
        ret->device = value;
    else if (strcmp(name, "label") == 0)
        ret->label = value;
    else if (strcmp(name, "use_vmac") == 0)
        ret->has_vmac = true;
    else if (strcmp(name, "weight") == 0)
        ret->weight = value;
    else if (strcmp(name, "reverse") == 0)
        ret->is_reverse = true;
}

/* Advances to the next line, moving on to the next `keyword` block if necessary. */
static bool next_line(struct member_cursor *cursor, const struct statement *section,
                      const char *keyword)
{
    cursor->word = 0;
    if (cursor->line != NULL)
        cursor->line = cursor->line->next;
    while (cursor->line == NULL) {
        cursor->block = cursor->block != NULL ? cursor->block->next : section->child;
        while (cursor->block != NULL && strcmp(cursor->block->words[0], keyword) != 0)
            cursor->block = cursor->block->next;
        if (cursor->block == NULL)
            return false;
        cursor->line = cursor->block->child;
    }
    return true;
}

bool member_next(struct member_cursor *cursor, const struct statement *section, const char *keyword,
                 struct member *ret)
{
    unsigned more = 0;

    if ((cursor->line == NULL || cursor->word >= cursor->line->word_count) &&
        !next_line(cursor, section, keyword))
        return false;
    *ret = (struct member){.statement = cursor->line, .text = cursor->line->words[cursor->word++]};
    while (cursor->word < cursor->line->word_count &&
           is_option(cursor->line->words[cursor->word], &more)) {
        take_option(cursor->line, cursor->word, ret);
        cursor->word += 1 + more;
    }
    return true;
}
