// SPDX-License-Identifier: MIT
/*
 * arguments: keeps a program from repeating a secret of its own command line, as wget does with its
 * URL. Unlike text/secret.h, this also finds short passwords, because it knows where to look.
 */
#pragma once

#include <stddef.h>

enum arguments_scope {
    /* The credentials, path and query of each URL. */
    ARGUMENTS_URLS,
    /* Also every other argument, except for paths, addresses, small numbers, the names of options
     * and a plain name after a signal's number. In the script of `sh -c`, commands, plain names
     * and messages are excepted too. */
    ARGUMENTS_ALL,
};

/* Lists what may be secret in a program's arguments, which end with nullptr. `command` may be
 * nullptr. Returns a new string with one secret per line, or nullptr if out of memory. */
char *arguments_list_secrets(const char *const *command, enum arguments_scope scope);

/* Copies `text` to `ret` with SECRET_HIDDEN in place of each listed secret, even a truncated one.
 * Cuts the result to `size` bytes. */
void arguments_hide_secrets(const char *secrets, const char *text, char *ret, size_t size);
