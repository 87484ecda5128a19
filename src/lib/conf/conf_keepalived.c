// SPDX-License-Identifier: MIT
/*
 * Reads KEEPALIVED_*, the variables of the common keepalived images, in place of the VIPGOSSIP_*
 * variables that are not set. Several images take lists in Python or JSON syntax, after the prefix
 * "#PYTHON2BASH:" or "#JSON2BASH:".
 */
#include "conf_variable.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define PREFIX     "KEEPALIVED_"
#define NAME_BYTES 64

/* The default priority of the keepalived images. */
#define PRIORITY_DEFAULT 150

/* The default router id of the osixia image. It maps to the default port. */
#define ROUTER_ID_DEFAULT 51
#define ROUTER_PORT_BASE  7200

/* The keepalived images use nopreempt. Without a check, vipgossip cannot tell when the other
 * containers are ready after Docker restarts, so it delays preemption. A swarm needs 5 to 10 s. */
#define PREEMPT_DELAY_NS (15 * NS_PER_S)

/* Argon2 parameters that fit a 50 MB container, and take about 1 s on a single-board computer. */
#define PASSWORD_MEMORY (16 * 1024 * 1024)
#define PASSWORD_ROUNDS 8

struct known_variable {
    const char *name; /* without the prefix; a trailing # matches any number */
    enum conf_role role;
    const char *why; /* why the variable is not needed; NULL if it is used */
};

static const struct known_variable known[] = {
    {"UNICAST_PEERS", CONF_ROLE_PEERS, NULL},
    {"UNICAST_PEER_#", CONF_ROLE_PEERS, NULL},
    {"UNICAST_SRC_IP", CONF_ROLE_PEERS, NULL}, /* the local node */
    {"VIRTUAL_IPS", CONF_ROLE_VIRTUAL_IPS, NULL},
    {"VIRTUAL_IP", CONF_ROLE_VIRTUAL_IPS, NULL},
    {"VIRTUAL_IPADDRESS_#", CONF_ROLE_VIRTUAL_IPS, NULL},
    {"VIRTUAL_IPADDRESS_EXCLUDED_#", CONF_ROLE_VIRTUAL_IPS, NULL},
    {"PRIORITY", CONF_ROLE_PRIORITY, NULL},
    {"INTERFACE", CONF_ROLE_INTERFACE, NULL},
    {"PASSWORD", CONF_ROLE_KEY, NULL},
    {"AUTH_PASS", CONF_ROLE_KEY, NULL},
    {"NOTIFY", CONF_ROLE_HOOK, NULL},
    {"NOTIFY_SCRIPT", CONF_ROLE_HOOK, NULL},
    {"CHECK_SCRIPT", CONF_ROLE_CHECK, NULL},
    {"CHECK_PORT", CONF_ROLE_CHECK, NULL},
    {"CHECK_IP", CONF_ROLE_CHECK, NULL},
    {"CHECK_INTERVAL", CONF_ROLE_CHECK, NULL},
    {"CHECK_TIMEOUT", CONF_ROLE_CHECK, NULL},
    {"CHECK_RISE", CONF_ROLE_CHECK, NULL},
    {"CHECK_FALL", CONF_ROLE_CHECK, NULL},
    {"CHECK_WEIGHT", CONF_ROLE_CHECK, NULL},
    {"STATE", CONF_ROLE_NONE, "the live node with the highest priority holds the address"},
    {"ROUTER_ID", CONF_ROLE_PORT, NULL},
    {"VIRTUAL_ROUTER_ID", CONF_ROLE_PORT, NULL},
    {"VRID", CONF_ROLE_PORT, NULL},
    {"VIRTUAL_MASK", CONF_ROLE_NONE, "the address of a VIP needs no prefix"},
    {"TRACK_INTERFACE_#", CONF_ROLE_NONE, "the interface of the VIP is always monitored"},
    {"ADVERT_INT", CONF_ROLE_NONE,
     "VIPGOSSIP_INTERVAL sets the heartbeat interval, and VIPGOSSIP_PAUSE_TOLERANCE=2800ms "
     "tolerates the pauses that keepalived does by default"},
    {"COMMAND_LINE_ARGUMENTS", CONF_ROLE_NONE, "this image does not run keepalived"},
    {"CMD", CONF_ROLE_NONE, "this image does not run keepalived"},
    {"DEBUG", CONF_ROLE_NONE, "VIPGOSSIP_LOG_LEVEL=debug logs everything"},
    {"AUTOCONF", CONF_ROLE_NONE, "this image does not use keepalived.conf"},
    {"CUSTOM_CONFIG", CONF_ROLE_NONE, "this image does not use keepalived.conf"},
    {"CONF", CONF_ROLE_NONE, "this image does not use keepalived.conf"},
    {"CONF_TEMPLATE", CONF_ROLE_NONE, "this image does not use keepalived.conf"},
    {"CONF_RELOAD_SCRIPT", CONF_ROLE_NONE, "this image does not use keepalived.conf"},
};
#define KNOWN_COUNT (sizeof(known) / sizeof(known[0]))

/* The usual paths of keepalived.conf or its template, in container images and on hosts. */
static const char *const files[] = {
    "/usr/local/etc/keepalived/keepalived.conf",
    "/container/service/keepalived/assets/keepalived.conf",
    "/container/services/keepalived-conf/assets/confs/keepalived.conf.template",
    "/etc/keepalived/keepalived.conf",
};

/* Calls a script with keepalived's arguments: type, name, state and priority. The script sees all
 * VIPs as one instance, so it is called only for the first. */
static const char notify[] =
    "case $VIPGOSSIP_VIP/$VIPGOSSIP_EVENT in vip-*) state= ;; */holding) state=MASTER ;; "
    "*/standby) state=BACKUP ;; */fault) state=FAULT ;; *) state= ;; esac; "
    "[ -z \"$state\" ] || \"$0\" INSTANCE VI_1 \"$state\" \"$1\" </dev/null";

/* Adds the peers. The list may include the local node, and may contain duplicates. */
static int set_peers(struct conf_target *target, const struct conf_place *place, const char *text)
{
    struct conf_address address;
    char item[CONF_ITEM_MAX + 1];
    while (conf_keepalived_next(&text, item)) {
        if (conf_value_node_address(place, item, &address) < 0)
            return -1;
        if (conf_node_index(&target->draft->conf, CONF_ADDRESS_STRING(&address)) < 0 &&
            conf_peer_add(target, place, &address) < 0)
            return -1;
    }
    return 0;
}

/* Sets the interface of the VIPs whose addresses have no "dev". */
static int set_interface(struct conf_target *target, const struct conf_place *place,
                         const char *text)
{
    struct conf *conf = &target->draft->conf;
    for (int i = 0; i < conf->vip_count; i++) {
        char *interface = conf->vips[i].interface;
        if (interface[0] == '\0' && conf_value_interface(place, text, interface) < 0)
            return -1;
    }
    return 0;
}

/* Returns true for the default passwords of the images, which are in their public sources. */
static bool is_default_password(const char *password)
{
    return strcmp(password, "d0cker") == 0 || strcmp(password, "d0ck3r") == 0;
}

/* Derives the cluster key. The salt depends only on the cluster name, so all nodes get the same
 * key. */
static int set_password(struct conf_target *target, const struct conf_place *place,
                        const char *text)
{
    struct conf *conf = &target->draft->conf;
    unsigned char salt[crypto_pwhash_SALTBYTES];
    uint8_t key[KEY_BYTES];
    char label[CONF_NAME_MAX + 32];
    if (is_default_password(text))
        return conf_fail(place, "this is the publicly known default of a keepalived image; set "
                                "VIPGOSSIP_KEY to your own key, the same on every node");
    (void)snprintf(label, sizeof(label), "vipgossip password %s", conf->cluster);
    (void)crypto_generichash(salt, sizeof(salt), (const uint8_t *)label, strlen(label), NULL, 0);
    if (sodium_init() < 0 ||
        crypto_pwhash(key, sizeof(key), text, strlen(text), salt, PASSWORD_ROUNDS, PASSWORD_MEMORY,
                      crypto_pwhash_ALG_ARGON2ID13) != 0)
        return conf_fail(place,
                         "cannot derive a key from the password; this needs 16 MB of memory");
    conf_key_text(key, conf->key_text);
    sodium_memzero(key, sizeof(key));
    return 0;
}

/* Extracts the path from a value such as 'notify "/script"', truncated to CONF_PATH_MAX. Returns
 * its full length. */
static size_t script_of(const char *text, char ret[static CONF_PATH_MAX + 1])
{
    const char *path = text + strcspn(text, "/");
    const size_t length = strcspn(path, " \"'");
    (void)snprintf(ret, CONF_PATH_MAX + 1, "%.*s", (int)length, path);
    return length;
}

static int set_notify(struct conf_target *target, const struct conf_place *place, const char *text)
{
    char script[CONF_PATH_MAX + 1];
    char priority[8];
    if (script_of(text, script) > CONF_PATH_MAX || access(script, X_OK) != 0)
        return 0; /* note_notify() reports this */
    (void)snprintf(priority, sizeof(priority), "%u", target->draft->conf.self_priority);
    if (target->draft->conf.hook.count > 2)
        return 0; /* the variable is set under both of its names */
    target->draft->conf.hook.count = 0;
    const char *const words[] = {"/bin/sh", "-c", notify, script, priority};
    for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++)
        if (conf_set(target, place, conf_keyword(CONF_SECTION_TOP, "hook"), words[i]) < 0)
            return -1;
    return 0;
}

/* Matches `text`, which is NAME=VALUE, against `name`, in which # stands for any number. */
static bool matches_name(const char *text, const char *name)
{
    const size_t length = strcspn(name, "#");
    if (strncmp(text, name, length) != 0)
        return false;
    text += length;
    return name[length] == '#' ? *text != '=' && text[strspn(text, "0123456789")] == '='
                               : *text == '=';
}

static const struct known_variable *find_known(const char *entry)
{
    for (size_t i = 0; i < KNOWN_COUNT; i++)
        if (matches_name(entry + strlen(PREFIX), known[i].name))
            return &known[i];
    return NULL;
}

/* Advances `*entry` to the next non-empty KEEPALIVED_* variable, and copies its name. */
static bool next_variable(char *const **entry, char name[static NAME_BYTES])
{
    for (; *entry != NULL && **entry != NULL; (*entry)++) {
        const size_t length = strcspn(**entry, "=");
        if (strncmp(**entry, PREFIX, strlen(PREFIX)) != 0 || length >= NAME_BYTES ||
            (**entry)[length] == '\0' || (**entry)[length + 1] == '\0')
            continue;
        memcpy(name, **entry, length);
        name[length] = '\0';
        return true;
    }
    return false;
}

/* Like next_variable(), but only for variables with the given role. */
static bool next_with_role(char *const **entry, enum conf_role role, char name[static NAME_BYTES])
{
    while (next_variable(entry, name)) {
        const struct known_variable *one = find_known(**entry);
        if (one != NULL && one->role == role)
            return true;
        (*entry)++;
    }
    return false;
}

static bool has_role(enum conf_role role)
{
    char name[NAME_BYTES];
    char *const *entry = environ;
    return next_with_role(&entry, role, name);
}

bool conf_keepalived_is_set(void)
{
    return getenv("VIPGOSSIP_CONFIG") == NULL &&
           (has_role(CONF_ROLE_PEERS) || has_role(CONF_ROLE_VIRTUAL_IPS));
}

const char *conf_keepalived_file(void)
{
    const char *named = getenv(PREFIX "CONF");
    if (named != NULL && named[0] == '/' && access(named, F_OK) == 0)
        return named;
    for (size_t i = 0; i < sizeof(files) / sizeof(files[0]); i++)
        if (access(files[i], F_OK) == 0)
            return files[i];
    return NULL;
}

static int apply_role(enum conf_role role, conf_setter *set, struct conf_target *target)
{
    char name[NAME_BYTES];
    for (char *const *entry = environ; next_with_role(&entry, role, name); entry++)
        if (conf_variable_apply(name, set, target) < 0)
            return -1;
    return 0;
}

/* Returns the virtual router id, or 0. In some images ROUTER_ID is the name of the host instead. */
static unsigned router_id(void)
{
    static const char *const names[] = {PREFIX "VIRTUAL_ROUTER_ID", PREFIX "VRID",
                                        PREFIX "ROUTER_ID"};
    struct conf_error unused;
    const struct conf_place quiet = {NULL, 0, NULL, &unused};
    uint64_t id = 0;
    for (size_t i = 0; id == 0 && i < sizeof(names) / sizeof(names[0]); i++) {
        char *text = conf_environment_value(names[i]);
        if (text != NULL && conf_value_number(&quiet, text, (struct conf_range){1, 255}, &id) < 0)
            id = 0;
        free(text);
    }
    return (unsigned)id;
}

static bool lists_peers(void)
{
    return has_role(CONF_ROLE_PEERS) || getenv("VIPGOSSIP_PEERS") != NULL;
}

/* Derives a port from the router id, as two containers on one host need different ports. Returns 0
 * for the default port. A cluster with a peer list keeps the default, so that an upgraded node
 * still reaches nodes that run an earlier release. */
static uint16_t router_port(void)
{
    const unsigned id = lists_peers() ? 0 : router_id();
    return id == 0 || id == ROUTER_ID_DEFAULT ? 0 : (uint16_t)(ROUTER_PORT_BASE + id);
}

/* Without peers, keepalived uses multicast; the equivalent is an open cluster. */
static int find_nodes(struct conf_target *target)
{
    struct conf *conf = &target->draft->conf;
    if (apply_role(CONF_ROLE_PEERS, set_peers, target) < 0)
        return -1;
    if (conf->node_count > 0)
        return conf_variable_apply("VIPGOSSIP_NODE", set_peers, target);
    /* Several groups on one link may share a password; their router ids tell them apart. */
    if (router_id() != 0 && getenv("VIPGOSSIP_CLUSTER") == NULL)
        (void)snprintf(conf->cluster, sizeof(conf->cluster), "vrid-%u", router_id());
    return 0;
}

static int find_virtual_ips(struct conf_target *target)
{
    const struct conf_place place = {NULL, 0, PREFIX "VIRTUAL_IPS", target->draft->error};
    struct conf_virtuals list = {0};
    char name[NAME_BYTES];
    for (char *const *entry = environ; next_with_role(&entry, CONF_ROLE_VIRTUAL_IPS, name);
         entry++) {
        const struct conf_place own = {NULL, 0, name, place.error};
        char *text = conf_environment_value(name);
        const int result =
            text != NULL ? conf_virtual_read(&list, &own, text) : conf_fail(&own, "out of memory");
        free(text);
        if (result < 0)
            return -1;
    }
    if (list.count == 0 && getenv("VIPGOSSIP_POOL") != NULL)
        return 0;
    return list.count > 0 ? conf_virtual_apply(&list, target, &place)
                          : conf_fail(&place, "not set; example: 192.168.4.3");
}

/* Returns true if VIPGOSSIP_PEERS sets priorities, as in ADDRESS=PRIORITY. */
static bool is_priority_listed(void)
{
    const char *peers = getenv("VIPGOSSIP_PEERS");
    return peers != NULL && strchr(peers, '=') != NULL;
}

int conf_keepalived_apply(enum conf_role role, struct conf_target *target)
{
    switch (role) {
    case CONF_ROLE_PEERS:
        return find_nodes(target);
    case CONF_ROLE_VIRTUAL_IPS:
        return find_virtual_ips(target);
    case CONF_ROLE_PRIORITY:
        if (getenv("VIPGOSSIP_PEERS") == NULL)
            target->draft->conf.self_priority = PRIORITY_DEFAULT;
        return is_priority_listed() ? 0 : apply_role(role, conf_environment_priority, target);
    case CONF_ROLE_KEY:
        return getenv("VIPGOSSIP_KEY_FILE") != NULL ? 0 : apply_role(role, set_password, target);
    case CONF_ROLE_INTERFACE:
        return apply_role(role, set_interface, target);
    case CONF_ROLE_PORT:
        if (router_port() != 0)
            target->draft->conf.port = router_port();
        break;
    case CONF_ROLE_HOOK: /* see conf_keepalived_finish() */
    case CONF_ROLE_CHECK:
    case CONF_ROLE_NONE:
        break;
    }
    return 0;
}

int conf_keepalived_finish(struct conf_target *target)
{
    struct conf *conf = &target->draft->conf;
    if (apply_role(CONF_ROLE_HOOK, set_notify, target) < 0 || conf_keepalived_checks(target) < 0)
        return -1;
    /* Ignore the docker check here: it passes before the containers are running. */
    const bool sees_service = conf->check_count > (getenv("VIPGOSSIP_DOCKER") != NULL ? 1 : 0);
    if (sees_service || getenv("VIPGOSSIP_PREEMPT_DELAY") != NULL)
        return 0;
    for (int i = 0; i < conf->vip_count; i++)
        if (conf->vips[i].preempt && conf->vips[i].pool == 0)
            conf->vips[i].preempt_delay_ns = PREEMPT_DELAY_NS;
    return 0;
}

bool conf_keepalived_has_password(void)
{
    char name[NAME_BYTES];
    char *const *entry = environ;
    if (getenv("VIPGOSSIP_KEY") != NULL || getenv("VIPGOSSIP_KEY_FILE") != NULL ||
        !next_with_role(&entry, CONF_ROLE_KEY, name))
        return false;
    char *text = conf_environment_value(name);
    const bool result = text != NULL && !is_default_password(text);
    free(text);
    return result;
}

/* Reports whether the notify script will run. It may be missing, because the keepalived images'
 * default script, which only prints a line, is not shipped with vipgossip. */
static void note_notify(const char *name, conf_noter *note, void *arg)
{
    char text[CONF_PATH_MAX + 160];
    char *value = conf_environment_value(name);
    char script[CONF_PATH_MAX + 1];
    (void)script_of(value != NULL ? value : "", script);
    if (access(script, X_OK) == 0)
        (void)snprintf(text, sizeof(text), "%s: %s runs as user vipgossip, without root privileges",
                       name, script);
    else
        (void)snprintf(text, sizeof(text), "%s is ignored: %s is missing or not executable", name,
                       script);
    note(arg, text);
    free(value);
}

static void note_variable(const char *entry, const char *name, conf_noter *note, void *arg)
{
    char text[256];
    const struct known_variable *one = find_known(entry);
    if (one != NULL && one->role == CONF_ROLE_HOOK)
        note_notify(name, note, arg);
    if (one != NULL && one->why == NULL)
        return;
    if (one != NULL)
        (void)snprintf(text, sizeof(text), "%s is not needed: %s", name, one->why);
    else
        (void)snprintf(
            text, sizeof(text),
            "%s is ignored: vipgossip has no equivalent variable (see man vipgossip.conf)", name);
    note(arg, text);
}

static void note_router_id(conf_noter *note, void *arg)
{
    char text[64];
    if (lists_peers()) {
        note(arg, "with a peer list, the router id does not select a port; give a second container "
                  "on this host its own VIPGOSSIP_PORT, the same on all its nodes");
    } else if (router_port() != 0) {
        (void)snprintf(text, sizeof(text), "router id %u selects UDP port %u", router_id(),
                       router_port());
        note(arg, text);
    }
}

void conf_keepalived_notes(conf_noter *note, void *arg)
{
    char name[NAME_BYTES];
    char text[CONF_PATH_MAX * 2 + 160];
    const char *file = conf_keepalived_file();
    for (char *const *entry = environ; next_variable(&entry, name); entry++)
        note_variable(*entry, name, note, arg);
    if (router_id() != 0 && getenv("VIPGOSSIP_PORT") == NULL)
        note_router_id(note, arg);
    if (conf_keepalived_has_password())
        note(arg, "the key is derived from the keepalived password, which keepalived sent in clear "
                  "text; for a secret key, run 'vipgossip keygen' once and set VIPGOSSIP_KEY to "
                  "its output on every node");
    if (file == NULL)
        return;
    (void)snprintf(text, sizeof(text),
                   "%s is ignored because the variables take precedence; to convert it, run "
                   "'vipgossip import %s'",
                   file, file);
    note(arg, text);
}
