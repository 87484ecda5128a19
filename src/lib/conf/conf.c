// SPDX-License-Identifier: MIT
/*
 * The modules of conf, by part. Each calls only those below it, which test/layers.sh checks.
 *
 * ./: the entry points
 *   conf              reads a file or the environment, and identifies this node
 *
 * environment/: reads a configuration from variables
 *   environment       VIPGOSSIP_* variables
 *   keepalived        KEEPALIVED_* variables, in place of those that are not set
 *   keepalived_check  their checks
 *   keepalived_notify their notify script
 *   virtual           their addresses
 *   variable          the value of a variable, and the checks that VIPGOSSIP_* variables define
 *
 * image/: what the variables of keepalived's images mean, for the daemon and for import
 *   image_port        the address that KEEPALIVED_CHECK_IP selects
 *   image             the table of variables, and their defaults
 *
 * parse/: turns text into settings, and validates them
 *   webhook           the URL in webhook_file, or in a hook that is the shipped script
 *   validate          rules that involve several keys or sections
 *   file              the grammar, and hints for syntax errors
 *   scan              the tokenizer
 *   section           the start and end of a section, and computed defaults
 *   setting           sets a key as its row in the table prescribes
 *   pool              the ranges of a pool, and its expansion to VIPs
 *   check             parsers for the values of check keys
 *   route             the parser for routes
 *   value             parsers for names, paths, numbers, durations and addresses
 *
 * model/: works on a parsed configuration; a program that needs no more does not link the parser
 *   notes             warnings about a valid configuration
 *   circular          recognizes a check that connects to its own VIP
 *   summary           describes what a reload changes
 *   slots             keeps the indexes of nodes, VIPs and checks stable across a reload
 *   change            what a reload changes, and what it refuses
 *   hash              the settings that must match on all nodes, as a hash and as text
 *   key               cluster keys and node keys
 *   stay              when a VIP stays on a holder that this node outranks
 *   pause             the times that follow from pause_tolerance
 *   members           the members of an open cluster, and the settings that their names select
 *   query             lookups and derived values
 *   url               splits and validates URLs
 *   keywords          the table of keys
 *   typo              recognizes values that would be misread
 *   endpoint          converts to and from socket addresses
 *   address           compares, formats and converts addresses and routes
 *   fail              error messages and warnings
 */
#include "conf/conf.h"

#include "environment/keepalived.h"
#include "environment/variable.h"
#include "model/fail.h"
#include "parse/section.h"
#include "parse/steps.h"
#include "parse/value.h"

#include "text/textfile.h"
#include "text/utf8.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define FILE_BYTES_MAX (1024 * 1024)

/* A missing file may mean that the user intended to configure by variables, and misspelt one. */
static int fail_open(const struct conf_place *place, int reason)
{
    char ignored[400];
    const char *keepalived = reason == ENOENT ? conf_keepalived_file() : nullptr;
    if (keepalived != nullptr && strcmp(place->file, CONF_FILE_DEFAULT) == 0)
        return conf_fail(place,
                         "no such file, but there is a keepalived configuration in %.80s; convert "
                         "it with 'vipgossip import %.80s >vipgossip.conf' and put the result here",
                         keepalived, keepalived);
    if (reason == ENOENT && conf_environment_ignored(place->file, ignored, sizeof(ignored)))
        return conf_fail(place, "cannot be opened: %s; %s", strerror(reason), ignored);
    if (reason == ENOENT && strcmp(place->file, CONF_FILE_DEFAULT) == 0)
        return conf_fail(place,
                         "cannot be opened: %s; create it, or set VIPGOSSIP_VIRTUAL_IPS to "
                         "configure by environment variables",
                         strerror(reason));
    return conf_fail_open(place, reason);
}

static int check_source(const struct conf_place *place, int fd)
{
    struct stat status;
    if (fstat(fd, &status) < 0)
        return conf_fail(place, "cannot stat the file: %s", strerror(errno));
    if (S_ISDIR(status.st_mode))
        return conf_fail(place, "is a directory, not a file");
    if (!S_ISREG(status.st_mode) && !S_ISFIFO(status.st_mode))
        return conf_fail(place, "not a regular file");
    /* Clear O_NONBLOCK to wait for a slow writer. */
    if (S_ISFIFO(status.st_mode) && fcntl(fd, F_SETFL, O_RDONLY) < 0)
        return conf_fail(place, "cannot read the pipe: %s", strerror(errno));
    return 0;
}

/* Parses the `length` bytes of a file. The buffer needs one extra byte for a NUL. */
static int parse_bytes(struct conf_draft *draft, const struct conf_place *place, char *bytes,
                       size_t length)
{
    if (length > FILE_BYTES_MAX)
        return conf_fail(place, "too large; the limit is %d bytes", FILE_BYTES_MAX);
    if (length == 0)
        return conf_fail(place, "the file is empty");
    bytes[length] = '\0';
    if (conf_is_utf16(bytes, length))
        return conf_fail(place, CONF_UTF16_TEXT);
    length -= utf8_bom_length(bytes);
    bytes += utf8_bom_length(bytes);
    /* With bare CR line endings, the first comment would extend to the end of the file. */
    if (memchr(bytes, '\n', length) == nullptr)
        for (size_t i = 0; i < length; i++)
            bytes[i] = bytes[i] == '\r' ? '\n' : bytes[i];
    return conf_file_parse(draft, bytes, length);
}

static int read_descriptor(struct conf_draft *draft, const struct conf_place *place, int fd)
{
    const size_t size = FILE_BYTES_MAX + 2; /* one byte beyond the limit, and a NUL */
    char *bytes = malloc(size);
    if (bytes == nullptr)
        return conf_fail(place, "out of memory");
    const ssize_t length = textfile_read_fd(fd, bytes, size);
    const int result = length < 0 ? conf_fail(place, "cannot be read: %s", strerror((int)-length))
                                  : parse_bytes(draft, place, bytes, (size_t)length);
    free(bytes);
    return result;
}

static int64_t mtime_ms(const struct stat *status)
{
    return (int64_t)status->st_mtim.tv_sec * 1000 + status->st_mtim.tv_nsec / 1000000;
}

/* Records the path and mtime, so that `vipgossip status` can name the file and detect edits. */
static void note_file(const char *path, struct conf *ret)
{
    char directory[CONF_PATH_MAX + 1] = "";
    struct stat status;

    if (stat(path, &status) < 0 || !S_ISREG(status.st_mode) ||
        (path[0] != '/' && getcwd(directory, sizeof(directory)) == nullptr))
        return;
    if (snprintf(ret->file, sizeof(ret->file), "%s%s%s", directory, path[0] != '/' ? "/" : "",
                 path) > CONF_PATH_MAX)
        ret->file[0] = '\0';
    ret->file_mtime_ms = mtime_ms(&status);
}

/* Records the mtimes before the secrets are read, so that no edit can go unnoticed. */
static void note_secret_files(struct conf *conf)
{
    struct stat status;

    if (stat(conf->key_file, &status) == 0)
        conf->key_file_mtime_ms = mtime_ms(&status);
    if (stat(conf->node_key_file, &status) == 0)
        conf->node_key_file_mtime_ms = mtime_ms(&status);
    if (stat(conf->webhook_file, &status) == 0)
        conf->webhook_file_mtime_ms = mtime_ms(&status);
}

static int read_file(struct conf_draft *draft)
{
    const struct conf_place place = {draft->file, 0, nullptr, draft->error};
    note_file(draft->file, &draft->conf);
    /* Without O_NONBLOCK, open() would block on a pipe that has no writer. */
    const int fd = open(draft->file, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);
    if (fd < 0)
        return fail_open(&place, errno);
    const int result = check_source(&place, fd) < 0 ? -1 : read_descriptor(draft, &place, fd);
    (void)close(fd);
    return result;
}

static int set_self_name(struct conf_target *target, const struct conf_place *place,
                         const char *name)
{
    struct conf *conf = &target->draft->conf;
    /* A node from the environment is named after its address, and IPv6 has several spellings. */
    struct conf_address address;
    int index = conf->is_open ? conf_node_index(conf, name) : conf_match_node(conf, name);
    if (index < 0 && conf_address_parse(name, &address))
        index = conf_node_index(conf, CONF_ADDRESS_STRING(&address));
    if (index >= 0) {
        memcpy(conf->self_name, conf->nodes[index].name, sizeof(conf->self_name));
        return 0;
    }
    return conf->is_open ? conf_value_name(place, name, conf->self_name)
                         : conf_fail_node(place, conf, name);
}

/* Sets self_name from -n (`name`, may be nullptr) or VIPGOSSIP_NODE. */
static int find_self_name(struct conf_draft *draft, const char *name)
{
    const struct conf_place place = {draft->file, 0, "-n", draft->error};
    struct conf_target target = {.draft = draft};
    return name != nullptr ? set_self_name(&target, &place, name)
                           : conf_variable_apply("VIPGOSSIP_NODE", set_self_name, &target);
}

static int read_with(int (*reader)(struct conf_draft *draft), struct conf_draft *draft,
                     const char *self_name, struct conf *ret)
{
    draft->error->text[0] = '\0';
    if (reader(draft) < 0 || conf_validate(draft) < 0)
        return -1;
    note_secret_files(&draft->conf);
    if (conf_webhook_resolve(draft) < 0 || find_self_name(draft, self_name) < 0)
        return -1;
    conf_draft_finish(draft);
    *ret = draft->conf;
    return 0;
}

int conf_read_file(const char *path, const char *self_name, struct conf *ret,
                   struct conf_error *error)
{
    struct conf_draft draft;
    conf_draft_init(&draft, path, error);
    return read_with(read_file, &draft, self_name, ret);
}

int conf_read_environment(const char *self_name, struct conf *ret, struct conf_error *error)
{
    struct conf_draft draft;
    conf_draft_init(&draft, nullptr, error);
    int result = read_with(conf_environment_read, &draft, self_name, ret);
    explicit_bzero(&draft, sizeof(draft)); /* contains VIPGOSSIP_KEY */
    if (result < 0)
        conf_variable_blame_joined(error);
    return result;
}
