// SPDX-License-Identifier: MIT
/* local_host: facts about the host that import runs on, used to convert its own keepalived.conf. */
#pragma once

#include "base/arena.h"
#include "base/value.h"

struct local_address {
    const struct local_address *next;
    const char *interface;
    struct value_address value;
};

/* Returns true if `path` is below /etc/keepalived, or wherever else this host's keepalived has its
 * default file. */
bool local_is_keepalived_path(const char *path);

/* Returns the host name up to the first dot, which is keepalived's ID for @ID lines. */
const char *local_name(struct arena *arena);

/* Returns this host's addresses with their prefix lengths, except IPv6 link-local ones. */
const struct local_address *local_addresses(struct arena *arena);

/* Looks up an executable by path, or by name in the daemon's PATH. Returns its path, or nullptr. */
const char *local_find_program(struct arena *arena, const char *path);

/* Returns true for an executable script that has no #! line. */
bool local_lacks_interpreter(const char *path);

enum local_access {
    LOCAL_ABSENT, /* there is no such file, but a check could see it */
    LOCAL_PUBLIC,
    LOCAL_PRIVATE, /* by its mode, its directory's mode, or the daemon's unit */
};

/* Returns whether a check without a `user` could read the file. */
enum local_access local_find_access(const char *path);
