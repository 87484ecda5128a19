// SPDX-License-Identifier: MIT
#include "import/survey.h"

#include "base/local_host.h"
#include "keepalived/expand.h"
#include "keepalived/model.h"

#include "servers/running.h"

#include <limits.h>
#include <string.h>
#include <unistd.h>

#define DEFAULT_FILE "/etc/keepalived/keepalived.conf"
#define LOCAL_FILE   "/usr/local" DEFAULT_FILE /* a build from source reads this one first */

static void add_members(struct survey *survey, const struct member *members,
                        const struct conf *conf)
{
    for (const struct member *one = members; one != NULL; one = one->next) {
        survey->has_vip |= one->is_address && conf_has_vip_address(conf, &one->value.ip);
        survey->may_hold_vip |= !one->is_address || survey->has_vip;
    }
}

static void add_host(struct survey *survey, const struct host *host, const struct conf *conf)
{
    for (const struct instance *one = host->instances; one != NULL; one = one->next) {
        add_members(survey, one->addresses, conf);
        add_members(survey, one->excluded_addresses, conf);
    }
    for (const struct statement *one = host->root->child; one != NULL; one = one->next)
        survey->balances |= strcmp(one->words[0], "virtual_server") == 0;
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

/* Returns the directory that the process sees as /, which differs in a container. */
static const char *find_root(struct arena *arena, const char *root, long pid)
{
    const char *own = arena_format(arena, "%s/proc/%ld/root/", root, pid);

    return pid != 0 && access(own, X_OK) == 0 ? own : root;
}

/* Returns the name that selects the @ID lines. */
static const char *find_id(struct arena *arena, const char *root, long pid)
{
    static const struct running_option config_id = {"-i", "--config-id"};
    char id[NAME_MAX];

    if (pid != 0 && running_find_option(root, pid, &config_id, id, sizeof(id)))
        return arena_text(arena, id, strlen(id));
    return local_name(arena);
}

struct survey survey_keepalived(const char *root, long pid, const struct conf *conf)
{
    static const struct running_option use_file = {"-f", "--use-file"};
    struct arena arena = {0};
    struct survey ret = {0};
    char file[PATH_MAX];
    const char *id = find_id(&arena, root, pid);
    const char *base = find_root(&arena, root, pid);
    const char *local = arena_format(&arena, "%s" LOCAL_FILE, base);
    const char *usual = arena_format(&arena, "%s" DEFAULT_FILE, base);

    if (pid != 0 && running_find_option(root, pid, &use_file, file, sizeof(file))) {
        add_file(&ret, &arena,
                 file[0] == '/' ? arena_format(&arena, "%s%s", base, file)
                                : arena_format(&arena, "%s/proc/%ld/cwd/%s", root, pid, file),
                 id, conf);
    } else {
        const bool has_local = access(local, F_OK) == 0;

        if (has_local)
            add_file(&ret, &arena, local, id, conf);
        if (!has_local || access(usual, F_OK) == 0)
            add_file(&ret, &arena, usual, id, conf);
    }
    ret.may_hold_vip |= arena.is_full;
    arena_clear(&arena);
    return ret;
}

bool survey_only_balances(struct survey survey)
{
    return survey.balances && !survey.may_hold_vip;
}
