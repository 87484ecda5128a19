// SPDX-License-Identifier: MIT
/*
 * The key that a container without one offers in its log. Docker restarts such a container again
 * and again, so the key is kept in a file: every line of the log then shows the same one.
 */
#include "conf_keepalived.h"

#include <fcntl.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define FILE_NAME "offered.key"

static bool load(const char *path, uint8_t ret[static CONF_KEY_BYTES])
{
    char text[CONF_KEY_TEXT];
    const int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);
    if (fd < 0)
        return false;
    const ssize_t length = read(fd, text, sizeof(text));
    (void)close(fd);
    return length > 0 && conf_key_parse(text, (size_t)length, ret) == 0;
}

/* A failure only means another key at the next start. */
static void save(const char *directory, const char *path, const char *text)
{
    (void)mkdir(directory, 0700);
    (void)unlink(path);
    const int fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    if (fd < 0)
        return;
    (void)dprintf(fd, "%s\n", text);
    (void)close(fd);
}

bool conf_environment_offer_key(const char *directory, char *text, size_t size)
{
    uint8_t key[CONF_KEY_BYTES];
    char base64[CONF_KEY_TEXT];
    char path[CONF_PATH_MAX + sizeof("/" FILE_NAME)] = "";
    if (!conf_environment_is_source() || getenv("VIPGOSSIP_KEY") != NULL ||
        getenv("VIPGOSSIP_KEY_FILE") != NULL || getenv("VIPGOSSIP_CONFIG") != NULL ||
        conf_keepalived_has_password() || sodium_init() < 0)
        return false;
    if (directory != NULL)
        (void)snprintf(path, sizeof(path), "%s/" FILE_NAME, directory);
    const bool is_new = directory == NULL || !load(path, key);
    if (is_new)
        randombytes_buf(key, sizeof(key));
    conf_key_text(key, base64);
    if (is_new && directory != NULL)
        save(directory, path, base64);
    (void)snprintf(text, size,
                   "generated a new key; add this same line to the environment of every node: "
                   "VIPGOSSIP_KEY=%s",
                   base64);
    return true;
}
