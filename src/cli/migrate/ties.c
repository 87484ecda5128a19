// SPDX-License-Identifier: MIT
/* The dependencies are those of systemd.unit(5). */
#include "ties.h"

#include "common/array.h"
#include "import/daemons.h"
#include "shared/invocation.h"
#include "status/advice.h"

#include <string.h>
#include <sys/stat.h>

/* A longer chain of stopped units is not followed. This also ends a cycle. */
#define CHAIN_MAX 4

#define GENERATED "/run/systemd/generator" /* also with .early and .late */

struct dependency {
    const char *key;       /* the setting in the unit that depends on another */
    const char *inverse;   /* the property of that other unit */
    const char *directory; /* where a link has the effect of the setting, or nullptr */
    bool passes_stop;      /* the unit stops with the other unit */
    bool starts;           /* the unit starts the other unit */
    bool needs;            /* the unit keeps the other unit up despite StopWhenUnneeded= */
};

static const struct dependency dependencies[] = {
    {"Requires", "RequiredBy", "requires", .passes_stop = true, .starts = true, .needs = true},
    {"BindsTo", "BoundBy", .passes_stop = true, .starts = true, .needs = true},
    {"Requisite", "RequisiteOf", .passes_stop = true, .needs = true},
    {"PartOf", "ConsistsOf", .passes_stop = true},
    {"StopPropagatedFrom", "PropagatesStopTo", .passes_stop = true},
    {"Wants", "WantedBy", "wants", .starts = true, .needs = true},
    {"Upholds", "UpheldBy", "upholds", .starts = true, .needs = true},
};

#define EACH_DEPENDENCY(one)                            \
    for (const struct dependency *(one) = dependencies; \
         (one) < dependencies + ARRAY_SIZE(dependencies); (one)++)

/* `unit` has the dependency on `needed`. */
struct tie {
    const struct unit *unit;
    const struct dependency *dependency;
    const struct unit *needed;
};

static const char *name_of(const struct unit *unit)
{
    return unit_get(unit, "Id");
}

static bool is_of_type(const struct unit *unit, const char *suffix)
{
    const char *dot = strrchr(name_of(unit), '.');

    return dot != nullptr && strcmp(dot, suffix) == 0;
}

static bool is_keepalived(const struct unit *unit)
{
    return unit_has(unit, "Names", UNIT_KEEPALIVED ".service") ||
           unit_has(unit, "Names", UNIT_KEEPALIVED_SNAP ".service");
}

static bool is_local(const char *path)
{
    return strncmp(path, "/etc/", strlen("/etc/")) == 0 ||
           strncmp(path, "/run/", strlen("/run/")) == 0;
}

/* A unit whose command has ended loses nothing by a stop, unless it has a command for that, or has
 * left processes behind. */
static bool is_serving(const struct unit *unit)
{
    if (!unit_is_up(unit) || !(is_of_type(unit, ".service") || is_of_type(unit, ".socket")))
        return false;
    return !unit_has(unit, "SubState", "exited") || unit_get(unit, "ExecStop")[0] != '\0' ||
           unit_get(unit, "ExecStopPost")[0] != '\0' || unit_get(unit, "ControlGroup")[0] != '\0';
}

/* Finds the link that makes the tie, as `systemctl enable` and `add-requires` create it. */
static bool find_link(const struct tie *tie, struct unit_word *ret_path)
{
    struct stat status;

    return tie->dependency->directory != nullptr &&
           snprintf(ret_path->text, sizeof(ret_path->text), "/etc/systemd/system/%s.%s/%s",
                    name_of(tie->unit), tie->dependency->directory, name_of(tie->needed)) > 0 &&
           lstat(ret_path->text, &status) == 0;
}

static bool is_in_a_file(const struct tie *tie)
{
    struct unit_word path;

    return unit_find_setting(tie->unit, tie->dependency->key, tie->needed, &path);
}

/* `prepare` disables keepalived before it stops it, and that removes every link to its unit. */
static bool ends_with_disable(const struct tie *tie)
{
    struct unit_word path;

    return is_keepalived(tie->needed) && find_link(tie, &path) && !is_in_a_file(tie);
}

/* A drop-in cannot remove a dependency, an upgrade would overwrite a package's file, and a reload
 * would overwrite a generated one. */
static struct advice_text advise_edit(const struct unit *unit, const char *key,
                                      const struct unit *listed, const char *path)
{
    const struct advice_text name = advice_quote_unit(name_of(unit));
    const char *source = unit_find_source(unit);

    if (strncmp(path, GENERATED, strlen(GENERATED)) == 0)
        return advice_format("remove %s from %s= in %s", name_of(listed), key,
                             source != nullptr ? source
                                               : advice_format("the source of %s", path).text);
    if (is_local(path))
        return advice_format("remove %s from %s= in %s", name_of(listed), key, path);
    if (strcmp(path, unit_get(unit, "FragmentPath")) == 0)
        return advice_format("remove %s from %s= with 'systemctl edit --full %s'", name_of(listed),
                             key, name.text);
    return advice_format("copy %s to /etc/systemd/system/%s.d/, remove %s from %s= in the copy",
                         path, name_of(unit), name_of(listed), key);
}

static struct advice_text advise_untying(const struct tie *tie)
{
    const struct dependency *dependency = tie->dependency;
    struct unit_word path;

    if (unit_find_setting(tie->unit, dependency->key, tie->needed, &path))
        return advise_edit(tie->unit, dependency->key, tie->needed, path.text);
    if (find_link(tie, &path))
        return advice_format("remove the link %s", path.text);
    if (unit_find_setting(tie->needed, dependency->inverse, tie->unit, &path))
        return advise_edit(tie->needed, dependency->inverse, tie->unit, path.text);
    return advice_format("remove %s from %s= in the files that 'systemctl cat %s' shows",
                         name_of(tie->needed), dependency->key,
                         advice_quote_unit(name_of(tie->unit)).text);
}

static void report_stop(const char *service, const char *remedy, FILE *err)
{
    cli_error(err,
              "%s would stop together with keepalived.\n"
              "On every host, %s, and run 'systemctl daemon-reload'.",
              service, remedy);
}

/* Finds a running service that stops if `unit` does, which may be that unit itself. */
static bool find_victim(const struct unit *unit, unsigned depth, struct unit_word *ret)
{
    struct unit_word name;
    bool is_found = is_serving(unit);

    (void)snprintf(ret->text, sizeof(ret->text), "%s", name_of(unit));
    EACH_DEPENDENCY (dependency) {
        EACH_UNIT_WORD (name, unit_get(unit, dependency->inverse)) {
            if (is_found || depth == CHAIN_MAX || !dependency->passes_stop)
                continue;
            const struct unit next = unit_show(name.text);

            is_found = !is_keepalived(&next) && find_victim(&next, depth + 1, ret);
            unit_free(next);
        }
    }
    return is_found;
}

static bool is_needed_by_others(const struct unit *unit)
{
    struct unit_word name;
    bool ret = false;

    EACH_DEPENDENCY (dependency) {
        EACH_UNIT_WORD (name, unit_get(unit, dependency->inverse)) {
            if (ret || !dependency->needs)
                continue;
            const struct unit other = unit_show(name.text);

            ret = !is_keepalived(&other) && unit_is_up(&other);
            unit_free(other);
        }
    }
    return ret;
}

/* Reports a unit that depends on keepalived, if a service would therefore stop with keepalived.
 * Returns true after a message. */
static bool refuse_dependent(const struct tie *tie, FILE *err)
{
    struct unit_word victim = {""};

    if (!tie->dependency->passes_stop || ends_with_disable(tie) ||
        !find_victim(tie->unit, 1, &victim))
        return false;
    report_stop(victim.text, advise_untying(tie).text, err);
    return true;
}

/* Reports a unit that only keepalived needs, if systemd would therefore stop a service with
 * keepalived. Returns true after a message. */
static bool refuse_needed(const struct tie *tie, FILE *err)
{
    const struct unit *needed = tie->needed;
    struct unit_word victim = {""};

    if (!tie->dependency->needs || !unit_has(needed, "StopWhenUnneeded", "yes") ||
        is_needed_by_others(needed) || !find_victim(needed, 1, &victim))
        return false;
    report_stop(victim.text,
                advice_format("set StopWhenUnneeded=no with 'systemctl edit %s'",
                              advice_quote_unit(name_of(needed)).text)
                    .text,
                err);
    return true;
}

/* Warns of a unit that will still start or need keepalived. Returns true after a message. */
static bool warn_of_dependent(const struct tie *tie, FILE *err)
{
    /* The targets of a boot want keepalived only while it is enabled. */
    if (ends_with_disable(tie) || (is_of_type(tie->unit, ".target") && !is_in_a_file(tie)))
        return false;
    cli_error(err,
              "warning: %s %s keepalived, even after the migration.\n"
              "On every host, %s, and run 'systemctl daemon-reload'.",
              name_of(tie->unit), tie->dependency->starts ? "starts" : "depends on",
              advise_untying(tie).text);
    return true;
}

/* Returns true for what stock units of keepalived depend on: the system's own targets and slices,
 * its log, and snmpd. */
static bool is_stock(const struct unit *unit)
{
    if (is_of_type(unit, ".target"))
        return !is_local(unit_get(unit, "FragmentPath"));
    return !is_of_type(unit, ".service") || unit_has(unit, "Names", "snmpd.service") ||
           !unit_has(unit, "LoadState", "loaded");
}

/* Warns of a unit that keepalived depends on, but vipgossipd does not. Returns true after a
 * message. */
static bool warn_of_needed(const struct tie *tie, FILE *err)
{
    const struct dependency *dependency = tie->dependency;
    const char *name = name_of(tie->needed);

    if (is_stock(tie->needed))
        return false;
    cli_error(err, "warning: keepalived's unit has %s=%s, and vipgossipd's does not.",
              dependency->key, name);
    if (dependency->starts)
        (void)fprintf(err, "Make sure that %s starts at boot without keepalived.\n", name);
    if (dependency->passes_stop)
        (void)fprintf(err, "If the VIP must move when %s stops, add a check of it.\n", name);
    return true;
}

typedef bool tie_judge(const struct tie *tie, FILE *err);

/* Shows each tie of keepalived's unit to one of the judges. Returns true if one has objected. */
static bool judge_ties(const struct unit *keepalived, tie_judge *of_dependent, tie_judge *of_needed,
                       FILE *err)
{
    struct unit_word name;
    bool ret = false;

    EACH_DEPENDENCY (dependency) {
        EACH_UNIT_WORD (name, unit_get(keepalived, dependency->inverse)) {
            const struct unit other = unit_show(name.text);

            ret |= of_dependent(&(struct tie){&other, dependency, keepalived}, err);
            unit_free(other);
        }
        EACH_UNIT_WORD (name, unit_get(keepalived, dependency->key)) {
            const struct unit other = unit_show(name.text);

            ret |= of_needed(&(struct tie){keepalived, dependency, &other}, err);
            unit_free(other);
        }
    }
    return ret;
}

bool ties_allow_stop(const struct unit *keepalived, FILE *err)
{
    return !judge_ties(keepalived, refuse_dependent, refuse_needed, err);
}

void ties_warn(const struct unit *keepalived, FILE *err)
{
    static const char *const commands[] = {"ExecStartPre", "ExecStartPost", "ExecStopPost"};
    const char *source = unit_find_source(keepalived);
    struct unit_word name;

    (void)judge_ties(keepalived, warn_of_dependent, warn_of_needed, err);
    if (source != nullptr && unit_get(keepalived, "WantedBy")[0] != '\0')
        cli_error(err,
                  "warning: keepalived's unit is generated, so it cannot be disabled, and starts "
                  "at boot even after the migration.\n"
                  "On every host, remove the [Install] section from %s, and run 'systemctl "
                  "daemon-reload'.",
                  source);
    EACH_UNIT_WORD (name, unit_get(keepalived, "TriggeredBy"))
        cli_error(err,
                  "warning: %s starts keepalived, even after the migration.\n"
                  "On every host, run 'systemctl disable --now %s'.",
                  name.text, advice_quote_unit(name.text).text);
    for (size_t i = 0; i < ARRAY_SIZE(commands); i++)
        if (unit_get(keepalived, commands[i])[0] != '\0')
            cli_error(err,
                      "warning: keepalived's unit has %s=, and vipgossipd's does not run that "
                      "command.\nSee 'systemctl cat %s'.",
                      commands[i], name_of(keepalived));
}
