// SPDX-License-Identifier: MIT
/*
 * Any user can call a process dnsmasq, and thus choose the files that root reads here. So only
 * regular files are opened, their number and size are limited, and only addresses and
 * address labels from them are printed.
 */
#include "dnsmasq_options.h"

#include "common/array.h"
#include "common/number.h"
#include "servers/running.h"

#include <dirent.h>
#include <fnmatch.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#define DEFAULT_FILE "/etc/dnsmasq.conf"
#define PIHOLE_FILE  "/etc/pihole/dnsmasq.conf" /* since Pi-hole 6 */

#define FILES_MAX      64
#define FILE_BYTES_MAX (4L * 1024 * 1024)
#define LINE_BYTES     1024
#define FIELDS_MAX     32

struct reader {
    struct dnsmasq_options *options;
    struct proc_path root;      /* the root directory of the process, which may be a container's */
    struct proc_path directory; /* its working directory */
    bool has_conf_file;
    unsigned file_count;
    char files[FILES_MAX][LINE_BYTES]; /* to be read in this order */
};

/* The comma-separated parts of an option's value. */
struct fields {
    unsigned count;
    const char *all[FIELDS_MAX];
};

static char *trim(char *text)
{
    static const char padding[] = " \t\"";
    size_t length = strlen(text);

    while (length > 0 && strchr(padding, text[length - 1]) != nullptr)
        text[--length] = '\0';
    return text + strspn(text, padding);
}

static const char *field_at(const struct fields *fields, unsigned index)
{
    return index < fields->count ? fields->all[index] : "";
}

static void locate(const struct reader *reader, const char *path, char ret[static PATH_MAX])
{
    (void)snprintf(ret, PATH_MAX, "%s/%s",
                   path[0] == '/' ? reader->root.text : reader->directory.text, path);
}

/* --- the options --- */

static bool parse_ipv4_range(const struct fields *fields, unsigned next, struct dnsmasq_range *ret)
{
    const char *end = field_at(fields, next);
    struct conf_address unused;

    (void)snprintf(ret->end, sizeof(ret->end), "%s", end);
    ret->has_netmask = conf_address_parse(field_at(fields, next + 1), &unused);
    return conf_address_parse(end, &unused) || strcmp(end, "static") == 0 ||
           strcmp(end, "proxy") == 0;
}

static void parse_ipv6_range(const struct fields *fields, unsigned next, struct dnsmasq_range *ret)
{
    static const char constructor[] = "constructor:";

    ret->start.prefix = 64;
    for (unsigned i = next; i < fields->count; i++) {
        const char *field = fields->all[i];
        const char *end = field;
        uint64_t number;

        if (strncmp(field, constructor, strlen(constructor)) == 0)
            (void)snprintf(ret->constructor, sizeof(ret->constructor), "%s",
                           field + strlen(constructor));
        if (number_next(&end, 10, &number) && *end == '\0' && number <= 128) {
            ret->start.prefix = (uint8_t)number;
            return; /* only the lease time follows */
        }
    }
}

static void add_range(struct reader *reader, const struct fields *fields)
{
    struct dnsmasq_options *options = reader->options;
    struct dnsmasq_range range = {};
    unsigned first = 0;

    /* Tags precede the first address. */
    while (first < fields->count && !conf_address_parse(fields->all[first], &range.start))
        first++;
    if (first == fields->count || options->range_count == DNSMASQ_VALUES_MAX)
        return;
    if (range.start.family == AF_INET6)
        parse_ipv6_range(fields, first + 1, &range);
    else if (!parse_ipv4_range(fields, first + 1, &range))
        return;
    options->ranges[options->range_count++] = range;
}

static void add_listen_addresses(struct reader *reader, const struct fields *fields)
{
    struct dnsmasq_options *options = reader->options;

    for (unsigned i = 0; i < fields->count && options->listen_count < DNSMASQ_VALUES_MAX; i++)
        if (conf_address_parse(fields->all[i], &options->listen_addresses[options->listen_count]))
            options->listen_count++;
}

static void add_interfaces(struct reader *reader, const struct fields *fields)
{
    struct dnsmasq_options *options = reader->options;

    for (unsigned i = 0; i < fields->count && options->interface_count < DNSMASQ_VALUES_MAX; i++)
        (void)snprintf(options->interfaces[options->interface_count++], IF_NAMESIZE, "%s",
                       fields->all[i]);
}

static void add_local_service(struct reader *reader, const struct fields *fields)
{
    reader->options->has_local_service = strcmp(field_at(fields, 0), "host") != 0;
}

static void add_access_rule(struct reader *reader, const struct fields *)
{
    reader->options->has_other_access_rule = true;
}

static void add_port(struct reader *reader, const struct fields *fields)
{
    reader->options->is_dns_off = strcmp(field_at(fields, 0), "0") == 0;
}

static void queue_file(struct reader *reader, const char *path)
{
    for (unsigned i = 0; i < reader->file_count; i++)
        if (strcmp(reader->files[i], path) == 0)
            return;
    if (reader->file_count < FILES_MAX)
        (void)snprintf(reader->files[reader->file_count++], LINE_BYTES, "%s", path);
}

static void add_file(struct reader *reader, const struct fields *fields)
{
    reader->has_conf_file = true;
    queue_file(reader, field_at(fields, 0));
}

static bool ends_with(const char *text, const char *end)
{
    return strlen(text) >= strlen(end) && strcmp(text + strlen(text) - strlen(end), end) == 0;
}

/* Applies the filters of conf-dir: "*.conf" selects a suffix, and ".bak" excludes one. Hidden files
 * and those of editors are always excluded. */
static bool is_included(const char *name, const struct fields *fields)
{
    bool has_selection = false;
    bool is_selected = false;

    if (name[0] == '.' || ends_with(name, "~") || (name[0] == '#' && ends_with(name, "#")))
        return false;
    for (unsigned i = 1; i < fields->count; i++) {
        const char *filter = fields->all[i];

        if (filter[0] == '*') {
            has_selection = true;
            is_selected |= ends_with(name, filter + 1);
        } else if (filter[0] != '\0' && ends_with(name, filter)) {
            return false;
        }
    }
    return is_selected || !has_selection;
}

static void add_directory(struct reader *reader, const struct fields *fields)
{
    char directory[PATH_MAX];
    char path[LINE_BYTES];
    const struct dirent *entry;

    locate(reader, field_at(fields, 0), directory);
    DIR *listing = opendir(directory);
    if (listing == nullptr)
        return;
    while ((entry = readdir(listing)) != nullptr) {
        (void)snprintf(path, sizeof(path), "%s/%s", field_at(fields, 0), entry->d_name);
        if (is_included(entry->d_name, fields))
            queue_file(reader, path);
    }
    (void)closedir(listing);
}

static const struct known_option {
    const char *name;
    char letter; /* 0: none */
    bool needs_value;
    void (*add)(struct reader *reader, const struct fields *fields);
} known[] = {
    {"dhcp-range", 'F', true, add_range},
    {"listen-address", 'a', true, add_listen_addresses},
    {"interface", 'i', true, add_interfaces},
    {"except-interface", 'I', true, add_access_rule},
    {"auth-server", 0, true, add_access_rule},
    {"local-service", 0, false, add_local_service},
    {"port", 'p', true, add_port},
    {"conf-file", 'C', true, add_file},
    {"conf-dir", '7', true, add_directory},
};

/* Finds an option by its name, or by its letter if `name` is nullptr. */
static const struct known_option *find_option(const char *name, char letter)
{
    for (size_t i = 0; i < ARRAY_SIZE(known); i++)
        if (name != nullptr ? strcmp(known[i].name, name) == 0 : known[i].letter == letter)
            return &known[i];
    return nullptr;
}

static void apply_option(struct reader *reader, const struct known_option *option, char *value)
{
    struct fields fields = {};

    while (value != nullptr && fields.count < FIELDS_MAX)
        fields.all[fields.count++] = trim(strsep(&value, ","));
    option->add(reader, &fields);
}

/* --- files and the command line --- */

static void read_line(struct reader *reader, char *line)
{
    line[strcspn(line, "#\r\n")] = '\0';
    const struct known_option *option = find_option(trim(strsep(&line, "=")), 0);

    if (option != nullptr && (line != nullptr || !option->needs_value))
        apply_option(reader, option, line);
}

static void read_file(struct reader *reader, const char *name)
{
    char path[PATH_MAX];
    char line[LINE_BYTES];
    struct stat status;

    locate(reader, name, path);
    /* The files in /proc, some of which never end, have a size of 0. */
    if (stat(path, &status) < 0 || !S_ISREG(status.st_mode) || status.st_size == 0)
        return;
    FILE *file = fopen(path, "re");
    if (file == nullptr)
        return;
    while (ftell(file) < FILE_BYTES_MAX && fgets(line, sizeof(line), file) != nullptr)
        read_line(reader, line);
    (void)fclose(file);
}

static void read_queued_files(struct reader *reader)
{
    for (unsigned i = 0; i < reader->file_count; i++)
        read_file(reader, reader->files[i]);
}

/* Applies --NAME=VALUE or -XVALUE. Returns the option if its value is the next argument. */
static const struct known_option *read_argument(struct reader *reader, char *word)
{
    if (word[0] != '-' || word[1] == '\0')
        return nullptr;
    const bool is_long = word[1] == '-';
    char *value = word + 2;
    const struct known_option *option =
        find_option(is_long ? strsep(&value, "=") : nullptr, word[1]);

    if (option == nullptr || (value == nullptr && option->needs_value) ||
        (!is_long && value[0] == '\0'))
        return option;
    apply_option(reader, option, value);
    return nullptr;
}

static void read_command_line(struct reader *reader, const char *root, long pid)
{
    const struct known_option *pending = nullptr;
    struct command_line line;

    running_read_command_line(root, pid, &line);
    for (char **word = line.words; *word != nullptr; word++) {
        if (pending != nullptr && **word != '-')
            apply_option(reader, pending, *word);
        pending = read_argument(reader, *word);
    }
}

static const char *default_file(const struct reader *reader, const char *name)
{
    char path[PATH_MAX];

    locate(reader, PIHOLE_FILE, path);
    return strcmp(name, "dnsmasq") != 0 && access(path, F_OK) == 0 ? PIHOLE_FILE : DEFAULT_FILE;
}

void dnsmasq_options_read_process(const char *root, long pid, const char *name,
                                  struct dnsmasq_options *ret)
{
    struct reader reader = {.options = ret,
                            .root = running_find_root(root, pid),
                            .directory = running_path(root, pid, "cwd")};

    *ret = (struct dnsmasq_options){};
    read_command_line(&reader, root, pid);
    if (!reader.has_conf_file)
        queue_file(&reader, default_file(&reader, name));
    read_queued_files(&reader);
}

void dnsmasq_options_read_installed(const char *root, struct dnsmasq_options *ret)
{
    /* Debian's service adds this directory on the command line. */
    static const struct fields directory = {
        4, {"/etc/dnsmasq.d", ".dpkg-dist", ".dpkg-old", ".dpkg-new"}};
    struct reader reader = {.options = ret};

    *ret = (struct dnsmasq_options){};
    (void)snprintf(reader.root.text, sizeof(reader.root.text), "%s", root);
    reader.directory = reader.root;
    queue_file(&reader, DEFAULT_FILE);
    add_directory(&reader, &directory);
    read_queued_files(&reader);
}

/* --- queries --- */

bool dnsmasq_options_have_address(const struct dnsmasq_options *options,
                                  const struct conf_address *address)
{
    for (unsigned i = 0; i < options->listen_count; i++)
        if (conf_address_equal(&options->listen_addresses[i], address))
            return true;
    return false;
}

bool dnsmasq_options_have_interface(const struct dnsmasq_options *options, const char *name)
{
    for (unsigned i = 0; i < options->interface_count; i++)
        if (fnmatch(options->interfaces[i], name, 0) == 0)
            return true;
    return false;
}

bool dnsmasq_options_are_local_only(const struct dnsmasq_options *options)
{
    /* local-service is only a default: any other option that restricts access turns it off. */
    return options->has_local_service && !options->is_dns_off && !options->has_other_access_rule &&
           options->interface_count == 0 && options->listen_count == 0;
}
