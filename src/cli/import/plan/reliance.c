// SPDX-License-Identifier: MIT
/*
 * reliance: finds scripts that control or look for keepalived itself. Many check scripts cause a
 * failover with `systemctl stop keepalived`, which does nothing after the migration.
 *
 * The search only looks at words, so it may report false positives. Every mention of keepalived
 * counts, except in a comment, in a message, after `grep -v`, or in the path of a script or log. So
 * does any use of a variable whose value mentions keepalived.
 *
 * The same search finds scripts that sleep or start a replication. Their node must not take a VIP
 * before they are done.
 */
#include "plan/reliance.h"

#include "base/input.h"
#include "base/local_host.h"
#include "base/value.h"

#include "common/array.h"
#include "text/textfile.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/stat.h>
#include <unistd.h>

#define SCRIPTS_MAX   16
#define VARIABLES_MAX 16
#define WORD_BYTES    256
#define SLEEP_MAX_MS  3600000

constexpr size_t SCRIPT_BYTES_MAX = 256 * 1024;

/* Words that may precede a program name or an assignment. */
#define SHELL_PREFIXES \
    "if then elif else do while until sudo export local readonly declare typeset "
/* Programs whose arguments are only messages. */
#define PRINT_PROGRAMS "echo printf print logger log mail mailx sendmail wall curl wget tee "
/* A path named "keepalived" in one of these directories is data, not the program or service. */
#define DATA_DIRECTORIES "etc log lib libexec share opt tmp "
/* Commands of Redis and PostgreSQL, and pairs of words of MySQL, that start a replication. */
#define REPLICATION_WORDS                                                                \
    "slaveof replicaof pg_basebackup pg_rewind start-slave start-replica change-master " \
    "change-replication "

struct search {
    struct arena *arena;
    struct reliance result;
    const char *scripts[SCRIPTS_MAX]; /* queue of scripts to read */
    unsigned script_count;
    unsigned named_count;                      /* how many the command names directly */
    char variables[VARIABLES_MAX][WORD_BYTES]; /* variables whose values mention keepalived */
    unsigned variable_count;
};

/* The role of the next word. */
enum role {
    ROLE_PROGRAM,
    ROLE_ARGUMENT,
    ROLE_MESSAGE, /* an argument of one of the PRINT_PROGRAMS */
    ROLE_VALUE,   /* the value of an assignment */
};

/* The state of the shell pipeline being scanned. */
struct command {
    enum role role;
    enum role outer; /* the role outside the command substitution */
    unsigned depth;  /* nesting of command substitutions */
    bool in_backticks;
    char quote;       /* the open quote, or 0 */
    bool is_text;     /* inside a quoted message or value: ignore separators */
    bool has_mention; /* a message mentions keepalived, and may be piped to a shell */
    bool is_grep;
    char previous[WORD_BYTES];
    char variable[WORD_BYTES]; /* the variable being assigned */
};

static bool ends_with(const char *text, const char *end)
{
    return strlen(text) >= strlen(end) && strcmp(text + strlen(text) - strlen(end), end) == 0;
}

static void add_path(struct search *search, const char *path)
{
    struct stat status;

    if (include_is_same(path, search->scripts, search->script_count))
        return;
    /* Skip files of size 0: files in /proc report that size, and reading some of them blocks. */
    if (search->script_count < SCRIPTS_MAX && stat(path, &status) == 0 && S_ISREG(status.st_mode) &&
        status.st_size > 0 && (size_t)status.st_size <= SCRIPT_BYTES_MAX)
        search->scripts[search->script_count++] = arena_text(search->arena, path, strlen(path));
}

/* Queues a script. Its path may contain a variable or exist only on another host, so also look next
 * to the file that names it. */
static void add_script(struct search *search, const char *word, const char *named_in)
{
    char beside[2 * WORD_BYTES];
    const int length = snprintf(beside, sizeof(beside), "%.*s%s",
                                (int)(basename(named_in) - named_in), named_in, basename(word));

    if (word[0] == '/')
        add_path(search, word);
    if ((strchr(word, '/') != nullptr || ends_with(word, ".sh")) && length < (int)sizeof(beside))
        add_path(search, beside);
}

static bool names_keepalived(const char *text)
{
    return strstr(text, "eepalived") != nullptr; /* also matches "grep [k]eepalived" */
}

/* Returns true if the path is keepalived's program, unit, PID file or run directory, rather than a
 * script or log that is merely named after it. */
static bool is_keepalived_file(const char *path)
{
    const char *name = basename(path);
    const char *directory = name > path ? name - 1 : name;
    char parent[WORD_BYTES];

    if (ends_with(name, ".pid"))
        return names_keepalived(name) || strcmp(name, "vrrp.pid") == 0;
    if (strstr(path, "run/keepalived/") != nullptr || strstr(name, "keepalived.service") != nullptr)
        return true;
    if (strcmp(name, "keepalived") != 0)
        return false;
    (void)snprintf(parent, sizeof(parent), "%.*s", (int)(directory - path), path);
    return !value_is_in(DATA_DIRECTORIES, basename(parent));
}

static bool is_mention(const struct search *search, const char *word)
{
    for (unsigned i = 0; i < search->variable_count; i++)
        if (strcmp(search->variables[i], word) == 0)
            return true;
    if (strchr(word, '/') != nullptr || ends_with(word, ".sh") || ends_with(word, ".log") ||
        ends_with(word, ".conf"))
        return is_keepalived_file(word);
    return names_keepalived(word) || value_is_in("keepalive PPID vrrp.pid ", word);
}

/* Starts tracking a variable. Returns false if the table is full. */
static bool add_variable(struct search *search, const char *name)
{
    if (search->variable_count == VARIABLES_MAX)
        return false;
    memcpy(search->variables[search->variable_count++], name, WORD_BYTES);
    return true;
}

/* Processes one word. Returns true if the word mentions keepalived, or is a program whose piped
 * input mentions keepalived and might be executed. */
static bool scan_word(struct search *search, struct command *command, const char *word, char next)
{
    const bool is_named = is_mention(search, word);

    switch (command->role) {
    case ROLE_MESSAGE:
        command->has_mention |= is_named;
        return false;
    case ROLE_VALUE:
        return is_named && !add_variable(search, command->variable);
    case ROLE_ARGUMENT:
        return is_named && !(command->is_grep && strcmp(command->previous, "-v") == 0);
    case ROLE_PROGRAM:
        break;
    }
    if (value_is_in(SHELL_PREFIXES, word) || word[0] == '-')
        return is_named;
    if (command->depth == 0 && next == '=') {
        command->role = ROLE_VALUE;
        (void)snprintf(command->variable, sizeof(command->variable), "%s", word);
        return false;
    }
    command->is_grep = ends_with(word, "grep") && !ends_with(word, "pgrep");
    /* The output of a substitution is not a message: it becomes part of another command. */
    command->role = command->depth == 0 && value_is_in(PRINT_PROGRAMS, basename(word))
                        ? ROLE_MESSAGE
                        : ROLE_ARGUMENT;
    return command->role != ROLE_MESSAGE && (is_named || command->has_mention);
}

static void begin_substitution(struct command *command)
{
    if (command->depth++ == 0)
        command->outer = command->role == ROLE_PROGRAM ? ROLE_ARGUMENT : command->role;
    command->role = ROLE_PROGRAM;
}

static void end_substitution(struct command *command)
{
    if (command->depth > 0 && --command->depth == 0)
        command->role = command->outer;
}

static void scan_quote(struct command *command, char quote)
{
    if (command->quote == quote) {
        command->quote = '\0';
        command->is_text = false;
    } else if (command->quote == '\0') {
        command->quote = quote;
        command->is_text = command->role == ROLE_MESSAGE || command->role == ROLE_VALUE;
    }
}

/* Handles a separator outside quoted text. */
static void scan_syntax(struct command *command, const char *at)
{
    if (strchr(";&|", *at) != nullptr) {
        command->role = ROLE_PROGRAM;
        command->has_mention &= *at == '|' && at[1] != '|';
    } else if (command->role == ROLE_VALUE && *at == '(') {
        command->role = ROLE_ARGUMENT; /* an array, or a call in another language */
    } else if (command->role == ROLE_VALUE && isspace((unsigned char)*at) != 0) {
        command->role = ROLE_PROGRAM;
    }
}

/* Handles the separator at `at`, and returns its length. */
static size_t scan_separator(struct command *command, const char *at)
{
    if ((at[0] == '\\' && at[1] != '\0' && strchr("\n\"'\\", at[1]) != nullptr) ||
        strncmp(at, ">&", 2) == 0 || strncmp(at, "&>", 2) == 0 || strncmp(at, "|\n", 2) == 0) {
        if (*at == '|')
            scan_syntax(command, at);
        return 2;
    }
    if (strchr("$<>", at[0]) != nullptr && at[1] == '(') {
        begin_substitution(command);
        return 2;
    }
    if (*at == '\n') /* a newline also closes a stray quote */
        *command = (struct command){.role = ROLE_PROGRAM};
    else if (*at == '`' && !command->in_backticks)
        begin_substitution(command);
    else if (*at == '`' || *at == ')')
        end_substitution(command);
    else if (*at == '"' || *at == '\'')
        scan_quote(command, *at);
    else if (!command->is_text || command->depth > 0)
        scan_syntax(command, at);
    command->in_backticks ^= *at == '`';
    return 1;
}

/* Returns the length of "sleep WORD", or 0 if that is not known. */
static int64_t parse_sleep(struct arena *arena, const char *word)
{
    static const struct {
        const char *suffix;
        int64_t seconds;
    } units[] = {{"", 1}, {"s", 1}, {"m", 60}, {"h", 3600}, {"d", 86400}};
    const char *suffix = word + strspn(word, "0123456789.");

    for (size_t i = 0; i < ARRAY_SIZE(units); i++)
        if (strcmp(suffix, units[i].suffix) == 0)
            return value_ms(arena, word, 0) * units[i].seconds;
    return 0;
}

static bool starts_replication(const char *previous, const char *word, const char *rest)
{
    char pair[2 * WORD_BYTES];

    (void)snprintf(pair, sizeof(pair), "%s-%s", previous, basename(word));
    for (char *at = pair; *at != '\0'; at++)
        *at = (char)tolower((unsigned char)*at);
    const char *alone = pair + strlen(previous) + 1;

    /* "replicaof no one" ends a replication. */
    return (value_is_in(REPLICATION_WORDS, alone) || value_is_in(REPLICATION_WORDS, pair)) &&
           strncasecmp(rest, " no one", strlen(" no one")) != 0;
}

static bool is_sleep(const char *word)
{
    return strcmp(basename(word), "sleep") == 0 || strcmp(word, "time.sleep") == 0;
}

/* Notes a word that takes time, or restarts keepalived. `rest` is the text after the word. */
static void scan_effect(struct search *search, const char *previous, const char *word,
                        const char *rest)
{
    struct reliance *result = &search->result;

    result->is_slow |= is_sleep(word) || starts_replication(previous, word, rest);
    if (is_sleep(previous) && result->sleep_ms < SLEEP_MAX_MS)
        result->sleep_ms += parse_sleep(search->arena, word);
    result->restarts |= (strcmp(previous, "restart") == 0 && is_mention(search, word)) ||
                        (strcmp(word, "restart") == 0 && is_mention(search, previous));
}

/* Returns the line of the first mention of keepalived that may matter, or 0. */
static int search_text(struct search *search, const char *text, const char *file)
{
    struct command command = {.role = ROLE_PROGRAM};
    int line = 1;
    int ret = 0;

    for (const char *at = text; *at != '\0';) {
        const size_t length = strspn(at, VALUE_ALPHANUMERICS "_./-");
        char word[WORD_BYTES];

        if (*at == '#' && command.quote == '\0' &&
            (at == text || isspace((unsigned char)at[-1]) != 0)) {
            at += strcspn(at, "\n");
            continue;
        }
        if (length == 0) {
            at += scan_separator(&command, at);
            line += at[-1] == '\n' ? 1 : 0;
            continue;
        }
        (void)snprintf(word, sizeof(word), "%.*s", (int)length, at);
        at += length;
        if (scan_word(search, &command, word, *at) && ret == 0)
            ret = line;
        if (command.role != ROLE_MESSAGE) {
            scan_effect(search, command.previous, word, at);
            add_script(search, word, file);
        }
        (void)snprintf(command.previous, sizeof(command.previous), "%s", word);
    }
    return ret;
}

/* Reads script number `index` into `text`. Returns false for a binary or a data file. */
static bool read_script(const struct search *search, unsigned index, char *text)
{
    const char *path = search->scripts[index];
    const ssize_t length = textfile_read(path, 0, text, SCRIPT_BYTES_MAX + 1);

    if (length <= 0)
        return false;
    return strlen(text) == (size_t)length &&
           (index < search->named_count || strncmp(text, "#!", 2) == 0 || ends_with(path, ".sh") ||
            ends_with(path, ".py"));
}

static void search_script(struct search *search, const char *text, const char *file)
{
    struct reliance *result = &search->result;
    const bool was_slow = result->is_slow;
    const int line = search_text(search, text, file);

    result->is_read = true;
    if (line != 0 && !result->is_found) {
        result->is_found = true;
        result->place = (struct place){file, line};
    }
    if (result->is_slow && !was_slow)
        result->slow_file = file;
}

struct reliance reliance_find(struct arena *arena, const struct words *command,
                              const char *configuration)
{
    struct search search = {.arena = arena};
    const char *program = local_find_program(arena, words_at(command, 0));
    const char *line = "";

    for (unsigned i = 0; i < command->count; i++)
        line = arena_format(arena, "%s %s", line, command->all[i]);
    if (program != nullptr)
        add_path(&search, program);
    const bool is_inline = search_text(&search, line, configuration) != 0;

    search.result.is_found = is_inline;
    search.named_count = search.script_count;

    char *text = malloc(SCRIPT_BYTES_MAX + 1);
    for (unsigned i = 0; text != nullptr && i < search.script_count; i++)
        if (read_script(&search, i, text))
            search_script(&search, text, search.scripts[i]);
    free(text);
    return search.result;
}
