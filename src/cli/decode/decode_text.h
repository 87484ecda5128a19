// SPDX-License-Identifier: MIT
/*
 * decode_text: prints the contents of a datagram, with names for ids if there is a configuration.
 */
#pragma once

#include "capture.h"
#include "conf/conf.h"
#include "wire/inspect.h"

#include <stdio.h>

struct decode_text {
    FILE *out;
    const struct conf *conf; /* nullptr: ids are printed as numbers */
};

/* Prints a heading such as "datagram 3: 216 bytes, 192.0.2.1 port 7112 to 192.0.2.2 port 7112". */
void decode_text_captured(const struct decode_text *text, uint64_t number,
                          const struct captured *captured);
void decode_text_header(const struct decode_text *text, const struct header *header);
void decode_text_parcel(const struct decode_text *text, const struct inspect_parcel *parcel);
[[gnu::format(printf, 3, 4)]]
void decode_text_line(const struct decode_text *text, const char *label, const char *format, ...);
/* Prints all items of a datagram, and checks their signatures with `keyring`. */
void decode_text_items(const struct decode_text *text, uint32_t sender,
                       const struct inspect_items *items, const struct keyring *keyring);

/* Returns the index of the node with that id in `conf` (may be nullptr), or -1. */
int decode_text_node(const struct conf *conf, uint32_t id);
