// SPDX-License-Identifier: MIT
#include "state/drained.h"

#include "file.h"

#include "ipc/state.h"
#include "log/log.h"

#include <errno.h>
#include <fcntl.h>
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
        log_notice("ignoring the saved drain of VIP %.*s, which is no longer configured",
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

int drained_open(struct drained *drain, const struct conf *conf)
{
    char text[IPC_DRAINED_TEXT_MAX + 2] = "";
    char *rest = text;
    struct timespec written = {0};
    const long length = file_read(conf->state_dir, FILE_NAME,
                                  (struct file_text){text, IPC_DRAINED_TEXT_MAX}, &written);

    *drain = (struct drained){
        .directory = -1, .since_ms = (int64_t)written.tv_sec * 1000 + written.tv_nsec / 1000000};
    if (length < 0) {
        log_error("%s/" FILE_NAME ": cannot read the saved drain state: %s; fix or remove the file",
                  conf->state_dir, strerror((int)-length));
        return -1;
    }
    for (char *line = strsep(&rest, "\n"); line != NULL; line = strsep(&rest, "\n"))
        take_line(drain, conf, line);
    drain->directory = open_directory(conf->state_dir);
    return 0;
}

int drained_write(int directory, const char *text, size_t length)
{
    return file_replace(directory, FILE_NAME, text, length);
}
