// SPDX-License-Identifier: MIT
/*
 * pack: writes msgpack to a bounded, growing buffer. Maps and arrays count their own elements. A
 * failure is sticky, so callers test `failed` once at the end.
 */
#pragma once

#include <msgpack.h>
#include <stddef.h>
#include <stdint.h>

#include "conf/conf.h"
#include "core/mono.h"

/* Enough for 64 nodes, 32 VIPs and 1000 addresses with the longest names. */
#define PACK_BYTES_MAX (1024 * 1024)

#define PACK_DEPTH_MAX 8 /* nesting of maps and arrays */

struct pack_nest {
    size_t begin;  /* offset of the first element; pack_end() inserts the header here */
    size_t values; /* number of elements, including keys */
    bool is_map;
};

struct pack {
    msgpack_packer packer;
    char *bytes;
    size_t length;
    size_t capacity;
    struct pack_nest nests[PACK_DEPTH_MAX];
    unsigned depth;
    bool failed; /* an error occurred, so `bytes` is incomplete */
};

void pack_init(struct pack *pack);
void pack_free(struct pack *pack);

/* Opens a map, which takes all values up to the matching pack_end(). */
void pack_map(struct pack *pack);
void pack_end(struct pack *pack);

/* Packs a string, or nil if `text` is nullptr. */
void pack_text(struct pack *pack, const char *text);

/* Packs the refusal of a request (ipc/control.h), or the empty reply if `text` is nullptr. */
void pack_error(struct pack *pack, const char *text);

/* Appends a value that is already encoded. */
void pack_raw(struct pack *pack, const char *bytes, size_t length);

/* Each of these packs a key and its value into the open map. */
void pack_key_map(struct pack *pack, const char *key);
void pack_key_array(struct pack *pack, const char *key);
void pack_key_text(struct pack *pack, const char *key, const char *text);
void pack_key_int(struct pack *pack, const char *key, int64_t value);
void pack_key_uint(struct pack *pack, const char *key, uint64_t value);
void pack_key_bool(struct pack *pack, const char *key, bool value);
void pack_key_double(struct pack *pack, const char *key, double value);
void pack_key_nil(struct pack *pack, const char *key);

/* Packs `value` if it is known, otherwise nil. */
void pack_key_bool_if(struct pack *pack, const char *key, bool is_known, bool value);
void pack_key_uint_if(struct pack *pack, const char *key, bool is_known, uint64_t value);
/* Packs `span_ns` in units of `unit_ns`, or nil for VIEW_UNKNOWN_NS. */
void pack_key_duration(struct pack *pack, const char *key, uint64_t span_ns, uint64_t unit_ns);
/* Packs the milliseconds since `then`, or nil if `then` is 0. */
void pack_key_age(struct pack *pack, const char *key, struct mono then, struct mono now);
/* Packs an array of addresses under the key "addresses". */
void pack_key_addresses(struct pack *pack, const struct conf_address *addresses, unsigned count,
                        bool with_prefix);
