// SPDX-License-Identifier: MIT
/*
 * After the migration, a command that stops keepalived does nothing, so such a check would never
 * move the VIP. Import warns of every mention of keepalived. A refusal must be surer than that, so
 * this module follows the script from the command to its end, and accepts it in any doubt.
 */
#include "import/stopper.h"

#include "base/shell.h"
#include "base/value.h"

#include "script/executed.h"
#include "shared/invocation.h"
#include "text/textfile.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

#define SCRIPT_BYTES ((size_t)64 * 1024)
#define STOPS_MAX    16 /* examined in each script */
#define CALLS_MAX    32 /* scripts read for one check, which also ends a recursion */

#define WRAPPERS "sudo exec nohup env timeout command sh bash source . "
#define MANAGERS "systemctl service rc-service invoke-rc.d supervisorctl monit docker podman "
#define NAMES    "keepalived keepalived.service snap.keepalived.daemon "
/* The options with which kill and its relatives still end the process. */
#define ENDING_OPTIONS "-9 -15 -KILL -TERM -SIGKILL -SIGTERM -f -q -v -w -x "
/* Commands whose status says nothing about the service. */
#define SUCCEEDING "echo printf logger date sleep true : mail mailx wall touch rm "

/* What a command does to keepalived, and so how it ends once keepalived is gone. */
enum effect {
    EFFECT_NONE,
    EFFECT_STOP, /* succeeds */
    EFFECT_KILL, /* fails, because it finds no process */
};

struct search {
    bool has_weight;
    unsigned calls;
};

struct script {
    struct search *search;
    const char *text;
    int function_depth;                       /* of the blocks around the stop; 0: in no function */
    char stopping_function[SHELL_WORD_BYTES]; /* a call of it counts as a stop */
};

static int find_line_in_file(struct search *search, const char *path);

/* --- commands --- */

static bool has_word(const struct shell_command *command, const char *list)
{
    for (unsigned i = 0; i < command->count; i++)
        if (value_is_in(list, value_base_name(command->words[i])))
            return true;
    return false;
}

/* Skips wrappers such as sudo, with their options and numbers. */
static const char *find_program(const struct shell_command *command)
{
    unsigned i = 0;

    while (i + 1 < command->count && (value_is_in(WRAPPERS, value_base_name(command->words[i])) ||
                                      (i > 0 && strspn(command->words[i], "-0123456789") > 0)))
        i++;
    return command->words[i];
}

/* Returns the name of the function that the command begins to define, or NULL. */
static const char *find_definition(const struct shell_command *command)
{
    if (command->count > 1 && strcmp(command->words[0], "function") == 0)
        return command->words[1];
    return command->is_function ? command->words[0] : NULL;
}

/* Returns how the command changes the nesting of blocks. */
static int find_step(const struct shell_command *command)
{
    if (value_is_in("if case do { ", command->words[0]) ||
        (find_definition(command) != NULL && has_word(command, "{ ")))
        return 1;
    return value_is_in("fi esac done } ", command->words[0]) ? -1 : 0;
}

static void skip_block(struct shell *shell)
{
    struct shell_command command;

    for (int depth = 0; depth >= 0 && shell_read_command(shell, &command);)
        depth += find_step(&command);
}

/* Recognises `killall keepalived`, `kill $(pidof keepalived)` and `... | xargs kill`. */
static bool kills_keepalived(const struct shell_command *command)
{
    bool is_named = false;
    bool kills = false;

    for (unsigned i = 0; i < command->count; i++) {
        const char *word = command->words[i];

        if (kills && word[0] == '-' && !value_is_in(ENDING_OPTIONS, word))
            return false;
        kills |= value_is_in("kill killall pkill ", value_base_name(word));
        is_named |= fnmatch("?(*[ /])keepalived?(.pid)?([) ]*)", word, FNM_EXTMATCH) == 0;
        if (!kills && strcmp(word, "-v") == 0) /* as in grep -v keepalived */
            i++;
    }
    return kills && is_named;
}

static bool stops_keepalived(const struct shell_command *command)
{
    return has_word(command, NAMES) &&
           (has_word(command, "stop ") ||
            (has_word(command, "kill ") &&
             strcmp(command->words[command->count - 2], "kill") == 0) ||
            (has_word(command, "disable mask ") && has_word(command, "--now ")));
}

static enum effect find_effect(const struct script *script, const struct shell_command *command)
{
    const char *program = find_program(command);
    const char *name = value_base_name(program);

    if (value_is_in("kill killall pkill ps pgrep pidof ", name))
        return kills_keepalived(command) ? EFFECT_KILL : EFFECT_NONE;
    if (value_is_in(MANAGERS "keepalived ", name) || name[0] == '$')
        return stops_keepalived(command) ? EFFECT_STOP : EFFECT_NONE;
    if (name[0] != '\0' && strcmp(name, script->stopping_function) == 0)
        return EFFECT_STOP;
    return program[0] == '/' && find_line_in_file(script->search, program) != 0 ? EFFECT_STOP
                                                                                : EFFECT_NONE;
}

/* Returns true for a drain, and for a function or another script, which may exit or drain. */
static bool may_fail_over(const struct script *script, const struct shell_command *command)
{
    const char *program = find_program(command);
    struct shell shell = {.at = script->text};
    struct shell_command one;

    if (value_is_in(SUCCEEDING, value_base_name(program)) || strchr(program, '=') != NULL)
        return false;
    if (has_word(command, "drain "))
        return true;
    if (strpbrk(program, "/$") != NULL)
        return fnmatch("@(?(/usr)/?(s)bin|/etc/init.d)/*", program, FNM_EXTMATCH) != 0;
    while (shell_read_command(&shell, &one))
        if (find_definition(&one) != NULL && strcmp(find_definition(&one), program) == 0)
            return true;
    return false;
}

/* --- the path from a stop to the end --- */

struct path {
    struct shell shell;
    int depth;       /* of the blocks that have begun since the stop */
    int left;        /* how many of the blocks around the stop have ended */
    bool is_success; /* the status so far is plainly 0 */
    bool is_over;
};

static void follow_exit(struct path *path, const struct shell_command *command)
{
    const char *status = command->count > 1 ? command->words[1] : "$?";
    const bool is_certain = path->depth == 0 && command->link == '\0';

    if (path->depth == 0 && command->link == '|' && path->is_success)
        return;
    path->is_over = is_certain || !value_is_in("0 $? ", status);
    if (path->is_over && strcmp(status, "$?") != 0)
        path->is_success = strcmp(status, "0") == 0;
}

static void follow(const struct script *script, struct path *path,
                   const struct shell_command *command)
{
    const char *name = value_base_name(find_program(command));
    const int step = find_step(command);

    if (path->depth == 0 && (step < 0 || value_is_in("else elif ;; ", name))) {
        if (step == 0)
            skip_block(&path->shell);
        path->is_over = ++path->left == script->function_depth;
    } else if (step != 0 || value_is_in("then else elif while until ! ( ) ;; ", name)) {
        path->depth += step;
    } else if (value_is_in("exit return ", name)) {
        follow_exit(path, command);
    } else if (find_effect(script, command) != EFFECT_NONE) {
        if (path->depth > 0) { /* an exit in that block belongs to the other stop */
            skip_block(&path->shell);
            path->depth--;
            path->is_success = true;
        }
    } else {
        path->is_over = may_fail_over(script, command);
        path->is_success = !path->is_over &&
                           (value_is_in(SUCCEEDING, name) || has_word(command, "stop ")) &&
                           (path->is_success || (path->depth == 0 && command->link != '&'));
    }
}

/* With a weight, the failure of a kill, which nobody has planned, need not move the VIP. */
static bool ends_with_success(const struct script *script, struct shell shell, enum effect stop)
{
    struct path path = {shell, .is_success = stop == EFFECT_STOP || script->search->has_weight};
    struct shell_command command;

    if (!path.is_success &&
        (strstr(script->text, "set -e") != NULL || strstr(script->text, "sh -e") != NULL))
        return false;
    while (!path.is_over && shell_read_command(&path.shell, &command))
        follow(script, &path, &command);
    return path.is_success;
}

/* --- scripts --- */

/* One script may serve as check and as notify script, and choose by its arguments. */
static bool chooses_by_argument(const struct script *script, const struct shell_command *command)
{
    if (strcmp(command->words[0], "case") == 0)
        return strstr(script->text, "$1") != NULL || strstr(script->text, "${1") != NULL ||
               strstr(script->text, "$3") != NULL;
    return has_word(command, "$1 $3 ") && has_word(command, "= == ");
}

static int find_line(struct search *search, const char *text)
{
    struct script script = {.search = search, .text = text};
    struct shell shell = {.at = text, .line = 1};
    struct shell_command command;
    char function[SHELL_WORD_BYTES] = ""; /* the one that is being defined */
    int depth = 0;
    bool has_drained = false; /* in the current block */

    for (unsigned stops = 0; stops < STOPS_MAX && shell_read_command(&shell, &command);) {
        depth += find_step(&command);
        if (chooses_by_argument(&script, &command)) {
            skip_block(&shell);
            depth--;
        }
        if (find_definition(&command) != NULL) {
            memcpy(function, find_definition(&command), sizeof(function));
            continue;
        }
        if (depth <= 0)
            function[0] = '\0';
        has_drained = has_word(&command, "drain ") || (has_drained && find_step(&command) >= 0);
        const enum effect effect = has_drained ? EFFECT_NONE : find_effect(&script, &command);

        stops += effect != EFFECT_NONE ? 1 : 0;
        script.function_depth = function[0] != '\0' ? depth : 0;
        if (effect == EFFECT_NONE || !ends_with_success(&script, shell, effect))
            continue;
        if (function[0] == '\0')
            return command.line;
        memcpy(script.stopping_function, function, sizeof(function));
    }
    return 0;
}

static int find_line_in_file(struct search *search, const char *path)
{
    char *text = search->calls++ < CALLS_MAX ? malloc(SCRIPT_BYTES) : NULL;
    const ssize_t length = text != NULL ? textfile_read(path, 0, text, SCRIPT_BYTES) : -1;
    const bool is_whole_text =
        length > 0 && (size_t)length < SCRIPT_BYTES - 1 && strlen(text) == (size_t)length;
    const int ret = is_whole_text ? find_line(search, text) : 0;

    free(text);
    return ret;
}

int stopper_find_line(const char *script, bool has_weight)
{
    return find_line(&(struct search){.has_weight = has_weight}, script);
}

/* --- checks --- */

struct finding {
    bool has_weight;
    char place[CONF_PATH_MAX + 16];
};

static bool examine_file(void *arg, const struct executed_file *file)
{
    struct finding *finding = arg;
    const int line = find_line_in_file(&(struct search){finding->has_weight, 0}, file->path);

    if (line != 0)
        (void)snprintf(finding->place, sizeof(finding->place), "%s:%d", file->path, line);
    return line == 0;
}

/* Returns the code of `sh -c CODE`, or NULL. Import's own wrappers only run their arguments. */
static const char *find_inline_code(const char *const *words)
{
    for (; words[0] != NULL && words[1] != NULL && words[2] != NULL; words++)
        if (value_is_in("sh bash dash ", value_base_name(words[0])) &&
            strcmp(words[1], "-c") == 0 && strstr(words[2], "\"$@\"") == NULL)
            return words[2];
    return NULL;
}

static bool accept_check(const struct conf *conf, const struct conf_check *check, FILE *err)
{
    struct finding finding = {.has_weight = check->weight != 0};
    const char *words[CONF_ARGUMENTS_MAX + 1] = {NULL};

    for (unsigned i = 0; i < check->target.count; i++)
        words[i] = conf_word(conf, &check->target, i);
    const char *code = find_inline_code(words);

    if (code == NULL)
        (void)executed_visit_possible(words, examine_file, &finding);
    else if (stopper_find_line(code, finding.has_weight) != 0)
        (void)snprintf(finding.place, sizeof(finding.place), "its command in " CONF_FILE_DEFAULT);
    return finding.place[0] == '\0' ||
           CLI_FAIL(false, err,
                    "check %s: %s stops keepalived, and does not fail afterwards. After the "
                    "migration, the VIP would stay on a host whose service is dead.\n"
                    "Add 'exit 1' after that command, as in: "
                    "{ systemctl stop keepalived; exit 1; }%s",
                    check->name, finding.place,
                    finding.has_weight ? "\nAlso delete the check's weight from " CONF_FILE_DEFAULT
                                         "."
                                       : "");
}

bool stopper_accept_checks(const struct conf *conf, FILE *err)
{
    bool ret = true;

    for (unsigned i = 0; i < conf->check_count; i++)
        if (conf->checks[i].kind == CONF_CHECK_EXEC)
            ret &= accept_check(conf, &conf->checks[i], err);
    return ret;
}
