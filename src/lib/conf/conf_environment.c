// SPDX-License-Identifier: MIT
/*
 * VIPGOSSIP_* as the whole configuration, for containers. Every virtual address belongs to one VIP,
 * a node's name is its address; all else is as in a file, by the same functions. What is not set
 * may be in KEEPALIVED_*, see conf_keepalived.c.
 */
#include "conf_keepalived.h"

#include "text/secret.h"

#include <ctype.h>
#include <regex.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define PREFIX         "VIPGOSSIP_"
#define NAME_MAX_SHOWN 63

/* Kubernetes sets these in every pod for a service whose name begins with "vipgossip". */
#define KUBERNETES                                                         \
    "^[^=]*_(SERVICE_HOST=|SERVICE_PORT(_[^=]+)?=|PORT=(tcp|udp|sctp)://|" \
    "PORT_[0-9]+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?=)"

static conf_setter take_port, take_peers, take_virtual_ips, take_key, take_key_file, take_config;
static int list_each(conf_setter *set, struct conf_target *target, const struct conf_place *place,
                     const char *text);
static conf_setter take_peer, take_virtual_ip, take_join, take_priorities;
static int variable_take(size_t index, struct conf_target *target, const struct conf_place *place);
static int names_check(struct conf_draft *draft);
static int name_check(struct conf_draft *draft, const char *name);
static bool name_next(char *const **entry, char ret[static NAME_MAX_SHOWN + 1]);
static const char *name_meant(const char *name);
static bool is_of_kubernetes(const char *entry);
static bool kubernetes_ignored(char *text, size_t size);

/*
 * Every variable, in the order in which they are taken: the VIP's defaults follow from interval and
 * nodes. Those with keys are keys of a file under another name; NODE is for conf_self_find().
 */
static const struct {
    const char *name;
    conf_setter *set;
    const struct conf_keyword *keys;
    const char *key;
    const char *example;   /* what is missing, if it is required */
    enum conf_role theirs; /* what KEEPALIVED_* say about it, where it is not set */
} variables[] = {
    {PREFIX "CONFIG", take_config, NULL, NULL, NULL, CONF_ROLE_NONE},
    {PREFIX "CLUSTER", NULL, conf_keywords_top, "cluster", NULL, CONF_ROLE_NONE},
    {PREFIX "KEY", take_key, NULL, NULL, NULL, CONF_ROLE_KEY},
    {PREFIX "KEY_FILE", take_key_file, NULL, NULL, NULL, CONF_ROLE_NONE},
    {PREFIX "PORT", take_port, NULL, NULL, NULL, CONF_ROLE_PORT},
    {PREFIX "INTERVAL", NULL, conf_keywords_top, "interval", NULL, CONF_ROLE_NONE},
    {PREFIX "LOG_LEVEL", NULL, conf_keywords_top, "log_level", NULL, CONF_ROLE_NONE},
    {PREFIX "MIN_NODES", NULL, conf_keywords_top, "min_nodes", NULL, CONF_ROLE_NONE},
    {PREFIX "PEERS", take_peers, NULL, NULL, NULL, CONF_ROLE_PEERS},
    {PREFIX "JOIN", take_join, NULL, NULL, NULL, CONF_ROLE_NONE},
    {PREFIX "PRIORITY", conf_environment_priority, NULL, NULL, NULL, CONF_ROLE_PRIORITY},
    {PREFIX "PRIORITIES", take_priorities, NULL, NULL, NULL, CONF_ROLE_NONE},
    {PREFIX "VIRTUAL_IPS", take_virtual_ips, NULL, NULL, "192.168.4.3", CONF_ROLE_VIRTUAL_IPS},
    {PREFIX "INTERFACE", NULL, conf_keywords_vip, "interface", NULL, CONF_ROLE_INTERFACE},
    {PREFIX "MODE", NULL, conf_keywords_vip, "mode", NULL, CONF_ROLE_NONE},
    {PREFIX "KEEP_CONNECTIONS", NULL, conf_keywords_vip, "keep_connections", NULL, CONF_ROLE_NONE},
    {PREFIX "TICKLE", NULL, conf_keywords_vip, "tickle", NULL, CONF_ROLE_NONE},
    {PREFIX "PREEMPT", NULL, conf_keywords_vip, "preempt", NULL, CONF_ROLE_NONE},
    {PREFIX "PREEMPT_DELAY", NULL, conf_keywords_vip, "preempt_delay", NULL, CONF_ROLE_NONE},
    {PREFIX "DOCKER", conf_environment_docker, NULL, NULL, NULL, CONF_ROLE_NONE},
    {PREFIX "FOLLOW", conf_environment_follow, NULL, NULL, NULL, CONF_ROLE_NONE},
    {PREFIX "CHECK_TCP", conf_environment_tcp, NULL, NULL, NULL, CONF_ROLE_NONE},
    {PREFIX "CHECK_HTTP", conf_environment_http, NULL, NULL, NULL, CONF_ROLE_NONE},
    {PREFIX "CHECK_DNS", conf_environment_dns, NULL, NULL, NULL, CONF_ROLE_NONE},
    {PREFIX "NODE", NULL, NULL, NULL, NULL, CONF_ROLE_NONE},
};

#define VARIABLE_COUNT (sizeof(variables) / sizeof(variables[0]))

int conf_environment_read(struct conf_draft *draft)
{
    (void)snprintf(draft->conf.cluster, sizeof(draft->conf.cluster), "vipgossip");
    draft->conf.key_file[0] = '\0'; /* no default: a key is only used if it is configured */
    if (names_check(draft) < 0)
        return -1;
    struct conf_target target = {.draft = draft};
    for (size_t i = 0; i < VARIABLE_COUNT; i++) {
        struct conf_place place = {NULL, 0, variables[i].name, draft->error};
        if (variable_take(i, &target, &place) < 0)
            return -1;
    }
    if (conf_keepalived_is_set() && conf_keepalived_finish(&target) < 0)
        return -1;
    struct conf_place place = {NULL, 0, NULL, draft->error};
    if (draft->conf.key_file[0] == '\0' && draft->conf.key_text[0] == '\0')
        return conf_fail(&place,
                         PREFIX "KEY or " PREFIX "KEY_FILE is required; generate a key with "
                                "'vipgossip keygen' and use it on every node");
    return 0;
}

bool conf_environment_is_source(void)
{
    const bool has_vip = getenv(PREFIX "VIRTUAL_IPS") != NULL || conf_keepalived_is_set();
    return conf_environment_is_used() || (has_vip && access(CONF_FILE_DEFAULT, F_OK) != 0);
}

bool conf_environment_may_lack_self(void)
{
    return !conf_environment_is_used() && conf_keepalived_is_set() && conf_environment_is_source();
}

bool conf_environment_guesses_interface(void)
{
    return getenv(PREFIX "INTERFACE") == NULL && conf_keepalived_is_set() &&
           conf_environment_is_source();
}

void conf_environment_notes(const char *file, conf_noter *note, void *arg)
{
    char ignored[512];
    if (conf_environment_ignored(file, ignored, sizeof(ignored)))
        note(arg, ignored);
    if (file == NULL && conf_keepalived_is_set())
        conf_keepalived_notes(note, arg);
}

void conf_environment_wipe_key(void)
{
    static const char *const names[] = {PREFIX "KEY", "KEEPALIVED_PASSWORD",
                                        "KEEPALIVED_AUTH_PASS"};
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        char *value = getenv(names[i]);
        if (value != NULL)
            explicit_bzero(value, strlen(value));
        (void)unsetenv(names[i]);
    }
}

static int variable_take(size_t index, struct conf_target *target, const struct conf_place *place)
{
    const enum conf_role theirs = variables[index].theirs;
    int result = 0;
    if (getenv(place->key) == NULL) {
        if (theirs != CONF_ROLE_NONE && conf_keepalived_is_set())
            result = conf_keepalived_take(theirs, target);
        else if (variables[index].example != NULL && getenv(PREFIX "CONFIG") == NULL)
            result = conf_fail(place, "not set; example: %s", variables[index].example);
        return result;
    }
    char *text = conf_environment_value(place->key);
    if (text == NULL)
        return conf_fail(place, "out of memory");
    if (text[0] == '\0')
        result = conf_fail(place, "empty; give it a value or unset it");
    else if (variables[index].set != NULL)
        result = variables[index].set(target, place, text);
    else if (variables[index].keys == conf_keywords_vip)
        result = conf_key_set_vips(variables[index].key, target, place, text);
    else if (variables[index].keys != NULL)
        result = conf_key_set(variables[index].keys, variables[index].key, target, place, text);
    if (result < 0)
        conf_fail_hide(place->error, text);
    explicit_bzero(text, strlen(text)); /* VIPGOSSIP_KEY */
    free(text);
    return result;
}

/* The other variables apply on top of the text, but for those on which its sections depend. */
static int take_config(struct conf_target *target, const struct conf_place *place, const char *text)
{
    static const char *const inside[] = {PREFIX "INTERVAL", PREFIX "PEERS", PREFIX "JOIN",
                                         PREFIX "PRIORITIES", PREFIX "VIRTUAL_IPS"};
    if (strpbrk(text, "={") == NULL)
        return conf_fail(place,
                         "takes the text of a configuration, not a path; to read a file, unset "
                         "the variable, and pass -c FILE or mount it at " CONF_FILE_DEFAULT);
    for (size_t i = 0; i < sizeof(inside) / sizeof(inside[0]); i++) {
        if (getenv(inside[i]) != NULL)
            return conf_fail(place,
                             "contains the whole configuration; move the setting of %s into it",
                             inside[i]);
    }
    conf_draft_init(target->draft, place->key, place->error);
    return conf_file_parse(target->draft, text, strlen(text));
}

static int take_port(struct conf_target *target, const struct conf_place *place, const char *text)
{
    char entry[NAME_MAX_SHOWN + 1];
    (void)snprintf(entry, sizeof(entry), "%s=%s", place->key, text);
    return is_of_kubernetes(entry) ? 0
                                   : conf_key_set(conf_keywords_top, "port", target, place, text);
}

static int take_peers(struct conf_target *target, const struct conf_place *place, const char *text)
{
    return list_each(take_peer, target, place, text);
}

/* ADDRESS, ADDRESS=PRIORITY or ADDRESS=witness. */
static int take_peer(struct conf_target *target, const struct conf_place *place, const char *text)
{
    char host[CONF_ITEM_MAX + 1];
    char name[CONF_ADDRESS_TEXT];
    size_t length = strcspn(text, "=");
    memcpy(host, text, length);
    host[length] = '\0';
    struct conf_address address;
    if (conf_value_node_address(place, host, &address) < 0) {
        if (isalpha((unsigned char)host[0]) != 0 && strchr(host, ':') == NULL)
            conf_append(place->error->text, sizeof(place->error->text),
                        "; an open cluster needs no list, and takes host names in " PREFIX "JOIN");
        return -1;
    }
    /* The name goes into the keys of the nodes: every spelling of the address must give one. */
    target->node = conf_node_add(target->draft, place, conf_address_text(&address, false, name));
    if (target->node < 0 || conf_key_set(conf_keywords_node, "address", target, place, host) < 0)
        return -1;
    if (text[length] == '\0')
        return 0;
    if (strcasecmp(text + length, "=witness") == 0)
        return conf_key_set(conf_keywords_node, "witness", target, place, "true");
    const int result =
        conf_key_set(conf_keywords_node, "priority", target, place, text + length + 1);
    if (result < 0)
        conf_append(place->error->text, sizeof(place->error->text), ", or witness");
    return result;
}

static int take_join(struct conf_target *target, const struct conf_place *place, const char *text)
{
    return list_each(conf_set_join, target, place, text);
}

static int take_named_priority(struct conf_target *target, const struct conf_place *place,
                               const char *text)
{
    char name[CONF_ITEM_MAX + 1];
    const size_t length = strcspn(text, "=");
    if (text[length] == '\0')
        return conf_fail(place, "\"%.64s\" is not NAME=PRIORITY, such as swarm-1=200", text);
    memcpy(name, text, length);
    name[length] = '\0';
    target->node = conf_node_named(target->draft, place, name);
    if (target->node < 0)
        return -1;
    if (target->draft->conf.settings[target->node].priority != 0)
        return conf_fail(place, "\"%.64s\" already has a priority", name);
    return conf_key_set(conf_keywords_node, "priority", target, place, text + length + 1);
}

static int take_priorities(struct conf_target *target, const struct conf_place *place,
                           const char *text)
{
    return list_each(take_named_priority, target, place, text);
}

static int take_virtual_ips(struct conf_target *target, const struct conf_place *place,
                            const char *text)
{
    target->vip = conf_vip_add(target->draft, place, "vip");
    return target->vip < 0 ? -1 : list_each(take_virtual_ip, target, place, text);
}

static int take_virtual_ip(struct conf_target *target, const struct conf_place *place,
                           const char *text)
{
    return conf_key_set(conf_keywords_vip, "address", target, place, text);
}

static int take_key(struct conf_target *target, const struct conf_place *place, const char *text)
{
    struct conf *conf = &target->draft->conf;
    if (getenv(PREFIX "KEY_FILE") != NULL)
        return conf_fail(place, "set either " PREFIX "KEY or " PREFIX "KEY_FILE, not both");
    if ((text[0] == '/' || text[0] == '.') && !secret_is_in(text))
        return conf_fail(place,
                         "takes the key itself; for the path of a file, set " PREFIX "KEY_FILE");
    if (strlen(text) >= sizeof(conf->key_text))
        return conf_fail(place, "too long; expected one or two keys of 44 characters");
    conf->key_file[0] = '\0';
    (void)snprintf(conf->key_text, sizeof(conf->key_text), "%s", text);
    struct conf_keys keys;
    int result = conf_keys_read_text(place, conf->key_text, &keys);
    sodium_memzero(&keys, sizeof(keys));
    return result;
}

static int take_key_file(struct conf_target *target, const struct conf_place *place,
                         const char *text)
{
    if (secret_has_key(text))
        return conf_fail(place, "takes the path of a file; for the key itself, set " PREFIX "KEY");
    return conf_key_set(conf_keywords_top, "key_file", target, place, text);
}

/* Calls `set` for each item of a list; an empty list is refused. */
static int list_each(conf_setter *set, struct conf_target *target, const struct conf_place *place,
                     const char *text)
{
    char item[CONF_ITEM_MAX + 1];
    size_t count = 0;
    for (size_t length; (length = conf_list_next(&text, item)) > 0; count++) {
        if (length > CONF_ITEM_MAX)
            return conf_fail(place, "\"%.64s\" is too long for an address", item);
        if (set(target, place, item) < 0)
            return -1;
    }
    return count > 0 ? 0 : conf_fail(place, "contains no address");
}

/* A misspelt variable must not be ignored. */
static int names_check(struct conf_draft *draft)
{
    char name[NAME_MAX_SHOWN + 1];
    for (char *const *entry = environ; name_next(&entry, name); entry++) {
        if (!is_of_kubernetes(*entry) && name_check(draft, name) < 0)
            return -1;
    }
    return 0;
}

static int name_check(struct conf_draft *draft, const char *name)
{
    struct conf_place place = {NULL, 0, name, draft->error};
    char names[400] = "";
    for (size_t i = 0; i < VARIABLE_COUNT; i++) {
        if (strcmp(name, variables[i].name) == 0)
            return 0;
        conf_append(names, sizeof(names), "%s%s", i == 0 ? "" : ", ",
                    variables[i].name + strlen(PREFIX));
    }
    const char *meant = name_meant(name);
    if (meant != NULL)
        return conf_fail(&place,
                         "unknown variable; did you mean %s? Valid names after " PREFIX ": %s",
                         meant, names);
    return conf_fail(&place, "unknown variable; valid names after " PREFIX ": %s", names);
}

/* The next variable of ours from `*entry` on, which is moved there. */
static bool name_next(char *const **entry, char ret[static NAME_MAX_SHOWN + 1])
{
    while (*entry != NULL && **entry != NULL && strncmp(**entry, PREFIX, strlen(PREFIX)) != 0)
        (*entry)++;
    if (*entry == NULL || **entry == NULL)
        return false;
    const size_t length = strcspn(**entry, "=");
    (void)snprintf(ret, NAME_MAX_SHOWN + 1, "%.*s",
                   (int)(length < NAME_MAX_SHOWN ? length : NAME_MAX_SHOWN), **entry);
    return true;
}

static const char *name_meant(const char *name)
{
    struct conf_nearest nearest = {0};
    for (size_t i = 0; i < VARIABLE_COUNT; i++)
        conf_nearest_try(&nearest, name + strlen(PREFIX), variables[i].name + strlen(PREFIX));
    return nearest.word != NULL ? nearest.word - strlen(PREFIX) : NULL;
}

static bool is_of_kubernetes(const char *entry)
{
    regex_t pattern;
    if (regcomp(&pattern, KUBERNETES, REG_EXTENDED | REG_NOSUB) != 0)
        return false;
    const bool matches = regexec(&pattern, entry, 0, NULL, 0) == 0;
    regfree(&pattern);
    return matches;
}

bool conf_environment_ignored(const char *file, char *text, size_t size)
{
    if (file == NULL)
        return kubernetes_ignored(text, size);
    char name[NAME_MAX_SHOWN + 1];
    unsigned count = 0;
    text[0] = '\0';
    for (char *const *entry = environ; name_next(&entry, name); entry++) {
        const char *meant = name_meant(name);
        if (strcmp(name, PREFIX "NODE") == 0 || is_of_kubernetes(*entry))
            continue;
        conf_append(text, size, "%s%s", count++ > 0 ? ", " : "", name);
        if (meant != NULL && strcmp(meant, name) != 0)
            conf_append(text, size, " (did you mean %s?)", meant);
    }
    if (count == 0)
        return false;
    conf_append(text, size, " %s ignored: ", count == 1 ? "is" : "are");
    if (strcmp(file, CONF_FILE_DEFAULT) == 0 && access(file, F_OK) < 0)
        conf_append(text, size, PREFIX "VIRTUAL_IPS is not set, so a configuration file is needed");
    else
        conf_append(text, size, "the configuration is read from a file");
    return true;
}

static bool kubernetes_ignored(char *text, size_t size)
{
    const char *before = "ignoring the service variables set by Kubernetes: ";
    char name[NAME_MAX_SHOWN + 1];
    text[0] = '\0';
    for (char *const *entry = environ; name_next(&entry, name); entry++) {
        if (!is_of_kubernetes(*entry))
            continue;
        conf_append(text, size, "%s%s", before, name);
        before = ", ";
    }
    return text[0] != '\0';
}
