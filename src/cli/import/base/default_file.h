// SPDX-License-Identifier: MIT
/* default_file: the configuration that keepalived reads if its command line names none. */
#pragma once

#include <limits.h>

#define DEFAULT_FILE_DIRECTORY "/etc/keepalived/" /* of the distributions' packages */
#define DEFAULT_FILE_USUAL     DEFAULT_FILE_DIRECTORY "keepalived.conf"

/* Finds the file for the keepalived `program`, or for the installed one if `program` is nullptr or
 * unreadable. `root` is the directory that keepalived sees as /, and is not part of the result. */
void default_file_find(const char *root, const char *program, char ret[static PATH_MAX]);

/* Returns true if the file exists, and is not empty. */
bool default_file_has_content(const char *path);
