// SPDX-License-Identifier: MIT
#include "reliance.h"

#include "local.h"
#include "value.h"

#include <ctype.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define SCRIPTS_MAX      16
#define SCRIPT_BYTES_MAX ((size_t)256 * 1024)
#define VARIABLES_MAX    16
#define WORD_BYTES       256

/* What may stand before the name of a program. */
#define PREFIXES "if then elif else do while until sudo exec export local sh bash -c "
/* Their arguments are messages. */
#define PRINTERS "echo printf print logger log mail mailx sendmail wall curl wget tee "
#define CONTROLLERS                                                                             \
    "systemctl rc-service invoke-rc.d initctl start-stop-daemon supervisorctl monit sv s6-svc " \
    "docker podman kill os.kill killall pkill killproc pgrep pidof ps "

struct search {
    struct pool *pool;
    const char *scripts[SCRIPTS_MAX]; /* to be read, in this order */
    unsigned script_count;
    unsigned named_count;                      /* the first ones, which the command itself names */
    char variables[VARIABLES_MAX][WORD_BYTES]; /* set from keepalived's name */
    unsigned variable_count;
};

/* One pipeline, as far as it has been read. */
struct command {
    char previous[WORD_BYTES];
    char assigns[WORD_BYTES]; /* the variable that it sets, or "" */
    bool has_program;         /* in this stage of the pipeline */
    bool is_message;          /* likewise */
    unsigned depth;           /* of $() within a message */
    bool has_grep;
    bool has_controller;
    bool has_keepalived;
};

static const char *base_of(const char *path)
{
    const char *slash = strrchr(path, '/');

    return slash != NULL ? slash + 1 : path;
}

static bool ends_with(const char *text, const char *end)
{
    return strlen(text) >= strlen(end) && strcmp(text + strlen(text) - strlen(end), end) == 0;
}

static void add_path(struct search *search, const char *path)
{
    struct stat status;

    for (unsigned i = 0; i < search->script_count; i++) {
        if (strcmp(search->scripts[i], path) == 0)
            return;
    }
    /* The files of /proc have no size, and reading some of them blocks. */
    if (search->script_count < SCRIPTS_MAX && stat(path, &status) == 0 && S_ISREG(status.st_mode) &&
        status.st_size > 0 && (size_t)status.st_size <= SCRIPT_BYTES_MAX)
        search->scripts[search->script_count++] = pool_text(search->pool, path, strlen(path));
}

/* The directory of a script may be a variable, or on another host. */
static void add_script(struct search *search, const char *word, const char *named_in)
{
    char beside[2 * WORD_BYTES];
    const int length = snprintf(beside, sizeof(beside), "%.*s%s",
                                (int)(base_of(named_in) - named_in), named_in, base_of(word));

    if (word[0] == '/')
        add_path(search, word);
    if ((strchr(word, '/') != NULL || ends_with(word, ".sh")) && length < (int)sizeof(beside))
        add_path(search, beside);
}

/* Returns true for its init script and its binary. */
static bool runs_keepalived(const char *word)
{
    return ends_with(word, ".d/keepalived") || ends_with(word, "bin/keepalived");
}

static bool names_keepalived(const struct search *search, const char *word)
{
    for (unsigned i = 0; i < search->variable_count; i++) {
        if (strcmp(search->variables[i], word) == 0)
            return true;
    }
    /* grep [k]eepalived */
    return value_is_in("keepalive eepalived PPID keepalived.service ", word) ||
           (strstr(word, "keepalived") != NULL && strpbrk(word, "/.") == NULL) ||
           (ends_with(word, ".pid") && (strstr(base_of(word), "keepalived") != NULL ||
                                        strcmp(base_of(word), "vrrp.pid") == 0));
}

/* Returns true if the word is a command's verb, or the name of a function such as stop_service. */
static bool is_verb(const char *word)
{
    return strstr(word, "stop") != NULL || strstr(word, "kill") != NULL ||
           strstr(word, "start") != NULL;
}

static void take_word(const struct search *search, struct command *command, const char *word,
                      bool is_assigned)
{
    const char *name = base_of(word);
    const bool is_program = !command->has_program && !value_is_in(PREFIXES, name);

    if ((is_program && is_assigned) || value_is_in("for read ", command->previous)) {
        (void)snprintf(command->assigns, sizeof(command->assigns), "%s", word);
    } else if (is_program && value_is_in(PRINTERS, name)) {
        command->is_message = true;
    } else if (!command->is_message &&
               !(command->has_grep && strcmp(command->previous, "-v") == 0)) {
        const bool is_named = names_keepalived(search, word);
        const char *before = base_of(command->previous);
        const bool is_object =
            is_named && (strcmp(before, "service") == 0 ||
                         (command->assigns[0] == '\0' && value_is_in("stop restart ", before)));

        command->has_grep |= ends_with(name, "grep");
        command->has_keepalived |= is_named || runs_keepalived(word);
        command->has_controller |= value_is_in(CONTROLLERS, name) || is_object ||
                                   runs_keepalived(word) ||
                                   (is_program && name == word && is_verb(word));
    }
    command->has_program |= is_program;
    (void)snprintf(command->previous, sizeof(command->previous), "%s", word);
}

static void end_command(struct search *search, struct command *command)
{
    if (command->has_keepalived && command->assigns[0] != '\0' &&
        search->variable_count < VARIABLES_MAX)
        memcpy(search->variables[search->variable_count++], command->assigns, WORD_BYTES);
    *command = (struct command){.has_program = false};
}

static size_t word_length(const char *at)
{
    size_t length = 0;

    while (at[length] != '\0' &&
           (isalnum((unsigned char)at[length]) != 0 || strchr("_./-", at[length]) != NULL))
        length++;
    return length;
}

/* Returns the length of what separates words at `at`, and ends a command or a stage there. */
static size_t take_separator(struct search *search, struct command *command, const char *at)
{
    if (strncmp(at, "\\\n", 2) == 0 || strncmp(at, ">&", 2) == 0 || strncmp(at, "&>", 2) == 0)
        return 2;
    /* A message may contain a command. */
    if (strncmp(at, "$(", 2) == 0 && command->is_message) {
        command->has_program = command->is_message = false;
        command->depth++;
    } else if (*at == ')' && command->depth > 0) {
        command->depth--;
        command->is_message = true;
    }
    if (strchr(";&\n", *at) != NULL || strncmp(at, "||", 2) == 0)
        end_command(search, command);
    else if (*at == '|')
        command->has_program = command->is_message = false;
    return 1;
}

/* Returns the line of the first command that relies on keepalived, or 0. */
static int search_text(struct search *search, const char *text, const char *file)
{
    struct command command = {.has_program = false};
    const char *at = text;
    int line = 1;

    while (*at != '\0' && !(command.has_controller && command.has_keepalived)) {
        const size_t length = word_length(at);
        char word[WORD_BYTES];

        if (*at == '#' && (at == text || isspace((unsigned char)at[-1]) != 0)) {
            at += strcspn(at, "\n");
            continue;
        }
        if (length == 0) {
            at += take_separator(search, &command, at);
            line += at[-1] == '\n' ? 1 : 0;
            continue;
        }
        (void)snprintf(word, sizeof(word), "%.*s", (int)length, at);
        at += length;
        take_word(search, &command, word, at[strspn(at, " ")] == '=');
        if (!command.is_message)
            add_script(search, word, file);
    }
    return command.has_controller && command.has_keepalived ? line : 0;
}

/* Reads script number `index` into `text`. Returns false if it is a binary or a file of data. */
static bool read_script(const struct search *search, unsigned index, char *text)
{
    const char *path = search->scripts[index];
    const int fd = open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);

    if (fd < 0)
        return false;
    const ssize_t length = read(fd, text, SCRIPT_BYTES_MAX);
    (void)close(fd);
    if (length <= 0)
        return false;
    text[length] = '\0';
    return strlen(text) == (size_t)length &&
           (index < search->named_count || strncmp(text, "#!", 2) == 0 || ends_with(path, ".sh") ||
            ends_with(path, ".py"));
}

struct reliance reliance_find(struct pool *pool, const struct words *command,
                              const char *configuration)
{
    struct search search = {.pool = pool};
    struct reliance ret = {.is_found = false};
    const char *program = local_find_program(pool, words_at(command, 0));
    const char *line = "";

    for (unsigned i = 0; i < command->count; i++)
        line = pool_format(pool, "%s %s", line, command->all[i]);
    if (program != NULL)
        add_path(&search, program);
    ret.is_found = search_text(&search, line, configuration) != 0;
    search.named_count = search.script_count;

    char *text = malloc(SCRIPT_BYTES_MAX + 1);
    for (unsigned i = 0; text != NULL && i < search.script_count && !ret.is_found; i++) {
        if (!read_script(&search, i, text))
            continue;
        const int found = search_text(&search, text, search.scripts[i]);
        ret = (struct reliance){found != 0, {search.scripts[i], found}, .is_read = true};
    }
    free(text);
    return ret;
}
