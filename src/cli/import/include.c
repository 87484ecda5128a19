// SPDX-License-Identifier: MIT
#include "include.h"

#include <fnmatch.h>
#include <glob.h>
#include <string.h>
#include <sys/stat.h>

static const char home[] = "/etc/keepalived/";

const char *include_pattern(const char *line)
{
    static const char word[] = "include";
    const char *at = line + strlen(word);

    if (strncmp(line, word, strlen(word)) != 0)
        return NULL;
    at += *at != '\0' && strchr("rmwba", *at) != NULL ? 1 : 0;
    if (strchr(" \t", *at) == NULL || *at == '\0')
        return NULL;
    return at + strspn(at, " \t");
}

const char *include_directory(struct pool *pool, const char *path)
{
    const char *slash = strrchr(path, '/');
    struct stat status;

    if (stat(path, &status) < 0 || !S_ISREG(status.st_mode))
        return NULL;
    if (slash == NULL)
        return ".";
    return pool_text(pool, path, slash == path ? 1 : (size_t)(slash - path));
}

static void find(struct pool *pool, const char *pattern, struct include_files *ret)
{
    glob_t found;

    if (glob(pattern, GLOB_BRACE, NULL, &found) != 0)
        return;
    for (size_t i = 0; i < found.gl_pathc && ret->count < INCLUDE_FILES_MAX; i++)
        ret->paths[ret->count++] = pool_text(pool, found.gl_pathv[i], strlen(found.gl_pathv[i]));
    globfree(&found);
}

/* parts/a.conf, or parts-a.conf as people call it who collect the files of a host in one folder. */
static void find_copy(struct pool *pool, const char *directory, const char *below,
                      struct include_files *ret)
{
    char *flat = pool_take(pool, strlen(below) + 1);

    find(pool, pool_format(pool, "%s/%s", directory, below), ret);
    if (ret->count > 0 || flat == NULL || strchr(below, '/') == NULL)
        return;
    for (size_t i = 0; below[i] != '\0'; i++)
        flat[i] = below[i] == '/' ? '-' : below[i];
    find(pool, pool_format(pool, "%s/%s", directory, flat), ret);
}

void include_find(struct pool *pool, const char *directory, const char *pattern,
                  struct include_files *ret)
{
    const size_t quotes = strspn(pattern, "\"'");
    const char *path =
        pool_text(pool, pattern + quotes, strcspn(pattern + quotes, quotes > 0 ? "\"'" : ""));

    ret->count = 0;
    if (directory == NULL)
        return;
    if (path[0] != '/')
        find_copy(pool, directory, path, ret);
    else if (strncmp(path, home, strlen(home)) == 0)
        find_copy(pool, directory, path + strlen(home), ret);
    if (ret->count == 0 && path[0] == '/')
        find(pool, path, ret);
}

static const char *base_of(const char *path)
{
    const char *slash = strrchr(path, '/');

    return slash != NULL ? slash + 1 : path;
}

bool include_is_given(const char *pattern, const char *file, const char *const *given, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (strcmp(given[i], file) != 0 && fnmatch(base_of(pattern), base_of(given[i]), 0) == 0)
            return true;
    }
    return false;
}

bool include_is_same(const char *path, const char *const *given, size_t count)
{
    struct stat wanted, one;

    for (size_t i = 0; i < count && stat(path, &wanted) == 0; i++) {
        if (stat(given[i], &one) == 0 && one.st_dev == wanted.st_dev && one.st_ino == wanted.st_ino)
            return true;
    }
    return false;
}
