// SPDX-License-Identifier: MIT
#include "environment/keepalived_check.h"

#include "environment/variable.h"
#include "model/fail.h"
#include "parse/section.h"
#include "parse/value.h"

#include "common/array.h"
#include "common/name.h"
#include "conf/image_port.h"
#include "log/log.h"

#include <net/if.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define NOTE_BYTES (IMAGE_PORT_TEXT + IMAGE_ENDPOINT_TEXT + 128)

/* --- the script, the command and the port --- */

/* keepalived's times are in seconds, and its timeout defaults to the interval. */
static int set_seconds(const char *key, struct conf_target *target, const struct conf_place *place,
                       const char *text)
{
    struct conf_check *check = &target->draft->conf.checks[target->check];
    char duration[IMAGE_ITEM_MAX + 1];

    (void)snprintf(duration, sizeof(duration), "%.64ss", text);
    if (conf_check_set(key, target, place, duration) < 0)
        return -1;
    if (strcmp(key, "interval") == 0)
        check->timeout_ns = span_min(check->interval_ns, NS_PER_M);
    return 0;
}

static int set_weight(const char *key, struct conf_target *target, const struct conf_place *place,
                      const char *text)
{
    char weight[IMAGE_ITEM_MAX + 1];

    image_weight(text, weight);
    return strcmp(weight, "0") == 0 ? 0 : conf_check_set(key, target, place, weight);
}

static const struct {
    enum image_role role;
    const char *key;
    int (*set)(const char *key, struct conf_target *target, const struct conf_place *place,
               const char *text);
} settings[] = {
    {.role = IMAGE_CHECK_INTERVAL, .key = "interval", .set = set_seconds},
    {.role = IMAGE_CHECK_TIMEOUT, .key = "timeout", .set = set_seconds},
    {.role = IMAGE_CHECK_RISE, .key = "rise", .set = conf_check_set},
    {.role = IMAGE_CHECK_FALL, .key = "fall", .set = conf_check_set},
    {.role = IMAGE_CHECK_WEIGHT, .key = "weight", .set = set_weight},
};

static int end_service_check(const struct image_variable *all, const struct image_check *check,
                             struct conf_target *target, const struct conf_place *place)
{
    if (set_seconds("interval", target, place, check->interval) < 0 ||
        conf_check_set("fall", target, place, check->fall) < 0)
        return -1;
    for (size_t i = 0; i < ARRAY_SIZE(settings); i++) {
        const struct image_variable *one = image_get(all, settings[i].role);

        if (one != nullptr &&
            settings[i].set(settings[i].key, target,
                            &(struct conf_place){nullptr, 0, one->name, place->error},
                            one->text) < 0)
            return -1;
    }
    if (check->timeout != nullptr && image_get(all, IMAGE_CHECK_TIMEOUT) == nullptr &&
        set_seconds("timeout", target, place, check->timeout) < 0)
        return -1;
    return conf_section_end(target, place, CONF_SECTION_CHECK);
}

static int add_script(const struct image_variable *all, const struct image_check *check,
                      struct conf_target *target)
{
    const struct image_variable *script = image_get(all, check->role);

    if (script == nullptr)
        return 0;
    const struct conf_place place = {nullptr, 0, script->name, target->draft->error};
    if (conf_section_begin(target, &place, CONF_SECTION_CHECK, check->name) < 0 ||
        conf_check_set("exec", target, &place, "/bin/sh") < 0 ||
        conf_check_set("exec", target, &place, "-c") < 0 ||
        conf_check_set("exec", target, &place, script->text) < 0)
        return -1;
    return end_service_check(all, check, target, &place);
}

static int add_port(const struct image_variable *all, struct conf_target *target)
{
    const struct conf_place place = {nullptr, 0, IMAGE_PREFIX "CHECK_PORT", target->draft->error};
    struct image_port port;

    if (!image_port_find(all, true, &port))
        return 0;
    if (conf_section_begin(target, &place, CONF_SECTION_CHECK, image_port_check.name) < 0 ||
        conf_check_set("tcp", target, &place, port.target) < 0)
        return -1;
    return end_service_check(all, &image_port_check, target, &place);
}

static void describe_port(const struct image_port *port, char ret[static NOTE_BYTES])
{
    const bool is_other = port->kind == IMAGE_HOST_OTHER;

    (void)snprintf(ret, NOTE_BYTES, IMAGE_PREFIX "CHECK_IP: %s%s%s", port->note,
                   is_other ? "; to check another host on purpose, replace " IMAGE_PREFIX
                              "CHECK_PORT with VIPGOSSIP_CHECK_TCP="
                            : "",
                   is_other ? port->given : "");
}

void keepalived_check_adapt(const struct image_variable *all, struct conf *conf)
{
    const int index = conf_check_index(conf, image_port_check.name);
    struct image_port port;
    char text[NOTE_BYTES];

    if (index < 0 || !image_port_find(all, true, &port))
        return;
    struct conf_words *target = &conf->checks[index].target;
    const size_t size = strlen(port.target) + 1;
    if (strcmp(conf_word(conf, target, 0), port.target) == 0 ||
        size > (size_t)(CONF_WORDS_BYTES - conf->words_length))
        return;
    target->first = conf->words_length;
    memcpy(conf->words + conf->words_length, port.target, size);
    conf->words_length = (uint16_t)(conf->words_length + size);
    describe_port(&port, text);
    log_warning("%s", text);
}

/* --- interfaces --- */

/* Converts the entry's weight. `reverse` turns keepalived's penalty into a bonus. */
static const char *weight_of(const struct image_tracked *tracked)
{
    return tracked->is_reverse && tracked->weight[0] == '-' ? tracked->weight + 1 : tracked->weight;
}

/* Returns false for an entry that no check can express. It is skipped with a note, because the
 * images start with any value. */
static bool is_supported(const struct image_tracked *tracked)
{
    const struct conf_range range = conf_keyword(CONF_SECTION_CHECK, "weight")->range;
    char interface[16];
    uint64_t weight;

    if (conf_value_interface(nullptr, tracked->interface, interface) < 0)
        return false;
    if (strcmp(tracked->weight, "0") == 0)
        return !tracked->is_reverse;
    return conf_value_number(nullptr, tracked->weight + 1, range, &weight) == 0;
}

/* Returns true for the interface of a VIP, which the keeper watches. That includes the name in
 * KEEPALIVED_INTERFACE if VIPGOSSIP_INTERFACE has replaced it. */
static bool is_watched(const struct image_variable *all, const struct conf *conf, const char *name)
{
    for (unsigned i = 0; i < conf->vip_count; i++)
        if (strcmp(conf->vips[i].interface, name) == 0)
            return true;
    return getenv("VIPGOSSIP_INTERFACE") != nullptr &&
           strcmp(image_text(all, IMAGE_INTERFACE, ""), name) == 0;
}

/* Adds a check that reacts to the first change of the link, as keepalived does. */
static int add_link(struct conf_target *target, const struct conf_place *place,
                    const struct image_tracked *tracked)
{
    char name[CONF_NAME_MAX + 1];

    (void)snprintf(name, sizeof(name), "link-%.15s", tracked->interface);
    for (char *at = name; *at != '\0'; at++)
        if (strchr(NAME_CHARACTERS, *at) == nullptr)
            *at = '-';
    if (conf_check_index(&target->draft->conf, name) >= 0)
        return 0;
    if (conf_section_begin(target, place, CONF_SECTION_CHECK, name) < 0 ||
        conf_check_set("interface", target, place, tracked->interface) < 0 ||
        conf_check_set("rise", target, place, "1") < 0 ||
        conf_check_set("fall", target, place, "1") < 0 ||
        (strcmp(tracked->weight, "0") != 0 &&
         conf_check_set("weight", target, place, weight_of(tracked)) < 0))
        return -1;
    return conf_section_end(target, place, CONF_SECTION_CHECK);
}

static int add_links(const struct image_variable *all, struct conf_target *target)
{
    struct image_tracked tracked;

    EACH_VARIABLE (one, all, IMAGE_TRACK) {
        const struct conf_place place = {nullptr, 0, one->name, target->draft->error};

        for (const char *text = one->text; image_next_tracked(&text, &tracked);)
            if (is_supported(&tracked) &&
                !is_watched(all, &target->draft->conf, tracked.interface) &&
                add_link(target, &place, &tracked) < 0)
                return -1;
    }
    return 0;
}

int keepalived_check_add(const struct image_variable *all, struct conf_target *target)
{
    if (add_script(all, &image_script_check, target) < 0 ||
        add_script(all, &image_command_check, target) < 0 || add_port(all, target) < 0)
        return -1;
    return add_links(all, target);
}

/* Returns what is wrong with an entry, or nullptr. A missing interface keeps its check, because it
 * may be a tunnel that starts later. KEEPALIVED_INTERFACE has a warning of its own. */
static const char *find_fault(const struct image_variable *all, const struct image_tracked *tracked)
{
    if (!is_supported(tracked))
        return "is not monitored; expected an interface, which may be followed by a weight such as "
               "'weight -20'";
    if (if_nametoindex(tracked->interface) == 0 &&
        strcmp(tracked->interface, image_text(all, IMAGE_INTERFACE, "")) != 0)
        return "is not an interface of this host, so its check fails until it appears; correct or "
               "remove the variable if the name is outdated";
    return nullptr;
}

void keepalived_check_notes(const struct image_variable *all, const struct notes *notes)
{
    struct image_tracked tracked;
    struct image_port port;
    char text[NOTE_BYTES];

    if (image_port_find(all, true, &port) && port.kind != IMAGE_HOST_ANY &&
        port.kind != IMAGE_HOST_OWN) {
        describe_port(&port, text);
        conf_note(notes, "%s", text);
    }
    EACH_VARIABLE (one, all, IMAGE_TRACK) {
        for (const char *rest = one->text; image_next_tracked(&rest, &tracked);) {
            const char *fault = find_fault(all, &tracked);

            if (fault != nullptr)
                conf_note(notes, "%s: \"%.64s\" %s", one->name, tracked.interface, fault);
        }
    }
}
