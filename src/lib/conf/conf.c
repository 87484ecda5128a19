// SPDX-License-Identifier: MIT
/*
 * The modules of conf. Each calls only the layers below it, which test/layers.sh checks.
 * First the parser:
 *
 *   conf                    the entry points, and which node this is
 *   conf_offer              a new key for a container that has none
 *   conf_text               a file as text in memory
 *   conf_environment        VIPGOSSIP_*
 *   conf_keepalived         KEEPALIVED_*
 *   conf_environment_check  the checks that variables ask for
 *   conf_virtual            the addresses of KEEPALIVED_VIRTUAL_IPS
 *   conf_variable           one variable and its value
 *   conf_check              what can be checked only when all sections are known
 *   conf_file               the grammar
 *   conf_unknown            what was meant by an unknown key
 *   conf_scan               tokens
 *   conf_section            the keys of each section
 *   conf_open               the keys of an open cluster
 *   conf_notify             section notify
 *   conf_health             section check
 *   conf_socket             sockets and hosts of checks
 *   conf_program            the hook and the units
 *   conf_route              key route
 *   conf_mac                key mac
 *   conf_draft              defaults, and adding a node
 *   conf_value              one function per kind of value
 *   conf_nearest            the word with the fewest typing errors
 *
 * Then what works on a configuration that was read. A program that needs only these does not link
 * the parser:
 *
 *   conf_notes              warnings about an allowed configuration
 *   conf_alike              what has to be equal on all nodes, as text
 *   conf_slots              indexes that stay over a reload
 *   conf_change             what a reload changes
 *   conf_hash               what has to be equal on all nodes, as a number
 *   conf_key                cluster keys and node keys
 *   conf_members            adding, removing and renaming nodes
 *   conf_names              which node a name stands for, and its priorities
 *   conf_node               finding nodes, VIPs and checks
 *   conf_slip               values that would be misread
 *   conf_lifetime           how late the kernel may remove an address
 *   conf_unit               a check of a unit that follows the VIP
 *   conf_words              the words of programs, checks and units
 *   conf_address            addresses and routes: compared, and as text
 *   conf_fail               the text of an error
 *   conf_character          invisible and misleading characters
 *   endpoint                a socket address
 */
#include "conf/conf.h"

#include "conf_internal.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

static int self_set(struct conf_draft *draft, const struct conf_place *place, const char *name);
static int read_with(int (*read)(struct conf_draft *draft), struct conf_draft *draft,
                     const char *self_name, struct conf *ret);

/* Lets `vipgossip status` name the file, and tell that it has changed since. */
static void note_file(const char *path, struct conf *ret)
{
    char directory[CONF_PATH_MAX + 1] = "";
    struct stat status;

    if (stat(path, &status) < 0 || !S_ISREG(status.st_mode) ||
        (path[0] != '/' && getcwd(directory, sizeof(directory)) == NULL))
        return;
    if (snprintf(ret->file, sizeof(ret->file), "%s%s%s", directory, path[0] != '/' ? "/" : "",
                 path) > CONF_PATH_MAX)
        ret->file[0] = '\0';
    ret->file_mtime_ms = (int64_t)status.st_mtim.tv_sec * 1000 + status.st_mtim.tv_nsec / 1000000;
}

static int read_file(struct conf_draft *draft)
{
    const struct conf_place place = {draft->file, 0, NULL, draft->error};
    struct conf_text text;
    note_file(draft->file, &draft->conf);
    if (conf_text_read(&place, &text) < 0)
        return -1;
    const int result = conf_file_parse(draft, text.begin, text.length);
    free(text.bytes);
    return result;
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
    conf_draft_init(&draft, NULL, error);
    int result = read_with(conf_environment_read, &draft, self_name, ret);
    explicit_bzero(&draft, sizeof(draft)); /* VIPGOSSIP_KEY is in it */
    return result;
}

int conf_self_find(struct conf_draft *draft, const char *name)
{
    static const char variable[] = "VIPGOSSIP_NODE";
    struct conf_place place = {NULL, 0, variable, draft->error};
    if (name != NULL) {
        place = (struct conf_place){draft->file, 0, "-n", draft->error};
        return self_set(draft, &place, name);
    }
    if (getenv(variable) == NULL)
        return 0;
    char *value = conf_environment_value(variable);
    int result =
        value != NULL ? self_set(draft, &place, value) : conf_fail(&place, "out of memory");
    free(value);
    return result;
}

static int self_set(struct conf_draft *draft, const struct conf_place *place, const char *name)
{
    struct conf *conf = &draft->conf;
    /* In the environment a node is its address, which has more than one spelling in IPv6. */
    char canonical[INET6_ADDRSTRLEN];
    uint8_t bytes[16];
    int index = conf->is_open ? conf_node_index(conf, name) : conf_node_called(conf, name);
    if (index < 0 && inet_pton(AF_INET6, name, bytes) == 1 &&
        inet_ntop(AF_INET6, bytes, canonical, sizeof(canonical)) != NULL)
        index = conf_node_index(conf, canonical);
    if (index >= 0) {
        memcpy(conf->self_name, conf->nodes[index].name, sizeof(conf->self_name));
        return 0;
    }
    return conf->is_open ? conf_value_name(place, name, conf->self_name)
                         : conf_fail_node(place, conf, name);
}

static int read_with(int (*read)(struct conf_draft *draft), struct conf_draft *draft,
                     const char *self_name, struct conf *ret)
{
    draft->error->text[0] = '\0';
    if (read(draft) < 0 || conf_validate(draft) < 0 || conf_self_find(draft, self_name) < 0)
        return -1;
    conf_open_finish(&draft->conf);
    *ret = draft->conf;
    return 0;
}
