// SPDX-License-Identifier: MIT
#include "container/container_conf.h"

#include "conf/image_port.h"
#include "conf/keywords.h"

#include <stdio.h>
#include <string.h>

/* The characters that keepalived.conf would interpret between double quotes. */
#define SPECIAL "\"\\$#!{}"

struct writer {
    struct containers *all;
    struct arena *arena;
    const struct image_variable *variables;
    const char *suffix;
    const char *scripts;  /* the vrrp_script sections */
    const char *instance; /* the lines of the vrrp_instance */
};

/* Adds "KEYWORD VALUE" to the instance, unless `value` is nullptr. */
static void add_line(struct writer *writer, const char *keyword, const char *value)
{
    if (value != nullptr)
        writer->instance =
            arena_format(writer->arena, "%s%s %s\n", writer->instance, keyword, value);
}

static void add_block(struct writer *writer, const char *keyword, const char *entries)
{
    add_line(writer, keyword, arena_format(writer->arena, "{ %s }", entries));
}

/* Returns the text with an octal escape for each of the `special` characters. */
static const char *escape(struct arena *arena, const char *text, const char *special)
{
    static const size_t width = sizeof("\\000") - 1;
    char *ret = arena_alloc(arena, width * strlen(text) + 1);
    char *end = ret;

    for (; ret != nullptr && *text != '\0'; text++)
        if (strchr(special, *text) != nullptr)
            end += snprintf(end, width + 1, "\\%03o", (unsigned char)*text);
        else
            *end++ = *text;
    return ret != nullptr ? ret : "";
}

/* Import cannot see the container's files, so it trusts any path but that of the images' own
 * script, which the vipgossip image lacks. */
static bool has_own_script(const struct image_variable *all)
{
    EACH_VARIABLE (one, all, IMAGE_NOTIFY)
        if (strchr(one->text, '/') != nullptr && strstr(one->text, IMAGE_OWN_FILES) == nullptr)
            return true;
    return false;
}

/* The priority stands for the state. With "state MASTER", keepalived would ignore the delay. */
static void add_election(struct writer *writer)
{
    const struct image_variable *all = writer->variables;
    const char *priority = arena_format(writer->arena, "%u", image_default_priority(all));

    if (image_differing_priority(all) != 0)
        note_add(writer->all->notes, REVIEW_AT(writer->all->place),
                 "The priority is %s, as in the vipgossip image, but it was %u. If another node "
                 "sets KEEPALIVED_PRIORITY, compare the two.",
                 priority, image_differing_priority(all));
    add_line(writer, "state", "BACKUP");
    add_line(writer, "priority", image_text(all, IMAGE_PRIORITY, priority));
    if (has_own_script(all) && image_has_nopreempt(all))
        add_line(writer, "nopreempt", "");
    else if (!image_checks_service(all))
        add_line(writer, "preempt_delay", arena_format(writer->arena, "%d", IMAGE_PREEMPT_DELAY_S));
    if (image_router_id(all) != 0)
        add_line(writer, "virtual_router_id",
                 arena_format(writer->arena, "%u", image_router_id(all)));
    add_line(writer, "advert_int", image_text(all, IMAGE_ADVERT, nullptr));
}

static void add_network(struct writer *writer)
{
    const struct image_variable *all = writer->variables;
    struct image_tracked tracked;

    if (image_interface(all) != nullptr)
        add_line(writer, "interface", image_interface(all)->text);
    add_line(writer, "unicast_src_ip", image_text(all, IMAGE_SOURCE, nullptr));
    EACH_VARIABLE (one, all, IMAGE_PEERS)
        add_block(writer, "unicast_peer", one->text);
    EACH_VARIABLE (one, all, IMAGE_ADDRESSES)
        add_block(writer, "virtual_ipaddress", one->text);
    EACH_VARIABLE (one, all, IMAGE_TRACK)
        for (const char *text = one->text; image_next_tracked(&text, &tracked);)
            add_block(writer, "track_interface",
                      arena_format(writer->arena, "%s weight %s%s", tracked.interface,
                                   tracked.weight, tracked.is_reverse ? " reverse" : ""));
}

static void add_notify(struct writer *writer)
{
    const struct image_variable *one = image_next(writer->variables, IMAGE_NOTIFY);

    if (one == nullptr)
        return;
    const struct image_notify notify = image_notify(one->text);
    const char *command = arena_text(writer->arena, notify.command, notify.length);
    add_line(writer, notify.keyword,
             arena_format(writer->arena, "\"%s\"", escape(writer->arena, command, SPECIAL "\n")));
    if (notify.has_more)
        note_add(writer->all->notes, REVIEW_AT(writer->all->place),
                 "%.64s: only its first notify line is converted.", one->name);
}

/* Adds a vrrp_script, and tracks it. It gets the daemon's default rise. */
static void add_check(struct writer *writer, const struct image_check *check, const char *command)
{
    const struct image_variable *all = writer->variables;
    const char *name = arena_format(writer->arena, "%s%s", check->name, writer->suffix);
    const char *interval = image_text(all, IMAGE_CHECK_INTERVAL, check->interval);
    char weight[IMAGE_ITEM_MAX + 1];

    image_weight(image_text(all, IMAGE_CHECK_WEIGHT, "0"), weight);
    writer->scripts = arena_format(
        writer->arena,
        "%svrrp_script %s {\nscript \"%s\"\ninterval %s\ntimeout %s\nrise %s\nfall %s\nweight "
        "%s\n}\n",
        writer->scripts, name, escape(writer->arena, command, SPECIAL), interval,
        image_text(all, IMAGE_CHECK_TIMEOUT, check->timeout != nullptr ? check->timeout : interval),
        image_text(all, IMAGE_CHECK_RISE, conf_keyword(CONF_SECTION_CHECK, "rise")->preset),
        image_text(all, IMAGE_CHECK_FALL, check->fall), weight);
    add_block(writer, "track_script", name);
}

static void add_script(struct writer *writer, const struct image_check *check)
{
    const struct image_variable *one = image_get(writer->variables, check->role);
    struct containers *all = writer->all;

    if (one == nullptr)
        return;
    if (strchr(one->text, '\n') != nullptr) {
        note_add(all->notes, REVIEW_AT(all->place),
                 "%.64s is not converted, because it has several lines. Put them into a script.",
                 one->name);
        return;
    }
    add_check(
        writer, check,
        arena_format(writer->arena, "/bin/sh -c '%s'", escape(writer->arena, one->text, "'\\")));
    note_add(all->notes, REVIEW_AT(all->place),
             "%.64s had the files and variables of its container. Try the command where vipgossipd "
             "will run: a node on which it fails does not hold the VIP.",
             one->name);
}

static void add_port(struct writer *writer, bool is_local)
{
    struct containers *all = writer->all;
    struct image_port port;

    if (!image_port_find(writer->variables, is_local, &port))
        return;
    add_check(writer, &image_port_check,
              arena_format(writer->arena, "nc -z %s %s", port.host, port.port));
    if (port.kind == IMAGE_HOST_OTHER)
        note_add(all->notes, REVIEW_AT(all->place),
                 IMAGE_PREFIX "CHECK_IP: %s. To check that address on purpose, set tcp = \"%s\" in "
                              "the check.",
                 port.note, port.given);
    else if (port.kind != IMAGE_HOST_ANY)
        note_add(all->notes, REVIEW_AT(all->place), IMAGE_PREFIX "CHECK_IP: %s.", port.note);
}

const char *container_conf(struct containers *all, const struct container_setup *setup,
                           const char *suffix, bool is_local)
{
    struct writer writer = {all, all->notes->arena, setup->variables, suffix, "", ""};

    add_election(&writer);
    add_network(&writer);
    add_notify(&writer);
    add_script(&writer, &image_script_check);
    add_script(&writer, &image_command_check);
    add_port(&writer, is_local);
    return arena_format(writer.arena, "%svrrp_instance vip%s {\n%s}\n", writer.scripts, suffix,
                        writer.instance);
}
