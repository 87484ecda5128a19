// SPDX-License-Identifier: MIT
#include "program.h"

#include "local.h"
#include "reliance.h"

#include "script/script.h"

#include <string.h>
#include <unistd.h>

const char *program_name(const struct words *words)
{
    const char *slash = strrchr(words_at(words, 0), '/');

    return slash != NULL ? slash + 1 : words_at(words, 0);
}

static bool is_shell_syntax(const char *word)
{
    return value_is_in("| || && ; & ", word) || word[strspn(word, "12&")] == '>' ||
           strncmp(word, "$(", 2) == 0 || word[0] == '`';
}

/* A file or a socket may be readable by root only. */
static bool names_a_file(const struct words *words)
{
    for (unsigned i = 1; i < words->count; i++) {
        const char *equals = strchr(words->all[i], '=');
        const char *path = equals != NULL && words->all[i][0] == '-' ? equals + 1 : words->all[i];

        if (path[0] == '/' && strcmp(path, "/dev/null") != 0)
            return true;
    }
    return false;
}

/* Returns true for the programs that are known to do the same for every user. */
static bool needs_no_privileges(const struct words *words)
{
    const char *name = program_name(words);
    const char *verb = words_at(words, words_at(words, 1)[0] == '-' ? 2 : 1);

    if (strcmp(name, "systemctl") == 0)
        return strncmp(verb, "is-", 3) == 0 || strcmp(verb, "status") == 0;
    return value_is_in("curl dig echo false host logger nc ncat nslookup pgrep pidof true ",
                       name) &&
           !names_a_file(words);
}

static const char *user_of(struct plan *plan, const struct program_site *site, const char *own)
{
    const struct statement *global = plan_global(plan, site->node, "script_user");

    if (own[0] != '\0')
        return own;
    /* keepalived gives a script its user when it reads the script's section. */
    if (global != NULL && global->word_count > 1 && !tree_is_below(global, site->statement))
        return global->words[1];
    return plan_is_local(plan, site->node) && local_has_user("keepalived_script")
               ? "keepalived_script"
               : "root";
}

/* Explains why keepalived 2 does not run the command, or returns NULL. */
static const char *objection(const struct words *words, const char *user)
{
    if (value_is_in("[[ ! if for while exit cd . source ", words->all[0]))
        return "keepalived 2 disables it, because it runs scripts without a shell";
    if (value_is_in("master backup fault stop up down MASTER BACKUP FAULT STOP ", user))
        return "keepalived ignores it, because it reads a second word outside quotes as a user";
    return NULL;
}

static const char **exec_of(struct plan *plan, const struct program_site *site,
                            const struct words *words)
{
    const char *path = words->all[0];

    /* "</PATH" passes if the file can be opened. */
    if (path[0] == '<')
        return plan_list(
            plan, (const char *const[]){"/usr/bin/test", "-r", NULL},
            (const char *const[]){path[1] != '\0' ? path + 1 : words_at(words, 1), NULL});
    /* env searches PATH, and runs a script without #! in a shell; keepalived does both. */
    if (path[0] != '/' || (plan_is_local(plan, site->node) && local_lacks_interpreter(path)))
        return plan_list(plan, (const char *const[]){"/usr/bin/env", NULL}, words->all);
    return plan_list(plan, words->all, NULL);
}

static void note_doubts(struct plan *plan, const struct program_site *site,
                        const struct words *words)
{
    const struct note what = {.weight = NOTE_REVIEW, .place = site->statement->place};
    const char *path = words->all[0];

    for (unsigned i = 1; i < words->count; i++) {
        if (!is_shell_syntax(words->all[i]))
            continue;
        note_add(
            plan->notes, &what,
            "%.80s: keepalived 2 passes '%.20s' as an argument, and so does the result. To use "
            "a shell, write exec = {\"/bin/sh\", \"-c\", \"COMMAND\"}.",
            path, words->all[i]);
        break;
    }
    if (plan_is_local(plan, site->node) && path[0] != '<' &&
        local_find_program(plan->pool, path) == NULL)
        note_add(
            plan->notes, &what,
            "%.80s is not an executable on this host. keepalived ignores such a script, but in "
            "the result it fails. Install it, or remove its section.",
            path);
}

static void note_reliance(struct plan *plan, const struct program_site *site,
                          const struct program *program)
{
    const struct note what = {.weight = NOTE_REVIEW, .place = site->statement->place};
    const struct reliance found = reliance_find(plan->pool, &program->words, what.place.file);
    const char *path = program->words.all[0];
    const char *remedy = site->is_check
                             ? "Where it stops keepalived, exit with status 1 instead: the "
                               "node then releases the VIP until the check passes again."
                             : "Where it stops keepalived to release the VIP, run 'vipgossip "
                               "drain' instead.";

    if (found.is_found)
        note_add(plan->notes, &what,
                 "%.200s mentions keepalived, which no longer runs after the migration. Remove any "
                 "command that stops, starts or looks for keepalived. %s",
                 found.place.file != NULL
                     ? pool_format(plan->pool, "%s:%d", found.place.file, found.place.line)
                     : site->statement->text,
                 remedy);
    else if (site->is_check && program->user != NULL && !found.is_read && path[0] == '/' &&
             access(path, R_OK) < 0)
        note_add(plan->notes, &what,
                 "%.80s cannot be read here. If it stops keepalived to cause a failover, make it "
                 "exit with status 1 instead.",
                 path);
}

bool program_read(struct plan *plan, const struct program_site *site, struct program *ret)
{
    const struct note what = {.weight = NOTE_REVIEW, .place = site->statement->place};
    struct words line;

    *ret = (struct program){0};
    if (!words_split(plan->pool, site->statement->text, &line) ||
        !words_split(plan->pool, words_at(&line, 1), &ret->words) || ret->words.count == 0) {
        note_add(plan->notes, &what,
                 "%.80s: not converted. The command is empty or too long, or has an unclosed quote "
                 "or a control character. Put it into a script.",
                 site->statement->text);
        return false;
    }
    const char *own = !site->is_check      ? words_at(&line, 2)
                      : site->user != NULL ? tree_word(site->user, 1)
                                           : "";
    const char *user = user_of(plan, site, own);
    if (objection(&ret->words, user) != NULL) {
        note_add(plan->notes, &what, "%.80s: not converted; %s.", site->statement->text,
                 objection(&ret->words, user));
        return false;
    }
    if (site->is_check && line.count > 2)
        note_add(plan->notes, &what,
                 "%.80s: keepalived ignores arguments outside quotes, and so does the result.",
                 site->statement->text);
    note_doubts(plan, site, &ret->words);
    ret->exec = exec_of(plan, site, &ret->words);
    if (strcmp(user, "nobody") != 0 && !needs_no_privileges(&ret->words))
        ret->user = plan_name(plan->pool, user)[0] != '\0' ? plan_name(plan->pool, user) : "root";
    note_reliance(plan, site, ret);
    return ret->exec != NULL;
}

void program_note_user(struct plan *plan, const struct program *program, const struct place *place)
{
    if (program->user == NULL)
        return;
    note_add(
        plan->notes, &(struct note){.weight = NOTE_REVIEW, .place = *place},
        "%.80s ran as %s, and now runs without privileges. To keep its user, run: " SCRIPT_ENABLE,
        program->words.all[0], program->user);
}
