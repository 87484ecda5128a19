// SPDX-License-Identifier: MIT
/*
 * carried: takes a container's variables through the checker to the notify scripts. In the
 * checker's environment each name has a prefix, so that no library acts on a variable such as
 * http_proxy or LD_PRELOAD.
 *
 * Both functions return a new list, terminated by nullptr like their argument, or nullptr if out of
 * memory.
 */
#pragma once

/* Returns `own`, and this process's variables with the prefix, except VIPGOSSIP_*. It is for a
 * process that is about to call execve(), so the result is never freed. */
char **carried_wrap(char *const *own);

/* Returns the carried variables under their real names, and those of `own` that have other names.
 * The caller frees the list, but not its entries. */
const char **carried_unwrap(const char *const *own);
