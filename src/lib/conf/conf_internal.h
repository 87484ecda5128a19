// SPDX-License-Identifier: MIT
/*
 * What the files of conf share. A configuration is read in five steps: text (conf_text: a file in
 * memory), tokens (conf_scan), grammar (conf_file), values (conf_section with conf_value: one
 * function per key) and the whole (conf_check: what can be said only when all sections are known).
 * The environment skips the first three.
 */
#ifndef CONF_INTERNAL_H
#define CONF_INTERNAL_H

#include "common/span.h"
#include "conf/character.h"
#include "conf/conf.h"
#include "conf/key.h"
#include "conf/members.h"

#define CONF_FILE_BYTES_MAX (1024 * 1024)
#define CONF_LABEL_MAX      63 /* of a DNS name */

/* Where something stands that may be wrong. */
struct conf_place {
    const char *file; /* NULL: the environment */
    int line;         /* 0: of the file as a whole */
    const char *key;  /* what the message is about: a key, a section, a variable; may be NULL */
    struct conf_error *error;
};

/* A configuration while it is read: what struct conf has no room for is needed for messages. */
struct conf_draft {
    struct conf conf;
    const char *file; /* NULL: the environment */
    struct conf_error *error;
    int node_line[CONF_NODES_MAX];
    int node_end_line[CONF_NODES_MAX];
    int node_address_line[CONF_NODES_MAX][CONF_PATHS_MAX];
    int vip_line[CONF_VIPS_MAX];
    int vip_keep_line[CONF_VIPS_MAX];
    int vip_lease_line[CONF_VIPS_MAX];
    int vip_group_line[CONF_VIPS_MAX];
    int vip_mac_line[CONF_VIPS_MAX];
    int vip_address_line[CONF_ADDRESSES_MAX];
    int route_line[CONF_ROUTES_MAX];
    int heartbeat_interface_line;
    int join_off_line; /* of `join = no` and the like */
};

/* conf_fail.c */

/* Writes "FILE:LINE: KEY: message" into place->error, without control characters and secrets.
 * Always -1. */
int conf_fail(const struct conf_place *place, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Hides what is left of the secrets in `source` where the message quotes them truncated. */
void conf_fail_hide(struct conf_error *error, const char *source);
/* Why a file cannot be opened, and what to type if it is a matter of rights. Returns -1. */
int conf_fail_open(const struct conf_place *place, int reason);
/* Appends to the string in `text` what fits; where it does not, `text` ends in "...". */
void conf_append(char *text, size_t size, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/* conf.c */

/* Sets self_name from -n (may be NULL) or VIPGOSSIP_NODE and checks that it is a node. */
int conf_self_find(struct conf_draft *draft, const char *name);

/* conf_draft.c */

void conf_draft_init(struct conf_draft *draft, const char *file, struct conf_error *error);
/* Appends a node with its defaults. Returns its index, or -1 after conf_fail(). */
int conf_node_add(struct conf_draft *draft, const struct conf_place *place, const char *name);
/* There is no node of that name: says which there are. Always -1. */
int conf_fail_node(const struct conf_place *place, const struct conf *conf, const char *name);

/* conf_nearest.c */

/* All 0 before the first candidate. */
struct conf_nearest {
    const char *word; /* NULL: none is near */
    unsigned errors;
};

/* Keeps `candidate` if it is nearer to `word` than those before. */
void conf_nearest_try(struct conf_nearest *nearest, const char *word, const char *candidate);

/* conf_text.c */

#define CONF_UTF16 "encoded in UTF-16; save it as UTF-8"

struct conf_text {
    char *bytes; /* to be freed */
    char *begin; /* of the text; `length` bytes and a NUL */
    size_t length;
};

/* Reads a file, or a pipe until it is closed. 0, or -1 after conf_fail() and nothing to free. */
int conf_text_read(const struct conf_place *place, struct conf_text *ret);

/* conf_scan.c */

enum conf_token_kind {
    CONF_TOKEN_END,
    CONF_TOKEN_WORD,
    CONF_TOKEN_STRING, /* in quotes */
    CONF_TOKEN_COMMA = ',',
    CONF_TOKEN_EQUALS = '=',
    CONF_TOKEN_OPEN = '{',
    CONF_TOKEN_CLOSE = '}',
};

struct conf_token {
    enum conf_token_kind kind;
    int line;
    const char *begin; /* in the text, quotes included */
    size_t length;
};

struct conf_scanner {
    struct conf_place place; /* with the line that it is in */
    const char *at;
    const char *end;
};

/* More than any key takes, so that the key says what is too much. */
#define CONF_STRING_MAX (CONF_WORDS_BYTES + 2)

/* A value without its quotes. */
struct conf_string {
    size_t length;
    char text[CONF_STRING_MAX + 1];
};

/* `text` has to outlive the scanner and its tokens. */
void conf_scanner_init(struct conf_scanner *scanner, const struct conf_place *place,
                       const char *text, size_t length);
/* The next token. 0, or -1 after conf_fail(). */
int conf_scan(struct conf_scanner *scanner, struct conf_token *ret);
/* What a word or a string says, with ${NAME} replaced. 0, or -1 after conf_fail(). */
int conf_token_text(const struct conf_place *place, const struct conf_token *token,
                    struct conf_string *ret);

/* conf_file.c */

/* Reads the text of a file, which ends with a NUL behind `length` bytes. */
int conf_file_parse(struct conf_draft *draft, const char *text, size_t length);

/* conf_environment.c */

int conf_environment_read(struct conf_draft *draft);

/* conf_variable.c */

/*
 * A variable that is set, without what a file of variables leaves around its value: quotes, which
 * docker --env-file keeps, blanks, the return of a Windows line. To be freed; NULL: no memory.
 */
char *conf_environment_value(const char *name);

/* conf_section.c */

/* What a key is set in. */
struct conf_target {
    struct conf_draft *draft;
    int node;               /* index, in a node section */
    int vip;                /* index, in a vip section */
    int check;              /* index, in a check section */
    bool is_last;           /* no other value of the key follows */
    uint64_t node_sections; /* vip: bit per node that has a section in it */
    /* check: a key that has been seen, and is for that kind only */
    const char *key_of_kind[CONF_CHECK_KIND_COUNT];
    const char *tls_key; /* check: the same for an https URL */
};

/* Takes one value, or says with conf_fail() what is allowed and returns -1. */
typedef int conf_setter(struct conf_target *target, const struct conf_place *place,
                        const char *text);

/* A key that can stand in a section. */
struct conf_keyword {
    const char *name;
    bool is_list;
    conf_setter *set;
};

/* Each table ends with a NULL name. */
extern const struct conf_keyword conf_keywords_top[];
extern const struct conf_keyword conf_keywords_node[];
extern const struct conf_keyword conf_keywords_vip[];
extern const struct conf_keyword conf_keywords_vip_node[];
extern const struct conf_keyword conf_keywords_check[]; /* conf_health.c */

/* Appends a VIP with its defaults. Returns its index, or -1 after conf_fail(). */
int conf_vip_add(struct conf_draft *draft, const struct conf_place *place, const char *name);

/* conf_health.c */

/* Appends `text` to `words`, which must be the last ones in `conf`. 0, or -1 after conf_fail(). */
int conf_words_add(struct conf *conf, const struct conf_place *place, struct conf_words *words,
                   const char *text);
/* Appends a check with its defaults. Returns its index, or -1 after conf_fail(). */
int conf_check_add(struct conf_draft *draft, const struct conf_place *place, const char *name);
/* What can be said when all keys of a check are there. 0, or -1 after conf_fail(). */
int conf_check_end(struct conf_target *target, const struct conf_place *place);

/* conf_socket.c */

/* Returns the path of a Unix socket, also from "unix://PATH"; NULL after conf_fail(). */
const char *conf_socket_path(const struct conf_place *place, const char *text);
/* Refuses 10.0.0.010, which resolvers read as 10.0.0.8. A port or a path may follow `host`. */
int conf_socket_check_host(const struct conf_place *place, const char *host);
/* Appends a socket's path to `words`, or the address of a socket proxy as "tcp://HOST:PORT". */
int conf_socket_add_engine(struct conf *conf, const struct conf_place *place,
                           struct conf_words *words, const char *text);

/* conf_program.c */

/* Appends the program, or one of its arguments, to `words`. */
int conf_add_argument(struct conf_target *target, const struct conf_place *place,
                      struct conf_words *words, const char *text);
int conf_set_user(struct conf_target *target, const struct conf_place *place,
                  struct conf_words *user, const char *text);
conf_setter conf_set_hook, conf_set_hook_timeout, conf_set_vip_service, conf_set_vip_stop_timeout;
/* From the environment: that of this node, whichever it is. */
conf_setter conf_environment_priority;

/* conf_mac.c */

conf_setter conf_set_vip_mac;
/* Refuses VIPs that could put one MAC address on two nodes. 0, or -1 after conf_fail(). */
int conf_mac_check(const struct conf_draft *draft);

/* conf_open.c */

/* Known once the top level and the nodes are read. */
bool conf_draft_is_open(const struct conf_draft *draft);
conf_setter conf_set_min_nodes;
conf_setter conf_set_join, conf_set_forget_after, conf_set_own_priority, conf_set_vip_own_priority;
conf_setter conf_set_heartbeat_interface;
int conf_value_priority(const struct conf_place *place, const char *text, uint8_t *ret);
int conf_node_end(struct conf_target *target, const struct conf_place *place);
/* Finds a node that another key names; an open cluster adds it. -1 after conf_fail(). */
int conf_node_named(struct conf_draft *draft, const struct conf_place *place, const char *name);
/* Sets is_open, and refuses what does not go with it. 0, or -1 after conf_fail(). */
int conf_open_check(struct conf_draft *draft);
/* Fills conf.settings, and leaves only those in conf.nodes that have an address. */
void conf_open_finish(struct conf *conf);

/* conf_check.c */

int conf_validate(struct conf_draft *draft);

/* conf_value.c: each takes `text`, or says what is allowed with conf_fail() and returns -1. */

struct conf_range {
    uint64_t min, max;
};

int conf_value_name(const struct conf_place *place, const char *text,
                    char ret[static CONF_NAME_MAX + 1]);
/* At most `length_max` bytes. */
int conf_value_path(const struct conf_place *place, const char *text, size_t length_max, char *ret);
int conf_value_interface(const struct conf_place *place, const char *text, char ret[static 16]);
int conf_value_number(const struct conf_place *place, const char *text, struct conf_range range,
                      uint64_t *ret);
/* `range` and `ret` in nanoseconds. */
int conf_value_duration(const struct conf_place *place, const char *text, struct conf_range range,
                        uint64_t *ret);
int conf_value_boolean(const struct conf_place *place, const char *text, bool *ret);
int conf_value_node_address(const struct conf_place *place, const char *text,
                            struct conf_address *ret);
int conf_value_vip_address(const struct conf_place *place, const char *text,
                           struct conf_address *ret);

/* conf_slip.c: values that have a valid form, and mean something else than their author thinks. */

/* Returns true for "no", "false", "none" and the like, with which people turn a setting off. */
bool conf_slip_is_off(const char *text);
/* Returns true for "yes", "true" and "on". */
bool conf_slip_is_on(const char *text);
/* Returns true for a host name that is an IPv4 address with a typing error: "10.5.0.1O". */
bool conf_slip_is_mistyped_address(const char *host);
/* Returns true for an IPv4 address whose leading zeros make resolvers read another one. */
bool conf_slip_is_octal(const char *host, size_t length);
/* Returns true if `text` is "#PORT", with another port than the scheme of `url` implies. */
bool conf_slip_is_other_port(const char *url, const char *text);
/* Returns the length of "#5335", Pi-hole's and dnsmasq's notation of a port, if that follows the
 * token and is no comment for this key; else 0. */
size_t conf_slip_port_length(const char *key, const struct conf_token *value);

/* conf_route.c */

/* One route in the words of `ip route`. */
int conf_value_route(const struct conf_place *place, const char *text, struct conf_route *ret);
/* What can be said when the addresses of its VIP are known; completes the route from them. 0, or -1
 * after conf_fail(). */
int conf_route_check(const struct conf_place *place, const struct conf *conf,
                     const struct conf_vip *vip, struct conf_route *route);

/* conf_key.c */

/*
 * The one or two cluster keys of `text`, as conf_key_next() finds them; with place->file the line
 * of the text is named. Fills ret->cluster and ret->cluster_count.
 */
int conf_keys_read_text(const struct conf_place *place, const char *text, struct conf_keys *ret);

/* conf_notify.c */
extern const struct conf_keyword conf_keywords_notify[];
int conf_notify_begin(struct conf_target *target, const struct conf_place *place, const char *name);

/* Gives the node in that slot what the configuration says about its name. */
void conf_names_apply(struct conf *conf, unsigned slot);

#endif
