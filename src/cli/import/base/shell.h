// SPDX-License-Identifier: MIT
/* shell: splits a shell script into commands. Nothing is expanded, redirections are left out, and
 * a pipeline is one command. */
#pragma once

#define SHELL_WORDS_MAX  32
#define SHELL_WORD_BYTES 256
#define SHELL_PIPE       "|" /* the word between the stages of a pipeline */

/* A keyword such as `then`, and each brace or parenthesis, is a command of its own. */
struct shell_command {
    char words[SHELL_WORDS_MAX][SHELL_WORD_BYTES]; /* unquoted, and truncated if necessary */
    unsigned count;
    int line;
    char link; /* '&' if it follows &&, '|' if it follows ||, or 0 */
};

/* The position in a script. A copy continues from the same place. */
struct shell {
    const char *at;
    int line;
    char document_end[64]; /* of the here document that begins on the next line, or "" */
};

/* Reads the next command. Returns false at the end of the script. */
bool shell_read_command(struct shell *shell, struct shell_command *ret);
