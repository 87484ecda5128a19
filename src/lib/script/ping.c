// SPDX-License-Identifier: MIT
/*
 * ping: finds out whether a command runs ping. The search only looks at the first word of each
 * shell command, so "redis-cli ping" does not count, and neither does a program in a variable.
 */
#include "script/ping.h"

#include "conf/conf.h"
#include "text/textfile.h"

#include <stdint.h>
#include <string.h>
#include <sys/stat.h>

#define SCRIPTS_MAX  16
#define SCRIPT_BYTES (32 * 1024)

#define BLANKS     " \t\r\"'\\"
#define SEPARATORS "\n;&|()`"

struct search {
    char scripts[SCRIPTS_MAX][CONF_PATH_MAX + 1]; /* queue of scripts to read */
    unsigned script_count;
    bool expects_program;
    /* One bit for each open parenthesis or backtick, with the innermost in bit 0. A bit is set if
     * arguments follow the closing character, as in `redis-cli -a $(cat file) ping`. */
    uint64_t in_arguments;
    bool is_in_backticks;
};

struct word {
    const char *text; /* not terminated */
    size_t length;
};

static bool is_among(struct word word, const char *const *names)
{
    while (*names != nullptr &&
           (strlen(*names) != word.length || memcmp(*names, word.text, word.length) != 0))
        names++;
    return *names != nullptr;
}

/* Returns the name of a program in a bin directory, and any other word unchanged. */
static struct word name_of(struct word word)
{
    const char *slash = memrchr(word.text, '/', word.length);

    if (slash == nullptr || slash - word.text < 3 || memcmp(slash - 3, "bin", 3) != 0)
        return word;
    return (struct word){slash + 1, word.length - (size_t)(slash + 1 - word.text)};
}

/* Returns true if a program may follow the word: a keyword, a program that runs another, an option,
 * a number or an assignment. */
static bool is_prefix(struct word word)
{
    static const char *const prefixes[] = {
        "if",      "then", "elif", "else", "while",   "until", "do",   "!", ".",    "exec",
        "command", "sh",   "bash", "dash", "timeout", "env",   "nice", "{", nullptr};

    return is_among(name_of(word), prefixes) || strchr("-0123456789", word.text[0]) != nullptr ||
           memchr(word.text, '=', word.length) != nullptr;
}

static void add_script(struct search *search, struct word word)
{
    if (word.text[0] != '/' || word.length > CONF_PATH_MAX || search->script_count == SCRIPTS_MAX)
        return;
    memcpy(search->scripts[search->script_count++], word.text, word.length);
}

static bool search_word(struct search *search, struct word word)
{
    /* An error message of ping begins with "ping:". */
    static const char *const names[] = {"ping",  "ping:",  "ping4", "ping6",
                                        "fping", "fping6", nullptr};

    if (!search->expects_program)
        return false;
    search->expects_program = is_prefix(word);
    if (!search->expects_program)
        add_script(search, word);
    return is_among(name_of(word), names) && word.text[word.length] != ')' &&
           word.text[word.length] != '(';
}

/* A program follows a separator, except that a command goes on after a substitution or an escaped
 * newline. */
static void pass_separator(struct search *search, char before, char separator)
{
    const bool is_backtick = separator == '`';

    if (separator == ')' || (is_backtick && search->is_in_backticks)) {
        search->expects_program = (search->in_arguments & 1) == 0;
        search->in_arguments >>= 1;
    } else if (separator == '(' || is_backtick) {
        const bool is_argument = (is_backtick || before == '$') && !search->expects_program;

        search->in_arguments = search->in_arguments << 1 | (is_argument ? 1 : 0);
        search->expects_program = true;
    } else if (separator != '\n' || before != '\\') {
        search->expects_program = true;
    }
    search->is_in_backticks ^= is_backtick;
}

static bool search_text(struct search *search, const char *text)
{
    for (const char *at = text + strspn(text, BLANKS); *at != '\0'; at += strspn(at, BLANKS)) {
        const struct word word = {at, strcspn(at, *at == '#' ? "\n" : BLANKS SEPARATORS)};

        if (word.length == 0)
            pass_separator(search, at > text ? at[-1] : (char)'\0', *at);
        else if (*at != '#' && search_word(search, word))
            return true;
        at += word.length > 0 ? word.length : 1;
    }
    return false;
}

/* Reading a device or a file in /proc, whose size is 0, might block or consume its data. */
static bool read_script(const char *path, char ret[static SCRIPT_BYTES])
{
    struct stat status;

    if (stat(path, &status) < 0 || !S_ISREG(status.st_mode) || status.st_size == 0)
        return false;
    const ssize_t length = textfile_read(path, 0, ret, SCRIPT_BYTES);
    return length == (ssize_t)strlen(ret); /* a binary contains NUL */
}

bool ping_is_in_text(const char *text)
{
    return search_text(&(struct search){.expects_program = true}, text);
}

bool ping_is_run_by(const char *const *arguments)
{
    struct search search = {.expects_program = true};
    char text[SCRIPT_BYTES];

    for (; *arguments != nullptr; arguments++)
        if (search_text(&search, *arguments))
            return true;
    for (unsigned i = 0; i < search.script_count; i++) {
        search.expects_program = true;
        if (read_script(search.scripts[i], text) && search_text(&search, text))
            return true;
    }
    return false;
}
