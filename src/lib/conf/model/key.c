// SPDX-License-Identifier: MIT
/* Reads and validates the cluster keys and the node key. */
#include "model/key.h"

#include "model/fail.h"

#include "conf/key.h"
#include "text/buffer.h"
#include "text/textfile.h"
#include "text/utf8.h"

#include <errno.h>
#include <fcntl.h>
#include <sodium.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define KEY_FILE_MAX 4096

/* What to do about a missing or damaged key file. A new key cannot replace a damaged one. */
struct advice {
    const char *missing;
    const char *damaged;
};
static const struct advice cluster_advice = {
    "copy the key from another node, or generate the first key with: vipgossip keygen",
    "copy the key from another node",
};
static const struct advice node_advice = {
    "generate a key with: vipgossip keygen",
    "restore the key from a backup; a new key needs a new public_key in the configuration of every "
    "node",
};

static int file_check(const struct conf_place *place, const struct advice *advice, int fd)
{
    struct stat status;
    if (fstat(fd, &status) < 0)
        return conf_fail(place, "cannot stat the file: %s", strerror(errno));
    if (S_ISDIR(status.st_mode))
        return conf_fail(place,
                         "is a directory, which Docker creates when the source of a bind mount is "
                         "missing" CONF_ADVICE "remove it, and %s",
                         advice->missing);
    if (!S_ISREG(status.st_mode))
        return conf_fail(place, "not a regular file");
    if (conf_key_is_exposed(place->file, status.st_mode))
        return conf_fail(place, "permissions %04o are too open" CONF_ADVICE "run: chmod 600 %s",
                         (unsigned)(status.st_mode & 07777), place->file);
    return 0;
}

static int file_read(const struct conf_place *place, const struct advice *advice,
                     char text[static KEY_FILE_MAX + 1])
{
    int fd = open(place->file, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);
    if (fd < 0 && errno == ENOENT)
        return conf_fail(place, "no such file" CONF_ADVICE "%s %s", advice->missing, place->file);
    if (fd < 0)
        return conf_fail_open(place, errno);
    int result = file_check(place, advice, fd);
    text[0] = '\0';
    const ssize_t length = result == 0 ? textfile_read_fd(fd, text, KEY_FILE_MAX + 1) : 0;
    if (length < 0)
        result = conf_fail(place, "cannot be read: %s", strerror((int)-length));
    (void)close(fd);
    if (result == 0 && length == KEY_FILE_MAX)
        result = conf_fail(place, "too large for a key file" CONF_ADVICE "%s", advice->damaged);
    else if (result == 0 && conf_is_utf16(text, (size_t)length))
        result = conf_fail(place, CONF_UTF16_TEXT);
    else if (result == 0 && strlen(text) != (size_t)length)
        result = conf_fail(place, "contains NUL bytes" CONF_ADVICE "%s", advice->damaged);
    return result;
}

static int parse_keys(const struct conf_place *place, const struct advice *advice, const char *text,
                      struct conf_keys *ret)
{
    struct conf_place here = *place;
    size_t length;
    int line = 1;
    ret->cluster_count = 0;
    while (*(text = conf_key_next(text, &length, &line)) != '\0') {
        here.line = place->file != nullptr ? line : 0;
        if (ret->cluster_count == 2)
            return conf_fail(&here, "too many keys" CONF_ADVICE "the limit is two");
        uint8_t *key = ret->cluster[ret->cluster_count];
        if (conf_key_parse(text, length, key) < 0)
            return conf_fail(&here,
                             "not a valid key (expected 44 base64 characters, as printed by "
                             "'vipgossip keygen')" CONF_ADVICE "%s",
                             advice->damaged);
        if (ret->cluster_count == 1 && sodium_memcmp(ret->cluster[0], key, KEY_BYTES) == 0)
            return conf_fail(&here, "the two keys are identical" CONF_ADVICE "remove one of them");
        ret->cluster_count++;
        text += length;
    }
    return ret->cluster_count > 0
               ? 0
               : conf_fail(place, "contains no key" CONF_ADVICE "%s", advice->damaged);
}

static int file_keys_read(const struct conf_place *place, const struct advice *advice,
                          struct conf_keys *ret)
{
    char text[KEY_FILE_MAX + 1];
    const int result =
        file_read(place, advice, text) < 0 ? -1 : parse_keys(place, advice, text, ret);
    sodium_memzero(text, sizeof(text));
    return result;
}

static int node_key_read(const struct conf *conf, struct conf_keys *keys, struct conf_error *error)
{
    if (conf->node_key_file[0] == '\0')
        return 0;
    struct conf_place place = {conf->node_key_file, 0, nullptr, error};
    struct conf_keys found = {};
    int result = file_keys_read(&place, &node_advice, &found);
    if (result == 0 && found.cluster_count != 1)
        result = conf_fail(&place, "contains two keys" CONF_ADVICE
                                   "a node key file must contain exactly one");
    if (result == 0) {
        memcpy(keys->node_key, found.cluster[0], sizeof(keys->node_key));
        keys->has_node_key = true;
    }
    sodium_memzero(&found, sizeof(found));
    return result;
}

/* Verifies that the node key matches the local node's public_key; peers would drop its packets
 * otherwise. */
static int own_key_check(const struct conf *conf, const struct conf_keys *keys,
                         struct conf_error *error)
{
    int self = conf_node_index(conf, conf->self_name);
    if (self < 0)
        return 0;
    const struct conf_node *node = &conf->nodes[self];
    struct conf_place place = {conf->node_key_file, 0, nullptr, error};
    if (node->has_public_key && !keys->has_node_key) {
        place.file = conf->key_file;
        return conf_fail(&place,
                         "the cluster key is not enough: node \"%s\" has a public_key, so set "
                         "node_key_file to the matching private key",
                         node->name);
    }
    if (!keys->has_node_key)
        return 0;
    uint8_t public_key[crypto_sign_PUBLICKEYBYTES], secret_key[crypto_sign_SECRETKEYBYTES];
    (void)crypto_sign_seed_keypair(public_key, secret_key, keys->node_key);
    sodium_memzero(secret_key, sizeof(secret_key));
    char text[CONF_KEY_TEXT];
    conf_key_text(public_key, text);
    if (node->has_public_key &&
        sodium_memcmp(public_key, node->public_key, sizeof(public_key)) == 0)
        return 0;
    /* Let conf_fail() write only the location, as it would redact the public key. */
    (void)conf_fail(&place, "%s", "");
    if (!node->has_public_key)
        (void)buffer_append_or_mark(error->text, sizeof(error->text),
                                    "node \"%s\" needs public_key = \"%s\" to match this key",
                                    node->name, text);
    else
        (void)buffer_append_or_mark(
            error->text, sizeof(error->text),
            "the public key for this key is %s, but node \"%s\" has a different public_key", text,
            node->name);
    return -1;
}

static int webhook_file_check(const struct conf *conf, struct conf_error *error)
{
    const struct conf_place place = {conf->webhook_file, 0, "webhook_file", error};
    if (conf->webhook_file_errno == ENOENT)
        return conf_fail(&place, "cannot be opened: %s" CONF_ADVICE "%s", strerror(ENOENT),
                         "write the webhook's URL into that file, or copy it from another node");
    return conf->webhook_file_errno == 0 ? 0 : conf_fail_open(&place, conf->webhook_file_errno);
}

int conf_keys_read(const struct conf *conf, struct conf_keys *ret, struct conf_error *error)
{
    const struct conf_place variable = {nullptr, 0, "VIPGOSSIP_KEY", error};
    const struct conf_place file = {conf->key_file, 0, nullptr, error};
    struct conf_keys keys = {};
    error->text[0] = '\0';
    int result = conf->key_text[0] != '\0' ? conf_keys_read_text(&variable, conf->key_text, &keys)
                                           : file_keys_read(&file, &cluster_advice, &keys);
    if (result == 0)
        result = node_key_read(conf, &keys, error);
    if (result == 0)
        result = own_key_check(conf, &keys, error);
    if (result == 0)
        result = webhook_file_check(conf, error);
    if (result == 0)
        *ret = keys;
    sodium_memzero(&keys, sizeof(keys));
    return result;
}

int conf_key_parse(const char *text, size_t length, uint8_t ret_key[static KEY_BYTES])
{
    while (length > 0 && strchr(" \t\r\n", text[0]) != nullptr && text[0] != '\0') {
        text++;
        length--;
    }
    while (length > 0 && strchr(" \t\r\n", text[length - 1]) != nullptr && text[length - 1] != '\0')
        length--;
    uint8_t key[KEY_BYTES];
    size_t key_length = 0;
    int result = -1;
    if (length == CONF_KEY_TEXT - 1 &&
        sodium_base642bin(key, sizeof(key), text, length, nullptr, &key_length, nullptr,
                          sodium_base64_VARIANT_ORIGINAL) == 0 &&
        key_length == sizeof(key)) {
        memcpy(ret_key, key, sizeof(key));
        result = 0;
    }
    sodium_memzero(key, sizeof(key));
    return result;
}

void conf_key_text(const uint8_t key[static KEY_BYTES], char text[static CONF_KEY_TEXT])
{
    (void)sodium_bin2base64(text, CONF_KEY_TEXT, key, KEY_BYTES, sodium_base64_VARIANT_ORIGINAL);
}

bool conf_key_path_is_secret(const char *path)
{
    static const char prefix[] = "/run/secrets/";
    return strncmp(path, prefix, sizeof(prefix) - 1) == 0 && strstr(path, "/../") == nullptr;
}

/* The group may have read access, but not write access. */
bool conf_key_is_exposed(const char *path, mode_t mode)
{
    return (mode & (S_IRWXO | S_IWGRP)) != 0 && !conf_key_path_is_secret(path);
}

int conf_keys_read_text(const struct conf_place *place, const char *text, struct conf_keys *ret)
{
    /* A shell that reads a UTF-16 file into a variable drops the NULs but keeps the byte order
     * mark. */
    if (conf_is_utf16(text, strlen(text)))
        return conf_fail(place, CONF_UTF16_TEXT);
    return parse_keys(place, &cluster_advice, text, ret);
}

const char *conf_key_next(const char *text, size_t *ret_length, int *line)
{
    static const char around[] = " \t\r\n,\"'#";
    size_t passed = 1;
    while (*text != '\0' && passed > 0) {
        passed = *text == '#'                       ? strcspn(text, "\n")
                 : strchr(around, *text) != nullptr ? 1
                                                    : utf8_bom_length(text);
        *line += *text == '\n' ? 1 : 0;
        text += passed;
    }
    *ret_length = strcspn(text, around);
    return text;
}

/* In UTF-16, every other byte of Latin text is 0. */
bool conf_is_utf16(const char *text, size_t length)
{
    return length >= 2 && (memcmp(text, "\xff\xfe", 2) == 0 || memcmp(text, "\xfe\xff", 2) == 0 ||
                           !text[0] != !text[1]);
}
