// SPDX-License-Identifier: MIT
/* A word that is no key where it stands, and what was probably meant by it. */
#include "conf_grammar.h"

#include <string.h>

#define WORD_MAX 64 /* bytes of it that are shown */

static int fail_with_names(const struct conf_place *place, const struct conf_section *section,
                           const char *word);
static void hint_append(const struct conf_section *section, const char *word, char *text,
                        size_t size);
static const struct conf_section *home_find(const char *word);
static const char *name_at(const struct conf_section *section, size_t index);

int conf_fail_unknown(const struct conf_place *place, const struct conf_section *section,
                      const struct conf_token *token)
{
    char word[WORD_MAX + 1];
    const size_t length = token->length < WORD_MAX ? token->length : WORD_MAX;
    struct conf_token key = *token;
    memcpy(word, token->begin, length);
    word[length] = '\0';
    key.length -= token->begin[token->length - 1] == ':' ? 1 : 0;
    if (key.length < token->length && conf_keyword_find(section, &key) != NULL)
        return conf_fail(place, "\"%s\" ends with a colon; write %.*s = VALUE", word,
                         (int)key.length, word);
    if (key.length < token->length && conf_section_find(section, &key) != NULL)
        return conf_fail(place, "\"%s\" ends with a colon; write %.*s \"NAME\" {", word,
                         (int)key.length, word);
    if (section->name != NULL && conf_section_find(&conf_section_top, token) != NULL)
        return conf_fail(
            place, "a %s section cannot be inside a %s section; is a } missing before this line?",
            word, section->name);
    return fail_with_names(place, section, word);
}

int conf_fail_behind(const struct conf_place *place, const struct conf_keyword *key,
                     const struct conf_token *token)
{
    const int length = (int)(token->length < WORD_MAX ? token->length : WORD_MAX);
    if (key->is_list)
        return conf_fail(
            place,
            "%s: unexpected %.*s; put multiple values in braces, such as %s = {\"A\", \"B\"}",
            key->name, length, token->begin, key->name);
    if (token->kind == CONF_TOKEN_COMMA)
        return conf_fail(place, "%s: unexpected comma after the value; remove it", key->name);
    return conf_fail(place,
                     "%s: unexpected %.*s after the value; quote a value that contains spaces, and "
                     "put no space between a number and its unit",
                     key->name, length, token->begin);
}

/* The list of what is allowed, and before it what is most likely. */
static int fail_with_names(const struct conf_place *place, const struct conf_section *section,
                           const char *word)
{
    const bool is_top = section->name == NULL;
    char hint[160] = "";
    char names[320] = "";
    hint_append(section, word, hint, sizeof(hint));
    for (size_t i = 0; name_at(section, i) != NULL; i++)
        conf_append(names, sizeof(names), "%s%s", i == 0 ? "" : ", ", name_at(section, i));
    return conf_fail(place, "%s: unknown key%s%s; %s keys: %s", word, is_top ? "" : " in section ",
                     is_top ? "" : section->name, hint, names);
}

/* What people look for, and what there is instead. */
static const struct {
    const char *word;
    const char *instead;
} missing[] = {
    {"include", "includes are not supported: use the same file on every node, with ${NAME} for "
                "values that differ; valid"},
    {"key", "save the key in a file, and set key_file to the path of that file; valid"},
    {"label",
     "address labels are not supported: 'vipgossip status' shows where the addresses are; valid"},
    {"virtual_routes", "use route instead; valid"},
    {"table", "configure a separate routing table permanently on the host; valid"},
};

static const char *find_missing(const char *word)
{
    for (size_t i = 0; i < sizeof(missing) / sizeof(missing[0]); i++)
        if (strcmp(word, missing[i].word) == 0)
            return missing[i].instead;
    return NULL;
}

static void hint_append(const struct conf_section *section, const char *word, char *text,
                        size_t size)
{
    struct conf_nearest nearest = {0};
    const struct conf_section *home = home_find(word);
    for (size_t i = 0; name_at(section, i) != NULL; i++)
        conf_nearest_try(&nearest, word, name_at(section, i));
    if (find_missing(word) != NULL)
        conf_append(text, size, "%s", find_missing(word));
    else if (strncmp(word, "vrrp_", 5) == 0 || strcmp(word, "global_defs") == 0)
        conf_append(
            text, size,
            "this is a keepalived keyword: see vipgossip.conf(5) for its equivalent; valid");
    else if (home != NULL && home->name == NULL)
        conf_append(text, size, "it belongs at the top level; valid");
    else if (home != NULL)
        conf_append(text, size, "it belongs in a %s section; valid", home->name);
    else if (nearest.word != NULL)
        conf_append(text, size, "did you mean %s? Valid", nearest.word);
    else
        conf_append(text, size, "valid");
}

/* The section that knows the word as a key. */
static const struct conf_section *home_find(const char *word)
{
    const struct conf_token token = {CONF_TOKEN_WORD, 0, word, strlen(word)};
    size_t i = 0;
    while (conf_sections[i] != NULL && conf_keyword_find(conf_sections[i], &token) == NULL)
        i++;
    return conf_sections[i];
}

/* First the keys of a section, then what sections may stand in it; NULL behind the last one. */
static const char *name_at(const struct conf_section *section, size_t index)
{
    size_t count = 0;
    while (count < index && section->keys[count].name != NULL)
        count++;
    if (section->keys[count].name != NULL)
        return section->keys[count].name;
    const struct conf_section *const *inner = section->inner;
    while (inner[0] != NULL && count < index) {
        inner++;
        count++;
    }
    return inner[0] != NULL ? inner[0]->name : NULL;
}
