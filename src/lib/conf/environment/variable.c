// SPDX-License-Identifier: MIT
#include "environment/variable.h"

#include "model/fail.h"
#include "model/typo.h"
#include "parse/section.h"
#include "parse/setting.h"
#include "parse/value.h"

#include "conf/image.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define TEXT_MAX (CONF_HOST_MAX + 16)

char *conf_environment_value(const char *name)
{
    const char *text = getenv(name);
    if (text == nullptr)
        return nullptr;
    const size_t length = image_trim(&text);
    return strndup(text, length);
}

int conf_variable_apply(const char *name, conf_setter *set, struct conf_target *target)
{
    const struct conf_place place = {nullptr, 0, name, target->draft->error};
    char *text = conf_environment_value(name);
    if (text == nullptr)
        return getenv(name) != nullptr ? conf_fail(&place, "out of memory") : 0;
    const int result = set(target, &place, text);
    explicit_bzero(text, strlen(text)); /* may be a password */
    free(text);
    return result;
}

void conf_variable_wipe(const char *name)
{
    char *value = getenv(name);
    if (value != nullptr)
        explicit_bzero(value, strlen(value));
    (void)unsetenv(name);
}

void conf_variable_cut_name(char *name)
{
    char *separator = strpbrk(name, " \t:");
    if (separator != nullptr)
        separator[1] = '\0';
}

/* Returns the length of the name if `text` begins with an assignment to one of our variables. */
static size_t assigned_name_length(const char *text)
{
    if (strncmp(text, "VIPGOSSIP_", strlen("VIPGOSSIP_")) != 0 &&
        strncmp(text, IMAGE_PREFIX, strlen(IMAGE_PREFIX)) != 0)
        return 0;
    const size_t length = strspn(text, CONF_ALPHANUMERIC "_");
    return length <= CONF_VARIABLE_MAX && (text[length] == '=' || text[length] == ':') ? length : 0;
}

void conf_variable_blame_joined(struct conf_error *error)
{
    for (char *const *entry = environ; entry != nullptr && *entry != nullptr; entry++) {
        const size_t length = assigned_name_length(*entry);
        char name[CONF_VARIABLE_MAX + 1];
        char opening[sizeof("environment: : ") + CONF_VARIABLE_MAX];

        (void)snprintf(name, sizeof(name), "%.*s", (int)length, *entry);
        (void)snprintf(opening, sizeof(opening), "environment: %s: ", name);
        if (length == 0 || strncmp(error->text, opening, strlen(opening)) != 0)
            continue;
        for (const char *at = *entry + length; *at != '\0'; at++) {
            if (assigned_name_length(at) == 0)
                continue;
            (void)conf_fail(&(struct conf_place){nullptr, 0, name, error},
                            "the value contains %.*s; set each variable separately",
                            (int)assigned_name_length(at), at);
            return;
        }
    }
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

int conf_check_set(const char *key, struct conf_target *target, const struct conf_place *place,
                   const char *text)
{
    return conf_set(target, place, conf_keyword(CONF_SECTION_CHECK, key), text);
}

/* Adds a check that is named after its only key. */
static int add_check(const char *key, struct conf_target *target, const struct conf_place *place,
                     const char *text)
{
    if (conf_section_begin(target, place, CONF_SECTION_CHECK, key) < 0 ||
        conf_check_set(key, target, place, text) < 0)
        return -1;
    return conf_section_end(target, place, CONF_SECTION_CHECK);
}

/* Sets a key to the value of a variable, unless that is empty or not set. */
static int set_from(const char *name, enum conf_section section, const char *key,
                    struct conf_target *target)
{
    const struct conf_place place = {nullptr, 0, name, target->draft->error};
    char *text = conf_environment_value(name);
    int result = 0;

    if (text != nullptr && text[0] != '\0')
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
    struct conf_check *check = &conf->checks[conf->check_count - 1];
    check->is_swarm_optional =
        getenv("VIPGOSSIP_POOL") != nullptr || getenv("VIPGOSSIP_FOLLOW") != nullptr;
    /* A second reply from Docker proves nothing new, and clients without a standby wait for it. */
    check->rise_at_start = false;
    return 0;
}

int conf_environment_follow(struct conf_target *target, const struct conf_place *place,
                            const char *text)
{
    if (conf_section_begin(target, place, CONF_SECTION_CHECK, "follow") < 0 ||
        conf_check_set("container", target, place, text) < 0 ||
        conf_check_set("role", target, place, "yes") < 0 ||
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
    if (conf_section_begin(target, place, CONF_SECTION_CHECK, "dns") < 0 ||
        conf_check_set("dns", target, place, name) < 0 ||
        (at != nullptr && conf_check_set("server", target, place, at + 1) < 0))
        return -1;
    return conf_section_end(target, place, CONF_SECTION_CHECK);
}
