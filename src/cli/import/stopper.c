// SPDX-License-Identifier: MIT
/*
 * After the migration, a command that stops keepalived does nothing, so such a check would never
 * move the VIP. Import warns of every mention of keepalived. A refusal must be surer than that, so
 * this module looks for a plain stop after which nothing fails or drains.
 */
#include "import/stopper.h"

#include "base/shell.h"
#include "base/value.h"

#include "common/bits.h"
#include "script/executed.h"
#include "shared/invocation.h"
#include "text/textfile.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

constexpr size_t SCRIPT_BYTES = 64 * 1024;

#define FUNCTIONS_MAX 32
#define CALLS_MAX     128 /* scripts and functions read for one check; ends a recursion too */

#define WRAPPERS "sudo exec nohup env timeout command sh bash source . "
#define MANAGERS "systemctl service rc-service invoke-rc.d supervisorctl monit docker podman "
#define NAMES    "keepalived keepalived.service snap.keepalived.daemon "
/* The options with which kill and its relatives still end the process. */
#define ENDING_OPTIONS "-9 -15 -KILL -TERM -SIGKILL -SIGTERM -f -q -v -w -x "
/* Commands that may test the service again. */
#define TESTS "pidof pgrep ps grep nc test [ [[ "

enum effect {
    EFFECT_NONE,
    EFFECT_STOP, /* stops keepalived, and succeeds once that is gone */
    EFFECT_KILL, /* stops keepalived, and fails once that is gone */
    EFFECT_TEST, /* may fail */
};

struct search {
    bool is_failure_enough;
    unsigned calls;
    unsigned drains; /* seen so far, in any script */
};

struct function {
    char name[SHELL_WORD_BYTES];
    struct shell body;
};

struct script {
    struct search *search;
    const char *text;
    struct function functions[FUNCTIONS_MAX];
    unsigned function_count;
    int depth;        /* of the blocks and calls around the current command */
    enum effect last; /* of the previous command */
    bool has_drained; /* in the current block */
    int stop_line;    /* of a stop after which nothing has failed or drained yet, or 0 */
    int stop_depth;   /* the least depth since that stop */
    bool is_over;     /* the script has exited after that stop */
};

static int find_line_in_file(struct search *search, const char *path);

/* --- commands --- */

static bool has_word(const struct shell_command *command, const char *list)
{
    for (unsigned i = 0; i < command->count; i++)
        if (value_is_in(list, basename(command->words[i])))
            return true;
    return false;
}

/* Skips wrappers such as sudo, with their options and numbers. */
static const char *find_program(const struct shell_command *command)
{
    unsigned i = 0;

    while (i + 1 < command->count && (value_is_in(WRAPPERS, basename(command->words[i])) ||
                                      (i > 0 && strspn(command->words[i], "-0123456789") > 0)))
        i++;
    return command->words[i];
}

/* Returns the name of the function that the command begins to define, or nullptr. */
static const char *find_definition(const struct shell_command *command)
{
    if (command->count > 1 && strcmp(command->words[0], "function") == 0)
        return command->words[1];
    return command->is_function ? command->words[0] : nullptr;
}

/* Returns how the command changes the nesting of blocks. */
static int find_step(const struct shell_command *command)
{
    if (value_is_in("if case do { ", command->words[0]) ||
        (find_definition(command) != nullptr && has_word(command, "{ ")))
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
        kills |= value_is_in("kill killall pkill ", basename(word));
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

static enum effect find_effect(struct search *search, const struct shell_command *command)
{
    const char *program = find_program(command);
    const char *name = basename(program);

    if (value_is_in("kill killall pkill ps pgrep pidof ", name) && kills_keepalived(command))
        return EFFECT_KILL;
    if ((value_is_in(MANAGERS "keepalived ", name) || name[0] == '$') && stops_keepalived(command))
        return EFFECT_STOP;
    if (program[0] == '/' && find_line_in_file(search, program) != 0)
        return EFFECT_STOP;
    return value_is_in(TESTS, name) || has_word(command, "is-active -0 ") ? EFFECT_TEST
                                                                          : EFFECT_NONE;
}

/* One script may serve as check and as notify script, and choose by its arguments. */
static bool chooses_by_argument(const struct shell_command *command, const char *text)
{
    if (strcmp(command->words[0], "case") == 0)
        return strstr(text, "$1") != nullptr || strstr(text, "${1") != nullptr ||
               strstr(text, "$3") != nullptr;
    return has_word(command, "$1 $3 ") && has_word(command, "= == ");
}

/* --- scripts --- */

static void define(struct script *script, struct shell *shell, const struct shell_command *command)
{
    struct shell_command brace;

    if (!has_word(command, "{ "))
        (void)shell_read_command(shell, &brace);
    if (script->function_count < FUNCTIONS_MAX) {
        struct function *one = &script->functions[script->function_count++];

        memcpy(one->name, find_definition(command), sizeof(one->name));
        one->body = *shell;
    }
    skip_block(shell);
}

static const struct function *find_function(const struct script *script, const char *name)
{
    for (unsigned i = 0; i < script->function_count; i++)
        if (strcmp(script->functions[i].name, name) == 0)
            return &script->functions[i];
    return nullptr;
}

static void read_exit(struct script *script, const struct shell_command *command)
{
    const char *status = command->count > 1 ? command->words[1] : "$?";
    const bool fails = strcmp(status, "$?") == 0
                           ? script->last == EFFECT_KILL || script->last == EFFECT_TEST
                           : strcmp(status, "0") != 0;

    if (command->link == '|' && script->last == EFFECT_STOP)
        return;
    if (fails && script->search->is_failure_enough)
        script->stop_line = 0;
    script->is_over = script->stop_line != 0 && script->depth == script->stop_depth &&
                      command->link == '\0' && strcmp(command->words[0], "exit") == 0;
}

/* Returns false if the rest of the block does not follow from the stop. */
static bool read_program(struct script *script, const struct shell_command *command)
{
    struct search *search = script->search;
    const unsigned drains = search->drains;

    script->last = find_effect(search, command);
    search->drains += has_word(command, "drain ") ? 1 : 0;
    script->has_drained |= search->drains != drains;
    const bool fails = strcmp(basename(command->words[0]), "false") == 0 ||
                       (script->last == EFFECT_KILL && (strstr(script->text, "set -e") != nullptr ||
                                                        strstr(script->text, "sh -e") != nullptr));

    if (script->has_drained || (fails && search->is_failure_enough)) {
        script->stop_line = 0;
    } else if (script->last == EFFECT_STOP || script->last == EFFECT_KILL) {
        if (script->stop_line != 0) /* an exit in a deeper block belongs to this other stop */
            return script->depth == script->stop_depth;
        script->stop_line = command->line;
        script->stop_depth = script->depth;
    }
    return true;
}

/* Reads the script or a function. The body of a function counts where the function is called. */
static void read_body(struct script *script, struct shell shell)
{
    const int outside = script->depth++;
    struct shell_command command;

    while (!script->is_over && script->depth > outside && shell_read_command(&shell, &command)) {
        const struct function *function = find_function(script, command.words[0]);
        const int step = find_definition(&command) == nullptr ? find_step(&command) : 0;
        bool follows = true;

        script->depth += step;
        if (find_definition(&command) != nullptr)
            define(script, &shell, &command);
        else if (script->stop_line == 0 && chooses_by_argument(&command, script->text))
            follows = false;
        else if (value_is_in("else elif ;; ", command.words[0]))
            follows = script->stop_line == 0 || script->depth > script->stop_depth;
        else if (value_is_in("exit return ", command.words[0]))
            read_exit(script, &command);
        else if (function != nullptr && script->search->calls++ < CALLS_MAX)
            read_body(script, function->body);
        else if (step == 0 && !value_is_in("then ( ) ", command.words[0]))
            follows = read_program(script, &command);
        if (!follows) {
            skip_block(&shell);
            script->depth--;
        }
        script->has_drained &= step >= 0 || script->depth == outside;
        if (script->depth < script->stop_depth)
            script->stop_depth = script->depth;
    }
    script->depth = outside;
}

static int find_line(struct search *search, const char *text)
{
    struct script script = {.search = search, .text = text};

    read_body(&script, (struct shell){.at = text, .line = 1});
    if (!script.is_over)
        read_exit(&script, &(struct shell_command){.words = {"exit"}, .count = 1});
    return script.stop_line;
}

static int find_line_in_file(struct search *search, const char *path)
{
    char *text = search->calls++ < CALLS_MAX ? malloc(SCRIPT_BYTES) : nullptr;
    const ssize_t length = text != nullptr ? textfile_read(path, 0, text, SCRIPT_BYTES) : -1;
    const bool is_whole_text =
        length > 0 && (size_t)length < SCRIPT_BYTES - 1 && strlen(text) == (size_t)length;
    const int ret = is_whole_text ? find_line(search, text) : 0;

    free(text);
    return ret;
}

int stopper_find_line(const char *script, bool is_failure_enough)
{
    return find_line(&(struct search){.is_failure_enough = is_failure_enough}, script);
}

/* --- checks --- */

struct finding {
    bool is_failure_enough;
    char place[CONF_PATH_MAX + 16];
};

static bool examine_file(void *arg, const struct executed_file *file)
{
    struct finding *finding = arg;
    const int line =
        find_line_in_file(&(struct search){finding->is_failure_enough, 0, 0}, file->path);

    if (line != 0)
        (void)snprintf(finding->place, sizeof(finding->place), "%s:%d", file->path, line);
    return line == 0;
}

/* Returns the code of `sh -c CODE`, or nullptr. Import's own wrappers only run their arguments. */
static const char *find_inline_code(const char *const *words)
{
    for (; words[0] != nullptr && words[1] != nullptr && words[2] != nullptr; words++)
        if (value_is_in("sh bash dash ", basename(words[0])) && strcmp(words[1], "-c") == 0 &&
            strstr(words[2], "\"$@\"") == nullptr)
            return words[2];
    return nullptr;
}

static bool is_weight_enough(const struct conf *conf, const struct conf_check *check,
                             const int *leads)
{
    EACH_BIT (i, conf_check_vips(conf, check))
        if (check->weight != 0 && (!conf->vips[i].preempt || leads[i] + check->weight >= 0))
            return false;
    return true;
}

static bool accept_check(const struct conf *conf, const struct conf_check *check, const int *leads,
                         FILE *err)
{
    struct finding finding = {.is_failure_enough = is_weight_enough(conf, check, leads)};
    const char *words[CONF_ARGUMENTS_MAX + 1] = {nullptr};

    (void)conf_arguments(conf, &check->target, words);
    const char *code = find_inline_code(words);

    if (code == nullptr)
        (void)executed_visit_possible(words, examine_file, &finding);
    else if (stopper_find_line(code, finding.is_failure_enough) != 0)
        (void)snprintf(finding.place, sizeof(finding.place), "its command in " CONF_FILE_DEFAULT);
    return finding.place[0] == '\0' ||
           CLI_FAIL(false, err,
                    "check %s: %s stops keepalived, and %s. After the "
                    "migration, the VIP would stay on a host whose service is dead.\n"
                    "Make sure that 'exit 1' follows that command, as in: "
                    "{ systemctl stop keepalived; exit 1; }\n"
                    "For a database, also set preempt_delay = never in its vip section, or a "
                    "repaired node takes the VIP back with old data.%s",
                    check->name, finding.place,
                    finding.is_failure_enough ? "does not fail afterwards"
                                              : "the check's weight does not move the VIP",
                    check->weight != 0 ? "\nAlso delete the check's weight from " CONF_FILE_DEFAULT
                                         ". If vipgossipd runs, reload it."
                                       : "");
}

bool stopper_accept_checks(const struct conf *conf, const int leads[static VIPS_MAX], FILE *err)
{
    bool ret = true;

    for (unsigned i = 0; i < conf->check_count; i++)
        if (conf->checks[i].kind == CONF_CHECK_EXEC)
            ret &= accept_check(conf, &conf->checks[i], leads, err);
    return ret;
}
