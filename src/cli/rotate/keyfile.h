// SPDX-License-Identifier: MIT
/*
 * keyfile: edits the text of a key file during a rotation, and replaces the file atomically.
 *
 * The new key gets a line of its own, with a comment that marks it as new: the last line after
 * `add`, the first after `switch`. The rest of the text is preserved, and in the end the new key is
 * where the old one was.
 */
#pragma once

#include "conf/key.h"

#include <limits.h>
#include <stddef.h>

#define KEYTEXT_MAX  4096 /* the daemon refuses a file of this size or larger */
#define KEYTEXT_MARK " # new key, added by vipgossip rotate"
#define KEYTEXT_NONE (-1)

struct keytext {
    char text[KEYTEXT_MAX];
    int count;                  /* number of keys: 1 or 2 */
    uint8_t keys[2][KEY_BYTES]; /* in the order of the text */
    size_t offsets[2];          /* position of each key in the text */
    int marked;                 /* index of the new key, or KEYTEXT_NONE */
};

enum keytext_place {
    KEYTEXT_SECOND, /* the new key is only accepted */
    KEYTEXT_FIRST,  /* the new key is used for sending */
    KEYTEXT_ALONE,
};

/* Finds the keys in `keytext->text`. Returns false unless there is one key, or two different
 * ones. */
bool keytext_parse(struct keytext *keytext);

/* Returns the index of the key, or KEYTEXT_NONE. */
int keytext_find(const struct keytext *keytext, const uint8_t key[static KEY_BYTES]);

/* Copies `before` to `ret`, with the new `key` at `place`. `before` must contain a different key;
 * the first such key is the old one. Returns false if the text would be too long. */
bool keytext_insert(const struct keytext *before, const uint8_t key[static KEY_BYTES],
                    enum keytext_place place, struct keytext *ret);

struct keyfile {
    int directory; /* descriptor that holds the lock */
    int original;  /* descriptor of the file as it was opened */
    char name[NAME_MAX + 1];
};

/* Opens and locks a key file; the caller closes `ret`. Returns 0 or -errno: -EWOULDBLOCK if another
 * process holds the lock. */
[[nodiscard]] int keyfile_open(const char *path, struct keyfile *ret);
void keyfile_close(const struct keyfile *file);

/* Reads the rest of a file as a string. Returns 0 or -errno: -EINVAL if it is too long or
 * binary. */
[[nodiscard]] int keyfile_read(int fd, char *text, size_t size);

/* Replaces the file, or the target of a symbolic link, preserving owner, group, mode and extended
 * attributes. Returns 0, or -errno with the file unchanged. */
[[nodiscard]] int keyfile_replace(const struct keyfile *file, const char *text);
