// SPDX-License-Identifier: MIT
#include "run_dir.h"

#include "common/clock.h"
#include "common/fd.h"
#include "common/number.h"
#include "conf/conf.h"
#include "ipc/control.h"
#include "launch/privilege.h"
#include "log/log.h"
#include "text/atomic_file.h"
#include "text/textfile.h"

#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <inttypes.h>
#include <libgen.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

/* The engine of a killed daemon may hold the socket open for a moment. Wait for that before
 * reporting that another daemon is running. */
#define IN_USE_CHECKS  20
#define IN_USE_WAIT_US 50000

/* Opens the directory of `path`, creating it if necessary. Returns the descriptor or -errno. */
[[nodiscard]] static int open_directory(const char *path)
{
    char copy[sizeof(((struct sockaddr_un *)0)->sun_path)];

    (void)snprintf(copy, sizeof(copy), "%s", path);
    const char *directory = dirname(copy);
    if (mkdir(directory, 0755) < 0 && errno != EEXIST)
        return -errno;
    const int fd = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    return fd < 0 ? -errno : fd;
}

static bool is_listened_on(const struct sockaddr_un *address)
{
    const int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    const bool refused = fd >= 0 &&
                         connect(fd, (const struct sockaddr *)address, sizeof(*address)) < 0 &&
                         errno == ECONNREFUSED;

    if (fd >= 0)
        (void)close(fd);
    return !refused;
}

/* Removes a socket that has no listener. Returns 0, -EADDRINUSE if it has one, or another
 * -errno. */
[[nodiscard]] static int remove_stale(const struct sockaddr_un *address)
{
    struct stat status;

    if (lstat(address->sun_path, &status) < 0)
        return errno == ENOENT ? 0 : -errno;
    if (!S_ISSOCK(status.st_mode))
        return -EEXIST;
    if (is_listened_on(address))
        return -EADDRINUSE;
    /* A daemon that is exiting may have removed its socket just now. */
    return unlink(address->sun_path) < 0 && errno != ENOENT ? -errno : 0;
}

/* Under systemd the parent already runs with the group, so the socket needs no chown. */
static bool has_group(const char *path, gid_t group)
{
    struct stat status;

    return lstat(path, &status) == 0 && status.st_gid == group;
}

/* Creates the socket with mode 0660 before changing its group, so that its permissions are never
 * too wide. */
[[nodiscard]] static int bind_with_mode(int fd, const struct sockaddr_un *address)
{
    const struct group *group = getgrnam(PRIVILEGE_GROUP);
    const mode_t mask = umask(0117);
    const int result = bind(fd, (const struct sockaddr *)address, sizeof(*address));
    const int error = errno;

    (void)umask(mask);
    if (result < 0)
        return -error;
    if (group != nullptr && !has_group(address->sun_path, group->gr_gid) &&
        lchown(address->sun_path, (uid_t)-1, group->gr_gid) < 0)
        log_warning("cannot change the group of %s to %s: %s", address->sun_path, PRIVILEGE_GROUP,
                    strerror(errno));
    return listen(fd, CONTROL_SLOTS_MAX) < 0 ? -errno : 0;
}

/* Returns the socket or -errno. The caller has locked the directory, so two daemons that start at
 * once take turns. */
[[nodiscard]] static int open_locked(const struct sockaddr_un *address)
{
    const int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    int result = fd < 0 ? -errno : remove_stale(address);

    if (result == 0)
        result = bind_with_mode(fd, address);
    if (result < 0 && fd >= 0)
        (void)close(fd);
    return result < 0 ? result : fd;
}

int control_socket_try(const char *path)
{
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    const int directory = open_directory(path);

    if (directory < 0)
        return directory;
    (void)snprintf(address.sun_path, sizeof(address.sun_path), "%s", path);
    const int result = flock(directory, LOCK_EX) < 0 ? -errno : open_locked(&address);
    (void)close(directory);
    return result;
}

int control_socket_open(const char *path)
{
    int result = control_socket_try(path);

    for (int checks = 1; result == -EADDRINUSE && checks < IN_USE_CHECKS; checks++) {
        (void)usleep(IN_USE_WAIT_US);
        result = control_socket_try(path);
    }
    if (result == -EADDRINUSE)
        log_error("another vipgossipd is listening on %s; a second instance needs its own "
                  "control_socket and state_dir",
                  path);
    else if (result == -EEXIST)
        log_error("%s exists and is not a socket; remove it, or set control_socket", path);
    else if (result < 0)
        log_error("cannot create the control socket %s: %s%s", path, strerror(-result),
                  result == -EACCES && geteuid() != 0
                      ? "; run vipgossipd as root, or from its systemd unit"
                      : "");
    return result < 0 ? -1 : result;
}

void control_socket_close(int fd, const char *path)
{
    (void)unlink(path);
    (void)close(fd);
}

#define BOOT_ID      "/proc/sys/kernel/random/boot_id"
#define VOTED_SUFFIX ".voted"
#define LEASE_MAX_MS (CONF_LEASE_MAX_NS / NS_PER_MS)
#define NOTE_MAX     160
#define VOTED_HEADER "vipgossip-voted 1 "

uint64_t abstain_duration_ms(const struct abstain_note *note, const char *boot_id, uint64_t now_ms)
{
    if (note == nullptr || strcmp(note->boot_id, boot_id) != 0)
        return LEASE_MAX_MS;
    const uint64_t former_ms = note->former_ms > now_ms ? note->former_ms - now_ms : 0;

    return span_min(span_max(note->lease_ms, former_ms), LEASE_MAX_MS);
}

/* Reads the first line of a file, without the newline. */
static int read_line(const char *path, char *text, size_t size)
{
    const ssize_t length = textfile_read(path, O_NOFOLLOW, text, size);

    text[strcspn(text, "\n")] = '\0';
    return length < 0 ? (int)length : 0;
}

int boot_id_read(char ret[static BOOT_ID_BYTES])
{
    return read_line(BOOT_ID, ret, BOOT_ID_BYTES);
}

/* Parses a decimal number that must be followed by `end`, and skips both. Refuses an overflow. */
static bool parse_number(char **text, char end, uint64_t *ret)
{
    const size_t digits = number_scan(*text, 10, ret);

    *text += digits;
    return digits > 0 && *ret != UINT64_MAX && *(*text)++ == end;
}

static bool read_voted_note(const char *path, struct abstain_note *ret)
{
    char text[NOTE_MAX];
    char *rest = text + strlen(VOTED_HEADER);

    if (read_line(path, text, sizeof(text)) < 0 ||
        strncmp(text, VOTED_HEADER, strlen(VOTED_HEADER)) != 0)
        return false;
    const char *boot_id = strtok_r(rest, " ", &rest);
    if (boot_id == nullptr || strlen(boot_id) >= sizeof(ret->boot_id))
        return false;
    (void)snprintf(ret->boot_id, sizeof(ret->boot_id), "%s", boot_id);
    return parse_number(&rest, ' ', &ret->lease_ms) && parse_number(&rest, '\0', &ret->former_ms);
}

int note_write(const char *path, const char *text)
{
    const struct atomic_file file = {.directory = AT_FDCWD, .name = path, .mode = 0644};

    return atomic_file_write(&file, text, strlen(text));
}

[[nodiscard]] static int write_voted_note(const char *path, const struct abstain_note *note)
{
    char text[NOTE_MAX];

    (void)snprintf(text, sizeof(text), VOTED_HEADER "%s %" PRIu64 " %" PRIu64 "\n", note->boot_id,
                   note->lease_ms, note->former_ms);
    return note_write(path, text);
}

/* Removes the vote file when it cannot be updated. That is safe: without it, the next run does not
 * vote until the longest possible lease has passed. */
[[nodiscard]] static int drop_voted_note(const char *path, const char *reason, int error)
{
    log_warning("%s: %s; after a restart this node will not vote for %u s", reason,
                strerror(-error), (unsigned)(LEASE_MAX_MS / 1000));
    return unlink(path) < 0 && errno != ENOENT ? -errno : 0;
}

uint64_t abstain_begin(const char *control_socket, uint64_t lease_ns, int *ret_error)
{
    const uint64_t now_ms = clock_now_ns() / NS_PER_MS;
    char path[CONF_PATH_MAX + 16];
    char reason[CONF_PATH_MAX + 32];
    struct abstain_note note = {.lease_ms = LEASE_MAX_MS};
    char boot_id[sizeof(note.boot_id)] = "";

    (void)snprintf(path, sizeof(path), "%s" VOTED_SUFFIX, control_socket);
    int result = boot_id_read(boot_id);
    const bool has_note = result == 0 && boot_id[0] != '\0' && read_voted_note(path, &note);
    const uint64_t abstain_ms = abstain_duration_ms(has_note ? &note : nullptr, boot_id, now_ms);
    /* Add an eighth, because CLOCK_BOOTTIME may be slewed. */
    note = (struct abstain_note){.lease_ms = lease_ns / NS_PER_MS,
                                 .former_ms = now_ms + abstain_ms + abstain_ms / 8};
    (void)snprintf(note.boot_id, sizeof(note.boot_id), "%s", boot_id);
    if (result < 0) {
        *ret_error = drop_voted_note(
            path, "cannot read " BOOT_ID " (ProcSubset=pid in a unit hides it)", result);
        return abstain_ms * NS_PER_MS;
    }
    (void)snprintf(reason, sizeof(reason), "cannot write %s", path);
    result = write_voted_note(path, &note);
    *ret_error = result < 0 ? drop_voted_note(path, reason, result) : 0;
    return abstain_ms * NS_PER_MS;
}

#define HELD_HEADER "vipgossip-held 1 "

/* If the boot id is hidden, the note lasts as long as the directory. If the file cannot be written,
 * each start counts as the first, which only costs time. */
bool held_begin(struct held_file *held, const char *path)
{
    char boot_id[BOOT_ID_BYTES];
    char text[sizeof(held->text)];

    (void)boot_id_read(boot_id);
    (void)snprintf(held->text, sizeof(held->text), HELD_HEADER "%s\n", boot_id);
    held->fd = -1;
    if (textfile_read(path, O_NOFOLLOW, text, sizeof(text)) > 0 && strcmp(text, held->text) == 0)
        return true;
    (void)unlink(path);
    held->fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC | O_NOFOLLOW, 0644);
    return false;
}

void held_record(struct held_file *held)
{
    if (held->fd >= 0)
        (void)!write(held->fd, held->text, strlen(held->text));
    fd_close(&held->fd);
}

#define DUPLICATE_SUFFIX ".twin"
#define DUPLICATE_HEADER "vipgossip-twin 1 "

/* Caps the count of duplicate-node exits. The restart delay reaches its maximum long before. */
#define EXITS_MAX 100

#define PAUSE_MIN_NS (10 * NS_PER_S)
#define PAUSE_MAX_NS (300 * NS_PER_S)

/* An automatic restart happens within this time. A later start is assumed to be manual. */
#define AUTO_RESTART_MS 120000
/* After the daemon has run this long, earlier exits because of a duplicate node no longer count. */
#define FORGET_AFTER_MS 900000

uint64_t duplicate_pause_ns(const struct duplicate_note *note, uint64_t now_ms)
{
    uint64_t pause_ns = PAUSE_MIN_NS;

    if (note == nullptr || note->times == 0 || now_ms < note->ended_ms ||
        now_ms - note->ended_ms > AUTO_RESTART_MS)
        return 0;
    for (uint32_t i = 1; i < note->times && pause_ns < PAUSE_MAX_NS; i++)
        pause_ns *= 2;
    return span_min(pause_ns, PAUSE_MAX_NS);
}

static bool read_duplicate_note(int fd, struct duplicate_note *ret)
{
    char text[NOTE_MAX];
    char *rest = text + strlen(DUPLICATE_HEADER);
    uint64_t times;

    if (textfile_read_fd(fd, text, sizeof(text)) <= 0)
        return false;
    if (strncmp(text, DUPLICATE_HEADER, strlen(DUPLICATE_HEADER)) != 0 ||
        !parse_number(&rest, ' ', &ret->ended_ms) || !parse_number(&rest, '\n', &times) ||
        *rest != '\0' || times > EXITS_MAX)
        return false;
    ret->times = (uint32_t)times;
    return true;
}

uint64_t duplicate_begin(struct duplicate_file *duplicate, const char *control_socket)
{
    const char *path = duplicate->path;
    struct duplicate_note note = {};
    uint64_t pause_ns = 0;

    *duplicate = (struct duplicate_file){.begun_ms = clock_now_ns() / NS_PER_MS};
    (void)snprintf(duplicate->path, sizeof(duplicate->path), "%s" DUPLICATE_SUFFIX, control_socket);
    duplicate->fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0644);
    if (duplicate->fd < 0) {
        log_warning("cannot write %s: %s; if another host uses this node's name, the two will take "
                    "the VIPs from each other at every restart",
                    path, strerror(errno));
        return 0;
    }
    if (read_duplicate_note(duplicate->fd, &note))
        pause_ns = duplicate_pause_ns(&note, duplicate->begun_ms);
    if (ftruncate(duplicate->fd, 0) < 0 || lseek(duplicate->fd, 0, SEEK_SET) < 0)
        log_warning("cannot truncate %s: %s", path, strerror(errno));
    duplicate->times = pause_ns > 0 ? note.times : 0;
    return pause_ns;
}

void duplicate_record(struct duplicate_file *duplicate)
{
    const uint64_t now_ms = clock_now_ns() / NS_PER_MS;
    const uint32_t former = now_ms - duplicate->begun_ms < FORGET_AFTER_MS ? duplicate->times : 0;
    char text[NOTE_MAX];
    const int length = snprintf(text, sizeof(text), DUPLICATE_HEADER "%" PRIu64 " %" PRIu32 "\n",
                                now_ms, former < EXITS_MAX ? former + 1 : former);

    duplicate->is_recorded = true;
    if (duplicate->fd >= 0 && write(duplicate->fd, text, (size_t)length) != length)
        log_warning("cannot record that another host uses this node's name: %s", strerror(errno));
}

void duplicate_close(struct duplicate_file *duplicate)
{
    if (duplicate->fd < 0)
        return;
    if (!duplicate->is_recorded)
        (void)unlink(duplicate->path);
    fd_close(&duplicate->fd);
}
