// SPDX-License-Identifier: MIT
#include "keepalived/model.h"

#include "common/span.h"
#include "conf/image.h"

#include <string.h>

#define PRIORITY_DEFAULT 100
#define DOWN_ADVERTS_MAX 100

const char *const model_track_keywords[] = {"track_script", "track_process", "track_interface",
                                            "track_file"};
const char *const model_notify_keywords[] = {"notify_master", "notify_backup", "notify_fault",
                                             "notify_stop", "notify"};

/* The options that may follow an entry. */
#define OPTIONS_WITH_VALUE \
    "dev label brd broadcast scope peer preferred_lft track_group weight min_ttl max_ttl "
#define OPTIONS        \
    OPTIONS_WITH_VALUE \
    "home -nodad nodad mngtmpaddr autojoin noprefixroute no_track use_vmac reverse noreverse "

/* Returns the number of words that the option has. */
static unsigned parse_option(const struct statement *line, unsigned word, struct member *ret)
{
    const char *name = line->words[word];
    const char *value = tree_word(line, word + 1);

    if (strcmp(name, "dev") == 0)
        ret->device = value;
    else if (strcmp(name, "label") == 0)
        ret->label = value;
    else if (strcmp(name, "use_vmac") == 0)
        ret->has_vmac = true;
    else if (strcmp(name, "weight") == 0)
        ret->weight = value;
    else if (strcmp(name, "reverse") == 0)
        ret->is_reverse = true;
    return value_is_in(OPTIONS_WITH_VALUE, name) ? 2 : 1;
}

static const struct statement *find_last(const struct statement *section, const char *keyword)
{
    const struct statement *ret = nullptr;

    EACH_STATEMENT (one, section, keyword)
        ret = one;
    return ret;
}

static const char *find_text(const struct statement *section, const char *keyword)
{
    const struct statement *found = find_last(section, keyword);

    return found != nullptr && found->word_count > 1 ? found->words[1] : nullptr;
}

/* Like find_text(), but returns "" for a bare keyword, and `otherwise` for a missing one. */
static const char *find_argument(const struct statement *section, const char *keyword,
                                 const char *otherwise)
{
    const struct statement *found = find_last(section, keyword);

    return found != nullptr ? tree_word(found, 1) : otherwise;
}

/* Returns `otherwise` for a value that is missing, or that keepalived rejects. So does
 * parse_version(). */
static int parse_down_adverts(struct arena *arena, const char *text, int otherwise)
{
    const int count = value_number(arena, text, 0);

    return count >= 1 && count <= DOWN_ADVERTS_MAX ? count : otherwise;
}

static int parse_version(struct arena *arena, const char *text, int otherwise)
{
    const int version = value_number(arena, text, 0);

    return version == 2 || version == 3 ? version : otherwise;
}

static const struct statement *block_of(const struct statement *section, const char *keyword)
{
    const struct statement *found = find_last(section, keyword);

    return found != nullptr ? found->child : nullptr;
}

/* Reads the entries of all `keyword` blocks. A line may hold several entries. */
static const struct member *read_members(struct arena *arena, const struct statement *section,
                                         const char *keyword)
{
    const struct member *ret = nullptr, **end = &ret;
    struct member *member;

    EACH_STATEMENT (block, section, keyword) {
        for (const struct statement *line = block->child; line != nullptr; line = line->next) {
            for (unsigned i = 0; i < line->word_count &&
                                 (member = arena_alloc(arena, sizeof(*member))) != nullptr;) {
                *member = (struct member){.statement = line, .text = line->words[i++]};
                member->is_address = value_address(arena, member->text, &member->value);
                while (value_is_in(OPTIONS, tree_word(line, i)))
                    i += parse_option(line, i, member);
                *end = member;
                end = &member->next;
            }
        }
    }
    return ret;
}

static struct unit read_unit(struct arena *arena, const struct statement *section)
{
    struct unit ret = {.section = section, .name = tree_word(section, 1)};

    ret.notify_name = ret.name;
    for (size_t i = 0; i < TRACK_KINDS; i++)
        ret.tracks[i] = read_members(arena, section, model_track_keywords[i]);
    /* keepalived uses the first of several identical notify keywords. */
    for (size_t i = 0; i < NOTIFY_KINDS; i++)
        ret.notifies[i] = tree_find(section->child, model_notify_keywords[i]);
    return ret;
}

static struct instance read_instance(struct arena *arena, const struct statement *section,
                                     const struct host *host)
{
    const char *state = find_text(section, "state");
    const struct statement *auth = find_last(section, "authentication");
    struct instance ret = {
        .unit = read_unit(arena, section),
        .place = section->place,
        .interface = find_argument(section, "interface", nullptr),
        .router_id_text = find_text(section, "virtual_router_id"),
        .priority_text = find_text(section, "priority"),
        .nopreempt = find_last(section, "nopreempt") != nullptr,
        .dont_track_primary = find_last(section, "dont_track_primary"),
        .has_vmac_addr = find_last(section, "use_vmac_addr") != nullptr,
        .preempt_delay_ms = value_ms(arena, find_text(section, "preempt_delay"), 0),
        .delay_includes_wait = host->is_container,
        .advert_ms = value_ms(arena, find_text(section, "advert_int"), ADVERT_DEFAULT_MS),
        .down_adverts = parse_down_adverts(arena, find_text(section, "down_timer_adverts"),
                                           host->globals.down_adverts),
        .version = parse_version(arena, find_text(section, "version"), 0),
        .strict_mode = find_argument(section, "strict_mode", nullptr),
        .has_ah = auth != nullptr && strcmp(find_argument(auth, "auth_type", ""), "AH") == 0,
        .refresh = find_argument(section, "garp_master_refresh", nullptr),
        .unicast_source = find_text(section, "unicast_src_ip"),
        .multicast_source = find_text(section, "mcast_src_ip"),
        .vmac = find_last(section, "use_vmac"),
        .virtual_device =
            find_argument(section, "use_vmac", find_argument(section, "use_ipvlan", nullptr)),
        .addresses = read_members(arena, section, "virtual_ipaddress"),
        .excluded_addresses = read_members(arena, section, "virtual_ipaddress_excluded"),
        .peers = read_members(arena, section, "unicast_peer"),
        .routes = block_of(section, "virtual_routes"),
    };

    if (host->is_container)
        ret.unit.notify_name = IMAGE_INSTANCE;
    ret.router_id = value_number(arena, ret.router_id_text, 0);
    ret.priority = value_number(arena, ret.priority_text, 0);
    if (ret.priority_text == nullptr && state != nullptr && strcmp(state, "MASTER") == 0)
        ret.priority = PRIORITY_OWNER;
    else if (ret.priority < 1 || ret.priority > PRIORITY_OWNER)
        ret.priority = PRIORITY_DEFAULT;
    ret.starts_as_master = state != nullptr
                               ? strcmp(value_with_defaults(arena, state), "MASTER") == 0
                               : ret.priority == PRIORITY_OWNER;
    return ret;
}

static struct tracked read_tracked(struct arena *arena, const struct statement *section)
{
    struct tracked ret = {
        .section = section, .name = tree_word(section, 1), .weight = find_last(section, "weight")};

    if (strcmp(section->words[0], "vrrp_script") == 0) {
        ret.kind = TRACK_SCRIPT;
        ret.script = find_last(section, "script");
        ret.user = find_last(section, "user");
        ret.interval = find_text(section, "interval");
        ret.timeout_ms = value_ms(arena, find_text(section, "timeout"), 0);
        ret.rise = value_number(arena, find_text(section, "rise"), 1);
        ret.fall = value_number(arena, find_text(section, "fall"), 1);
        ret.init_fail = find_last(section, "init_fail") != nullptr;
    } else if (strcmp(section->words[0], "vrrp_track_process") == 0) {
        const int64_t delay_ms = value_ms(arena, find_text(section, "delay"), 0);

        ret.kind = TRACK_PROCESS;
        ret.path = find_text(section, "process");
        ret.rise = 1 + (int)(value_ms(arena, find_text(section, "fork_delay"), delay_ms) /
                             TRACK_INTERVAL_MS);
        ret.fall = 1 + (int)(value_ms(arena, find_text(section, "terminate_delay"), delay_ms) /
                             TRACK_INTERVAL_MS);
    } else {
        ret.kind = TRACK_FILE;
        ret.path = find_text(section, "file");
        ret.init_file = find_last(section, "init_file") != nullptr;
        ret.has_old_keyword = strcmp(section->words[0], "vrrp_track_file") == 0;
    }
    return ret;
}

/* Raises `*longest_ms` to the longest time that a `keyword` line of the section has. */
static void read_longest(struct arena *arena, const struct statement *section, const char *keyword,
                         int64_t *longest_ms)
{
    EACH_STATEMENT (one, section, keyword)
        *longest_ms = span_max_ms(*longest_ms, value_ms(arena, tree_word(one, 1), 0));
}

static void read_globals(struct arena *arena, const struct statement *section, struct globals *ret)
{
    if (find_text(section, "router_id") != nullptr)
        ret->router_id = find_text(section, "router_id");
    if (find_last(section, "script_user") != nullptr)
        ret->script_user = find_last(section, "script_user");
    ret->default_interface = find_argument(section, "default_interface", ret->default_interface);
    ret->refresh = find_argument(section, "vrrp_garp_master_refresh", ret->refresh);
    ret->down_adverts =
        parse_down_adverts(arena, find_text(section, "vrrp_down_timer_adverts"), ret->down_adverts);
    ret->version = parse_version(arena, find_text(section, "vrrp_version"), ret->version);
    ret->is_strict |= find_last(section, "vrrp_strict") != nullptr;
    read_longest(arena, section, "vrrp_startup_delay", &ret->startup_delay_ms);
    read_longest(arena, section, "vrrp_delay_after_boot", &ret->delay_after_boot_ms);
}

void model_read(struct arena *arena, struct host *host)
{
    const struct instance **instances = &host->instances;
    const struct sync_group **groups = &host->groups;
    const struct tracked **objects = &host->tracked;

    for (const struct statement *one = host->root->child; one != nullptr; one = one->next) {
        if (strcmp(one->words[0], "global_defs") == 0) {
            read_globals(arena, one, &host->globals);
        } else if (strcmp(one->words[0], "vrrp_instance") == 0) {
            struct instance *instance = arena_alloc(arena, sizeof(*instance));
            if (instance == nullptr)
                return;
            *instance = read_instance(arena, one, host);
            *instances = instance;
            instances = &instance->next;
        } else if (strcmp(one->words[0], "vrrp_sync_group") == 0) {
            struct sync_group *group = arena_alloc(arena, sizeof(*group));
            if (group == nullptr)
                return;
            *group = (struct sync_group){
                .unit = read_unit(arena, one),
                .members = block_of(one, "group"),
                .uses_weights = find_last(one, "sync_group_tracking_weight") != nullptr};
            *groups = group;
            groups = &group->next;
        } else if (value_is_in("vrrp_script vrrp_track_process track_file vrrp_track_file ",
                               one->words[0])) {
            struct tracked *object = arena_alloc(arena, sizeof(*object));
            if (object == nullptr)
                return;
            *object = read_tracked(arena, one);
            *objects = object;
            objects = &object->next;
        }
    }
}
