// SPDX-License-Identifier: MIT
/*
 * The grammar of a file, by recursive descent, with hints for syntax errors. The text is parsed
 * once per kind of section, and each pass stores only that kind. So a vip can refer to nodes, and a
 * check to VIPs, regardless of their order in the file.
 *
 * Errors reach the log, the status and its page. After a typo, a password can stand almost
 * anywhere, so quote a token only after asking may_be_secret().
 */
#include "parse/steps.h"

#include "model/fail.h"
#include "model/typo.h"
#include "parse/pool.h"
#include "parse/scan.h"
#include "parse/section.h"
#include "parse/setting.h"

#include "common/array.h"
#include "text/buffer.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

#define WORD_MAX 64 /* bytes of a token that an error message shows */

struct parser {
    struct conf_scanner scanner;
    struct conf_token token;             /* the next token */
    const struct conf_keyword *last_key; /* the key of the last value in this section, or nullptr */
    int last_line;                       /* the line on which that value or its list ended */
    enum conf_section section;           /* the section being parsed */
    enum conf_section pass;              /* the kind of section that this pass stores */
    bool is_in_pool;                     /* in a pool, or in one of its subsections */
    bool is_after_secret;                /* the last key that was read may have a secret value */
    int vip_count;                       /* vip sections seen so far */
    struct conf_target target;
    struct conf_string string;
};

/* The state of one section. */
struct body {
    struct conf_token title;     /* unused at the top level */
    int line[CONF_KEYWORDS_MAX]; /* where each key is set, by row of conf_keywords; 0: not yet */
};

static int section_parse(struct parser *parser, enum conf_section section);

static bool is_word(const struct conf_token *token, const char *word)
{
    return strlen(word) == token->length && memcmp(word, token->begin, token->length) == 0;
}

static int shown_length(const struct conf_token *token)
{
    return (int)(token->length < WORD_MAX ? token->length : WORD_MAX);
}

static bool is_text(const struct conf_token *token)
{
    return token->kind == CONF_TOKEN_WORD || token->kind == CONF_TOKEN_STRING;
}

/* Returns true if a token may be part of a secret value. A token directly after a string may be
 * the inside of any later string, if the first one lacks its closing quote. An option, or a string
 * of several words, may belong to a command wherever it stands. */
static bool may_be_secret(const struct parser *parser, const struct conf_token *token)
{
    return is_text(token) &&
           (parser->is_after_secret || token->is_attached || token->begin[0] == '-' ||
            memchr(token->begin, ' ', token->length) != nullptr);
}

/* Returns the token after the scanner's position, or the end if that is invalid. */
static struct conf_token peek(struct conf_scanner *ahead)
{
    struct conf_error unused;
    struct conf_token next;

    ahead->place.error = &unused;
    const int result = conf_scan(ahead, &next);

    ahead->place.error = nullptr;
    return result == 0 ? next : (struct conf_token){.kind = CONF_TOKEN_END};
}

/* Returns true if a lowercase word begins KEY = VALUE, TYPE NAME { or TYPE {. */
static bool begins_item(const struct parser *parser, const struct conf_token *word)
{
    struct conf_scanner ahead = parser->scanner;

    ahead.at = word->begin + word->length;
    ahead.place.line = word->line;
    const struct conf_token second = peek(&ahead);
    const struct conf_token third = peek(&ahead);

    if (strspn(word->begin, "abcdefghijklmnopqrstuvwxyz_") < word->length ||
        second.line != word->line)
        return false;
    if (second.kind == CONF_TOKEN_EQUALS)
        return third.line == word->line && (is_text(&third) || third.kind == CONF_TOKEN_OPEN);
    return second.kind == CONF_TOKEN_OPEN || (is_text(&second) && third.kind == CONF_TOKEN_OPEN);
}

/* A pool takes most keys and subsections of a vip. It has its own address key. */
static bool belongs_in(enum conf_section section, enum conf_section home, const char *name)
{
    return home == section || (section == CONF_SECTION_POOL && home == CONF_SECTION_VIP &&
                               strcmp(name, "address") != 0 && conf_pool_refusal(name) == nullptr);
}

/* Returns true if this pass stores the current section. A pool is stored with its subsections. */
static bool is_in_this_pass(const struct parser *parser)
{
    return parser->pass == (parser->is_in_pool ? CONF_SECTION_POOL : parser->section);
}

static const struct conf_keyword *find_key(enum conf_section section, const struct conf_token *name)
{
    for (const struct conf_keyword *key = conf_keywords; key->name != nullptr; key++)
        if (belongs_in(section, key->section, key->name) && is_word(name, key->name))
            return key;
    return nullptr;
}

/* Returns the section of that name that `parent` may contain, or CONF_SECTION_TOP if none. */
static enum conf_section find_section(enum conf_section parent, const struct conf_token *name)
{
    for (unsigned i = CONF_SECTION_TOP + 1; i < CONF_SECTION_COUNT; i++)
        if (belongs_in(parent, conf_sections[i].parent, conf_sections[i].name) &&
            is_word(name, conf_sections[i].name))
            return (enum conf_section)i;
    return CONF_SECTION_TOP;
}

static bool is_section(enum conf_section parent, const struct conf_token *name)
{
    return find_section(parent, name) != CONF_SECTION_TOP;
}

/* Returns name number `index` in a section, counting keys and then subsections, or nullptr. */
static const char *name_at(enum conf_section section, size_t index)
{
    for (const struct conf_keyword *key = conf_keywords; key->name != nullptr; key++)
        if (belongs_in(section, key->section, key->name) && index-- == 0)
            return key->name;
    for (unsigned i = CONF_SECTION_TOP + 1; i < CONF_SECTION_COUNT; i++)
        if (belongs_in(section, conf_sections[i].parent, conf_sections[i].name) && index-- == 0)
            return conf_sections[i].name;
    return nullptr;
}

/* Keys that users may expect but that do not exist, and what to use instead. */
static const struct {
    const char *word;
    const char *instead;
} unsupported[] = {
    {"include", "includes are not supported: use the same file on every node, with ${NAME} for "
                "values that differ; valid"},
    {"key", "save the key in a file, and set key_file to the path of that file; valid"},
    {"label",
     "address labels are not supported: 'vipgossip status' shows where the addresses are; valid"},
    {"virtual_routes", "use route instead; valid"},
    {"table", "configure a separate routing table permanently on the host; valid"},
};

static void append_hint(enum conf_section section, const char *word, char *text, size_t size)
{
    struct conf_nearest nearest = {};
    const struct conf_keyword *home = conf_keywords;
    for (size_t i = 0; i < ARRAY_SIZE(unsupported); i++) {
        if (strcmp(word, unsupported[i].word) == 0) {
            (void)buffer_append_or_mark(text, size, "%s", unsupported[i].instead);
            return;
        }
    }
    while (home->name != nullptr && strcmp(home->name, word) != 0)
        home++;
    for (size_t i = 0; name_at(section, i) != nullptr; i++)
        conf_nearest_try(&nearest, word, name_at(section, i));
    if (strncmp(word, "vrrp_", 5) == 0 || strcmp(word, "global_defs") == 0)
        (void)buffer_append_or_mark(
            text, size,
            "this is a keepalived keyword: 'vipgossip import FILE' converts a "
            "keepalived.conf; valid");
    else if (strcmp(word, "port") == 0 && section != CONF_SECTION_NODE) /* not the UDP port */
        (void)buffer_append_or_mark(text, size,
                                    "a service's port is part of a check's target, such as "
                                    "tcp = \"127.0.0.1:80\"; valid");
    else if (home->name != nullptr && home->section == CONF_SECTION_TOP)
        (void)buffer_append_or_mark(text, size, "it belongs at the top level; valid");
    else if (home->name != nullptr)
        (void)buffer_append_or_mark(text, size, "it belongs in a %s section; valid",
                                    conf_sections[home->section].name);
    else if (nearest.word != nullptr)
        (void)buffer_append_or_mark(text, size, "did you mean %s? Valid", nearest.word);
    else
        (void)buffer_append_or_mark(text, size, "valid");
}

/* Reports an unknown key, with the most likely fix and the list of valid keys. `place` names the
 * key, unless that may be a secret. */
static int fail_with_names(const struct conf_place *place, enum conf_section section,
                           const char *word)
{
    const bool is_top = section == CONF_SECTION_TOP;
    char hint[160] = "";
    char names[320] = "";
    append_hint(section, word, hint, sizeof(hint));
    for (size_t i = 0; name_at(section, i) != nullptr; i++)
        (void)buffer_append_or_mark(names, sizeof(names), "%s%s", i == 0 ? "" : ", ",
                                    name_at(section, i));
    return conf_fail(place, "unknown key%s%s; %s keys: %s", is_top ? "" : " in section ",
                     is_top ? "" : conf_sections[section].name, hint, names);
}

static int fail_unknown(const struct parser *parser, const struct conf_place *place,
                        const struct conf_token *token)
{
    const enum conf_section section = parser->section;
    struct conf_place named = *place;
    char word[WORD_MAX + 1];
    struct conf_token key = *token;
    (void)snprintf(word, sizeof(word), "%.*s", shown_length(token), token->begin);
    key.length -= token->begin[token->length - 1] == ':' ? 1 : 0;
    if (key.length < token->length && find_key(section, &key) != nullptr)
        return conf_fail(place, "\"%s\" ends with a colon; write %.*s = VALUE", word,
                         (int)key.length, word);
    if (key.length < token->length && is_section(section, &key))
        return conf_fail(place, "\"%s\" ends with a colon; write %.*s \"NAME\" {", word,
                         (int)key.length, word);
    if (section != CONF_SECTION_TOP && is_section(CONF_SECTION_TOP, token))
        return conf_fail(
            place, "a %s section cannot be inside a %s section; is a } missing before this line?",
            word, conf_sections[section].name);
    if (section == CONF_SECTION_POOL && conf_pool_refusal(word) != nullptr)
        return conf_fail(place, "%s: not allowed in a pool, because %s", word,
                         conf_pool_refusal(word));
    if (!may_be_secret(parser, token) || begins_item(parser, token))
        named.key = word;
    return fail_with_names(&named, section, word);
}

static bool takes_secret_url(const char *key)
{
    return strcmp(key, "webhook") == 0 || strcmp(key, "webhook_proxy") == 0;
}

static int fail_after_value(const struct parser *parser, const struct conf_place *place,
                            const struct conf_token *token)
{
    const struct conf_keyword *key = parser->last_key;
    const bool is_shown = !may_be_secret(parser, token);
    const char *text = is_shown ? token->begin : "text";
    const int length = is_shown ? shown_length(token) : (int)strlen(text);
    if (takes_secret_url(key->name))
        return conf_fail(place, "%s: unexpected text after the value; write one URL in quotes",
                         key->name);
    if (key == conf_keyword(CONF_SECTION_POOL, "address") && token->begin[0] == '-')
        return conf_fail(place, "address: write a range in quotes, such as address = \"A-B\"");
    if ((key->flags & CONF_LIST) != 0)
        return conf_fail(
            place,
            "%s: unexpected %.*s; put multiple values in braces, such as %s = {\"A\", \"B\"}",
            key->name, length, text, key->name);
    if (token->kind == CONF_TOKEN_COMMA)
        return conf_fail(place, "%s: unexpected comma after the value; remove it", key->name);
    return conf_fail(place,
                     "%s: unexpected %.*s after the value; quote a value that contains spaces, and "
                     "put no space between a number and its unit",
                     key->name, length, text);
}

static int advance(struct parser *parser)
{
    return conf_scan(&parser->scanner, &parser->token);
}

/* Returns true for a key or section that is valid in the current section. */
static bool is_known(const struct parser *parser, const struct conf_token *token)
{
    return token->kind == CONF_TOKEN_WORD &&
           (find_key(parser->section, token) != nullptr || is_section(parser->section, token));
}

static struct conf_place place_of(const struct parser *parser, int line, const char *key)
{
    struct conf_place place = parser->scanner.place;
    place.line = line;
    place.key = key;
    return place;
}

/* Returns true if the value after the = on `line` is missing, and the next token starts something
 * else. */
static bool is_value_missing(const struct parser *parser, int line)
{
    const struct conf_token *token = &parser->token;
    if (token->kind != CONF_TOKEN_WORD || token->line == line)
        return !is_text(token) && token->kind != CONF_TOKEN_OPEN;
    struct conf_scanner ahead = parser->scanner;
    const struct conf_token next = peek(&ahead);
    return next.kind == CONF_TOKEN_EQUALS ||
           (is_text(&next) && next.line == token->line && is_section(parser->section, token));
}

/* Reports a missing value. `rest` is the text after the =. */
static int fail_missing(const struct conf_place *place, const char *rest)
{
    rest += strspn(rest, " \t");
    if (rest[0] == '#' || strncmp(rest, "//", 2) == 0)
        return conf_fail(place,
                         "missing value; # and // start a comment unless the value is quoted");
    return conf_fail(place, "missing value; add one after the =, or remove the key");
}

/* Handles a # directly after a value, which starts either a port number or a comment. */
static void handle_hash_sign(struct parser *parser, const struct conf_keyword *key,
                             struct conf_token *value)
{
    struct conf *conf = &parser->target.draft->conf;
    if (value->kind == CONF_TOKEN_WORD)
        value->length += conf_typo_port_length(key->name, value);
    const char *after = value->begin + value->length;
    parser->scanner.at = after;
    if (after[0] == '#' && isgraph((unsigned char)after[1]) != 0 &&
        conf->attached_comment_line == 0)
        conf->attached_comment_line = (uint32_t)value->line;
}

/* Reports an unexpected "=" after a value. */
static int fail_equals(const struct parser *parser, const struct conf_place *place,
                       const struct conf_token *value)
{
    const int length = shown_length(value);
    if (is_known(parser, value))
        return conf_fail(place, "expected a value or } before %.*s =", length, value->begin);
    if (takes_secret_url(place->key))
        return conf_fail(place, "unexpected =; write the URL in quotes");
    if (may_be_secret(parser, value))
        return conf_fail(place, "unexpected =; quote a value that contains =");
    return conf_fail(place, "unexpected = after %.*s; quote a value that contains =", length,
                     value->begin);
}

/* Reports a string where a key belongs. */
static int fail_string(const struct parser *parser, const struct conf_place *place,
                       const struct conf_token *string)
{
    const struct conf_token inside = {
        .kind = CONF_TOKEN_WORD, .begin = string->begin + 1, .length = string->length - 2};

    if (is_known(parser, &inside))
        return conf_fail(place, "%.*s: remove the quotes around the key name", shown_length(string),
                         string->begin);
    return conf_fail(place, "expected a key, but found a string; put multiple values in braces, "
                            "such as {\"A\", \"B\"}");
}

/* Reports a token that is not a key, a section, or the end of the enclosing section. */
static int fail_item(struct parser *parser)
{
    const struct conf_token token = parser->token;
    const struct conf_place place = place_of(parser, token.line, nullptr);
    if ((token.kind == CONF_TOKEN_COMMA || is_text(&token)) && parser->last_key != nullptr &&
        parser->last_line == token.line) {
        if (advance(parser) < 0)
            return -1;
        if (parser->token.kind != CONF_TOKEN_EQUALS)
            return fail_after_value(parser, &place, &token);
    }
    switch (token.kind) {
    case CONF_TOKEN_WORD:
        return fail_unknown(parser, &place, &token);
    case CONF_TOKEN_STRING:
        return fail_string(parser, &place, &token);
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

static int store_value(struct parser *parser, const struct conf_place *place,
                       const struct conf_token *value)
{
    const struct conf_keyword *key = parser->last_key;
    if (conf_token_text(place, value, &parser->string) < 0)
        return -1;
    parser->target.is_last = parser->token.kind != CONF_TOKEN_COMMA;
    if (conf_set(&parser->target, place, key, parser->string.text) == 0)
        return 0;
    conf_fail_hide(place->error, parser->string.text); /* the value may come from ${NAME} */
    return -1;
}

/* Parses a single value, or one item of a list. */
static int value_parse(struct parser *parser, const struct conf_keyword *key)
{
    struct conf_token value = parser->token;
    const struct conf_place place = place_of(parser, value.line, key->name);
    if (!is_text(&value))
        return conf_fail(&place, "expected a value, found %c", (int)value.kind);
    handle_hash_sign(parser, key, &value);
    if (advance(parser) < 0)
        return -1;
    if (parser->token.kind == CONF_TOKEN_EQUALS)
        return fail_equals(parser, &place, &value);
    parser->last_key = key;
    parser->last_line = value.line;
    /* For "1 s", report the stray "s" rather than a missing unit. */
    if ((key->flags & CONF_LIST) == 0 && parser->token.kind == CONF_TOKEN_WORD &&
        parser->token.line == value.line && !is_known(parser, &parser->token))
        return fail_item(parser);
    return is_in_this_pass(parser) ? store_value(parser, &place, &value) : 0;
}

/* Reports the text that follows value number `count` of a list without a comma. */
static int fail_comma(const struct parser *parser, const struct conf_place *open, unsigned count)
{
    const struct conf_token *token = &parser->token;

    if (may_be_secret(parser, token))
        return conf_fail(open, "expected a comma or } after value %u", count);
    return conf_fail(open, "expected a comma or } before %.*s", shown_length(token), token->begin);
}

static int list_parse(struct parser *parser, const struct conf_keyword *key)
{
    const struct conf_place open = place_of(parser, parser->token.line, key->name);
    if (advance(parser) < 0)
        return -1;
    if (parser->token.kind == CONF_TOKEN_CLOSE)
        return conf_fail(&open, "empty list; add at least one value, or remove the key");
    for (unsigned count = 1; parser->token.kind != CONF_TOKEN_CLOSE; count++) {
        if (parser->token.kind == CONF_TOKEN_END)
            return conf_fail(&open, "the { on this line has no matching }");
        if (value_parse(parser, key) < 0)
            return -1;
        if (is_text(&parser->token))
            return fail_comma(parser, &open, count);
        if (parser->token.kind == CONF_TOKEN_COMMA && advance(parser) < 0)
            return -1;
    }
    parser->last_line = parser->token.line;
    return advance(parser);
}

/* Parses KEY = VALUE or KEY = { VALUE, VALUE }. */
static int setting_parse(struct parser *parser, struct body *body, const struct conf_keyword *key)
{
    const struct conf_place place = place_of(parser, parser->token.line, key->name);
    int *line = &body->line[key - conf_keywords];
    if (*line > 0)
        return conf_fail(&place, "already set on line %d; remove one of the two", *line);
    *line = place.line;
    parser->is_after_secret = (key->flags & CONF_SHOW) == 0;
    if (advance(parser) < 0)
        return -1;
    if (parser->token.kind != CONF_TOKEN_EQUALS)
        return conf_fail(&place, "expected = after the key; write %s = VALUE", key->name);
    const char *rest = parser->scanner.at;
    const int equals_line = parser->token.line;
    if (advance(parser) < 0)
        return -1;
    if (is_value_missing(parser, equals_line))
        return fail_missing(&place, rest);
    if (parser->token.kind != CONF_TOKEN_OPEN)
        return value_parse(parser, key);
    if ((key->flags & CONF_LIST) == 0)
        return conf_fail(&place, "takes a single value; remove the { }");
    return list_parse(parser, key);
}

/* Parses settings and sections up to the first token that starts neither. */
static int items_parse(struct parser *parser, struct body *body)
{
    while (is_known(parser, &parser->token)) {
        const struct conf_keyword *key = find_key(parser->section, &parser->token);
        const enum conf_section inner = find_section(parser->section, &parser->token);
        if ((key != nullptr ? setting_parse(parser, body, key) : section_parse(parser, inner)) < 0)
            return -1;
    }
    return 0;
}

/* Checks for required keys at the end of a section or of the file. */
static int body_end(struct parser *parser, const struct body *body)
{
    const char *name = conf_sections[parser->section].name;
    const struct conf_place place = place_of(parser, parser->token.line, name);
    if (!is_in_this_pass(parser))
        return 0;
    for (const struct conf_keyword *key = conf_keywords; key->name != nullptr; key++) {
        if (key->section != parser->section || key->required == nullptr ||
            body->line[key - conf_keywords] > 0)
            continue;
        if (name == nullptr)
            return conf_fail(&place, "%s = %s is missing", key->name, key->required);
        if (conf_token_text(&place, &body->title, &parser->string) < 0)
            return -1;
        return conf_fail(&place, "section \"%.64s\" ends here without %s = %s", parser->string.text,
                         key->name, key->required);
    }
    return conf_section_end(&parser->target, &place, parser->section);
}

static int file_parse(struct parser *parser)
{
    struct body body = {};
    if (advance(parser) < 0 || items_parse(parser, &body) < 0)
        return -1;
    if (parser->token.kind != CONF_TOKEN_END)
        return fail_item(parser);
    parser->token.line = 1; /* a missing top-level key is reported on line 1 */
    return body_end(parser, &body);
}

/* Begins a section if this pass stores its kind. Other passes count the vip sections, to know which
 * VIP a subsection belongs to. */
static int section_enter(struct parser *parser, const struct conf_token *title)
{
    const struct conf_place place =
        place_of(parser, title->line, conf_sections[parser->section].name);
    if (parser->section == CONF_SECTION_VIP && parser->pass != CONF_SECTION_VIP)
        parser->target =
            (struct conf_target){.draft = parser->target.draft, .vip = parser->vip_count++};
    if (!is_in_this_pass(parser))
        return 0;
    if (conf_token_text(&place, title, &parser->string) < 0)
        return -1;
    return conf_section_begin(&parser->target, &place, parser->section, parser->string.text);
}

static int section_parse(struct parser *parser, enum conf_section section)
{
    const struct conf_place place =
        place_of(parser, parser->token.line, conf_sections[section].name);
    const enum conf_section outer = parser->section;
    struct body body = {};
    if (advance(parser) < 0)
        return -1;
    body.title = parser->token;
    if (!is_text(&body.title))
        return conf_fail(&place, "the section name is missing; write %s \"NAME\" {",
                         conf_sections[section].name);
    if (advance(parser) < 0)
        return -1;
    if (parser->token.kind != CONF_TOKEN_OPEN)
        return conf_fail(&place, "expected { after the section name; write %s \"NAME\" {",
                         conf_sections[section].name);
    const struct conf_place open = place_of(parser, parser->token.line, nullptr);
    parser->section = section;
    parser->is_after_secret = false;
    parser->is_in_pool = section == CONF_SECTION_POOL || outer == CONF_SECTION_POOL;
    if (section_enter(parser, &body.title) < 0 || advance(parser) < 0 ||
        items_parse(parser, &body) < 0)
        return -1;
    if (parser->token.kind == CONF_TOKEN_END)
        return conf_fail(&open, "the { on this line has no matching }");
    if (parser->token.kind != CONF_TOKEN_CLOSE)
        return fail_item(parser);
    if (body_end(parser, &body) < 0)
        return -1;
    parser->section = outer;
    parser->is_in_pool = outer == CONF_SECTION_POOL;
    parser->last_key = nullptr;
    return advance(parser);
}

int conf_file_parse(struct conf_draft *draft, const char *text, size_t length)
{
    for (unsigned pass = 0; pass < CONF_SECTION_COUNT; pass++) {
        struct parser parser = {
            .scanner = {.place = {draft->file, 1, nullptr, draft->error},
                        .at = text,
                        .end = text + length},
            .pass = (enum conf_section)pass,
            .target = {.draft = draft},
        };
        if (file_parse(&parser) < 0) {
            conf_fail_hide(draft->error, text);
            return -1;
        }
    }
    return 0;
}
