// SPDX-License-Identifier: MIT
#include "servers/running.h"

#include "common/array.h"
#include "common/number.h"
#include "host/proc.h"
#include "text/textfile.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#define TEXT_BYTES 256
#define SELF       (-1L) /* in place of a pid */

/* --- processes --- */

struct proc_path running_path(const char *root, long pid, const char *name)
{
    struct proc_path ret;

    if (pid == SELF)
        (void)snprintf(ret.text, sizeof(ret.text), "%s/proc/self/%s", root, name);
    else
        (void)snprintf(ret.text, sizeof(ret.text), "%s/proc/%ld/%s", root, pid, name);
    return ret;
}

struct proc_path running_find_root(const char *root, long pid)
{
    struct proc_path ret = running_path(root, pid, "root");

    if (access(ret.text, X_OK) < 0)
        (void)snprintf(ret.text, sizeof(ret.text), "%s", root);
    return ret;
}

int64_t running_read_status(const char *root, long pid, const char *key, unsigned base)
{
    char text[8192];

    (void)textfile_read(running_path(root, pid, "status").text, 0, text, sizeof(text));
    const char *line = strstr(text, key);

    return line != nullptr ? number_leading(line + strlen(key), base) : -1;
}

void running_read_command_line(const char *root, long pid, struct command_line *ret)
{
    const ssize_t length =
        textfile_read(running_path(root, pid, "cmdline").text, 0, ret->text, sizeof(ret->text));
    size_t count = 0;

    for (ssize_t at = 0; at < length && count + 1 < ARRAY_SIZE(ret->words);
         at += (ssize_t)strlen(ret->text + at) + 1)
        ret->words[count++] = ret->text + at;
    ret->words[count] = nullptr;
    ret->count = (int)count;
}

static bool read_link(const char *root, long pid, const char *name, char ret[static TEXT_BYTES])
{
    const ssize_t length = readlink(running_path(root, pid, name).text, ret, TEXT_BYTES - 1);

    ret[length > 0 ? length : 0] = '\0';
    return length > 0;
}

/* Returns an inode that identifies the process's network namespace, or 0. Unlike the link to the
 * namespace, this is not reserved for the process's owner. */
static ino_t find_network_inode(const char *root, long pid)
{
    struct stat status;

    return stat(running_path(root, pid, "net/dev").text, &status) == 0 ? status.st_ino : 0;
}

/* An exiting process still has a name, but no namespace. */
bool running_shares_network(const char *root, long pid)
{
    char ours[TEXT_BYTES];
    char theirs[TEXT_BYTES];

    if (!read_link(root, SELF, "ns/net", ours))
        return true;
    if (!read_link(root, pid, "ns/net", theirs))
        return errno != ENOENT && find_network_inode(root, pid) == find_network_inode(root, SELF);
    return strcmp(ours, theirs) == 0;
}

static bool is_dead(const char *root, long pid)
{
    char text[TEXT_BYTES];

    (void)textfile_read(running_path(root, pid, "status").text, 0, text, sizeof(text));
    const char *state = strstr(text, "State:\t");
    return state != nullptr && strchr("ZX", state[strlen("State:\t")]) != nullptr;
}

bool running_lives_here(const char *root, long pid)
{
    return !is_dead(root, pid) && running_shares_network(root, pid);
}

struct process_name running_read_name(const char *root, long pid)
{
    struct process_name ret;

    (void)textfile_read(running_path(root, pid, "comm").text, 0, ret.text, sizeof(ret.text));
    ret.text[strcspn(ret.text, "\n")] = '\0';
    return ret;
}

struct search {
    const char *root;
    const char *const *names;
    running_visit_process *visit;
    void *arg;
};

static bool visit_if_named(void *arg, const char *number)
{
    const struct search *search = arg;
    const long pid = (long)number_leading(number, 10);
    const struct process_name name = running_read_name(search->root, pid);

    for (const char *const *wanted = search->names; *wanted != nullptr; wanted++)
        if (strcmp(name.text, *wanted) == 0 && running_lives_here(search->root, pid))
            search->visit(search->arg, pid, *wanted);
    return true;
}

void running_each_process(const char *root, const char *const *names, running_visit_process *visit,
                          void *arg)
{
    struct search search = {root, names, visit, arg};
    char path[PATH_MAX];

    (void)snprintf(path, sizeof(path), "%s/proc", root);
    (void)proc_walk(path, visit_if_named, &search);
}

/* --- UDP sockets --- */

/* Reads "0100007F:0035": the kernel prints each 32 bits of the address as a number. */
static bool parse_endpoint(const char *text, uint8_t family, struct udp_socket *ret)
{
    const size_t words = family == AF_INET ? 1 : 4;

    if (strspn(text, "0123456789ABCDEF") != 8 * words || text[8 * words] != ':')
        return false;
    ret->address = (struct conf_address){.family = family};
    for (size_t i = 0; i < words; i++) {
        char digits[9] = "";
        uint32_t word;

        memcpy(digits, text + 8 * i, 8);
        word = (uint32_t)number_leading(digits, 16);
        memcpy(ret->address.bytes + 4 * i, &word, sizeof(word));
    }
    ret->port = (unsigned)number_leading(text + 8 * words + 1, 16);
    return true;
}

/* Parses a line of /proc/net/udp; returns false for the heading. */
static bool parse_line(const char *line, uint8_t family, struct udp_socket *ret)
{
    char local[48];
    char remote[48];
    char inode[24];

    if (sscanf(line, "%*s %47s %47s %*s %*s %*s %*s %*s %*s %23s", local, remote, inode) != 3 ||
        !parse_endpoint(remote, family, ret))
        return false;
    ret->is_connected = ret->port != 0;
    ret->inode = (unsigned long)number_leading(inode, 10);
    return parse_endpoint(local, family, ret);
}

bool running_each_socket(const char *root, uint8_t family, running_visit_socket *visit, void *arg)
{
    char path[PATH_MAX];
    char line[TEXT_BYTES];
    struct udp_socket socket;

    (void)snprintf(path, sizeof(path), "%s/proc/net/%s", root, family == AF_INET ? "udp" : "udp6");
    FILE *table = fopen(path, "re");
    if (table == nullptr)
        return false;
    while (fgets(line, sizeof(line), table) != nullptr)
        if (parse_line(line, family, &socket))
            visit(arg, &socket);
    (void)fclose(table);
    return true;
}
