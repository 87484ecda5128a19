// SPDX-License-Identifier: MIT
/* snapshot_lookup: lookups in a parsed status, and helpers for its strings and lists. It is part of
 * status/snapshot.h. */
#pragma once

#include <stdbool.h>
#include <stddef.h>

struct snapshot;
struct snapshot_list;
struct snapshot_map;
struct snapshot_vip;

/* A failed lookup returns an empty entry, never NULL. `name` may be NULL. */
const struct snapshot_vip *snapshot_vip(const struct snapshot *snapshot, const char *name);
const struct snapshot_node *snapshot_node(const struct snapshot *snapshot, const char *name);
const struct snapshot_node *snapshot_self(const struct snapshot *snapshot);
struct snapshot_entry snapshot_entry(const struct snapshot_map *map, const char *name);

/* Returns true if `name` is the VIP's name, or another spelling of a pool's address. */
bool snapshot_vip_is(const struct snapshot_vip *vip, const char *name);
/* Returns true for a pool's address that no container requests and no node holds. */
bool snapshot_is_free(const struct snapshot_vip *vip);
/* Returns the first VIP at or after `from` that is not free, or NULL. */
const struct snapshot_vip *snapshot_skip_free(const struct snapshot *snapshot,
                                              const struct snapshot_vip *from);
/* Returns true between `migrate prepare` and `migrate finish`, while keepalived may serve the VIP,
 * or any VIP if that is NULL. */
bool snapshot_is_migrating(const struct snapshot *snapshot, const struct snapshot_vip *vip);
/* Counts the VIPs that are not free. */
size_t snapshot_count_vips(const struct snapshot *snapshot);

/* Returns whether both strings are known and equal. */
bool snapshot_equals(const char *text, const char *other);
const char *snapshot_text_or(const char *text, const char *fallback);

bool snapshot_has(const struct snapshot_list *list, const char *text);
/* Returns the first item, or "?". */
const char *snapshot_first(const struct snapshot_list *list);
void snapshot_append(struct snapshot_list *list, const char *text);
