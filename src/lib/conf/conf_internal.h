// SPDX-License-Identifier: MIT
/*
 * Declarations shared by the parser's files, which conf.c lists. Unless noted otherwise, a function
 * that returns int returns 0, or -1 after conf_fail() has written the message.
 */
#pragma once

#include "common/span.h"
#include "conf/character.h"
#include "conf/key.h"
#include "conf/keywords.h"
#include "conf/members.h"

#define CONF_LABEL_MAX    63 /* bytes in a label of a DNS name */
#define CONF_ALPHANUMERIC "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789"
#define CONF_UTF16_TEXT   "encoded in UTF-16" CONF_ADVICE "save it as UTF-8"

/* The location that an error message names, and the buffer for the message. */
struct conf_place {
    const char *file; /* NULL: the environment */
    int line;         /* 0: the file as a whole */
    const char *key;  /* a key, section or variable; may be NULL */
    struct conf_error *error;
};

/* A configuration being read, with the line numbers that later error messages need. */
struct conf_draft {
    struct conf conf;
    const char *file; /* NULL: the environment */
    struct conf_error *error;
    int node_line[NODES_MAX];
    int node_end_line[NODES_MAX];
    int node_address_line[NODES_MAX][CONF_PATHS_MAX];
    int vip_line[VIPS_MAX];
    int vip_key_line[VIPS_MAX][CONF_KEYWORDS_MAX]; /* indexed like conf_keywords */
    int vip_address_line[CONF_ADDRESSES_MAX];
    int check_line[CHECKS_MAX];
    int route_line[CONF_ROUTES_MAX];
    int heartbeat_interface_line;
    int join_off_line; /* line of `join = no` or a similar value */
    struct {
        struct conf_place place; /* place.key is NULL if the key is not set */
        char text[128];
    } pause_tolerance;
};

/* The section being read. */
struct conf_target {
    struct conf_draft *draft;
    int node; /* indexes into the arrays of draft->conf */
    int vip;
    int check;
    bool is_last;                   /* no further value of the current key follows */
    bool is_set[CONF_KEYWORDS_MAX]; /* indexed like conf_keywords */
    uint64_t node_sections;         /* one bit per node that has a section in this vip */
    const char *key_of_kind[CONF_CHECK_KIND_COUNT]; /* last key set that is specific to each kind */
    const char *https_key;                          /* the last key that needs an https URL */
};

/* Callback that applies a section name, the value of a variable, or one item of a list. */
typedef int conf_setter(struct conf_target *target, const struct conf_place *place,
                        const char *text);

/* A value being parsed, and its destination. */
struct conf_input {
    struct conf_target *target;
    struct conf *conf;
    const struct conf_place *place;
    const struct conf_keyword *key;
    void *record; /* the struct of the key's section */
    void *field;
    const char *text;
    bool is_default;
    char buffer[CONF_HOST_MAX + 16]; /* for a normalized `text` */
};

/* Validates in->text, and stores the value if the field is CONF_STORED_PLAIN. For other fields, the
 * caller stores in->text, which the parser may replace, or set to NULL to store nothing. */
typedef int conf_parser(struct conf_input *in);

/* fail.c */

/* Writes "FILE:LINE: KEY: message" without control characters and secrets. Returns -1. */
int conf_fail(const struct conf_place *place, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Redacts any secret from `source` that the error message quotes only in part. */
void conf_fail_hide(struct conf_error *error, const char *source);
/* Reports the errno of a failed open(), with a remedy for missing permissions. Returns -1. */
int conf_fail_open(const struct conf_place *place, int reason);
/* Reports an unknown node name, and lists the valid ones. Returns -1. */
int conf_fail_node(const struct conf_place *place, const struct conf *conf, const char *name);
/* Appends to the string in `text`. A truncated result ends in "...". */
void conf_append(char *text, size_t size, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/* The best suggestion so far for a misspelt word. Starts zeroed. */
struct conf_nearest {
    const char *word; /* NULL: no candidate is close enough */
    unsigned errors;
};

void conf_nearest_try(struct conf_nearest *nearest, const char *word, const char *candidate);

/* scan.c */

enum conf_token_kind {
    CONF_TOKEN_END,
    CONF_TOKEN_WORD,
    CONF_TOKEN_STRING, /* quoted */
    CONF_TOKEN_COMMA = ',',
    CONF_TOKEN_EQUALS = '=',
    CONF_TOKEN_OPEN = '{',
    CONF_TOKEN_CLOSE = '}',
};

struct conf_token {
    enum conf_token_kind kind;
    int line;
    const char *begin; /* points into the text; includes the quotes */
    size_t length;
};

struct conf_scanner {
    struct conf_place place; /* place.line is the current line */
    const char *at;
    const char *end;
};

/* Longer than any valid value, so that an overlong value is reported with its key's own limit. */
#define CONF_STRING_MAX (CONF_WORDS_BYTES + 2)

struct conf_string {
    size_t length;
    char text[CONF_STRING_MAX + 1];
};

int conf_scan(struct conf_scanner *scanner, struct conf_token *ret);
/* Copies the value of a word or string, without quotes and with ${NAME} expanded. */
int conf_token_text(const struct conf_place *place, const struct conf_token *token,
                    struct conf_string *ret);

/* file.c, environment.c, validate.c */

/* Parses a configuration. text[length] must be NUL. */
int conf_file_parse(struct conf_draft *draft, const char *text, size_t length);
int conf_environment_read(struct conf_draft *draft);
int conf_validate(struct conf_draft *draft);

/* url.c */

#define CONF_PASSWORD_HINT "(in a password, write # as %23, / as %2F and ? as %3F)"

/* webhook.c */

/* Sets conf.webhook from webhook_file, or in place of a hook that is the shipped script. */
int conf_webhook_resolve(struct conf_draft *draft);

/* section.c */

void conf_draft_init(struct conf_draft *draft, const char *file, struct conf_error *error);
/* Fills conf.settings, and removes the nodes without an address from conf.nodes. */
void conf_draft_finish(struct conf_draft *draft);
/* Adds a section with its defaults, and points `target` at it. */
int conf_section_begin(struct conf_target *target, const struct conf_place *place,
                       enum conf_section section, const char *name);
int conf_section_end(struct conf_target *target, const struct conf_place *place,
                     enum conf_section section);

/* pool.c */

/* Returns why a key or section of a vip is not allowed in a pool, or NULL if it is. */
const char *conf_pool_refusal(const char *key);
/* Adds a list of addresses and ranges to the pool being read. */
conf_parser conf_pool_parse_addresses;
/* Replaces conf.vips[first], which has all addresses of a pool, with one VIP per address. */
void conf_pool_split(struct conf_draft *draft, int first);
/* Exempts pools from the checks that test a service and name no VIP. */
void conf_pool_scope_checks(struct conf *conf);
/* Refuses a check that would then apply to nothing. */
int conf_pool_validate_checks(const struct conf_draft *draft);

/* setting.c */

/* Sets a key, or appends to a list, in the section that `target` points at. */
int conf_set(struct conf_target *target, const struct conf_place *place,
             const struct conf_keyword *key, const char *text);
int conf_set_default(struct conf_target *target, const struct conf_place *place,
                     const struct conf_keyword *key);
/* Applies the defaults of a new section, except to conf_words, which cannot be overwritten. */
void conf_set_defaults(struct conf_target *target, enum conf_section section);
/* Returns true if the cluster is open to unlisted nodes. The result is final once the top level and
 * the nodes have been read. */
bool conf_draft_is_open(const struct conf_draft *draft);
/* Appends a node with its defaults. Returns its index, or -1. */
int conf_node_add(struct conf_draft *draft, const struct conf_place *place, const char *name);
/* Looks up a node that a key refers to; in an open cluster, adds it. Returns its index, or -1. */
int conf_node_named(struct conf_draft *draft, const struct conf_place *place, const char *name);

/* check.c */

/* Returns the parser for a type of check key, or NULL for any other type. */
conf_parser *conf_check_parser(enum conf_type type);

/* value.c */

int conf_value_name(const struct conf_place *place, const char *text,
                    char ret[static CONF_NAME_MAX + 1]);
int conf_value_path(const struct conf_place *place, const char *text, size_t length_max);
int conf_value_interface(const struct conf_place *place, const char *text, char ret[static 16]);
int conf_value_number(const struct conf_place *place, const char *text, struct conf_range range,
                      uint64_t *ret);
/* Parses a duration. `range` and `ret` are in nanoseconds. */
int conf_value_duration(const struct conf_place *place, const char *text, struct conf_range range,
                        uint64_t *ret);
int conf_value_node_address(const struct conf_place *place, const char *text,
                            struct conf_address *ret);
int conf_value_vip_address(const struct conf_place *place, const char *text,
                           struct conf_address *ret);
/* Parses an address, and appends it to the VIP being read. */
int conf_value_add_vip_address(const struct conf_input *in, const char *text);

/* typo.c */

/* Looks for `text` in a NULL-terminated list, ignoring case. */
bool conf_is_one_of(const char *text, const char *const *words);
/* Returns true for "no", "false", "none" and similar attempts to turn a setting off. */
bool conf_typo_is_off(const char *text);
/* Returns true for "yes", "true" and "on". */
bool conf_typo_is_on(const char *text);
/* Returns true for a host name that is really a mistyped IPv4 address, such as "10.5.0.1O". */
bool conf_typo_is_mistyped_address(const char *host);
/* Returns true for an IPv4 address that a resolver would misread as octal, such as 10.0.0.010. */
bool conf_typo_is_octal(const char *host, size_t length);
/* Returns true if `text` is "#PORT", and PORT is not the default for the scheme of `url`. */
bool conf_typo_is_other_port(const char *url, const char *text);
/* Pi-hole and dnsmasq write a port as "#5335". Returns the length of such a port after `value`, or
 * 0 if there is none or it counts as a comment for this key. */
size_t conf_typo_port_length(const char *key, const struct conf_token *value);

/* route.c */

/* Parses a route in the syntax of `ip route`. */
int conf_value_route(const struct conf_place *place, const char *text, struct conf_route *ret);
/* Validates a route against the addresses of its VIP, and fills in its family and source. */
int conf_route_check(const struct conf_place *place, const struct conf *conf,
                     const struct conf_vip *vip, struct conf_route *route);

/* query.c */

/* Returns true if an earlier VIP belongs to the same pool. */
bool conf_vip_repeats_pool(const struct conf *conf, int vip);

/* key.c */

/* Parses one or two cluster keys into ret->cluster and ret->cluster_count. */
int conf_keys_read_text(const struct conf_place *place, const char *text, struct conf_keys *ret);
