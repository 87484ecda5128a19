// SPDX-License-Identifier: MIT
/*
 * marks: the commands and settings in a sentence. A terminal shows them in quotes. The status page
 * shows them as code, and gives a command a Copy button, so it must tell them from quotes in the
 * output of a check, a label or a name.
 *
 * A mark is a byte that UTF-8 never contains, followed by the quote. Every string of a status is
 * valid UTF-8, because jansson holds it, so none can contain a mark. Text from any other source
 * must pass utf8_clean() before it becomes part of a marked sentence.
 */
#pragma once

#include <jansson.h>

#define MARK_BEGIN "\xfe"
#define MARK_END   "\xff"

/* Marks a command, or a label that is ready to paste: "run " COMMAND("ip link set %s up"). */
#define COMMAND(literal) MARK_BEGIN "'" literal MARK_END "'"
/* Marks a key of the configuration, with or without its value. */
#define SETTING(literal) MARK_BEGIN "`" literal MARK_END "`"

/* Leaves only the quotes of the marks. */
void marks_strip(char *sentence);

/* Returns a new string with only the quotes of the marks. */
json_t *marks_to_string(const char *sentence);

/* Returns a new array of objects with "kind" ("text", "command" or "setting") and "text". A command
 * or setting has no quotes there. One that was truncated counts as text. */
json_t *marks_to_parts(const char *sentence);
