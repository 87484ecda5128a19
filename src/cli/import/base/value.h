// SPDX-License-Identifier: MIT
/* value: reads the values of keepalived's keywords as text, numbers and addresses. */
#pragma once

#include "base/arena.h"

#include "conf/conf.h"

#include <netinet/in.h>
#include <stdint.h>

#define VALUE_ALPHANUMERICS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"

/* Returns true if `word` is in `list`. Every word in `list`, even the last, ends with a space. */
bool value_is_in(const char *list, const char *word);

bool value_is_among(const char *const *texts, unsigned count, const char *text);

/* Returns the length of the name of a variable at `at`. */
size_t value_name_length(const char *at);

int64_t value_clamp(int64_t value, int64_t min, int64_t max);

/* Returns true if `text` has a template placeholder: ${NAME}, {{ name }} or %NAME%. */
bool value_is_template(const char *text);

/* A variable of the form ${NAME:-DEFAULT}, which vipgossip.conf also accepts. */
struct value_variable {
    const char *word; /* the default */
    size_t word_length;
    size_t length; /* length of the whole variable, from $ to } */
};

/* Parses the variable that begins at `at`. Returns false if there is none. */
bool value_variable(const char *at, struct value_variable *ret);

/* Returns `text` with each ${NAME:-DEFAULT} replaced by its default. */
const char *value_with_defaults(struct arena *arena, const char *text);

/* value_number() parses an integer, and value_ms() parses fractional seconds into milliseconds.
 * Both return `otherwise` if `text` is nullptr or not a number. */
int value_number(struct arena *arena, const char *text, int otherwise);
int64_t value_ms(struct arena *arena, const char *text, int64_t otherwise);

/* Formats a duration for vipgossip.conf, such as 90s or 500ms. */
const char *value_duration(struct arena *arena, int64_t ms);

/* Parses the first `length` bytes of `text` as any IPv4 or IPv6 address. */
bool value_parse_ip(const char *text, size_t length, struct conf_address *ret);

/* A unicast address. The prefix is 0 if it is missing or invalid. */
struct value_address {
    struct conf_address ip;
    unsigned prefix;
    char text[CONF_ADDRESS_TEXT]; /* canonical form, without prefix */
};

bool value_address(struct arena *arena, const char *text, struct value_address *ret);
bool value_is_interface(struct arena *arena, const char *name);
/* Returns true if the address has a network prefix, shorter than /32 or /128. */
bool value_has_network(const struct value_address *address);
