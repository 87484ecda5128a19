// SPDX-License-Identifier: MIT
/*
 * complete: what a shell offers for the last word of a line. The completions in scripts/completion
 * call `vipgossip --complete WORD...`, so they know every command and option that the program
 * knows.
 */
#ifndef CLI_COMPLETE_H
#define CLI_COMPLETE_H

#include "table.h"

#define COMPLETE_OPTION "--complete"
#define COMPLETE_FILES  ":files"

/*
 * `words` end in NULL: those behind the name of the program, the last one is to be completed, and
 * may be empty. Prints a line for each word that can stand there: the word, a tab, what it means.
 * One line ":files" means that the shell offers files. Returns an exit code.
 */
int complete_print(const struct commands *commands, char *const words[], FILE *out);

#endif
