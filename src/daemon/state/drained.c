// SPDX-License-Identifier: MIT
#include "state/drained.h"

#include "replace.h"

#include "ipc/state.h"
#include "log/log.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define FILE_NAME "drained"

static void take_line(struct drained *drain, const struct conf *conf, const char *line)
{
    if (strcmp(line, IPC_DRAINED_NODE) == 0) {
        drain->node = true;
        return;
    }
    for (unsigned vip = 0; vip < conf->vip_count; vip++)
        if (strcmp(line, conf->vips[vip].name) == 0) {
            drain->vips |= UINT32_C(1) << vip;
            return;
        }
    if (line[0] != '\0')
        log_notice("this node was drained for a VIP that is not configured any more: %.*s",
                   CONF_NAME_MAX, line);
}

/* Made where it is not there yet: later no process has the right to. */
static int open_directory(const char *path)
{
    const int made = mkdir(path, 0755);
    const int fd =
        made < 0 && errno != EEXIST ? -1 : open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);

    return fd < 0 ? -errno : fd;
}

/* Bytes, or -errno. `text` has room for one byte more. */
static long read_file(const char *directory, char *text, struct timespec *ret_written)
{
    struct stat status;
    char path[CONF_PATH_MAX + sizeof(FILE_NAME) + 1];
    ssize_t length;
    int fd;

    (void)snprintf(path, sizeof(path), "%s/" FILE_NAME, directory);
    fd = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW);
    if (fd < 0)
        return errno == ENOENT || errno == ENOTDIR ? 0 : -errno;
    length = read(fd, text, IPC_DRAINED_TEXT_MAX + 1);
    if (length < 0)
        length = -errno;
    else if (fstat(fd, &status) == 0)
        *ret_written = status.st_mtim;
    (void)close(fd);
    return length > IPC_DRAINED_TEXT_MAX ? -EFBIG : length;
}

int drained_open(struct drained *drain, const struct conf *conf)
{
    char text[IPC_DRAINED_TEXT_MAX + 2] = "";
    char *rest = text;
    struct timespec written = {0};
    const long length = read_file(conf->state_dir, text, &written);

    *drain = (struct drained){
        .directory = -1, .since_ms = (int64_t)written.tv_sec * 1000 + written.tv_nsec / 1000000};
    if (length < 0) {
        log_error("%s/" FILE_NAME " says what this node is drained for and cannot be read (%s): "
                  "fix or remove it",
                  conf->state_dir, strerror((int)-length));
        return -1;
    }
    text[length] = '\0';
    for (char *line = strsep(&rest, "\n"); line != NULL; line = strsep(&rest, "\n"))
        take_line(drain, conf, line);
    drain->directory = open_directory(conf->state_dir);
    return 0;
}

void drained_close(struct drained *drain)
{
    if (drain->directory > 0)
        (void)close(drain->directory);
    drain->directory = -EBADF;
}

static bool is_written(int directory, const char *text, size_t length)
{
    char there[IPC_DRAINED_TEXT_MAX + 1];
    const int fd = openat(directory, FILE_NAME, O_RDONLY | O_CLOEXEC | O_NOFOLLOW);
    const ssize_t count = fd < 0 ? -1 : read(fd, there, sizeof(there));

    if (fd >= 0)
        (void)close(fd);
    return count >= 0 && (size_t)count == length && memcmp(there, text, length) == 0;
}

int drained_write(int directory, const char *text, size_t length)
{
    if (directory >= 0 && is_written(directory, text, length))
        return 0;
    return replace_file(directory, FILE_NAME, text, length);
}
