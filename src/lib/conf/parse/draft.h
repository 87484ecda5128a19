// SPDX-License-Identifier: MIT
/* The state of the parser while it reads a configuration. */
#pragma once

#include "model/fail.h"

#include "common/span.h"
#include "conf/character.h"
#include "conf/key.h"
#include "conf/keywords.h"
#include "conf/members.h"

/* A configuration being read, with the line numbers that later error messages need. */
struct conf_draft {
    struct conf conf;
    const char *file; /* nullptr: the environment */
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
        struct conf_place place; /* place.key is nullptr if the key is not set */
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
 * caller stores in->text, which the parser may replace, or set to nullptr to store nothing. */
typedef int conf_parser(struct conf_input *in);
