// SPDX-License-Identifier: MIT
/*
 * table: prints aligned columns. Colour codes do not count towards widths. Control characters are
 * shown as '?', so that a name cannot control the terminal.
 */
#pragma once

#include <stddef.h>
#include <stdio.h>

enum colour {
    COLOUR_NONE,
    COLOUR_GREEN,
    COLOUR_YELLOW,
    COLOUR_RED,
    COLOUR_BOLD,
    COLOUR_COUNT,
};

#define TABLE_COLUMNS_MAX 12
#define TABLE_CELL_BYTES  200

struct table_cell {
    enum colour colour;
    char text[TABLE_CELL_BYTES];
};

struct table {
    size_t columns;
    size_t count;    /* cells filled so far, the headings included */
    size_t capacity; /* cells allocated */
    struct table_cell *cells;
    bool is_hidden[TABLE_COLUMNS_MAX];
};

/* Creates a table with these headings, at most TABLE_COLUMNS_MAX. */
void table_init(struct table *table, const char *const headings[], size_t columns);

/* Fills the next cell, from left to right and from top to bottom. */
[[gnu::format(printf, 3, 4)]]
void table_add(struct table *table, enum colour colour, const char *format, ...);

/* Hides columns of a filled table so that it fits into `room` characters. `optional` lists the
 * headings of those that may go, the most useful first, and ends with nullptr. */
void table_fit(struct table *table, size_t room, const char *const optional[]);

/* Prints the complete rows, with two spaces between columns and none at the end. */
void table_print(const struct table *table, bool coloured, FILE *out);

void table_deinit(struct table *table);

/* Returns the width of the terminal, or COLUMNS if that is set. Returns SIZE_MAX if lines must stay
 * whole: in a pipe or file, or on a terminal that is too narrow to be of use. */
size_t wrap_columns(FILE *out);

/* Prints a line of prose, without marks and control characters. On a terminal, or if COLUMNS is
 * set, it is wrapped and indented. Text in single quotes or braces is never broken, so it can be
 * copied. */
[[gnu::format(printf, 2, 3)]]
void wrap_print(FILE *out, const char *format, ...);
/* Ends a line of `used` columns with `text`, which has no newline, and wraps it likewise. */
void wrap_continue(FILE *out, size_t used, const char *text);
/* Does the same, but aligns further lines with the first word of `text`. */
void wrap_hanging(FILE *out, size_t used, const char *text);

#define HELP_COLUMNS 80 /* help looks the same on every terminal, and in a pager */

struct wrap_layout {
    size_t indent;      /* of the label */
    size_t label_width; /* with the gap that follows it */
    size_t columns;     /* of the whole line */
};

/* Prints an item of a list: a label, and beside it a text that wraps within its own column. */
void wrap_item(FILE *out, struct wrap_layout layout, const char *label, const char *text);

/* Returns whether `out` is a terminal that supports colour, and NO_COLOR is not set. */
bool colour_is_wanted(FILE *out);

void colour_print(FILE *out, bool coloured, enum colour colour, const char *text);
