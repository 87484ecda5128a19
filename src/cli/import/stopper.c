// SPDX-License-Identifier: MIT
/*
 * After the migration, a command that stops keepalived moves no VIP, and one that starts it makes a
 * second holder. No remedy deletes a stop: keepalived needs it until `finish` and after a rollback,
 * and a later import must find it again.
 */
#include "import/stopper.h"

#include "keepalived/expand.h"
#include "own_file.h"
#include "plan/advice.h"
#include "plan/plan_balancer.h"
#include "plan/stops.h"

#include "shared/invocation.h"

#define KEEPS_THE_VIP "After the migration, the VIP would stay on a host whose service is dead.\n"

static const char *place_of(const struct stop *stop)
{
    return stop->place[0] != '\0' ? stop->place : "its command";
}

static struct stops find_stops(const struct conf *conf, const struct conf_words *command,
                               enum stops_scope scope)
{
    const char *words[CONF_ARGUMENTS_MAX + 1] = {};

    (void)conf_arguments(conf, command, words);
    return stops_find(words, scope);
}

static bool accept_start(const char *section, const char *name, const struct stop *start, FILE *err)
{
    return !start->is_found ||
           CLI_FAIL(false, err,
                    "%s %s: %s starts keepalived. After the migration, two hosts would then have "
                    "the VIP.\n"
                    "Keep any stop. Change a restart to 'systemctl try-restart keepalived', which "
                    "starts no stopped keepalived. Change any other start to 'true'.",
                    section, name, place_of(start));
}

/* Whether a weight moves a VIP depends on the other nodes' settings, and on which of them are up. A
 * stopped keepalived depended on neither. Import omits such a weight, unless it could not read the
 * script. */
static bool accept_check(const struct conf *conf, const struct conf_check *check, FILE *err)
{
    const struct stops found = find_stops(conf, &check->target, STOPS_PLAIN);
    bool ret = accept_start("check", check->name, &found.start, err);

    if (found.silent.is_found)
        ret = CLI_FAIL(false, err,
                       "check %s: %s stops keepalived, and does not fail at once. " KEEPS_THE_VIP
                       "Make sure that 'exit 1' follows that command directly, as in: "
                       "{ systemctl stop keepalived; exit 1; }",
                       check->name, place_of(&found.silent));
    if (found.any.is_found && check->weight != 0)
        ret = CLI_FAIL(false, err,
                       "check %s: %s stops keepalived, but the check has a weight. After the "
                       "migration, its failure would only lower the priority.\n"
                       "Keep that command, and delete the check's weight from " CONF_FILE_DEFAULT
                       ". " ADVICE_ADD_SLEEPS
                       " For a database, also set preempt_delay = never in the vip section, or a "
                       "repaired host takes the VIP back. If vipgossipd runs, reload it.",
                       check->name, place_of(&found.any));
    return ret;
}

/* A notify script chooses by its arguments as a matter of course. */
static bool accept_notifies(const struct conf *conf, const struct conf_vip *vip, FILE *err)
{
    bool ret = true;

    for (unsigned i = 0; i < vip->notify_count; i++) {
        const struct stops found =
            find_stops(conf, &conf->notifies[vip->notify_first + i].exec, STOPS_EVERYWHERE);

        ret &= accept_start("notify script of vip", vip->name, &found.start, err);
    }
    return ret;
}

static bool accept_server(struct arena *arena, const struct statement *server, FILE *err)
{
    const struct statement *scripts[BALANCER_SCRIPTS];

    balancer_find_scripts(server, scripts);
    for (unsigned i = 0; i < BALANCER_SCRIPTS; i++) {
        if (scripts[i] == nullptr)
            continue;
        const struct stops found = stops_find(
            (const char *const[]){"eval", tree_word(scripts[i], 1), nullptr}, STOPS_EVERYWHERE);
        const char *check = balancer_suggest_check(arena, server);

        if (found.any.is_found)
            return CLI_FAIL(false, err,
                            "%s of a virtual_server: %s stops keepalived, and no check replaces "
                            "it. " KEEPS_THE_VIP "Keep that command, and add a check of that "
                            "service to " CONF_FILE_DEFAULT "%s%s",
                            scripts[i]->words[0], place_of(&found.any),
                            check != nullptr ? ", such as: " : ".", check != nullptr ? check : "");
    }
    return true;
}

/* Import converts no script of a virtual_server, so only keepalived's file has those. */
static bool accept_servers(FILE *err)
{
    struct arena arena = {};
    struct notes unused = {.arena = &arena};
    struct daemon_options options;
    struct expand expand;
    bool ret = true;

    own_file_guess(&options);
    expand_init(&expand, &unused, options.id);
    expand.is_local = true;
    expand.base.root = options.root;
    expand_read_file(&expand, arena_format(&arena, "%s%s", options.root, options.file));
    EACH_STATEMENT (section, &expand.tree.root, "virtual_server")
        EACH_STATEMENT (server, section, "real_server")
            ret &= accept_server(&arena, server, err);
    arena_clear(&arena);
    return ret;
}

bool stopper_accept(const struct conf *conf, FILE *err)
{
    bool has_check = false;
    bool ret = true;

    for (unsigned i = 0; i < conf->check_count; i++) {
        const struct conf_check *one = &conf->checks[i];

        has_check |= one->kind != CONF_CHECK_INTERFACE;
        ret &= one->kind != CONF_CHECK_EXEC || accept_check(conf, one, err);
    }
    for (unsigned i = 0; i < conf->vip_count; i++)
        ret &= accept_notifies(conf, &conf->vips[i], err);
    return (has_check || accept_servers(err)) && ret;
}
