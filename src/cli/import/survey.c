// SPDX-License-Identifier: MIT
#include "import/survey.h"

#include "base/default_file.h"
#include "base/input.h"
#include "base/local_host.h"
#include "keepalived/expand.h"
#include "keepalived/model.h"
#include "keepalived/timers.h"

#include "common/span.h"
#include "servers/running.h"
#include "text/textfile.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

/* Returns true if one of the members is a VIP of ours, or may be one. */
static bool add_members(struct survey *survey, const struct member *members,
                        const struct conf *conf)
{
    bool ret = false;

    for (const struct member *one = members; one != NULL; one = one->next) {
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
    for (const struct instance *one = host->instances; one != NULL; one = one->next)
        add_instance(survey, host, one, conf);
    for (const struct statement *one = host->root->child; one != NULL; one = one->next)
        survey->balances |= strcmp(one->words[0], "virtual_server") == 0;
    survey->startup_delay_ms = host->globals.startup_delay_ms;
    survey->delay_after_boot_ms = host->globals.delay_after_boot_ms;
}

static void add_file(struct survey *survey, struct arena *arena, const char *path, const char *id,
                     const struct conf *conf)
{
    struct notes notes = {.arena = arena};
    struct expand expand;
    const char *error = NULL;
    const char *bytes = source_read(arena, path, &error);

    if (bytes == NULL) {
        survey->may_hold_vip = true;
        return;
    }
    expand_init(&expand, &notes, id);
    expand.is_local = true;
    expand_read(&expand, path, source_clean(arena, bytes));
    struct host host = {.file = path, .id = expand.id, .root = &expand.tree.root};

    model_read(arena, &host);
    add_host(survey, &host, conf);
    survey->may_hold_vip |= note_exists(&notes, NOTE_REVIEW) || expand.is_too_long;
}

void survey_find_id(const char *root, long pid, char ret[static NAME_MAX])
{
    static const struct running_option config_id = {"-i", "--config-id"};
    struct arena arena = {0};

    if (pid == 0 || !running_find_option(root, pid, &config_id, ret, NAME_MAX))
        (void)snprintf(ret, NAME_MAX, "%s", local_name(&arena));
    arena_clear(&arena);
}

bool survey_runs_vrrp(const char *root, long pid)
{
    static const struct running_option only_check = {"-C", "--check"};
    static const struct running_option vrrp = {"-P", "--vrrp"};

    return !running_has_flag(root, pid, &only_check) || running_has_flag(root, pid, &vrrp);
}

/* Returns the directory that the process sees as /, which differs in a container. */
static const char *find_own_root(struct arena *arena, const char *root, long pid)
{
    const char *own = arena_format(arena, "/proc/%ld/root", pid);

    return pid != 0 && access(arena_format(arena, "%s%s/", root, own), X_OK) == 0 ? own : "";
}

/* Returns the program of the process. Only its owner may follow the link to it, but anyone may read
 * the name that it was started with. */
static const char *find_program(struct arena *arena, const char *root, long pid)
{
    const char *link = arena_format(arena, "%s/proc/%ld/exe", root, pid);
    char name[PATH_MAX];

    if (access(link, R_OK) == 0)
        return link;
    (void)textfile_read(arena_format(arena, "%s/proc/%ld/cmdline", root, pid), 0, name,
                        sizeof(name));
    return name[0] == '/' ? arena_format(arena, "%s%s", root, name) : NULL;
}

static bool is_same_file(struct arena *arena, const char *root, const char *a, const char *b)
{
    const char *other = arena_format(arena, "%s%s", root, b);

    return include_is_same(arena_format(arena, "%s%s", root, a), &other, 1);
}

void survey_find_file(const char *root, long pid, char ret[static PATH_MAX])
{
    static const struct running_option use_file = {"-f", "--use-file"};
    struct arena arena = {0};
    char file[PATH_MAX];
    const char *base = find_own_root(&arena, root, pid);

    if (pid == 0 || !running_find_option(root, pid, &use_file, file, sizeof(file)))
        default_file_find(arena_format(&arena, "%s%s", root, base),
                          pid != 0 ? find_program(&arena, root, pid) : NULL, file);
    if (file[0] != '/')
        base = arena_format(&arena, "/proc/%ld/cwd/", pid);
    const char *seen = arena_format(&arena, "%s%s", base, file);

    (void)snprintf(ret, PATH_MAX, "%s",
                   file[0] == '/' && is_same_file(&arena, root, seen, file) ? file : seen);
    arena_clear(&arena);
}

struct survey survey_keepalived(const char *root, long pid, const struct conf *conf)
{
    struct arena arena = {0};
    struct survey ret = {0};
    char file[PATH_MAX];
    char id[NAME_MAX];

    survey_find_file(root, pid, file);
    survey_find_id(root, pid, id);
    add_file(&ret, &arena, arena_format(&arena, "%s%s", root, file), id, conf);
    ret.may_hold_vip |= arena.is_full;
    arena_clear(&arena);
    return ret;
}

bool survey_only_balances(struct survey survey)
{
    return survey.balances && !survey.may_hold_vip;
}
