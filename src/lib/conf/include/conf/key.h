// SPDX-License-Identifier: MIT
/*
 * Key files: the cluster key (one or two lines of base64, 32 bytes each; the first is used for
 * sending, both are accepted) and the node key (one line). A file that others can read is refused,
 * except below /run/secrets.
 */
#pragma once

#include "conf/conf.h"

#include <sys/types.h>

struct conf_keys {
    uint8_t cluster_count; /* 1 or 2 */
    uint8_t cluster[2][KEY_BYTES];
    bool has_node_key;
    uint8_t node_key[KEY_BYTES]; /* Ed25519 seed of this node, from node_key_file */
};

/*
 * Reads the cluster keys (key_file or key_text) and the node key. After conf_set_self(), the node
 * key must also match the local node's public_key. Also fails if the other secret, webhook_file,
 * could not be read. Returns 0, or -1 with `error` filled and `ret` untouched.
 */
int conf_keys_read(const struct conf *conf, struct conf_keys *ret, struct conf_error *error);

/* Decodes a key of 44 base64 characters, ignoring surrounding white space. Returns 0 or -1. */
int conf_key_parse(const char *text, size_t length, uint8_t ret_key[static KEY_BYTES]);

/* Returns the next word of a key file, or "" at the end. Skips white space, commas, quotes, byte
 * order marks and # comments, and adds the skipped lines to `*line`. */
const char *conf_key_next(const char *text, size_t *ret_length, int *line);

/* Returns true for a path in /run/secrets, where Docker creates files with the fixed mode 0444. */
bool conf_key_path_is_secret(const char *path);

/* Returns true if a key file's mode gives any access to others, or write access to the group. */
bool conf_key_is_exposed(const char *path, mode_t mode);

/* Detects UTF-16, with or without a byte order mark. Notepad may save files in this encoding. */
bool conf_is_utf16(const char *text, size_t length);

#define CONF_KEY_TEXT 45
/* Encodes a key in base64. */
void conf_key_text(const uint8_t key[static KEY_BYTES], char text[static CONF_KEY_TEXT]);
