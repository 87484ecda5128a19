// SPDX-License-Identifier: MIT
/*
 * The grammar of a file, by recursive descent. The text is parsed once for each kind of section,
 * and only the values of that kind are taken: a vip names nodes and a check names VIPs, wherever
 * they stand. conf_section.c says what a value means, conf_unknown.c what was probably meant.
 */
#include "conf_grammar.h"

#include <assert.h>
#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#define KEYS_MAX 32 /* of one section */

struct parser {
    struct conf_scanner scanner;
    struct conf_token token; /* the next one */
    struct conf_behind behind;
    const struct conf_section *section; /* that it is in */
    const struct conf_section *taken;
    int vip_count; /* sections vip that have begun */
    struct conf_target target;
    struct conf_string string;
};

/* What is kept of a section until its end. */
struct body {
    struct conf_token title; /* none at the top level */
    int line[KEYS_MAX];      /* where each key stands; 0: not yet */
};

static int file_parse(struct parser *parser);
static int items_parse(struct parser *parser, struct body *body);
static int item_fail(struct parser *parser);
static int body_end(struct parser *parser, const struct body *body);
static int section_parse(struct parser *parser, const struct conf_section *section);
static int section_enter(struct parser *parser, const struct conf_token *title);
static int setting_parse(struct parser *parser, struct body *body, const struct conf_keyword *key);
static bool is_missing(const struct parser *parser, int line);
static int fail_missing(const struct conf_place *place, const char *behind);
static int list_parse(struct parser *parser, const struct conf_keyword *key);
static int value_parse(struct parser *parser, const struct conf_keyword *key);
static void hash_sign_take(struct parser *parser, const struct conf_keyword *key,
                           struct conf_token *value);
static int value_fail(const struct parser *parser, const struct conf_place *place,
                      const struct conf_token *value);
static int value_take(struct parser *parser, const struct conf_place *place,
                      const struct conf_token *value);
static bool is_text(const struct conf_token *token);
static bool is_known(const struct parser *parser, const struct conf_token *token);
static int advance(struct parser *parser);
static struct conf_place place_of(const struct parser *parser, int line, const char *key);

int conf_file_parse(struct conf_draft *draft, const char *text, size_t length)
{
    const struct conf_place place = {draft->file, 0, NULL, draft->error};
    int result = 0;
    for (size_t i = 0; conf_sections[i] != NULL && result == 0; i++) {
        struct parser parser = {
            .section = &conf_section_top, .taken = conf_sections[i], .target = {.draft = draft}};
        conf_scanner_init(&parser.scanner, &place, text, length);
        result = file_parse(&parser);
    }
    if (result < 0)
        conf_fail_hide(draft->error, text);
    return result;
}

static int file_parse(struct parser *parser)
{
    struct body body = {0};
    if (advance(parser) < 0 || items_parse(parser, &body) < 0)
        return -1;
    if (parser->token.kind != CONF_TOKEN_END)
        return item_fail(parser);
    parser->token.line = 1; /* where a key that is missing belongs */
    return body_end(parser, &body);
}

/* Keys with their values, and sections. */
static int items_parse(struct parser *parser, struct body *body)
{
    while (is_known(parser, &parser->token)) {
        const struct conf_keyword *key = conf_keyword_find(parser->section, &parser->token);
        const struct conf_section *inner = conf_section_find(parser->section, &parser->token);
        if ((key != NULL ? setting_parse(parser, body, key) : section_parse(parser, inner)) < 0)
            return -1;
    }
    return 0;
}

/* The next token is neither a key, nor a section, nor the end of what they stand in. */
static int item_fail(struct parser *parser)
{
    const struct conf_token token = parser->token;
    const struct conf_place place = place_of(parser, token.line, NULL);
    if ((token.kind == CONF_TOKEN_COMMA || is_text(&token)) && parser->behind.key != NULL &&
        parser->behind.line == token.line) {
        if (advance(parser) < 0)
            return -1;
        if (parser->token.kind != CONF_TOKEN_EQUALS)
            return conf_fail_behind(&place, parser->behind.key, &token);
    }
    switch (token.kind) {
    case CONF_TOKEN_WORD:
        return conf_fail_unknown(&place, parser->section, &token);
    case CONF_TOKEN_STRING:
        return conf_fail(&place, "%.*s: remove the quotes around the key name",
                         (int)(token.length < 64 ? token.length : 64), token.begin);
    case CONF_TOKEN_CLOSE:
        return conf_fail(&place, "unexpected } without a matching {");
    case CONF_TOKEN_OPEN:
        return conf_fail(&place,
                         "expected a section type and name before {, such as node \"NAME\" {");
    case CONF_TOKEN_EQUALS:
        return conf_fail(&place, "expected a key name before =");
    case CONF_TOKEN_COMMA:
    case CONF_TOKEN_END:
    default:
        return conf_fail(&place,
                         "unexpected comma; commas only separate the values of a list in { }");
    }
}

/* At the end of a section, and of the file: what is missing. */
static int body_end(struct parser *parser, const struct body *body)
{
    const struct conf_section *section = parser->section;
    const struct conf_place place = place_of(parser, parser->token.line, section->name);
    if (section != parser->taken)
        return 0;
    for (size_t i = 0; section->required != NULL && section->keys[i].name != NULL; i++) {
        if (strcmp(section->keys[i].name, section->required) != 0 || body->line[i] > 0)
            continue;
        if (section->name == NULL)
            return conf_fail(&place, "%s = %s is missing", section->required, section->example);
        if (conf_token_text(&place, &body->title, &parser->string) < 0)
            return -1;
        return conf_fail(&place, "section \"%.64s\" ends here without %s = %s", parser->string.text,
                         section->required, section->example);
    }
    return section->end != NULL ? section->end(&parser->target, &place) : 0;
}

static int section_parse(struct parser *parser, const struct conf_section *section)
{
    const struct conf_place place = place_of(parser, parser->token.line, section->name);
    const struct conf_section *outer = parser->section;
    struct body body = {0};
    if (advance(parser) < 0)
        return -1;
    body.title = parser->token;
    if (!is_text(&body.title))
        return conf_fail(&place, "the section name is missing; write %s \"NAME\" {", section->name);
    if (advance(parser) < 0)
        return -1;
    if (parser->token.kind != CONF_TOKEN_OPEN)
        return conf_fail(&place, "expected { after the section name; write %s \"NAME\" {",
                         section->name);
    const struct conf_place open = place_of(parser, parser->token.line, NULL);
    parser->section = section;
    if (section_enter(parser, &body.title) < 0 || advance(parser) < 0 ||
        items_parse(parser, &body) < 0)
        return -1;
    if (parser->token.kind == CONF_TOKEN_END)
        return conf_fail(&open, "the { on this line has no matching }");
    if (parser->token.kind != CONF_TOKEN_CLOSE)
        return item_fail(parser);
    if (body_end(parser, &body) < 0)
        return -1;
    parser->section = outer;
    parser->behind.key = NULL;
    return advance(parser);
}

/* Takes the name of a section; for the sections within a vip, also which vip it is. */
static int section_enter(struct parser *parser, const struct conf_token *title)
{
    const struct conf_place place = place_of(parser, title->line, parser->section->name);
    if (parser->section == &conf_section_vip && parser->taken != &conf_section_vip)
        parser->target =
            (struct conf_target){.draft = parser->target.draft, .vip = parser->vip_count++};
    if (parser->section != parser->taken)
        return 0;
    if (conf_token_text(&place, title, &parser->string) < 0)
        return -1;
    return parser->section->begin(&parser->target, &place, parser->string.text);
}

/* KEY = VALUE, or KEY = { VALUE, VALUE }. */
static int setting_parse(struct parser *parser, struct body *body, const struct conf_keyword *key)
{
    const struct conf_place place = place_of(parser, parser->token.line, key->name);
    assert(key - parser->section->keys < KEYS_MAX);
    int *line = &body->line[key - parser->section->keys];
    if (*line > 0)
        return conf_fail(&place, "already set on line %d; remove one of the two", *line);
    *line = place.line;
    if (advance(parser) < 0)
        return -1;
    if (parser->token.kind != CONF_TOKEN_EQUALS)
        return conf_fail(&place, "expected = after the key; write %s = VALUE", key->name);
    const char *behind = parser->scanner.at;
    const int equals_line = parser->token.line;
    if (advance(parser) < 0)
        return -1;
    if (is_missing(parser, equals_line))
        return fail_missing(&place, behind);
    if (parser->token.kind != CONF_TOKEN_OPEN)
        return value_parse(parser, key);
    if (!key->is_list)
        return conf_fail(&place, "takes a single value; remove the { }");
    return list_parse(parser, key);
}

/* Is the next token not the value, but what follows a key that has none? */
static bool is_missing(const struct parser *parser, int line)
{
    const struct conf_token *token = &parser->token;
    if (token->kind != CONF_TOKEN_WORD || token->line == line)
        return !is_text(token) && token->kind != CONF_TOKEN_OPEN;
    struct conf_scanner ahead = parser->scanner;
    struct conf_error unused;
    struct conf_token next;
    ahead.place.error = &unused;
    if (conf_scan(&ahead, &next) < 0)
        return false;
    return next.kind == CONF_TOKEN_EQUALS || (is_text(&next) && next.line == token->line &&
                                              conf_section_find(parser->section, token) != NULL);
}

/* `behind`: what follows the =. */
static int fail_missing(const struct conf_place *place, const char *behind)
{
    behind += strspn(behind, " \t");
    if (behind[0] == '#' || strncmp(behind, "//", 2) == 0)
        return conf_fail(place,
                         "missing value; # and // start a comment unless the value is quoted");
    return conf_fail(place, "missing value; add one after the =, or remove the key");
}

static int list_parse(struct parser *parser, const struct conf_keyword *key)
{
    const struct conf_place open = place_of(parser, parser->token.line, key->name);
    if (advance(parser) < 0)
        return -1;
    if (parser->token.kind == CONF_TOKEN_CLOSE)
        return conf_fail(&open, "empty list; add at least one value, or remove the key");
    while (parser->token.kind != CONF_TOKEN_CLOSE) {
        if (parser->token.kind == CONF_TOKEN_END)
            return conf_fail(&open, "the { on this line has no matching }");
        if (value_parse(parser, key) < 0)
            return -1;
        if (is_text(&parser->token))
            return conf_fail(&open, "expected a comma or } before %.*s",
                             (int)(parser->token.length < 64 ? parser->token.length : 64),
                             parser->token.begin);
        if (parser->token.kind == CONF_TOKEN_COMMA && advance(parser) < 0)
            return -1;
    }
    parser->behind.line = parser->token.line;
    return advance(parser);
}

/* One value; of a list, if that is what it stands in. */
static int value_parse(struct parser *parser, const struct conf_keyword *key)
{
    struct conf_token value = parser->token;
    const struct conf_place place = place_of(parser, value.line, key->name);
    if (!is_text(&value))
        return conf_fail(&place, "expected a value, found %c", (int)value.kind);
    hash_sign_take(parser, key, &value);
    if (advance(parser) < 0)
        return -1;
    if (parser->token.kind == CONF_TOKEN_EQUALS)
        return value_fail(parser, &place, &value);
    parser->behind = (struct conf_behind){key, value.line};
    /* "1 s": better than that 1 has no unit. */
    if (!key->is_list && parser->token.kind == CONF_TOKEN_WORD &&
        parser->token.line == value.line && !is_known(parser, &parser->token))
        return item_fail(parser);
    return parser->section == parser->taken ? value_take(parser, &place, &value) : 0;
}

/* A # that touches a value starts a port or a comment. */
static void hash_sign_take(struct parser *parser, const struct conf_keyword *key,
                           struct conf_token *value)
{
    struct conf *conf = &parser->target.draft->conf;
    if (value->kind == CONF_TOKEN_WORD)
        value->length += conf_slip_port_length(key->name, value);
    const char *after = value->begin + value->length;
    parser->scanner.at = after;
    if (after[0] == '#' && isgraph((unsigned char)after[1]) != 0 && conf->glued_line == 0)
        conf->glued_line = (uint32_t)value->line;
}

/* A = follows what looked like a value. */
static int value_fail(const struct parser *parser, const struct conf_place *place,
                      const struct conf_token *value)
{
    const int length = (int)(value->length < 64 ? value->length : 64);
    if (is_known(parser, value))
        return conf_fail(place, "expected a value or } before %.*s =", length, value->begin);
    return conf_fail(place, "unexpected = after %.*s; quote a value that contains =", length,
                     value->begin);
}

static int value_take(struct parser *parser, const struct conf_place *place,
                      const struct conf_token *value)
{
    const struct conf_keyword *key = parser->behind.key;
    if (conf_token_text(place, value, &parser->string) < 0)
        return -1;
    parser->target.is_last = parser->token.kind != CONF_TOKEN_COMMA;
    if (key->set(&parser->target, place, parser->string.text) == 0)
        return 0;
    conf_fail_hide(place->error, parser->string.text); /* it may come from ${NAME} */
    return -1;
}

static bool is_text(const struct conf_token *token)
{
    return token->kind == CONF_TOKEN_WORD || token->kind == CONF_TOKEN_STRING;
}

/* A key or a section that may stand here. */
static bool is_known(const struct parser *parser, const struct conf_token *token)
{
    return token->kind == CONF_TOKEN_WORD && (conf_keyword_find(parser->section, token) != NULL ||
                                              conf_section_find(parser->section, token) != NULL);
}

static int advance(struct parser *parser)
{
    return conf_scan(&parser->scanner, &parser->token);
}

static struct conf_place place_of(const struct parser *parser, int line, const char *key)
{
    struct conf_place place = parser->scanner.place;
    place.line = line;
    place.key = key;
    return place;
}
