// SPDX-License-Identifier: MIT
#include "program.h"

#include <ctype.h>
#include <string.h>

/* A command line in words, as keepalived splits it; later versions do so without a shell. */
struct words {
    const char *all[PROGRAM_WORDS_MAX + 1];
    unsigned count;
    bool needs_shell;
};

static const char *base_of(const char *path)
{
    const char *slash = strrchr(path, '/');

    return slash != NULL ? slash + 1 : path;
}

/* One word without its quotes; a backslash is for the next character. */
static const char *take_word(struct pool *pool, const char **at)
{
    char *text = pool_take(pool, strlen(*at) + 1);
    size_t length = 0;
    char quote = '\0';

    for (; **at != '\0' && (quote != '\0' || strchr(" \t\r", **at) == NULL); (*at)++) {
        if (text == NULL)
            continue;
        if (**at == '\\' && quote != '\'' && (*at)[1] != '\0')
            text[length++] = *++*at;
        else if (**at == quote)
            quote = '\0';
        else if (quote == '\0' && (**at == '"' || **at == '\''))
            quote = **at;
        else
            text[length++] = **at;
    }
    return text != NULL ? text : "";
}

/* Characters that mean something to a shell, outside of quotes, and words that only a shell has. */
static bool needs_shell(const char *line)
{
    static const char *const words[] = {"[", "[[", "!", "if", "for", "while", "exit", "cd", "."};
    const size_t first = strcspn(line, " \t\r");
    char quote = '\0';

    for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++) {
        if (strlen(words[i]) == first && memcmp(words[i], line, first) == 0)
            return true;
    }
    for (; *line != '\0'; line++) {
        if (*line == '\\' && line[1] != '\0')
            line++;
        else if (*line == quote)
            quote = '\0';
        else if (quote == '\0' && strchr("\"'", *line) != NULL)
            quote = *line;
        else if ((quote != '\'' && strchr("$`", *line) != NULL) ||
                 (quote == '\0' && strchr("|&;<>()*?\r", *line) != NULL))
            return true;
    }
    return false;
}

/* Without "> /dev/null 2>&1" and the like at the end: nobody reads the output of a check. */
static const char *without_redirection(struct pool *pool, const char *line)
{
    static const char *const endings[] = {"2>&1",         "&>/dev/null",  "&> /dev/null",
                                          "2>/dev/null",  "2> /dev/null", "1>/dev/null",
                                          "1> /dev/null", ">/dev/null",   "> /dev/null"};
    size_t length = strlen(line);
    bool is_shorter = true;

    while (is_shorter) {
        is_shorter = false;
        while (length > 0 && strchr(" \t\r", line[length - 1]) != NULL)
            length--;
        for (size_t i = 0; i < sizeof(endings) / sizeof(endings[0]); i++) {
            const size_t size = strlen(endings[i]);
            if (length > size && memcmp(line + length - size, endings[i], size) == 0) {
                length -= size;
                is_shorter = true;
            }
        }
    }
    return pool_text(pool, line, length);
}

/* Only root may send a signal, 0 too, to the process of another user; pgrep finds the same. */
static const char *without_signal(struct pool *pool, const char *line)
{
    static const char asking[] = "pkill -0 ";
    const char *at = strstr(line, asking);

    if (at == NULL)
        return line;
    return pool_format(pool, "%.*spgrep %s", (int)(at - line), line, at + strlen(asking));
}

static void split(struct pool *pool, const char *line, struct words *ret)
{
    *ret = (struct words){.needs_shell = needs_shell(line)};
    for (line += strspn(line, " \t\r"); *line != '\0'; line += strspn(line, " \t\r")) {
        const char *word = take_word(pool, &line);
        if (ret->count < PROGRAM_WORDS_MAX)
            ret->all[ret->count++] = word;
        else
            ret->needs_shell = true;
    }
}

static bool is_name(const char *text)
{
    return text[0] != '\0' &&
           strspn(text, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
                        "0123456789._-:@") == strlen(text) &&
           text[0] != '-';
}

/* Programs that ask whether a process runs. */
static const struct asker {
    const char *program;
    const char *options; /* with which it still asks that alone */
    const char *needed;  /* one of them, without which it does something else; NULL: none */
} askers[] = {
    {"killall", "-0 -q -e", "-0"},
    {"pidof", "-s -x -q", NULL},
    {"pgrep", "-x -o -n", "-x"}, /* "pgrep php-fpm" finds php-fpm8.2, too */
};

static const char *name_asked(const struct asker *asker, const struct words *words)
{
    bool has_needed = asker->needed == NULL;
    const char *ret = NULL;

    for (unsigned i = 1; i < words->count; i++) {
        const char *word = words->all[i];
        if (word[0] == '-' && strlen(word) == 2 && strstr(asker->options, word) != NULL)
            has_needed = has_needed || strcmp(word, asker->needed) == 0;
        else if (ret == NULL && is_name(word))
            ret = word;
        else
            return NULL;
    }
    return has_needed ? ret : NULL;
}

/* The process that the command asks for. NULL: it does something else. */
static const char *process_of(const struct words *words)
{
    if (words->count == 0 || words->needs_shell)
        return NULL;
    for (size_t i = 0; i < sizeof(askers) / sizeof(askers[0]); i++) {
        if (strcmp(base_of(words->all[0]), askers[i].program) == 0)
            return name_asked(&askers[i], words);
    }
    return NULL;
}

static bool is_port(const char *text)
{
    const size_t length = strlen(text);

    return length > 0 && length <= 4 + (text[0] <= '5' ? 1U : 0U) && text[0] != '0' &&
           strspn(text, "0123456789") == length;
}

/* "</dev/tcp/HOST/PORT" and "nc -z HOST PORT" open a connection; NULL: it is none of them. */
static const char *endpoint_of(struct pool *pool, const char *line, const struct words *words)
{
    static const char device[] = "/dev/tcp/";
    const char *host = strstr(line, device);
    const char *slash = host != NULL ? strchr(host + strlen(device), '/') : NULL;

    if (line[0] == '<' && slash != NULL && is_port(slash + 1)) {
        host += strlen(device);
        const char *name = pool_text(pool, host, (size_t)(slash - host));
        return is_name(name) ? pool_format(pool, "%s:%s", name, slash + 1) : NULL;
    }
    if (words->count == 4 && !words->needs_shell && strcmp(base_of(words->all[0]), "nc") == 0 &&
        strcmp(words->all[1], "-z") == 0 && is_name(words->all[2]) && is_port(words->all[3]) &&
        strchr(words->all[2], ':') == NULL)
        return pool_format(pool, "%s:%s", words->all[2], words->all[3]);
    return NULL;
}

static bool take_process(struct pool *pool, const char *name, struct program *ret)
{
    static const char *const engines[] = {"dockerd", "docker"};

    ret->key = "process";
    ret->values[0] = name;
    for (size_t i = 0; i < sizeof(engines) / sizeof(engines[0]); i++) {
        if (strcmp(name, engines[i]) != 0)
            continue;
        ret->key = "docker";
        ret->values[0] = "/var/run/docker.sock";
        ret->advice = pool_format(pool,
                                  "the engine has to answer and to be in a swarm; without a swarm "
                                  "write process = \"%s\"",
                                  name);
    }
    return true;
}

/* A newline within a string, which the result has in one line. */
static const char *in_one_line(struct pool *pool, const char *line)
{
    char *text = pool_take(pool, 2 * strlen(line) + 1);
    size_t length = 0;

    for (; text != NULL && *line != '\0'; line++) {
        const bool is_end =
            *line == '\r' && length > 1 && strchr(";{(|&", text[length - 1]) == NULL;
        const bool is_open = (length > 3 && memcmp(text + length - 4, "then", 4) == 0) ||
                             (length > 3 && memcmp(text + length - 4, "else", 4) == 0) ||
                             (length > 1 && memcmp(text + length - 2, "do", 2) == 0);
        if (is_end && !is_open)
            text[length++] = ';';
        text[length++] = *line == '\r' ? ' ' : *line;
    }
    return text != NULL ? text : "";
}

bool program_needs_bash(const char *line)
{
    static const char *const signs[] = {"[[", "/dev/tcp/", "&>", "<("};

    for (size_t i = 0; i < sizeof(signs) / sizeof(signs[0]); i++) {
        if (strstr(line, signs[i]) != NULL)
            return true;
    }
    return false;
}

static void take_shell(struct pool *pool, const char *line, struct program *ret)
{
    ret->values[0] = program_needs_bash(line) ? "/bin/bash" : "/bin/sh";
    ret->values[1] = "-c";
    ret->values[2] = in_one_line(pool, line);
}

static const char *advice_of(const char *line)
{
    static const char *const rooted[] = {"iptables", "ipvsadm", "nft ",      "systemctl restart",
                                         "docker ",  "crm_mon", "conntrack", "service "};

    for (size_t i = 0; i < sizeof(rooted) / sizeof(rooted[0]); i++) {
        if (strstr(line, rooted[i]) != NULL)
            return "a check runs without privileges, and this one may need them: try it as user "
                   "vipgossip";
    }
    return NULL;
}

bool program_of_check(struct pool *pool, const char *line, struct program *ret)
{
    struct words words;
    unsigned count = 0;

    line = without_redirection(pool, line + strspn(line, " \t\r"));
    line = without_signal(pool, line);
    split(pool, line, &words);
    *ret = (struct program){.key = "exec"};
    if (words.count == 0)
        return false;
    const char *process = process_of(&words);
    const char *endpoint = endpoint_of(pool, line, &words);
    if (process != NULL)
        return take_process(pool, process, ret);
    if (endpoint != NULL) {
        ret->key = "tcp";
        ret->values[0] = endpoint;
        return true;
    }
    ret->advice = advice_of(line);
    if (words.needs_shell) {
        take_shell(pool, line, ret);
        return true;
    }
    if (words.all[0][0] != '/')
        ret->values[count++] = "/usr/bin/env"; /* which looks for it in PATH */
    for (unsigned i = 0; i < words.count && count < PROGRAM_WORDS_MAX; i++)
        ret->values[count++] = words.all[i];
    return true;
}

const char *program_for_shell(struct pool *pool, const char *line)
{
    return in_one_line(pool, line + strspn(line, " \t\r"));
}

const char *program_for_check(struct pool *pool, const char *line)
{
    struct words words;

    line = without_signal(pool, line);
    split(pool, without_redirection(pool, line), &words);
    const char *process = process_of(&words); /* killall would send a signal, too */
    return process != NULL ? pool_format(pool, "pidof %s", process) : program_for_shell(pool, line);
}

/* A file or a socket may be root's alone. */
static bool names_a_file(const char *arguments)
{
    for (const char *at = arguments; *at != '\0'; at++) {
        if (strchr(" \t'\"<>=", *at) != NULL && at[1] == '/' && strncmp(at + 1, "/dev/", 5) != 0)
            return true;
    }
    return false;
}

/* One command of a line. What is left of a redirection names no program. */
static bool is_plain(struct pool *pool, const char *command)
{
    static const char programs[] =
        " [ [[ awk curl cut df dig echo exit false grep head host nc ncat "
        "nslookup pgrep pidof ps tail test tr true wc wget ";

    command += strspn(command, " \t!");
    if (*command == '\0' || *command == '<' || *command == '>' || isdigit((unsigned char)*command))
        return true;
    const char *program = base_of(take_word(pool, &command));
    if (strcmp(program, "systemctl") == 0)
        return strstr(command, " is-") != NULL || strstr(command, " status ") != NULL;
    return strstr(programs, pool_format(pool, " %s ", program)) != NULL && !names_a_file(command);
}

bool program_is_plain(struct pool *pool, const char *line)
{
    while (*line != '\0') {
        const size_t length = strcspn(line, "|&;(`\r");
        if (!is_plain(pool, pool_text(pool, line, length)))
            return false;
        line += length + (line[length] != '\0');
    }
    return true;
}
