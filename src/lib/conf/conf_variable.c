// SPDX-License-Identifier: MIT
/* Values and lists in environment variables, and the checks that variables define. */
#include "conf_variable.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define SEPARATORS ", \t\r\n\"'[]" /* also quotes (docker --env-file) and JSON brackets */

#define TEXT_MAX (CONF_HOST_MAX + 16)

const char *conf_environment_selector(void)
{
    return getenv("VIPGOSSIP_CONFIG") != NULL ? "VIPGOSSIP_CONFIG" : "VIPGOSSIP_PEERS";
}

bool conf_environment_is_used(void)
{
    return getenv(conf_environment_selector()) != NULL;
}

char *conf_environment_value(const char *name)
{
    static const char blanks[] = " \t\r\n";
    const char *text = getenv(name);
    if (text == NULL)
        return NULL;
    text += strspn(text, blanks);
    size_t length = strlen(text);
    while (length > 0 && strchr(blanks, text[length - 1]) != NULL)
        length--;
    if (length >= 2 && (text[0] == '"' || text[0] == '\'') && text[length - 1] == text[0]) {
        text++;
        length -= 2;
    }
    return strndup(text, length);
}

int conf_variable_apply(const char *name, conf_setter *set_check_key, struct conf_target *target)
{
    const struct conf_place place = {NULL, 0, name, target->draft->error};
    char *text = conf_environment_value(name);
    if (text == NULL)
        return getenv(name) != NULL ? conf_fail(&place, "out of memory") : 0;
    const int result = set_check_key(target, &place, text);
    explicit_bzero(text, strlen(text)); /* may be a password */
    free(text);
    return result;
}

static int begin_check(const char *name, struct conf_target *target, const struct conf_place *place)
{
    return conf_section_begin(target, place, CONF_SECTION_CHECK, name);
}

size_t conf_list_next(const char **text, char ret[static CONF_ITEM_MAX + 1])
{
    const char *begin = *text + strspn(*text, SEPARATORS);
    const size_t length = strcspn(begin, SEPARATORS);
    const size_t copied = length < CONF_ITEM_MAX ? length : CONF_ITEM_MAX;
    memcpy(ret, begin, copied);
    ret[copied] = '\0';
    *text = begin + length;
    return length;
}

bool conf_keepalived_next(const char **text, char ret[static CONF_ITEM_MAX + 1])
{
    static const char mark[] = "2BASH:";
    const char *marked = **text == '#' ? strstr(*text, mark) : NULL;
    *text = marked != NULL ? marked + strlen(mark) : *text;
    while (conf_list_next(text, ret) > 0)
        if (strcmp(ret, "u") != 0 && strcmp(ret, "-") != 0)
            return true;
    return false;
}

int conf_set_all_vips(struct conf_target *target, const struct conf_place *place,
                      const struct conf_keyword *key, const char *text)
{
    for (target->vip = 0; target->vip < target->draft->conf.vip_count; target->vip++)
        if (conf_set(target, place, key, text) < 0)
            return -1;
    return 0;
}

int conf_peer_add(struct conf_target *target, const struct conf_place *place,
                  const struct conf_address *address)
{
    /* A node's keys are derived from its name, so all nodes must format the address identically. */
    char name[CONF_ADDRESS_TEXT];
    if (conf_section_begin(target, place, CONF_SECTION_NODE,
                           conf_address_text(address, false, name)) < 0)
        return -1;
    return conf_set(target, place, conf_keyword(CONF_SECTION_NODE, "address"), name);
}

/* Stores the priority. conf_set_self() applies it once the local node is identified. */
int conf_environment_priority(struct conf_target *target, const struct conf_place *place,
                              const char *text)
{
    uint64_t priority;
    if (conf_value_number(place, text, conf_keyword(CONF_SECTION_TOP, "priority")->range,
                          &priority) < 0)
        return -1;
    target->draft->conf.self_priority = (uint8_t)priority;
    return 0;
}

static int set_check_key(const char *key, struct conf_target *target,
                         const struct conf_place *place, const char *text)
{
    return conf_set(target, place, conf_keyword(CONF_SECTION_CHECK, key), text);
}

/* Adds a check that is named after its only key. */
static int add_check(const char *key, struct conf_target *target, const struct conf_place *place,
                     const char *text)
{
    if (begin_check(key, target, place) < 0 || set_check_key(key, target, place, text) < 0)
        return -1;
    return conf_section_end(target, place, CONF_SECTION_CHECK);
}

static bool is_set(const char *name)
{
    char *text = conf_environment_value(name);
    const bool ret = text != NULL && text[0] != '\0';
    free(text);
    return ret;
}

/* Like conf_variable_apply(), but skips an empty variable. */
static int apply_unless_empty(const char *name, conf_setter *setter, struct conf_target *target)
{
    return is_set(name) ? conf_variable_apply(name, setter, target) : 0;
}

/* Sets a key to the value of a variable, unless that is empty or not set. */
static int set_from(const char *name, enum conf_section section, const char *key,
                    struct conf_target *target)
{
    const struct conf_place place = {NULL, 0, name, target->draft->error};
    char *text = conf_environment_value(name);
    int result = 0;

    if (text != NULL && text[0] != '\0')
        result = conf_set(target, &place, conf_keyword(section, key), text);
    free(text);
    return result;
}

/* The variable also names the socket for a pool or a followed container, which need no swarm. */
int conf_environment_docker(struct conf_target *target, const struct conf_place *place,
                            const char *text)
{
    struct conf *conf = &target->draft->conf;

    if (add_check("docker", target, place, text) < 0)
        return -1;
    conf->checks[conf->check_count - 1].is_swarm_optional =
        is_set("VIPGOSSIP_POOL") || is_set("VIPGOSSIP_FOLLOW");
    return 0;
}

int conf_environment_follow(struct conf_target *target, const struct conf_place *place,
                            const char *text)
{
    if (begin_check("follow", target, place) < 0 ||
        set_check_key("container", target, place, text) < 0 ||
        set_check_key("role", target, place, "yes") < 0 ||
        set_from("VIPGOSSIP_DOCKER", CONF_SECTION_CHECK, "docker_socket", target) < 0)
        return -1;
    return conf_section_end(target, place, CONF_SECTION_CHECK);
}

int conf_environment_pool(struct conf_target *target, const struct conf_place *place,
                          const char *text)
{
    if (conf_section_begin(target, place, CONF_SECTION_POOL, "pool") < 0 ||
        conf_set(target, place, conf_keyword(CONF_SECTION_POOL, "address"), text) < 0 ||
        set_from("VIPGOSSIP_DOCKER", CONF_SECTION_POOL, "docker_socket", target) < 0)
        return -1;
    return conf_section_end(target, place, CONF_SECTION_POOL);
}

/* Accepts HOST:PORT, or a port on this host. */
int conf_environment_tcp(struct conf_target *target, const struct conf_place *place,
                         const char *text)
{
    char local[TEXT_MAX];
    (void)snprintf(local, sizeof(local), "127.0.0.1:%s", text);
    return add_check("tcp", target, place, text[strspn(text, "0123456789")] == '\0' ? local : text);
}

int conf_environment_http(struct conf_target *target, const struct conf_place *place,
                          const char *text)
{
    return add_check("http", target, place, text);
}

/* Accepts NAME or NAME@SERVER. */
int conf_environment_dns(struct conf_target *target, const struct conf_place *place,
                         const char *text)
{
    char name[TEXT_MAX];
    const char *at = strchr(text, '@');
    (void)snprintf(name, sizeof(name), "%s", text);
    name[strcspn(name, "@")] = '\0';
    if (begin_check("dns", target, place) < 0 || set_check_key("dns", target, place, name) < 0 ||
        (at != NULL && set_check_key("server", target, place, at + 1) < 0))
        return -1;
    return conf_section_end(target, place, CONF_SECTION_CHECK);
}

/* keepalived's timeout is in seconds. */
static int set_timeout(struct conf_target *target, const struct conf_place *place, const char *text)
{
    char duration[TEXT_MAX];
    (void)snprintf(duration, sizeof(duration), "%ss", text);
    return set_check_key("timeout", target, place, duration);
}

static int set_interval(struct conf_target *target, const struct conf_place *place,
                        const char *text)
{
    struct conf_check *check = &target->draft->conf.checks[target->check];
    char duration[TEXT_MAX];
    (void)snprintf(duration, sizeof(duration), "%ss", text);
    if (set_check_key("interval", target, place, duration) < 0)
        return -1;
    check->timeout_ns = check->interval_ns < NS_PER_M ? check->interval_ns : NS_PER_M;
    return 0;
}

/* keepalived adds a weight while a check passes. Subtracting it while the check fails ranks the
 * nodes the same way. */
static int set_weight(struct conf_target *target, const struct conf_place *place, const char *text)
{
    char penalty[TEXT_MAX];
    (void)snprintf(penalty, sizeof(penalty), "%s%s", text[0] == '-' ? "" : "-", text);
    return strcmp(text, "0") == 0 ? 0 : set_check_key("weight", target, place, penalty);
}

static int end_keepalived_check(struct conf_target *target, const struct conf_place *place)
{
    if (set_interval(target, place, "1") < 0 ||
        apply_unless_empty("KEEPALIVED_CHECK_INTERVAL", set_interval, target) < 0 ||
        apply_unless_empty("KEEPALIVED_CHECK_TIMEOUT", set_timeout, target) < 0 ||
        set_from("KEEPALIVED_CHECK_RISE", CONF_SECTION_CHECK, "rise", target) < 0 ||
        set_from("KEEPALIVED_CHECK_FALL", CONF_SECTION_CHECK, "fall", target) < 0 ||
        apply_unless_empty("KEEPALIVED_CHECK_WEIGHT", set_weight, target) < 0)
        return -1;
    return conf_section_end(target, place, CONF_SECTION_CHECK);
}

static int set_script(struct conf_target *target, const struct conf_place *place, const char *text)
{
    if (begin_check("script", target, place) < 0 ||
        set_check_key("exec", target, place, "/bin/sh") < 0 ||
        set_check_key("exec", target, place, "-c") < 0 ||
        set_check_key("exec", target, place, text) < 0)
        return -1;
    return end_keepalived_check(target, place);
}

static int set_port(struct conf_target *target, const struct conf_place *place, const char *text)
{
    char *given = conf_environment_value("KEEPALIVED_CHECK_IP");
    const bool is_any = given == NULL || given[0] == '\0' || strcasecmp(given, "any") == 0;
    const bool is_v6 = !is_any && strchr(given, ':') != NULL;
    char address[TEXT_MAX];
    (void)snprintf(address, sizeof(address), "%s%s%s:%s", is_v6 ? "[" : "",
                   is_any ? "127.0.0.1" : given, is_v6 ? "]" : "", text);
    free(given);
    if (begin_check("port", target, place) < 0 || set_check_key("tcp", target, place, address) < 0)
        return -1;
    return end_keepalived_check(target, place);
}

int conf_keepalived_checks(struct conf_target *target)
{
    if (apply_unless_empty("KEEPALIVED_CHECK_SCRIPT", set_script, target) < 0)
        return -1;
    return apply_unless_empty("KEEPALIVED_CHECK_PORT", set_port, target);
}
