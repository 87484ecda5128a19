// SPDX-License-Identifier: MIT
#include "base/shell.h"

#include "base/value.h"

#include <stdio.h>
#include <string.h>

#define BLANKS   " \t\r"
#define KEYWORDS "if then elif else fi while until do done esac { } ! "

static char take(struct shell *shell)
{
    shell->line += *shell->at == '\n' ? 1 : 0;
    return *shell->at++;
}

static bool begins(const struct shell *shell, const char *text)
{
    return strncmp(shell->at, text, strlen(text)) == 0;
}

static void append(char word[static SHELL_WORD_BYTES], size_t *length, char character)
{
    if (*length + 1 < SHELL_WORD_BYTES)
        word[(*length)++] = character;
}

/* Reads a word. Nothing ends it within quotes or a command substitution. Backticks become $(). */
static void read_word(struct shell *shell, char ret[static SHELL_WORD_BYTES])
{
    size_t length = 0;
    unsigned depth = 0;
    char quote = '\0';
    char last = '\0';

    while (*shell->at != '\0' &&
           (quote != '\0' || depth > 0 || strchr(BLANKS "\n;&|()<>", *shell->at) == nullptr ||
            (*shell->at == '(' && last == '$'))) {
        last = take(shell);
        if (last == quote || (quote == '\0' && strchr("\"'`", last) != nullptr)) {
            quote = (char)(last == quote ? '\0' : last);
            if (quote == '`')
                append(ret, &length, '$');
            if (last == '`')
                append(ret, &length, quote == '`' ? '(' : ')');
            continue;
        }
        if (last == '\\' && quote != '\'' && *shell->at != '\0')
            last = take(shell);
        else if (quote == '\0' && last == '(')
            depth++;
        else if (quote == '\0' && last == ')')
            depth--;
        append(ret, &length, last);
    }
    ret[length] = '\0';
}

static void skip_document(struct shell *shell)
{
    while (shell->document_end[0] != '\0' && *shell->at != '\0') {
        shell->at += strspn(shell->at, BLANKS);
        if (begins(shell, shell->document_end) &&
            strchr("\r\n", shell->at[strlen(shell->document_end)]) != nullptr)
            shell->document_end[0] = '\0';
        while (*shell->at != '\0' && take(shell) != '\n')
            continue;
    }
}

/* Skips a redirection such as 2>&1, if there is one. Notes the word that ends a here document. */
static bool skip_redirection(struct shell *shell)
{
    const char *sign = shell->at + (begins(shell, "&>") ? 1 : strspn(shell->at, "0123456789"));
    char target[SHELL_WORD_BYTES];

    if (*sign != '<' && *sign != '>')
        return false;
    shell->at = sign + strspn(sign, "<>&-" BLANKS);
    read_word(shell, target);
    if (strspn(sign, "<") == 2)
        (void)snprintf(shell->document_end, sizeof(shell->document_end), "%.63s", target);
    return true;
}

/* Skips what separates the words of a command. */
static void skip_blanks(struct shell *shell)
{
    for (;;) {
        shell->at += strspn(shell->at, BLANKS);
        if (skip_redirection(shell))
            continue;
        if (!begins(shell, "\\\n"))
            break;
        shell->at++;
        (void)take(shell);
    }
    if (*shell->at == '#')
        shell->at += strcspn(shell->at, "\n");
}

/* Returns the link to the next command. */
static char skip_separators(struct shell *shell)
{
    char ret = '\0';

    for (skip_blanks(shell);
         *shell->at != '\0' && strchr("\n;&|", *shell->at) != nullptr && !begins(shell, ";;");
         skip_blanks(shell)) {
        if (begins(shell, "&&") || begins(shell, "||"))
            ret = *shell->at++;
        if (take(shell) == '\n')
            skip_document(shell);
    }
    return ret;
}

static bool is_at_word(const struct shell *shell)
{
    return strchr("\n;&|()", *shell->at) == nullptr;
}

static bool is_at_pipe(const struct shell *shell)
{
    return *shell->at == '|' && !begins(shell, "||");
}

bool shell_read_command(struct shell *shell, struct shell_command *ret)
{
    ret->link = skip_separators(shell);
    ret->line = shell->line;
    ret->count = 1;
    if (*shell->at == '\0')
        return false;
    if (!is_at_word(shell)) {
        (void)snprintf(ret->words[0], SHELL_WORD_BYTES, "%.*s", begins(shell, ";;") ? 2 : 1,
                       shell->at);
        shell->at += strlen(ret->words[0]);
        return true;
    }
    read_word(shell, ret->words[0]);
    if (value_is_in(KEYWORDS, ret->words[0]))
        return true;
    for (skip_blanks(shell); is_at_word(shell) || is_at_pipe(shell); skip_blanks(shell)) {
        ret->count += ret->count < SHELL_WORDS_MAX ? 1 : 0;
        if (is_at_word(shell)) {
            read_word(shell, ret->words[ret->count - 1]);
        } else {
            memcpy(ret->words[ret->count - 1], SHELL_PIPE, sizeof(SHELL_PIPE));
            (void)skip_separators(shell);
        }
    }
    return true;
}
