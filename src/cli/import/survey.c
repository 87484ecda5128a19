// SPDX-License-Identifier: MIT
#include "import/survey.h"

#include "keepalived/model.h"
#include "keepalived/timers.h"
#include "own_file.h"

#include "common/span.h"

/* Returns true if one of the members is a VIP of ours, or may be one. */
static bool add_members(struct survey *survey, const struct member *members,
                        const struct conf *conf)
{
    bool ret = false;

    for (const struct member *one = members; one != nullptr; one = one->next) {
        const bool is_vip = one->is_address && conf_has_vip_address(conf, &one->value.ip);

        survey->has_vip |= is_vip;
        survey->has_others |= one->is_address && !is_vip;
        ret |= is_vip || !one->is_address;
    }
    return ret;
}

static void add_instance(struct survey *survey, const struct host *host,
                         const struct instance *instance, const struct conf *conf)
{
    const bool is_advertised = add_members(survey, instance->addresses, conf);
    const bool is_excluded = add_members(survey, instance->excluded_addresses, conf);
    const struct timers timers = timers_compute(instance, &host->globals);

    if (!is_advertised && !is_excluded)
        return;
    survey->may_hold_vip = true;
    survey->advert_ms = span_max_ms(survey->advert_ms, timers.advert_ms);
    survey->master_down_ms = span_max_ms(survey->master_down_ms, timers.master_down_ms);
}

static void add_host(struct survey *survey, const struct host *host, const struct conf *conf)
{
    for (const struct instance *one = host->instances; one != nullptr; one = one->next)
        add_instance(survey, host, one, conf);
    survey->balances = tree_find(host->root->child, "virtual_server") != nullptr;
    survey->startup_delay_ms = host->globals.startup_delay_ms;
    survey->delay_after_boot_ms = host->globals.delay_after_boot_ms;
}

struct survey survey_keepalived(const struct daemon_options *options, const struct conf *conf)
{
    struct arena arena = {};
    struct notes notes = {.arena = &arena};
    struct survey ret = {};
    struct expand expand;

    own_file_read(options, &notes, &expand);
    struct host host = {.file = options->file, .id = expand.id, .root = &expand.tree.root};

    model_read(&arena, &host);
    add_host(&ret, &host, conf);
    ret.may_hold_vip |= note_exists(&notes, NOTE_REVIEW) || note_find_refusal(&notes) != nullptr;
    arena_clear(&arena);
    return ret;
}
