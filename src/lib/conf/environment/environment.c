// SPDX-License-Identifier: MIT
/*
 * Reads the whole configuration from VIPGOSSIP_* variables, for containers. All virtual addresses
 * form one VIP, and a node is named after its address; values are parsed as in a file. A
 * KEEPALIVED_* variable may stand in for one that is not set (keepalived.c).
 */
#include "parse/steps.h"

#include "environment/keepalived.h"
#include "environment/variable.h"
#include "model/fail.h"
#include "model/key.h"
#include "parse/section.h"
#include "parse/setting.h"
#include "parse/value.h"

#include "common/array.h"
#include "conf/environment.h"
#include "conf/image.h"
#include "text/buffer.h"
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
#define KUBERNETES_PATTERN                                                 \
    "^[^=]*_(SERVICE_HOST=|SERVICE_PORT(_[^=]+)?=|PORT=(tcp|udp|sctp)://|" \
    "PORT_[0-9]+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?=)"

static int set_peer(struct conf_target *target, const struct conf_place *place, const char *text)
{
    char host[IMAGE_ITEM_MAX + 1];
    struct conf_address address;
    const size_t length = strcspn(text, "="); /* ADDRESS, ADDRESS=PRIORITY or ADDRESS=witness */
    (void)snprintf(host, sizeof(host), "%.*s", (int)length, text);
    if (conf_value_node_address(place, host, &address) < 0) {
        if (isalpha((unsigned char)host[0]) != 0 && strchr(host, ':') == nullptr)
            (void)buffer_append_or_mark(
                place->error->text, sizeof(place->error->text),
                "; an open cluster needs no list, and takes host names in " PREFIX "JOIN");
        return -1;
    }
    if (conf_peer_add(target, place, &address) < 0)
        return -1;
    if (text[length] == '\0')
        return 0;
    if (strcasecmp(text + length, "=witness") == 0)
        return conf_set(target, place, conf_keyword(CONF_SECTION_NODE, "witness"), "true");
    const int result =
        conf_set(target, place, conf_keyword(CONF_SECTION_NODE, "priority"), text + length + 1);
    if (result < 0)
        (void)buffer_append_or_mark(place->error->text, sizeof(place->error->text), ", or witness");
    return result;
}

static int set_named_priority(struct conf_target *target, const struct conf_place *place,
                              const char *text)
{
    char name[IMAGE_ITEM_MAX + 1];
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
    return conf_set(target, place, conf_keyword(CONF_SECTION_NODE, "priority"), text + length + 1);
}

struct variable {
    const char *name;
    conf_setter *set;         /* nullptr: set the key that names this variable in conf_keywords */
    enum image_role fallback; /* the KEEPALIVED_* variables that apply if this one is not set */
    bool is_list;             /* `set` is called for each item */
    bool needs_vip;           /* it adds a check that does not apply to a pool */
    const char *required;     /* an example of the value, if it is needed without CONFIG and POOL */
};

/* Parses VIPGOSSIP_CONFIG. Other variables override its settings, but those that would affect its
 * node and vip sections are refused. */
static int set_config(struct conf_target *target, const struct conf_place *place, const char *text)
{
    static const char *const inside[] = {PREFIX "INTERVAL",   PREFIX "PEERS",       PREFIX "JOIN",
                                         PREFIX "PRIORITIES", PREFIX "VIRTUAL_IPS", PREFIX "POOL"};
    if (strpbrk(text, "={") == nullptr)
        return conf_fail(place,
                         "takes the text of a configuration, not a path; to read a file, unset "
                         "the variable, and pass -c FILE or mount it at " CONF_FILE_DEFAULT);
    for (size_t i = 0; i < ARRAY_SIZE(inside); i++)
        if (getenv(inside[i]) != nullptr)
            return conf_fail(place,
                             "contains the whole configuration; move the setting of %s into it",
                             inside[i]);
    conf_draft_init(target->draft, place->key, place->error);
    return conf_file_parse(target->draft, text, strlen(text));
}

static int set_key(struct conf_target *target, const struct conf_place *place, const char *text)
{
    struct conf *conf = &target->draft->conf;
    if (getenv(PREFIX "KEY_FILE") != nullptr)
        return conf_fail(place, "set either " PREFIX "KEY or " PREFIX "KEY_FILE, not both");
    if ((text[0] == '/' || text[0] == '.') && !secret_has_any(text))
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

static int set_key_file(struct conf_target *target, const struct conf_place *place,
                        const char *text)
{
    if (secret_has_key(text))
        return conf_fail(place, "takes the path of a file; for the key itself, set " PREFIX "KEY");
    return conf_set(target, place, conf_keyword(CONF_SECTION_TOP, "key_file"), text);
}

static bool is_from_kubernetes(const char *entry)
{
    regex_t pattern;
    if (regcomp(&pattern, KUBERNETES_PATTERN, REG_EXTENDED | REG_NOSUB) != 0)
        return false;
    const bool matches = regexec(&pattern, entry, 0, nullptr, 0) == 0;
    regfree(&pattern);
    return matches;
}

static int set_port(struct conf_target *target, const struct conf_place *place, const char *text)
{
    char entry[NAME_MAX_SHOWN + 1];
    (void)snprintf(entry, sizeof(entry), "%s=%s", place->key, text);
    return is_from_kubernetes(entry)
               ? 0
               : conf_set(target, place, conf_keyword(CONF_SECTION_TOP, "port"), text);
}

/* Calls `set` for each item of a list; an empty list is refused. */
static int list_each(conf_setter *set, struct conf_target *target, const struct conf_place *place,
                     const char *text)
{
    char item[IMAGE_ITEM_MAX + 1];
    size_t count = 0;
    for (size_t length; (length = image_next_word(&text, item)) > 0; count++) {
        if (length > IMAGE_ITEM_MAX)
            return conf_fail(place, "\"%.64s\" is too long for an address", item);
        if (set(target, place, item) < 0)
            return -1;
    }
    return count > 0 ? 0 : conf_fail(place, "contains no address");
}

/* Adds an address to the only VIP, which the first call creates. */
static int set_virtual_ip(struct conf_target *target, const struct conf_place *place,
                          const char *text)
{
    if (target->draft->conf.vip_count == 0 &&
        conf_section_begin(target, place, CONF_SECTION_VIP, "vip") < 0)
        return -1;
    return conf_set(target, place, conf_keyword(CONF_SECTION_VIP, "address"), text);
}

static int set_webhook(struct conf_target *target, const struct conf_place *place, const char *text)
{
    target->draft->conf.webhook_is_hook = true;
    return conf_set(target, place, conf_keyword(CONF_SECTION_TOP, "webhook"), text);
}

/* The variables are applied and listed in this order, because a VIP's defaults depend on the
 * interval and the nodes. Other variables in conf_keywords come last. conf.c reads NODE. */
static const struct variable variables[] = {
    {PREFIX "CONFIG", .set = set_config},
    {.name = PREFIX "CLUSTER"},
    {PREFIX "KEY", .set = set_key, .fallback = IMAGE_PASSWORD},
    {PREFIX "KEY_FILE", .set = set_key_file},
    {PREFIX "PORT", .set = set_port, .fallback = IMAGE_ROUTER_ID},
    {.name = PREFIX "INTERVAL"},
    {.name = PREFIX "LOG_LEVEL"},
    {.name = PREFIX "MIN_NODES"},
    {PREFIX "PEERS", .set = set_peer, .is_list = true, .fallback = IMAGE_PEERS},
    {PREFIX "JOIN", .is_list = true},
    {PREFIX "PRIORITY", .set = conf_environment_priority, .fallback = IMAGE_PRIORITY},
    {PREFIX "PRIORITIES", .set = set_named_priority, .is_list = true},
    {PREFIX "VIRTUAL_IPS", .set = set_virtual_ip, .is_list = true, .fallback = IMAGE_ADDRESSES,
     .required = "192.168.4.3"},
    {PREFIX "POOL", .set = conf_environment_pool},
    {PREFIX "INTERFACE", .fallback = IMAGE_INTERFACE},
    {.name = PREFIX "MODE"},
    {.name = PREFIX "KEEP_CONNECTIONS"},
    {.name = PREFIX "TICKLE"},
    {.name = PREFIX "PREEMPT"},
    {.name = PREFIX "PREEMPT_DELAY"},
    {PREFIX "DOCKER", .set = conf_environment_docker},
    {PREFIX "FOLLOW", .set = conf_environment_follow, .needs_vip = true},
    {PREFIX "CHECK_TCP", .set = conf_environment_tcp, .needs_vip = true},
    {PREFIX "CHECK_HTTP", .set = conf_environment_http, .needs_vip = true},
    {PREFIX "CHECK_DNS", .set = conf_environment_dns, .needs_vip = true},
    {PREFIX "WEBHOOK", .set = set_webhook},
    {.name = PREFIX "WEBHOOK_FILE"},
    {.name = PREFIX "WEBHOOK_PROXY"},
    {.name = PREFIX "NODE"},
};

/* Returns the variable at `index`. Past the last variable, the result's name is nullptr. */
static struct variable variable_at(size_t index)
{
    const size_t listed = ARRAY_SIZE(variables);
    if (index < listed)
        return variables[index];
    for (const struct conf_keyword *key = conf_keywords; key->name != nullptr; key++) {
        bool is_unlisted = key->variable != nullptr;
        for (size_t i = 0; i < listed && is_unlisted; i++)
            is_unlisted = strcmp(variables[i].name, key->variable) != 0;
        if (is_unlisted && index-- == listed)
            return (struct variable){.name = key->variable};
    }
    return (struct variable){.name = nullptr};
}

/* Sets the key that belongs to the variable place->key. A VIP key is set in every VIP. */
static int set_keyword(struct conf_target *target, const struct conf_place *place, const char *text)
{
    for (const struct conf_keyword *key = conf_keywords; key->name != nullptr; key++)
        if (key->variable != nullptr && strcmp(key->variable, place->key) == 0)
            return key->section == CONF_SECTION_VIP ? conf_set_all_vips(target, place, key, text)
                                                    : conf_set(target, place, key, text);
    return 0;
}

/* Returns true for a variable that is left over from the VIP that a pool has replaced. */
static bool is_unused(const struct variable *variable)
{
    return variable->needs_vip && getenv(variable->name) != nullptr &&
           getenv(PREFIX "POOL") != nullptr && getenv(PREFIX "VIRTUAL_IPS") == nullptr &&
           !conf_keepalived_is_set();
}

static int apply_variable(const struct variable *variable, struct conf_target *target)
{
    const struct conf_place place = {nullptr, 0, variable->name, target->draft->error};
    if (getenv(variable->name) == nullptr) {
        if (variable->fallback != IMAGE_UNUSED && conf_keepalived_is_set())
            return conf_keepalived_apply(variable->fallback, target);
        if (variable->required != nullptr && getenv(PREFIX "CONFIG") == nullptr &&
            getenv(PREFIX "POOL") == nullptr)
            return conf_fail(&place, "not set; example: %s", variable->required);
        return 0;
    }
    conf_setter *set = variable->set != nullptr ? variable->set : set_keyword;
    char *text = conf_environment_value(variable->name);
    if (text == nullptr)
        return conf_fail(&place, "out of memory");
    int result;
    if (text[0] == '\0')
        result = conf_fail(&place, "empty; give it a value or unset it");
    else
        result =
            variable->is_list ? list_each(set, target, &place, text) : set(target, &place, text);
    if (result < 0)
        conf_fail_hide(place.error, text);
    explicit_bzero(text, strlen(text)); /* may be the cluster key */
    free(text);
    return result;
}

/* Advances `*entry` to the next VIPGOSSIP_* variable, and copies its name. Returns false at the
 * end. */
static bool next_variable_name(char *const **entry, char ret[static NAME_MAX_SHOWN + 1])
{
    while (*entry != nullptr && **entry != nullptr && strncmp(**entry, PREFIX, strlen(PREFIX)) != 0)
        (*entry)++;
    if (*entry == nullptr || **entry == nullptr)
        return false;
    const size_t length = strcspn(**entry, "=");
    (void)snprintf(ret, NAME_MAX_SHOWN + 1, "%.*s",
                   (int)(length < NAME_MAX_SHOWN ? length : NAME_MAX_SHOWN), **entry);
    conf_variable_cut_name(ret);
    return true;
}

static const char *suggest_name(const char *name)
{
    struct conf_nearest nearest = {};
    for (size_t i = 0; variable_at(i).name != nullptr; i++)
        conf_nearest_try(&nearest, name + strlen(PREFIX), variable_at(i).name + strlen(PREFIX));
    return nearest.word != nullptr ? nearest.word - strlen(PREFIX) : nullptr;
}

static int check_name(struct conf_draft *draft, const char *name)
{
    struct conf_place place = {nullptr, 0, name, draft->error};
    char names[400] = "";
    for (size_t i = 0; variable_at(i).name != nullptr; i++) {
        if (strcmp(name, variable_at(i).name) == 0)
            return 0;
        (void)buffer_append_or_mark(names, sizeof(names), "%s%s", i == 0 ? "" : ", ",
                                    variable_at(i).name + strlen(PREFIX));
    }
    const char *suggestion = suggest_name(name);
    if (suggestion != nullptr)
        return conf_fail(&place,
                         "unknown variable; did you mean %s? Valid names after " PREFIX ": %s",
                         suggestion, names);
    return conf_fail(&place, "unknown variable; valid names after " PREFIX ": %s", names);
}

/* Refuses unknown variables, so that a misspelt one is not silently ignored. */
static int check_names(struct conf_draft *draft)
{
    char name[NAME_MAX_SHOWN + 1];
    for (char *const *entry = environ; next_variable_name(&entry, name); entry++)
        if (!is_from_kubernetes(*entry) && check_name(draft, name) < 0)
            return -1;
    return 0;
}

int conf_environment_read(struct conf_draft *draft)
{
    (void)snprintf(draft->conf.cluster, sizeof(draft->conf.cluster), "vipgossip");
    draft->conf.key_file[0] = '\0'; /* no default: a key is only used if it is configured */
    if (check_names(draft) < 0)
        return -1;
    struct conf_target target = {.draft = draft};
    for (size_t i = 0; variable_at(i).name != nullptr; i++) {
        const struct variable variable = variable_at(i);
        if (!is_unused(&variable) && apply_variable(&variable, &target) < 0)
            return -1;
    }
    if (conf_keepalived_is_set() && conf_keepalived_finish(&target) < 0)
        return -1;
    struct conf_place place = {nullptr, 0, nullptr, draft->error};
    if (draft->conf.key_file[0] == '\0' && draft->conf.key_text[0] == '\0')
        return conf_fail(&place,
                         PREFIX "KEY or " PREFIX "KEY_FILE is required; generate a key with "
                                "'vipgossip keygen' and use it on every node; in Docker, run "
                                "'docker run --rm IMAGE vipgossip keygen'");
    return 0;
}

const char *conf_environment_selector(void)
{
    return getenv("VIPGOSSIP_CONFIG") != nullptr ? "VIPGOSSIP_CONFIG" : "VIPGOSSIP_PEERS";
}

bool conf_environment_is_used(void)
{
    return getenv(conf_environment_selector()) != nullptr;
}

bool conf_environment_is_source(void)
{
    const bool has_vip = getenv(PREFIX "VIRTUAL_IPS") != nullptr ||
                         getenv(PREFIX "POOL") != nullptr || conf_keepalived_is_set();
    return conf_environment_is_used() || (has_vip && access(CONF_FILE_DEFAULT, F_OK) != 0);
}

bool conf_environment_may_lack_self(void)
{
    return !conf_environment_is_used() && conf_keepalived_is_set() && conf_environment_is_source();
}

bool conf_environment_has_keepalived_vips(void)
{
    return getenv(PREFIX "VIRTUAL_IPS") == nullptr && conf_keepalived_is_set();
}

bool conf_environment_guesses_interface(void)
{
    return getenv(PREFIX "INTERFACE") == nullptr && conf_keepalived_is_set() &&
           conf_environment_is_source();
}

void conf_environment_adapt(struct conf *conf)
{
    if (conf_keepalived_is_set() && conf_environment_is_source())
        conf_keepalived_adapt(conf);
}

void conf_environment_notes(const char *file, conf_noter *note, void *arg)
{
    const struct notes notes = {note, arg};
    char ignored[512];

    if (conf_environment_ignored(file, ignored, sizeof(ignored)))
        note(arg, ignored);
    if (file != nullptr)
        return;
    conf_keepalived_notes(&notes);
    for (size_t i = 0; i < ARRAY_SIZE(variables); i++)
        if (is_unused(&variables[i]))
            conf_note(&notes,
                      "%s is ignored without " PREFIX "VIRTUAL_IPS; each address of the "
                      "pool follows the service that has its label",
                      variables[i].name);
}

bool conf_environment_dropped_script(struct conf_dropped_script *ret)
{
    return conf_keepalived_dropped_script(ret);
}

void conf_environment_wipe_key(void)
{
    conf_variable_wipe(PREFIX "KEY");
    conf_variable_wipe(PREFIX "WEBHOOK");
    conf_variable_wipe(PREFIX "WEBHOOK_PROXY");
    conf_keepalived_wipe_password();
}

bool conf_environment_ignored(const char *file, char *text, size_t size)
{
    const char *prefix =
        file != nullptr ? "" : "ignoring the service variables set by Kubernetes: ";
    char name[NAME_MAX_SHOWN + 1];
    unsigned count = 0;
    text[0] = '\0';
    for (char *const *entry = environ; next_variable_name(&entry, name); entry++) {
        const char *suggestion = file != nullptr ? suggest_name(name) : nullptr;
        if (strcmp(name, PREFIX "NODE") == 0 || is_from_kubernetes(*entry) != (file == nullptr))
            continue;
        (void)buffer_append_or_mark(text, size, "%s%s", count++ > 0 ? ", " : prefix, name);
        if (suggestion != nullptr && strcmp(suggestion, name) != 0)
            (void)buffer_append_or_mark(text, size, " (did you mean %s?)", suggestion);
    }
    if (count == 0 || file == nullptr)
        return count > 0;
    (void)buffer_append_or_mark(text, size, " %s ignored: ", count == 1 ? "is" : "are");
    if (strcmp(file, CONF_FILE_DEFAULT) == 0 && access(file, F_OK) < 0)
        (void)buffer_append_or_mark(
            text, size, PREFIX "VIRTUAL_IPS is not set, so a configuration file is needed");
    else
        (void)buffer_append_or_mark(text, size, "the configuration is read from a file");
    return true;
}
