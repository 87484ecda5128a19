// SPDX-License-Identifier: MIT
/* Builds the tree from libyaml's events. libyaml's own loader has no limits or merge keys. */
#include "container/document.h"

#ifndef VG_HAS_YAML

struct document document_read(struct arena *, const char *)
{
    return (struct document){.error = "vipgossip was built without libyaml"};
}

#else

#include "base/value.h"

#include <search.h>
#include <string.h>
#include <yaml.h>

/* The size of a tree whose aliases are expanded. */
struct extent {
    size_t nodes;
    size_t bytes;
    unsigned depth;
};

struct anchor {
    const char *name;
    struct document_node node;
    struct extent extent;
};

struct reader {
    struct arena *arena;
    struct document *document;
    yaml_parser_t parser;
    yaml_event_t event;
    void *anchors;      /* a tsearch() tree of struct anchor */
    struct extent used; /* the totals so far, and the depth of the current node */
    unsigned deepest;   /* the greatest depth that was reached below the current node */
};

/* A list or map that is being filled. */
struct collection {
    const struct document_node **end;
    void *keys; /* a tsearch() tree of the keys of a map */
};

static bool read_node(struct reader *reader, struct document_node *ret);

static bool fail(struct reader *reader, const char *error)
{
    reader->document->error = error;
    reader->document->error_line = (int)reader->event.start_mark.line + 1;
    return false;
}

static bool refuse(struct reader *reader, const char *error)
{
    reader->document->is_too_large = true;
    return fail(reader, error);
}

static bool next_event(struct reader *reader)
{
    yaml_event_delete(&reader->event);
    if (yaml_parser_parse(&reader->parser, &reader->event) != 0)
        return true;
    if (reader->parser.problem == nullptr)
        return refuse(reader, "out of memory");
    reader->document->error = reader->parser.problem;
    if (reader->parser.error != YAML_READER_ERROR)
        reader->document->error_line = (int)reader->parser.problem_mark.line + 1;
    return false;
}

/* Counts a subtree at the current depth. Returns false if that exceeds a limit. */
static bool charge(struct reader *reader, struct extent extent)
{
    reader->used.nodes += extent.nodes;
    reader->used.bytes += extent.bytes;
    if (reader->deepest < reader->used.depth + extent.depth)
        reader->deepest = reader->used.depth + extent.depth;
    if (reader->deepest > DOCUMENT_DEPTH_MAX)
        return refuse(reader, "the YAML is nested more than 64 levels deep");
    if (reader->used.nodes > DOCUMENT_NODES_MAX)
        return refuse(reader, "the YAML has more than 100,000 items, with its aliases expanded");
    if (reader->used.bytes > DOCUMENT_BYTES_MAX)
        return refuse(reader, "the YAML is larger than 4 MiB, with its aliases expanded");
    return true;
}

static void leave_to_arena(void *)
{
}

/* --- anchors --- */

static int compare_anchors(const void *a, const void *b)
{
    return strcmp(((const struct anchor *)a)->name, ((const struct anchor *)b)->name);
}

/* Returns a copy of the name of the anchor that the current event defines, or nullptr. */
static const char *anchor_name(const struct reader *reader)
{
    const yaml_event_t *event = &reader->event;
    const yaml_char_t *name = nullptr;

    if (event->type == YAML_SCALAR_EVENT)
        name = event->data.scalar.anchor;
    else if (event->type == YAML_SEQUENCE_START_EVENT)
        name = event->data.sequence_start.anchor;
    else if (event->type == YAML_MAPPING_START_EVENT)
        name = event->data.mapping_start.anchor;
    return name != nullptr ? arena_format(reader->arena, "%s", (const char *)name) : nullptr;
}

static bool define_anchor(struct reader *reader, const struct anchor *anchor)
{
    struct anchor *copy = arena_alloc(reader->arena, sizeof(*copy));

    if (copy == nullptr)
        return refuse(reader, "out of memory");
    *copy = *anchor;
    struct anchor **slot = tsearch(copy, &reader->anchors, compare_anchors);
    if (slot == nullptr)
        return refuse(reader, "out of memory");
    *slot = copy; /* replaces an earlier anchor of that name */
    return true;
}

/* An anchor is defined only when its node is complete, so no alias can form a cycle. */
static bool read_alias(struct reader *reader, struct document_node *ret)
{
    const struct anchor wanted = {.name = (const char *)reader->event.data.alias.anchor};
    struct anchor *const *found = tfind(&wanted, &reader->anchors, compare_anchors);

    if (found == nullptr)
        return fail(reader, arena_format(reader->arena, "the alias *%.64s is undefined or circular",
                                         wanted.name));
    *ret = (*found)->node;
    return charge(reader, (*found)->extent);
}

/* --- lists and maps --- */

static int compare_keys(const void *a, const void *b)
{
    return strcmp(a, b);
}

static bool append(struct reader *reader, struct collection *to, const struct document_node *node)
{
    struct document_node *copy = arena_alloc(reader->arena, sizeof(*copy));

    if (copy == nullptr)
        return refuse(reader, "out of memory");
    *copy = *node;
    copy->next = nullptr;
    *to->end = copy;
    to->end = &copy->next;
    return true;
}

static bool append_member(struct reader *reader, struct collection *map,
                          const struct document_node *node)
{
    if (tsearch(node->key, &map->keys, compare_keys) == nullptr)
        return refuse(reader, "out of memory");
    return append(reader, map, node);
}

/* Adds the members that `map` lacks, from a map or a list of maps. */
static bool merge(struct reader *reader, struct collection *map, const struct document_node *from)
{
    if (from->kind == DOCUMENT_SCALAR)
        return fail(reader, "<< needs a map or a list of maps");
    for (const struct document_node *one = from->child; one != nullptr; one = one->next) {
        if (from->kind == DOCUMENT_LIST && !merge(reader, map, one))
            return false;
        if (from->kind == DOCUMENT_MAP && tfind(one->key, &map->keys, compare_keys) == nullptr &&
            !append_member(reader, map, one))
            return false;
    }
    return true;
}

static bool read_members(struct reader *reader, struct collection *map)
{
    struct document_node inherited = {.kind = DOCUMENT_LIST};
    struct collection bases = {.end = &inherited.child};
    struct document_node key, value;

    while (next_event(reader)) {
        if (reader->event.type == YAML_MAPPING_END_EVENT)
            return merge(reader, map, &inherited);
        if (!read_node(reader, &key))
            return false;
        /* YAML parses a template's {{ name }} as a map whose key is a map. */
        if (key.kind == DOCUMENT_MAP)
            return fail(reader, "found a template placeholder");
        if (!next_event(reader) || !read_node(reader, &value))
            return false;
        value.key = key.text;
        if (!(strcmp(key.text, "<<") == 0 ? append(reader, &bases, &value)
                                          : append_member(reader, map, &value)))
            return false;
    }
    return false;
}

/* Reads the items of a list, or the documents of the stream. */
static bool read_items(struct reader *reader, struct collection *list)
{
    struct document_node item;

    while (next_event(reader)) {
        const yaml_event_type_t type = reader->event.type;

        if (type == YAML_SEQUENCE_END_EVENT || type == YAML_STREAM_END_EVENT)
            return true;
        if (type == YAML_DOCUMENT_START_EVENT || type == YAML_DOCUMENT_END_EVENT)
            continue;
        if (!read_node(reader, &item) || !append(reader, list, &item))
            return false;
    }
    return false;
}

static bool read_collection(struct reader *reader, struct document_node *ret)
{
    const bool is_map = reader->event.type == YAML_MAPPING_START_EVENT;
    struct collection children = {.end = &ret->child};

    if (!charge(reader, (struct extent){.nodes = 1, .depth = 1}))
        return false;
    ret->kind = is_map ? DOCUMENT_MAP : DOCUMENT_LIST;
    reader->used.depth++;
    const bool is_read = is_map ? read_members(reader, &children) : read_items(reader, &children);
    reader->used.depth--;
    tdestroy(children.keys, leave_to_arena);
    return is_read;
}

/* --- nodes --- */

static bool read_scalar(struct reader *reader, struct document_node *ret)
{
    const char *text = (const char *)reader->event.data.scalar.value;
    const size_t length = reader->event.data.scalar.length;
    const bool is_null = reader->event.data.scalar.style == YAML_PLAIN_SCALAR_STYLE &&
                         (length == 0 || value_is_in("~ null Null NULL ", text));

    if (strlen(text) != length)
        return fail(reader, "found a NUL character");
    if (!is_null) {
        ret->kind = DOCUMENT_SCALAR;
        ret->text = arena_text(reader->arena, text, length);
    }
    return charge(reader, (struct extent){.nodes = 1, .bytes = length});
}

static bool read_content(struct reader *reader, struct document_node *ret)
{
    *ret = (struct document_node){.kind = DOCUMENT_NULL, .key = "", .text = ""};
    if (reader->event.type == YAML_ALIAS_EVENT)
        return read_alias(reader, ret);
    if (reader->event.type == YAML_SCALAR_EVENT)
        return read_scalar(reader, ret);
    return read_collection(reader, ret);
}

/* Reads the node that begins with the current event, and measures it for its anchor. */
static bool read_node(struct reader *reader, struct document_node *ret)
{
    const char *name = anchor_name(reader);
    const struct extent before = reader->used;
    const unsigned deepest_before = reader->deepest;

    reader->deepest = before.depth;
    if (!read_content(reader, ret))
        return false;
    const struct extent extent = {.nodes = reader->used.nodes - before.nodes,
                                  .bytes = reader->used.bytes - before.bytes,
                                  .depth = reader->deepest - before.depth};

    if (reader->deepest < deepest_before)
        reader->deepest = deepest_before;
    return name == nullptr || define_anchor(reader, &(struct anchor){name, *ret, extent});
}

struct document document_read(struct arena *arena, const char *text)
{
    struct document ret = {};
    struct reader reader = {.arena = arena, .document = &ret};

    /* libyaml takes quadratic time for %TAG directives. It does so before it returns an event, so
     * the limits could not stop it. */
    if (strstr(text, "%TAG ") != nullptr)
        return (struct document){.error = "%TAG directives are not supported"};
    if (yaml_parser_initialize(&reader.parser) == 0)
        return (struct document){.error = "out of memory", .is_too_large = true};
    yaml_parser_set_input_string(&reader.parser, (const unsigned char *)text, strlen(text));
    if (!next_event(&reader) || !read_items(&reader, &(struct collection){.end = &ret.roots}))
        ret.roots = nullptr;
    tdestroy(reader.anchors, leave_to_arena);
    yaml_event_delete(&reader.event);
    yaml_parser_delete(&reader.parser);
    return ret;
}

#endif
