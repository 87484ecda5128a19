// SPDX-License-Identifier: MIT
/*
 * keepalived reads PREFIX/etc/keepalived/keepalived.conf if that exists, and otherwise the file in
 * /etc. The first path is compiled in. Distributions set it to the second, so their keepalived
 * ignores a file that another build has left behind. Only the program can tell which case applies.
 */
#include "base/default_file.h"

#include "common/array.h"

#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#define FILE_NAME  "/keepalived.conf"
#define LOCAL_FILE "/usr/local" DEFAULT_FILE_USUAL /* of a build from source, by default */
#define SNAP_FILE  "/usr" DEFAULT_FILE_USUAL
#define SNAP_DATA  "/var/snap/keepalived" /* exists while the snap is installed */

/* Returns -1 if there is no such file. */
static off_t find_size(const char *root, const char *path)
{
    char full[PATH_MAX];
    struct stat status;

    (void)snprintf(full, sizeof(full), "%s%s", root, path);
    return stat(full, &status) == 0 ? status.st_size : -1;
}

bool default_file_has_content(const char *path)
{
    return find_size("", path) > 0;
}

/* Copies to `ret` the string in `bytes` that is another path to a keepalived.conf than the usual
 * one, if there is such a string. */
static void search_strings(const char *bytes, size_t size, char ret[static PATH_MAX])
{
    const char *end = bytes + size;

    for (const char *hit = bytes;
         (hit = memmem(hit, (size_t)(end - hit), FILE_NAME, sizeof(FILE_NAME))) != nullptr; hit++) {
        const char *before = memrchr(bytes, '\0', (size_t)(hit - bytes));
        const char *text = before != nullptr ? before + 1 : bytes;

        if (text < hit && text[0] == '/' && strcmp(text, DEFAULT_FILE_USUAL) != 0 &&
            strlen(text) < PATH_MAX)
            (void)snprintf(ret, PATH_MAX, "%s", text);
    }
}

/* Copies the prefixed path among the program's strings to `ret`, if it has one. Returns false if
 * the program cannot be opened. */
static bool search_program(const char *path, char ret[static PATH_MAX])
{
    const int fd = open(path, O_RDONLY | O_CLOEXEC);
    struct stat status;

    if (fd < 0)
        return false;
    const size_t size = fstat(fd, &status) == 0 ? (size_t)status.st_size : 0;
    void *bytes = size > 0 ? mmap(nullptr, size, PROT_READ, MAP_PRIVATE, fd, 0) : MAP_FAILED;

    (void)close(fd);
    if (bytes != MAP_FAILED) {
        search_strings(bytes, size, ret);
        (void)munmap(bytes, size);
    }
    return true;
}

static void search_installed(const char *root, char ret[static PATH_MAX])
{
    static const char *const programs[] = {"/usr/local/sbin/keepalived", "/usr/sbin/keepalived"};
    char path[PATH_MAX];

    for (size_t i = 0; i < ARRAY_SIZE(programs); i++) {
        (void)snprintf(path, sizeof(path), "%s%s", root, programs[i]);
        if (search_program(path, ret))
            return;
    }
    if (find_size(root, SNAP_DATA) >= 0)
        (void)snprintf(ret, PATH_MAX, SNAP_FILE);
}

/* The snap creates an empty file in /etc, which outlasts it. No keepalived can run on that. */
static const char *find_first_with_content(const char *root)
{
    static const char *const files[] = {DEFAULT_FILE_USUAL, SNAP_FILE, LOCAL_FILE};

    for (size_t i = 0; i < ARRAY_SIZE(files); i++)
        if (find_size(root, files[i]) > 0)
            return files[i];
    return DEFAULT_FILE_USUAL;
}

void default_file_find(const char *root, const char *program, char ret[static PATH_MAX])
{
    ret[0] = '\0';
    if (program == nullptr || !search_program(program, ret))
        search_installed(root, ret);
    if (ret[0] == '\0' || find_size(root, ret) < 0)
        (void)snprintf(ret, PATH_MAX, "%s", find_first_with_content(root));
}
