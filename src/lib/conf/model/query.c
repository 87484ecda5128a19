// SPDX-License-Identifier: MIT
/* Lookups in a parsed configuration, values derived from it, and its integrity check. */
#include "conf/query.h"

#include "common/bits.h"
#include "common/number.h"
#include "common/span.h"
#include "conf/keywords.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>

/* Linux removes an expired address on time, but no sooner than a second after the last address
 * change on the host (ADDRCONF_TIMER_FUZZ_MAX). */
#define EXPIRY_DELAY_NS NS_PER_S

/* A lease below CONF_LEASE_SAFE_NS is too short to allow for EXPIRY_DELAY_NS: 89% of the lease must
 * cover an address lifetime of 1 s and a round trip. The margin then covers only the kernel's timer
 * rounding (ADDRCONF_TIMER_FUZZ), which suffices while no other address changes. */
#define EXPIRY_DELAY_MIN_NS (250 * NS_PER_MS)

static bool is_terminated(const char *text, size_t size)
{
    return memchr(text, '\0', size) != nullptr;
}

#define IS_TERMINATED(field) is_terminated(field, sizeof(field))

uint64_t conf_nodes(const struct conf *conf)
{
    uint64_t nodes = 0;

    for (unsigned i = 0; i < conf->node_count; i++)
        nodes |= (uint64_t)(conf->nodes[i].name[0] != '\0') << i;
    return nodes;
}

uint32_t conf_vips(const struct conf *conf)
{
    uint32_t vips = 0;

    for (unsigned i = 0; i < conf->vip_count; i++)
        vips |= (uint32_t)(conf->vips[i].name[0] != '\0') << i;
    return vips;
}

uint32_t conf_checks(const struct conf *conf)
{
    uint32_t checks = 0;

    for (unsigned i = 0; i < conf->check_count; i++)
        checks |= (uint32_t)(conf->checks[i].name[0] != '\0') << i;
    return checks;
}

static bool is_next_address(struct conf_address address, const struct conf_address *next)
{
    conf_address_increment(&address);
    return conf_address_equal(&address, next);
}

bool conf_pool_is_lone_prefix(const struct conf *conf, unsigned vip)
{
    const struct conf_address *address = &conf->addresses[conf->vips[vip].address_first];

    for (unsigned i = 0; i < conf->address_count; i++)
        if (is_next_address(*address, &conf->addresses[i]) ||
            is_next_address(conf->addresses[i], address))
            return false;
    return conf->vips[vip].pool != 0 && address->prefix != conf_address_bits(address);
}

uint32_t conf_pool_vips(const struct conf *conf)
{
    uint32_t vips = 0;

    for (unsigned i = 0; i < conf->vip_count; i++)
        vips |= (uint32_t)(conf->vips[i].pool != 0) << i;
    return vips;
}

unsigned conf_vip_among(const struct conf *conf, uint32_t vips, const struct conf_address *address)
{
    EACH_BIT (vip, vips)
        if (conf_address_equal(conf_first_address(conf, vip), address))
            return vip;
    return VIPS_MAX;
}

const struct conf_pool *conf_vip_pool(const struct conf *conf, const struct conf_vip *vip)
{
    return vip->pool != 0 ? &conf->pools[vip->pool - 1] : nullptr;
}

const char *conf_vip_section_name(const struct conf *conf, const struct conf_vip *vip)
{
    return vip->pool != 0 ? conf_vip_pool(conf, vip)->name : vip->name;
}

bool conf_vip_repeats_pool(const struct conf *conf, int vip)
{
    for (int i = 0; i < vip; i++)
        if (conf->vips[i].pool != 0 && conf->vips[i].pool == conf->vips[vip].pool)
            return true;
    return false;
}

int conf_node_index(const struct conf *conf, const char *name)
{
    for (int i = 0; i < conf->node_count; i++)
        if (strcmp(conf->nodes[i].name, name) == 0)
            return i;
    return -1;
}

int conf_vip_index(const struct conf *conf, const char *name)
{
    for (int i = 0; i < conf->vip_count; i++)
        if (strcmp(conf->vips[i].name, name) == 0)
            return i;
    struct conf_address address;
    const struct conf_vip *vip =
        conf_address_parse(name, &address) ? conf_find_vip(conf, &address, "") : nullptr;
    return vip != nullptr && vip->pool != 0 ? (int)(vip - conf->vips) : -1;
}

uint32_t conf_vip_group(const struct conf *conf, unsigned vip)
{
    const char *group = conf->vips[vip].group;
    uint32_t ret = UINT32_C(1) << vip;

    for (unsigned i = 0; i < conf->vip_count && group[0] != '\0'; i++)
        ret |= (uint32_t)(strcmp(conf->vips[i].group, group) == 0) << i;
    return ret;
}

const struct conf_vip *conf_find_vip_without_fail_open(const struct conf *conf,
                                                       const struct conf_check *check)
{
    EACH_BIT (checked, conf_check_vips(conf, check))
        EACH_BIT (vip, conf_vip_group(conf, checked))
            if (!conf->vips[vip].fail_open)
                return &conf->vips[vip];
    return nullptr;
}

const struct conf_vip *conf_find_quorum_vip(const struct conf *conf)
{
    for (unsigned i = 0; i < conf->vip_count; i++)
        if (conf->vips[i].mode == CONF_QUORUM)
            return &conf->vips[i];
    return nullptr;
}

int conf_check_index(const struct conf *conf, const char *name)
{
    for (int i = 0; i < conf->check_count; i++)
        if (strcmp(conf->checks[i].name, name) == 0)
            return i;
    return -1;
}

const char *conf_word(const struct conf *conf, const struct conf_words *words, unsigned index)
{
    unsigned at = words->first;
    if (index >= words->count)
        return "";
    for (; index > 0; index--)
        at += (unsigned)strnlen(conf->words + at, CONF_WORDS_BYTES - at) + 1;
    return conf->words + at;
}

unsigned conf_arguments(const struct conf *conf, const struct conf_words *words, const char **ret)
{
    unsigned count = 0;

    for (; count < words->count && count < CONF_ARGUMENTS_MAX; count++)
        ret[count] = conf_word(conf, words, count);
    return count;
}

/* Parses a port from 1 to 65535 without leading zeros. Returns 0 if it is invalid. */
static uint16_t port_of(const char *text)
{
    uint64_t port;
    return text[0] != '0' && number_parse(text, UINT16_MAX, &port) ? (uint16_t)port : 0;
}

bool conf_split_host_port(const char *text, char ret_host[static CONF_HOST_MAX + 1],
                          uint16_t *ret_port)
{
    bool bracketed = text[0] == '[';
    const char *host = bracketed ? text + 1 : text;
    size_t length = strcspn(host, bracketed ? "]" : ":");
    const char *rest = host + length;
    if (length == 0 || length > CONF_HOST_MAX || (bracketed && *rest++ != ']') || *rest != ':')
        return false;
    if (strcspn(host, " /@\t\n") < length || port_of(rest + 1) == 0)
        return false;
    memcpy(ret_host, host, length);
    ret_host[length] = '\0';
    *ret_port = port_of(rest + 1);
    return true;
}

static const struct conf_words *find_socket(const struct conf *conf, unsigned client)
{
    if (client >= conf->check_count)
        return &conf->pools[client - conf->check_count].socket;
    const struct conf_check *check = &conf->checks[client];
    return check->kind == CONF_CHECK_DOCKER ? &check->target : &check->socket;
}

unsigned conf_client_count(const struct conf *conf)
{
    return (unsigned)conf->check_count + conf->pool_count;
}

const char *conf_client_socket(const struct conf *conf, unsigned client)
{
    const char *text = conf_word(conf, find_socket(conf, client), 0);

    return strncmp(text, CONF_DOCKER_TCP, strlen(CONF_DOCKER_TCP)) == 0 ? "" : text;
}

const char *conf_client_text(const struct conf *conf, unsigned client,
                             char text[static CONF_CLIENT_TEXT])
{
    if (client < conf->check_count)
        (void)snprintf(text, CONF_CLIENT_TEXT, "check %s", conf->checks[client].name);
    else
        (void)snprintf(text, CONF_CLIENT_TEXT, "pool %s",
                       conf->pools[client - conf->check_count].name);
    return text;
}

bool conf_check_gateway(const struct conf *conf, unsigned check, struct conf_address *ret)
{
    const char *text = conf_word(conf, &conf->checks[check].target, 0);

    *ret = (struct conf_address){.family = strchr(text, ':') != nullptr ? AF_INET6 : AF_INET};
    return conf->checks[check].kind == CONF_CHECK_GATEWAY &&
           inet_pton(ret->family, text, ret->bytes) == 1;
}

const char *conf_check_kind_name(enum conf_check_kind kind)
{
    for (const struct conf_keyword *key = conf_keywords; key->name != nullptr; key++)
        if (key->kind == kind && (key->flags & CONF_SELECTS_KIND) != 0)
            return key->name;
    return "none";
}

const char *conf_notify_state_name(enum conf_notify_when state)
{
    static const char *const names[] = {"", "MASTER", "BACKUP", "FAULT", "STOP"};

    return names[state];
}

bool conf_notify_is_for(const struct conf_notify *notify, enum conf_notify_when state)
{
    return notify->when == state || notify->when > CONF_NOTIFY_STOP;
}

bool conf_needs_checker(const struct conf *conf)
{
    return conf_client_count(conf) > 0 || conf->notify_count > 0 || conf->hook.count > 0 ||
           conf_followed_vips(conf) != 0;
}

uint32_t conf_check_vips(const struct conf *conf, const struct conf_check *check)
{
    return check->vips != 0 ? check->vips : conf_vips(conf);
}

bool conf_check_tests_host(const struct conf_check *check)
{
    return check->kind == CONF_CHECK_DOCKER || check->kind == CONF_CHECK_INTERFACE ||
           check->kind == CONF_CHECK_GATEWAY;
}

bool conf_vip_needs_boot_delay(const struct conf *conf, unsigned vip)
{
    EACH_BIT (index, conf_checks(conf)) {
        const struct conf_check *check = &conf->checks[index];

        if (!conf_check_tests_host(check) &&
            (conf_check_vips(conf, check) & conf_vip_group(conf, vip)) != 0)
            return false;
    }
    return conf->vips[vip].pool == 0 && !conf->vips[vip].has_preempt_delay;
}

uint32_t conf_followed_vips(const struct conf *conf)
{
    uint32_t ret = 0;

    for (unsigned i = 0; i < conf->vip_count; i++)
        ret |= conf->vips[i].services.count > 0 ? UINT32_C(1) << i : 0;
    for (unsigned i = 0; i < conf->check_count; i++)
        ret |= conf->checks[i].holder_only ? conf_check_vips(conf, &conf->checks[i]) : 0;
    return ret;
}

bool conf_is_in_cloud(const struct conf *conf, const struct conf_vip *vip)
{
    bool names_vips = false;

    for (unsigned i = 1; conf->hook_is_cloud && i < conf->hook.count; i++) {
        const char *word = conf_word(conf, &conf->hook, i);
        const char *equals = strchr(word, '=');
        const char *next = i + 1 < conf->hook.count ? conf_word(conf, &conf->hook, i + 1) : "";

        if (strncmp(word, "--v", 3) != 0) /* getopt_long() accepts abbreviations */
            continue;
        if (strcmp(equals != nullptr ? equals + 1 : next, vip->name) == 0)
            return true;
        names_vips = true;
    }
    return conf->hook_is_cloud && !names_vips;
}

uint64_t conf_vip_lateness_ns(const struct conf_vip *vip)
{
    uint64_t least_ns = (vip->kernel_lease_s + UINT64_C(1)) * NS_PER_S;
    if (vip->mode != CONF_QUORUM || vip->kernel_lease_s == 0 || vip->lease_ns < least_ns)
        return 0;
    return vip->lease_ns < CONF_LEASE_SAFE_NS ? EXPIRY_DELAY_MIN_NS : EXPIRY_DELAY_NS;
}

uint64_t conf_vip_stop_wait_ns(const struct conf_vip *vip)
{
    return vip->mode == CONF_QUORUM && vip->services.count > 0 ? vip->service_stop_timeout_ns : 0;
}

/* Returns true if all strings of `words` lie within the used part of conf->words. */
static bool words_are_valid(const struct conf *conf, const struct conf_words *words)
{
    unsigned ends = 0;

    if (words->first > conf->words_length)
        return false;
    for (unsigned i = words->first; i < conf->words_length && ends < words->count; i++)
        ends += conf->words[i] == '\0' ? 1 : 0;
    return ends == words->count;
}

static bool counts_are_valid(const struct conf *conf)
{
    return conf->node_count > 0 && conf->node_count <= NODES_MAX && conf->vip_count <= VIPS_MAX &&
           conf->address_count <= CONF_ADDRESSES_MAX && conf->route_count <= CONF_ROUTES_MAX &&
           conf->check_count <= CHECKS_MAX && conf->notify_count <= CONF_NOTIFIES_MAX &&
           conf->words_length <= CONF_WORDS_BYTES && conf->settings_count <= NODES_MAX &&
           conf->pool_count <= CONF_POOLS_MAX;
}

/* Verifies that all strings in one section's struct are terminated and within bounds. */
static bool keys_are_valid(const struct conf *conf, enum conf_section section, const void *record)
{
    for (const struct conf_keyword *key = conf_keywords; key->name != nullptr; key++) {
        if (key->section != section)
            continue;
        const void *field = conf_field(key, record);
        if ((key->storage == CONF_STORED_STRING && !is_terminated(field, key->size)) ||
            (key->storage == CONF_STORED_WORDS && !words_are_valid(conf, field)))
            return false;
    }
    return true;
}

static bool vip_is_valid(const struct conf *conf, const struct conf_vip *vip)
{
    return IS_TERMINATED(vip->name) && keys_are_valid(conf, CONF_SECTION_VIP, vip) &&
           (vip->address_count > 0 || vip->name[0] == '\0') && vip->pool <= conf->pool_count &&
           (unsigned)vip->address_first + vip->address_count <= conf->address_count &&
           vip->route_first + vip->route_count <= conf->route_count &&
           vip->notify_first + vip->notify_count <= conf->notify_count;
}

bool conf_is_consistent(const struct conf *conf)
{
    bool is_sound = counts_are_valid(conf) && keys_are_valid(conf, CONF_SECTION_TOP, conf) &&
                    IS_TERMINATED(conf->file) && IS_TERMINATED(conf->self_name) &&
                    IS_TERMINATED(conf->identity.name);

    for (unsigned i = 0; is_sound && i < conf->settings_count; i++)
        is_sound = IS_TERMINATED(conf->settings[i].name);
    for (unsigned i = 0; is_sound && i < conf->node_count; i++)
        is_sound = IS_TERMINATED(conf->nodes[i].name) &&
                   conf->nodes[i].address_count <= CONF_PATHS_MAX &&
                   keys_are_valid(conf, CONF_SECTION_NODE, &conf->nodes[i]);
    for (unsigned i = 0; is_sound && i < conf->vip_count; i++)
        is_sound = vip_is_valid(conf, &conf->vips[i]);
    for (unsigned i = 0; is_sound && i < conf->notify_count; i++)
        is_sound = keys_are_valid(conf, CONF_SECTION_NOTIFY, &conf->notifies[i]);
    for (unsigned i = 0; is_sound && i < conf->pool_count; i++)
        is_sound = IS_TERMINATED(conf->pools[i].name) &&
                   keys_are_valid(conf, CONF_SECTION_POOL, &conf->pools[i]);
    for (unsigned i = 0; is_sound && i < conf->route_count; i++)
        is_sound = IS_TERMINATED(conf->routes[i].interface);
    for (unsigned i = 0; is_sound && i < conf->check_count; i++)
        is_sound = IS_TERMINATED(conf->checks[i].name) &&
                   conf->checks[i].kind < CONF_CHECK_KIND_COUNT &&
                   keys_are_valid(conf, CONF_SECTION_CHECK, &conf->checks[i]);
    return is_sound;
}
