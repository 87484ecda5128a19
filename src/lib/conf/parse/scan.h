// SPDX-License-Identifier: MIT
/* The tokenizer. */
#pragma once

#include "model/fail.h"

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
    bool is_attached; /* it follows a string without a space */
};

struct conf_scanner {
    struct conf_place place; /* place.line is the current line */
    const char *at;
    const char *end;
    const char *string_end; /* just after the last string, or nullptr */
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
