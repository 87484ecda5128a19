// SPDX-License-Identifier: MIT
/* files: reads and writes the text files of state_dir; state/state.h describes their formats. */
#include "state/state.h"

#include "common/name.h"
#include "common/number.h"
#include "conf/value.h"
#include "log/log.h"
#include "text/atomic_file.h"
#include "text/buffer.h"
#include "text/textfile.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

struct file_text {
    char *bytes; /* room for `max` + 2 bytes */
    size_t max;
};

/* Reads a file and NUL-terminates its text. Returns the length, 0 if the file is missing, or
 * -errno. `ret_written` receives the modification time, and may be nullptr. */
static long file_read(const char *directory, const char *name, struct file_text ret,
                      struct timespec *ret_written)
{
    struct stat status;
    char path[PATH_MAX];

    ret.bytes[0] = '\0';
    (void)snprintf(path, sizeof(path), "%s/%s", directory, name);
    const int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);
    if (fd < 0)
        return errno == ENOENT || errno == ENOTDIR ? 0 : -errno;
    const ssize_t length = textfile_read_fd(fd, ret.bytes, ret.max + 2);
    if (ret_written != nullptr && fstat(fd, &status) == 0)
        *ret_written = status.st_mtim;
    (void)close(fd);
    return length > (ssize_t)ret.max ? -EFBIG : length;
}

/* A file that begins with the cluster's name. */
struct cluster_file {
    const char *name;
    const char *separator;   /* follows the cluster's name */
    const char *consequence; /* what ignoring the file leads to, for the log */
    bool (*parse)(char *text, void *ret);
    size_t size; /* size of the structure that `parse` fills in */
};

/* Parses the file into `ret`, which is zeroed if the file is missing, invalid or from another
 * cluster. */
static void cluster_file_read(const struct conf *conf, const struct cluster_file *file,
                              struct file_text text, void *ret)
{
    const long length = file_read(conf->state_dir, file->name, text, nullptr);
    char *rest = text.bytes;

    memset(ret, 0, file->size);
    if (length == 0 || (length > 0 && strcmp(strsep(&rest, file->separator), conf->cluster) != 0))
        return;
    if (length < 0 || !file->parse(rest, ret)) {
        log_warning("%s/%s is ignored (%s)%s", conf->state_dir, file->name,
                    length < 0 ? strerror((int)-length) : "malformed", file->consequence);
        memset(ret, 0, file->size);
    }
}

static bool has_content(int directory, const char *name, const char *text, size_t length)
{
    const int fd = openat(directory, name, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);
    char there[1024];
    ssize_t count;

    if (fd < 0)
        return false;
    while ((count = read(fd, there, sizeof(there))) > 0 && (size_t)count <= length &&
           memcmp(there, text, (size_t)count) == 0) {
        text += count;
        length -= (size_t)count;
    }
    (void)close(fd);
    return count == 0 && length == 0;
}

/* Replaces a file atomically, unless it already has this text. */
[[nodiscard]] static int file_replace(int directory, const char *name, const char *text,
                                      size_t length)
{
    const struct atomic_file file = {
        .directory = directory, .name = name, .mode = 0644, .is_synced = true};

    if (directory < 0)
        return directory;
    if (has_content(directory, name, text, length))
        return 0;
    const int error = atomic_file_write(&file, text, length);
    if (error < 0)
        return error;
    return fsync(directory) < 0 ? -errno : 0;
}

#define DRAINED_FILE "drained"

static void parse_drained_line(struct drained *drain, const struct conf *conf, const char *line)
{
    const int vip = conf_vip_index(conf, line);

    if (strcmp(line, IPC_DRAINED_NODE) == 0)
        drain->node = true;
    else if (vip >= 0)
        drain->vips |= UINT32_C(1) << vip;
    else if (line[0] != '\0')
        log_notice("ignoring the saved drain of VIP %.*s, which is no longer configured",
                   CONF_NAME_MAX, line);
}

/* Creates the directory now if it is missing, because no process is allowed to do so later. */
[[nodiscard]] static int open_directory(const char *path)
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
    struct timespec written = {};
    const long length = file_read(conf->state_dir, DRAINED_FILE,
                                  (struct file_text){text, IPC_DRAINED_TEXT_MAX}, &written);

    *drain = (struct drained){
        .directory = -1, .since_ms = (int64_t)written.tv_sec * 1000 + written.tv_nsec / 1000000};
    if (length < 0) {
        log_error("%s/" DRAINED_FILE
                  ": cannot read the saved drain state: %s; fix or remove the file",
                  conf->state_dir, strerror((int)-length));
        return -1;
    }
    for (char *line = strsep(&rest, "\n"); line != nullptr; line = strsep(&rest, "\n"))
        parse_drained_line(drain, conf, line);
    drain->directory = open_directory(conf->state_dir);
    return 0;
}

int drained_write(int directory, const char *text, size_t length)
{
    return file_replace(directory, DRAINED_FILE, text, length);
}

#define EPOCH_FILE     "epoch"
#define EPOCH_TEXT_MAX 16

uint32_t epoch_file_read(int directory, const char *path)
{
    const int flags = O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK;
    const int fd = directory < 0 ? -1 : openat(directory, EPOCH_FILE, flags);
    char text[EPOCH_TEXT_MAX] = "";
    const char *rest = text;
    uint64_t epoch;

    if (directory < 0 || (fd < 0 && errno == ENOENT))
        return 0;
    if (fd >= 0) {
        (void)textfile_read_fd(fd, text, sizeof(text));
        (void)close(fd);
    }
    if (number_next(&rest, 10, &epoch) && strcmp(rest, "\n") == 0 && epoch <= UINT32_MAX)
        return (uint32_t)epoch;
    log_warning("%s/" EPOCH_FILE " is unreadable or malformed; ignoring it", path);
    return 0;
}

void epoch_file_write(int directory, const char *path, uint32_t epoch)
{
    char text[EPOCH_TEXT_MAX];
    const int length = snprintf(text, sizeof(text), "%" PRIu32 "\n", epoch);
    const int error = file_replace(directory, EPOCH_FILE, text, (size_t)length);

    if (error < 0)
        log_warning("%s/" EPOCH_FILE
                    ": cannot save the metric of routed VIPs: %s; a restart would lose it",
                    path, strerror(-error));
}

#define IDENTITY_TEXT_MAX (2 * CONF_NAME_MAX + 32)

static const char *const standings[CONF_NAME_STATUS_COUNT] = {
    [CONF_NAME_OWN] = "own\n", [CONF_NAME_ALIAS] = "alias\n", [CONF_NAME_REFUSED] = "refused\n"};

static bool parse_identity(char *text, void *arg)
{
    struct conf_identity *ret = arg;
    const char *name = strsep(&text, " ");
    const char *rest = text;

    if (rest == nullptr || !name_is_valid(name) || !number_next(&rest, 16, &ret->machine) ||
        *rest != ' ')
        return false;
    memcpy(ret->name, name, strlen(name));
    for (unsigned i = 0; i < CONF_NAME_STATUS_COUNT; i++) {
        if (strcmp(rest + 1, standings[i]) == 0) {
            ret->name_status = (enum conf_name_status)i;
            return true;
        }
    }
    return false;
}

void identity_file_read(const struct conf *conf, struct conf_identity *ret)
{
    const struct cluster_file file = {CONF_IDENTITY_FILE, " ", "", parse_identity, sizeof(*ret)};
    char text[IDENTITY_TEXT_MAX + 2];

    cluster_file_read(conf, &file, (struct file_text){text, IDENTITY_TEXT_MAX}, ret);
}

int identity_file_write(int directory, const char *cluster, const struct conf_identity *identity)
{
    char text[IDENTITY_TEXT_MAX + 1];

    if (!name_is_valid(identity->name) || identity->name_status >= CONF_NAME_STATUS_COUNT)
        return -EINVAL;
    const int length =
        snprintf(text, sizeof(text), "%s %s %012" PRIx64 " %s", cluster, identity->name,
                 identity->machine, standings[identity->name_status]);
    return file_replace(directory, CONF_IDENTITY_FILE, text, (size_t)length);
}

#define MEMBERS_FILE   "members"
#define LINE_MAX_BYTES (CONF_NAME_MAX + 32 + CONF_PATHS_MAX * CONF_ADDRESS_TEXT)
#define FORGOTTEN_MAX  (TOMBSTONES_MAX * sizeof("!ffffffff 4294967295"))

constexpr size_t MEMBERS_TEXT_MAX = NODES_MAX * LINE_MAX_BYTES + FORGOTTEN_MAX;

static bool parse_number(const char *word, unsigned base, uint64_t max, uint64_t *ret)
{
    return word != nullptr && number_next(&word, base, ret) && *word == '\0' && *ret <= max;
}

static bool parse_member(char *line, struct conf_member *ret)
{
    const char *name = strsep(&line, " ");
    uint64_t priority = 0;

    if (strlen(name) > CONF_NAME_MAX ||
        !parse_number(strsep(&line, " "), 10, UINT8_MAX, &priority) ||
        !parse_number(strsep(&line, " "), 16, UINT64_MAX, &ret->swarm_key))
        return false;
    memcpy(ret->name, name, strlen(name) + 1);
    ret->priority = (uint8_t)priority;
    while (line != nullptr)
        if (ret->address_count == CONF_PATHS_MAX ||
            !conf_address_parse(strsep(&line, " "), &ret->addresses[ret->address_count++]))
            return false;
    return true;
}

static bool parse_forgotten(char *line, struct ipc_forgotten *forgotten)
{
    uint64_t id = 0;
    uint64_t since_s = 0;

    if (forgotten->count == TOMBSTONES_MAX ||
        !parse_number(strsep(&line, " "), 16, UINT32_MAX, &id) || id == 0 ||
        !parse_number(line, 10, UINT32_MAX, &since_s))
        return false;
    forgotten->ids[forgotten->count] = (uint32_t)id;
    forgotten->since_s[forgotten->count++] = (uint32_t)since_s;
    return true;
}

static bool parse_line(char *line, struct ipc_saved_members *remembered)
{
    struct conf_members *members = &remembered->members;

    if (line[0] == '!')
        return parse_forgotten(line + 1, &remembered->forgotten);
    return members->count < NODES_MAX - 1 && parse_member(line, &members->items[members->count++]);
}

static bool parse_members(char *text, void *arg)
{
    struct ipc_saved_members *ret = arg;

    while (text != nullptr && text[0] != '\0')
        if (!parse_line(strsep(&text, "\n"), ret))
            return false;
    return conf_members_are_valid(&ret->members);
}

void members_file_read(const struct conf *conf, struct ipc_saved_members *ret)
{
    const struct cluster_file file = {MEMBERS_FILE, "\n", "; the nodes will be discovered again",
                                      parse_members, sizeof(*ret)};
    char text[MEMBERS_TEXT_MAX + 2];

    cluster_file_read(conf, &file, (struct file_text){text, MEMBERS_TEXT_MAX}, ret);
}

int members_file_write(int directory, const char *cluster,
                       const struct ipc_saved_members *remembered)
{
    const struct conf_members *members = &remembered->members;
    const struct ipc_forgotten *forgotten = &remembered->forgotten;
    char text[MEMBERS_TEXT_MAX];
    char address[CONF_ADDRESS_TEXT];

    if (!conf_members_are_valid(members) || forgotten->count > TOMBSTONES_MAX)
        return -EINVAL;
    (void)snprintf(text, sizeof(text), "%s\n", cluster);
    for (unsigned i = 0; i < members->count; i++) {
        const struct conf_member *member = &members->items[i];

        buffer_append(text, sizeof(text), "%s %u %" PRIx64, member->name, member->priority,
                      member->swarm_key);
        for (unsigned path = 0; path < member->address_count; path++)
            buffer_append(text, sizeof(text), " %s",
                          conf_address_text(&member->addresses[path], false, address));
        buffer_append(text, sizeof(text), "\n");
    }
    for (unsigned i = 0; i < forgotten->count; i++)
        buffer_append(text, sizeof(text), "!%08" PRIx32 " %" PRIu32 "\n", forgotten->ids[i],
                      forgotten->since_s[i]);
    return file_replace(directory, MEMBERS_FILE, text, strlen(text));
}
