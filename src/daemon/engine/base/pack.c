// SPDX-License-Identifier: MIT
#include "base/pack.h"

#include <stdlib.h>
#include <string.h>

#include "core/view.h"

#define PACK_BYTES_FIRST 2048
#define HEADER_BYTES_MAX 5 /* longest header of a map or an array */

static bool grow(struct pack *pack, size_t needed)
{
    size_t capacity = pack->capacity == 0 ? PACK_BYTES_FIRST : pack->capacity;

    while (capacity < needed)
        capacity *= 2;
    if (capacity > PACK_BYTES_MAX)
        return false;
    char *bytes = realloc(pack->bytes, capacity);
    if (bytes == nullptr)
        return false;
    pack->bytes = bytes;
    pack->capacity = capacity;
    return true;
}

/* The write callback for msgpack-c. */
static int append(void *data, const char *bytes, size_t length)
{
    struct pack *pack = data;

    if (!pack->failed && pack->length + length > pack->capacity)
        pack->failed = !grow(pack, pack->length + length);
    if (pack->failed)
        return -1;
    memcpy(pack->bytes + pack->length, bytes, length);
    pack->length += length;
    return 0;
}

void pack_init(struct pack *pack)
{
    memset(pack, 0, sizeof *pack);
    msgpack_packer_init(&pack->packer, pack, append);
}

void pack_free(struct pack *pack)
{
    free(pack->bytes);
    pack->bytes = nullptr;
}

/* Counts one value in the open map or array, and returns the packer. */
static msgpack_packer *next_value(struct pack *pack)
{
    if (pack->depth > 0)
        pack->nests[pack->depth - 1].values++;
    return &pack->packer;
}

static void begin_nest(struct pack *pack, bool is_map)
{
    if (pack->depth == PACK_DEPTH_MAX) {
        pack->failed = true;
        return;
    }
    (void)next_value(pack);
    pack->nests[pack->depth++] = (struct pack_nest){.begin = pack->length, .is_map = is_map};
}

void pack_map(struct pack *pack)
{
    begin_nest(pack, true);
}

/* The header's size depends on the element count, so it is packed last and moved to the front. */
void pack_end(struct pack *pack)
{
    if (pack->depth == 0) {
        pack->failed = true;
        return;
    }
    const struct pack_nest *nest = &pack->nests[--pack->depth];
    const size_t end = pack->length;
    char header[HEADER_BYTES_MAX];

    (void)(nest->is_map ? msgpack_pack_map(&pack->packer, nest->values / 2)
                        : msgpack_pack_array(&pack->packer, nest->values));
    if (pack->failed)
        return;
    const size_t size = pack->length - end;
    memcpy(header, pack->bytes + end, size);
    memmove(pack->bytes + nest->begin + size, pack->bytes + nest->begin, end - nest->begin);
    memcpy(pack->bytes + nest->begin, header, size);
}

void pack_text(struct pack *pack, const char *text)
{
    (void)(text == nullptr ? msgpack_pack_nil(next_value(pack))
                           : msgpack_pack_str_with_body(next_value(pack), text, strlen(text)));
}

void pack_error(struct pack *pack, const char *text)
{
    pack_map(pack);
    if (text != nullptr)
        pack_key_text(pack, "error", text);
    pack_end(pack);
}

void pack_raw(struct pack *pack, const char *bytes, size_t length)
{
    (void)next_value(pack);
    (void)append(pack, bytes, length);
}

void pack_key_map(struct pack *pack, const char *key)
{
    pack_text(pack, key);
    pack_map(pack);
}

void pack_key_array(struct pack *pack, const char *key)
{
    pack_text(pack, key);
    begin_nest(pack, false);
}

void pack_key_text(struct pack *pack, const char *key, const char *text)
{
    pack_text(pack, key);
    pack_text(pack, text);
}

void pack_key_int(struct pack *pack, const char *key, int64_t value)
{
    pack_text(pack, key);
    (void)msgpack_pack_int64(next_value(pack), value);
}

void pack_key_uint(struct pack *pack, const char *key, uint64_t value)
{
    pack_text(pack, key);
    (void)msgpack_pack_uint64(next_value(pack), value);
}

void pack_key_bool(struct pack *pack, const char *key, bool value)
{
    pack_text(pack, key);
    (void)(value ? msgpack_pack_true(next_value(pack)) : msgpack_pack_false(next_value(pack)));
}

void pack_key_double(struct pack *pack, const char *key, double value)
{
    pack_text(pack, key);
    (void)msgpack_pack_double(next_value(pack), value);
}

void pack_key_nil(struct pack *pack, const char *key)
{
    pack_text(pack, key);
    pack_text(pack, nullptr);
}

void pack_key_uint_if(struct pack *pack, const char *key, bool is_known, uint64_t value)
{
    if (is_known)
        pack_key_uint(pack, key, value);
    else
        pack_key_nil(pack, key);
}

void pack_key_duration(struct pack *pack, const char *key, uint64_t span_ns, uint64_t unit_ns)
{
    pack_key_uint_if(pack, key, span_ns != VIEW_UNKNOWN_NS, span_ns / unit_ns);
}

void pack_key_age(struct pack *pack, const char *key, struct mono then, struct mono now)
{
    pack_key_duration(pack, key, then.ns == 0 ? VIEW_UNKNOWN_NS : mono_elapsed(now, then),
                      NS_PER_MS);
}

void pack_key_addresses(struct pack *pack, const struct conf_address *addresses, unsigned count,
                        bool with_prefix)
{
    char text[CONF_ADDRESS_TEXT];

    pack_key_array(pack, "addresses");
    for (unsigned i = 0; i < count; i++)
        pack_text(pack, conf_address_text(&addresses[i], with_prefix, text));
    pack_end(pack);
}

void pack_key_bool_if(struct pack *pack, const char *key, bool is_known, bool value)
{
    if (is_known)
        pack_key_bool(pack, key, value);
    else
        pack_key_nil(pack, key);
}
