// SPDX-License-Identifier: MIT
#include "environment/keepalived.h"

#include "environment/keepalived_check.h"
#include "environment/keepalived_notify.h"
#include "environment/variable.h"
#include "environment/virtual.h"
#include "model/fail.h"
#include "parse/value.h"

#include "common/array.h"
#include "common/number.h"
#include "conf/environment.h"
#include "conf/image.h"
#include "conf/pause.h"

#include <assert.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define NAME_BYTES 64

/* The default router id of the osixia image. It maps to the default port. */
#define ROUTER_ID_DEFAULT 51
#define ROUTER_PORT_BASE  7200

/* keepalived's backups wait for this many advertisements, one second apart by default. */
#define DOWN_ADVERTS 3

/* Argon2 parameters that fit a 50 MB container, and take about 1 s on a single-board computer. */
#define PASSWORD_MEMORY (16 * 1024 * 1024)
#define PASSWORD_ROUNDS 8

/* The usual paths of keepalived.conf or its template, in container images and on hosts. */
static const char *const files[] = {
    "/usr/local/etc/keepalived/keepalived.conf",
    "/container/service/keepalived/assets/keepalived.conf",
    "/container/services/keepalived-conf/assets/confs/keepalived.conf.template",
    "/etc/keepalived/keepalived.conf",
};

/* --- the environment --- */

/* A variable with its own copies of the name and the value. */
struct copy {
    struct image_variable variable;
    char name[NAME_BYTES];
    char text[];
};

/* Returns the length of the name if `entry` is a KEEPALIVED_* variable with a value, or else 0. */
static size_t name_length(const char *entry)
{
    const size_t length = strcspn(entry, "=");

    if (strncmp(entry, IMAGE_PREFIX, strlen(IMAGE_PREFIX)) != 0 || length >= NAME_BYTES)
        return 0;
    return entry[length] == '=' && entry[length + 1] != '\0' ? length : 0;
}

static void free_variables(struct image_variable *all)
{
    while (all != nullptr) {
        struct copy *copy = (struct copy *)all;

        all = all->next;
        explicit_bzero(copy->text, strlen(copy->text)); /* may be a password */
        free(copy);
    }
}

/* Returns the variables in the order of the environment. nullptr: none, or out of memory. */
static struct image_variable *read_variables(void)
{
    struct image_variable *ret = nullptr, **end = &ret;

    for (char *const *entry = environ; entry != nullptr && *entry != nullptr; entry++) {
        const size_t length = name_length(*entry);
        if (length == 0)
            continue;
        const char *text = *entry + length + 1;
        const size_t text_length = image_trim(&text);
        struct copy *copy = calloc(1, sizeof(*copy) + text_length + 1);
        if (copy == nullptr) {
            free_variables(ret);
            return nullptr;
        }
        memcpy(copy->name, *entry, length);
        conf_variable_cut_name(copy->name);
        memcpy(copy->text, text, text_length);
        copy->variable = (struct image_variable){
            .row = image_find(*entry, length), .name = copy->name, .text = copy->text};
        *end = &copy->variable;
        end = &copy->variable.next;
    }
    return ret;
}

static bool enables_the_others(enum image_role role)
{
    return role == IMAGE_PEERS || role == IMAGE_SOURCE || role == IMAGE_ADDRESSES;
}

bool conf_keepalived_is_set(void)
{
    if (getenv("VIPGOSSIP_CONFIG") != nullptr)
        return false;
    for (char *const *entry = environ; entry != nullptr && *entry != nullptr; entry++)
        if (enables_the_others(image_find(*entry, name_length(*entry))->role))
            return true;
    return false;
}

const char *conf_keepalived_file(void)
{
    const char *named = getenv(IMAGE_PREFIX "CONF");
    if (named != nullptr && named[0] == '/' && access(named, F_OK) == 0)
        return named;
    for (size_t i = 0; i < ARRAY_SIZE(files); i++)
        if (access(files[i], F_OK) == 0)
            return files[i];
    return nullptr;
}

/* --- the settings --- */

/* Passes the value of a variable to `set`, unless the variable is nullptr. */
static int apply(const struct image_variable *one, conf_setter *set, struct conf_target *target)
{
    if (one == nullptr)
        return 0;
    return set(target, &(struct conf_place){nullptr, 0, one->name, target->draft->error},
               one->text);
}

/* Adds the peers. The list may include the local node, and may contain duplicates. */
static int set_peers(struct conf_target *target, const struct conf_place *place, const char *text)
{
    struct conf_address address;
    char item[IMAGE_ITEM_MAX + 1];
    while (image_next_item(&text, item)) {
        if (conf_value_node_address(place, item, &address) < 0)
            return -1;
        if (conf_node_index(&target->draft->conf, CONF_ADDRESS_STRING(&address)) < 0 &&
            conf_peer_add(target, place, &address) < 0)
            return -1;
    }
    return 0;
}

static bool lists_nodes(const struct image_variable *one)
{
    return one->row->role == IMAGE_PEERS || one->row->role == IMAGE_SOURCE;
}

/* Without peers, keepalived uses multicast; the equivalent is an open cluster. */
static int find_nodes(const struct image_variable *all, struct conf_target *target)
{
    struct conf *conf = &target->draft->conf;
    for (const struct image_variable *one = all; one != nullptr; one = one->next)
        if (lists_nodes(one) && apply(one, set_peers, target) < 0)
            return -1;
    if (conf->node_count > 0)
        return conf_variable_apply("VIPGOSSIP_NODE", set_peers, target);
    /* Several groups on one link may share a password; their router ids tell them apart. */
    if (image_router_id(all) != 0 && getenv("VIPGOSSIP_CLUSTER") == nullptr)
        (void)snprintf(conf->cluster, sizeof(conf->cluster), "vrid-%u", image_router_id(all));
    return 0;
}

static int find_virtual_ips(const struct image_variable *all, struct conf_target *target)
{
    const struct conf_place place = {nullptr, 0, IMAGE_PREFIX "VIRTUAL_IPS", target->draft->error};
    struct conf_virtuals list = {.interface = image_text(all, IMAGE_INTERFACE, "")};
    EACH_VARIABLE (one, all, IMAGE_ADDRESSES) {
        const struct conf_place own = {nullptr, 0, one->name, place.error};
        if (conf_virtual_read(&list, &own, one->text) < 0)
            return -1;
    }
    if (list.count == 0 && getenv("VIPGOSSIP_POOL") != nullptr)
        return 0;
    return list.count > 0 ? conf_virtual_apply(&list, target, &place)
                          : conf_fail(&place, "not set; example: 192.168.4.3");
}

/* The nodes of VIPGOSSIP_PEERS have vipgossip's default priority, and the state breaks the tie.
 * Returns 0 to leave the priority as it is. */
static uint8_t listed_node_priority(enum image_state state)
{
    if (state == IMAGE_NO_STATE || getenv("VIPGOSSIP_PRIORITIES") != nullptr)
        return 0;
    return state == IMAGE_MASTER ? CONF_PRIORITY_DEFAULT + 1 : CONF_PRIORITY_DEFAULT - 1;
}

/* Returns true if VIPGOSSIP_PEERS sets priorities, as in ADDRESS=PRIORITY. */
static bool is_priority_listed(void)
{
    const char *peers = getenv("VIPGOSSIP_PEERS");
    return peers != nullptr && strchr(peers, '=') != nullptr;
}

static int find_priority(const struct image_variable *all, struct conf_target *target)
{
    if (is_priority_listed())
        return 0;
    target->draft->conf.self_priority = getenv("VIPGOSSIP_PEERS") != nullptr
                                            ? listed_node_priority(image_state(all))
                                            : image_default_priority(all);
    return apply(image_get(all, IMAGE_PRIORITY), conf_environment_priority, target);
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
    (void)crypto_generichash(salt, sizeof(salt), (const uint8_t *)label, strlen(label), nullptr, 0);
    if (sodium_init() < 0 ||
        crypto_pwhash(key, sizeof(key), text, strlen(text), salt, PASSWORD_ROUNDS, PASSWORD_MEMORY,
                      crypto_pwhash_ALG_ARGON2ID13) != 0)
        return conf_fail(place,
                         "cannot derive a key from the password; this needs 16 MB of memory");
    conf_key_text(key, conf->key_text);
    sodium_memzero(key, sizeof(key));
    return 0;
}

static int find_key(const struct image_variable *all, struct conf_target *target)
{
    if (getenv("VIPGOSSIP_KEY_FILE") != nullptr)
        return 0;
    EACH_VARIABLE (one, all, IMAGE_PASSWORD)
        if (apply(one, set_password, target) < 0)
            return -1;
    return 0;
}

static bool lists_peers(const struct image_variable *all)
{
    return image_next(all, IMAGE_PEERS) != nullptr || image_next(all, IMAGE_SOURCE) != nullptr ||
           getenv("VIPGOSSIP_PEERS") != nullptr;
}

/* Derives a port from the router id, as two containers on one host need different ports. Returns 0
 * for the default port. A cluster with a peer list keeps the default. All nodes must derive
 * the same port, also during an upgrade. */
static uint16_t router_port(const struct image_variable *all)
{
    const unsigned id = lists_peers(all) ? 0 : image_router_id(all);
    return id == 0 || id == ROUTER_ID_DEFAULT ? 0 : (uint16_t)(ROUTER_PORT_BASE + id);
}

static int find_interface(const struct image_variable *all, struct conf_target *target)
{
    return apply(image_interface(all), set_interface, target);
}

static int find_port(const struct image_variable *all, struct conf_target *target)
{
    if (router_port(all) != 0)
        target->draft->conf.port = router_port(all);
    return 0;
}

typedef int finder(const struct image_variable *all, struct conf_target *target);

static int run_finder(finder *find, struct conf_target *target)
{
    const struct conf_place place = {.error = target->draft->error};
    struct image_variable *all = read_variables();
    const int result = all != nullptr ? find(all, target) : conf_fail(&place, "out of memory");

    free_variables(all);
    return result;
}

int conf_keepalived_apply(enum image_role role, struct conf_target *target)
{
    static finder *const finders[IMAGE_ROLES] = {
        [IMAGE_PEERS] = find_nodes,         [IMAGE_ADDRESSES] = find_virtual_ips,
        [IMAGE_PRIORITY] = find_priority,   [IMAGE_PASSWORD] = find_key,
        [IMAGE_INTERFACE] = find_interface, [IMAGE_ROUTER_ID] = find_port,
    };

    assert(finders[role] != nullptr);
    return run_finder(finders[role], target);
}

/* Returns true if a check shows when the service is ready. Those of Docker and of an interface pass
 * before the containers are running. */
static bool sees_service(const struct conf *conf)
{
    for (unsigned i = 0; i < conf->check_count; i++)
        if (conf->checks[i].kind != CONF_CHECK_DOCKER &&
            conf->checks[i].kind != CONF_CHECK_INTERFACE)
            return true;
    return false;
}

/* Makes the standbys wait as long as keepalived's backups did. VIPGOSSIP_PAUSE_TOLERANCE is parsed
 * later, and overrides this. */
static void tolerate_pauses(const struct image_variable *all, struct conf *conf)
{
    const int64_t advert_s = number_leading(image_text(all, IMAGE_ADVERT, "1"), 10);
    const uint64_t down_ns =
        DOWN_ADVERTS * span_min(advert_s > 0 ? (uint64_t)advert_s : 1, UINT8_MAX) * NS_PER_S;

    if (conf->vips[0].mode != CONF_QUORUM &&
        down_ns > conf->interval_ns + conf_pause_least_ns(conf->interval_ns))
        conf->pause_tolerance_ns = span_min(down_ns - conf->interval_ns, CONF_PAUSE_MAX_NS);
}

/* A notify script may promote a database. With one, a pause that keepalived tolerated must not move
 * the VIP. */
static int finish(const struct image_variable *all, struct conf_target *target)
{
    struct conf *conf = &target->draft->conf;
    if (keepalived_notify_add(all, target) < 0 || keepalived_check_add(all, target) < 0)
        return -1;
    if (keepalived_notify_runs(all))
        tolerate_pauses(all, conf);
    conf->had_nopreempt = image_has_nopreempt(all);
    const uint64_t usual_ns = sees_service(conf) ? 0 : IMAGE_PREEMPT_DELAY_S * NS_PER_S;
    for (int i = 0; i < conf->vip_count; i++) {
        struct conf_vip *vip = &conf->vips[i];

        vip->has_preempt |= image_preempts(all);
        if (vip->preempt && vip->pool == 0 && getenv("VIPGOSSIP_PREEMPT_DELAY") == nullptr)
            vip->preempt_delay_ns = usual_ns;
    }
    return 0;
}

int conf_keepalived_finish(struct conf_target *target)
{
    return run_finder(finish, target);
}

void conf_keepalived_adapt(struct conf *conf)
{
    struct image_variable *all = read_variables();

    keepalived_check_adapt(all, conf);
    free_variables(all);
}

static bool uses_password(const struct image_variable *all)
{
    const struct image_variable *password = image_next(all, IMAGE_PASSWORD);

    return getenv("VIPGOSSIP_KEY") == nullptr && getenv("VIPGOSSIP_KEY_FILE") == nullptr &&
           password != nullptr && !is_default_password(password->text);
}

void conf_keepalived_wipe_password(void)
{
    char name[NAME_BYTES];

    for (const struct image_row *row = image_rows; row->name != nullptr; row++) {
        (void)snprintf(name, sizeof(name), IMAGE_PREFIX "%s", row->name);
        if (row->role == IMAGE_PASSWORD)
            conf_variable_wipe(name);
    }
}

/* --- notes --- */

bool conf_keepalived_dropped_script(struct conf_dropped_script *ret)
{
    struct image_variable *all = conf_keepalived_is_set() ? read_variables() : nullptr;
    const bool is_dropped = keepalived_notify_find_dropped(all, ret);

    free_variables(all);
    return is_dropped;
}

/* Returns why a known variable is not needed, or nullptr if it is used. */
static const char *why_not_needed(const struct image_variable *all,
                                  const struct image_variable *one)
{
    const bool has_priority = image_get(all, IMAGE_PRIORITY) != nullptr ||
                              getenv("VIPGOSSIP_PRIORITY") != nullptr || is_priority_listed();

    if (one->row->role == IMAGE_STATE && has_priority)
        return "the live node with the highest priority holds the address";
    if (one->row->role == IMAGE_ADVERT && keepalived_notify_runs(all))
        return nullptr;
    if (image_is_idle(all, one))
        return IMAGE_PREFIX "CHECK_PORT is not set";
    return one->row->why;
}

/* Returns the variable that is used instead of this one, or nullptr. */
static const char *find_override(const struct image_variable *one)
{
    static const char *const names[IMAGE_ROLES] = {[IMAGE_PEERS] = "VIPGOSSIP_PEERS",
                                                   [IMAGE_ADDRESSES] = "VIPGOSSIP_VIRTUAL_IPS",
                                                   [IMAGE_PRIORITY] = "VIPGOSSIP_PRIORITY"};
    const char *name = names[one->row->role];

    if (getenv("VIPGOSSIP_CONFIG") != nullptr)
        return "VIPGOSSIP_CONFIG";
    return name != nullptr && getenv(name) != nullptr ? name : nullptr;
}

static void note_variable(const struct image_variable *all, const struct image_variable *one,
                          const struct notes *notes)
{
    if (one->row->name == nullptr)
        conf_note(notes,
                  "%s is ignored: vipgossip has no equivalent variable (see man vipgossip.conf)",
                  one->name);
    else if (one->row->replacement != nullptr)
        conf_note(notes, "%s is ignored: its equivalent is %s", one->name, one->row->replacement);
    else if (find_override(one) != nullptr)
        conf_note(notes, "%s is ignored: %s takes precedence%s", one->name, find_override(one),
                  conf_keepalived_is_set() && enables_the_others(one->row->role)
                      ? ". Keep it anyway, because it enables keepalived's other "
                        "variables and defaults"
                      : "");
    else if (!conf_keepalived_is_set())
        conf_note(
            notes,
            "%s is ignored: keepalived's variables apply only if one of them, such as " IMAGE_PREFIX
            "VIRTUAL_IPS, lists the VIPs or the peers",
            one->name);
    else if (why_not_needed(all, one) != nullptr)
        conf_note(notes, "%s is not needed: %s", one->name, why_not_needed(all, one));
}

static void note_router_id(const struct image_variable *all, const struct notes *notes)
{
    if (lists_peers(all))
        conf_note(notes,
                  "with a peer list, the router id does not select a port; give a second container "
                  "on this host its own VIPGOSSIP_PORT, the same on all its nodes");
    else if (router_port(all) != 0)
        conf_note(notes, "router id %u selects UDP port %u", image_router_id(all),
                  router_port(all));
}

static void note_file(const struct notes *notes)
{
    const char *file = conf_keepalived_file();
    if (file != nullptr)
        conf_note(notes,
                  "%s is ignored because the variables take precedence; to convert it, run "
                  "'vipgossip import %s'",
                  file, file);
}

static void note_effects(const struct image_variable *all, const struct notes *notes)
{
    keepalived_notify_notes(all, notes);
    keepalived_check_notes(all, notes);
    if (image_router_id(all) != 0 && getenv("VIPGOSSIP_PORT") == nullptr)
        note_router_id(all, notes);
    if (uses_password(all))
        conf_note(notes,
                  "the key is derived from the keepalived password, which keepalived sent in clear "
                  "text; for a secret key, run 'vipgossip keygen' once and set VIPGOSSIP_KEY to "
                  "its output on every node");
    note_file(notes);
}

void conf_keepalived_notes(const struct notes *notes)
{
    struct image_variable *all = read_variables();

    for (const struct image_variable *one = all; one != nullptr; one = one->next)
        note_variable(all, one, notes);
    if (conf_keepalived_is_set())
        note_effects(all, notes);
    free_variables(all);
}
