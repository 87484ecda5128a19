// SPDX-License-Identifier: MIT
#include "base/input.h"

#include "conf/character.h"
#include "conf/key.h"
#include "text/utf8.h"

#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <glob.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define PIPE_WAIT_MS 10000

#define WILDCARDS "*?[\\" /* glob() searches a directory for an escaped name too */

#define TYPOGRAPHIC_QUOTES "\u201c\u201d\u201e\u00ab\u00bb\u2018\u2019\u201a"
#define TYPOGRAPHIC_DASHES "\u2010\u2011\u2012\u2013\u2014\u2212"

const char *source_clean(struct arena *arena, const char *bytes)
{
    const char line_end = strchr(bytes, '\n') != nullptr ? '\n' : '\r';
    char *ret = arena_alloc(arena, strlen(bytes) + 1);
    bool is_quoted = false;

    if (ret == nullptr)
        return "";
    for (char *end = ret; *bytes != '\0'; end++) {
        uint32_t code;
        const size_t length = utf8_decode(bytes, &code);
        const bool is_wide_blank = !is_quoted && length > 1 && conf_is_blank(code);

        bytes += strncmp(bytes, "\r\n", 2) == 0 ? 1 : 0;
        if (*bytes == line_end)
            *end = '\n';
        else if (is_wide_blank || (unsigned char)*bytes < ' ')
            *end = ' ';
        else
            *end = *bytes;
        is_quoted = *end != '\n' && is_quoted != (*end == '"');
        bytes += is_wide_blank ? length : 1;
    }
    return ret;
}

const char *source_find_misprint(struct arena *arena, const char *line, unsigned words)
{
    char quote = '\0';
    size_t length;

    for (const char *at = line; *at != '\0'; at += length) {
        char character[5] = "";
        uint32_t code;

        if (quote == '\0' && at[0] == ' ' && at[1] != ' ' &&
            (--words == 0 || strncmp(at, " //", 3) == 0))
            break;
        length = utf8_decode(at, &code);
        if (length == 0)
            return arena_format(arena, "the byte 0x%02x is not UTF-8; save the file as UTF-8",
                                (unsigned char)*at);
        if (*at == quote)
            quote = '\0';
        else if (quote == '\0' && strchr("\"'", *at) != nullptr && strchr(at + 1, *at) != nullptr)
            quote = *at;
        memcpy(character, at, length);
        const bool begins_option =
            at > line && at[-1] == ' ' && isalnum((unsigned char)at[length]) != 0;

        if ((quote == '\0' || begins_option) && strstr(TYPOGRAPHIC_DASHES, character) != nullptr)
            return arena_format(arena, "%s is a typographic dash; replace it with -", character);
        if (quote == '\0' && strstr(TYPOGRAPHIC_QUOTES, character) != nullptr)
            return arena_format(arena, "%s is a typographic quote; replace it with \"", character);
        if (quote == '\0' && conf_is_invisible(code))
            return arena_format(arena, "U+%04X is an invisible character; delete it", code);
    }
    return nullptr;
}

const char *source_read_stream(struct arena *arena, FILE *stream, const char **ret_error)
{
    char *bytes = calloc(1, SOURCE_BYTES_MAX + 2);
    const char *ret = nullptr;

    *ret_error = "out of memory";
    if (bytes == nullptr)
        return nullptr;
    const size_t length = fread(bytes, 1, SOURCE_BYTES_MAX + 1, stream);
    if (ferror(stream) != 0)
        *ret_error = arena_format(arena, "cannot read the file: %s", strerror(errno));
    else if (length > SOURCE_BYTES_MAX)
        *ret_error = SOURCE_TOO_LARGE;
    else if (conf_is_utf16(bytes, length))
        *ret_error = "the file is in UTF-16; save it as UTF-8";
    else if (memchr(bytes, '\0', length) != nullptr)
        *ret_error = "not a text file";
    else
        ret = arena_text(arena, bytes + utf8_bom_length(bytes), length - utf8_bom_length(bytes));
    free(bytes);
    return arena->is_full ? nullptr : ret;
}

/* Returns why the open file is neither a regular file nor a pipe that can be read, or nullptr. */
static const char *prepare_source(struct arena *arena, int fd, const char *path)
{
    struct stat status;

    if (fstat(fd, &status) < 0)
        return arena_format(arena, "cannot stat the file: %s", strerror(errno));
    if (S_ISDIR(status.st_mode))
        return arena_format(arena, "is a directory; pass a file, such as %s/keepalived.conf", path);
    if (!S_ISFIFO(status.st_mode))
        return S_ISREG(status.st_mode) ? nullptr : "not a regular file or a pipe";
    if (fcntl(fd, F_SETFL, O_RDONLY) < 0)
        return arena_format(arena, "cannot read the pipe: %s", strerror(errno));
    /* Wait for the writer of a named pipe. Without one, the pipe reads as empty. */
    (void)poll(&(struct pollfd){.fd = fd, .events = POLLIN}, 1, PIPE_WAIT_MS);
    return nullptr;
}

const char *source_read(struct arena *arena, const char *path, const char **ret_error)
{
    /* Without O_NONBLOCK open() would wait for ever on a pipe without a writer. */
    const int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);
    FILE *stream = fd >= 0 ? fdopen(fd, "r") : nullptr;

    if (stream == nullptr) {
        *ret_error = arena_format(arena, "cannot open the file: %s%s", strerror(errno),
                                  errno == EACCES ? "; run as root" : "");
        if (fd >= 0)
            (void)close(fd);
        return nullptr;
    }
    *ret_error = prepare_source(arena, fd, path);
    const char *ret =
        *ret_error == nullptr ? source_read_stream(arena, stream, ret_error) : nullptr;

    (void)fclose(stream);
    return ret;
}

static const char home[] = "/etc/keepalived/";

const char *include_pattern(const char *line)
{
    static const char word[] = "include";
    const char *at = line + strlen(word);

    if (strncmp(line, word, strlen(word)) != 0)
        return nullptr;
    at += *at != '\0' && strchr("rmwba", *at) != nullptr ? 1 : 0;
    if (strchr(" \t", *at) == nullptr || *at == '\0')
        return nullptr;
    return at + strspn(at, " \t");
}

const char *include_directory(struct arena *arena, const char *path)
{
    const char *slash = strrchr(path, '/');
    struct stat status;

    if (stat(path, &status) < 0 || !S_ISREG(status.st_mode))
        return nullptr;
    if (slash == nullptr)
        return ".";
    return arena_text(arena, path, slash == path ? 1 : (size_t)(slash - path));
}

/* Counts the directories that wildcards lead through, level by level. Their number can grow
 * exponentially, and glob() cannot be interrupted. Returns false past the limit. */
static bool visit_directories(struct arena *arena, const char *pattern, unsigned *visits)
{
    for (const char *slash = strchr(pattern + strcspn(pattern, WILDCARDS), '/');
         slash != nullptr && *visits <= INCLUDE_VISITS_MAX; slash = strchr(slash + 1, '/')) {
        glob_t found;

        if (glob(arena_text(arena, pattern, (size_t)(slash - pattern) + 1),
                 GLOB_BRACE | GLOB_NOSORT, nullptr, &found) != 0)
            continue;
        *visits += (unsigned)found.gl_pathc;
        globfree(&found);
    }
    return *visits <= INCLUDE_VISITS_MAX;
}

static void add_matches(struct arena *arena, const char *pattern, struct include_files *ret)
{
    glob_t found;

    if (!visit_directories(arena, pattern, &ret->visits) ||
        glob(pattern, GLOB_BRACE, nullptr, &found) != 0)
        return;
    ret->visits += (unsigned)found.gl_pathc;
    ret->is_too_many = found.gl_pathc > INCLUDE_FILES_MAX;
    for (size_t i = 0; i < found.gl_pathc && ret->count < INCLUDE_FILES_MAX; i++)
        ret->paths[ret->count++] = arena_text(arena, found.gl_pathv[i], strlen(found.gl_pathv[i]));
    globfree(&found);
}

/* Looks for a path such as parts/a.conf under `directory`, and then for parts-a.conf, in case the
 * files were copied into one flat directory. */
static void find_copy(struct arena *arena, const char *directory, const char *below,
                      struct include_files *ret)
{
    char *flat = arena_alloc(arena, strlen(below) + 1);

    add_matches(arena, arena_format(arena, "%s/%s", directory, below), ret);
    if (ret->count > 0 || flat == nullptr || strchr(below, '/') == nullptr)
        return;
    for (size_t i = 0; below[i] != '\0'; i++)
        flat[i] = below[i] == '/' ? '-' : below[i];
    add_matches(arena, arena_format(arena, "%s/%s", directory, flat), ret);
}

/* Returns about how many names the braces in `pattern` stand for, and stops past the limit. */
static unsigned count_choices(const char *pattern)
{
    unsigned ret = 1;
    unsigned choices = 1;

    for (const char *at = pattern; *at != '\0' && ret <= INCLUDE_FILES_MAX; at++) {
        choices += *at == ',' ? 1 : 0;
        if (*at == '}') {
            ret *= choices;
            choices = 1;
        }
    }
    return ret;
}

/* Returns about how deeply glob() would recurse. */
static unsigned count_levels(const char *pattern)
{
    const char *wildcard = pattern + strcspn(pattern, WILDCARDS);
    unsigned ret = 0;

    for (const char *at = pattern; *at != '\0'; at++)
        ret += *at == '{' || (*at == '/' && at > wildcard) ? 1 : 0;
    return ret;
}

void include_find(struct arena *arena, const struct include_base *base, const char *pattern,
                  struct include_files *ret)
{
    const size_t quotes = strspn(pattern, "\"'");
    const char *path =
        arena_text(arena, pattern + quotes, strcspn(pattern + quotes, quotes > 0 ? "\"'" : ""));

    ret->count = 0;
    ret->visits = count_choices(path);
    ret->is_too_many = ret->visits > INCLUDE_FILES_MAX;
    ret->is_too_deep = count_levels(path) > INCLUDE_LEVELS_MAX;
    if (base->directory == nullptr || ret->is_too_many || ret->is_too_deep)
        return;
    if (base->root != nullptr) {
        add_matches(arena,
                    path[0] == '/' ? arena_format(arena, "%s%s", base->root, path)
                                   : arena_format(arena, "%s/%s", base->directory, path),
                    ret);
        return;
    }
    if (path[0] != '/')
        find_copy(arena, base->directory, path, ret);
    else if (strncmp(path, home, strlen(home)) == 0)
        find_copy(arena, base->directory, path + strlen(home), ret);
    if (ret->count == 0 && path[0] == '/')
        add_matches(arena, path, ret);
}

bool include_is_given(const char *pattern, const char *file, const char *const *given, size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (strcmp(given[i], file) != 0 && fnmatch(basename(pattern), basename(given[i]), 0) == 0)
            return true;
    return false;
}

bool include_is_same(const char *path, const char *const *given, size_t count)
{
    struct stat wanted, one;

    for (size_t i = 0; i < count && stat(path, &wanted) == 0; i++)
        if (stat(given[i], &one) == 0 && one.st_dev == wanted.st_dev && one.st_ino == wanted.st_ino)
            return true;
    return false;
}
