// SPDX-License-Identifier: MIT
/* value: what stands in a section of keepalived, as text, as a number, as an address. */
#ifndef IMPORT_VALUE_H
#define IMPORT_VALUE_H

#include "tree.h"

#include <netinet/in.h>
#include <stdint.h>

/* The last statement of that keyword in the section, NULL if there is none. */
const struct statement *value_find(const struct statement *section, const char *keyword);

/* Its first word behind the keyword, NULL if there is none. */
const char *value_text(const struct statement *section, const char *keyword);

/* Returns true if `word` is in `list`, in which a blank follows each word. */
bool value_is_in(const char *list, const char *word);

int64_t value_within(int64_t value, int64_t min, int64_t max);

/* A word of a template: ${NAME}, {{ name }}, %NAME%. */
bool value_is_template(const char *text);

/* A variable that vipgossip.conf takes as well, ${NAME:-DEFAULT}. */
struct value_variable {
    const char *word; /* the default */
    size_t word_length;
    size_t length; /* of all */
};

/* Is there one at `at`? */
bool value_variable(const char *at, struct value_variable *ret);

/* `text` with the default in the place of each ${NAME:-DEFAULT}. */
const char *value_plain(struct pool *pool, const char *text);

/* Whole numbers, and seconds with a fraction as milliseconds. `otherwise` if there is no number. */
int value_number(struct pool *pool, const char *text, int otherwise);
int64_t value_ms(struct pool *pool, const char *text, int64_t otherwise);

/* An address that a host may have. Its prefix is 0 where none is written, or one that cannot be. */
struct value_address {
    int family;
    uint8_t bytes[16];
    unsigned prefix;
    char text[INET6_ADDRSTRLEN]; /* without prefix, as every program prints it */
};

bool value_address(struct pool *pool, const char *text, struct value_address *ret);
/* Could an interface have that name? */
bool value_is_interface(struct pool *pool, const char *name);
bool value_is_link_local(const struct value_address *address);
/* Returns true if its prefix is that of a network, not of one host. */
bool value_has_network(const struct value_address *address);
/* Are both in one network with a prefix of that length? */
bool value_is_in_network(const struct value_address *a, const struct value_address *b,
                         unsigned prefix);
/* Is it the network itself, or its broadcast address? */
bool value_is_edge(const struct value_address *address);

#endif
