// SPDX-License-Identifier: MIT
#include "keyfile.h"

#include "common/fd.h"
#include "text/atomic_file.h"
#include "text/textfile.h"
#include "text/utf8.h"

#include <errno.h>
#include <fcntl.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#define KEY_LENGTH  (CONF_KEY_TEXT - 1)
#define PUNCTUATION " \t\r,\"'"

static size_t length_of_prefix(const char *text, const char *prefix)
{
    return strncmp(text, prefix, strlen(prefix)) == 0 ? strlen(prefix) : 0;
}

bool keytext_parse(struct keytext *keytext)
{
    const char *word = keytext->text;
    size_t length = 0;
    int line = 1;

    keytext->count = 0;
    keytext->marked = KEYTEXT_NONE;
    while (*(word = conf_key_next(word + length, &length, &line)) != '\0') {
        const int index = keytext->count;

        if (index == 2 || conf_key_parse(word, length, keytext->keys[index]) < 0 ||
            keytext_find(keytext, keytext->keys[index]) != KEYTEXT_NONE)
            return false;
        keytext->offsets[index] = (size_t)(word - keytext->text);
        if (length_of_prefix(word + length, KEYTEXT_MARK) > 0)
            keytext->marked = index;
        keytext->count++;
    }
    return keytext->count > 0;
}

int keytext_find(const struct keytext *keytext, const uint8_t key[static KEY_BYTES])
{
    for (int i = 0; i < keytext->count; i++)
        if (sodium_memcmp(keytext->keys[i], key, KEY_BYTES) == 0)
            return i;
    return KEYTEXT_NONE;
}

static void cut(char *begin, const char *end)
{
    memmove(begin, end, strlen(end) + 1);
}

/* Removes a key, and its line if nothing else is on it. */
static void cut_key(struct keytext *keytext, int index)
{
    char *key = keytext->text + keytext->offsets[index];
    char *first = keytext->text + utf8_bom_length(keytext->text);
    char *line = key;

    cut(key, key + KEY_LENGTH + length_of_prefix(key + KEY_LENGTH, KEYTEXT_MARK));
    while (line > first && line[-1] != '\n')
        line--;
    const char *end = line + strspn(line, PUNCTUATION);
    if (*end == '\n' || *end == '\0')
        cut(line, *end == '\n' ? end + 1 : end);
}

/* Removes the new key and KEYTEXT_MARK, leaving only the old key. */
static void remove_new_key(struct keytext *keytext, const uint8_t new_key[static KEY_BYTES])
{
    if (keytext->count == 2) {
        cut_key(keytext, keytext_find(keytext, new_key) == 0 ? 0 : 1);
        (void)keytext_parse(keytext);
    }
    char *after = keytext->text + keytext->offsets[0] + KEY_LENGTH;
    cut(after, after + length_of_prefix(after, KEYTEXT_MARK));
}

bool keytext_insert(const struct keytext *before, const uint8_t key[static KEY_BYTES],
                    enum keytext_place place, struct keytext *ret)
{
    struct keytext old = *before;
    char word[CONF_KEY_TEXT];
    int length;

    remove_new_key(&old, key);
    conf_key_text(key, word);
    if (place == KEYTEXT_SECOND) {
        length = snprintf(ret->text, sizeof(ret->text), "%s%s%s" KEYTEXT_MARK "\n", old.text,
                          old.text[strlen(old.text) - 1] == '\n' ? "" : "\n", word);
    } else if (place == KEYTEXT_FIRST) {
        const int mark = (int)utf8_bom_length(old.text);

        length = snprintf(ret->text, sizeof(ret->text), "%.*s%s" KEYTEXT_MARK "\n%s", mark,
                          old.text, word, old.text + mark);
    } else {
        memcpy(old.text + old.offsets[0], word, KEY_LENGTH);
        length = snprintf(ret->text, sizeof(ret->text), "%s", old.text);
    }
    sodium_memzero(&old, sizeof(old));
    sodium_memzero(word, sizeof(word));
    return length < KEYTEXT_MAX && keytext_parse(ret);
}

#define DRAFT_NAME     ".vipgossip-rotate.tmp" /* NAME.new might be the operator's own file */
#define ACL_XATTR      "system.posix_acl_access"
#define ATTRIBUTES_MAX 4096 /* buffer size for the list of xattr names, and for one value */

int keyfile_open(const char *path, struct keyfile *ret)
{
    char real[PATH_MAX];

    if (realpath(path, real) == nullptr)
        return -errno;
    char *name = strrchr(real, '/') + 1;
    (void)snprintf(ret->name, sizeof(ret->name), "%.*s", NAME_MAX, name);
    *name = '\0';
    ret->directory = open(real, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (ret->directory < 0)
        return -errno;
    /* Lock the directory, because a lock on the file would be lost when the file is replaced. */
    ret->original = flock(ret->directory, LOCK_EX | LOCK_NB) < 0
                        ? -1
                        : openat(ret->directory, ret->name,
                                 O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
    return ret->original >= 0 ? 0 : fd_fail(ret->directory);
}

void keyfile_close(const struct keyfile *file)
{
    (void)close(file->original);
    (void)close(file->directory);
}

int keyfile_read(int fd, char *text, size_t size)
{
    const ssize_t length = textfile_read_fd(fd, text, size);
    char more[2];

    if (length < 0)
        return (int)length;
    return strlen(text) == (size_t)length && textfile_read_fd(fd, more, sizeof(more)) == 0
               ? 0
               : -EINVAL;
}

[[nodiscard]] static int copy_attributes(int from, int to)
{
    char names[ATTRIBUTES_MAX];
    char value[ATTRIBUTES_MAX];
    const ssize_t length = flistxattr(from, names, sizeof(names));

    if (length < 0)
        return errno == ENOTSUP ? 0 : -errno;
    (void)fremovexattr(to, ACL_XATTR); /* drop the ACL inherited from the directory */
    for (const char *name = names; name < names + length; name += strlen(name) + 1) {
        /* These two attributes are the kernel's hashes of the old contents. */
        if (strcmp(name, "security.ima") == 0 || strcmp(name, "security.evm") == 0)
            continue;
        const ssize_t size = fgetxattr(from, name, value, sizeof(value));
        if (size < 0 || (fsetxattr(to, name, value, (size_t)size, 0) < 0 && errno != ENOTSUP))
            return -errno;
    }
    return 0;
}

/* Gives the draft the owner, attributes and mode of the key file `arg`. */
[[nodiscard]] static int copy_permissions(int fd, const void *arg)
{
    const struct keyfile *file = arg;
    struct stat status;

    if (fstat(file->original, &status) < 0 || fchown(fd, status.st_uid, status.st_gid) < 0)
        return -errno;
    const int error = copy_attributes(file->original, fd);
    if (error < 0)
        return error;
    return fchmod(fd, status.st_mode & ACCESSPERMS) < 0 ? -errno : 0;
}

int keyfile_replace(const struct keyfile *file, const char *text)
{
    const struct atomic_file copy = {.directory = file->directory,
                                     .name = file->name,
                                     .draft = DRAFT_NAME,
                                     .mode = 0600,
                                     .is_synced = true,
                                     .prepare = copy_permissions,
                                     .arg = file};
    const int error = atomic_file_write(&copy, text, strlen(text));

    if (error == 0)
        (void)fsync(file->directory); /* the file is replaced even if this fails */
    return error;
}
