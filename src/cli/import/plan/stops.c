// SPDX-License-Identifier: MIT
/*
 * A command is read from the left, up to a program that is known here. Any wrapper, with any
 * options, may therefore come first, and no list of wrappers is needed.
 *
 * The result decides a refusal, so only plain commands count. reliance.c finds every mention.
 */
#include "plan/stops.h"

#include "base/input.h"
#include "base/local_host.h"
#include "base/shell.h"
#include "base/value.h"

#include "text/textfile.h"

#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

constexpr size_t SCRIPT_BYTES = 64 * 1024;
constexpr unsigned FILES_MAX = 128; /* read for one command */
constexpr unsigned DEPTH_MAX = 8;   /* of scripts and inline code */

/* Programs whose arguments are text, or run on another host. */
#define MESSENGERS "echo printf logger mail mailx sendmail wall ssh "
/* Programs that only look at what their arguments name. */
#define READERS  "[ [[ test cat grep ls pgrep pidof ps "
#define KILLERS  "kill killall pkill "
#define MANAGERS "systemctl service rc-service invoke-rc.d snap supervisorctl monit docker podman "
#define NAMES    "keepalived keepalived.service snap.keepalived.daemon "
#define SHELLS   "@(?(*/)?(ba|da)sh|source|.)"
/* The options with which kill and its relatives still end the process. */
#define ENDING_SIGNAL  "?(-)@(9|15|?(SIG)@(KILL|TERM))"
#define ENDING_OPTIONS "-f -q -u -v -w -x "

struct search {
    struct arena arena;
    enum stops_scope scope;
    unsigned file_count;
    unsigned depth;
    const char *open[DEPTH_MAX + 1]; /* the scripts that are being read, outermost first */
    unsigned open_count;
};

static struct stops search_text(struct search *search, const char *text, const char *path);

/* --- words --- */

static bool matches(const char *pattern, const char *word)
{
    return fnmatch(pattern, word, FNM_EXTMATCH) == 0;
}

static bool ends_stage(const char *word)
{
    return strcmp(word, SHELL_PIPE) == 0;
}

/* Searches the words up to the end of their stage of a pipeline. */
static bool has_word(const char *const *words, const char *list)
{
    for (; *words != nullptr && !ends_stage(*words); words++)
        if (value_is_in(list, basename(*words)))
            return true;
    return false;
}

static bool is_any(const struct stops *stops)
{
    return stops->any.is_found || stops->start.is_found;
}

/* --- commands --- */

/* Reads an order to a service manager or an init script. A stop succeeds even if keepalived is not
 * running. */
static struct stops read_order(const char *const *words)
{
    if (!has_word(words, NAMES))
        return (struct stops){};
    const bool is_now = has_word(words, "--now ");
    const bool stops = has_word(words, "stop ") || (is_now && has_word(words, "disable mask "));
    const bool restarts = has_word(words, "restart ");
    const bool interrupts = stops || restarts || has_word(words, "try-restart condrestart ");

    return (struct stops){.any.is_found = interrupts,
                          .silent.is_found = interrupts,
                          .start.is_found = restarts ||
                                            has_word(words, "start reload-or-restart ") ||
                                            (is_now && has_word(words, "enable ")),
                          .stays_away = stops};
}

static bool is_ending_option(const char *const *option)
{
    if (value_is_in("-s --signal ", *option))
        return option[1] != nullptr && matches(ENDING_SIGNAL, option[1]);
    return value_is_in(ENDING_OPTIONS, *option) || matches(ENDING_SIGNAL, *option);
}

/* Reads `killall keepalived`, `kill $(pidof keepalived)` or `... | xargs kill`. Those fail if
 * keepalived is not running, unless a manager or `xargs -r` runs them. */
static struct stops read_kill(const char *const *words)
{
    bool is_named = false;
    bool kills = false;
    bool succeeds = false;

    for (; *words != nullptr && !(kills && ends_stage(*words)); words++) {
        if (kills && **words == '-' && !is_ending_option(words))
            return (struct stops){};
        kills |= value_is_in(KILLERS, basename(*words));
        succeeds |= value_is_in(MANAGERS "-r --no-run-if-empty ", basename(*words));
        is_named |= matches("?(*[ /])keepalived?(.pid|.service)?([) ]*)", *words);
        if (!kills && strcmp(*words, "-v") == 0 && words[1] != nullptr)
            words++; /* as in grep -v keepalived */
    }
    return (struct stops){.any.is_found = is_named,
                          .silent.is_found = is_named && (succeeds || *words != nullptr),
                          .stays_away = is_named};
}

/* Returns true if the words run keepalived's own program as a daemon. */
static bool runs_daemon(const char *const *words, const char *before)
{
    const char *next = words[1] != nullptr ? words[1] : "";

    return matches("?(sudo|exec|nohup|setsid)", basename(before)) &&
           (matches("*([!=])bin/keepalived", *words) ||
            (strcmp(*words, "keepalived") == 0 && next[0] == '-')) &&
           !matches("@(-[hv]|--help|--version|--signum*)", next) &&
           !has_word(words, "-t --config-test ");
}

/* Returns the file that a word may name, or nullptr. Where a script does not spell out the
 * directory, its own is the likeliest. */
static const char *find_file(struct search *search, const char *word, const char *before)
{
    if (word[0] == '/')
        return word;
    if (strchr(word, '/') == nullptr && !matches(SHELLS, before))
        return strcmp(basename(before), "env") == 0 ? local_find_program(&search->arena, word)
                                                    : nullptr;
    if (search->open_count == 0)
        return nullptr;
    const char *script = search->open[search->open_count - 1];

    return arena_format(&search->arena, "%.*s%s", (int)(basename(script) - script), script,
                        basename(word));
}

/* Searches a file that is executable, or that the word before it reads as a script. Files in /proc
 * report a size of 0, and reading some of them blocks. */
static struct stops search_file(struct search *search, const char *word, const char *before)
{
    const char *path = find_file(search, word, before);
    struct stops ret = {};
    struct stat status;

    if (path == nullptr || stat(path, &status) < 0 || !S_ISREG(status.st_mode) ||
        status.st_size == 0 || include_is_same(path, search->open, search->open_count) ||
        ((status.st_mode & S_IXUSR) == 0 && !matches("@(" SHELLS "|-?)", before)) ||
        search->file_count++ >= FILES_MAX)
        return ret;
    char *text = malloc(SCRIPT_BYTES);
    const ssize_t length = text != nullptr ? textfile_read(path, 0, text, SCRIPT_BYTES) : -1;

    search->open[search->open_count++] = path;
    if (length > 0 && strlen(text) == (size_t)length)
        ret = search_text(search, text, path);
    search->open_count--;
    free(text);
    return ret;
}

/* Reads the first word as a program, or as code for a shell. */
static struct stops read_program(struct search *search, const char *const *words,
                                 const char *before)
{
    struct stops ret = {};

    if (value_is_in(MANAGERS, basename(*words)) || matches("*/@(init|rc).d/keepalived", *words))
        return read_order(words);
    if (matches("+([A-Za-z0-9_])=$(*)", *words))
        return search_text(search, strchr(*words, '(') + 1, nullptr);
    if (matches("--command=*", *words))
        return search_text(search, strchr(*words, '=') + 1, nullptr);
    if (matches("@(-*([a-z])c|--command|eval)", before) ||
        (strcmp(before, "--") == 0 && strchr(*words, ' ') != nullptr))
        ret = search_text(search, *words, nullptr);
    else if (**words == '$')
        ret = read_order(words);
    ret.start.is_found |= runs_daemon(words, before);
    return is_any(&ret) ? ret : search_file(search, *words, before);
}

static struct stops read_command(struct search *search, const char *const *words)
{
    const char *before = "";
    bool is_inert = false;
    struct stops ret = {};

    for (const char *const *at = words; *at != nullptr && !is_any(&ret); before = *at++) {
        is_inert = !ends_stage(*at) && (is_inert || value_is_in(MESSENGERS READERS, basename(*at)));
        if (is_inert)
            continue;
        if (value_is_in(KILLERS, basename(*at)))
            return read_kill(words);
        ret = read_program(search, at, before);
    }
    return ret;
}

/* --- scripts --- */

/* A command of a script, with its words as a list that ends with nullptr. */
struct command {
    struct shell_command read;
    const char *words[SHELL_WORDS_MAX + 1];
    char function[SHELL_WORD_BYTES]; /* the name, if `opens_function` */
    bool may_open_function;          /* a brace that follows this command does */
    bool opens_function;
};

static bool next_command(struct shell *shell, struct command *command)
{
    if (!shell_read_command(shell, &command->read))
        return false;
    command->words[0] = command->read.words[0];
    for (unsigned i = 1; i <= command->read.count; i++)
        command->words[i] = i < command->read.count ? command->read.words[i] : nullptr;
    const bool is_definition = strcmp(command->words[0], "function") == 0;

    if (!value_is_in("( ) { ", command->words[0]))
        (void)snprintf(command->function, sizeof(command->function), "%s",
                       command->read.words[is_definition && command->read.count > 1 ? 1 : 0]);
    command->opens_function =
        (is_definition || command->may_open_function) && has_word(command->words, "{ ");
    command->may_open_function = is_definition || strcmp(command->words[0], ")") == 0;
    return true;
}

static bool chooses_by_argument(const struct command *command, const char *text)
{
    if (strcmp(command->words[0], "case") == 0)
        return strstr(text, "$1") != nullptr || strstr(text, "${1") != nullptr ||
               strstr(text, "$3") != nullptr;
    return has_word(command->words, "$1 $3 ") && has_word(command->words, "= == ");
}

static void skip_block(struct shell *shell)
{
    struct command command = {};

    for (int depth = 0; depth >= 0 && next_command(shell, &command);)
        if (command.opens_function || value_is_in("if case do { ", command.words[0]))
            depth++;
        else if (value_is_in("fi esac done } ", command.words[0]))
            depth--;
}

/* Returns the words outside the blocks that a script chooses by its arguments, with a blank around
 * each. Returns nullptr if the script has no such block. The caller frees the list. */
static char *list_plain_words(const char *text)
{
    struct shell shell = {.at = text};
    struct command command = {};
    bool has_several_jobs = false;
    char *ret = nullptr;
    size_t size = 0;
    FILE *list = open_memstream(&ret, &size);

    if (list == nullptr)
        return nullptr;
    while (next_command(&shell, &command)) {
        if (chooses_by_argument(&command, text)) {
            has_several_jobs = true;
            skip_block(&shell);
            continue;
        }
        for (const char *const *word = command.words; *word != nullptr; word++)
            (void)fprintf(list, " %s ", *word);
    }
    if (fclose(list) == 0 && has_several_jobs)
        return ret;
    free(ret);
    return nullptr;
}

/* Returns true for a block that the script chooses by its arguments, and for a function that only
 * such blocks call. The first mention of a function is its definition. */
static bool is_another_job(const struct command *command, const char *text, const char *plain_words)
{
    char name[SHELL_WORD_BYTES + 2];

    if (!command->opens_function)
        return chooses_by_argument(command, text);
    (void)snprintf(name, sizeof(name), " %s ", command->function);
    const char *definition = strstr(plain_words, name);

    return definition == nullptr || strstr(definition + 1, name) == nullptr;
}

/* Returns true if the next command, apart from messages, is `exit` with an error. Also returns true
 * if the previous command `has_failed`, and is the script's last. */
static bool fails_next(struct shell shell, bool has_failed)
{
    bool has_left_block = false;
    struct shell_command next;

    while (shell_read_command(&shell, &next)) {
        const char *name = basename(next.words[0]);

        if (next.link == (has_failed ? '&' : '|'))
            return false;
        if (value_is_in(MESSENGERS, name))
            has_failed = false;
        else if (value_is_in("} ) ", name))
            has_left_block = true; /* perhaps a function, so the next command need not follow */
        else if (strcmp(name, "fi") != 0)
            return !has_left_block && strcmp(name, "exit") == 0 && next.count == 2 &&
                   matches("[1-9]*", next.words[1]);
    }
    return has_failed;
}

/* Decides whether the script fails after a command that stops keepalived. A script that it has run
 * may have failed already, but only `exec` and `source` let that end this one. */
static void look_ahead(struct stops *found, const struct command *command, const struct shell *rest)
{
    const bool has_failed = !found->silent.is_found;

    if (!found->any.is_found || (has_failed && value_is_in("exec source . ", command->words[0])))
        return;
    if (fails_next(*rest, has_failed))
        found->silent = (struct stop){};
    else
        found->silent.is_found = true;
}

/* Keeps the first finding. The innermost file gives its place. */
static void keep_first(struct stop *first, const struct stop *found, const char *path, int line)
{
    if (first->is_found || !found->is_found)
        return;
    *first = *found;
    if (first->place[0] == '\0' && path != nullptr)
        (void)snprintf(first->place, sizeof(first->place), "%s:%d", path, line);
}

/* `path` is nullptr for inline code. */
static struct stops search_text(struct search *search, const char *text, const char *path)
{
    struct shell shell = {.at = text, .line = 1};
    struct command command = {};
    struct stops ret = {};

    if (search->depth == DEPTH_MAX)
        return ret;
    char *plain_words = search->scope == STOPS_PLAIN ? list_plain_words(text) : nullptr;

    search->depth++;
    while (next_command(&shell, &command)) {
        if (plain_words != nullptr && is_another_job(&command, text, plain_words)) {
            skip_block(&shell);
            continue;
        }
        struct stops found = read_command(search, command.words);

        look_ahead(&found, &command, &shell);
        keep_first(&ret.any, &found.any, path, command.read.line);
        keep_first(&ret.silent, &found.silent, path, command.read.line);
        keep_first(&ret.start, &found.start, path, command.read.line);
        ret.stays_away |= found.stays_away;
    }
    search->depth--;
    free(plain_words);
    return ret;
}

struct stops stops_find(const char *const *words, enum stops_scope scope)
{
    struct search search = {.scope = scope};
    const struct stops ret = read_command(&search, words);

    arena_clear(&search.arena);
    return ret;
}
