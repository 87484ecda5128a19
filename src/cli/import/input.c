// SPDX-License-Identifier: MIT
#include "input.h"
#include "value.h"

#include "conf/character.h"
#include "conf/key.h"
#include "text/utf8.h"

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

/* Maps typographic quotes, dashes and blanks to ASCII. Returns 0 for other characters. */
static char plain_character(uint32_t code)
{
    if (code >= 0x201c && code <= 0x201e)
        return '"';
    if (code >= 0x2018 && code <= 0x201a)
        return '\'';
    if ((code >= 0x2010 && code <= 0x2014) || code == 0x2212)
        return '-';
    return conf_is_blank(code) && code > 0x7f ? ' ' : '\0';
}

/* Appends the normalised form of the character at `at`, and returns the bytes consumed. */
static size_t clean_character(const char *at, char **ret)
{
    uint32_t code;
    const size_t length = utf8_decode(at, &code);

    if (length == 0) { /* not UTF-8: assume Latin-1 */
        const unsigned char byte = (unsigned char)*at;
        if (byte != 0xa0)
            *(*ret)++ = (char)(0xc0 | byte >> 6);
        *(*ret)++ = byte != 0xa0 ? (char)(0x80 | (byte & 0x3f)) : ' ';
        return 1;
    }
    if (plain_character(code) != '\0') {
        *(*ret)++ = plain_character(code);
    } else if (!conf_is_invisible(code)) {
        memcpy(*ret, at, length);
        *ret += length;
    }
    return length;
}

static const char *clean_text(struct arena *arena, const char *bytes, size_t length)
{
    static const char mark[] = "\xef\xbb\xbf"; /* U+FEFF, the byte order mark */
    const bool has_newline = strchr(bytes, '\n') != NULL;
    char *ret = arena_alloc(arena, 2 * length + 1);
    char *end = ret;

    if (ret == NULL)
        return NULL;
    for (size_t at = strncmp(bytes, mark, strlen(mark)) == 0 ? strlen(mark) : 0; at < length;) {
        const char byte = bytes[at];
        if (byte == '\r' || (byte > '\0' && byte < ' ' && byte != '\n')) {
            *end++ = byte == '\r' && !has_newline ? '\n' : ' ';
            at++;
        } else {
            at += clean_character(bytes + at, &end);
        }
    }
    *end = '\0';
    return ret;
}

const char *source_read_stream(struct arena *arena, FILE *stream, const char **ret_error)
{
    char *bytes = calloc(1, SOURCE_BYTES_MAX + 2);
    const char *ret = NULL;

    *ret_error = "out of memory";
    if (bytes == NULL)
        return NULL;
    const size_t length = fread(bytes, 1, SOURCE_BYTES_MAX + 1, stream);
    if (ferror(stream) != 0)
        *ret_error = arena_format(arena, "cannot read the file: %s", strerror(errno));
    else if (length > SOURCE_BYTES_MAX)
        *ret_error = "the file is larger than 1 MiB";
    else if (conf_is_utf16(bytes, length))
        *ret_error = "the file is in UTF-16; save it as UTF-8";
    else if (memchr(bytes, '\0', length) != NULL)
        *ret_error = "not a text file";
    else
        ret = clean_text(arena, bytes, length);
    free(bytes);
    return ret;
}

/* Opens a regular file or a pipe. Returns the descriptor, or -1 with a message in `ret_error`. */
static int open_source(struct arena *arena, const char *path, const char **ret_error)
{
    struct stat status;
    /* Without O_NONBLOCK open() would wait for ever on a pipe without a writer. */
    const int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);

    if (fd < 0) {
        *ret_error = arena_format(arena, "cannot open the file: %s%s", strerror(errno),
                                  errno == EACCES ? "; run as root" : "");
        return -1;
    }
    *ret_error = NULL;
    if (fstat(fd, &status) < 0)
        *ret_error = arena_format(arena, "cannot stat the file: %s", strerror(errno));
    else if (S_ISDIR(status.st_mode))
        *ret_error = arena_format(arena,
                                  "is a directory; pass a file, such as "
                                  "%s/keepalived.conf",
                                  path);
    else if (!S_ISREG(status.st_mode) && !S_ISFIFO(status.st_mode))
        *ret_error = "not a regular file or a pipe";
    else if (S_ISFIFO(status.st_mode) && fcntl(fd, F_SETFL, O_RDONLY) < 0)
        *ret_error = arena_format(arena, "cannot read the pipe: %s", strerror(errno));
    /* Wait for the writer of a named pipe. Without one, the pipe reads as empty. */
    if (*ret_error == NULL && S_ISFIFO(status.st_mode))
        (void)poll(&(struct pollfd){.fd = fd, .events = POLLIN}, 1, PIPE_WAIT_MS);
    if (*ret_error == NULL)
        return fd;
    (void)close(fd);
    return -1;
}

const char *source_read(struct arena *arena, const char *path, const char **ret_error)
{
    const int fd = open_source(arena, path, ret_error);
    FILE *stream = fd >= 0 ? fdopen(fd, "r") : NULL;

    if (stream == NULL) {
        if (fd >= 0)
            (void)close(fd);
        return NULL;
    }
    const char *ret = source_read_stream(arena, stream, ret_error);
    (void)fclose(stream);
    return ret;
}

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

const char *include_directory(struct arena *arena, const char *path)
{
    const char *slash = strrchr(path, '/');
    struct stat status;

    if (stat(path, &status) < 0 || !S_ISREG(status.st_mode))
        return NULL;
    if (slash == NULL)
        return ".";
    return arena_text(arena, path, slash == path ? 1 : (size_t)(slash - path));
}

static void add_matches(struct arena *arena, const char *pattern, struct include_files *ret)
{
    glob_t found;

    if (glob(pattern, GLOB_BRACE, NULL, &found) != 0)
        return;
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
    if (ret->count > 0 || flat == NULL || strchr(below, '/') == NULL)
        return;
    for (size_t i = 0; below[i] != '\0'; i++)
        flat[i] = below[i] == '/' ? '-' : below[i];
    add_matches(arena, arena_format(arena, "%s/%s", directory, flat), ret);
}

void include_find(struct arena *arena, const char *directory, const char *pattern,
                  struct include_files *ret)
{
    const size_t quotes = strspn(pattern, "\"'");
    const char *path =
        arena_text(arena, pattern + quotes, strcspn(pattern + quotes, quotes > 0 ? "\"'" : ""));

    ret->count = 0;
    if (directory == NULL)
        return;
    if (path[0] != '/')
        find_copy(arena, directory, path, ret);
    else if (strncmp(path, home, strlen(home)) == 0)
        find_copy(arena, directory, path + strlen(home), ret);
    if (ret->count == 0 && path[0] == '/')
        add_matches(arena, path, ret);
}

bool include_is_given(const char *pattern, const char *file, const char *const *given, size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (strcmp(given[i], file) != 0 &&
            fnmatch(value_base_name(pattern), value_base_name(given[i]), 0) == 0)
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

static const char prefix[] = "KEEPALIVED_";

enum part {
    PART_INSTANCE,
    PART_CHECK_PORT,
    PART_CHECK_HOST,
    PART_CHECK,
    PART_COUNT
};

/* The variables that are converted, with the keepalived.conf text that surrounds their value. */
static const struct {
    const char *name; /* may be followed by _NUMBER */
    const char *before;
    const char *after;
    enum part part;
} variables[] = {
    {"INTERFACE", "interface ", "\n", PART_INSTANCE},
    {"STATE", "state ", "\n", PART_INSTANCE},
    {"PRIORITY", "priority ", "\n", PART_INSTANCE},
    {"ROUTER_ID", "virtual_router_id ", "\n", PART_INSTANCE},
    {"VIRTUAL_ROUTER_ID", "virtual_router_id ", "\n", PART_INSTANCE},
    {"VRID", "virtual_router_id ", "\n", PART_INSTANCE},
    {"ADVERT_INT", "advert_int ", "\n", PART_INSTANCE},
    {"UNICAST_SRC_IP", "unicast_src_ip ", "\n", PART_INSTANCE},
    {"UNICAST_PEERS", "unicast_peer {\n", "\n}\n", PART_INSTANCE},
    {"UNICAST_PEER", "unicast_peer {\n", "\n}\n", PART_INSTANCE},
    {"VIRTUAL_IPS", "virtual_ipaddress {\n", "\n}\n", PART_INSTANCE},
    {"VIRTUAL_IP", "virtual_ipaddress {\n", "\n}\n", PART_INSTANCE},
    {"VIRTUAL_IPADDRESS", "virtual_ipaddress {\n", "\n}\n", PART_INSTANCE},
    {"VIRTUAL_IPADDRESS_EXCLUDED", "virtual_ipaddress {\n", "\n}\n", PART_INSTANCE},
    {"TRACK_INTERFACE", "track_interface {\n", "\n}\n", PART_INSTANCE},
    {"NOTIFY", "notify \"", "\"\n", PART_INSTANCE},
    {"NOTIFY_SCRIPT", "notify \"", "\"\n", PART_INSTANCE},
    {"CHECK_PORT", "", "", PART_CHECK_PORT},
    {"CHECK_IP", "", "", PART_CHECK_HOST},
    {"CHECK_INTERVAL", "interval ", "\n", PART_CHECK},
    {"CHECK_TIMEOUT", "timeout ", "\n", PART_CHECK},
    {"CHECK_RISE", "rise ", "\n", PART_CHECK},
    {"CHECK_FALL", "fall ", "\n", PART_CHECK},
    {"CHECK_WEIGHT", "weight ", "\n", PART_CHECK},
};
#define VARIABLE_COUNT (sizeof(variables) / sizeof(variables[0]))

bool container_is_described(const char *text)
{
    return strstr(text, "vrrp_instance") == NULL && strstr(text, "KEEPALIVED_VIRTUAL_IP") != NULL;
}

/* Returns true if the path at `at` is keepalived.conf, or a directory where an image reads it. */
static bool is_conf_path(const char *at)
{
    static const char file[] = "keepalived.conf";
    static const char *const directories[] = {"/etc/keepalived", "/keepalived/assets",
                                              "/keepalived-conf/assets/confs"};

    for (size_t i = 0; i < sizeof(directories) / sizeof(directories[0]); i++) {
        if (strncmp(at, directories[i], strlen(directories[i])) != 0)
            continue;
        const char *rest = at + strlen(directories[i]);

        /* A longer path names another file there, such as a notify script. */
        return strchr(":,\"' \t\r\n]}", rest[strspn(rest, "/")]) != NULL;
    }
    return strncmp(at, file, strlen(file)) == 0;
}

/* Returns true if `text` has such a path outside of comments. */
static bool has_conf_path(const char *text)
{
    bool is_comment = false;

    for (const char *at = text; *at != '\0'; at++)
        if (*at == '\n')
            is_comment = false;
        else if (*at == '#' && (at == text || strchr(" \t\n", at[-1]) != NULL))
            is_comment = true;
        else if (!is_comment && is_conf_path(at))
            return true;
    return false;
}

bool container_mounts_conf(const char *text)
{
    const bool starts_container =
        container_is_described(text) || strstr(text, "services:") != NULL ||
        strstr(text, "docker run") != NULL || strstr(text, "podman run") != NULL;

    return starts_container && strstr(text, "vrrp_instance") == NULL && has_conf_path(text);
}

static const char *skip_number(const char *at)
{
    const size_t digits = *at == '_' ? strspn(at + 1, "0123456789") : 0;

    return digits > 0 ? at + 1 + digits : at;
}

/* Looks up the name at `at`, which follows KEEPALIVED_. Returns its index, or VARIABLE_COUNT. */
static size_t find_variable(const char *at)
{
    for (size_t i = 0; i < VARIABLE_COUNT; i++) {
        const size_t length = strlen(variables[i].name);
        if (strncmp(at, variables[i].name, length) == 0 &&
            strchr("=:\"' \t", *skip_number(at + length)) != NULL)
            return i;
    }
    return VARIABLE_COUNT;
}

/* Returns true if the variable follows -e or --env, in which case a blank ends its value. */
static bool is_argument(const char *text, const char *name)
{
    while (name > text && strchr("\"' =", name[-1]) != NULL)
        name--;
    return name - text >= 2 && (memcmp(name - 2, "-e", 2) == 0 || memcmp(name - 2, "nv", 2) == 0);
}

/* Returns the length of a quoted string, a [list], or the rest of the line or argument. */
static size_t value_length(const char *value, bool is_argument)
{
    const char *ends = is_argument ? " \t\n\"'" : "\n\"'";
    const char quote = *value;

    if (quote == '"' || quote == '\'')
        return 1 + strcspn(value + 1, quote == '"' ? "\"\n" : "'\n");
    if (value[strcspn(value, "[ \t\n")] == '[')
        return strcspn(value, "]\n");
    return strcspn(value, ends);
}

/* Copies a value without list syntax: quotes, brackets, commas and "#PYTHON2BASH:". */
static const char *clean_value(struct arena *arena, const char *value, size_t length)
{
    static const char mark[] = "#PYTHON2BASH:";
    char *ret = arena_alloc(arena, length + 1);

    if (ret == NULL)
        return "";
    memcpy(ret, value, length);
    char *list = strstr(ret, mark);
    if (list != NULL)
        memset(list, ' ', strlen(mark));
    for (char *at = ret; *at != '\0'; at++)
        if (strchr("\"'[],{}", *at) != NULL)
            *at = ' ';
    return ret + strspn(ret, " ");
}

/* Returns true if the variable at `name` already occurs earlier in `text`. */
static bool is_repeated(const char *text, const char *name, size_t length)
{
    for (const char *at = strstr(text, prefix); at < name; at = strstr(at + 1, prefix))
        if (strncmp(at, name, length) == 0 && strchr("=:\"' \t", at[length]) != NULL)
            return true;
    return false;
}

/* Returns the sections for the parts of one container, or NULL if it has no instance. */
static const char *compose_sections(struct arena *arena, const char *const parts[static PART_COUNT])
{
    const char *host = parts[PART_CHECK_HOST];

    if (parts[PART_INSTANCE][0] == '\0')
        return NULL;
    if (parts[PART_CHECK_PORT][0] == '\0')
        return arena_format(arena, "vrrp_instance vip {\n%s}\n", parts[PART_INSTANCE]);
    if (host[0] == '\0' || strncasecmp(host, "any", 3) == 0)
        host = "127.0.0.1";
    return arena_format(arena,
                        "vrrp_script port {\nscript \"nc -z %s %s\"\n%s}\n"
                        "vrrp_instance vip {\n%strack_script {\nport\n}\n}\n",
                        host, parts[PART_CHECK_PORT], parts[PART_CHECK], parts[PART_INSTANCE]);
}

const char *container_next(struct arena *arena, const char **at, const char **skipped)
{
    const char *text = *at;
    const char *parts[PART_COUNT] = {"", "", "", ""};
    const char *of_check = ""; /* the variables that have no effect without a port */
    const char *name;

    while ((name = strstr(*at, prefix)) != NULL) {
        const size_t variable = find_variable(name + strlen(prefix));
        const size_t length = strcspn(name, "=:\"' \t\n}");
        const char **names = variable < VARIABLE_COUNT ? &of_check : skipped;
        if (is_repeated(text, name, length))
            break; /* the next container begins here */
        *at = name + length;
        *at += strspn(*at, "=: \t");
        const size_t size = value_length(*at, is_argument(text, name));
        if (variable == VARIABLE_COUNT || variables[variable].part > PART_CHECK_PORT)
            *names = arena_format(arena, "%s, %.*s", *names, (int)length, name);
        if (variable < VARIABLE_COUNT)
            parts[variables[variable].part] = arena_format(
                arena, "%s%s%s%s", parts[variables[variable].part], variables[variable].before,
                clean_value(arena, *at, size), variables[variable].after);
        *at += size;
    }
    if (parts[PART_CHECK_PORT][0] == '\0')
        *skipped = arena_format(arena, "%s%s", *skipped, of_check);
    return compose_sections(arena, parts);
}
