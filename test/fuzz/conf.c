// SPDX-License-Identifier: MIT
/*
 * A configuration file of any bytes: it is refused with one line that names the file, or what it
 * says is within every bound.
 */
#include <fcntl.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "conf_guard.h"
#include "input.h"

/* A file in memory: what is read is a path, and no disk is worn out. */
struct file {
    int fd;
    char path[32];
};

static void file_open(struct file *file)
{
    file->fd = memfd_create("conf", MFD_CLOEXEC);
    MUST(file->fd >= 0);
    (void)snprintf(file->path, sizeof(file->path), "/proc/self/fd/%d", file->fd);
}

static void file_write(const struct file *file, const void *bytes, size_t length)
{
    MUST(ftruncate(file->fd, 0) == 0);
    MUST(pwrite(file->fd, bytes, length, 0) == (ssize_t)length);
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
    static struct file file;
    static struct conf *conf;
    struct conf_error error = {};
    if (conf == nullptr) {
        conf = malloc(sizeof(*conf));
        MUST(conf != nullptr);
        file_open(&file);
        (void)unsetenv("VIPGOSSIP_NODE");
    }
    file_write(&file, bytes, length);
    memset(conf, 0xA5, sizeof(*conf));
    const int result = conf_read_file(file.path, nullptr, conf, &error);
    conf_guard_check(result, conf, &error, file.path);
    return 0;
}
