// SPDX-License-Identifier: MIT
/* unit: what systemd knows about a unit, and what the unit's files say. */
#pragma once

#include <limits.h>
#include <stddef.h>

#define UNIT_DAEMON     "vipgossipd.service"
#define UNIT_BOOT_ORDER "vipgossip-boot-order.service" /* written by `vipgossip migrate` */

/* One word of a property: the name of a unit, or a path. */
struct unit_word {
    char text[PATH_MAX];
};

struct unit {
    char *properties; /* KEY=VALUE, each ended by a NUL; nullptr if systemd did not answer */
    size_t size;
};

/* The caller must call unit_free(), even after a failure. */
struct unit unit_show(const char *name);
/* The same, with the path of systemctl, so that a test can provide its own. */
struct unit unit_show_with(const char *systemctl, const char *name);
void unit_free(struct unit unit);

/* Returns the value of a property, or "". */
const char *unit_get(const struct unit *unit, const char *key);
bool unit_has(const struct unit *unit, const char *key, const char *value);

/* Returns true if the unit is running, starting or stopping. */
bool unit_is_up(const struct unit *unit);
/* Returns true if systemd has generated the unit from an init script. */
bool unit_is_init_script(const struct unit *unit);
/* Returns the file from which a generator such as Podman's Quadlet writes the unit, or nullptr. An
 * init script does not count, because systemctl can enable and disable it. */
const char *unit_find_source(const struct unit *unit);
/* Returns true if systemd has yet to start or to stop the unit, or is doing so. */
bool unit_has_job(const struct unit *unit);

/* Copies the next word of a list and advances `*at`. Returns false at the end of the list. */
bool unit_next_word(const char **at, struct unit_word *ret);

#define EACH_UNIT_WORD(word, list) \
    for (const char *word##_rest = (list); unit_next_word(&word##_rest, &(word));)

/* Returns where the value begins if a line such as "KEY = value" assigns one to `key`, or nullptr.
 */
const char *unit_value_of(const char *line, const char *key);
/* Reads what a file assigns to `key` last. Returns false if the file has no such line. */
bool unit_read_setting(const char *path, const char *key, struct unit_word *ret);

/* Finds the first of the unit's files in which a line `key=` lists the unit `other`, under any of
 * its names. */
bool unit_find_setting(const struct unit *unit, const char *key, const struct unit *other,
                       struct unit_word *ret_path);
