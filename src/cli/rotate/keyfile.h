// SPDX-License-Identifier: MIT
/*
 * keyfile: edits the text of a key file during a rotation, and replaces the file atomically.
 *
 * The new key gets a line of its own, with a comment that marks it as new: the last line after
 * `add`, the first after `switch`. The rest of the text is preserved, and in the end the new key is
 * where the old one was.
 */
#ifndef ROTATE_KEYFILE_H
#define ROTATE_KEYFILE_H

#include "conf/key.h"

#include <limits.h>
#include <stddef.h>

#define KEYTEXT_MAX  4096 /* the daemon refuses a file of this size */
#define KEYTEXT_MARK " # new key, added by vipgossip rotate"
#define KEYTEXT_NONE (-1)

struct keytext {
    char text[KEYTEXT_MAX];
    int count;                       /* of keys: 1 or 2 */
    uint8_t keys[2][CONF_KEY_BYTES]; /* in the order of the text */
    size_t offsets[2];               /* of each in the text */
    int marked;                      /* index of the new key, or KEYTEXT_NONE */
};

enum keytext_place {
    KEYTEXT_SECOND, /* accepted */
    KEYTEXT_FIRST,  /* used */
    KEYTEXT_ALONE,
};

/* Finds the keys in `keytext->text`. False: it is not one key or two different ones. */
bool keytext_parse(struct keytext *keytext);

/* The index of that key, or KEYTEXT_NONE. */
int keytext_find(const struct keytext *keytext, const uint8_t key[static CONF_KEY_BYTES]);

/*
 * Makes `ret` from `before`, with the new `key` in that place. The old key is the first one of
 * `before` that differs from it; there has to be one. False: the text would be too long.
 */
bool keytext_place(const struct keytext *before, const uint8_t key[static CONF_KEY_BYTES],
                   enum keytext_place place, struct keytext *ret);

struct keyfile {
    int directory; /* locked */
    int original;  /* the file as it was found */
    char name[NAME_MAX + 1];
};

/* Returns 0, and `ret` is to be closed; or -errno. -EWOULDBLOCK: another process has it open. */
int keyfile_open(const char *path, struct keyfile *ret);
void keyfile_close(const struct keyfile *file);

/* Reads the rest of any file as a string. 0 or -errno; -EINVAL: too long, or not text. */
int keyfile_read(int fd, char *text, size_t size);

/* Returns 0, or -errno: then the file is unchanged. */
int keyfile_replace(const struct keyfile *file, const char *text);

#endif
